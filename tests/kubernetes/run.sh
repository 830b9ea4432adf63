#!/bin/bash
# Starts a one-node Kubernetes cluster with the image localhost/florin, and runs a command beside it.
#
#   tests/kubernetes/run.sh BUILD COMMAND...      `bash` gives a shell with kubectl and helm
#
# Everything runs in new namespaces with no route out, and ends with their first process. The host's
# cgroups and kernel settings are read-only there, so pods have no resource limits.
set -euo pipefail
here=$(realpath "$(dirname "$0")")
# shellcheck source=tests/kubernetes/lib.sh
. "$here/lib.sh"

if [ $$ != 1 ]; then
    work=$(mktemp -d "${TMPDIR:-/tmp}/florin-kubernetes.XXXXXX")
    env -i WORK="$work" PATH="$PATH" TERM="${TERM:-dumb}" \
        unshare --net --mount --pid --uts --ipc --mount-proc --kill-child "$0" "$@" ||
        die "FAILED; the logs are in $work/log"
    exec rm -rf --one-file-system "$work"
fi

build=$(realpath "$1")
debian=$build/kubernetes/debian
libraries=$debian/usr/lib/$(uname -m)-linux-gnu
export PATH=$build:$build/kubernetes/conda/bin:$debian/usr/bin:$debian/usr/sbin:/usr/sbin:/sbin:$PATH
export LD_LIBRARY_PATH=$libraries XTABLES_LIBDIR=$libraries/xtables
export PREVIOUS=$build/kubernetes/previous # the programs and the chart of the previous release
export HOME=${WORK:?} KUBECONFIG=$WORK/kubeconfig
address=10.88.0.1

cover() { # FILE TEXT
    echo "$2" >"covers/${1##*/}"
    mount --bind "covers/${1##*/}" "$1"
}

isolate() {
    local path
    mkdir covers lib log
    hostname node1
    for path in /proc/sys/{vm,kernel,fs}; do mount --bind -o ro "$path" "$path"; done
    for path in $(findmnt -nlo TARGET -t cgroup,cgroup2); do mount -o remount,bind,ro "$path"; done
    # The kubelet would try to set these.
    cover /proc/sys/vm/overcommit_memory 1
    cover /proc/sys/kernel/panic 10
    cover /proc/sys/kernel/panic_on_oops 1
    cover /etc/hosts "127.0.0.1 localhost"$'\n'"$address node1"
    cover /etc/resolv.conf "nameserver $address"
    mount -t tmpfs none /run
    mount --bind lib /var/lib
    mount --bind log /var/log
    mount --make-rshared / # a new peer group: unshare has cut the link to the host
    ip link set lo up
    ip link add cni0 address 02:00:00:00:00:01 up type bridge
    ip address add $address/24 dev cni0
    ip route add 10.96.0.0/24 dev cni0 # Services
}

start() { "$@" &>"log/$1" & }

start_control_plane() {
    local token
    token=$(openssl rand -hex 16)
    echo "$token,admin,1,system:masters" >tokens
    openssl req -x509 -newkey rsa:2048 -nodes -keyout api.key -out api.crt -subj /CN=api \
        -addext subjectAltName=IP:$address 2>/dev/null
    cat >kubeconfig <<END
apiVersion: v1
kind: Config
clusters: [{name: test, cluster: {server: "https://$address:6443", certificate-authority: $WORK/api.crt}}]
users: [{name: test, user: {token: "$token"}}]
contexts: [{name: test, context: {cluster: test, user: test}}]
current-context: test
END
    start etcd --data-dir /run/etcd
    start kube-apiserver --etcd-servers http://127.0.0.1:2379 --advertise-address $address \
        --bind-address $address --tls-cert-file api.crt --tls-private-key-file api.key \
        --token-auth-file tokens --authorization-mode RBAC --service-account-key-file api.key \
        --service-account-signing-key-file api.key --service-account-issuer https://$address:6443 \
        --service-cluster-ip-range 10.96.0.0/24 --kubelet-preferred-address-types InternalIP
    wait_for "the API server" kubectl get --raw /readyz
    start kube-controller-manager --kubeconfig kubeconfig --leader-elect=false --secure-port 0 \
        --root-ca-file api.crt --flex-volume-plugin-dir "$WORK/plugins" --node-monitor-grace-period 10m
    start kube-scheduler --kubeconfig kubeconfig --leader-elect=false --secure-port 0
}

start_runtime() {
    mkdir cni
    cat >cni/10.conflist <<END
{"cniVersion": "1.0.0", "name": "test", "plugins": [{
  "type": "bridge", "bridge": "cni0", "isGateway": true, "hairpinMode": true,
  "ipam": {"type": "host-local", "subnet": "10.88.0.0/24", "routes": [{"dst": "10.96.0.0/24"}]}}]}
END
    printf '#!/bin/sh\nexec runc --rootless=true "$@"\n' >runc-without-cgroups
    chmod +x runc-without-cgroups
    cat >containerd.toml <<END
version = 2
disabled_plugins = ["io.containerd.internal.v1.opt", "io.containerd.snapshotter.v1.aufs"]
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "localhost/pause:1"
restrict_oom_score_adj = true
disable_cgroup = true
disable_apparmor = true
[plugins."io.containerd.grpc.v1.cri".cni]
bin_dir = "$debian/usr/lib/cni"
conf_dir = "$WORK/cni"
[plugins."io.containerd.grpc.v1.cri".containerd.runtimes.runc]
runtime_type = "io.containerd.runc.v2"
[plugins."io.containerd.grpc.v1.cri".containerd.runtimes.runc.options]
BinaryName = "$WORK/runc-without-cgroups"
END
    start containerd --config containerd.toml
    wait_for containerd ctr version
    "$here/image.sh" localhost/pause:1 '["catatonit", "-P"]' catatonit | ctr -n k8s.io images import -
    # Only programs that the Containerfile's image has too.
    local programs=(florind florinctl age bash sh cat flock ls mkdir mktemp mv rm setsid sleep sync tar touch)
    "$here/image.sh" localhost/florin:1 '["florind"]' "${programs[@]}" | ctr -n k8s.io images import -
    PATH=$PREVIOUS:$PATH "$here/image.sh" localhost/florin:previous '["florind"]' "${programs[@]}" | ctr -n k8s.io images import -
    ctr -n k8s.io images tag localhost/florin:{1,2}
}

start_node() {
    cat >kubelet.yaml <<END
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
containerRuntimeEndpoint: unix:///run/containerd/containerd.sock
authentication: {anonymous: {enabled: true}, webhook: {enabled: false}}
authorization: {mode: AlwaysAllow}
cgroupsPerQOS: false
enforceNodeAllocatable: []
failSwapOn: false
oomScoreAdj: 0
maxOpenFiles: 20000
clusterDNS: [$address]
clusterDomain: cluster.local
resolvConf: ""
syncFrequency: 15s
imageGCHighThresholdPercent: 100
evictionHard: {memory.available: 1Mi}
volumePluginDir: $WORK/plugins
END
    cat >Corefile <<END
cluster.local:53 {
    bind $address
    kubernetes cluster.local {
        kubeconfig $KUBECONFIG test
    }
    cache 5
}
.:53 {
    bind $address
    template ANY ANY {
        rcode NXDOMAIN
    }
}
END
    start kubelet --config kubelet.yaml --kubeconfig kubeconfig --node-ip $address
    start coredns -conf Corefile
    start kube-proxy --kubeconfig kubeconfig --cluster-cidr 10.88.0.0/24 --oom-score-adj 0 \
        --conntrack-max-per-core 0 --conntrack-tcp-timeout-established 0 --conntrack-tcp-timeout-close-wait 0
    wait_for "the node" kubectl wait --for=condition=Ready node/node1
}

# Each is used once, so a deleted claim comes back empty.
create_volumes() {
    local n
    for n in {1..40}; do
        mkdir -p "volumes/v$n"
        cat <<END
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: v$n}
spec:
  capacity: {storage: 1Ti}
  accessModes: [ReadWriteOnce]
  local: {path: $WORK/volumes/v$n}
  nodeAffinity:
    required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: Exists}]}]}
END
    done | kubectl create -f -
}

trap 'exit 1' INT TERM
say "starting Kubernetes"
(
    cd "$WORK"
    isolate
    start_runtime
    start_control_plane
    start_node
    create_volumes
) >/dev/null
"${@:2}"
