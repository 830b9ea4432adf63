#!/bin/bash
# Runs every benchmark program in C for a moment, so that none breaks unnoticed. No figure is judged.
# It also runs the scripts that can end within seconds. The others need root, install a peer or
# have long fixed phases, and run only when a release is measured.
#
#   tests/bench/brief.sh BUILD
set -euo pipefail
build=${1:?usage: brief.sh BUILD}
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT

# The arguments of each tests/bench/bench_NAME.c, or the script below that runs it.
declare -A arguments=(
    [apply]="1024 100"
    [body]=0.01
    [checker]=1000
    [delay]="syncs 1000 $build/tests/bench/bench_log $folder 0.01"
    [elections]="$build/florind 1"
    [http]="$build/florind 1 100 HTTPS"
    [ledger]="$build 100 4096 load"
    [log]="$folder 0.05"
    [search_fill]="by reports/search.js"
    [send]="by latency/background.js"
    [size]="$build/florind 100 4096 1"
    [state]="$build/florind 100 4096 100 1"
    [store]="2000 1000"
)
commands=()
for source in tests/bench/bench_*.c; do
    name=$(basename "${source#*/bench_}" .c)
    given=${arguments[$name]:?"give $source a line in $0"}
    [[ $given == by\ * ]] || commands+=("$build/tests/bench/bench_$name $given")
done
for script in "reports/search.js 1000 200" "latency/background.js 4000 1" "dialects/rate.js 100 1 4" \
    "files/reconcile.js 2000" "files/import.js 1000 2000" "notices.js 1 10 100" \
    "archive/overhead.js 200 1" "archive/memory.js 4000" "reports/month.js 4000" "reports/overhead.js 200 100" \
    "reports/download.js 1000" "console/pages.js 200" "metrics/cost.js 3"; do
    commands+=("node tests/bench/$script")
done
# Most of the time is spent waiting for a calm disk or a checkpoint.
BUILD=$build TEST_JOBS=4 tests/run.sh bench-brief "${commands[@]}"
