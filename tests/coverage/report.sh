#!/bin/bash
# Prints the coverage of each folder, and checks the functions that never ran against explained.txt.
#
#   tests/coverage/report.sh BUILD
set -euo pipefail
export LC_ALL=C
build=$1
folders=(statemachine consensus node api cluster-config)
checked='^(consensus|statemachine|node/datadir)/'

# A source that has moved leaves its old notes and counters behind.
find "$build" -name '*.gcno' -printf '%P\n' | while read -r notes; do
    [ -e "${notes%.gcno}.c" ] || rm -f "$build/${notes%.gcno}".{o,gcno,gcda}
done

# Threads update the counters without a lock. gcovr leaves out a count that has become negative.
gcovr --gcov-executable "$PWD/tests/coverage/gcov.sh" --gcov-ignore-parse-errors -j "${JOBS:-1}" \
    --root . --json "$build/coverage.json" "${folders[@]/#/$build/}" 2>"$build/gcovr.log" || {
    tail "$build/gcovr.log" >&2
    exit 1
}

jq -r '
    def share: "\(100 * (map(select(.count > 0)) | length) / ([length, 1] | max) | floor)% of \(length)";
    def rows($depth): map(select(.path | length > $depth)) | group_by(.path[:$depth])[] |
        [(.[0].path[:$depth] | join("/")), ([.[].lines[]] | share), ([.[].lines[].branches[]] | share)];
    ["folder", "lines", "branches"],
    (.files | map({path: (.file / "/"), lines: [.lines[] | select(."gcovr/noncode" | not)]}) | rows(2), rows(1)) | @tsv
' "$build/coverage.json" | awk -F '\t' '{ printf "%-26s %15s %15s\n", $1, $2, $3 }'

jq -r '.files[] | "\(.file) \(.functions[] | select(.execution_count == 0).name)"' \
    "$build/coverage.json" | sort -u >"$build/never-ran.txt"
echo "coverage: $build/never-ran.txt lists the $(wc -l <"$build/never-ran.txt") functions that never ran"

never_ran() { grep -E "$checked" "$build/never-ran.txt"; }
explained() { awk '!/^#/ { for (i = 2; i <= NF; i++) print $1, $i }' tests/coverage/explained.txt | sort; }

# Timing decides whether some functions run, so an entry that is not needed is no failure.
comm -13 <(never_ran) <(explained) | sed 's/^/coverage: needs no explanation in this run: /'
unexplained=$(comm -23 <(never_ran) <(explained))
if [ -n "$unexplained" ]; then
    echo "$unexplained"
    echo "coverage: FAILED: test or remove these functions, or add them to tests/coverage/explained.txt"
    exit 1
fi
