#!/bin/bash
# Runs the example lobby on the cluster of `make up`.
#
#   play.sh [PORT]      register the game, then serve the lobby; by default on a free port
#   play.sh kill N      kill node N, for the lobby's button
#   play.sh restart     start the nodes that are down
set -euo pipefail
cd "$(dirname "$0")/../../../.."
. cluster-config/lib.sh

restart() {
    local i
    for i in $nodes; do
        node_lost "$i" || node_removed "$i" || start_node "$i"
    done
}

case ${1:-} in
kill)
    pid=$(node_pid "$2") || die "node $2 is not running"
    exec kill -KILL "$pid"
    ;;
restart)
    restart
    exit
    ;;
esac

port=${1:-0}
[[ $port =~ ^(0|[1-9][0-9]{0,4})$ && $port -le 65535 ]] ||
    die "PORT is '$port'; expected a number up to 65535"
[ -r "$run/demo.env" ] || die "there is no cluster in $run: make up"
unset FLORIN_KEY
# shellcheck source=/dev/null
. "$run/demo.env"

if [ ! -s "$run/dice.key" ]; then
    (umask 077 && od -An -v -N36 -tx1 /dev/urandom | tr -d ' \n' | sed -E 's/^.{8}/dice-&./' >"$run/dice.key")
fi
ctl() { "$build/florinctl" --timeout 30s "$@" --if-missing >/dev/null; }
ctl currency add PLAY 2
"$build/florinctl" provider show dice >/dev/null 2>&1 || ctl provider add dice --profile strict
ctl gateway add play-money
ctl key add dice provider --credential-file "$run/dice.key"

# Leaves the demo cluster whole, also after Ctrl-C.
trap restart EXIT
env -u FLORIN_OPERATOR_KEY FLORIN_PROVIDER_KEY="$(cat "$run/dice.key")" PORT="$port" \
    node api/clients/typescript/example/server.js
