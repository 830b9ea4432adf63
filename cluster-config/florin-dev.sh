#!/bin/bash
# florin-dev: runs a throw-away Florin from the installed programs alone, with the demo's data and
# fixed keys. The Makefile puts demo-data.sh into this script, so the program is one file.
#
# A run has a temporary folder and three processes: this script, a supervisor, and the node. Each
# child asks the kernel to kill it when its parent ends, so nothing outlives a killed script. The
# supervisor exists because `advance` restarts the node while the script waits for its command.
set -euo pipefail
export -n SHELLOPTS # or every shell that this script starts would get those options

. cluster-config/demo-data.sh

usage() {
    cat <<'END'
florin-dev: a throw-away Florin to try and to test against

It runs one node with the currency EUR, the provider demo, the gateway bank,
and ten players from alice to judy with 1,000 EUR each. Its keys are public,
and its data is deleted when it ends. Never use it for real money.

commands:
  florin-dev [--port PORT] [--listen ADDRESS]
      Run until Ctrl-C, and print the variables that reach the node. The
      default port is 8081.
  florin-dev [--port PORT] [--listen ADDRESS] -- COMMAND...
      Run COMMAND with those variables against a new node, and exit with its
      code. The default is a free port. Other FLORIN_ variables are removed.
  florin-dev advance PERIOD
      Move the ledger's time forward, as by 90min, 25h or 40d, up to 3653d in
      all. This restarts the node, and prints its new time.
  florin-dev pause
      Freeze the node, so that requests time out with an unknown outcome.
  florin-dev resume
      Let a paused node go on.
  florin-dev --version
      Show the version.

The node listens on 127.0.0.1, or on the IPv4 address of --listen. In a
container, use --listen 0.0.0.0.

advance, pause and resume act on the node of FLORIN_DEV_DIR. Without that
variable, they act on your only node that runs until Ctrl-C.

florin-dev exits with 2 if it fails itself. See docs/integrating/try.md. The
package installs the manual in /usr/share/doc/florin.
END
}

die() {
    echo "florin-dev: $*" >&2
    exit 2
}

find_program() { # NAME: the one that was built or installed with this script
    local path
    for path in "$here/$1" "$here/../sbin/$1"; do
        if [ -x "$path" ]; then
            echo "$path"
            return
        fi
    done
    die "$1 is not installed beside $here/florin-dev"
}

ctl() { # quiet unless it fails
    local said
    said=$("$florinctl" --timeout 30s "$@" 2>&1 >/dev/null) || die "florinctl $1 $2 failed: $said"
}

# A variable that was meant for another cluster could send a test's bets there.
use_variables() {
    unset "${!FLORIN_@}"
    # shellcheck source=/dev/null
    . "$dir/env"
    local direct=${no_proxy:-${NO_PROXY:-}}
    if [ -n "${http_proxy:-}${HTTP_PROXY:-}${all_proxy:-}${ALL_PROXY:-}" ] && [ "$direct" != '*' ]; then
        direct=${direct:+$direct,}$(<"$dir/host")
        export no_proxy=$direct NO_PROXY=$direct
    fi
}

# --- the node -----------------------------------------------------------------------------------

# Runs in a shell of its own. It starts the node again only for a new offset of the clock.
supervise() { # FOLDER FLORIND
    local ahead_s=''
    unset NOTIFY_SOCKET WATCHDOG_USEC
    while [ "$(<"$1/ahead")" != "$ahead_s" ]; do
        ahead_s=$(<"$1/ahead")
        FLORIN_HEARTBEAT_FILE=$1/up-$ahead_s TMPDIR=$1 setpriv --pdeathsig KILL \
            "$2" --config "$1/florin.conf" --clock-ahead "${ahead_s}s" >>"$1/florin.log" 2>&1 &
        echo $! >"$1/pid.new"
        mv "$1/pid.new" "$1/pid"
        wait $!
    done
    touch "$1/ended"
}

# The number in a pid file may be another process's by now, so the command line must match too.
node_pid() { # FOLDER
    local pid
    pid=$(cat "$1/pid" 2>/dev/null) && grep -qszxF "$1/florin.conf" "/proc/$pid/cmdline" && echo "$pid"
}

last_log_line() { tail -n 1 "$dir/florin.log"; }

# After `advance`, a rejected key (exit code 5) is an answer too: a test may have disabled the key.
node_answers() {
    "$florinctl" --timeout 500ms key list &>/dev/null || [[ $? = 5 && $(<"$dir/ahead") != 0 ]]
}

# An answer on the port proves nothing until the node has touched its file, because another run
# with the same keys may hold that port.
wait_ready() {
    local deadline=$((SECONDS + 120))
    until [ -e "$dir/up-$(<"$dir/ahead")" ] && node_answers; do
        [ ! -e "$dir/ended" ] && [ -d "$dir" ] || return 1
        ((SECONDS < deadline)) || die "the node is not ready after two minutes: $(last_log_line)"
        sleep 0.02
    done
}

# Above the ports that the kernel gives to outgoing connections.
random_port() { echo $((61000 + SRANDOM % 4536)); }

write_files() { # ADDRESS PORT
    local role peer host=${1/#0.0.0.0/127.0.0.1}
    peer=$(random_port)
    peer=127.0.0.1:$((peer == $2 ? peer ^ 1 : peer))
    cat >"$dir/florin.conf" <<END
cluster_id = florin-dev
node_id = 1
member = 1 $peer
peer_listen = $peer
http_listen = $1:$2
http_plain = yes
http_threads = 256
data_dir = data
segment_bytes = 4MiB
disk_reserve = 16MiB
cluster_secret_file = cluster.secret
secret_box_file = box.key
operator_key_file = operator.key
END
    od -An -v -N32 -tx1 /dev/urandom | tr -d ' \n' >"$dir/cluster.secret"
    od -An -v -N32 -tx1 /dev/urandom | tr -d ' \n' >"$dir/box.key"
    echo 0 >"$dir/ahead"
    echo "$host" >"$dir/host"
    {
        echo "unset FLORIN_KEY FLORIN_CA FLORIN_PUBLIC_ENDPOINTS FLORIN_PUBLIC_NAME"
        echo "export FLORIN_ENDPOINTS=http://$host:$2"
        for role in provider platform operator; do
            echo "dev-$role.not-a-secret-at-all" >"$dir/$role.key"
            echo "export FLORIN_${role^^}_KEY=$(<"$dir/$role.key")"
        done
        echo "export FLORIN_GATEWAY=bank"
        echo "export FLORIN_DEV_DIR=${dir@Q}"
    } >"$dir/env"
}

# Only binding a port shows that it is free, so a start that fails is tried again with other ports.
start_node() { # ADDRESS [PORT]
    local said
    for _ in {1..5}; do
        rm -rf "${dir:?}"/*
        (umask 077 && write_files "$1" "${2:-$(random_port)}")
        use_variables
        said=$("$florind" --config "$dir/florin.conf" --format 2>&1) ||
            die "cannot create the node: $said"
        # In a session of its own, so that a command still has its node while it handles Ctrl-C.
        setsid setpriv --pdeathsig KILL bash -c "$(declare -f supervise)"'; supervise "$@"' \
            florin-dev "$dir" "$florind" </dev/null &>/dev/null &
        supervisor=$!
        ! wait_ready || return 0
        wait "$supervisor" || true
    done
    die "the node did not start${2:+; if port $2 is in use, choose another with --port}: $(last_log_line)"
}

# Only the command knows the processes that it has started, so it gets five seconds to end them.
stop_command() {
    local pid
    pid=$(cat "$dir/command" 2>/dev/null) && kill -TERM "$pid" 2>/dev/null || return 0
    for _ in {1..50}; do
        kill -0 "$pid" 2>/dev/null || break
        sleep 0.1
    done
}

clean_up() {
    trap '' INT TERM HUP
    stop_command
    if [ -n "$supervisor" ]; then
        kill -KILL "$supervisor" 2>/dev/null || true
        wait "$supervisor" 2>/dev/null || true
        while node_pid "$dir" >/dev/null; do sleep 0.02; done
    fi
    rm -rf "$dir"
}

# --- a run --------------------------------------------------------------------------------------

run_until_interrupted() {
    touch "$dir/interactive"
    cat "$dir/env"
    echo "# Florin is ready. Paste these lines into another terminal, and try: florinctl balance alice"
    echo "# The console is at $FLORIN_ENDPOINTS/console/; sign in with the operator's key."
    echo "# Ctrl-C stops the node and deletes its data."
    wait "$supervisor" || true
    die "the node has ended: $(last_log_line)"
}

# This script's variables, such as `port`, have overwritten any of the caller's with the same names.
# SHELLOPTS is read-only, so only `env` can give the command the caller's value.
restore_variables() {
    while IFS= read -rd ''; do
        [[ ! $REPLY =~ ^[a-z_]+= || $REPLY =~ ^(_|no_proxy)= ]] || export "${REPLY?}"
        [[ $REPLY != SHELLOPTS=* ]] || FLORIN_SHELLOPTS=$REPLY
    done </proc/$$/environ
}

run_command() { # COMMAND...
    local code=0
    (echo $BASHPID >"$dir/command" && restore_variables &&
        exec env ${FLORIN_SHELLOPTS:+"$FLORIN_SHELLOPTS"} setpriv --pdeathsig KILL -- "$@") || code=$?
    rm -f "$dir/command"
    [ ! -e "$dir/ended" ] || echo "florin-dev: the node had ended: $(last_log_line)" >&2
    exit "$code"
}

run() { # OPTION... [-- COMMAND...]
    local address=127.0.0.1 port=''
    while [ $# -gt 0 ] && [ "$1" != -- ]; do
        case $1 in
        --port=* | --listen=*) set -- "${1%%=*}" "${1#*=}" "${@:2}" ;;
        esac
        case $1 in
        --port)
            port=${2:-}
            [[ $port =~ ^[1-9][0-9]{0,4}$ && $port -le 65535 ]] ||
                die "--port is '$port'; expected a number from 1 to 65535"
            ;;
        --listen)
            address=${2:-}
            [[ $address =~ ^([0-9]{1,3}\.){3}[0-9]{1,3}$ ]] ||
                die "--listen is '$address'; expected an IPv4 address without a port, such as 0.0.0.0"
            ;;
        *) die "unexpected '$1'; a command goes after --, as in: florin-dev -- florinctl balance alice" ;;
        esac
        shift 2
    done
    PATH=$PATH:$here # last, so that the command's own programs come first
    if [ $# = 0 ]; then
        port=${port:-8081}
    else
        shift
        [ $# -gt 0 ] || die "-- must be followed by a command"
        type -P -- "$1" >/dev/null || die "the command '$1' was not found, or is not executable"
    fi
    [[ $address == 127.* ]] ||
        echo "florin-dev: warning: the keys are public, so anyone who reaches this port controls the node" >&2

    dir=$(mktemp -d "$temporary/florin-dev.XXXXXX") || die "cannot create a folder in $temporary"
    supervisor=''
    trap clean_up EXIT
    start_node "$address" "$port"
    add_demo_data "$dir"
    if [ $# = 0 ]; then run_until_interrupted; else run_command "$@"; fi
}

# --- acting on a running node -------------------------------------------------------------------

# The search is for `docker exec`, which has none of the variables. It leaves out the runs of
# commands, because those belong to tests.
find_node() {
    local folder found=()
    if [ -n "${FLORIN_DEV_DIR:-}" ]; then
        dir=$FLORIN_DEV_DIR
    else
        for folder in "$temporary"/florin-dev.*; do
            [ ! -O "$folder/interactive" ] || ! node_pid "$folder" >/dev/null || found+=("$folder")
        done
        [ ${#found[@]} != 0 ] || die "no node runs; start one with florin-dev"
        [ ${#found[@]} = 1 ] || die "several nodes run; set FLORIN_DEV_DIR to one of: ${found[*]}"
        dir=${found[0]}
    fi
    # Parallel tests take turns, because the node has no pid during a restart.
    [ ! -e "$dir/host" ] || { exec 9<"$dir/host" && flock 9; }
    pid=$(node_pid "$dir") ||
        die "the node of FLORIN_DEV_DIR has ended; set the variables that a running florin-dev printed"
    use_variables
}

advance() { # PERIOD
    local -A unit_s=([s]=1 [min]=60 [h]=3600 [d]=86400)
    [[ $1 =~ ^([1-9][0-9]{0,8})(s|min|h|d)$ ]] ||
        die "the period is '$1'; expected a whole number with s, min, h or d, such as 25h"
    local ahead_s=$((BASH_REMATCH[1] * unit_s[${BASH_REMATCH[2]}]))
    find_node
    ahead_s=$((ahead_s + $(<"$dir/ahead")))
    ((ahead_s <= 3653 * 86400)) || die "the ledger's time can be at most 3653d ahead"
    trap '' INT TERM # an offset that is written but not applied would add to the next one
    echo "$ahead_s" >"$dir/ahead"
    kill -KILL "$pid"
    trap - INT TERM
    wait_ready || die "the node did not start again: $(last_log_line)"
    date -u -d "+$ahead_s seconds" +%FT%TZ
}

pause() {
    find_node
    kill -STOP "$pid"
    while grep -qs '^State:\s[RSD]' "/proc/$pid"/task/*/status; do sleep 0.01; done
}

resume() {
    find_node
    kill -CONT "$pid"
}

here=$(dirname "$(readlink -f "$0")")
temporary=$(realpath -m "${TMPDIR:-/tmp}")
florind=$(find_program florind)
florinctl=$(find_program florinctl)

case ${1:-} in
--help | -h | help) usage ;;
--version) "$florind" --version | sed 's/^florind/florin-dev/' ;;
advance)
    [ $# = 2 ] || die "advance takes one period, such as 25h"
    advance "$2"
    ;;
pause | resume)
    [ $# = 1 ] || die "$1 takes no argument"
    "$1"
    ;;
*) run "$@" ;;
esac
