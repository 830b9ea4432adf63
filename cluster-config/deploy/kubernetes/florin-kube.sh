#!/bin/bash
# Operates a release of the Florin chart. See docs/operating/kubernetes.md.
#
#   found                      create the Secrets, and start each shard that has never run
#   trial                      add a provider, and the player alice with 100 EUR
#   ctl ARGUMENT...            run florinctl in the cluster
#   restart                    check the settings, then restart the nodes one at a time
#   upgrade [HELM_OPTION...]   run helm upgrade, then restart
#   replace POD [--discard]    make a pod with an empty volume a member; --discard deletes its volume first
#   add POD, remove POD        add a shard's next pod, or remove its last one and delete the volume
#   certificates               renew the certificates
#   hold POD, resume POD       stop a node inside its pod, or start it again
#   recover POD [OPTION...]    run florinctl recover on a held node
#   restore SOURCE --yes [OPTION...]   stop the nodes, and restore a local archive or backup with
#                              the options of florinctl restore-plan and restore
#
# FLORIN_RELEASE (florin) and HELM_NAMESPACE select the release; with fullnameOverride, give that name.
# FLORIN_SECRETS (RELEASE-secrets) is the local directory of its keys and CAs.
# FLORIN_WAIT_S (300) limits a wait for a pod or a leader.
# shellcheck disable=SC2016 # quoted variables belong to jq, or to a shell in a pod
set -euo pipefail
umask 077
release=${FLORIN_RELEASE:-florin}
secrets=${FLORIN_SECRETS:-$release-secrets}
instance=app.kubernetes.io/name=florin,app.kubernetes.io/instance=$release

die() { echo "florin-kube: $*" >&2 && exit 1; }
usage() { sed -n '/^# shellcheck/q; 2,$s/^# \{0,1\}//p' "$0" && exit "$1"; }
kube() { kubectl ${HELM_NAMESPACE:+--namespace "$HELM_NAMESPACE"} "$@"; }
field() { kube get "$1" --ignore-not-found -o json | jq -r ".data[\"$2\"] // empty ${3:-}"; } # OBJECT KEY [FILTER]
layout() { jq -r "$1" <<<"$layout"; }
size() { layout ".shards[\"$1\"]"; }
pods() { layout "range(.shards[\"$1\"]) | \"$release-$1-\(.)\""; }
urls() { pods "$1" | sed "s|.*|https://&.$release-nodes:8443|"; }
node() { kube exec "$1" -- bash /etc/florin/chart/node.sh "${@:2}"; }
new_key() { [ -e "$secrets/$1.key" ] || echo "${2:-}$(openssl rand -hex 32)" >"$secrets/$1.key"; } # NAME [PREFIX]

# A shard's marker outlives the release. It says that the shard was founded, and with how many nodes.
marker() { field "configmap/$release-$1-founded" "$2"; } # SHARD KEY
mark() { kube patch configmap "$release-$1-founded" -p "{\"data\": {\"$2\": \"$3\"}}" >/dev/null; }
create_marker() { kube create configmap "$release-$1-founded" --from-literal={"foundedBy=$release","shard=$1","nodes=$(size "$1")"}; }

await() { # WHAT COMMAND...
    local output deadline=$((SECONDS + ${FLORIN_WAIT_S:-300}))
    until output=$("${@:2}" 2>"$scratch/error"); do
        [ $SECONDS -lt $deadline ] || die "gave up waiting for $1: $(<"$scratch/error")"
        sleep 2
    done
    echo "$output"
}

uids() { kube get "$@" --ignore-not-found -o json | jq -r '(.items // [.])[].metadata.uid'; }
are_gone() { local now && now=$(uids "${@:2}") && ! grep -qxF "$1" <<<"$now"; } # UIDS OBJECTS...

# kubectl's own wait can hang when a StatefulSet makes a new object of the same name.
delete() { # OBJECTS...
    local old
    old=$(uids "$@")
    [ "$old" ] || return 0
    kube delete "$@" --ignore-not-found --wait=false
    await "the deletion of $*" are_gone "$old" "$@" >/dev/null
}

load_release() {
    layout=$(field "configmap/$release" layout)
    [ "$layout" ] || die "this namespace has no release $release; set FLORIN_RELEASE or HELM_NAMESPACE"
    shards=$(layout '"home", (.shards | keys - ["home"])[]')
    kube rollout status "deployment/$release-tools" --timeout 5m >/dev/null
    tools=$(kube get pods -l "$instance,app.kubernetes.io/component=tools" --field-selector status.phase=Running -o json |
        jq -r 'first(.items[].metadata | select(.deletionTimestamp | not)).name')
    ca=$(field "secret/$release-home-tls" ca.crt '| @base64d')
    operator_key=${FLORIN_OPERATOR_KEY:-$(field "secret/$release-keys" operator.key '| @base64d')}
}

# Keys go through standard input, because Kubernetes audits the arguments of exec.
ctl() {
    {
        printf 'export %q\n' "FLORIN_ENDPOINTS=${endpoints:-$(layout .endpoints)}" "FLORIN_OPERATOR_KEY=$operator_key" \
            ${FLORIN_KEY:+"FLORIN_KEY=$FLORIN_KEY"} \
            "FLORIN_PROVIDER_KEY=${FLORIN_PROVIDER_KEY:-$(cat "$secrets/provider.key" 2>/dev/null)}" \
            "FLORIN_PLATFORM_KEY=${FLORIN_PLATFORM_KEY:-$(cat "$secrets/platform.key" 2>/dev/null)}"
        echo 'umask 077; d=$(mktemp -dp /dev/shm); trap "rm -r $d" EXIT; export FLORIN_CA=$d/ca'
        printf 'echo %q >$d/%s\n' "$ca" ca "${credential:-}" key
        printf '%q ' florinctl "$@"
        echo "${credential:+--credential-file \$d/key}"
    } | kube exec -i "$tools" -- bash
}
# florinctl cannot tell a shard that has not joined from a new member, so it gets only one shard's pods.
use_shard() { endpoints=$(urls "$1" | paste -sd, -); }
admin() { ctl "$@" --timeout 2min; }
add_key() { credential=$1 admin key add "${@:2}" --if-missing >/dev/null; } # CREDENTIAL ARGUMENT...

# The key with which Prometheus reads /metrics. It can do nothing else, and no restore needs a copy.
create_monitor_secret() {
    [ -z "$(field "secret/$release-monitor" monitor.key)" ] || return 0
    printf 'monitor-%s.%s' "$(openssl rand -hex 4)" "$(openssl rand -hex 32)" >"$scratch/monitor.key"
    kube create secret generic "$release-monitor" --from-file "$scratch/monitor.key"
}
add_monitor_key() {
    create_monitor_secret
    use_shard home
    add_key "$(field "secret/$release-monitor" monitor.key '| @base64d')" prometheus platform --service --scopes none ||
        die "Prometheus has no key for /metrics. If that key is disabled, delete the Secret $release-monitor. Then repeat the command"
}

# Prints the Helm release that consists of this chart. Manifests that were applied have none, and
# upgrading a parent chart's release to this chart would delete the parent's other objects.
helm_release() {
    kube get "configmap/$release" -o json |
        jq -r 'select(.data.subchart != "yes").metadata.annotations["meta.helm.sh/release-name"] // empty'
}

# A values file replaces the release's values. Other options add to them.
upgrade_release() { # HELM_RELEASE OPTION...
    local name=$1
    shift
    [[ " $*" = *" -f"* || " $*" = *" --values"* ]] || set -- --reset-then-reuse-values "$@"
    helm upgrade "$name" "$(dirname "$0")/chart" "$@" >/dev/null
    load_release
}

# Each shard has a CA for its peers. The home shard's also signs every HTTPS certificate.
issue_certificates() { # SHARD
    [ -z "$ca" ] || [ "$ca" = "$(cat "$secrets/pki/home/ca.crt")" ] || die "$secrets lacks this release's CA; set FLORIN_SECRETS"
    [ -e "$secrets/pki/$1" ] || [ -z "$(field "secret/$release-$1-tls" ca.crt)" ] || die "$secrets lacks the CA of shard $1"
    mkdir -p "$secrets/pki"
    tar -C "$secrets" -cf - pki | kube exec -i "$tools" -- bash -ec '
        cd "$(mktemp -dp /dev/shm)"; trap "rm -r $PWD" EXIT; tar -xm; mkdir tls
        { [ -e pki/$1 ] || florinctl pki init pki/$1 $0-$1
          for ((id = 1; id <= $2; id++)); do florinctl pki issue pki/$1 $id $0-nodes; done
          florinctl pki issue pki/home tls $3 $0-$1-{0..4}.$0-nodes; } >/dev/null
        mv pki/$1/node-* pki/home/tls.* tls; cat pki/home/ca.crt >tls/ca.crt; cat pki/$1/ca.crt >tls/peer-ca.crt
        tar -c pki tls' "$release" "$1" "$(layout .tls.nodeIds)" "$(layout .names)" >"$scratch/pki.tar"
    tar -C "$secrets" -xmf "$scratch/pki.tar" pki
    tar -C "$scratch" -xmf "$scratch/pki.tar" tls
    kube create secret generic "$release-$1-tls" --from-file "$scratch/tls" --dry-run=client -o json | kube apply --server-side -f -
}

# Creates the Secrets that are missing, and waits until the shards' pods run.
prepare() { # SHARD...
    local shard pod
    [ "$(field "secret/$release-keys" box.key)" ] ||
        kube create secret generic "$release-keys" --from-file="$secrets"/{cluster,box,operator,archive,publish}.key
    for shard; do
        [ "$(layout '.tls.issuerRef[]')$(field "secret/$release-$shard-tls" ca.crt)" ] || issue_certificates "$shard"
    done
    for shard; do
        for pod in $(pods "$shard"); do await "the pod $pod" node "$pod" state >/dev/null; done
    done
    load_release
}

# No node starts before the marker exists, and none is formatted after that.
found_shard() {
    local pod founded known
    use_shard home
    founded=$(marker "$1" nodes)
    if [ -z "$founded" ]; then
        for pod in $(pods "$1"); do
            [ "$(node "$pod" state)" = empty ] || die "$pod is not empty, so shard $1 cannot be founded"
        done
        [ "$1" = home ] || known=$(admin --json shard list | jq --arg id "$1" '.shards[] | select(.id == $id)')
        [ -z "${known:-}" ] || die "the ledger already has a shard $1. Use restore with --shard $1"
        for pod in $(pods "$1"); do node "$pod" format "$(size "$1")"; done
        create_marker "$1"
    fi
    for pod in $(pods "$1"); do node "$pod" start; done
    await "the operator's key" ctl key list >/dev/null
    # shellcheck disable=SC2046 # one argument for each URL
    if [ "$1" = home ]; then
        add_key "$(field "secret/$release-keys" archive.key '| @base64d')" archiver operator
        add_key "$(field "secret/$release-keys" publish.key '| @base64d')" publisher platform --service --scopes read
        add_monitor_key
    else
        await "shard $1 to join" ctl shard add "$1" $(urls "$1") --if-missing
    fi
    for pod in $(pods "$1"); do node "$pod" serve; done
    for pod in $(pods "$1"); do kube wait --for condition=Ready --timeout 5m "pod/$pod"; done
    mark "$1" complete yes
}

command_found() {
    local name new=()
    for name in $shards; do [ "$(marker "$name" complete)" ] || new+=("$name"); done
    [ ${#new[@]} != 0 ] || die "every shard has been founded. If volumes are lost, use replace, recover or restore"
    if [ -z "$(field "secret/$release-keys" box.key)" ]; then
        mkdir "$secrets" || die "$secrets may belong to another ledger. Restore that, or set FLORIN_SECRETS"
        for name in cluster box; do new_key $name; done
        for name in operator archive publish; do new_key $name $name-1.; done
    fi
    prepare "${new[@]}"
    for name in "${new[@]}"; do found_shard "$name"; done
    echo "Founded. Keep a copy of $secrets away from this cluster."
}

command_trial() {
    mkdir -p "$secrets" && new_key provider trial-provider. && new_key platform trial-platform.
    admin currency add EUR --if-missing >/dev/null
    admin provider add studio --require-session no --if-missing >/dev/null
    admin gateway add bank --if-missing >/dev/null
    add_key "$(<"$secrets/provider.key")" studio provider
    add_key "$(<"$secrets/platform.key")" backoffice platform
    admin player add alice EUR --if-missing >/dev/null
    admin deposit trial-1 alice EUR 100 bank
}

command_certificates() {
    [ -z "$(layout '.tls.issuerRef[]')" ] || die "cert-manager renews this release's certificates"
    for shard in $shards; do issue_certificates "$shard"; done
}

command_upgrade() {
    local name
    name=$(helm_release)
    if [ "$name" ]; then
        create_monitor_secret # the operator of Prometheus drops a PodMonitor whose Secret is missing
        upgrade_release "$name" "$@"
    elif [ $# = 0 ]; then
        load_release
    else
        die "$release has no Helm release of its own. Apply the new values as you installed them, then run restart"
    fi
    command_restart
}

# The tools pod has the new florind but no keys, so only an error that names a line counts.
check_settings() {
    local output
    output=$({
        field "configmap/$release" florin.conf
        printf '%s\n' 'cluster_id = check' 'node_id = 1' 'member = 1 check:7001' peer_{certificate,key}_file=/none
    } | kube exec -i "$tools" -- bash -c 'cat >.florin.conf && { florind --config .florin.conf --check 2>&1; rm .florin.conf; }')
    ! grep 'florin\.conf:[0-9]' <<<"$output" >&2 ||
        die "no node was restarted. Correct the value config now: no node can start with it"
}

# florinctl chooses each node and waits for it. Its pod has no right to delete pods, so that is done here.
command_restart() {
    local founded pod
    check_settings
    # The kubelet would leave a node that had wrong settings down for minutes.
    for pod in $(kube get pods -l "$instance,app.kubernetes.io/component=node" -o json | jq -r '.items[] |
        select(.status.containerStatuses[0] | .state.running == null and (.state.terminated // .lastState.terminated).exitCode == 2).metadata.name'); do
        delete pod "$pod"
    done
    # A pod that could not start would keep the values that stopped it.
    delete pods -l "$instance" --field-selector status.phase=Pending >/dev/null
    # An old pod's anti-affinity may have blocked a new pod, which the scheduler then leaves for minutes.
    delete pods -l "$instance" --field-selector spec.nodeName= >/dev/null
    [ -z "$(marker home complete)" ] || add_monitor_key # before a restarted node asks for it
    for shard in $shards; do
        founded=$(marker "$shard" nodes)
        [ "$founded" ] || continue
        use_shard "$shard"
        admin cluster rolling-restart --shard "$shard" --max-idle 12h --restart-command 'echo delete {address}' |
            while read -r word rest; do
                if [ "$word" = delete ]; then delete pod "${rest%%.*}"; else echo "$word $rest"; fi
            done
    done
}

leader_status() { ctl --json cluster status --shard "$shard" | jq -e '.[] | select(.state == "leader" and .ready == "yes")'; }

# Sets `leader` to the status of the shard's leader, and `member` to the id at the pod's address, if any.
find_member() { # POD
    use_shard "$shard"
    leader=$(await "a leader of shard $shard" leader_status)
    address=$1.$release-nodes:7001
    member=$(jq --arg address "$address" '.members[] | select(.address == $address).id' <<<"$leader")
}

command_replace() {
    local id state
    if [ $# = 2 ]; then
        [ "$2" = --discard ] || usage 2 >&2
        # A leader that is ready without this node has every acknowledged transaction.
        find_member "$1"
        jq -e --argjson id "${member:-0}" '.node != $id and all(.members[]; .id != $id or (.connected | not))' <<<"$leader" >/dev/null ||
            die "$1 is a running member, so its volume was kept. Hold it first or, to finish a replacement, omit --discard"
        delete "pvc/data-$1" "pod/$1"
    fi
    state=$(await "the pod $1" node "$1" state)
    find_member "$1"
    id=$(jq '.highest_member_id + 1' <<<"$leader")
    [ "$(marker "$shard" nodes)" -gt "$ordinal" ] || mark "$shard" nodes $((ordinal + 1))
    case $state in
    empty)
        [ "$id" -le "$(layout .tls.nodeIds)" ] || die "id $id has no certificate; raise tls.nodeIds, then run certificates or, with cert-manager, delete the pod"
        node "$1" join "$id"
        ;;
    started) id=$(kube exec "$1" -- cat id) ;; # an earlier attempt was interrupted
    *) die "$1 is held. Resume it, or delete its data with --discard" ;;
    esac
    if [ "${member:-$id}" != "$id" ]; then
        admin cluster replace "$member" "$id" "$address" --shard "$shard"
    else
        [ "$member" ] || admin cluster add "$id" "$address" --shard "$shard"
        admin cluster promote "$id" --shard "$shard"
    fi
}

# Without a Helm release, only the owner of the values may resize: its next sync would undo a change made here.
command_add() {
    local name
    [ "$(marker "$shard" complete)" ] || die "shard $shard has not been founded"
    if [ "$ordinal" -ge "$(size "$shard")" ]; then
        name=$(helm_release)
        [ "$name" ] || die "set the value shards.$shard to $((ordinal + 1)) and apply it as you installed $release, then repeat this"
        upgrade_release "$name" --set "shards.$shard=$((ordinal + 1))"
    fi
    command_replace "$1"
}

command_remove() {
    local name
    [ "$ordinal" -ge 3 ] || die "a shard needs at least three nodes"
    [ $((ordinal + 1)) -ge "$(size "$shard")" ] || die "only a shard's last pod can be removed"
    find_member "$1"
    [ -z "$member" ] || admin cluster remove "$member" --shard "$shard"
    [ "$(marker "$shard" nodes)" -le "$ordinal" ] || mark "$shard" nodes "$ordinal"
    kube delete pvc "data-$1" --wait=false --ignore-not-found
    name=$(helm_release)
    if [ "$name" ]; then
        upgrade_release "$name" --set "shards.$shard=$ordinal"
    elif [ "$ordinal" -lt "$(size "$shard")" ]; then
        echo "$1 has left the shard. Now set the value shards.$shard to $ordinal, and apply it as you installed $release."
    fi
}

# Nodes that still run could take bets, which the recovered node would then drop.
command_recover() {
    local pod
    for pod in $(pods "$shard"); do
        [[ " $* " != *" --yes "* || $(node "$pod" state) != started ]] || die "$pod still runs; hold it first"
    done
    node "$1" recover "${@:2}"
}

mark_restored() { # SHARD
    [ "$(marker "$1" nodes)" ] || create_marker "$1"
    mark "$1" complete yes
}

send_source() { tar -C "$scratch" -chf - restore | kube exec -i "$1" -- sh -c 'rm -rf restore && tar -xm'; } # POD

# Writes the plan in a pod that has the source, and fetches it. The pod's node may still run.
plan_restore() { # POD SHARDS OPTION...
    local planned
    if kube exec "$1" -- florinctl restore-plan restore/source --out restore/plan --force "${@:3}"; then
        kube exec "$1" -- cat restore/plan >"$scratch/restore/plan"
        planned=$(jq -r '.shards[].shard' "$scratch/restore/plan" | sort | xargs)
        [ "$planned" != "$2" ] || return 0
        echo "The source restores the shards [$planned], not [$2]. Correct the value shards, or add --shard." >&2
    fi
    kube exec "$1" -- rm -rf restore
    die "the source cannot be restored. No data was changed"
}

command_restore() {
    local source=$1 yes='' identity='' abandoned='' chosen=$shards plan=() options=() restored=() pod wanted planner ran=''
    mkdir "$scratch/restore"
    while shift && [ $# != 0 ]; do
        case $1 in
        --*=*) set -- "" "${1%%=*}" "${1#*=}" "${@:2}" ;;
        --yes) yes=yes ;;
        --verify-later) plan+=("$1"); options+=("$1") ;;
        --identity) cp "$2" "$scratch/restore/identity"; identity=restore/identity; shift ;;
        --shard) chosen=$2; plan+=("$1" "$2"); shift ;;
        --abandon) abandoned+=" $2 "; plan+=("$1" "$2"); shift ;;
        --to-time | --to-seq | --history) plan+=("$1" "$2"); shift ;;
        --drill | --force) options+=("$1") ;;
        --closed) ;;
        *) die "restore has no option $1" ;;
        esac
    done
    [ -e "$source" ] || die "$source does not exist"
    [ "$yes" ] || die "this stops the nodes, and drops every transaction that $source lacks. Confirm with --yes"
    for shard in $chosen; do check_shard; done
    wanted=$(for shard in $chosen; do [[ $abandoned = *" $shard "* ]] || echo "$shard"; done | sort | xargs)
    [ "$wanted" ] || die "every chosen shard is abandoned"
    planner=$release-${wanted%% *}-0
    [ -z "$identity" ] || plan+=(--identity "$identity")
    mark_restored home # before the Secrets exist, with which `found` would start an empty ledger
    # shellcheck disable=SC2086 # a list of names
    prepare $chosen
    ln -s "$(realpath "$source")" "$scratch/restore/source"
    send_source "$planner"
    plan_restore "$planner" "$wanted" ${plan[@]+"${plan[@]}"}
    for pod in $(for shard in $chosen; do pods "$shard"; done); do
        [ "$(node "$pod" state)" != started ] || ran=yes
        node "$pod" hold
    done
    echo "The nodes are held. If this fails, repeat it. Until a node is restored, you can resume each instead."
    # A node refuses a plan that is older than its last transaction.
    [ -z "$ran" ] || plan_restore "$planner" "$wanted" ${plan[@]+"${plan[@]}"} >/dev/null
    for shard in $wanted; do
        for pod in $(pods "$shard"); do
            [ "$pod" = "$planner" ] || send_source "$pod"
            node "$pod" restore "$(size "$shard")" restore/source --plan restore/plan ${identity:+--identity $identity} ${options[@]+"${options[@]}"}
            restored+=("$pod")
        done
        mark_restored "$shard"
        mark "$shard" nodes "$(size "$shard")"
    done
    for pod in "${restored[@]}"; do node "$pod" resume; done
    [[ $shards = home || " ${options[*]:-} " = *" --drill "* ]] || await "the repair" admin shard repair
    # The point may be older than Prometheus's key. The shards of a drill copy cannot take a new one.
    [[ $shards != home && " ${options[*]:-} " = *" --drill "* ]] || add_monitor_key
    echo "Restored and closed. Continue with docs/operating/reopening.md."
}

check_shard() { [ "$(size "$shard")" != null ] || die "no such shard or pod; the shards are ${shards//$'\n'/, }"; }

shard=home ordinal=0 endpoints=''
case ${1:-}/$# in
found/1 | trial/1 | restart/1 | certificates/1 | upgrade/* | ctl/*) ;;
restore/1 | recover/1) usage 2 >&2 ;;
restore/*) ;;
add/2 | remove/2 | replace/[23] | hold/2 | resume/2 | recover/*)
    [[ $2 =~ ^$release-([a-z0-9]+)-([0-4])$ ]] || die "name a pod, from $release-SHARD-0 to $release-SHARD-4"
    shard=${BASH_REMATCH[1]} ordinal=${BASH_REMATCH[2]}
    ;;
help/1 | --help/1) usage 0 ;;
*) usage 2 >&2 ;;
esac
hash kubectl jq openssl
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
if [ "$1" != upgrade ]; then # which must be able to correct a wrong image
    load_release
    check_shard
    [ "$ordinal" -le "$(size "$shard")" ] || die "shard $shard has only $(size "$shard") pods"
fi
[ "$1" = ctl ] || unset FLORIN_KEY
case $1 in
ctl) "$@" ;;
hold | resume) node "$2" "$1" ;;
*) "command_$1" "${@:2}" ;;
esac
