# Compares OpenStack, the swarm and the state of the production cluster every morning, and fails if they differ
# (docs/swarmctl.md, "Compare every day"). It is off until the repository has the variable SWARM_DIFF_STACK.
#
# The managers accept SSH only from `adminCidrs`, so the job waits for a self-hosted runner there. It runs code of main
# alone.
name: diff
on:
  schedule: [{ cron: "43 5 * * *" }]
  workflow_dispatch:
permissions: { contents: read }
concurrency: { group: diff }
jobs:
  diff:
    if: github.ref == 'refs/heads/main' && vars.SWARM_DIFF_STACK != ''
    environment: diff
    runs-on: [self-hosted, linux, x64, swarm-admin]
    timeout-minutes: 90
    env:
      OS_CLOUD: prod
      OS_CLIENT_CONFIG_FILE: "${{ github.workspace }}/.clouds.yaml"
    steps:
      - uses: actions/checkout@08eba0b27e820071cde6df949e0beb9ba4906955 # v4.3.0
        with: { persist-credentials: false }
      - uses: actions/setup-node@49933ea5288caeca8642d1e84afbd3f7d6820020 # v4.4.0
        with: { node-version-file: .nvmrc }
      - uses: actions/setup-go@d35c59abb061a4a6fb18e82ac0862c26744d6ab5 # v5.5.0
        with: { go-version-file: toolchain/cli/go.mod, cache: false }
      - run: make toolchain
      - name: credentials
        env: { CLOUDS_YAML: "${{ secrets.CLOUDS_YAML }}" }
        run: install -m 600 /dev/null "$OS_CLIENT_CONFIG_FILE" && printenv CLOUDS_YAML > "$OS_CLIENT_CONFIG_FILE"
      # 75: there are differences, but the stack is locked. An update may be the cause, or the lock is stuck.
      - name: diff
        env:
          SWARM_DIFF_STACK: "${{ vars.SWARM_DIFF_STACK }}"
          PULUMI_ACCESS_TOKEN: "${{ secrets.PULUMI_ACCESS_TOKEN }}"
          PULUMI_BACKEND_URL: "${{ secrets.PULUMI_BACKEND_URL }}"
          PULUMI_CONFIG_PASSPHRASE: "${{ secrets.PULUMI_CONFIG_PASSPHRASE }}"
          AWS_ACCESS_KEY_ID: "${{ secrets.AWS_ACCESS_KEY_ID }}"
          AWS_SECRET_ACCESS_KEY: "${{ secrets.AWS_SECRET_ACCESS_KEY }}"
        run: |
          for minutes in 0 10 10 10; do
            sleep $((minutes * 60))
            code=0
            node swarmctl/swarmctl.cjs cluster diff --stack "$SWARM_DIFF_STACK" || code=$?
            [ $code -eq 75 ] || break
          done
          exit $code
      - name: forget credentials
        if: always()
        run: rm -f "$OS_CLIENT_CONFIG_FILE"
