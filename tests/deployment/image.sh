#!/bin/bash
# Makes the root file system that the test's hosts share: a bare Debian with systemd, sshd, sudo and
# Python. The hosts have no route to a mirror, so the image carries a small one in /srv/mirror. Its
# suite SUITE-backports has libraft where the release lacks it, as Debian's mirror does.
#
#   tests/deployment/image.sh DIR
set -euo pipefail

root=${1:?usage: tests/deployment/image.sh DIR}
suite=$(. /etc/os-release && echo "$VERSION_CODENAME")
# shellcheck disable=SC2016 # apt's own variables
mirror=$(apt-get indextargets --format '$(CODENAME) $(REPO_URI)' \
    'Created-By: Packages' 'Origin: Debian' 'Component: main' | awk -v own="$suite" '$1 == own {print $2; exit}')

# What the package, the playbooks and the workstation install. apt adds their dependencies.
offered=(haproxy age rclone curl jq ca-certificates openssl python3-openpyxl tzdata
    ansible-core prometheus prometheus-blackbox-exporter dnsmasq-base)
[ "$suite" = bookworm ] || offered+=(tzdata-legacy)
for library in civetweb csv curl glib-2.0 isal jansson jose lmdb msgpack{c,-c} pq rabbitmq sodium sqlite3 uv xlsxwriter yajl; do
    for file in /usr/lib/*/"lib$library.so"; do
        [ ! -e "$file" ] || libraries+=("$(dpkg -S "$(realpath "$file")" | cut -d: -f1)")
    done
done
offered+=("${libraries[@]}")

inside() { chroot "$root" env -i PATH=/usr/sbin:/usr/bin:/sbin:/bin DEBIAN_FRONTEND=noninteractive "$@"; }

publish() { # SUITE RELEASE_LINE PACKAGE...
    local dist=$root/srv/mirror/dists/$1 index
    index=main/binary-$(dpkg --print-architecture)
    inside apt-get -qq install -y --download-only --no-install-recommends "${@:3}"
    mkdir -p "$dist/$index" "$dist/pool"
    find "$root/var/cache/apt/archives" -name '*.deb' -exec mv -t "$dist/pool" {} +
    (cd "$root/srv/mirror" && apt-ftparchive packages "dists/$1/pool") >"$dist/$index/Packages"
    { printf 'Origin: Debian\nCodename: %s\nSuite: %s\nComponents: main\n%b' "$1" "$1" "$2" &&
        apt-ftparchive release "$dist"; } >"$root/Release"
    mv "$root/Release" "$dist/"
}

rm -rf --one-file-system "$root"
debootstrap --variant=minbase --include=systemd-sysv,dbus,openssh-server,sudo,python3 "$suite" "$root" "$mirror"
cp /etc/resolv.conf /etc/hosts "$root/etc/"
apt-config dump | grep -iE '^Acquire::[a-z]+::Proxy' >"$root/etc/apt/apt.conf.d/90proxy" || true
inside apt-get clean
inside apt-get -qq update
if [ "$suite" = bookworm ]; then
    publish "$suite" '' "${offered[@]}"
    echo "deb $mirror $suite-backports main" >>"$root/etc/apt/sources.list"
    inside apt-get -qq update
    publish "$suite-backports" 'NotAutomatic: yes\nButAutomaticUpgrades: yes\n' "libraft0/$suite-backports"
else
    publish "$suite" '' "${offered[@]}" libraft0
fi
# Each host would otherwise spend most of its installation on these.
inside apt-get -qq install -y --no-install-recommends "${libraries[@]}" ca-certificates curl tzdata
inside apt-get clean

echo "deb file:/srv/mirror $suite main" >"$root/etc/apt/sources.list"
printf '%s "true";\n' Acquire::AllowInsecureRepositories APT::Get::AllowUnauthenticated >"$root/etc/apt/apt.conf.d/90unsigned"
rm -r "$root"/var/lib/apt/lists/* "$root/etc/apt/apt.conf.d/90proxy"
: >"$root/etc/resolv.conf"
: >"$root/etc/machine-id"
echo '127.0.0.1 localhost' >"$root/etc/hosts"
# A test loses no host to a power failure, so dpkg need not wait for the disk.
echo force-unsafe-io >"$root/etc/dpkg/dpkg.cfg.d/unsafe-io"
inside useradd --create-home admin
echo 'admin ALL=(ALL) NOPASSWD: ALL' >"$root/etc/sudoers.d/admin"
touch "$root/.built"
