# shellcheck shell=bash
# The home shard loses its quorum, and is rebuilt as docs/reference/playbooks.md says.
# shellcheck disable=SC2154 # the variables of steps.sh
: "${work:?}"

# The survivor stops first, so that the recovery loses bets. Of the other two voters, one is
# replaced by a new host, and one returns without its data.
step_recover() {
    local survivor emptied lost new host id
    read -r survivor emptied lost <<<"${slots[$voting.0]}"
    new=${lost%.*}.$((${lost##*.} + 10))
    on "$survivor" 'systemctl stop florind'
    bets_flow
    stop_bets
    power_off "$lost"
    for host in "$emptied" ${slots[$((1 - voting)).0]:-}; do move_data_aside "$host"; done 2>>"$work/guide.log"
    on "$survivor" 'runuser -u florin -- florinctl recover --config /etc/florin/florin.conf --yes --closed
        systemctl start florind
        curl -fsS --retry 60 --retry-delay 1 --retry-all-errors http://127.0.0.1:8081/readyz' >>"$work/guide.log" 2>&1

    bare_hosts "$new"
    slots[$voting.0]="$new $survivor $emptied"
    write_inventory
    play install
    for id in $(members 0 | awk "/ 10\.$voting\..* standby/ { print \$1 }"); do
        operator "florinctl cluster promote $id $(shard_option 0)" >/dev/null
    done
    ((n_shards == 1)) || operator 'florinctl shard repair --timeout 60s' >/dev/null
    resend_and_open
    on "$survivor" 'rm -r /var/lib/florin/before-recovery'
}
