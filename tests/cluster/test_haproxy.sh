#!/bin/bash
# cluster-config/deploy/haproxy.cfg with the real HAProxy, one for each of three nodes: TLS, the client's own
# address behind it, what is refused, idle connections, a node killed and one restarted under load.
#
#   tests/cluster/test_haproxy.sh FLORIND FLORINCTL
set -euo pipefail
cd "$(dirname "$0")/../.."
PATH+=:/usr/sbin # for haproxy, when the user is not root
if ! command -v haproxy >/dev/null; then
    echo "skipped: haproxy is not installed (cluster-config/tools/deps.sh run haproxy)"
    exit 0
fi
. tests/cluster/lib.sh
dir=$FLORIN_RUN
up_or_die
. "$dir/demo.env"
plain_endpoints=$FLORIN_ENDPOINTS

proxies=()
proxies_end() {
    local rc=$?
    set +e
    [ ${#proxies[@]} = 0 ] || kill "${proxies[@]}" 2>/dev/null
    (exit "$rc") # what cluster_end goes by
    cluster_end
}
trap proxies_end EXIT

# --- certificates, and each node behind its own proxy ------------------------------------------

down_or_die
for n in 1 2 3; do
    echo "http_trusted_proxies = 127.0.0.1" >>"$dir/node$n.conf"
done
up_or_die

"$florinctl" pki init "$dir/pki" haproxy-test >/dev/null
"$florinctl" pki issue "$dir/pki" api 127.0.0.1 localhost >/dev/null
cat "$dir"/pki/api.{key,crt} >"$dir/pki/api.pem"
for n in 1 2 3; do
    "$florinctl" pki issue "$dir/pki" $n 127.0.0.1 >/dev/null
    cat "$dir"/pki/node-$n.{key,crt} >"$dir/pki/node-$n.pem"
done

base=$((FLORIN_BASE_PORT + 20))
api_port() { echo $((base + $1)); }   # the cluster, by the proxy of node N
node_port() { echo $((base + 3 + $1)); } # node N alone
florind_port() { sed -n "s/^http$1=//p" "$dir/ports"; }

proxy_config() { # N: the sample as node N has it
    local n=$1 m script
    script="s|/etc/haproxy/florin|$dir/pki|g; /^ *\(user\|group\) /d; s|log /dev/log|log stderr|
        s|bind 10.0.0.1:8443|bind 127.0.0.1:$(api_port "$n")|; s|bind 10.0.0.1:8444|bind 127.0.0.1:$(node_port "$n")|
        s|/node-1.pem|/node-$n.pem|; s|127.0.0.1:8081|127.0.0.1:$(florind_port "$n")|; /server node$n /d
        s|acl trusted src --|& 127.0.2.0/24|; /server own /s/maxconn 200/maxconn 40/" # the demo has few threads
    for m in 1 2 3; do
        script="$script; s|server node$m 10.0.0.$m:8444|server node$m 127.0.0.1:$(node_port "$m")|"
    done
    sed -e "$script" cluster-config/deploy/haproxy.cfg
}

! grep -E '^ *server .* ssl ' cluster-config/deploy/haproxy.cfg | grep -vE 'verifyhost (node-[0-9]) sni str\(\1\)' ||
    fail "a server's sni is not the name in its certificate"
for n in 1 2 3; do # -dW makes a warning an error
    proxy_config $n >"$dir/haproxy$n.cfg"
    haproxy -dW -c -f "$dir/haproxy$n.cfg" >"$dir/haproxy$n.log" 2>&1 || fail "$(cat "$dir/haproxy$n.log")"
    haproxy -db -f "$dir/haproxy$n.cfg" >"$dir/haproxy$n.log" 2>&1 &
    proxies+=($!)
done

# --- calls -------------------------------------------------------------------------------------

# As a client at 127.0.0.FROM: the status on standard output, the answer in $answer, its header in $head.
answer=$dir/answer
head=$dir/head
https() { # FROM PORT PATH [CURL'S ARGUMENTS]
    local from=$1 port=$2 path=$3
    shift 3
    curl -sS --noproxy '*' --cacert "$dir/pki/ca.crt" --interface "127.0.0.$from" --max-time 40 \
        -o "$answer" -D "$head" -w '%{http_code}' "https://127.0.0.1:$port$path" "$@" 2>"$dir/curl.err" || true
}
bearer() { echo "Authorization: Bearer $1"; }
bet_body() { echo '{"id":"'"$1"'","player":"alice","currency":"EUR","amount":"0.01"}'; }
https_bet() { # FROM PORT ID [...]
    local from=$1 port=$2 id=$3
    shift 3
    https "$from" "$port" /v1/bets -H "$(bearer "$FLORIN_PROVIDER_KEY")" -H 'Content-Type: application/json' \
        -d "$(bet_body "$id")" "$@"
}
answers() { [ "$(https 2 "$1" "$2")" = "$3" ]; } # PORT PATH STATUS

for n in 1 2 3; do
    wait_for "proxy $n answers for the cluster" answers "$(api_port $n)" /readyz 200
    wait_for "proxy $n answers for its node" answers "$(node_port $n)" /readyz 200
done
tls_endpoints() { # PORT OF N by function
    echo "https://127.0.0.1:$($1 1),https://127.0.0.1:$($1 2),https://127.0.0.1:$($1 3)"
}
export FLORIN_ENDPOINTS
FLORIN_ENDPOINTS=$(tls_endpoints api_port)

"$florinctl" bet ctl-1 alice EUR 1 --ca "$dir/pki/ca.crt" >/dev/null || fail "florinctl over https"
rc=0
said=$("$florinctl" bet ctl-2 alice EUR 1 --timeout 1s 2>&1) || rc=$?
expect "florinctl without the authority" 3 "$rc"
[[ $said == *"--ca FILE names it"* ]] || fail "florinctl does not say what is missing: $said"
FLORIN_CA=$dir/pki/ca.crt "$florinctl" backup "$dir/b.bak" >/dev/null || fail "a backup over https"

for version in -tls1 -tls1_1; do
    ! openssl s_client -connect "127.0.0.1:$(api_port 1)" $version -cipher DEFAULT@SECLEVEL=0 </dev/null >/dev/null 2>&1 ||
        fail "$version is let in"
done
openssl s_client -connect "127.0.0.1:$(api_port 1)" -tls1_2 </dev/null >/dev/null 2>&1 || fail "TLS 1.2 is refused"

# --- each node by itself -----------------------------------------------------------------------

export FLORIN_CA=$dir/pki/ca.crt
expect "metrics at the cluster's address" 403 "$(https 2 "$(api_port 1)" /metrics)"
expect "metrics without a key" 401 "$(https 2 "$(node_port 1)" /metrics)"
expect "metrics at the node's address" 200 "$(https 2 "$(node_port 1)" /metrics -H "$(bearer "$FLORIN_OPERATOR_KEY")")"
expect "the proxy's own metrics" 200 "$(https 2 "$(node_port 1)" /haproxy-metrics)"
for name in $(grep -ohE '\bhaproxy_[a-z_]+' cluster-config/deploy/monitoring/florin-alerts.yml | sort -u); do
    grep -q "^$name[{ ]" "$answer" || fail "an alert needs $name, which HAProxy lacks"
done
nodes=$("$florinctl" --endpoints "$(tls_endpoints node_port)" cluster status --json | sed -n 's/^ *"node": //p' | sort | tr -d '\n')
expect "each address is one node" "1,2,3," "$nodes"
doctor_passes() {
    "$florinctl" doctor --json --endpoints "$(tls_endpoints api_port),$(tls_endpoints node_port)" >"$dir/doctor.json" &&
        ! grep -qE '"severity": "unchecked"|"check": "proxy"' "$dir/doctor.json"
}
wait_for "the doctor reads everything through the proxies" doctor_passes
expect "certificates that the doctor has seen" 6 "$(grep -c '"certificate_end_seconds"' "$dir/doctor.json")"
"$florinctl" --endpoints "$(tls_endpoints node_port)" top --once >"$dir/top.out" || fail "top --once"
for column in commands/s commit_p99_ms match_index; do
    grep -q "$column" "$dir/top.out" || fail "top has no $column: $(cat "$dir/top.out")"
done
no_failures() {
    [ "$("$florinctl" --endpoints "$(tls_endpoints node_port)" --json top --once | grep -c '"5xx/s": 0')" = 3 ]
}
wait_for "top counts no check as a failure" no_failures
# Live: a terminal, two seconds of it, q; what was on the screen comes back.
(sleep 3 && printf q) | timeout 30 script -qec "'$florinctl' --endpoints '$(tls_endpoints node_port)' top" \
    "$dir/top.screen" >/dev/null || fail "top does not end with q"
[ "$(grep -c 'q ends' "$dir/top.screen")" -ge 2 ] || fail "top shows nothing: $(cat "$dir/top.screen")"
grep -q $'\033\[?1049l' "$dir/top.screen" || fail "top leaves its screen behind"
rc=0
"$florinctl" top </dev/null >/dev/null 2>&1 || rc=$?
expect "top without a terminal" 2 "$rc"

# --- the own node comes first ------------------------------------------------------------------

header() { tr -d '\r' <"$head" | sed -n "s/^$1: //Ip"; }
stay_on_host() { # LEADER: every proxy sends six bets in a row to its own node
    local i
    for i in $(seq 18); do
        [ "$(https_bet 2 "$(api_port $((i % 3 + 1)))" "direct-$1-$i")" = 200 ] &&
            [ "$(header florin-node) $(header florin-leader)" = "$((i % 3 + 1)) $1" ] || return 1
    done
}
for n in 3 2; do
    wait_for "node $n leads" "$florinctl" cluster transfer $n >/dev/null
    wait_for "bets stay on their host" stay_on_host $n
done

# Each upload stalls after the part that the proxy buffers, and so keeps a connection to its node.
NODE_EXTRA_CA_CERTS=$dir/pki/ca.crt node -e '
    const [port, key, body] = process.argv.slice(1);
    const post = (length) => https.request({ port, host: "127.0.0.1", path: "/v1/bets", method: "POST", agent: false,
        headers: { authorization: `Bearer ${key}`, "content-type": "application/json", "content-length": length } });
    (async () => {
        for (let i = 0; i < 20; i++) {
            for (let k = 0; k < 8; k++) post(40000).on("error", () => {}).write(" ".repeat(20000));
            const [response] = await events.once(post(body.length).end(body), "response");
            if (response.resume().statusCode === 200 && response.headers["florin-node"] !== "1") process.exit(0);
        }
        process.exit(1);
    })()' "$(api_port 1)" "$FLORIN_PROVIDER_KEY" "$(bet_body spilled)" || fail "bets do not spill over from a full node"

# The proxy may still prefer its dead node when the bet arrives.
wait_for "node 2 leads" "$florinctl" cluster transfer 2 >/dev/null
wait_for "bets stay on their host again" stay_on_host 2
kill -9 "$(node_pid 2)"
status=$(https_bet 2 "$(api_port 2)" after-leader -H 'Florin-Timeout-Ms: 30000')
[[ $status == 200 || $status == 504 ]] || fail "a bet does not wait out the election: $status $(cat "$answer")"
https 2 "$(node_port 2)" /healthz >/dev/null
expect "the dead node's proxy" 200 "$(https 2 "$(node_port 2)" /haproxy-metrics)"
grep -qx 'haproxy_backend_retry_warnings_total{proxy="this_node"} 0' "$answer" || fail "a proxy waits for its dead node"
up_or_die

# --- who the client is -------------------------------------------------------------------------

operator() { # PATH BODY
    [ "$(https 2 "$(api_port 1)" "$1" -X PATCH -H "$(bearer "$FLORIN_OPERATOR_KEY")" -H 'Content-Type: application/json' -d "$2")" = 200 ] ||
        fail "PATCH $1: $(cat "$answer")"
}
each_node_gives() { # STATUS to the client at 127.0.0.6, once that node has applied the list
    local n
    for n in 1 2 3; do
        wait_for "node $n responds with $1" eval "[ \"\$(https_bet 6 $(node_port $n) probe-$1-$n)\" = $1 ]"
    done
}
operator /v1/providers/demo '{"ip_allow":["127.0.0.5"]}'
each_node_gives 403
for n in 1 2 3; do
    wait_for "the client in the list is let in" eval "[ \"\$(https_bet 5 $(api_port $n) from-5-$n)\" = 200 ]"
    expect "another client" 403 "$(https_bet 6 "$(api_port $n)" from-6-$n)"
    expect "another client that lies" 403 "$(https_bet 6 "$(api_port $n)" from-6-$n -H 'X-Forwarded-For: 127.0.0.5')"
    expect "one that lies at a node's address" 403 "$(https_bet 6 "$(node_port $n)" from-6-$n -H 'X-Forwarded-For: 127.0.0.5')"
done
kill -STOP "$(node_pid 3)"
wait_for "a proxy leaves its frozen node" eval "[ \"\$(https_bet 5 $(api_port 3) around-5 --max-time 2)\" = 200 ]"
expect "a client that lies, through two proxies" 403 "$(https_bet 6 "$(api_port 3)" around-6 -H 'X-Forwarded-For: 127.0.0.5')"
kill -CONT "$(node_pid 3)"
operator /v1/providers/demo '{"clear":["ip_allow"]}'
each_node_gives 200

expect "a bet with an id" 200 "$(https_bet 2 "$(api_port 1)" named -H 'Florin-Request-Id: my-request-7')"
grep -qi '^florin-request-id: my-request-7' "$head" || fail "the request's id is lost: $(cat "$head")"
expect "a bet without one" 200 "$(https_bet 2 "$(api_port 1)" unnamed)"
grep -qiE '^florin-request-id: [0-9a-f-]{36}' "$head" || fail "the proxy gives no id: $(cat "$head")"

# --- a node's own 502 --------------------------------------------------------------------------

# The provider's address is node 1, which does not know the path.
"$florinctl" provider add lost --dialect beexar --secret not-a-secret --casino-id c \
    --launch-url "http://127.0.0.1:$(florind_port 1)" >/dev/null
for port in "$(api_port 1)" "$(node_port 1)"; do
    expect "a launch that the provider refuses" 502 "$(https 2 "$port" /v1/launches -H "$(bearer "$FLORIN_PLATFORM_KEY")" \
        -H 'Content-Type: application/json' -d '{"provider":"lost","game":"g","demo":true}')"
done

# --- clients that half-close, and downloads ----------------------------------------------------

half_closed() { # PORT 'METHOD PATH' KEY [BODY]: the response's status
    local body=${4:-}
    printf '%s HTTP/1.1\r\nHost: x\r\n%s\r\nConnection: close\r\nContent-Type: application/json\r\nContent-Length: %d\r\n\r\n%s' \
        "$2" "$(bearer "$3")" ${#body} "$body" |
        NODE_EXTRA_CA_CERTS=$dir/pki/ca.crt node -e '
            const request = fs.readFileSync(0);
            tls.connect(process.argv[1], "127.0.0.1").end(request).pipe(process.stdout)' "$1" |
        sed -n '1s/^HTTP[^ ]* \([0-9]*\).*/\1/p'
}
download='/v1/reports/trial-balance?format=csv'
for port in "$(api_port 1)" "$(node_port 1)"; do
    for i in 1 2 3; do
        expect "a bet whose client half-closes" 200 \
            "$(half_closed "$port" 'POST /v1/bets' "$FLORIN_PROVIDER_KEY" "$(bet_body "half-$port-$i")")"
    done
    expect "a download whose client half-closes" 200 "$(half_closed "$port" "GET $download" "$FLORIN_OPERATOR_KEY")"
done
for version in --http1.1 --http2; do
    expect "a download with $version" 200 "$(https 2 "$(api_port 1)" "$download" $version -H "$(bearer "$FLORIN_OPERATOR_KEY")")"
    grep -q '^EUR,players,' "$answer" || fail "the download is incomplete: $(cat "$answer" "$dir/curl.err")"
done

# --- many idle connections from one address ----------------------------------------------------

# A connection that has sent nothing holds its place for 35 s. HAProxy accepts connections in order.
flood() { # ADDRESS: opens 1,050 connections, and waits until a client at another address is served
    NODE_EXTRA_CA_CERTS=$dir/pki/ca.crt node -e '
        const [port, localAddress] = process.argv.slice(1);
        (async () => {
            for (let i = 0; i < 1050; i++) {
                await new Promise((done) => net.connect({ port, host: "127.0.0.1", localAddress }, done).on("error", done));
            }
            await events.once(https.get({ port, host: "127.0.0.1", path: "/healthz" }), "response");
            process.exit(0);
        })()' "$(api_port 1)" "$1" || fail "another address is not served while one floods"
}
denied() {
    https 2 "$(node_port 1)" /haproxy-metrics >/dev/null
    sed -n 's/^haproxy_frontend_denied_connections_total{proxy="cluster"} //p' "$answer"
}
flood 127.0.2.1
expect "refused connections of a trusted address" 0 "$(denied)"
flood 127.0.3.1
excess=$(denied) # HAProxy's threads may each accept the last one
((excess > 0 && excess <= 50)) || fail "$excess of 1,050 connections were refused"

# --- many idle connections from many addresses -------------------------------------------------

NODE_EXTRA_CA_CERTS=$dir/pki/ca.crt node -e '
    const port = process.argv[1];
    (async () => {
        let closed = 0;
        for (let i = 0; i < 3200; i++) {
            const socket = net.connect({ port, host: "127.0.0.1", localAddress: `127.0.1.${1 + (i % 20)}` });
            await events.once(socket.on("close", () => closed++).resume(), "connect");
        }
        const [response] = await events.once(https.get({ port, host: "127.0.0.1", path: "/readyz" }), "response");
        process.exit(response.statusCode === 200 && closed === 0 ? 0 : 1);
    })()' "$(api_port 2)" || fail "a newcomer is not served beside 3,200 idle connections"

# --- a reload ----------------------------------------------------------------------------------

# A reload starts another HAProxy, and stops the old one softly. A request that is on its way on a
# kept connection then still reaches the old one.
proxy_config 1 | sed "s|:$(api_port 1) |:$((base + 7)) |; s|bind 127.0.0.1:$(node_port 1)|bind 127.0.0.1:$((base + 8))|" >"$dir/reloaded.cfg"
haproxy -db -f "$dir/reloaded.cfg" >"$dir/reloaded.log" 2>&1 &
proxies+=($!)
wait_for "the proxy answers" answers $((base + 7)) /readyz 200
NODE_EXTRA_CA_CERTS=$dir/pki/ca.crt node -e '
    const [port, pid] = process.argv.slice(1).map(Number);
    const agent = new https.Agent({ keepAlive: true });
    const get = async (options) => {
        const [response] = await events.once(https.get({ port, host: "127.0.0.1", path: "/healthz", ...options }), "response");
        await events.once(response.resume(), "end");
        return response;
    };
    (async () => {
        await get({ agent });
        process.kill(pid, "SIGUSR1");
        while (await get({ agent: false }).catch(() => false)); // until it has stopped listening
        const { statusCode, headers } = await get({ agent });
        process.exit(statusCode === 200 && headers.connection === "close" ? 0 : 1);
    })()' $((base + 7)) $! || fail "a reload breaks a kept connection"

# --- nodes that end under load -----------------------------------------------------------------

load() { # NAME COUNT: bets one by one, each until it is acknowledged; every status in NAME.log
    local i status
    for ((i = 1; i <= $2; i++)); do
        while :; do
            status=$(curl -s --noproxy '*' --cacert "$dir/pki/ca.crt" --max-time 40 -o /dev/null -w '%{http_code}' \
                "https://127.0.0.1:$(api_port $((i % 3 + 1)))/v1/bets" -H "$(bearer "$FLORIN_PROVIDER_KEY")" \
                -H 'Content-Type: application/json' -d "$(bet_body "$1-$i")" || true)
            echo "$status" >>"$dir/$1.log"
            [ "$status" != 200 ] || break
        done
    done
}
loaded() { [ "$(cat "$dir"/load-?.log 2>/dev/null | wc -l)" -ge "$1" ]; } # ANSWERS so far

per_client=60
clients=()
for c in 1 2 3 4; do
    load load-$c $per_client &
    clients+=($!)
done
wait_for "the load runs" loaded 20
kill -9 "$(node_pid 2)"
wait_for "the load runs on without node 2" loaded 80
up_or_die
wait_for "the load runs on with it" loaded 120
pid=$(node_pid 3)
kill "$pid" # in order, as for an upgrade
wait_for "node 3 has stopped" eval "! kill -0 $pid 2>/dev/null"
wait_for "the load runs on without node 3" loaded 180
up_or_die
wait "${clients[@]}"
statuses=$(cat "$dir"/load-?.log | sort | uniq -c | awk '{printf "%s%s x %s", (NR > 1 ? ", " : ""), $2, $1}')
[ "$(cat "$dir"/load-?.log | grep -vc '^\(200\|503\|504\)$')" = 0 ] || fail "a client's error: $statuses"

FLORIN_ENDPOINTS=$plain_endpoints
"$florinctl" ledger --verify >/dev/null || fail "the ledger does not verify"
found=$("$florinctl" ledger --limit 1000 --json | grep -c '"id": "load-[1-4]-[0-9]*"')
expect "each bet once" $((4 * per_client)) "$found"

# --- a 503 is not repeated at the same node ----------------------------------------------------

metrics_of_1() { curl -fsS --noproxy '*' --oauth2-bearer "$FLORIN_OPERATOR_KEY" "http://127.0.0.1:$(florind_port 1)/metrics"; }
refusals() {
    metrics_of_1 | awk '/^florin_http_requests_total.*"\/v1\/bets".*"503"/ { n = $2 } END { print n + 0 }'
}
leaderless() { grep -qx 'florin_leader_known 0' <<<"$(metrics_of_1)"; }
wait_for "node 1 leads" "$florinctl" cluster transfer 1 >/dev/null
kill -9 "$(node_pid 2)" "$(node_pid 3)"
wait_for "node 1 is not ready" answers "$(node_port 1)" /readyz 503
# Until it steps down, an unready leader still logs a bet, and responds with 504.
wait_for "node 1 has no leader" leaderless
before=$(refusals)
expect "a bet without a leader" 503 "$(https_bet 2 "$(node_port 1)" refused -H 'Florin-Timeout-Ms: 200')"
wait_for "node 1 has counted it" eval "[ \$(refusals) -gt $before ]"
expect "node 1 is asked once" $((before + 1)) "$(refusals)"
none_passes() { answers "$(node_port 1)" /haproxy-metrics 200 && ! grep -qE '"nodes",server="(own|node.)",state="(UP|DRAIN)"} 1' "$answer"; }
wait_for "no node passes its check" none_passes
expect "a request while no node is ready" "200 1" "$(https 2 "$(api_port 1)" /healthz) $(header florin-node)"
"$florinctl" doctor --endpoints "https://127.0.0.1:$(node_port 1)" >"$dir/doctor.out" && fail "the doctor finds nothing"
grep -q "the proxy at .* reaches 0 of the 2 hosts" "$dir/doctor.out" || fail "$(cat "$dir/doctor.out")"
echo "haproxy: all as it should be; under load: $statuses"
