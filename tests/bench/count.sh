#!/bin/bash
# How many instructions does a bet take? Counted by callgrind, so that the figure is the same on a
# busy machine and on an idle one. More than 5 % above the baseline fails.
#
#   tests/bench/count.sh apply BUILD      the state machine alone; compares with apply.baseline
#   tests/bench/count.sh node BUILD       a whole node (count-node.js); compares with node.baseline
#   tests/bench/count.sh ... --renew      writes the figure there, to be committed with a reason
#
# The profile stays in BUILD/callgrind.apply or BUILD/callgrind.node, for callgrind_annotate.
#
# What the compiler and the libraries make of the code differs between their versions, so a baseline
# is known by them; where there is none, nothing can be said, and the check says that.
set -euo pipefail

usage='usage: count.sh apply|node BUILD [--renew]'
part=${1:?$usage} build=${2:?$usage}
baseline=tests/bench/$part.baseline
profile=$build/callgrind.$part
bets=4096 players=1000 allowed_percent=5

command -v valgrind >/dev/null || {
    echo "count-$part: skipped: valgrind is not installed (make test-deps)"
    exit 0
}

package() { # the version of an installed package, without Debian's part
    dpkg-query -W -f='${Version}' "$1" 2>/dev/null | sed 's/[-+~].*//' || true
}
avx2=$(grep -qw avx2 /proc/cpuinfo && echo avx2 || echo plain)
read -ra compiler <<<"${CC:-gcc}"
family=$([[ ${CC:-} == *clang* ]] && echo clang || echo gcc)
key="$(uname -m)-$avx2 $family-$("${compiler[@]}" -dumpfullversion -dumpversion) libc-$(package libc6) sodium-$(package libsodium23) lmdb-$(package liblmdb0)"

out=$(mktemp -d)
trap 'rm -rf "$out"' EXIT
if [ "$part" = node ]; then
    now=$(BUILD=$build node tests/bench/count-node.js "$profile")
elif valgrind --tool=callgrind --callgrind-out-file="$profile" --toggle-collect=apply_group \
    "$build/tests/bench/bench_apply" $bets $players count >"$out/log" 2>&1; then
    now=$(($(sed -n 's/^summary: //p' "$profile") / bets))
else
    cat "$out/log" >&2
    exit 1
fi
# Timers only add instructions, so a slow run can pass. It cannot fail, or become a baseline.
read -r now slow <<<"$now"
skip_if_slow() { # EXIT_CODE
    [ -n "$slow" ] || return 0
    echo "count-$part: skipped: $now instructions a bet, but on this busy machine the node's timers count too"
    exit "$1"
}
[ "$now" -gt 0 ] || {
    echo "count-$part: nothing was counted; is apply_group still a function of bench_apply?" >&2
    exit 1
}

if [ "${3:-}" = --renew ]; then
    skip_if_slow 1
    { grep -vF "$key: " "$baseline" 2>/dev/null || true; echo "$key: $now"; } >"$out/new"
    cp "$out/new" "$baseline"
    echo "count-$part: $now instructions a bet are the baseline for $key"
    exit 0
fi
known=$(sed -n "s/^$key: //p" "$baseline" 2>/dev/null || true)
if [ -z "$known" ]; then
    echo "count-$part: skipped: $now instructions a bet, but no baseline is known for $key"
    exit 0
fi
if [ $((now * 100)) -gt $((known * (100 + allowed_percent))) ]; then
    skip_if_slow 0
    echo "count-$part: FAILED: a bet takes $now instructions, the baseline is $known; see $profile" >&2
    echo "count-$part: if it must be so, make count-renew, and say why in the commit" >&2
    exit 1
fi
echo "count-$part: $now instructions a bet, baseline $known: 1 passed, 0 failed"
