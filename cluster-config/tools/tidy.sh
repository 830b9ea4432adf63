#!/bin/bash
# Style and structure of the sources: what a reviewer would otherwise have to say again and again.
# Prints every finding and ends with one line; exit code 1 when there was one.
#
#   cluster-config/tools/tidy.sh [STAMP]
#
# With STAMP, it checks only the sources that are newer than that file, which a clean run renews.
# shellcheck disable=SC2046,SC2086,SC2053 # lists of words, and patterns, on purpose
set -u
cd "$(dirname "$0")/../.." || exit 1

stamp=${1:-} newer=() skipped=()
if [ -n "$stamp" ]; then
    touch "$stamp.begun"
    [ ! -e "$stamp" ] || newer=(-newer "$stamp") skipped=("unchanged files" "folder sizes")
fi

findings=0
found() {
    echo "tidy: $*"
    findings=$((findings + 1))
}

rooms="statemachine consensus api cluster-config node jepsen"
below() { # PATTERN FOLDER...: the matching files at any depth
    find "${@:2}" -name node_modules -prune -o -name "$1" "${newer[@]}" -print | sort
    echo /dev/null # without any file, a tool would read its input
}
mapfile -t sources < <(below '*.[ch]' $rooms tests)
n_sources=$((${#sources[@]} - 1))

# --- format. Versions of clang-format differ in details, and both Debian releases have 22.
if clang-format-22 --version &>/dev/null; then
    # All at once: it takes longer to start than to look at a file.
    said=$(clang-format-22 --dry-run -Werror "${sources[@]}" 2>&1) ||
        found "the formatting is off; to mend it, run: clang-format-22 -i" \
            "$(sed -n 's/^\([^:]*\):[0-9]*:[0-9]*: error:.*/\1/p' <<<"$said" | sort -u | paste -sd' ')"
else
    skipped+=("formatting (needs clang-format-22)")
fi

# --- includes point one way: node -> api, consensus, cluster-config -> statemachine.
violations=$(cluster-config/tools/includes.sh) || found "forbidden includes:"$'\n'"$violations"

# --- each foreign library stays in the rooms that are built around it.
# HEADER, then the folders that may include it.
mapfile -t foreign < <(grep -HnE '#[[:space:]]*include[[:space:]]+<' $(below '*.[ch]' $rooms))
while read -r header allowed; do
    for line in "${foreign[@]}"; do
        if [[ $line == *"<$header"* && ! $line =~ ^(${allowed// /|})/ ]]; then
            found "$line: $header belongs to: $allowed"
        fi
    done
done <<'END'
raft.h consensus
uv.h consensus node api
lmdb.h statemachine
msgpack statemachine api
civetweb.h api
yajl/ api cluster-config
jansson.h cluster-config jepsen
curl/ cluster-config api
jose/ api
openssl/ api consensus cluster-config
isa-l statemachine
systemd/ node
sqlite3.h node statemachine/files
csv.h statemachine/files
xlsxwriter.h api
postgresql/ cluster-config
zstd.h cluster-config
amqp cluster-config
rabbitmq-c/ cluster-config
END
# ... and the state machine knows no thread, no network, no event loop.
while IFS= read -r line; do
    found "$line: the state machine knows no network and no loop"
done < <(grep -nE '#[[:space:]]*include[[:space:]]+<(sys/socket|netinet/|arpa/|netdb|time|sys/time)' \
    $(below '*.[ch]' statemachine))

# --- the state machine is deterministic: no clock, no chance, no floating point, no output.
without_comments() { # FILES: FILE:NUMBER:LINE for each line, comments and strings emptied
    awk 'FNR == 1 { inside = 0 }
    {
        out = ""
        line = $0
        while (length(line) > 0) {
            if (inside) {
                at = index(line, "*/")
                if (at == 0) { line = ""; break }
                line = substr(line, at + 2); inside = 0
            } else if (match(line, /"([^"\\]|\\.)*"|\/\*|\/\//)) {
                out = out substr(line, 1, RSTART - 1)
                token = substr(line, RSTART, RLENGTH)
                line = substr(line, RSTART + RLENGTH)
                if (token == "/*") { inside = 1 }
                if (token == "//") { line = "" }
            } else { out = out line; line = "" }
        }
        print FILENAME ":" FNR ":" out
    }' "$@"
}
banned='\<(time|clock|clock_gettime|gettimeofday|rand|srand|random|getrandom|randombytes_[a-z]*|printf|puts)[[:space:]]*\(|\<(float|double)\>'
while IFS= read -r line; do
    found "$line: not in the state machine"
done < <(without_comments $(below '*.[ch]' statemachine) | grep -E "$banned")

# --- the path of an ordinary bet, win or refund reaches features and older levels only through
# rules/mode.h, rules/hooks*.h and legacy/, and its functions stay simple.
ordinary=(statemachine/rules/book*.c statemachine/rules/rules_{money,win,rollback,eligible,round,chargeback}.c)
special='adopt|has_waiver|decided_|provisional|COMMAND_SETTLE|\<settle[._]|MERG|merge|reopening|resending|FEATURE_LEVEL_|level_[0-9]|->level\>'
while IFS= read -r line; do
    found "$line: not on the ordinary path; ask the mode, or call a hook"
done < <(without_comments "${ordinary[@]}" | grep -E "$special")
if command -v pmccabe >/dev/null; then
    while IFS= read -r line; do
        found "$line; at most 15 on the ordinary path"
    done < <(pmccabe "${ordinary[@]}" | awk '$2 > 15 { print $6, $7 ": a complexity of " $2 }')
else
    skipped+=("complexity (pmccabe is not installed)")
fi

# --- no unbounded string functions.
while IFS= read -r line; do
    found "$line: unbounded"
done < <(without_comments $(below '*.[ch]' $rooms) |
    grep -E '\<(strcpy|strcat|sprintf|vsprintf|gets)[[:space:]]*\(')

# --- a program never aborts without a log line, and a timed wait is not built by hand.
product=$(below '*.[ch]' ${rooms% jepsen} | grep -vx statemachine/base/alloc.c)
while IFS= read -r line; do
    found "$line: use xmalloc, xcheck or abort_with of statemachine/base/alloc.h"
done < <(without_comments $product | grep -E '\<abort[[:space:]]*\(')
while IFS= read -r line; do
    found "$line: use monotonic_wait of consensus/os/monotonic.h"
done < <(without_comments $product | grep -E '\<pthread_cond_timedwait\>')

# --- no file-level mutable state in the rooms: `static` at the margin without const or (.
while IFS= read -r line; do
    found "$line: mutable state at file level"
done < <(without_comments $(below '*.c' $rooms) | grep -E '^[^:]*:[0-9]*:static[^(]*(=|;)' |
    grep -vE '\<const\>|static_assert|static inline')

# --- lengths: files are split by meaning long before this, functions fit a screen.
while read -r lines f; do
    found "$f: $lines lines; at most 700, and about 500 is plenty"
done < <(wc -l "${sources[@]}" | awk '$1 > 700 && $2 != "total"')
while IFS= read -r line; do
    found "$line"
done < <(awk 'FNR == 1 {begin = 0} /^{/ {begin = FNR} /^}/ && begin {
    n = FNR - begin - 1
    if (n > 70) print FILENAME ":" begin ": a function of " n " lines; at most 70"
    begin = 0
}' $(below '*.c' $rooms))

while read -r count folder; do
    found "$folder: $count modules; at most 32, so make a subfolder"
done < <(below '*.[ch]' $rooms | sed 's/\.[ch]$//' | sort -u | xargs dirname | sort | uniq -c | awk '$1 > 32')

printf -v unchecked '%s, ' "${skipped[@]}"
unchecked=${skipped[0]:+; not checked: ${unchecked%, }}
if [ "$findings" != 0 ]; then
    echo "tidy: $findings findings in $n_sources files$unchecked"
    exit 1
fi
[ -z "$stamp" ] || mv "$stamp.begun" "$stamp"
echo "tidy: $n_sources files, nothing to say$unchecked"
