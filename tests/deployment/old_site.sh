# shellcheck shell=bash
# A site that the release FROM installed, with its own package and playbooks, is drilled and restored
# with this version's playbooks. Each drill and restore gets the secrets as that release wrote them.
# shellcheck disable=SC2046,SC2154,SC2034 # lists of hosts, and the variables of steps.sh
: "${work:?}" "${home:?}"

secrets_digest() { (cd "$home/$site/$1" && find . -type f -exec sha256sum {} + | sort); } # DIRECTORY

# Leaves the site under bets with its archiver stopped, and a copy of the secrets in `safe`.
set_up_by_earlier_release() {
    say "release $FROM, installed by its playbook"
    on "$WORKSTATION" 'dpkg -i /home/admin/old.deb' &>>"$work/apt.log"
    set_up_by_playbook ../old.deb
    start_bets
    add_encrypted_secret
    fill_remote
    [ "$(versions)" = "$FROM" ] || fail "the members began with $(versions)"
    operator 'cp -a secrets safe'
    secrets_digest safe >"$work/first-secrets"
    drill_options=(-e florin_dir=safe)
}

# The package brings the new playbooks. The site's hosts and the secrets stay as they are.
upgrade_workstation() {
    on "$WORKSTATION" 'dpkg -i /home/admin/florin.deb' &>>"$work/apt.log"
    bare_hosts 10.0.0.50
    florin_package=../florin.deb drill_host=10.0.0.50
    write_inventory
}

# As docs/operating/upgrading.md says, except that the operator does not copy the secrets again.
upgrade_hosts() {
    local host version
    version=$(dpkg-deb -f "$home/florin.deb" Version)
    play_upgrade
    play install
    [ "$(versions)" = "$version" ] || fail "the members run $(versions)"
    for host in $(all_hosts); do
        [ "$(on "$host" 'florind --version')" = "florind $version" ] || fail "$host has its old package"
    done
}

# The remote's server is the workstation's only transient service.
signal_remote() { on "$WORKSTATION" "systemctl kill --signal=$1 'run-*.service'"; }
drill_has_secrets() { [ -e "$(root_of "$drill_host")$DRILL_DIRECTORY/keys/operator.key" ]; }
drill_calls() { on "$drill_host" 'journalctl | grep -c "florin.cluster.drill.*Invoked"'; }
has_drill_calls() { (($(drill_calls) >= $1)); }

# The remote hangs, so the operator kills the drill and starts it again. The first drill's job is
# then still at work on the drill's host.
give_up_a_drill_and_repeat_it() {
    local calls repeated
    say "  a drill is given up and repeated"
    await_archive
    signal_remote STOP
    kill_playbook "drill ${drill_options[*]}" drill_has_secrets 0 || fail "the drill was not interrupted"
    calls=$(drill_calls)
    play drill "${drill_options[@]}" &
    repeated=$!
    # Bookworm's Ansible buffers the progress when it writes to a file, so only the host shows that
    # the second drill has waited once and asks again.
    await 120 has_drill_calls $((calls + 2))
    signal_remote CONT
    wait "$repeated"
    must_say 'waiting for an earlier playbook.*The drill has passed'
    drill_left_nothing
}

# The player deposited 1000.00 EUR, and each bet took 0.01 EUR.
check_balance() {
    local cents expected balance
    stop_bets
    check_bets
    cents=$((100000 - $(wc -l <"$work/booked")))
    printf -v expected '%d.%02d' $((cents / 100)) $((cents % 100))
    balance=$(operator 'florinctl --key-file secrets/backoffice.key balance ann')
    grep -qwF "$expected" <<<"$balance" || fail "the bets leave $expected EUR, but the balance is: $balance"
    say "  $(wc -l <"$work/booked") bets leave $expected EUR"
    start_bets
}

restore_and_reopen() {
    secrets_digest secrets | diff "$work/first-secrets" - || fail "the secrets are no longer those of $FROM"
    play restore "${options[@]}"
    last_output | grep -o 'The shard [a-z]* goes back to seq [0-9]*' >"$work/points"
    reopen
    check_balance
}

# --- ONLY=old_secrets: the site is upgraded, and is then lost with its workstation ---

step_upgrade_and_drill() {
    on "$archiver" 'systemctl start florin-archive'
    operator 'florinctl backup ../before-upgrade.bak' &>>"$work/guide.log"
    upgrade_workstation
    upgrade_hosts
    give_up_a_drill_and_repeat_it
    drill_passes
}

step_restore_on_bare_hosts() {
    local host options=(-e 'florin_fenced=10.0.0.1,10.0.0.2,10.0.0.3')
    await_archive
    on "$archiver" 'systemctl stop florin-archive'
    bets_flow
    lose_everything
    operator 'rm -r secrets; mv safe secrets'
    # Only the secrets still name the lost hosts.
    restore_refuses '10.0.0.1 does not answer' -e florin_fenced=10.0.0.2,10.0.0.3
    restore_and_reopen
}

# --- ONLY=old_hosts: only the workstation is upgraded, and the hosts still run that release ---

step_restore_on_old_hosts() {
    local host options=()
    upgrade_workstation
    drill_fails 'is stale. It ends at seq' -e florin_drill_max_age=1s
    on "$archiver" 'systemctl start florin-archive'
    drill_passes
    restore_refuses '10.0.0.1 runs a node'

    on "$archiver" 'systemctl stop florin-archive'
    bets_flow
    stop_bets
    for host in $(node_hosts); do on "$host" 'systemctl stop florind'; done
    restore_refuses 'later transactions than the remote'
    options=(-e "$(grep -om 1 'florin_restore_time=[0-9T:.-]*Z' "$work/last.log" | sed -n 1p)")
    restore_and_reopen

    # The archiver's host has no node, so the restore has left its package alone.
    await_archive
    play install
    must_say "$archiver: florin_package has [^ ]*, which does not run. Run the playbook upgrade"
    upgrade_hosts
    drill_passes
}
