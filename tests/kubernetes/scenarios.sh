#!/bin/bash
# Runs the commands of docs/operating/kubernetes.md on two shards, under a stream of bets. After each
# scenario the ledgers must hold exactly the acknowledged bets. It needs the cluster of run.sh.
#
#   tests/kubernetes/scenarios.sh [SCENARIO...]
set -euo pipefail
root=$(realpath "$(dirname "$0")/../..")
# shellcheck source=tests/kubernetes/lib.sh
. "$root/tests/kubernetes/lib.sh"
# shellcheck source=tests/docs/manual.sh
. "$root/tests/docs/manual.sh"
provider=(python3 "$root/tests/kubernetes/provider.py")
nodes=(florin-{home,eu}-{0,1,2})

guide() { # NAME [LINES]
    local commands
    commands=$(manual_block 'operating/kubernetes' "sh kubernetes $1" | grep . | sed -n "${2:-}p")
    bash -euxc "$commands"
}
ctl() { ./florin-kube.sh ctl "$@" --timeout 2min; }
expect() { [ "$2" = "$3" ] || die "$1: expected $2, got $3"; }
refused() { # MESSAGE COMMAND...
    ! "${@:2}" &>refusal || die "not refused: ${*:2}"
    grep -- "$1" refusal || die "expected \"$1\", got: $(<refusal)"
}
# Runs florin-kube.sh up to the first call of kubectl that matches.
interrupt_at() ( # PATTERN ARGUMENT...
    # shellcheck disable=SC2317 # the script calls it
    kubectl() { if [[ $* =~ $STOP_AT ]]; then echo "cut off" >&2 && false; else command kubectl "$@"; fi; }
    export -f kubectl
    STOP_AT=$1 refused 'cut off' ./florin-kube.sh "${@:2}"
)
leader() { ctl --json cluster status --shard home | jq -er ".[] | select(.state == \"leader\") | $1"; }
voters() { wait_for "a leader" leader .node && leader '[.members[] | select(.role == "voter")] | length'; }
node_id() { kubectl exec "$1" -- cat id; }
pod_field() { kubectl get pod "$1" -o "jsonpath={$2}"; }
waits_empty() { kubectl logs "$1" | tail -n 1 | grep 'this volume is empty'; }
unschedulable() { kubectl get pods -o 'jsonpath={..conditions[*].message}' | grep "match pod anti-affinity"; }
all_ready() { wait_for "every node" kubectl wait --for condition=Ready "${nodes[@]/#/pod/}"; }
monitor_key() { kubectl get secret florin-monitor -o json | jq -r '.data["monitor.key"] | @base64d'; }
metric() { curl -fsSk --oauth2-bearer "$(monitor_key)" "https://$(pod_field "$1" .status.podIP):8443/metrics" | sed -n "s/^$2 //p"; }
service() { kubectl get service florin -o 'jsonpath={.spec.clusterIP}'; }

is_new() { local uid && uid=$(pod_field "$1" .metadata.uid) && [ "$uid" != "$2" ]; }
# kubectl's own wait can hang when the pod comes back at once.
delete_pod() {
    local old
    old=$(pod_field "$1" .metadata.uid)
    kubectl delete pod "$1" --wait=false
    wait_for "a new $1" is_new "$1" "$old"
}

lose_volumes() { # POD...
    local pod
    kubectl delete "${@/#/pvc/data-}" --wait=false
    for pod; do delete_pod "$pod"; done
    for pod; do wait_for "$pod to wait" waits_empty "$pod"; done
}

has_bets() { [ "$(wc -l <acknowledged)" -ge "$1" ]; }
more_bets() { wait_for "more bets" has_bets $(($(wc -l <acknowledged) + 6)); }

booked() {
    local shard
    for shard in home eu; do ctl export --shard $shard --format jsonl; done |
        jq -r 'select(.id // "" | startswith("stream-")) | "\(.id) \(.player)"' | sort
}

under_bets() { # SCENARIO
    rm -f stop
    "${provider[@]}" bet "$(service)" &
    stream=$!
    more_bets
    "scenario_$1"
    all_ready
    more_bets
    touch stop
    wait $stream
    booked | diff - <(sort acknowledged) || die "the ledgers differ from the acknowledged bets"
    guide install 4 # a retry
    ctl balance alice | diff - wallet
    ctl ledger --verify
}

check_chart() {
    local render=(helm template florin ./chart -f my.yaml)
    manual_block 'operating/kubernetes#install' 'yaml' >my.yaml
    helm lint --strict ./chart -f my.yaml
    "${render[@]}" --set shards.home=5 | kubectl create --dry-run=server --warnings-as-errors -f -
    "${render[@]}" --set tls.issuerRef.name=ca,monitoring.enabled=true >rendered
    "${render[@]}" --set tls.issuerRef.name=ca,secret=sso -s templates/nodes.yaml | kubectl create --dry-run=server -f -
    expect certificates 17 "$(grep -c '^kind: Certificate' rendered)"
    grep -F florin://florin-home/node/16 rendered
    grep 'alert: FlorinNoLeader' rendered
    "${render[@]}" --set 'monitoring.enabled=true,monitoring.rules=groups: [own]' | grep -F 'groups: [own]'
    # A rollback replaces node.sh in running pods, so only their command may depend on it.
    expect "uses of node.sh" 1 "$("${render[@]}" -s templates/nodes.yaml | grep -c /node.sh)"
    "${render[@]}" --set tools=null -s templates/tools.yaml | grep 'memory: 32Mi'
    # A name that the chart, `env` and a client's `env` all set appears once in each container.
    "${render[@]}" --set archiver.enabled=true --set-json 'env=[{"name":"TMPDIR","value":"/all"}]' \
        --set-json 'archiver.env=[{"name":"TMPDIR","value":"/own"}]' >rendered
    expect "values of TMPDIR" '/all /all /own' "$(grep TMPDIR rendered | grep -o '/[a-z/]*' | sort | xargs)"
    refused minimum "${render[@]}" --set shards.home=2
    refused bootstrap "${render[@]}" --set bootstrap=true
    refused member "${render[@]}" --set config.member=9
    refused http_threads "${render[@]}" --set-json 'config.http_threads=[1.5]'
    refused names "${render[@]}" --set 'tls.names={10.0.0.1}'
    refused 'set image' helm template florin ./chart
    refused '18 characters' helm template a-name-that-is-too-long ./chart -f my.yaml
}

# Gives alice debt, a bonus and a correction that waits for approval.
fill_wallet() {
    local ann
    ctl bonus grant welcome alice EUR 20 --wagering 5 --days 7
    ctl chargeback add dispute-1 alice EUR bank trial-1
    ann=$(ctl --json key add ann platform --preset finance --allowance EUR:100 | jq -r .credential)
    FLORIN_KEY=$ann refused approval ctl correction add ticket-1 alice EUR 500 --reason "Lost jackpot"
    ctl balance alice | tee wallet
}

install() {
    local shard
    check_chart
    age-keygen -o archive-identity.txt
    kubectl create secret generic crm --from-literal "secret=whsec_$(openssl rand -base64 32)"
    "${provider[@]}" receive 10.88.0.1 >webhooks &
    cat >my.yaml <<END
image: localhost/florin:1
shards: {home: 3}
resources: {requests: {cpu: 10m, memory: 10Mi}}
config: {http_threads: 64, segment_bytes: 4MiB, election_timeout: 2s, raft_trailing: 1000000, reports: yes}
archiver: {enabled: true, args: [--base-every, auto, --recipient, $(age-keygen -y archive-identity.txt)]}
publishers:
  crm:
    secret: crm
    args: [--webhook, "http://10.88.0.1:8000", --secret-file, /etc/florin/extra/secret, --type, "player.*"]
END
    # The first attempt asks for three hosts, and an upgrade must correct that.
    guide install 1
    echo 'antiAffinity: ""' >>my.yaml
    wait_for "anti-affinity" unschedulable
    guide upgrade
    interrupt_at 'home-2 .* format' found
    refused 'formatted for 3 nodes' kubectl exec florin-home-0 -- bash /etc/florin/chart/node.sh format 5
    guide install '2,$'
    ctl balance alice | grep -F 97.50
    fill_wallet
    sed -i 's/home: 3/&, eu: 3/' my.yaml
    helm upgrade florin ./chart -f my.yaml
    interrupt_at 'eu-2 .* start' found
    wait_for "a leader of eu" curl -fsSk "https://$(pod_field florin-eu-0 .status.podIP):8443/readyz"
    refused 'timed out' kubectl wait --for condition=Ready --timeout 7s pod/florin-eu-0
    refused 'volume was kept' ./florin-kube.sh replace florin-home-0 --discard
    ./florin-kube.sh found
    for shard in home eu; do
        ctl player add $shard-player EUR --shard $shard
        ctl deposit $shard-1 $shard-player EUR 1000 bank
    done
    wait_for "a webhook" grep eu-player webhooks
    touch acknowledged
}

scenario_upgrade() {
    local pod
    wait_for "a leader" leader .node
    delete_pod "$(leader '.endpoint | capture("//(?<pod>[^.]+)").pod')"
    more_bets
    sed -i s/florin:1/florin:2/ my.yaml
    guide upgrade
    for pod in "${nodes[@]}" florin-{archive-log,publish-crm}-0; do
        expect "the image of $pod" localhost/florin:2 "$(pod_field "$pod" '.spec.containers[0].image')"
    done
}

scenario_replace() {
    local old pod
    old=$(node_id florin-home-1)
    lose_volumes florin-home-1
    for pod in florin-home-{0,2}; do refused 'volume was kept' ./florin-kube.sh replace "$pod" --discard; done
    refused 'florin-home-0 still runs' ./florin-kube.sh recover florin-home-2 --yes
    refused 'disruption budget' kubectl create --raw /api/v1/namespaces/default/pods/florin-home-0/eviction \
        -f - <<<'{"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": "florin-home-0"}}'
    guide replace
    ./florin-kube.sh replace florin-home-1 # a repetition changes nothing
    [ "$(node_id florin-home-1)" -gt "$old" ] || die "the id was used again"
    expect voters 3 "$(voters)"
}

scenario_resize() {
    interrupt_at 'home-3 .* join' add florin-home-3
    refused 'shard home has 4 nodes' helm upgrade florin ./chart -f my.yaml
    guide resize '1p;1' # twice
    expect voters 4 "$(voters)"
    interrupt_at 'delete pvc' remove florin-home-3
    guide resize '2p;2'
    expect voters 3 "$(voters)"
    refused 'at least three' ./florin-kube.sh remove florin-home-2
    refused 'only 3 pods' ./florin-kube.sh remove florin-home-4
    refused 'no such shard' ./florin-kube.sh add florin-asia-3
}

scenario_quorum() {
    local pod volume
    # Without pod 1, every acknowledged bet needs pod 0, so that the recovery may lose none.
    lose_volumes florin-home-1
    more_bets
    volume=$WORK/volumes/$(kubectl get pvc data-florin-home-0 -o 'jsonpath={.spec.volumeName}')
    mv "$volume" "$volume.away"
    delete_pod florin-home-0
    lose_volumes florin-home-2

    refused 'has been founded' ./florin-kube.sh found
    FLORIN_WAIT_S=5 refused 'a leader of shard home' ./florin-kube.sh replace florin-home-0 --discard
    kubectl get configmap florin-home-founded -o json >marker
    kubectl delete -f marker
    FLORIN_WAIT_S=5 refused 'the pod florin-home-0' ./florin-kube.sh found
    mv "$volume.away" "$volume"
    refused 'florin-home-0 is not empty' ./florin-kube.sh found
    kubectl create -f marker
    for pod in florin-home-{1,2}; do
        waits_empty "$pod"
        expect "the files of $pod" "" "$(kubectl exec "$pod" -- ls)"
    done

    guide recover
    ctl shard repair
    ctl cluster open --resend
    ctl cluster open
    expect voters 3 "$(voters)"
}

drain() { kubectl drain node1 --pod-selector cluster=florin-home --delete-emptydir-data --timeout 15s; }
home_pods() { kubectl get pods -l cluster=florin-home -o 'jsonpath={.items[*].metadata.uid}' | tr ' ' '\n'; }

scenario_drain() {
    local old new before
    # Pod 1 becomes a member that serves reads and cannot vote, as in the middle of a replacement.
    old=$(node_id florin-home-1)
    lose_volumes florin-home-1
    wait_for "a leader" leader .node
    new=$(leader '.highest_member_id + 1')
    kubectl exec florin-home-1 -- bash /etc/florin/chart/node.sh join "$new"
    ctl cluster remove "$old" --shard home
    ctl cluster add "$new" florin-home-1.florin-nodes:7001 --shard home
    wait_for "the new member" curl -fsSk "https://$(pod_field florin-home-1 .status.podIP):8443/readyz"
    refused 'timed out' kubectl wait --for condition=Ready --timeout 10s pod/florin-home-1
    refused 'disruption budget' kubectl drain node1 --delete-emptydir-data --timeout 7s \
        --pod-selector 'statefulset.kubernetes.io/pod-name in (florin-home-0, florin-home-2)'
    more_bets
    kubectl uncordon node1
    ./florin-kube.sh replace florin-home-1
    all_ready

    # The cluster's only host is cordoned, so the first pod that goes cannot come back.
    before=$(home_pods)
    refused 'disruption budget' drain
    more_bets
    expect "pods that the drain left" 2 "$(home_pods | grep -cxF "$before")"
    kubectl uncordon node1
}

restarts() { pod_field "$1" '.status.containerStatuses[0].restartCount'; }
has_restarted() { [ "$(restarts "$1")" -gt 0 ]; }
failure_of() { pod_field "$1" '.status.containerStatuses[0].lastState.terminated.message' | grep "$2"; }

# A ledger of its own, as Argo CD installs it: a subchart that is rendered and applied.
scenario_unreleased() (
    local pod old
    local -x FLORIN_RELEASE=wallet
    apply() { helm template a-parent-with-a-long-name parent "$@" | kubectl apply --warnings-as-errors -f -; }
    mkdir -p parent/charts
    cp -r chart parent/charts/florin
    echo '{apiVersion: v2, name: parent, version: 1.0.0,
           dependencies: [{name: florin, version: "*", condition: florin.enabled}]}' >parent/Chart.yaml
    cat >parent/values.yaml <<END
florin:
  enabled: true
  fullnameOverride: wallet
  image: localhost/florin:1
  antiAffinity: ""
  resources: {requests: {cpu: 10m, memory: 10Mi}}
  tools: {resources: {requests: {cpu: 11m}}}
  config: {http_threads: 64, segment_bytes: 4MiB, election_timeout: 2s}
  watchdogSeconds: 30
  serviceAccount: {create: true}
  podAnnotations: {team: payments}
  priorityClassName: ledger
  env: [{name: TEAM, value: payments}]
END
    kubectl create priorityclass ledger --value 1000
    apply
    ./florin-kube.sh found
    ./florin-kube.sh trial
    for pod in wallet-home-0 "$(kubectl get pods -o name | sed -n 's|pod/\(wallet-tools\)|\1|p')"; do
        expect "the values of $pod" "wallet ledger payments payments" \
            "$(pod_field "$pod" ".spec['serviceAccountName', 'priorityClassName']} {.metadata.annotations.team} {..env[-1].value")"
    done
    expect "the CPU of $pod" 11m "$(pod_field "$pod" '.spec.containers[0].resources.requests.cpu')"

    echo junk >junk.bak
    refused 'No data was changed' ./florin-kube.sh restore junk.bak --yes
    refused 'no option --dril' ./florin-kube.sh restore junk.bak --yes --dril
    for pod in wallet-home-{0,1,2}; do
        expect "the state of $pod" started "$(kubectl exec "$pod" -- bash /etc/florin/chart/node.sh state)"
    done

    apply --set florin.config.http_treads=64
    refused 'unknown key.*http_treads' ./florin-kube.sh restart
    delete_pod wallet-home-1
    wait_for "a visible failure" failure_of wallet-home-1 http_treads
    apply
    refused 'no Helm release' ./florin-kube.sh upgrade -f my.yaml
    old=$(pod_field wallet-home-0 .metadata.uid)
    ./florin-kube.sh restart
    is_new wallet-home-0 "$old"

    refused 'set the value shards.home to 4' ./florin-kube.sh add wallet-home-3
    apply --set florin.shards.home=4
    ./florin-kube.sh add wallet-home-3
    expect voters 4 "$(voters)"
    ./florin-kube.sh remove wallet-home-3 | grep 'shards.home to 3'
    apply
    expect voters 3 "$(voters)"

    # Pod 0 is held, pod 1 hangs, and pod 2 has no quorum. Only pod 1 may be restarted.
    ./florin-kube.sh hold wallet-home-0
    # shellcheck disable=SC2016 # for the shell in the pod
    kubectl exec wallet-home-1 -- bash -c 'for p in /proc/[0-9]*; do [ "$(<$p/comm)" != florind ] || kill -STOP ${p#/proc/}; done; true'
    wait_for "the restart of the hung node" has_restarted wallet-home-1
    expect "other restarts" "0 0" "$(restarts wallet-home-0) $(restarts wallet-home-2)"
    ctl bet bet-1 alice EUR 2.50

    # A restore over running nodes, which book a bet after the source was checked.
    ./florin-kube.sh resume wallet-home-0
    ctl backup new.bak
    kubectl exec deploy/wallet-tools -- cat new.bak >wallet.bak
    (
        # shellcheck disable=SC2317 # the script calls it
        kubectl() {
            [[ $* != *'home-0 '*' hold' ]] || ./florin-kube.sh ctl bet late alice EUR 1 --timeout 2min
            command kubectl "$@"
        }
        export -f kubectl
        ./florin-kube.sh restore wallet.bak --yes | tee restored
    )
    grep -F 96.50 restored
    ctl balance alice | grep -F 97.50
    helm template a-parent-with-a-long-name parent | kubectl delete --wait=false -f -
)

has_no_claim() { [[ $(kubectl get pvc -o name) != *florin-* ]]; }

# A ledger of its own, which the previous release founds, is upgraded under bets.
scenario_previous() (
    local pod player stream began old=${PREVIOUS:?}/cluster-config/deploy/kubernetes
    scrape() { curl -sSk "https://$(pod_field "$1" .status.podIP):8443/metrics" -w '%{http_code}' "${@:2}" | tail -c 300; }
    mkdir previous && cd previous
    cp -r ../{chart,florin-kube.sh} .
    cat >my.yaml <<END
image: localhost/florin:previous
antiAffinity: ""
resources: {requests: {cpu: 10m, memory: 10Mi}}
config: {http_threads: 64, segment_bytes: 4MiB, election_timeout: 2s}
archiver: {enabled: true}
END
    helm install florin "$old/chart" -f my.yaml
    "$old/florin-kube.sh" found
    "$old/florin-kube.sh" trial
    for player in home-player eu-player; do
        ctl player add $player EUR
        ctl deposit $player $player EUR 1000 bank
    done
    touch acknowledged
    "${provider[@]}" bet "$(service)" &
    stream=$!
    more_bets
    scrape florin-home-0 --oauth2-bearer "$(monitor_key)" | grep '200$'

    sed -i s/florin:previous/florin:1/ my.yaml
    guide upgrade
    wait_for "every node" kubectl wait --for condition=Ready pod/florin-home-{0,1,2}
    ctl cluster upgrade --yes
    began=$(date +%s)
    more_bets
    for pod in florin-home-{0,1,2}; do
        scrape "$pod" | grep -F 'florinctl key add prometheus'
        scrape "$pod" --oauth2-bearer "$(monitor_key)" | grep '200$'
    done
    helm template florin ./chart -f my.yaml --set monitoring.enabled=true | grep -F '{name: florin-monitor, key: monitor.key}'
    wait_for "the archive" archived_after home "$began"
    touch stop
    wait $stream
    ctl export --format jsonl | jq -r 'select(.id // "" | startswith("stream-")) | "\(.id) \(.player)"' | sort |
        diff - <(sort acknowledged) || die "the ledger differs from the acknowledged bets"

    helm uninstall florin --wait
    kubectl delete pvc -l app.kubernetes.io/instance=florin --wait=false
    kubectl delete configmap/florin-home-founded secret/florin-{keys,monitor,home-tls}
    wait_for "the volumes to go" has_no_claim
)

archived_after() { # SHARD TIME
    local pod
    for pod in "florin-$1"-{0,1,2}; do metric "$pod" florin_archive_timestamp_seconds; done |
        awk -v time="$2" '$1 > time + 1 { found = 1 } END { exit !found }'
}

scenario_restore() {
    local shard now
    guide backup
    sort acknowledged >archived
    now=$(date +%s)
    for shard in home eu; do wait_for "the archive of $shard" archived_after $shard "$now"; done
    lose_volumes "${nodes[@]}"
    # As in a new Kubernetes cluster, only the archive and the local secrets are left.
    kubectl delete secret/florin-{keys,home-tls,eu-tls} configmap/florin-{home,eu}-founded
    refused 'another ledger' ./florin-kube.sh found
    refused 'Confirm with --yes' ./florin-kube.sh restore .
    interrupt_at 'rm -rf restore' restore home.bak --yes
    interrupt_at 'exec -i' found
    expect "the files of florin-home-0" "" "$(kubectl exec florin-home-0 -- ls)"
    refused 'No data was changed' ./florin-kube.sh restore home.bak --yes
    guide restore 1
    interrupt_at 'home-1 .*node.sh restore' restore copy --identity archive-identity.txt --yes
    guide restore 2
    ctl cluster status | grep lost_tail_from
    lose_volumes florin-eu-{0,1,2}
    kubectl delete configmap florin-eu-founded
    refused 'already has a shard eu' ./florin-kube.sh found
    for shard in eu home; do # the second over running nodes
        ./florin-kube.sh restore copy --identity=archive-identity.txt --shard $shard --verify-later --yes
    done
    refused 'has been founded' ./florin-kube.sh found
    expect "archived bets that are lost" "" "$(booked | comm -13 - archived)"
    ctl cluster open --resend
    # The lost tail, with an overlap.
    tail -n "+$(($(wc -l <archived) - 4))" acknowledged | timeout 600 "${provider[@]}" resend "$(service)"
    ctl cluster open
}

serves_renewed() { # POD PEER_CERTIFICATE_END
    local served issued
    served=$(openssl s_client -connect "$(pod_field "$1" .status.podIP):8443" </dev/null | openssl x509)
    issued=$(kubectl get secret "${1%-*}-tls" -o 'jsonpath={.data.tls\.crt}' | base64 -d)
    [ "$served" = "$issued" ] && [ "$(metric "$1" florin_peer_certificate_end_seconds)" -gt "$2" ]
}

scenario_certificates() {
    local pod
    local -A started ends
    for pod in "${nodes[@]}"; do
        started[$pod]=$(metric "$pod" process_start_time_seconds)
        ends[$pod]=$(metric "$pod" florin_peer_certificate_end_seconds)
    done
    FLORIN_SECRETS=elsewhere refused "lacks this release's CA" guide certificates
    guide certificates
    for pod in "${nodes[@]}"; do
        wait_for "the new certificates of $pod" serves_renewed "$pod" "${ends[$pod]}"
        expect "the start of $pod" "${started[$pod]:?}" "$(metric "$pod" process_start_time_seconds)"
    done
}

[ $# != 0 ] || set -- previous unreleased certificates restore upgrade replace resize drain quorum
for name; do declare -F "scenario_$name" >/dev/null || die "there is no scenario $name"; done
mkdir "${WORK:?}/operator"
cd "$WORK/operator"
cp -r "$root"/cluster-config/deploy/kubernetes/{chart,florin-kube.sh} .
exec 3>&1 &>"$WORK/log/scenarios"
trap '[ $? = 0 ] || { tail -n 30 "$WORK/log/scenarios" && kubectl get pods; } >&3' EXIT
kubectl label namespace default pod-security.kubernetes.io/{enforce,warn}=restricted
for name; do
    if [[ $name = unreleased || $name = previous ]]; then
        "scenario_$name"
        say "$name passed after $SECONDS s" >&3
        continue
    fi
    if [ ! -e acknowledged ]; then
        install
        say "installed two shards" >&3
    fi
    under_bets "$name"
    say "$name passed: $(wc -l <acknowledged) bets after $SECONDS s" >&3
done
