# shellcheck shell=bash disable=SC2034
# For cluster tests in bash: a demo cluster of their own, in a folder of its own, removed at the end.
# Sourced from the repository's root with $1 = florind's path, $2 = florinctl's.

# The test starts again under a program that fails it if a node ends unasked.
[ -n "${EXPECTED_EXITS:-}" ] || exec tests/watch_nodes.py "$0" "$@"
may_exit() { echo "$1" >>"$EXPECTED_EXITS"; } # CODE

florind=${1:?usage: TEST FLORIND FLORINCTL}
florinctl=${2:?usage: TEST FLORIND FLORINCTL}
BUILD=$(cd "$(dirname "$florind")" && pwd)
FLORIN_RUN=$(mktemp -d "${TMPDIR:-/tmp}/florin-cluster.XXXXXX")
export BUILD FLORIN_RUN
unset FLORIN_ENDPOINTS FLORIN_KEY

fail() {
    echo "FAILED: $*" >&2
    exit 1
}

# Forty ports from FLORIN_BASE_PORT on are this test's alone, as long as it or a node of it lives.
# Others run beside it, and a port that nobody listens on may be that of a node about to start.
reserve_ports() {
    local folder=${TMPDIR:-/tmp}/florin-test-ports-$UID lock
    mkdir -p "$folder"
    for _ in {1..1000}; do
        FLORIN_BASE_PORT=$((10000 + RANDOM % 550 * 40))
        exec {lock}>"$folder/$FLORIN_BASE_PORT"
        if flock -n "$lock" && nobody_listens; then
            return 0
        fi
        exec {lock}>&-
    done
    fail "all ports are taken"
}
nobody_listens() { # such as a demo cluster, which knows nothing of this
    local i
    for i in {1..39}; do
        ! (exec 3<>"/dev/tcp/127.0.0.1/$((FLORIN_BASE_PORT + i))") 2>/dev/null || return 1
    done
}
reserve_ports
export FLORIN_BASE_PORT

expect() { # WHAT EXPECTED ACTUAL
    [ "$2" = "$3" ] || fail "$1: expected '$2', got '$3'"
}

up() { cluster-config/up.sh >"$FLORIN_RUN/up.out" 2>&1; }
down() { cluster-config/down.sh >"$FLORIN_RUN/down.out" 2>&1; }
up_or_die() { up || fail "up: $(cat "$FLORIN_RUN/up.out")"; }
down_or_die() { down || fail "down: $(cat "$FLORIN_RUN/down.out")"; }

node_pid() { cat "$FLORIN_RUN/node$1.pid"; }

endpoint() { # N: of demo.env, once sourced
    cut -d, -f"$1" <<<"$FLORIN_ENDPOINTS"
}

# An authority of the cluster's own in $FLORIN_RUN/pki, if there is none yet; the cluster has been up
# before.
have_authority() {
    [ -e "$FLORIN_RUN/pki/ca.crt" ] ||
        "$florinctl" pki init "$FLORIN_RUN/pki" "$(sed -n 's/^cluster_id = //p' "$FLORIN_RUN/node1.conf")" >/dev/null
}

# TLS between the nodes, from the next start on.
secure_links() {
    local n
    have_authority
    for n in 1 2 3; do
        "$florinctl" pki issue "$FLORIN_RUN/pki" $n 127.0.0.1 >/dev/null
        printf 'peer_certificate_file = pki/node-%d.crt\npeer_key_file = pki/node-%d.key\npeer_authority_file = pki/ca.crt\n' \
            $n $n >>"$FLORIN_RUN/node$n.conf"
    done
}

# HTTPS at each node, from the next start on.
serve_https() {
    local n
    have_authority
    "$florinctl" pki issue "$FLORIN_RUN/pki" api 127.0.0.1 localhost >/dev/null
    for n in 1 2 3; do
        printf 'https_listen = 127.0.0.1:%d\nhttps_certificate_file = pki/api.crt\nhttps_key_file = pki/api.key\n' \
            "$(https_port $n)" >>"$FLORIN_RUN/node$n.conf"
    done
}
https_port() { echo $((FLORIN_BASE_PORT + 20 + $1)); } # N

# The value of a member in a flat JSON answer; nothing when it is not there.
member() { # NAME <JSON
    tr -d '\n' | sed -n "s/.*\"$1\": *\"\{0,1\}\([^\",}]*\).*/\1/p"
}

# A cluster that failed is kept for a look.
cluster_end() {
    local rc=$?
    trap - EXIT
    if [ "$rc" = 0 ]; then
        cluster-config/down.sh >/dev/null && rm -rf "${FLORIN_RUN:?}"
    else
        cluster-config/down.sh >/dev/null
        echo "left for a look: $FLORIN_RUN" >&2
    fi
    exit "$rc"
}
trap cluster_end EXIT

wait_for() { # WHAT COMMAND...: a condition, with a bound that only a failure meets
    local what=$1 tries=600
    shift
    until "$@"; do
        tries=$((tries - 1))
        [ $tries -gt 0 ] || fail "not in time: $what"
        sleep 0.1
    done
}
