#!/bin/bash
# Unpacks Debian's arm64 builds of the libraries that Florin and its unit tests link against.
# apt keeps its state in a temporary directory, so the machine gains no architecture and no package.
#
#   tests/cross/sysroot.sh DIR
set -euo pipefail
root=$(realpath -m "${1:?usage: tests/cross/sysroot.sh DIR}")
cd "$(dirname "$0")/../.."
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
mkdir -p "$work"/{lists,archives}/partial "$root"
touch "$work/status"

apt_get() {
    apt-get -qq -o APT::Architecture=arm64 -o APT::Architectures=arm64 -o "Dir::State=$work" \
        -o "Dir::State::status=$work/status" -o "Dir::Cache=$work" -o APT::Sandbox::User=root -o Acquire::Retries=3 "$@"
}

# Of the alternatives in Build-Depends, this takes those that the native build uses.
packages=(libc6-dev libcmocka-dev libyaml-dev "$(dpkg-query -W -f='${Depends}' clang-22 | grep -o 'libgcc-[0-9]*-dev')")
while read -r package; do
    [ "$(dpkg-query -W -f='${db:Status-Status}' "$package" 2>/dev/null)" != installed ] || packages+=("$package")
done < <(grep -o 'lib[a-z0-9.-]*-dev' debian/control | grep -v libraft)

apt_get update || true # one retired suite fails the command
apt_get install -y --download-only --no-install-recommends "${packages[@]}"
cluster-config/tools/download-libraft.sh "$work/archives" -o APT::Architecture=arm64 -o APT::Architectures=arm64 >/dev/null
mkdir -p "$root/usr/lib"
ln -sfn usr/lib "$root/lib"
for package in "$work"/archives/{lib,linux-libc,zlib}*.deb; do
    dpkg-deb --fsys-tarfile "$package" | tar -x --keep-directory-symlink -C "$root"
done
find "$root" -type l -lname '/*' | while read -r link; do
    ln -sfnr "$root$(readlink "$link")" "$link"
done
# The emulator would show a program these files in place of the machine's own.
rm -rf "${root:?}"/{etc,usr/share,var}
