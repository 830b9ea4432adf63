#!/bin/bash
# A new node in the place of one whose data is lost: `make replace NODE=2` calls it.
#
# It does what an operator does (docs/operating/membership.md#replace-a-node): a new id, an empty folder
# formatted with --join, then `florinctl cluster replace`. Interrupted anywhere, it goes on.
set -euo pipefail
cd "$(dirname "$0")/.."
. cluster-config/lib.sh

n=${1:-}
[[ -n $n && " $nodes " == *" $n "* ]] || die "which node? For example: make replace NODE=2"
[ -s "$run/demo.env" ] || die "there is no cluster in $run: make up"
node_lost "$n" || die "node $n has its data: nothing is to be replaced"
unset FLORIN_KEY
. "$run/demo.env"

cluster() { # what a node that runs knows of the members
    local i
    for i in $nodes; do
        [ "$i" != "$n" ] || continue
        ! printf 'Authorization: Bearer %s' "$FLORIN_OPERATOR_KEY" |
            curl -fsS --noproxy '*' --max-time 5 -H @- \
                "http://127.0.0.1:$(http_port "$i")/v1/cluster" 2>/dev/null || return 0
    done
    die "no other node answers: 'make up' starts them"
}

# The old node's address belongs to it until it is removed, so the new one gets another port.
make_plan() {
    local all old highest port
    all=$(cluster)
    old=$(sed -n "s/.*\"id\":\([0-9]*\),\"address\":\"127.0.0.1:$(peer_port "$n")\".*/\1/p" <<<"$all")
    highest=$(sed -n 's/.*"highest_member_id":\([0-9]*\).*/\1/p' <<<"$all")
    [ -n "$old" ] || die "no member has node $n's address: it was removed; 'make clean' begins anew"
    port=$(($(sed -n 's/^base=//p' "$run/ports") + 14))
    until port_free "$port"; do port=$((port + 1)); done
    echo "$old $((highest + 1)) $port" >"$run/replace$n.new"
    mv "$run/replace$n.new" "$run/replace$n"
}

# It may still run without its files, the one with its process id too. What it writes, nobody will
# ever read.
stop_old() {
    local process
    for process in /proc/[0-9]*; do
        case $({ tr '\0' ' ' <"$process/cmdline"; } 2>/dev/null) in
        *"florind --config $run/node$n.conf ") kill -9 "${process##*/}" ;;
        esac
    done
}

make_node() { # it is new, or never came to be a member
    stop_old
    rm -f "$run/node$n.formatted"
    sed -i -e "s/^node_id = .*/node_id = $new/" -e "s/^peer_listen = .*/peer_listen = 127.0.0.1:$port/" \
        "$run/node$n.conf"
    sed -i "s/^peer$n=.*/peer$n=$port/" "$run/ports"
    rm -rf "${run:?}/node$n"
    [ ! -e "$run/node$n.log" ] || mv "$run/node$n.log" "$run/node$n.log.old"
    "$build/florind" --config "$run/node$n.conf" --format --join
    touch "$run/node$n.formatted"
}

[ -s "$run/replace$n" ] || make_plan
read -r old new port <"$run/replace$n"
if [ ! -e "$run/node$n.formatted" ] || [ ! -d "$run/node$n" ] ||
    ! grep -qx "node_id = $new" "$run/node$n.conf"; then
    make_node
fi
start_node "$n"
say "florinctl cluster replace $old $new 127.0.0.1:$port"
shard=()
[ -z "$(further_shards)" ] || shard=(--shard home)
[ ! -e "$run/shard" ] || shard=(--shard "${run##*/}")
"$build/florinctl" cluster replace "$old" "$new" "127.0.0.1:$port" "${shard[@]}"
rm "$run/replace$n"
