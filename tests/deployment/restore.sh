# shellcheck shell=bash
# The steps that restore the production site: onto bare hosts, and in place to an earlier time.
# shellcheck disable=SC2046,SC2154,SC2034 # lists of hosts, and the variables of steps.sh
: "${work:?}" "${home:?}"

# For the parts that skip the site's past under the previous release.
set_up_by_playbook() { # PACKAGE
    florin_package=$1 remote=offsite:florin
    bare_hosts $(all_hosts)
    create_secrets_with_remote
    write_inventory
    play install
    operator 'cd secrets; umask 077; florinctl currency add EUR 2; florinctl provider add games --require-session no; florinctl gateway add bank
        florinctl --json key add backoffice platform | jq -r .credential >backoffice.key
        florinctl --json key add games provider | jq -r .credential >games.key' >>"$work/guide.log" 2>&1
    mkdir -p "$bets"
    cp "$home/$site/secrets/pki/ca.crt" "$bets/"
    cp "$home/$site/secrets/games.key" "$bets/studio.key"
    : >"$bets/players" && : >"$bets/acknowledged"
    add_player ann 0
}

newest_history() { # SHARD
    find "$home/offsite/florin/shard-${shard_names[$1]}" -mindepth 1 -maxdepth 1 -type d | sort | tail -n 1
}

has_three_bases() { (($(find "$(newest_history "$1")/base" -type f | wc -l) >= 3)); }

# The archiver stops before the bets do, so that there is a lost tail.
fill_remote() {
    local shard
    remote=offsite:florin
    write_inventory
    play install -e "'florin_archive_options=\"--base-every 3s\"'"
    for ((shard = 0; shard < n_shards; shard++)); do await 120 has_three_bases "$shard"; done
    on "$archiver" "sed -i 's/--base-every 3s//' /etc/florin/archive.env; systemctl restart florin-archive"
    for _ in 1 2 3; do bets_flow && await_archive; done
    earlier=$(date -u +%FT%T.%3NZ)
    bets_flow && bets_flow && await_archive
    on "$archiver" 'systemctl stop florin-archive'
    bets_flow
}

# Ansible wraps its warnings.
last_output() { tr '\n' ' ' <"$work/last.log"; }

old_data() { # HOST...
    local host
    for host; do on "$host" 'cd /var/lib/florin && ls -di raft state before-* /etc/florin/restore.json || true' 2>/dev/null; done
}

restore_refuses() { # MESSAGE [OPTION...]
    say "  refuses: $1"
    old_data $(node_hosts) >"$work/before"
    ! playbook restore "${options[@]}" "${@:2}" || fail "restore did not refuse: $1"
    grep -q "$1" "$work/last.log" || { tail "$work/last.log" >&2 && fail "restore did not say: $1"; }
    old_data $(node_hosts) | diff "$work/before" - || fail "a refused restore changed these"
}

has_new_tasks() { (($(grep '^TASK' "$work/last.log" | sort -u | grep -cvxFf "$work/tasks") >= $1)); }

# Each run is killed some tasks beyond those of the runs before it. KILL_EVERY=1 kills at each task.
restore_although_killed() {
    local every=${KILL_EVERY:-9} killed=yes n
    : >"$work/tasks" && : >"$work/points"
    draw $(seq "$every")
    for ((n = drawn + 8; ; n = every)); do
        kill_playbook "restore ${options[*]}" has_new_tasks "$n" || killed=
        grep '^TASK' "$work/last.log" >>"$work/tasks"
        last_output | grep -o 'The shard [a-z]* goes back to seq [0-9]*' >>"$work/points" || true
        [ -n "$killed" ] || break
        say "  killed at $(tail -n 1 "$work/tasks" | grep -o ': .*]' | tr -d ':]')"
    done
}

of_all_nodes() { # FIELD
    operator 'florinctl --json cluster status 2>/dev/null' | jq -r ".[].$1 // empty" | sort -u
}

check_point() {
    local shard seq
    for ((shard = 0; shard < n_shards; shard++)); do
        seq=$(awk -v id="${shard_names[shard]}" '$3 == id { print $NF }' "$work/points" | sort -u | xargs)
        operator "florinctl --json cluster status $(shard_option "$shard")" |
            jq -e --arg seq "$seq" 'any(.state == "leader" and .phase == "closed" and "\(.applied_seq)" == $seq)' >/dev/null ||
            fail "the shard ${shard_names[shard]} is not closed at seq $seq"
    done
}

# The first voter plans every shard.
check_downloads() {
    local shard host planner
    read -r planner _ < <(hosts_at "$voting")
    on "$WORKSTATION" journalctl | sed -nE 's|.*/shard-([a-z]+)/.*/base/.*: GET from ([0-9.]+):.*|\2 \1|p' | sort >"$work/fetched"
    for ((shard = 0; shard < n_shards; shard++)); do
        for host in "$planner" ${slots[$voting.$shard]}; do echo "$host ${shard_names[shard]}"; done
    done | sort -u | diff - "$work/fetched" || fail "the hosts have not fetched one base of each shard that they need"
}

resend_and_open() {
    ! (check_bets 2>/dev/null) || fail "there is no lost tail"
    publish_hosts
    operator 'florinctl cluster open --resend' >/dev/null
    node tests/deployment/bets.js "$bets" resend "$(of_all_nodes lost_tail_from | head -n 1)"
    operator 'florinctl cluster open' >/dev/null
    start_bets
}

reopen() {
    local host
    check_point
    resend_and_open
    fingerprint $(all_hosts) >"$work/before"
    play restore "${options[@]}"
    fingerprint $(all_hosts) | diff "$work/before" - || fail "a repeated restore changed these"
    ! grep 'changed=[1-9]' "$work/last.log" || fail "a repeated restore reported a change"
    for host in $(node_hosts); do
        [ -z "$(on "$host" 'find /etc/florin /run /var/lib/florin -name "archive-identity*" -o -name "retired-*" -o -name "copy-*"')" ] ||
            fail "the restore has left a key or a download on $host"
    done
    play install # the secrets now forget the old hosts
}

# Only the remote and a copy of the operator's directory survive.
lose_everything() {
    local shard
    power_off $(all_hosts) "$WORKSTATION"
    stop_bets
    mkdir "$work/saved"
    mv "$home/offsite/florin" "$home/$site" "$work/saved/"
    set_up_workstation
    mv "$work/saved/florin" "$home/offsite/"
    mv "$work/saved/$site" "$home/$site-copy"
    rmdir "$work/saved"
    site+=-copy
    for ((shard = 0; shard < n_shards; shard++)); do
        slots[$voting.$shard]=$(xargs -n 1 <<<"${slots[$voting.$shard]}" | awk -F. -v OFS=. '{ $4 += 20; print }' | xargs)
    done
    bare_hosts $(all_hosts)
    for host in $(all_hosts); do on "$host" 'rm -r /root/.ssh'; done
    write_inventory
}

add_encrypted_secret() {
    operator "curl -fsS --cacert \$FLORIN_CA --oauth2-bearer \$FLORIN_OPERATOR_KEY \${FLORIN_ENDPOINTS%%,*}/v1/keys \
        --json '$(jq -nc --arg key "signing-$SECONDS" '{$key, principal: "games", role: "provider", kind: "hmac"}')'" >/dev/null
}

step_restore() {
    local earlier lost host options=()
    ((n_sites == 1)) || options=(-e "florin_restore_site=${site_names[voting]}")
    add_encrypted_secret
    fill_remote
    lost=$(hosts_at "$voting" | xargs | tr ' ' ,)
    lose_everything
    restore_refuses "${lost%%,*} does not answer" -e "florin_fenced=${lost#*,}"
    options+=(-e "florin_fenced=$lost")
    operator 'mv secrets/box.key ../box-retired.key; umask 077; openssl rand -hex 32 >secrets/box.key'
    restore_refuses 'no secret box key decrypts'
    operator 'mv ../box-retired.key secrets/'
    restore_although_killed
    check_downloads
    operator 'florinctl --json secret-box status' | jq -e '.keys | length == 1' >/dev/null || fail "the retired key is still in use"
    operator 'rm secrets/box-retired.key'
    reopen
}

check_bad_sources() {
    local segment host
    segment=$(find "$(newest_history 0)/log" -type f ! -newermt "$earlier" | sort -V | tail -n 1)
    mv "$segment" "$work/segment"
    restore_refuses 'are missing before'
    mv "$work/segment" "$segment"

    operator 'mv secrets/archive-identity.txt ..; age-keygen -o secrets/archive-identity.txt 2>/dev/null'
    restore_refuses 'no identity matched'
    operator 'mv ../archive-identity.txt secrets/'

    host=${slots[$voting.$((n_shards - 1))]##* }
    on "$host" 'mount --mkdir -t tmpfs -o size=100M small /var/lib/florin/restore'
    restore_refuses 'has no room'
    on "$host" 'umount /var/lib/florin/restore'
}

step_rewind() {
    local earlier generation host options=()
    ((n_sites == 1)) || options=(-e "florin_restore_site=${site_names[voting]}")
    fill_remote
    generation=$(of_all_nodes generation)
    if [ -n "$generation" ]; then
        restore_refuses 'florin_restore_over=' -e "florin_restore_time=$earlier"
        options+=(-e "$(grep -om 1 'florin_restore_over=[0-9]*' "$work/last.log" | head -n 1)")
    fi
    restore_refuses 'runs a node'
    stop_bets
    for host in $(node_hosts); do on "$host" 'systemctl stop florind'; done
    options+=(-e "florin_restore_time=$earlier")
    check_bad_sources
    restore_refuses 'later transactions than the remote' -e florin_restore_time=
    restore_although_killed
    for host in $(node_hosts); do
        on "$host" 'cd /var/lib/florin; ls before-restore.*/{raft,state/data.mdb,florin.conf}' >/dev/null || fail "$host has lost its old data"
    done
    [[ ! $(of_all_nodes lost_tail_from | tail -n 1) > $earlier ]] || fail "the ledger goes beyond $earlier"
    reopen
}
