#!/bin/bash
# `make up` and its sisters: what is chosen once stays, what is dead is started, what is foreign is
# left alone; and a bet at every node, which is what a person does next.
set -euo pipefail
cd "$(dirname "$0")/../.."
. tests/cluster/lib.sh

bet() { # NODE ID AMOUNT
    "$florinctl" --endpoints "$(endpoint "$1")" --json bet "$2" alice EUR "$3"
}
runs() { grep -qsa . "/proc/$1/cmdline"; } # PID; a zombie has no command line

up_or_die
. "$FLORIN_RUN/demo.env"
expect "demo.env's mode" 600 "$(stat -c %a "$FLORIN_RUN/demo.env")"
for key in "$FLORIN_PROVIDER_KEY" "$FLORIN_PLATFORM_KEY" "$FLORIN_OPERATOR_KEY"; do
    [[ $key =~ ^[A-Za-z0-9_:-]+\..{16,128}$ ]] || fail "'$key' is not KEYID.SECRET"
done
expect "the gateway" bank "$FLORIN_GATEWAY"

# The printed line, as it is, twice: two bets.
line=$(grep '^curl ' "$FLORIN_RUN/up.out")
for i in 1 2; do
    answer=$(bash -c "$line")
    expect "replayed in the answer to the printed line" false "$(member replayed <<<"$answer")"
done

# A bet at each node; the same again at another; the same id with another amount.
for i in 1 2 3; do
    other=$((i % 3 + 1))
    first=$(bet "$i" "test-$i" 1.5)
    again=$(bet "$other" "test-$i" 1.50)
    expect "seq of the repeat" "$(member seq <<<"$first")" "$(member seq <<<"$again")"
    expect "replayed" true "$(member replayed <<<"$again")"
    rc=0
    conflict=$(bet "$other" "test-$i" 2 2>&1) || rc=$?
    expect "exit code of a conflict" 1 "$rc"
    [[ $conflict == *'differs in ["amount"]'* ]] || fail "the conflict does not name amount: $conflict"
done

# A provider whose ids are unique for each player: one number, two bets. The verification below
# knows it.
"$florinctl" provider add slots --ids-scope player --require-session no >/dev/null
slots=$("$florinctl" --json key add slots provider | member credential)
for player in alice bob; do
    answer=$("$florinctl" --key "$slots" --json bet 1 "$player" EUR 1)
    expect "replayed in $player's bet 1" false "$(member replayed <<<"$answer")"
    answer=$("$florinctl" --key "$slots" --json transaction 1 --player "$player")
    expect "whose bet 1" "$player" "$(member player <<<"$answer")"
done
"$florinctl" provider add slots --ids-scope player --require-session no --if-missing >/dev/null
rc=0
"$florinctl" provider add slots --ids-scope provider --if-missing >/dev/null 2>&1 || rc=$?
expect "exit code of a set-up that asks for another scope" 1 "$rc"

# A key on the command line can't be read there while the command runs, which is its own witness.
! "$florinctl" --key "$FLORIN_OPERATOR_KEY" cluster rolling-restart --restart-command \
    "tr '\\0' ' ' </proc/\$PPID/cmdline >$FLORIN_RUN/cmdline; false" >"$FLORIN_RUN/out" 2>&1 ||
    fail "a restart that failed was taken for one"
grep -q rolling-restart "$FLORIN_RUN/cmdline" || fail "no command line: $(cat "$FLORIN_RUN/out")"
! grep -qF "${FLORIN_OPERATOR_KEY#*.}" "$FLORIN_RUN/cmdline" || fail "the key can be read"

# Again, with all running: nothing is chosen or started anew, no money twice.
balance=$("$florinctl" balance alice)
before=$(cat "$FLORIN_RUN"/node?.pid "$FLORIN_RUN"/ports "$FLORIN_RUN"/*.key "$FLORIN_RUN/demo.env")
up_or_die
expect "pids, ports and keys" "$before" \
    "$(cat "$FLORIN_RUN"/node?.pid "$FLORIN_RUN"/ports "$FLORIN_RUN"/*.key "$FLORIN_RUN/demo.env")"
expect "alice's balance" "$balance" "$("$florinctl" balance alice)"
! grep 'access denied.*status=403' "$FLORIN_RUN"/node?.log || fail "the second run was logged as denied"

# With one dead: just that one, and make status had said so.
one=$(node_pid 1) two=$(node_pid 2)
kill -9 "$two"
while runs "$two"; do sleep 0.05; done
! cluster-config/status.sh >"$FLORIN_RUN/status.out" 2>&1 || fail "status is 0 with a dead node"
grep -q 'node 2: stopped' "$FLORIN_RUN/status.out" || fail "status does not name node 2"
up_or_die
expect "node 1's process" "$one" "$(node_pid 1)"
[ "$two" != "$(node_pid 2)" ] || fail "node 2 was not started"
cluster-config/status.sh >"$FLORIN_RUN/status.out" || fail "status is not 0: $(cat "$FLORIN_RUN/status.out")"

# Down and up: the data is there, on every node.
down_or_die
! runs "$one" || fail "node 1 still runs"

# Other ports than those that the members know are refused, not half taken.
! FLORIN_BASE_PORT=9 up || fail "another base port was accepted"
grep -q 'this cluster was made with' "$FLORIN_RUN/up.out" || fail "the refusal does not say why"

# A pid file that outlived its process, and whose number is somebody else's: left alone.
sleep 600 &
stranger=$!
echo "$stranger" >"$FLORIN_RUN/node1.pid"
down_or_die
kill -0 "$stranger" || fail "down killed a stranger"
kill "$stranger"

up_or_die
expect "alice's balance after a restart" "$balance" "$("$florinctl" balance alice)"
for i in 1 2 3; do
    "$florinctl" --endpoints "$(endpoint "$i")" ledger --verify >"$FLORIN_RUN/verify$i" ||
        fail "the ledger does not verify at node $i"
    expect "node $i's chain" "$(head -n 1 "$FLORIN_RUN/verify1")" "$(head -n 1 "$FLORIN_RUN/verify$i")"
done

# Keys whose files are lost: new ones, that work. An operator's is taken at a start.
rm "$FLORIN_RUN/provider.key"
up_or_die
. "$FLORIN_RUN/demo.env"
bet 1 after-a-lost-key 1 >/dev/null || fail "the new provider's key does not work"
rm "$FLORIN_RUN/operator.key"
! up || fail "an operator's key was made that no node knows"
grep -q "is gone: 'make down'" "$FLORIN_RUN/up.out" || fail "the refusal does not say what to do"
down_or_die
up_or_die
. "$FLORIN_RUN/demo.env"
"$florinctl" key disable demo-operator >/dev/null || fail "the new operator's key does not work"

# A node whose disk is lost does not come back under its id.
down_or_die
mv "$FLORIN_RUN/node3" "$FLORIN_RUN/lost"
! up || fail "a lost data folder was made anew"
grep -q 'can.t be used again' "$FLORIN_RUN/up.out" || fail "the refusal does not say why"
mv "$FLORIN_RUN/lost" "$FLORIN_RUN/node3"

# All files of a node, while it runs: the others go on, and the way out works as it is named.
may_exit 3  # a node that is replaced or removed
may_exit 70 # a node that has lost its files
up_or_die
rm -rf "$FLORIN_RUN"/node2*
! up || fail "a node without its files was made anew"
way=$(sed -n "s/.*'make \(replace NODE=2\)'.*/\1/p" "$FLORIN_RUN/up.out")
expect "the way out" "replace NODE=2" "$way"
! cluster-config/status.sh >"$FLORIN_RUN/status.out" 2>&1 || fail "status is 0 with a lost node"
grep -q 'node 2: has lost its data' "$FLORIN_RUN/status.out" || fail "status does not say what node 2 lost"
# shellcheck disable=SC2086
make --no-print-directory $way >"$FLORIN_RUN/out" 2>&1 || fail "make $way: $(cat "$FLORIN_RUN/out")"
up_or_die
bet 2 after-a-lost-node 1 >/dev/null || fail "the new node does not take a bet"

# Two such clusters (SHARDS=2) leave a quarter of 1,024 tasks to everything else.
tasks=$(for i in 1 2 3; do ls "/proc/$(node_pid "$i")/task"; done | wc -l)
((2 * tasks <= 768)) || fail "the three nodes take $tasks tasks"

# One that is removed, here while it is off, is told when it starts; then it is left out.
up_or_die
three=$(node_pid 3)
kill -9 "$three"
while runs "$three"; do sleep 0.05; done
"$florinctl" cluster remove 3 >"$FLORIN_RUN/out"
for i in 1 2; do
    up_or_die
    grep -q 'node 3 *was removed' "$FLORIN_RUN/up.out" || fail "up: $(cat "$FLORIN_RUN/up.out")"
done
cluster-config/status.sh >"$FLORIN_RUN/status.out" || fail "status is not 0: $(cat "$FLORIN_RUN/status.out")"
grep -q 'node 3: removed' "$FLORIN_RUN/status.out" || fail "status: $(cat "$FLORIN_RUN/status.out")"

# `make clean` is about this cluster, not the one in run/.
expect "what make clean removes" "rm -rf $BUILD \"$FLORIN_RUN\"" "$(make --no-print-directory -n clean | tail -n 1)"

echo "make up, status, down: all as they should be"
