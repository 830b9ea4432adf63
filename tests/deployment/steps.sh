# shellcheck shell=bash
# The production site of the test, and the steps that change it.
: "${work:?}" "${home:?}" "${site:?}"

# A host's address is 10.SITE.SHARD.N.
site_names=(north south) shard_names=(home eu)
n_sites=1 n_shards=1 voting=0 archiver=10.0.0.4 remote='' drill_host='' florin_package=../old.deb
declare -A slots=() # [SITE.SHARD]: the hosts there
slots[0.0]='10.0.0.1 10.0.0.2 10.0.0.3'
declare -A host_variables=() # [HOST]: more words for its line of the inventory
site_variables=()
bets=$work/bets

hosts_at() { # SITE
    echo "${slots[$1.0]:-} ${slots[$1.1]:-}"
}
node_hosts() { echo "$(hosts_at 0) $(hosts_at 1)"; }
all_hosts() { echo "$(node_hosts) 10.0.0.4"; }

# Sets `drawn` to one of the words. The generator is our own, so that a seed means the same everywhere.
draw() { # WORD...
    state=$(((${state:-$SEED} * 1103515245 + 12345) % 2147483648))
    drawn=${*:$((state / 65536 % $# + 1)):1}
}

write_inventory() {
    local host place
    {
        echo '[florin]'
        for host in $(node_hosts); do
            IFS=. read -ra place <<<"$host"
            echo "$host florin_site=${site_names[place[1]]} florin_shard=${shard_names[place[2]]} ${host_variables[$host]:-}"
        done
        [ -z "$drill_host" ] || printf '%s\n' '[florin_drill]' "$drill_host ${host_variables[$drill_host]:-}"
        printf '%s\n' '[florin_archiver]' "$archiver" '[all:vars]' ansible_user=admin ansible_become=true florin_cluster=my-florin \
            florin_public_name=florin.example florin_voting_site=north florin_site=north "florin_package=$florin_package" "${site_variables[@]}"
        [ -z "$remote" ] || echo "florin_archive_remote=$remote"
    } >"$home/$site/inventory"
}

# A new shard knows no provider's key until it has joined, so this follows the playbook.
publish_hosts() {
    node_hosts >"$bets/hosts.new"
    mv "$bets/hosts.new" "$bets/hosts"
}

shard_option() { # SHARD
    ((n_shards == 1)) || echo "--shard ${shard_names[$1]}"
}

members() { # SHARD: prints "ID HOST ROLE" for each
    operator "florinctl --json cluster status $(shard_option "$1")" |
        jq -r 'map(select(.members)) | max_by(.members_index).members[] | "\(.id) \(.address | rtrimstr(":7001")) \(.role)"'
}

# The hosts of the voting site vote, and those of the other site are standbys.
check_roles() {
    local shard host
    for ((shard = 0; shard < n_shards; shard++)); do
        diff <(members "$shard" | cut -d' ' -f2- | sort) <({
            for host in ${slots[$voting.$shard]}; do echo "$host voter"; done
            for host in ${slots[$((1 - voting)).$shard]:-}; do echo "$host standby"; done
        } | sort) || return 1
    done
}

# --- bets ---

add_player() { # NAME SHARD
    operator "florinctl --key-file secrets/backoffice.key player add $1 EUR $(shard_option "$2")
        florinctl --key-file secrets/backoffice.key deposit $1-1 $1 EUR 1000 bank" >/dev/null
    echo "$1" >>"$bets/players"
}

start_bets() {
    publish_hosts
    node tests/deployment/bets.js "$bets" &
    bettor=$!
}

stop_bets() {
    kill "$bettor" || fail "the provider has given up"
    wait "$bettor" || true
}

bets_flow() {
    local before
    before=$(wc -l <"$bets/acknowledged")
    await 120 awk "END { exit NR < $before + 5 }" "$bets/acknowledged"
}

longest_pause() { # FIRST_LINE
    awk -v first="$1" 'NR > first && $3 - last > most { most = $3 - last } { last = $3 }
        END { printf "%d bets, longest pause %.1f s", NR - first, most / 1000 }' "$bets/acknowledged"
}

each_bet_once() { # ACKNOWLEDGED EXPORTED
    grep -o 'bet-[0-9a-f-]\{36\}' "$2" | sort >"$work/booked"
    [ -z "$(uniq -d "$work/booked")" ] || fail "booked twice: $(uniq -d "$work/booked" | head -n 3)"
    cut -d' ' -f1 "$1" | sort | comm -23 - "$work/booked" >"$work/lost"
    [ ! -s "$work/lost" ] || fail "acknowledged and lost: $(head -n 3 "$work/lost")"
}

check_bets() {
    local shard
    cp "$bets/acknowledged" "$work/expected"
    for ((shard = 0; shard < n_shards; shard++)); do
        operator "florinctl --key-file secrets/backoffice.key export --format jsonl $(shard_option "$shard") 2>/dev/null"
    done | jq -r .id >"$work/exported"
    each_bet_once "$work/expected" "$work/exported"
}

# --- steps ---

# Runs a block of the previous release's manual as it is written.
follow_old_guide() { # PAGE BLOCK...
    local n info script host
    for n in "${@:2}"; do
        script=$(git show "$OLD_COMMIT:docs/operating/$1.md" |
            awk -v n="$n" '/^```sh run/ && ++seen == n { on = 1; print "#", $3; next } /^```/ { on = 0 } on')
        read -r _ info <<<"$script"
        case $info in
        each) for host in 1 2 3; do on "10.0.0.$host" "N=$host; $script"; done ;;
        host=4) on 10.0.0.4 "$script" ;;
        *) operator "cd secrets; $old_environment; $script" ;;
        esac
    done >>"$work/guide.log" 2>&1
}

create_secrets_with_remote() {
    operator "mkdir -m 700 secrets; printf '%s\n' '[offsite]' 'type = webdav' 'url = http://$WORKSTATION:8080' >secrets/rclone.conf"
}

# The workstation has that release meanwhile, as that release's manual expects.
set_up_by_hand() {
    local host jobs=()
    on "$WORKSTATION" 'dpkg -i /home/admin/old.deb' &>>"$work/apt.log"
    # shellcheck disable=SC2046 # words
    bare_hosts $(all_hosts)
    for host in $(all_hosts); do
        cp "$home/old.deb" "$(root_of "$host")/var/tmp/"
        install_by_hand "$host" /var/tmp/old.deb "$([ "$host" = 10.0.0.4 ] && echo age rclone || echo curl)" &
        jobs+=($!)
    done
    for host in "${jobs[@]}"; do wait "$host"; done
    create_secrets_with_remote
    cp "$home/production/secrets/rclone.conf" "$(root_of 10.0.0.4)/etc/florin/"
    old_environment='umask 077'
    follow_old_guide install-by-hand 1 2 3 4
    # shellcheck disable=SC2016 # for the workstation's shell
    old_environment+='; export FLORIN_CA=pki/ca.crt FLORIN_OPERATOR_KEY=$(cat operator.key) FLORIN_ENDPOINTS=https://10.0.0.1:8443'
    follow_old_guide install 1
    follow_old_guide archive 1 2
    on 10.0.0.2 "echo 'operator_name = Example Gaming' >>/etc/florin/florin.conf"
    operator "cd secrets; $old_environment; florinctl provider add games --require-session no
        florinctl --json key add games provider | jq -r .credential >games.key
        florinctl --key-file backoffice.key player add ann EUR
        florinctl --key-file backoffice.key deposit ann-1 ann EUR 1000 bank" >/dev/null
    on "$WORKSTATION" 'dpkg -i /home/admin/florin.deb' &>>"$work/apt.log"
    mkdir -p "$bets"
    cp "$home/production/secrets/pki/ca.crt" "$bets/"
    cp "$home/production/secrets/games.key" "$bets/studio.key"
    echo ann >"$bets/players"
    touch "$bets/acknowledged"
    write_inventory
}

versions() { operator "florinctl --json cluster status" | jq -r '[.[].members[].version] | unique | join(" ")'; }

step_adopt() {
    florin_package=../florin.deb
    write_inventory
    on 10.0.0.1 "echo 'http_trusted_proxies = 10.0.0.9' >>/etc/florin/florin.conf"
    # shellcheck disable=SC2046 # words
    install_refuses 'has its own http_listen' $(all_hosts)
    on 10.0.0.1 'sed -i /^http_trusted_proxies/d /etc/florin/florin.conf'
    play install
    [ "$(versions)" = "${FROM:?}" ] || fail "install changed the version to $(versions)"
    on 10.0.0.2 'grep -q "^operator_name = Example Gaming" /etc/florin/florin.conf' || fail "install dropped a setting"
    on 10.0.0.4 'grep -q upload-command /etc/florin/archive.env' || fail "install dropped the archive's upload"
}

step_upgrade() {
    local level='florinctl --json cluster status | jq ".[0].feature_level"' before
    before=$(operator "$level")
    play_upgrade
    [ "$(versions)" = "$(dpkg-deb -f "$home/florin.deb" Version)" ] || fail "the members run $(versions)"
    [ "$(operator "$level")" = "$before" ] || fail "the playbook raised the feature level"
    operator 'florinctl cluster upgrade --yes' >/dev/null
}

add_hosts() { # SITE.SHARD...
    local slot new=()
    for slot; do
        slots[$slot]=$(echo "10.$slot."{1,2,3})
        new+=("10.$slot."{1,2,3})
    done
    bare_hosts "${new[@]}"
    write_inventory
    play install
}

step_shard() {
    if ((n_sites == 1)); then add_hosts 0.1; else add_hosts 0.1 1.1; fi
    n_shards=2
    add_player bea 1
}

step_site() {
    if ((n_shards == 1)); then add_hosts 1.0; else add_hosts 1.0 1.1; fi
    n_sites=2
}

served() {
    local host port
    for host in $(node_hosts); do
        for port in 7001 8443 8444; do
            { openssl s_client -connect "$host:$port" </dev/null 2>/dev/null || true; } | openssl x509 -noout -serial
        done
    done | sort -u
}

step_renew() {
    served >"$work/served"
    play renew
    [ -z "$(served | comm -12 - "$work/served")" ] || fail "a port still serves its old certificate"
}

step_reboot() {
    local host
    for host in $(node_hosts) "$archiver"; do on "$host" 'touch /run/not-rebooted'; done
    play upgrade -e florin_reboot=true
    for host in $(node_hosts) "$archiver"; do on "$host" 'test ! -e /run/not-rebooted' || fail "$host was not rebooted"; done
}

step_replace() {
    local lost slot new listed=$home/$site/secrets/node-hosts
    # shellcheck disable=SC2046 # words
    draw $(node_hosts) && lost=$drawn slot=${drawn:3:3}
    draw disk system host
    say "  $lost loses its ${LOSS:-$drawn}"
    case ${LOSS:-$drawn} in
    disk) on "$lost" 'systemctl stop florind; find /var/lib/florin -mindepth 1 -delete; systemctl start --no-block florind' ;;
    system) power_off "$lost" && bare_hosts "$lost" ;;
    host)
        new=10.$slot.$((${lost##*.} + 10))
        power_off "$lost" && bare_hosts "$new"
        slots[$slot]=$(xargs -n 1 <<<"${slots[$slot]}" | sed "s/^$lost\$/$new/" | xargs)
        write_inventory
        ;;
    esac
    # shellcheck disable=SC2046 # words
    install_refuses "$([ -n "${new:-}" ] && echo 'Add its host' || echo 'has an empty disk')" $(all_hosts)
    # An address that the host's name once had stays listed only if the name stays in use.
    sed -i "s/^$lost\$/& 10.9.9.9/" "$listed"
    play replace -e "florin_lost=$lost" ${new:+-e "florin_new=$new"}
    if [ -n "${new:-}" ]; then
        ! grep -w "^$lost" "$listed" || fail "node-hosts still lists the lost host"
    else
        grep -qx "$lost 10.9.9.9" "$listed" || fail "node-hosts lacks the earlier address of $lost"
    fi
    sed -i 's/ 10.9.9.9$//' "$listed"
}

step_switchover() {
    local shard
    voting=$((1 - voting))
    for ((shard = 0; shard < n_shards; shard++)); do
        operator "florinctl cluster switchover $(members "$shard" | awk "/ 10\.$voting\./ { print \$1 }" | xargs) \
            $(shard_option "$shard") --timeout 60s" >/dev/null 2>&1
    done
}

move_archiver() { # HOST
    archiver=$1 remote=offsite:florin
    write_inventory
    play install
}

# The standbys are cut off first, so that the failover loses bets. The seed chooses how many old hosts die.
fail_over() {
    local host fenced from
    read -ra old < <(hosts_at "$voting")
    [[ $archiver != 10.$voting.* ]] || old+=("$archiver")
    draw one all
    if [ "$drawn" = all ]; then dead=("${old[@]}"); else draw "${old[@]}" && dead=("$drawn"); fi
    say "  ${dead[*]} will lose power"
    voting=$((1 - voting))
    for host in $(hosts_at "$voting"); do ip link set "$(link_of "$host")" down; done
    bets_flow
    power_off "${dead[@]}"
    stop_bets
    for host in $(hosts_at "$voting"); do ip link set "$(link_of "$host")" up; done
    fenced=$(IFS=, && echo "${dead[*]}")
    operator "secrets/failover-to-${site_names[voting]} --fenced=$fenced --yes" >"$work/failover.log" 2>&1 ||
        fail "$(cat "$work/failover.log")"
    from=$(sed -n 's/^lost_tail_from: //p' "$work/failover.log")

    # With the outdated inventory, install must start nothing that the failover has stopped.
    play install
    for host in "${old[@]}"; do
        [ ! -e "$work/hosts/$host/pid" ] || ! on "$host" 'systemctl -q is-active florind florin-archive' ||
            fail "install started a service on $host"
    done
    read -r host _ < <(hosts_at "$voting")
    [[ $archiver = 10.$voting.* ]] || move_archiver "$host"
    operator 'florinctl cluster open --resend' >/dev/null
    node tests/deployment/bets.js "$bets" resend "$from"
    operator 'florinctl cluster open' >/dev/null
    start_bets
    bets_flow
}

# Runs the manual's block that prepares a host for the playbook.
move_data_aside() { # HOST
    on "$1" "$(manual_block 'operating/warm-failover#with-the-playbook')"
}

return_to_first_site() { # ARCHIVER
    local host
    for host in "${dead[@]}"; do ip link set "$(link_of "$host")" down; done
    power_on "${dead[@]}"
    for host in "${old[@]}"; do
        if [ "$host" = 10.0.0.4 ]; then on "$host" 'systemctl disable --now florin-archive'; else move_data_aside "$host"; fi
        ip link set "$(link_of "$host")" up
    done 2>>"$work/guide.log"
    play install
    step_switchover
    [ "$archiver" != "$1" ] || return 0
    on "$archiver" 'systemctl -q disable --now florin-archive'
    on "$1" 'systemctl -q enable florin-archive'
    move_archiver "$1"
}

step_failover() {
    local old dead first_archiver=$archiver
    fail_over
    say "  the first site returns"
    return_to_first_site "$first_archiver"
}

await_archive() {
    local shard
    for ((shard = 0; shard < n_shards; shard++)); do
        await 120 operator "florinctl --json cluster status $(shard_option "$shard") |
            jq -e 'any(.[]; .archive.complete_until > \"$(date -u -d '1 second' +%FT%T)\")'"
    done
}

# systemd restarts a node that has crashed, so only its journal tells.
no_node_has_crashed() {
    local host
    for host in $(node_hosts); do
        ! on "$host" 'journalctl -u florind' | grep -E 'Main process exited, .*status=[0-9]+/(ABRT|BUS|FPE|ILL|SEGV)|differs from its leader' ||
            fail "the node on $host ended unasked"
    done
}

run_step() { # NAME
    local first
    say "$1"
    bets_flow
    first=$(wc -l <"$bets/acknowledged")
    "step_$1"
    publish_hosts
    bets_flow
    say "  $(longest_pause "$first")"
    # shellcheck disable=SC2046 # words
    install_changes_nothing $(all_hosts)
    await 60 check_roles
    doctor_is_content
    check_bets
    no_node_has_crashed
}
