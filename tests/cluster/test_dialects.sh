#!/bin/bash
# Three nodes pass florinctl's checklist in each dialect, and each node then reports the revenue of
# a round. Unlike the thorough tests in tests/e2e, this one needs no Node.js.
#
#   tests/cluster/test_dialects.sh FLORIND FLORINCTL
set -euo pipefail
cd "$(dirname "$0")/../.."
. tests/cluster/lib.sh

up_or_die
# shellcheck source=/dev/null
. "$FLORIN_RUN/demo.env"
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
has_revenue() { # NODE
    "$florinctl" --endpoints "$(endpoint "$1")" --json report ggr --provider demo >"$FLORIN_RUN/report" &&
        [ "$(member ggr <"$FLORIN_RUN/report")" = 6.50000 ]
}
for node in 1 2 3; do
    wait_for "a revenue of 6.50 at node $node" has_revenue "$node"
done
"$florinctl" ledger --verify
