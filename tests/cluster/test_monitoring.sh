#!/bin/bash
# What on-call reads holds together: every metric that the alert rules and the dashboard name is one
# that a node really has, /metrics is what Prometheus expects, and each alert has tests.
# With promtool (package prometheus) the rules are run against their own test figures too.
#
#   tests/cluster/test_monitoring.sh FLORIND FLORINCTL
set -euo pipefail
cd "$(dirname "$0")/../.."
. tests/cluster/lib.sh
up_or_die
down_or_die
serve_https # which has figures of its own, as has TLS between the nodes
secure_links
up_or_die
. "$FLORIN_RUN/demo.env"

metrics=$FLORIN_RUN/metrics
for n in 1 2 3; do # the leader has some that the others have not
    curl -fsS --noproxy '*' "$(endpoint $n)/v1/players/alice/balances" \
        -H "Authorization: Bearer $FLORIN_PLATFORM_KEY" >/dev/null
    curl -fsS --noproxy '*' "$(endpoint $n)/v1/whoami" \
        -H "Authorization: Bearer $FLORIN_PROVIDER_KEY" >/dev/null
    curl -fsS --noproxy '*' --oauth2-bearer "$FLORIN_OPERATOR_KEY" "$(endpoint $n)/metrics"
done >"$metrics"
# The demo has no approvals, so the publisher sends nothing.
(umask 077 && echo "whsec_$(head -c 32 /dev/urandom | base64)" >"$FLORIN_RUN/hook.secret")
"$florinctl" publish "$FLORIN_RUN/hook" --webhook "$(endpoint 1)/unused" --secret-file "$FLORIN_RUN/hook.secret" \
    --type 'approval.*' >/dev/null
cat "$FLORIN_RUN/hook/publish.prom" >>"$metrics"
# The exporter writes its file before it finds that there is no database.
"$florinctl" export --postgres "postgresql:///none?host=$FLORIN_RUN" --follow \
    --metrics-file "$FLORIN_RUN/warehouse.prom" 2>/dev/null || true
cat "$FLORIN_RUN/warehouse.prom" >>"$metrics"

named=$(grep -ohE '\b(florin|process)_[a-z_]+' cluster-config/deploy/monitoring/florin-alerts.yml cluster-config/deploy/monitoring/florin-dashboard.json | sort -u)
for name in $named; do
    # The shard metrics have no series in a cluster without shards.
    grep -qE "^(# TYPE )?$name[{ ]" "$metrics" || fail "$name is named in deploy/monitoring, and no node has it"
done

for alert in $(sed -n 's/.*- alert: //p' cluster-config/deploy/monitoring/florin-alerts.yml); do
    [ "$(cat cluster-config/deploy/monitoring/*-test.yml | grep -c "alertname: $alert\$")" -ge 2 ] ||
        fail "$alert has no test of firing and of silence"
done

if command -v promtool >/dev/null; then
    curl -fsS --noproxy '*' --oauth2-bearer "$FLORIN_OPERATOR_KEY" "$(endpoint 1)/metrics" | promtool check metrics || fail "promtool check metrics"
    promtool check metrics <"$FLORIN_RUN/hook/publish.prom" || fail "promtool check metrics of the publisher"
    promtool check metrics <"$FLORIN_RUN/warehouse.prom" || fail "promtool check metrics of the exporter"
    promtool check rules cluster-config/deploy/monitoring/florin-alerts.yml >/dev/null
    tests/cluster/rules.sh cluster-config/deploy/monitoring/*-test.yml || fail "promtool test rules"
else
    echo "skipped: promtool is not installed, so the rules were not run (make alerts-test installs it)"
fi
echo "monitoring: $(wc -w <<<"$named") metrics named, all there"
