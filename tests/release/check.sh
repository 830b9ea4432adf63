#!/bin/bash
# Runs the parts of a release check, and prints a table. Exits with 0 only if every part has passed.
#
#   tests/release/check.sh PARTS_FILE RESULTS_DIRECTORY [PART...]
#
# A part has one or more pieces. Each piece leaves NAME.log and NAME.result, which holds
# "STATE|COMMIT|SECONDS|NOTE". Without PART, it runs the pieces that have not passed on any commit.
# With PART, it runs those of that part that have not passed on this commit. So both forms resume.
set -u

parts_file=$1 results=$2
shift 2
chosen=("$@")
parts=() pieces=()
declare -A limits needs commands
child=

say() { echo "release-check: $*"; }
die() {
    say "$*" >&2
    exit 2
}

piece() { # NAME LIMIT NEEDS COMMAND...: declares a piece; a need X is a function has_X
    [[ " ${parts[*]} " == *" ${1%%/*} "* ]] || parts+=("${1%%/*}")
    pieces+=("$1")
    limits[$1]=$2 needs[$1]=$3 commands[$1]=$(printf '%q ' "${@:4}")
}

this_commit() { git describe --always --abbrev=8 --dirty --exclude '*'; }

record() { # PIECE STATE COMMIT SECONDS NOTE
    echo "$2|$3|$4|$5" >"$results/$1.new" && mv "$results/$1.new" "$results/$1.result"
}

load() { # PIECE: sets state, commit, seconds and note
    state='not run' commit='' seconds=0 note=''
    [ ! -s "$results/$1.result" ] || IFS='|' read -r state commit seconds note <"$results/$1.result"
}

is_due() { # PIECE
    load "$1"
    if [ ${#chosen[@]} = 0 ]; then
        [ "$state" != passed ]
    else
        [[ " ${chosen[*]} " == *" ${1%%/*} "* ]] &&
            [[ $state != passed || $commit != "$(this_commit)" || $commit == *-dirty ]]
    fi
}

run() { # PIECE
    local log=$results/$1.log began=$SECONDS need status skipped
    local state=FAILED commit note=$log
    commit=$(this_commit)
    mkdir -p "$(dirname "$log")"
    for need in ${needs[$1]}; do
        "has_$need" &>/dev/null && continue
        record "$1" 'cannot run' "$commit" 0 "needs ${need//_/ }"
        return
    done
    say "$(date +%T) $1"
    record "$1" unfinished "$commit" 0 "$log" # stays if this script is killed
    setsid setpriv --pdeathsig TERM "$(dirname "$0")/bounded.sh" "${limits[$1]}" \
        bash -c "${commands[$1]}" </dev/null &>"$log" &
    child=$!
    wait $child
    status=$? child=
    skipped=$(grep -a -m 1 -E '(^|: )skipped(: |$)' "$log")
    if [ $status = 124 ]; then
        state='TIMED OUT' note="$log, after ${limits[$1]}"
    elif [ $status = 0 ] && [ -n "$skipped" ]; then
        state='cannot run' note=$skipped
    elif [ $status = 0 ]; then
        state=passed note=
    fi
    [ "$commit" = "$(this_commit)" ] || commit=${commit%-dirty}-dirty
    record "$1" "$state" "$commit" $((SECONDS - began)) "$note"
    [ "$state" = passed ] || say "$1: $state: $note"
}

row() { printf '%-16s %-12s %6s %7s  %s\n' "$@"; }

# A part shows the state of its worst piece, and each commit on which a piece ran.
table() {
    local part name states worst count total commits notes=() passed=0 tree older=()
    tree=$(this_commit)
    row part result pieces minutes commit
    for part in "${parts[@]}"; do
        states='' count=0 total=0 commits=''
        for name in "${pieces[@]}"; do
            [ "${name%%/*}" = "$part" ] || continue
            load "$name"
            states+=$state$'\n' count=$((count + 1)) total=$((total + seconds))
            [[ -z $commit || " $commits" == *" $commit "* ]] || commits+="$commit "
            [ -z "$note" ] || notes+=("$name: $state: $note")
        done
        for worst in FAILED 'TIMED OUT' 'cannot run' unfinished 'not run' passed; do
            [[ $states != *"$worst"* ]] || break
        done
        if [ "$worst" = passed ]; then
            passed=$((passed + 1))
            [[ $commits == "$tree " && $tree != *-dirty ]] || older+=("$part")
        fi
        row "$part" "$worst" "$(grep -c passed <<<"$states")/$count" $(((total + 59) / 60)) "${commits% }"
    done
    [ ${#notes[@]} = 0 ] || printf '%s\n' '' "${notes[@]}"
    [ ${#older[@]} = 0 ] || say "passed on other or uncommitted code: ${older[*]}"
    say "$passed of ${#parts[@]} parts passed; the tree is at $tree; logs are in $results"
    find "$results" -name '*.result' | sed 's/result$/log/' | xargs -d '\n' "$(dirname "$0")/../skips.sh"
    [ $passed = ${#parts[@]} ]
}

interrupt() {
    trap '' INT TERM HUP
    [ -z "$child" ] || { kill "$child" && wait "$child"; }
    table
    exit 130
}

# shellcheck source=tests/release/parts.sh
. "$parts_file" || die "cannot read $parts_file"
for part in "${chosen[@]}"; do
    [[ " ${parts[*]} " == *" $part "* ]] || die "there is no part $part; choose from: ${parts[*]}"
done
this_commit &>/dev/null || die "each result names its commit, so run this in a git clone"
command -v ps >/dev/null || die "ps is missing: install procps"
mkdir -p "$results" && exec 9>"$results/lock" || exit 2
if ! flock -n 9; then
    table
    die "another run is using $results"
fi

trap interrupt INT TERM HUP
for name in "${pieces[@]}"; do
    ! is_due "$name" || run "$name"
done
table
