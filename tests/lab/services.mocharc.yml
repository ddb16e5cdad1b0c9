# That services get HTTPS, DNS names, IPv6, their own ports and private images, on its own cluster, for `make soak`:
# in order, and nothing after a failure.
require: ["tsx/cjs"]
spec: ["tests/lab/services.lab.ts"]
timeout: 0
bail: true
forbid-only: true
