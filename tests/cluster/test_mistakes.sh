#!/bin/bash
# What goes wrong by an operator's hand, and what a node says to it.
#
#   tests/cluster/test_mistakes.sh FLORIND FLORINCTL
set -euo pipefail
cd "$(dirname "$0")/../.."
. tests/cluster/lib.sh
up_or_die
. "$FLORIN_RUN/demo.env"
run=$FLORIN_RUN
base=$((FLORIN_BASE_PORT + 20))

config_of() { # N: of a new node
    sed -e "s/^node_id = .*/node_id = $1/" -e "s|^data_dir = .*|data_dir = node$1|" \
        -e "s|^peer_listen = .*|peer_listen = 127.0.0.1:$((base + 10 + $1))|" \
        -e "s|^http_listen = .*|http_listen = 127.0.0.1:$((base + $1))|" "$run/node1.conf"
}

# --- a config whose files can't be used -----------------------------------------------------------

refused() { # WORD FLORIND-ARGUMENTS...: a mistake of the config, which no restart mends
    local word=$1 rc=0
    shift
    timeout 60 "$florind" "$@" >"$run/out" 2>&1 || rc=$?
    expect "the exit code of florind $* ($(cat "$run/out"))" 2 "$rc"
    grep -q "$word" "$run/out" || fail "florind $*: '$word' is not in: $(cat "$run/out")"
}
refused_both() { # WORD: by --check, and by a start
    refused "$1" --config "$run/node6.conf" --check
    refused "$1" --config "$run/node6.conf"
}

config_of 6 >"$run/node6.conf"
"$florind" --config "$run/node6.conf" --format --join >/dev/null
"$florind" --config "$run/node6.conf" --check >/dev/null || fail "a good config is refused"
secret=$(sed -n 's/^cluster_secret_file = //p' "$run/node6.conf")
sed -i 's/^cluster_secret_file = .*/cluster_secret_file = open/' "$run/node6.conf"
refused_both "open: cannot be opened"
install -m 644 "$run/$secret" "$run/open"
refused_both "chmod 600"
chmod 600 "$run/open"
"$florinctl" pki init "$run/pki" "$(sed -n 's/^cluster_id = //p' "$run/node1.conf")" >/dev/null
for n in 5 6; do
    "$florinctl" pki issue "$run/pki" $n 127.0.0.1 >/dev/null
done
cat >>"$run/node6.conf" <<END
peer_certificate_file = pki/node-6.crt
peer_key_file = pki/node-5.key
peer_authority_file = pki/ca.crt
END
refused_both "is not the key of"
sed -i 's/node-6.crt/node-5.crt/' "$run/node6.conf"
refused_both "is not this node's"
sed -i -e 's/node-5/node-6/' -e 's/^peer_listen/https_listen = 127.0.0.1:1\nhttps_certificate_file = pki\/api.crt\nhttps_key_file = pki\/api.key\n&/' \
    "$run/node6.conf"
refused_both "api.key: cannot be opened"

# --- two nodes of a new cluster with one id: the second file was copied, and one line forgotten ---

sed 's/^node_id = .*/node_id = 1/' "$run/node2.conf" >"$run/copied.conf"
refused "the address of member 2: each node has an id of its own" --config "$run/copied.conf" --format

# --- a new node that was not formatted to join ----------------------------------------------------

# The cluster has changed its members before: 4 never runs.
"$florinctl" cluster add 4 "127.0.0.1:$((base + 14))" >/dev/null
config_of 5 >"$run/node5.conf"
echo "member = 5 127.0.0.1:$((base + 15))" >>"$run/node5.conf"
"$florind" --config "$run/node5.conf" 2>"$run/node5.log" && fail "it starts without data"
grep -q 'with --join if' "$run/node5.log" || fail "it does not say --join: $(cat "$run/node5.log")"
"$florind" --config "$run/node5.conf" --format >/dev/null
"$florind" --config "$run/node5.conf" 2>"$run/node5.log" &
stray=$!
echo $stray >"$run/node5.pid"
wait_for "node 5 is up" grep -q 'florind is up' "$run/node5.log"
"$florinctl" cluster add 5 "127.0.0.1:$((base + 15))" >/dev/null
rc=0
wait $stray || rc=$?
expect "its exit code" 3 "$rc"
grep -q 'formatted without --join.*cluster remove 5' "$run/node5.log" ||
    fail "it does not say what is wrong with it: $(tail -n 3 "$run/node5.log")"

# --- an empty node for a restored cluster ---------------------------------------------------------

"$florinctl" backup "$run/a.bak" --json >"$run/a.json"
restored=again-restored-$(member digest <"$run/a.json" | cut -c1-8)
seq=$(member seq <"$run/a.json")
down_or_die
rm -r "$run/node1" "$run/node2" "$run/node3"
sed -i "s/^cluster_id = .*/cluster_id = $restored/" "$run"/node[123].conf
"$florinctl" restore "$run/a.bak" --config "$run/node1.conf" >/dev/null
refused "florinctl restore" --config "$run/node2.conf" --format
[ ! -e "$run/node2" ] || fail "a refused format left something"

# Formatted to join, two of three have no ledger of their own to lead with.
for n in 2 3; do
    "$florind" --config "$run/node$n.conf" --format --join >/dev/null
done
up_or_die
"$florinctl" cluster open >/dev/null
for n in 1 2 3; do
    "$florinctl" --endpoints "$(endpoint $n)" --as operator ledger --verify --json >"$run/ledger"
    expect "node $n's seq" "$seq" "$(member seq <"$run/ledger")"
done

echo "mistakes: each is refused, or named with its remedy"
