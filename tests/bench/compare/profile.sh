#!/bin/bash
# Profiles the nodes under the first matching load of bench_http, and prints CPU shares by thread and function.
# Sampling starts after set-up, and ends when the nodes have indexed the load for reports.
#
#   tests/bench/compare/profile.sh BUILD LOAD SECONDS PLAYERS
set -euo pipefail

build=$1 load=$2 seconds=$3 players=$4
data=$build/perf.data

exec 3< <(BENCH_PAUSE=1 exec stdbuf -oL "$build/tests/bench/bench_http" "$build/florind" "$seconds" "$players" "$load")
bench=$!
trap 'kill -CONT "$bench" 2>/dev/null || true; cat <&3' EXIT # lets bench_http finish and stop its nodes

sed -u '/p99/q' <&3 | grep . # fails if bench_http did
while [[ $(ps -o state= -p "$bench") == [RSD] ]]; do sleep 0.01; done
perf record --freq 1999 --output "$data" --pid "$(pgrep -d, -P "$bench")" -- \
    sh -c "kill -CONT $bench; sed -u '\| /s |q'" <&3
for columns in comm comm,dso comm,symbol; do
    echo
    perf report --quiet --stdio --input "$data" --sort "$columns" --percent-limit 0.5 | sed -n 's/[ -]*$//; /./p'
done
