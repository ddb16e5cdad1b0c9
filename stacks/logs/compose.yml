# Everything that containers and nodes say, in one store on a manager. An agent on every node reads what Docker and the journal keep there anyway,
# so nothing on a node has to change (docs/decisions/0045-logs.md).
version: "3.8"

services:
  store:
    image: ${IMAGE}
    command:
      - "-storageDataPath=/data"
      - "-retentionPeriod=${RETENTION_DAYS}d"
      - "-retention.maxDiskSpaceUsageBytes=${RETENTION_GIGABYTES}GB"
      # the rest is for Docker and the raft log: below it the store takes no more lines, and the nodes keep them
      - "-storage.minFreeDiskSpaceBytes=1GB"
      # a line of the agent, with every character escaped
      - "-insert.maxLineSizeBytes=1MB"
      - "-httpAuth.username=swarm"
      - "-httpAuth.password=file:///run/secrets/password"
    networks: [monitoring]
    # on the manager itself, for who logs in there: no rule of the firewall lets anybody in
    ports: [{target: 9428, published: 9428, protocol: tcp, mode: host}]
    volumes: ["data:/data"]
    secrets: [password]
    user: "0:0"
    read_only: true
    cap_drop: [ALL]
    # its image has no shell and no other program, so there is no health check
    deploy:
      mode: global
      placement: {constraints: ["node.hostname == ${STORE_NODE}"]}
      resources: {limits: {cpus: "1.0", memory: 512M}}
      update_config: {parallelism: 1, order: stop-first, failure_action: rollback, monitor: 30s}
      rollback_config: {parallelism: 1, order: stop-first}
      restart_policy: {condition: any, delay: 5s}

  agent:
    image: ${NODE_IMAGE}
    # For the node's own journalctl, which knows the format of the node's journal, /host looks like the root of the node, but has only what it needs.
    # The flags make Node.js free memory before it reaches the limit below.
    entrypoint: ["sh", "-c", "ln -s usr/bin usr/lib usr/lib64 /host && exec node --max-old-space-size=64 --max-semi-space-size=2 /agent.mjs"]
    environment:
      NODE: "{{.Node.Hostname}}"
      STORE: http://logs_store:9428
      STORE_NODE: ${STORE_NODE}
      BUFFER_MEGABYTES: "${BUFFER_MEGABYTES}"
    networks: [monitoring]
    volumes:
      - "agent:/var/lib/logs"
      - "docker:/run/docker"
      - {type: tmpfs, target: /host}
      - "/usr:/host/usr:ro"
      - "/etc/machine-id:/host/etc/machine-id:ro"
      - "/run/log:/host/run/log:ro"
      - "/var/log:/host/var/log:ro"
    configs:
      - {source: agent, target: /agent.mjs}
      - {source: container-log, target: /container-log.mjs}
      - {source: journal, target: /journal.mjs}
      - {source: metrics, target: /metrics.mjs}
      - {source: outbox, target: /outbox.mjs}
    secrets: [password]
    user: "0:0"
    read_only: true
    cap_drop: [ALL]
    cap_add: [SYS_CHROOT]
    # it reads the last lines of the other containers, and delivers them
    stop_grace_period: 30s
    deploy:
      mode: global
      labels: {prometheus.port: "9104", prometheus.job: logs}
      resources: {limits: {cpus: "0.5", memory: 128M}}
      # what is said meanwhile waits on the node
      update_config: {parallelism: 10, order: stop-first, failure_action: rollback, monitor: 30s}
      rollback_config: {parallelism: 10, order: stop-first}
      restart_policy: {condition: any, delay: 5s}

  # lets the agent read logs, and change nothing
  socket-proxy:
    image: ${PROXY_IMAGE}
    command:
      - "-proxysocketendpoint=/run/docker/docker.sock"
      - "-proxysocketendpointfilemode=0600"
      - "-allowGET=/(events|containers/(json|[0-9a-f]+/(json|logs)))"
    networks: [bridge]
    volumes: ["/var/run/docker.sock:/var/run/docker.sock:ro", "docker:/run/docker"]
    user: "0:0"
    read_only: true
    cap_drop: [ALL]
    deploy:
      mode: global
      resources: {limits: {cpus: "0.25", memory: 64M}}
      update_config: {parallelism: 10, order: stop-first, failure_action: rollback, monitor: 30s}
      rollback_config: {parallelism: 10, order: stop-first}
      restart_policy: {condition: any, delay: 5s}

# `content` is filled in by the program; ops/swarm/stack-files.ts makes configs and secrets of the swarm of these, named by their hash
configs:
  agent: {content: agent.mjs}
  container-log: {content: container-log.mjs}
  journal: {content: journal.mjs}
  metrics: {content: metrics.mjs}
  outbox: {content: outbox.mjs}

secrets:
  password: {environment: SWARM_SECRET_LOGS_PASSWORD}

networks:
  monitoring: {name: monitoring, external: true}
  bridge: {name: bridge, external: true}

volumes:
  data: {}
  # of each node: positions, and the lines that the store does not have yet
  agent: {}
  # of each node: holds the proxy's socket
  docker: {}
