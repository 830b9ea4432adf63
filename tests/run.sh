#!/bin/bash
# Runs test programs and closes with one line.
#
#   tests/run.sh SUITE PROGRAM...      a PROGRAM may be a command line with arguments
#
# What a program prints is shown when it fails (always, as it comes, with TEST_SHOW=1). TEST_LIMIT is
# the number of seconds that each may take, TEST_JOBS how many run at once (default 1).
# TEST_TIMES=1 prints how long each took. EMULATOR is a command that runs programs of another processor.
set -u
suite=$1
shift
# These are meant for the user's own demo, as in `make up check SHARDS=2`.
unset SHARDS FLORIN_RUN FLORIN_BASE_PORT
# A limit only ends a hang. It is at least ten times the usual time, for a busy machine.
limit=${TEST_LIMIT:-1800}
folder=$(mktemp -d "${TMPDIR:-/tmp}/florin-test.XXXXXX")
trap 'rm -rf "$folder"' EXIT
# `timeout` gives each program a process group, which a terminal's interrupt does not reach.
trap 'cat "$folder"/*.pid 2>/dev/null | xargs -r kill; wait; exit 130' INT TERM
programs=$# started=0 tests=0 failed=()
begin=$SECONDS

command_of() { # PROGRAM
    [[ $1 != *.js ]] || set -- "node --test-reporter=spec $1"
    echo "${EMULATOR:+$EMULATOR }$1"
}

limited() ( # PID_FILE PROGRAM
    echo "$BASHPID" >"$1"
    # shellcheck disable=SC2046 # the words of the command line
    exec timeout -k 10 "$limit" $(command_of "$2") 2>&1
)

run() { # NUMBER PROGRAM: leaves what it printed and its exit code
    local log="$folder/$1" ended TIMEFORMAT='%1R s (CPU %1U + %1S)'
    {
        time if [ -n "${TEST_SHOW:-}" ]; then
            limited "$log.pid" "$2" | tee "$log"
            echo "${PIPESTATUS[0]}" >"$log.code"
        else
            limited "$log.pid" "$2" >"$log"
            echo $? >"$log.code"
        fi
    } 2>"$log.time"
    rm "$log.pid"
    ended=("$folder"/*.code)
    [ -z "${TEST_TIMES:-}" ] ||
        echo "$suite: ${#ended[@]} of $programs: $(tail -n 1 "$log.time"), exit code $(<"$log.code"): $2"
}

settings() { # those in the environment that choose what a test runs
    local name
    for name in BUILD FLORIND SEED SEEDS ONE_IN POINT; do
        [ -z "${!name:-}" ] || printf '%s=%q ' "$name" "${!name}"
    done
}

show_ends() { # LOG: its first 20 and last 80 lines
    head -n 20 "$1"
    [ "$(wc -l <"$1")" -le 100 ] || echo ...
    tail -n +21 "$1" | tail -n 80
}

for program in "$@"; do
    [ "$started" -lt "${TEST_JOBS:-1}" ] || wait -n
    run "$started" "$program" &
    started=$((started + 1))
done
wait

number=0
for program in "$@"; do
    name=${program%% *}
    name=${name##*/}
    log="$folder/$number"
    code=$(cat "$log.code")
    number=$((number + 1))
    # cmocka's or Node's closing line; a program without one counts as one test.
    passed=$(sed -n 's/^\[  PASSED  \] \([0-9]*\) test.*/\1/p; s/^ℹ pass //p' "$log" | paste -sd+)
    tests=$((tests + ${passed:-(code == 0)}))
    [ -n "${TEST_SHOW:-}" ] || sed -n "/^skipped: \|: skipped$/s/^/$suite: $name: /p" "$log" | sort -u
    # A single test that cmocka or Node has skipped.
    sed -nE "/ test\(s\)/d; s/^(\[  SKIPPED \]| *﹣) /$suite: $name: skipped test: /p" "$log" | sort -u
    if [ "$code" != 0 ]; then
        [ -n "${TEST_SHOW:-}" ] || show_ends "$log"
        # Node's last failure is often only a consequence of its first.
        grep -a -m 1 -A 12 '^ *✖ ' "$log" | sed "1i $suite: $name: the first failure:"
        [ "$code" = 124 ] && echo "$suite: $name took more than $limit s"
        echo "$suite: $name FAILED (exit code $code); repeat it with: $(settings)$(command_of "$program")"
        failed+=("$name")
    fi
done

if [ ${#failed[@]} != 0 ]; then
    echo "$suite: $tests tests passed, but ${#failed[@]} of $programs programs FAILED: ${failed[*]}"
    exit 1
fi
echo "$suite: $programs programs, $tests tests passed in $((SECONDS - begin)) s"
