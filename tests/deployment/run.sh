#!/bin/bash
# Runs scenario.sh in namespaces of its own, which have no route out, and removes what it leaves.
#
#   tests/deployment/run.sh IMAGE PACKAGE OLD_PACKAGE
#
# KEEP=1 keeps the hosts running at the end, until an interrupt.
set -euo pipefail
image=$(realpath "$1") package=$(realpath "$2") old_package=$(realpath "$3")
cd "$(dirname "$0")/../.."
work=$(mktemp -d /var/tmp/florin-deployment.XXXXXX)

# Each host's systemd needs a cgroup of its own in the hierarchies that it manages.
cgroups=
for hierarchy in /sys/fs/cgroup/{,systemd,unified}; do
    [ ! -e "$hierarchy/cgroup.procs" ] || cgroups+=" $hierarchy/${work##*/}"
done

finish() {
    local code=$? cgroup
    for cgroup in $cgroups; do
        for _ in $(seq 100); do
            [ -d "$cgroup" ] || break
            find "$cgroup" -depth -type d -delete 2>/dev/null || sleep 0.1
        done
    done
    rm -rf --one-file-system "$work/hosts"
    if [ "$code" = 0 ]; then rm -rf "$work"; else echo "deployment-test: FAILED; the logs are in $work"; fi
}
trap finish EXIT

export image package old_package work cgroups
unshare --net --mount --pid --fork --mount-proc --kill-child tests/deployment/scenario.sh
