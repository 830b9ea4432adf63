# shellcheck shell=bash
# A site that the previous release installed moves to this version under bets. Then its inventory changes,
# and the plan must name each difference.
: "${work:?}" "${home:?}"

drift_hosts=(10.5.0.1 10.5.0.2 10.5.0.3)

has_said() { tr -s ' \n' ' ' <"${2:-$work/last.log}" | grep -E -- "$1" >/dev/null; } # PATTERN [LOG]
must_say() { has_said "$1" || { tail -n 60 "$work/last.log" >&2 && fail "the playbook did not say: $1"; }; }
node_pids() { for host in "${drift_hosts[@]}"; do on "$host" 'systemctl show -p MainPID florind'; done; }

install_previous_release() {
    bare_hosts "${drift_hosts[@]}"
    on "$WORKSTATION" 'dpkg -i /home/admin/old.deb' &>>"$work/apt.log"
    manual_inventory | sed 's/10\.0\.0\./10.5.0./' | operator 'cat >inventory'
    play install -e florin_package=../old.deb
    operator 'cd secrets; umask 077; florinctl currency add EUR 5; florinctl provider add games --require-session no; florinctl gateway add bank
        florinctl --json key add games provider | jq -r .credential >games.key
        florinctl --json key add backoffice platform | jq -r .credential >backoffice.key' &>>"$work/guide.log"
    mkdir "${bets:?}"
    cp "$home/drift/secrets/ca.crt" "$bets/"
    cp "$home/drift/secrets/games.key" "$bets/studio.key"
    touch "$bets/acknowledged"
    add_player ann 0
}

move_to_this_version() {
    on "$WORKSTATION" 'dpkg -i /home/admin/florin.deb' &>>"$work/apt.log"
    [ "$(versions)" = "$FROM" ] || fail "the members began with $(versions)"
    on 10.5.0.3 'cd /etc/florin; cp -p archive.env kept.env; sed -i "s|--recipient [^\"]*|--upload-command true|" archive.env'
    ! playbook upgrade || fail "upgrade went on although the archiver would not start"
    must_say 'Add --recipient to ARCHIVE_OPTIONS'
    [ "$(versions)" = "$FROM" ] || fail "the refused upgrade has left $(versions)"
    on 10.5.0.3 'mv /etc/florin/kept.env /etc/florin/archive.env'
    ! playbook upgrade || fail "upgrade went on although Prometheus has no key"
    must_say 'Give Prometheus its key'
    [ "$(versions)" = "$FROM" ] || fail "the stopped upgrade has left $(versions)"
    prometheus_sees 3
    play upgrade
    prometheus_sees 3
    [ "$(versions)" = "$(dpkg-deb -f "$home/florin.deb" Version)" ] || fail "the members run $(versions)"
    node_pids >"$work/pids"
    play install
    must_say '10.5.0.3: The only archive is on a voter'
    node_pids | diff "$work/pids" - || fail "install restarted a node"
    operator 'grep -q localhost:9093 secrets/prometheus.yml' || fail "prometheus.yml names no Alertmanager"
    doctor_is_content
    operator 'florinctl cluster upgrade --yes' >/dev/null
}

# needrestart evaluates its configuration as Perl, and matches each unit against these keys.
check_needrestart() {
    # shellcheck disable=SC2016 # Perl's variables
    echo 'do "/etc/needrestart/conf.d/florin.conf"; %rules = %{$nrconf{override_rc}};
        for $unit (qw(florind florin-archive florin-publish@a haproxy)) { print "$unit " if grep { "$unit.service" =~ $_ && !$rules{$_} } keys %rules }' |
        on 10.5.0.1 perl | grep -qx 'florind florin-archive florin-publish@a ' || fail "needrestart would restart Florin's units"
}

# Each line has the hosts that get a variable, its value, and what the plan must then say.
changed_variables() {
    cat <<'END'
*|florin_cluster: other|Nothing was changed.*not to other
*|florin_public_name: florin.example pay.example|does not match florin_public_name. Run the playbook renew
*|florin_package: ../old.deb|florin_package has [0-9.]*, which does not run
2|florin_shard: eu|Nothing was changed.*not to my-florin-eu
2|florin_site: dr|10.5.0.2: The node votes.*writes [^ ]*failover-to-dr
2|florin_reports: true|10.5.0.2: The node votes.*florin.conf: reports
*|florin_voting_site: dr|10.5.0.1, 10.5.0.2, 10.5.0.3: The node votes
*|florin_dir: elsewhere|Nothing was changed.*the workstation lacks
2|florin_settings: {http_threads: 401}|10.5.0.2: writes /etc/florin/florin.conf: http_threads".*10.5.0.1: restarts florind
*|florin_settings: {data_dir: /srv}|data_dir in florin_settings is ignored.*http_threads stays in florin.conf
*|florin_api_pem: secrets/pki/api-home-1.key|not that of florin_api_pem. Run the playbook renew
*|florin_listen: 0.0.0.0|florin.conf: peer_listen.*haproxy.cfg: bind
*|florin_monitoring: 10.0.0.0/8|haproxy.cfg: acl monitoring; reloads haproxy
*|florin_alertmanagers: alerts.example:9093|workstation: writes [^ ]*prometheus.yml
*|florin_trusted_clients: 10.9.0.0/16|haproxy.cfg: acl trusted; reloads haproxy
*|florin_blackbox: localhost:9115|workstation: writes [^ ]*blackbox.yml
*|florin_haproxy_sample: sample.cfg, florin_trusted_clients: 10.9.0.0/16|trusted networks are ignored.*writes /etc/haproxy/haproxy.cfg
*|florin_archive_remote: offsite:florin|writes /etc/florin/archive.env.*restarts florin-archive
*|florin_archive_options: --keep 1d|florin_archive_options is ignored
*|florin_wait: 2h, florin_settings: {http_threads: 401}|restarts florind in its turn, within 2h
END
}

check_each_variable() {
    local variables variable hosts expected host code
    variables=$(manual_section 'reference/playbooks#the-inventory' | cut -s -d'|' -f2 | grep -o 'florin_[a-z_]*')
    for variable in $variables; do
        grep -q "^.|$variable:" <(changed_variables) || fail "no case changes $variable"
    done
    # shellcheck disable=SC2016 # for the workstation's shell
    operator 'mkdir -p host_vars; grep -v trusted /usr/share/ansible/collections/*/florin/cluster/roles/*/files/haproxy.cfg >sample.cfg
        openssl rand -hex 32 >secrets/remote.key; printf "[offsite]\n%s\n" "$(cat secrets/remote.key)" >secrets/rclone.conf'
    fingerprint "${drift_hosts[@]}" >"$work/before"
    play install --check --diff
    ! has_said 'changed=[1-9]|: (writes|restarts) ' || fail "the plan names a change where there is none"
    cp "$work/last.log" "$work/unchanged.log"
    while IFS='|' read -r hosts variable expected; do
        say "  $variable"
        for host in "${drift_hosts[@]}"; do
            [[ $host != 10.5.0.$hosts ]] || echo "{$variable}" >"$home/drift/host_vars/$host.yml"
        done
        code=0 && playbook install --check --diff || code=$?
        must_say "$expected"
        [[ $code = 0 || $expected = Nothing* ]] || fail "the playbook ended with $code"
        ! has_said "$expected" "$work/unchanged.log" || fail "the plan says that without the change too"
        rm "$home"/drift/host_vars/*
    done < <(changed_variables)
    fingerprint "${drift_hosts[@]}" | diff "$work/before" - || fail "--check changed these"
    operator 'mv secrets/ca.crt .' # as before an adoption
    play install --check
    must_say 'workstation: writes [^ ]*/ca.crt'
    operator 'mv ca.crt secrets/'
}

check_ignored_variables() {
    operator "echo '{florin_archive_options: --keep 1d, florin_settings: {data_dir: /srv}, florin_voting_site: dr}' >group_vars/florin.yml"
    install_changes_nothing "${drift_hosts[@]}"
    must_say 'data_dir in florin_settings is ignored'
    operator 'rm group_vars/florin.yml'
}

check_password_files() {
    operator 'openssl rand -hex 32 >secrets/sudo.key; openssl rand -hex 32 >"secrets/the vault.key"
        echo "florin_settings: {http_threads: 401}" >group_vars/florin.yml
        ansible-vault encrypt --vault-password-file "secrets/the vault.key" group_vars/florin.yml' &>>"$work/guide.log" </dev/null
    echo "admin:$(cat "$home/drift/secrets/sudo.key")" | on 10.5.0.2 'chpasswd; sed -i s/NOPASSWD/PASSWD/ /etc/sudoers.d/admin'
    local vault='--vault-password-file "secrets/the vault.key"'
    fingerprint "${drift_hosts[@]}" >"$work/before"
    ! playbook install "$vault" --become-password-file - '<secrets/sudo.key' || fail "install did without the nested call"
    must_say 'Try the call of Ansible.*Missing sudo password'
    fingerprint "${drift_hosts[@]}" | diff "$work/before" - || fail "a refused install changed these"
    node_pids >"$work/pids"
    play install "$vault" --become-password-file secrets/sudo.key
    node_pids | paste - "$work/pids" | awk '$1 == $2 { exit 1 }' || fail "a node was not restarted"
    on 10.5.0.2 'sed -i s/PASSWD/NOPASSWD/ /etc/sudoers.d/admin'
    operator 'echo "florin_settings: {http_threads: 401}" >group_vars/florin.yml'
}

check_moved_secrets() {
    local shell
    operator 'mv secrets "../off site"'
    for shell in bash sh; do operator "$shell -ec '. \"../off site/env\"; cd /; florinctl cluster status'" >/dev/null; done
    operator '"../off site/failover-to-dr" --dry-run' >"$work/last.log" 2>&1 || true
    must_say 'This was a dry run'
    operator 'mv "../off site" secrets'
}

# The operator gives a restore up and then repeats it, on a host whose node was still joining.
check_setting_aside() {
    local step='{"step": "clear", "data_dir": "/srv/data", "record": {"generation": 1}}' host=${drift_hosts[0]}
    on "$host" 'mkdir -p /srv/data/{raft,state}; echo {} >/etc/florin/newcomer.json'
    for _ in 1 2; do
        operator "ansible -b -i inventory $host -m florin.cluster.restore -a '$step'" &>>"$work/ansible.log" </dev/null
        on "$host" 'cd /srv/data; mv before-restore.1/{raft,state} .' || fail "the old data was not set aside"
    done
    on "$host" 'test ! -e /etc/florin/newcomer.json' || fail "install would give the new node the old one's id"
}

# Two hosts join and get votes. One returns as after a failover, on a mount of its own. Both retire.
grow_and_retire() {
    local host
    bare_hosts 10.5.0.4 10.5.0.5
    on 10.5.0.5 'mkdir /var/lib/florin /srv/disk; mount --bind /srv/disk /var/lib/florin'
    operator "sed -i 's/^\[florin_archiver\]/10.5.0.4 florin_site=dr\n10.5.0.5 florin_site=dr\n&/' inventory"
    play install
    await 60 operator 'secrets/failover-to-dr --dry-run'
    check_moved_secrets
    operator "$(manual_block 'reference/playbooks#grow-to-five-voters')" &>>"$work/guide.log"
    [ "$(members 0 | grep -c voter)" = 5 ] || fail "the cluster has not five voters"
    operator 'florinctl cluster remove 5' &>>"$work/guide.log"
    on 10.5.0.5 "$(manual_block 'operating/warm-failover#with-the-playbook')" &>>"$work/guide.log"
    play install
    on 10.5.0.5 'test -d /srv/disk/before-*/raft' || fail "the old ledger has left its disk"
    operator 'florinctl cluster remove 6; florinctl cluster remove 4; sed -i /=dr/d inventory' &>>"$work/guide.log"
    play install
    no_log_has_a_secret "${drift_hosts[@]}" 10.5.0.4 10.5.0.5
    for host in 10.5.0.4 10.5.0.5; do
        on "$host" "$(manual_block 'reference/playbooks#retire-a-host')" &>>"$work/guide.log"
        ! grep -rqsFf "$work/secrets" "$work/hosts/$host/upper" || fail "$host has kept a secret"
    done
    power_off 10.5.0.4 10.5.0.5
}

drift() {
    # shellcheck disable=SC2034 # for operator.sh and steps.sh
    local site=drift bets=$work/drift-bets step
    # shellcheck disable=SC2034 # for start_bets
    local -A slots=([0.0]=${drift_hosts[*]})
    say "release $FROM, installed by its playbook"
    install_previous_release
    start_bets
    for step in move_to_this_version check_needrestart check_each_variable check_ignored_variables check_password_files check_setting_aside grow_and_retire; do
        bets_flow
        say "${step//_/ }"
        "$step"
    done
    doctor_is_content
    stop_bets
    say "  $(longest_pause 1)"
    check_bets
    power_off "${drift_hosts[@]}"
}
