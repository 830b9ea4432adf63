#!/bin/bash
# What the programs say to a command line that is wrong or asks for help, and what bash completes. No
# node runs.
#
#   tests/cluster/test_command_line.sh FLORIND FLORINCTL
set -euo pipefail
cd "$(dirname "$0")/../.."
florind=$(realpath "${1:?usage: $0 FLORIND FLORINCTL}")
florinctl=$(realpath "${2:?usage: $0 FLORIND FLORINCTL}")
unset FLORIN_ENDPOINTS FLORIN_KEY

fail() {
    echo "FAILED: $*" >&2
    exit 1
}
says() { # EXIT-CODE TEXT COMMAND...
    local code=$1 text=$2 out rc=0
    shift 2
    out=$("$@" 2>&1) || rc=$?
    [ "$rc" = "$code" ] || fail "$*: exit code $rc, expected $code: $out"
    grep -qF -- "$text" <<<"$out" || fail "$*: '$text' is not in: $out"
}

# --- help -----------------------------------------------------------------------------------------

says 0 "exit codes:" "$florinctl" --help
says 0 "exit codes:" "$florinctl" help
for ask in "help cluster add" "cluster add --help" "--help cluster add"; do
    # shellcheck disable=SC2086
    says 0 "cluster add NODE_ID ADDRESS" "$florinctl" $ask
    # shellcheck disable=SC2086
    [ "$("$florinctl" $ask | grep -c '^  [a-z]')" = 1 ] || fail "florinctl $ask shows others, too"
done
says 0 "Restore a stopped node" "$florinctl" restore --help
says 2 "unknown command nonsense" "$florinctl" help nonsense
says 0 "exit codes:" "$florinctl" help options
! "$florinctl" --help | grep '.\{81\}' || fail "these lines of the help are wider than a terminal"

overview=$(script -qec "'$florinctl' --help" /dev/null </dev/null | tr -d '\r')
[ "$(wc -l <<<"$overview")" -le 24 ] || fail "a terminal gets more than one screen: $overview"
for group in $("$florinctl" --help | awk '/^options:/ { done = 1 } !done && /^  [a-z]/ { print $1 }' | uniq); do
    grep -qE " $group( |$)" <<<"$overview" || fail "the overview does not lead to $group"
done
grep -q 'florin-dev -- florinctl' <<<"$overview" || fail "the overview has no first step"
[[ $("$florinctl" --help) == "$overview"* ]] || fail "the help in a pipe does not begin with the overview"
[[ $("$florinctl" 2>&1 || true) == "$overview"* ]] || fail "a bare florinctl does not begin with the overview"

# --- mistakes -------------------------------------------------------------------------------------

says 2 "lacks its value, just before --check" "$florind" --config --check
says 2 "no command" "$florinctl"
says 2 "unknown command nonsense" "$florinctl" nonsense
says 2 "florinctl withdrawal add|confirm|cancel" "$florinctl" withdrawal
says 2 "florinctl withdrawal add|confirm|cancel" "$florinctl" withdrawal nonsense
says 2 "usage: florinctl balance PLAYER" "$florinctl" balance
says 2 "usage: florinctl balance PLAYER" "$florinctl" balance alice --round 1
says 2 "expected a positive integer" "$florinctl" --from x ledger
says 2 "no endpoints" "$florinctl" --round 1 bet b1 zoë EUR -1.50
says 2 "systemctl restart florind'" "$florinctl" --endpoints 127.0.0.1:1 --key any.0123456789abcdef cluster rolling-restart
says 2 "--config FILE is missing" "$florinctl" restore a.bak
says 2 "--config FILE is missing" "$florind"
says 2 "unexpected argument" "$florind" node1.conf
says 2 "exclude each other" "$florind" --config a --check --format
says 2 "--join goes with --format" "$florind" --config a --join
says 2 "give only one --tail" "$florind" --recover --config a --tail 1:one --tail 1:two
says 2 "give only one --tail" "$florind" --recover --config a --tail 1:one --tail 2:one
says 2 "--config FILE is missing" "$florind" --recover --tail 1:one --tail 1:one
says 2 "go with --recover" "$florind" --config a --yes

# --- completion -----------------------------------------------------------------------------------

. cluster-config/ctl/florinctl.bash
completes() { # LINE EXPECTED: at its end; a space there begins a new word
    COMP_LINE=$1 COMP_POINT=${#1} COMPREPLY=()
    # As bash splits it: at colons, too.
    read -ra COMP_WORDS <<<"${1//:/ : }"
    COMP_WORDS[0]=$florinctl
    [[ $1 != *" " ]] || COMP_WORDS+=("")
    COMP_CWORD=$((${#COMP_WORDS[@]} - 1))
    _florinctl || true
    [ "${COMPREPLY[*]}" = "$2" ] || fail "'$1' is completed by '${COMPREPLY[*]}', expected '$2'"
}
completes "florinctl wi" "win withdrawal"
completes "florinctl withdrawal c" "confirm cancel"
completes "florinctl --key-file operator.key clu" "cluster"
completes "florinctl --json --endpoints http://127.0.0.1:1 cluster p" "promote"
completes "florinctl currency add EUR 2 --if" "--if-missing"
completes "florinctl stop b" "bets bets,wins"
completes "florinctl --if" ""
completes "florinctl correction add c1 ann EUR 5 --r" "--reason --resolves --resolves-id"
completes "florinctl report gg" "ggr"
completes "florinctl report ggr --format x" "xlsx"
completes "florinctl help key l" "list link"
completes "florinctl backup " ""

# --- man pages ------------------------------------------------------------------------------------

# roff drops a line of text that begins like a request.
indented_help() { printf '%s\n' usage commands: '  term' "      '' removes it" '      .csv is a suffix'; }
export -f indented_help
says 0 "\\&'' removes it" docs/man/page.sh florinctl 1.0 indented_help
says 0 '\&.csv is a suffix' docs/man/page.sh florinctl 1.0 indented_help

echo "command line: each mistake is named"
