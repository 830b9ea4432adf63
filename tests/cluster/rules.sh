#!/bin/bash
# Runs promtool's tests of the alert rules. promtool compares all annotations, so the rules first lose
# those of the manual, which the tests would otherwise have to repeat.
#
#   tests/cluster/rules.sh cluster-config/deploy/monitoring/*-test.yml
set -euo pipefail
dir=$(mktemp -d)
trap 'rm -r "$dir"' EXIT
grep -vE '^ +(cause|first_step|next_steps|see):' "$(dirname "$1")/florin-alerts.yml" >"$dir/florin-alerts.yml"
cp "$@" "$dir"
promtool test rules "$dir"/*-test.yml
