# shellcheck shell=bash
# The playbook drill against the production site, while that takes bets.
# shellcheck disable=SC2046,SC2154,SC2034 # lists of hosts, and the variables of steps.sh
: "${work:?}" "${home:?}"

DRILL_DIRECTORY=/var/lib/florin-drill
drill_options=() # for the drills that must pass

set_up_drill() {
    [ -n "$drill_host" ] || bare_hosts 10.0.0.50
    drill_host=10.0.0.50 remote=offsite:florin
    write_inventory
    play install
    await_archive
}

drill_left_nothing() { on "$drill_host" "test ! -e $DRILL_DIRECTORY" || fail "the drill has left its directory"; }

drill_fails() { # MESSAGE [OPTION...]
    say "  the drill fails: $1"
    ! playbook drill -e florin_drill_keep=true "${@:2}" || fail "the drill did not fail: $1"
    last_output | grep -q "$1" || { tail "$work/last.log" >&2 && fail "the drill did not say: $1"; }
    drill_left_nothing
}

# What the drill must leave alone. The archiver goes on uploading, so the remote's log stands for it.
untouched_by_drill() {
    local host
    fingerprint $(all_hosts)
    for host in $(node_hosts) "$archiver"; do on "$host" 'journalctl | grep -c "ansible-.*Invoked" || true'; done
    on "$WORKSTATION" journalctl | grep -E " from $drill_host:" | grep -vE ': (GET|HEAD|PROPFIND|OPTIONS) from' || true
}

# Starts each kept copy as the manual says, and prints the ids in its ledger.
export_kept_copies() {
    local shard
    cp "$home/$site/secrets/backoffice.key" "$(root_of "$drill_host")/root/"
    for ((shard = 0; shard < n_shards; shard++)); do
        on "$drill_host" "config=$DRILL_DIRECTORY/node-${shard_names[shard]}.conf
            url=http://\$(sed -n 's/^http_listen = //p' \$config)
            runuser -u florin -- florind --config \$config >&2 &
            trap 'kill \$!; wait' EXIT
            curl -fsS --retry 60 --retry-delay 1 --retry-all-errors \$url/readyz >&2
            florinctl --endpoints \$url --key-file /root/backoffice.key export --format jsonl"
    done 2>>"$work/guide.log" | jq -r .id
}

drill_passes() {
    local shard
    cp "$bets/acknowledged" "$work/expected"
    await_archive
    untouched_by_drill >"$work/untouched"
    play drill -e florin_drill_keep=true "${drill_options[@]}"
    for ((shard = 0; shard < n_shards; shard++)); do
        grep -q "shard ${shard_names[shard]}: seq [0-9]* at .* from the history" "$work/last.log" || fail "the drill has not shown its point"
        grep -q "staging the shard ${shard_names[shard]}: [0-9.]* s" "$work/last.log" || fail "the drill has not shown its times"
    done
    export_kept_copies >"$work/exported"
    each_bet_once "$work/expected" "$work/exported"
    on "$drill_host" "! find $DRILL_DIRECTORY | grep -e archive-identity -e rclone.conf" || fail "the drill has kept the remote's secrets"
    play drill "${drill_options[@]}"
    drill_left_nothing
    untouched_by_drill | diff "$work/untouched" - || fail "the drill changed these"
}

# Saves a key that the cluster has disabled as retired.key, beside the secrets.
retire_a_key() {
    operator "umask 077; florinctl --json key add leaver operator | jq -r .credential >retired.key
        florinctl key disable \$(cut -d. -f1 retired.key)" >/dev/null
    await_archive
}

with_secret() { # FILE REPLACEMENT COMMAND...
    operator "mv secrets/$1 ../saved-secret; install -m 600 $2 secrets/$1"
    "${@:3}"
    operator "mv ../saved-secret secrets/$1"
}

drill_names_each_cause() {
    local segment
    on "$archiver" 'systemctl stop florin-archive'
    bets_flow && bets_flow && bets_flow
    drill_fails 'is stale. It ends at seq' -e florin_drill_max_age=1s
    on "$archiver" 'systemctl start florin-archive'
    await_archive

    segment=$(find "$(newest_history 0)/log" -type f | sort -V | tail -n 2 | sed -n 1p)
    mv "$segment" "$work/segment"
    drill_fails 'are missing before'
    mv "$work/segment" "$segment"

    add_encrypted_secret
    retire_a_key
    operator 'rm -f ../other-identity; age-keygen -o ../other-identity 2>/dev/null; openssl rand -hex 32 >../other-box'
    with_secret archive-identity.txt ../other-identity drill_fails 'no identity matched'
    with_secret box.key ../other-box drill_fails 'no secret box key decrypts'
    with_secret operator.key retired.key drill_fails 'refuses operator.key'
}

step_drill() {
    set_up_drill
    drill_passes
    [ -n "${drill_has_failed:-}" ] || drill_names_each_cause
    drill_has_failed=yes
}
