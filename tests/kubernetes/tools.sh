#!/bin/bash
# Puts the test cluster's programs into DIRECTORY. The Debian packages of the container runtime are
# only unpacked, because installing them would start a service on the host.
set -euo pipefail

tools=$(realpath -m "${1:?usage: tests/kubernetes/tools.sh DIRECTORY}")
conda=(kubernetes-{server,node,client}'=1.34.3' 'kubernetes-helm=4.2.0' 'etcd=3.4.16' 'coredns=1.8.4')
debian=(containerd runc containernetworking-plugins catatonit
    iptables libip4tc2 libip6tc2 libnfnetlink0 libnetfilter-conntrack3 libnftnl11)

die() {
    echo "kubernetes-test: $*" >&2
    exit 1
}

[ "$(id -u)" = 0 ] || die "needs root"
"$(dirname "$0")/../../cluster-config/tools/deps.sh" run kubernetes
[ "$(cat "$tools/installed" 2>/dev/null)" != "${conda[*]} ${debian[*]}" ] || exit 0
command -v micromamba >/dev/null ||
    die "micromamba is missing. Put it on the PATH: it installs Kubernetes and Helm from conda-forge"

echo "kubernetes-test: installing Kubernetes and containerd in $tools"
rm -rf "${tools:?}"/{conda,debian}
mkdir -p "$tools/debian"
micromamba create -qy -p "$tools/conda" --override-channels -c conda-forge "${conda[@]}"
cd "$tools/debian"
apt-get -qq download "${debian[@]}"
for package in *.deb; do dpkg-deb -x "$package" .; done
rm ./*.deb
for name in iptables{,-save,-restore}; do ln -s xtables-legacy-multi "usr/sbin/$name"; done
echo "${conda[*]} ${debian[*]}" >"$tools/installed"
