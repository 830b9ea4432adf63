# shellcheck shell=bash
# Shared by the scripts of the Kubernetes test.

say() { echo "kubernetes-test: $*"; }

die() {
    say "$*" >&2
    exit 1
}

wait_for() { # WHAT COMMAND...
    local output deadline=$((SECONDS + 600))
    until output=$("${@:2}" 2>&1); do
        [ $SECONDS -lt $deadline ] || die "timed out waiting for $1: $output"
        sleep 2
    done
}
