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
    on "$survivor" 'runuser -u florin -- florinctl recover --config /etc/florin/florin.conf --yes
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

# The archiver has the restore's fresh key by now, which the old ledger has never seen.
return_to_the_old_data() {
    local survivor others host id
    read -r survivor others <<<"${slots[0.0]}"
    for host in $(all_hosts); do on "$host" 'systemctl disable --now florind florin-archive'; done
    for host in $(node_hosts); do on "$host" "$(manual_block 'operating/restoring-a-site#give-up' 'sh old-data')"; done
    for host in $(all_hosts); do on "$host" "$(manual_block 'operating/restoring-a-site#give-up' 'sh leftovers')"; done
    on "$survivor" 'runuser -u florin -- florinctl recover --config /etc/florin/florin.conf --yes
        systemctl enable --now florind
        curl -fsS --retry 60 --retry-delay 1 --retry-all-errors http://127.0.0.1:8081/readyz
        rm -r /var/lib/florin/before-recovery'
    for host in $others; do move_data_aside "$host"; done
    on "$archiver" 'systemctl enable florin-archive'
    play install
    for id in $(members 0 | awk '/ standby/ { print $1 }'); do operator "florinctl cluster promote $id"; done
    operator 'florinctl cluster open --resend; florinctl cluster open'
} >>"$work/guide.log"

# A finished restore onto the old hosts is given up. It needs one site with one shard.
step_give_up() {
    local host earlier
    await_archive
    earlier=$(date -u +%FT%T.%3NZ)
    bets_flow
    stop_bets
    await_archive
    for host in $(node_hosts); do on "$host" 'systemctl stop florind'; done
    play restore -e "florin_restore_time=$earlier"
    await_archive
    return_to_the_old_data
    start_bets
    await_archive
}
