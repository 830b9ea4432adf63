#!/bin/bash
# What `make deployment-test` does, inside the namespaces of run.sh. SEED orders the steps, unless
# STEPS names them.
#
# 1. Hosts of a random site lose power, and get their addresses, DNS and disks back late. Every
#    proxy must serve bets within 30 s of the last fault, and the doctor and an alert must report a
#    failed proxy.
# 2. The playbooks install bare hosts despite being killed, and adopt and upgrade a cluster of the
#    previous release under bets.
# 3. The seed orders the steps `shard`, `site`, `renew`, `reboot`, `replace`, `switchover`,
#    `failover`, `drill`, `restore` and `rewind`, and chooses which hosts are lost.
# 4. A site that the previous release installed moves to this version under bets. Each variable
#    changes in turn, and the plan must name the difference.
set -euo pipefail
: "${work:?}" "${SEED:?}"
. tests/docs/manual.sh
. tests/deployment/hosts.sh
. tests/deployment/operator.sh
. tests/deployment/first_install.sh
. tests/deployment/steps.sh
. tests/deployment/front_door.sh
. tests/deployment/drift.sh
. tests/deployment/restore.sh
. tests/deployment/recover.sh
. tests/deployment/drill.sh
. tests/deployment/mishaps.sh
. tests/deployment/old_site.sh
. tests/deployment/aging.sh
. tests/deployment/years.sh

finish() {
    local code=$?
    [ "$code" = 0 ] || save_journals
    [ -z "${KEEP:-}" ] || { say "ended with $code; the hosts run in $work" && sleep infinity; }
    exit "$code"
}
trap finish EXIT

# A switchover and a failover need the second site.
seeded_order() {
    local left=(shard site renew reboot replace drill restore rewind) step rest
    while ((${#left[@]} > 0)); do
        draw "${left[@]}"
        echo "$drawn"
        rest=()
        for step in "${left[@]}"; do [ "$step" = "$drawn" ] || rest+=("$step"); done
        [ "$drawn" != site ] || rest+=(switchover failover)
        left=("${rest[@]}")
    done
}

[[ ${ONLY:-} =~ ^(|door|drift|playbooks|restore|recover|drill|mishaps|aging|old_secrets|old_hosts|years)$ ]] || fail "ONLY=$ONLY names no part"
[ "${ONLY:-}" != restore ] || : "${STEPS:=restore shard restore rewind}"
[ "${ONLY:-}" != recover ] || : "${STEPS:=give_up recover shard recover}"
[ "${ONLY:-}" != drill ] || : "${STEPS:=drill shard drill}"
[ "${ONLY:-}" != mishaps ] || : "${STEPS:=mishaps}"
[ "${ONLY:-}" != aging ] || : "${STEPS:=age drill_aged restore_aged}"
[ "${ONLY:-}" != old_secrets ] || : "${STEPS:=upgrade_and_drill restore_on_bare_hosts}"
[ "${ONLY:-}" != old_hosts ] || : "${STEPS:=restore_on_old_hosts}"
[ "${ONLY:-}" != years ] || : "${STEPS:=upgrade_and_replace go_back new_ca public_certificate late_shard trixie last_drill}"
read -ra steps <<<"${STEPS:-$(seeded_order | xargs)}"
say "seed $SEED: ${steps[*]}"
create_network
set_up_workstation
say "$(operator 'ansible --version' </dev/null 2>&1 | sed -n 1p)"
[ "${ONLY:-door}" != door ] || front_door
[ "${ONLY:-drift}" != drift ] || drift
case ${ONLY:-playbooks} in
playbooks)
    first_install
    say "release $FROM, set up by its guide"
    set_up_by_hand
    start_bets
    check_foreign_host
    steps=(adopt upgrade "${steps[@]}")
    ;;
restore | recover | drill | mishaps | aging)
    [ "$ONLY" != mishaps ] || old_addresses_must_be_silent
    set_up_by_playbook ../florin.deb
    start_bets
    ;;
old_secrets | old_hosts | years) set_up_by_earlier_release ;;
*) say passed && exit ;;
esac
for step in "${steps[@]}"; do run_step "$step"; done
stop_bets
prometheus_sees $((3 * n_sites * n_shards))
# shellcheck disable=SC2046 # words
no_log_has_a_secret $(node_hosts)
say "passed"
