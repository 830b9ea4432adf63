#!/bin/bash
# Three nodes on this machine with demo data; `make up` calls it after building.
#
# Everything that must not change (ports, secrets, keys, data) is made once and kept under run/, so
# running it again only does what is missing: a node that is dead is started, demo data that is
# there stays. FLORIN_BASE_PORT=N takes the ports N+1..3 (HTTP) and N+11..13 (between nodes).
# SHARDS=N adds the shards s2 to sN, each with ports 20 above the previous one.
set -euo pipefail
cd "$(dirname "$0")/.."
. cluster-config/lib.sh
. cluster-config/demo-data.sh

ready_limit_s=60
shards=${SHARDS:-1}
[[ $shards =~ ^([1-9]|1[0-6])$ ]] || die "SHARDS is '$shards'; expected a number from 1 to 16"

[ -x "$build/florind" ] && [ -x "$build/florinctl" ] || die "$build/florind is not built: make up"

# --- chosen once ------------------------------------------------------------------------------

ports_free() { # BASE
    local i
    for i in $nodes; do
        port_free $(($1 + i)) && port_free $(($1 + 10 + i)) || return 1
    done
}

choose_ports() {
    local base tries id
    if [ -n "${FLORIN_BASE_PORT:-}" ]; then
        [[ $FLORIN_BASE_PORT =~ ^[0-9]{1,5}$ ]] && ((FLORIN_BASE_PORT <= 65522)) ||
            die "FLORIN_BASE_PORT is '$FLORIN_BASE_PORT'; expected a number up to 65522"
        base=$FLORIN_BASE_PORT
        ports_free "$base" || die "ports $((base + 1)) to $((base + 13)) are not all free"
    else
        # Below the range that the kernel gives to outgoing connections.
        for tries in {1..100}; do
            base=$((10000 + RANDOM % 22000))
            ! ports_free "$base" || break
            ((tries < 100)) || die "no free ports found between 10000 and 32000"
        done
    fi
    id=demo-$(od -An -N4 -tx1 /dev/urandom | tr -d ' ')
    {
        echo "base=$base"
        echo "cluster_id=$id"
        for i in $nodes; do
            echo "http$i=$((base + i))"
            echo "peer$i=$((base + 10 + i))"
        done
    } >"$run/ports.new"
    mv "$run/ports.new" "$run/ports"
}

check_ports() {
    local base
    base=$(sed -n 's/^base=//p' "$run/ports")
    if [ -n "${FLORIN_BASE_PORT:-}" ] && [ "$FLORIN_BASE_PORT" != "$base" ]; then
        die "this cluster was made with FLORIN_BASE_PORT=$base, and its members know those ports;" \
            "unset FLORIN_BASE_PORT, or 'make clean' to begin anew"
    fi
}

make_secret() { # FILE PREFIX: random, readable by the owner only
    [ -s "$1" ] || (
        umask 077
        printf '%s%s\n' "$2" "$(od -An -v -N32 -tx1 /dev/urandom | tr -d ' \n')" >"$1.new"
        mv "$1.new" "$1"
    )
}

# The ledger keeps a key with its secret for ever: when the file is lost, the new one has another id.
make_key() { # NAME
    local id=demo-$1
    [ ! -e "$run/node1.formatted" ] || id=$id-$(od -An -N4 -tx1 /dev/urandom | tr -d ' ')
    make_secret "$run/$1.key" "$id."
}

# A node whose data is lost must not get a new folder under its old id: it could vote twice.
find_present() {
    present="" lost=""
    for i in $nodes; do
        if node_lost "$i"; then lost="$lost $i"; else present="$present $i"; fi
    done
    [ "$(wc -w <<<"$present")" -ge 2 ] ||
        die "the data folders of nodes$lost are gone, and one node can't decide anything alone:" \
            "run 'make clean' to start over, or see docs/operating/disaster-recovery.md"
}

# Nodes take an operator's key from its file when they start.
check_operator_key() {
    local i
    for i in $nodes; do
        [ -s "$run/operator.key" ] || ! node_pid "$i" >/dev/null ||
            die "$run/operator.key is gone: 'make down', then 'make up' makes a new one"
    done
}

# The sample file with this cluster's values in it.
make_config() { # N
    local cluster script i
    cluster=$(sed -n 's/^cluster_id=//p' "$run/ports")
    script="s|^cluster_id = .*|cluster_id = $cluster|
        s|^peer_listen = .*|peer_listen = 127.0.0.1:$(peer_port "$1")|
        s|^http_listen = .*|http_listen = 127.0.0.1:$(http_port "$1")|"
    for i in $nodes; do
        script="$script
        s|^member = $i .*|member = $i 127.0.0.1:$(peer_port "$i")|"
    done
    sed -e "$script" "cluster-config/three-nodes/node$1.conf" >"$run/node$1.conf.new"
    mv "$run/node$1.conf.new" "$run/node$1.conf"
}

# A cluster made by an older checkout lacks the keys that came since: they are added as the sample has
# them, and what is there (an operator's own edits too) stays.
complete_config() { # N
    local line key
    while read -r line; do
        key=${line%% *}
        grep -q "^[[:blank:]]*${key}[[:blank:]]*=" "$run/node$1.conf" || printf '%s\n' "$line" >>"$run/node$1.conf"
    done < <(grep '^[a-z_]* = ' "cluster-config/three-nodes/node$1.conf")
}

format_node() { # N
    [ ! -e "$run/node$1.formatted" ] || return 0
    rm -rf "${run:?}/node$1" # left by an interrupted format: never started
    "$build/florind" --config "$run/node$1.conf" --format >/dev/null ||
        die "node $1's data folder could not be made"
    touch "$run/node$1.formatted"
}

# --- running ----------------------------------------------------------------------------------

node_failed() { # N
    echo "--- the end of $run/node$1.log" >&2
    tail -n 20 "$run/node$1.log" >&2
    die "node $1 $2"
}

wait_ready() {
    local i deadline=$((SECONDS + ready_limit_s))
    for i in $present; do
        # One that was removed while it was off is told when it starts, and ends.
        until node_removed "$i" || node_get "$i" /readyz; do
            # Between fork and exec the command line is not ours yet: the process must be gone.
            node_pid "$i" >/dev/null || kill -0 "$(cat "$run/node$i.pid")" 2>/dev/null ||
                node_removed "$i" || node_failed "$i" "has ended"
            ((SECONDS < deadline)) || node_failed "$i" "is not ready after $ready_limit_s s"
            sleep 0.1
        done
    done
}

# The node that leads puts the key of operator.key into the ledger, if it is new.
wait_operator() {
    local deadline=$((SECONDS + ready_limit_s))
    until (unset FLORIN_KEY && . "$run/demo.env" && "$build/florinctl" key list) >/dev/null 2>&1; do
        ((SECONDS < deadline)) || die "no node takes the key in $run/operator.key; see $run/node1.log"
        sleep 0.1
    done
}

# --- demo data --------------------------------------------------------------------------------

ctl() { # quiet unless it fails
    local said
    said=$("$build/florinctl" --timeout 30s "$@" 2>&1 >/dev/null) || die "florinctl $1 $2 failed: $said"
}

endpoints_of() { # DIRECTORY
    sed -n 's|^http[0-9]*=|http://127.0.0.1:|p' "$1/ports" | paste -sd,
}

# Each further shard is this script's cluster in a subdirectory, marked by the file `shard`.
add_shards() {
    local number shard
    for ((number = 2; ; number++)); do
        shard=s$number
        ((number <= shards)) || [ -s "$run/$shard/ports" ] || break
        mkdir -p "$run/$shard"
        touch "$run/$shard/shard"
        cp -p "$run"/{box,operator,provider,platform}.key "$run/$shard"
        FLORIN_RUN=$run/$shard FLORIN_BASE_PORT=${FLORIN_BASE_PORT:+$((FLORIN_BASE_PORT + 20 * (number - 1)))} \
            cluster-config/up.sh | sed "s/^florin:/& shard $shard:/"
        ctl shard add "$shard" "$(endpoints_of "$run/$shard")" --if-missing \
            --endpoints "$(endpoints_of "$run")" --key-file "$run/operator.key"
    done
}

write_env() {
    local endpoints shard
    endpoints=$(endpoints_of "$run")
    for shard in $(further_shards); do
        endpoints=$endpoints,$(endpoints_of "$run/$shard")
    done
    (
        umask 077
        cat >"$run/demo.env.new" <<END
FLORIN_ENDPOINTS=$endpoints
FLORIN_PROVIDER_KEY=$(cat "$run/provider.key")
FLORIN_PLATFORM_KEY=$(cat "$run/platform.key")
FLORIN_OPERATOR_KEY=$(cat "$run/operator.key")
FLORIN_GATEWAY=bank
export FLORIN_ENDPOINTS FLORIN_PROVIDER_KEY FLORIN_PLATFORM_KEY FLORIN_OPERATOR_KEY FLORIN_GATEWAY
END
    )
    mv "$run/demo.env.new" "$run/demo.env"
}

seed() {
    unset FLORIN_KEY
    . "$run/demo.env"
    if "$build/florinctl" --json cluster status 2>/dev/null | grep -E '"phase": *"(closed|resend)"' >/dev/null; then
        echo "The cluster was restored, and takes no bets until: florinctl cluster open" >&2
        return
    fi
    add_demo_data "$run"
}

print_out() {
    local quote="" i first=""
    # A proxy for the outside world must not get what is meant for this machine.
    [ -z "${http_proxy:-}${HTTP_PROXY:-}${all_proxy:-}${ALL_PROXY:-}" ] || quote=" --noproxy '*'"
    printf '\nFlorin is up: any node serves any request.\n\n'
    for i in $nodes; do
        if node_lost "$i"; then
            echo "  node $i   has lost its data"
        elif node_removed "$i"; then
            echo "  node $i   was removed from the cluster, for good; 'make clean' begins anew"
        else
            echo "  node $i   http://127.0.0.1:$(http_port "$i")"
            first=${first:-$i}
        fi
    done
    for i in $(further_shards); do
        echo "  shard $i $(endpoints_of "$run/$i" | tr , ' ')"
    done
    cat <<END

  provider demo         $FLORIN_PROVIDER_KEY
  platform backoffice   $FLORIN_PLATFORM_KEY
  operator              $FLORIN_OPERATOR_KEY
  gateway  bank
  players  $demo_players, with 1000 EUR each at first

The same in variables:  . ${FLORIN_RUN:-run}/demo.env     then for example  $build/florinctl cluster status
Console:  http://127.0.0.1:$(http_port "$first")/console/   (platform or operator key; 'make demo' adds traffic)
Place a bet (each run uses a new id):

curl -sS$quote http://127.0.0.1:$(http_port "$first")/v1/bets -H 'Authorization: Bearer $FLORIN_PROVIDER_KEY' -H 'Content-Type: application/json' -d '{"id":"bet-'\$(date +%s%N)'","player":"alice","currency":"EUR","amount":"1.25","round":"round-1","game":"roulette"}'

END
}

mkdir -p "$run"
exec 9>"$run/lock"
flock 9 # two at once would both choose and start
[ -s "$run/ports" ] || choose_ports
check_ports
make_secret "$run/secret" ""
make_secret "$run/box.key" ""
check_operator_key
make_key operator
make_key provider
make_key platform
write_env
find_present
for i in $nodes; do
    [ -s "$run/node$i.conf" ] || make_config "$i"
    complete_config "$i"
done
for i in $present; do
    node_removed "$i" || format_node "$i"
done
for i in $present; do
    node_removed "$i" || start_node "$i"
done
wait_ready
[ ! -e "$run/shard" ] || exit 0
wait_operator
add_shards
write_env
seed
print_out
for i in $lost; do
    die "node $i's data folder $run/node$i is gone, and its id can't be used again. The others go on" \
        "without it; 'make replace NODE=$i' puts a new node in its place"
done
