#!/bin/bash
# Runs scenario.sh in namespaces of its own, which have no route out, and removes what it leaves.
#
#   tests/deployment/run.sh IMAGE PACKAGE OLD_PACKAGE
#
# The options of `make deployment-test`:
#
#   ONLY=door, playbooks or drift
#       runs only the part on power losses, on the playbooks and their steps, or on a changed
#       inventory
#   ONLY=restore
#       installs a site, and only restores it: onto bare hosts, and in place
#   ONLY=drill
#       installs a site, and runs the drill under bets, with one shard and with two. The drill must
#       also fail for five causes.
#   ONLY=mishaps
#       rehearses with production's secrets, repeats a restore beside running old hosts, gives it up
#       and repeats it later, and moves the hosts' names
#   ONLY=aging
#       ages a site: sign-on, each key's rotation, a replace, a moved remote and an expiry. It
#       drills with today's secrets, and with the first day's, which get only what each failure asks
#       for. Both must then restore the site onto bare hosts. One restore is killed in its closing
#       install, and its repeat must refuse after the old hosts have taken bets.
#   ONLY=old_secrets
#       installs a site with the package and playbooks of 2.0.0, and upgrades it. With the secrets
#       that 2.0.0 wrote, it gives a drill up and repeats it, and restores the site onto bare hosts.
#   ONLY=old_hosts
#       installs the same site, and upgrades only the workstation. It drills the site, and restores
#       it in place, on the hosts that still have 2.0.0.
#   ONLY=years
#       follows the manual over a site's years, on bookworm. It upgrades a site of 2.0.0, goes
#       back once, replaces a host and the CA, renews the public certificate,
#       adds a shard, moves a host to trixie, and drills.
#   ONLY=recover
#       installs a site, gives up a restore, and rebuilds the site after a lost quorum
#   STEPS='site failover'
#       runs these steps in place of the seed's
#   KILL_EVERY=1
#       kills the first install and each restore at every task
#   LOSS=disk, system or host
#       says what replace has lost
#   KEEP=1
#       keeps the hosts running at the end, until an interrupt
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
