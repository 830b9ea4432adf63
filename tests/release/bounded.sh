#!/bin/bash
# Runs a command for at most LIMIT (as for sleep), and then stops every process that it has left.
# SIGTERM does the same at once. Exits with the command's status, or with 124 at the limit.
#
#   setsid tests/release/bounded.sh LIMIT COMMAND...
#
# It stops the whole session, because the suites put their programs into process groups of their own.
# shellcheck disable=SC2317 # the traps call the functions
set -u

GRACE_S=60 # for a suite to remove its mounts and namespaces

signal_session() { # SIGNAL: fails if no other process is left
    local pid state found=1
    while read -r pid state; do
        if [[ $pid != "$$" && $state != Z* ]] && kill "-$1" "$pid" 2>/dev/null; then found=0; fi
    done <<<"$(ps -o pid=,stat= -s $$)"
    return "$found"
}

stop_session() {
    local deadline=$((SECONDS + GRACE_S))
    trap '' TERM
    signal_session TERM
    while signal_session 0 && ((SECONDS < deadline)); do sleep 0.1; done
    signal_session KILL
}

trap stop_session EXIT
trap 'exit 143' TERM

# Bash starts a background command with SIGINT ignored, and some tests send that signal.
# Descriptor 9 is the lock of check.sh, which lasts until this script has cleaned up.
env --default-signal "${@:2}" 9>&- &
command=$!
sleep "$1" 9>&- &
timer=$!
wait -n -p ended $command $timer
status=$?
[ "${ended:-}" != $timer ] || status=124
exit $status
