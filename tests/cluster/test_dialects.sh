#!/bin/bash
# A cluster passes florinctl's checklist in each dialect, and each node reports a round's revenue.
# That traffic fills most tables, so node 3 misses it, and must get the same state from a snapshot.
# Unlike the thorough tests in tests/e2e, this one needs no Node.js.
#
#   tests/cluster/test_dialects.sh FLORIND FLORINCTL
set -euo pipefail
cd "$(dirname "$0")/../.."
. tests/cluster/lib.sh

up_or_die
down_or_die
printf '%s\n' 'checkpoint_interval = 200ms' 'member_hold_bytes = 0' 'raft_trailing = 10' |
    tee -a "$FLORIN_RUN"/node?.conf >/dev/null
up_or_die
# shellcheck source=/dev/null
. "$FLORIN_RUN/demo.env"
kill -9 "$(node_pid 3)"
all_endpoints=$FLORIN_ENDPOINTS
FLORIN_ENDPOINTS=$(endpoint 1,2)
wait_for "a leader without node 3" "$florinctl" player limit bob deposit month EUR 100000 >/dev/null
"$florinctl" withdrawal add payout bob EUR 5 bank >/dev/null
"$florinctl" bonus grant welcome bob EUR 20 --wagering 10 --days 7 >/dev/null
"$florinctl" note add bob call 'asked about the bonus' >/dev/null

umask 077
openssl rand -hex 32 >"$FLORIN_RUN/shared.key"
openssl genrsa -out "$FLORIN_RUN/private.pem" 2048
openssl rsa -in "$FLORIN_RUN/private.pem" -pubout -out "$FLORIN_RUN/public.pem"

for folder in api/adapters/*/; do
    dialect=$(basename "$folder") kind=provider
    credential=(--secret-file "$FLORIN_RUN/shared.key")
    settings=("${credential[@]}")
    case $dialect in
    adyen | stripe) kind=gateway ;;&
    adyen | slotegrator) settings+=(--merchant-id merchant) ;;
    hub88)
        credential=(--private-key "$FLORIN_RUN/private.pem")
        settings=(--public-key "$FLORIN_RUN/public.pem")
        ;;
    esac
    "$florinctl" "$kind" add "test-$dialect" --dialect "$dialect" "${settings[@]}" >/dev/null
    checklist=$("$florinctl" "$kind" test "test-$dialect" "${credential[@]}" --timeout 60s 2>&1) ||
        fail "$dialect: $checklist"
    [[ $checklist =~ [1-9][0-9]*\ passed,\ 0\ failed ]] || fail "$dialect: $checklist"
    echo "$dialect: ${BASH_REMATCH[0]}"
done

"$florinctl" bet stake alice EUR 10 --round spin >/dev/null
"$florinctl" win prize alice EUR 3.50 --round spin >/dev/null

FLORIN_ENDPOINTS=$all_endpoints
up_or_die
wait_for "a snapshot at node 3" grep -q 'installed the fetched state' "$FLORIN_RUN/node3.log"
has_revenue() { # NODE
    "$florinctl" --endpoints "$(endpoint "$1")" --json report ggr --provider demo >"$FLORIN_RUN/report" &&
        [ "$(member ggr <"$FLORIN_RUN/report")" = 6.50000 ]
}
for node in 1 2 3; do
    wait_for "a revenue of 6.50 at node $node" has_revenue "$node"
done
"$florinctl" ledger --verify
"$florinctl" verify --replicas
