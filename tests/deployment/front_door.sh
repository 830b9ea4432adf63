# shellcheck shell=bash
# A site as providers meet it, under faults that no operator attends. Two laws hold:
#
#   1. Within 30 s of the last fault's end, every proxy serves bets and reaches the other hosts.
#   2. When a proxy has failed its bets for a minute, the doctor exits with 1 and an alert fires.
: "${work:?}" "${home:?}"

door_hosts=(10.3.0.1 10.3.0.2 10.3.0.3)
outages=0 # how often the second law applied

# --- the site ---

start_dns() {
    local host records=
    for host in "${door_hosts[@]}"; do
        records+=" --host-record=node${host##*.}.site.example,$host${ipv6_prefix:+,$ipv6_prefix${host##*.}}"
    done
    on "$WORKSTATION" "systemd-run -q --unit dns dnsmasq -k --no-resolv --no-hosts --local=/#/ $records"
}

# Like a public CA's, this certificate has an intermediate, and names no host.
buy_certificate() {
    local new='openssl req -x509 -days 90 -nodes -newkey ec -pkeyopt ec_paramgen_curve:P-256'
    operator "$new -subj /CN=root -keyout root.key -out root.crt
        $new -subj /CN=intermediate -CA root.crt -CAkey root.key -keyout middle.key -out middle.crt
        $new -subj /CN=florin.example -addext subjectAltName=DNS:florin.example -addext basicConstraints=CA:false \
            -CA middle.crt -CAkey middle.key -keyout api.key -out api.crt
        cat api.key api.crt middle.crt >api.pem" 2>>"$work/guide.log"
    on "$WORKSTATION" "cp /home/admin/$site/root.crt /usr/local/share/ca-certificates/; update-ca-certificates" &>>"$work/guide.log"
}

install_door() {
    local host naming authority
    draw 'node\1.site.example' 'node\1' '10.3.0.\1' && naming=${drawn:?}
    draw root.crt secrets/ca.crt && authority=$drawn
    draw yes no && blackbox=$drawn
    draw keep-alive close && connection=$drawn
    draw 2001:db8:: 2001:db8:: '' && ipv6_prefix=$drawn
    say "  hosts like ${naming/\\1/1}, IPv6: ${ipv6_prefix:-no}, the CA $authority, connection: $connection, blackbox: $blackbox"
    bare_hosts "${door_hosts[@]}"
    # A resolver puts a name's IPv6 address first only on a host that has one itself.
    for host in ${ipv6_prefix:+"${door_hosts[@]}"}; do
        # Linux would drop the address when the host is off and its link goes down.
        ip netns exec "$host" sh -c 'echo 1 >/proc/sys/net/ipv6/conf/eth0/keep_addr_on_down'
        ip -n "$host" address replace "$ipv6_prefix${host##*.}/64" dev eth0 nodad
    done
    start_dns
    for host in "$WORKSTATION" "${door_hosts[@]}"; do
        printf '%s\n' "nameserver $WORKSTATION" 'search site.example' >"$(root_of "$host")/etc/resolv.conf"
    done
    manual_inventory | sed "s/10\.0\.0\.\(.\)/$naming/" | operator 'cat >inventory'
    [ "$authority" != root.crt ] || { buy_certificate && operator 'echo florin_api_pem=api.pem >>inventory'; }
    [ "$blackbox" = no ] || operator 'echo florin_blackbox=localhost:9115 >>inventory'
    play install
    operator 'cd secrets; umask 077; florinctl currency add EUR 5; florinctl provider add games --require-session no; florinctl gateway add bank
        florinctl --json key add games provider | jq -r .credential >games.key
        florinctl --json key add backoffice platform | jq -r .credential >backoffice.key' &>>"$work/guide.log"
    mkdir "$bets"
    cp "$home/door/$authority" "$bets/ca.crt"
    cp "$home/door/secrets/games.key" "$bets/studio.key"
    echo "${door_hosts[*]}" >"$bets/hosts"
    add_player ann 0
}

# --- the laws ---

# The Unix time at which the proxy that has been silent longest got the last bet that it served.
last_served() {
    local host
    for host in "${door_hosts[@]}"; do stat -c %Y "$bets/served-$host" || echo 0; done | sort -n | sed -n 1p
}

all_serve_since() { # TIME
    local host
    (($(last_served) > $1)) || { echo "a proxy serves no bets" && return 1; }
    for host in "${door_hosts[@]}"; do
        curl -fsSk --noproxy '*' -m 5 -o "$work/proxy.prom" "https://$host:8444/haproxy-metrics" || return
        ! grep '^haproxy_server_status{proxy="nodes".*state="UP"} 0' "$work/proxy.prom" | grep 'server="node' || return
    done
}

faults_have_ended() {
    local ended=$EPOCHSECONDS
    await 30 all_serve_since "$ended" || fail "the site did not recover by itself"
    say "    served again after $((EPOCHSECONDS - ended)) s"
}

alerts_since() { # TIME [SEVERITY]: fails if none fires
    operator 'curl -sS localhost:9090/api/v1/alerts' | jq -er --arg since "$(date -u -d "@$1" +%FT%T)" --arg severity "${2:-}" \
        '[.data.alerts[] | select(.state == "firing" and .activeAt >= $since).labels | select(.severity | startswith($severity)).alertname]
            | unique | select(length > 0) | join(" ")'
}

# Lets the faults last 12 s, or for a minute if a proxy fails meanwhile.
endure() {
    local code=0 alerts
    sleep 12
    while ((EPOCHSECONDS - $(last_served) <= 60)); do
        ((EPOCHSECONDS - $(last_served) > 10)) || return 0
        sleep 1
    done
    alerts=$(alerts_since "$(($(last_served) - 10))") || fail "a proxy has failed for a minute, and no alert fires"
    operator 'florinctl doctor' >"$work/doctor.log" 2>&1 || code=$?
    [ "$code" = 1 ] || fail "a proxy has failed for a minute, and the doctor exits with $code"
    say "    $alerts"
    outages=$((outages + 1))
}

# --- the faults ---

draw_victims() {
    local i
    draw 1 2 3 4 5 6 7 && victims=()
    for i in 0 1 2; do (((drawn >> i & 1) == 0)) || victims+=("${door_hosts[i]}"); done
}

lose_address() { ip -4 -n "$1" address flush dev eth0; }
regain_address() { ip -n "$1" address add "$1/8" dev eth0; }
lose_mount() { mv "$(root_of "$1")"/var/lib/{florin,unmounted}; }
regain_mount() { on "$1" 'until mv -T /var/lib/unmounted /var/lib/florin; do rm -r /var/lib/florin; done'; }
lose_dns() { on "$1" 'systemctl stop dns'; }
regain_dns() { start_dns; }

cut_power() {
    local part delay job late=() jobs=()
    draw_victims
    say "  ${victims[*]} lose power"
    power_off "${victims[@]}"
    draw true true endure && "$drawn"
    for part in "dns $WORKSTATION" "${victims[@]/#/address }" "${victims[@]/#/mount }"; do
        draw 0 8 15
        ((drawn > 0)) || continue
        say "    $part is $drawn s late"
        "lose_${part% *}" "${part#* }"
        late+=("$drawn $part")
    done
    power_on "${victims[@]}"
    for part in "${late[@]}"; do
        read -r delay part <<<"$part"
        { sleep "$delay" && "regain_${part% *}" "${part#* }"; } &
        jobs+=($!)
    done
    for job in "${jobs[@]}"; do wait "$job"; done
    faults_have_ended
}

signal_services() { # UNIT SIGNAL
    local host
    draw_victims
    say "  $1 gets SIG$2 on ${victims[*]}"
    for host in "${victims[@]}"; do on "$host" "systemctl kill -s $2 $1"; done
    if [ "$2" = STOP ]; then
        endure
        for host in "${victims[@]}"; do on "$host" "systemctl kill -s CONT $1 || true"; done # the watchdog may have acted
    fi
    faults_have_ended
}

lose_majority() {
    local host began
    # An alert that lasts from the previous fault would keep its old time, and not count.
    await 60 operator "curl -sS localhost:9090/api/v1/alerts | jq -e 'all(.data.alerts[]; .labels.alertname != \"FlorinNoLeader\")'" ||
        fail "FlorinNoLeader outlasts the faults"
    began=$EPOCHSECONDS
    say "  two nodes stop"
    for host in "${door_hosts[@]:1}"; do on "$host" 'systemctl stop --no-block florind'; done
    await 45 alerts_since "$began" page || fail "no page within 45 s"
    say "    $(cat "$work/await.log") after $((EPOCHSECONDS - began)) s"
    for host in "${door_hosts[@]:1}"; do on "$host" 'systemctl start florind'; done
    faults_have_ended
}

# Each node answers on port 8444 after its reboot, so only the wait for port 8443 can stop the playbook.
reboot_stops_at_a_closed_port() {
    local host rebooted=0
    say "  a reboot closes the public port"
    for host in "${door_hosts[@]}"; do on "$host" 'touch /run/not-rebooted; sed -i /bind/s/:8443/:8445/ /etc/haproxy/haproxy.cfg'; done
    ! playbook upgrade -e florin_reboot=true || fail "the playbook left a public port closed"
    for host in "${door_hosts[@]}"; do on "$host" 'test -e /run/not-rebooted' || rebooted=$((rebooted + 1)); done
    ((rebooted == 1)) || fail "the playbook rebooted $rebooted hosts"
    ! operator 'florinctl doctor' >"$work/doctor.log" || fail "the doctor overlooks a closed public port"
    play install
    faults_have_ended
}

front_door() {
    # shellcheck disable=SC2034 # for operator.sh
    local site=door bets=$work/door-bets connection blackbox ipv6_prefix victims watcher unit state
    # shellcheck disable=SC2034 # for draw, whose first choices would be alike for small seeds
    state=$(cksum <<<"$SEED" | cut -d' ' -f1)
    say "the front door"
    install_door
    CONNECTION=$connection node tests/deployment/bets.js "$bets" watch &
    watcher=$!
    start_prometheus
    faults_have_ended
    for unit in florind haproxy; do
        cut_power
        signal_services "$unit" KILL
        cut_power
        signal_services "$unit" STOP
    done
    ((outages > 0)) || fail "no proxy ever failed for a minute"
    lose_majority
    reboot_stops_at_a_closed_port
    [ "$blackbox" = no ] || await 60 operator 'curl -sS localhost:9090/api/v1/query -d query=probe_success==1 | jq -e ".data.result | length == 3"'
    kill "$watcher" || fail "the provider has given up"
    install_changes_nothing "${door_hosts[@]}"
    doctor_is_content
    check_bets
    on "$WORKSTATION" 'systemctl stop prometheus'
    power_off "${door_hosts[@]}"
}
