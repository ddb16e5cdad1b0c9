# Parts of the program against services of OpenStack that the lab does not have; a phase of `make soak`.
require: ["tsx/cjs", "./tests/support/temporary.ts"]
spec: ["tests/toolchain/*.soak.ts"]
# guards against hanging
timeout: 900000
forbid-only: true
