#!/bin/bash
# Makes what a host of the test needs to move from bookworm to trixie, in DIR:
#
#   mirror/    an unsigned suite `trixie`, with all that a host's upgrade downloads
#   builder/   a copy of the hosts' image that has made that upgrade, and can build Florin
#
#   tests/deployment/trixie.sh system IMAGE DIR
#   tests/deployment/trixie.sh package DIR OUT.deb      builds the work tree's package there, unoptimized
set -euo pipefail
# The builder's mounts end with this namespace.
[ -n "${OWN_MOUNTS:-}" ] || OWN_MOUNTS=1 exec unshare --mount "$0" "$@"
cd "$(dirname "$0")/../.."

inside() { chroot "$builder" env -i PATH=/usr/sbin:/usr/bin:/sbin:/bin DEBIAN_FRONTEND=noninteractive bash -ec "$1"; }

make_system() { # IMAGE DIR
    local mirror index dist=$2/mirror/dists/trixie
    # shellcheck disable=SC2016 # apt's own variable
    mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Created-By: Packages' 'Origin: Debian' 'Component: main' 'Codename: bookworm' | sed -n 1p)
    index=main/binary-$(dpkg --print-architecture)
    rm -rf --one-file-system "$2"
    mkdir -p "$dist/$index" "$dist/pool"
    cp -a "$1" "$builder"
    mount -t proc proc "$builder/proc"
    printf '#!/bin/sh\nexit 101\n' | install /dev/stdin "$builder/usr/sbin/policy-rc.d"
    inside 'apt-get -qq update; apt-get -qq install -y --no-install-recommends age haproxy openssl rclone'

    rm -r "$builder/etc/apt/apt.conf.d/90unsigned" "$builder/srv/mirror"
    cp /etc/resolv.conf /etc/hosts "$builder/etc/"
    apt-config dump | grep -iE '^Acquire::[a-z]+::Proxy' >"$builder/etc/apt/apt.conf.d/90proxy" || true
    echo "deb $mirror trixie main" >"$builder/etc/apt/sources.list"
    mkdir "$builder/florin"
    cp --parents cluster-config/tools/{compiler,deps,download-libraft}.sh "$builder/florin"
    # The libraries that the build needs include those that the package needs.
    inside 'apt-get clean; apt-get -qq update; apt-get -qq -y -o Dpkg::Options::=--force-confold full-upgrade
        /florin/cluster-config/tools/deps.sh run; apt-get -qq install -y --no-install-recommends debhelper build-essential'
    mv "$builder"/var/cache/apt/archives/*.deb "$dist/pool"
    (cd "$2/mirror" && apt-ftparchive packages dists/trixie/pool) >"$dist/$index/Packages"
    { printf 'Origin: Debian\nCodename: trixie\nSuite: trixie\nComponents: main\n' && apt-ftparchive release "$dist"; } >"$2/Release"
    mv "$2/Release" "$dist/"
    touch "$2/.built"
}

# The objects stay in the builder, for the next run.
make_package() { # OUT.deb
    mount -t proc proc "$builder/proc"
    cluster-config/tools/files.sh | grep -v '^tests/' | tar -c -T - | tar -x -C "$builder/florin"
    inside 'rm -f /florin_*; cd /florin; DEV=1 DEB_CFLAGS_SET=-O0 DEB_CPPFLAGS_SET= DEB_BUILD_OPTIONS=noautodbgsym \
        DPKG_DEB_COMPRESSOR_TYPE=none dpkg-buildpackage -b -us -uc -nc; rm -rf debian/florin debian/debhelper-build-stamp debian/*.log'
    mv "$builder"/florin_*.deb "$1"
}

case ${1:-} in
system) builder=$3/builder && make_system "$2" "$3" ;;
package) builder=$2/builder && make_package "$3" ;;
*) echo "usage: tests/deployment/trixie.sh system IMAGE DIR | package DIR OUT.deb" >&2 && exit 2 ;;
esac
