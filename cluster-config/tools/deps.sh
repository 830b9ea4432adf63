#!/bin/bash
# Installs the Debian packages that Florin needs; quick and silent when all are there.
# Without root it runs itself through sudo on a terminal, and otherwise prints that command.
#
#   cluster-config/tools/deps.sh run [test] [jepsen] [fuzz] ...      groups of packages: want_group below
#
# libraft must be 0.22.1, which Debian has in trixie and in bookworm-backports. If the machine's apt
# sources lack it, download-libraft.sh gets it from the same mirror. No apt source is added.
set -euo pipefail

raft_version=0.22.1

say() { echo "deps: $*"; }
die() {
    echo "deps: $*" >&2
    exit 1
}

codename=$(. /etc/os-release && echo "${VERSION_CODENAME:-}")

installed() { # the package is installed
    [ "$(dpkg-query -W -f='${db:Status-Status}' "$1" 2>/dev/null)" = installed ]
}

raft_installed() {
    case $(dpkg-query -W -f='${db:Status-Status} ${Version}' libraft-dev 2>/dev/null) in
    "installed $raft_version-"*) ;;
    *) return 1 ;;
    esac
}

# --- which packages ---------------------------------------------------------------------------

wanted=()
want_group() {
    case $1 in
    run)
        [ "$("$(dirname "$0")/compiler.sh")" = gcc ] || wanted+=(clang-22 libclang-rt-22-dev)
        wanted+=(libc6-dev make libuv1-dev liblmdb-dev libcivetweb-dev libjansson-dev libyajl-dev
            libssl-dev libsodium-dev libisal-dev libcurl4-openssl-dev libsystemd-dev curl
            libsqlite3-dev libcsv-dev libxlsxwriter-dev libpq-dev libjs-chart.js tzdata python3-openpyxl
            libglib2.0-dev pkgconf libzstd-dev age libjose-dev librabbitmq-dev)
        # Later releases keep former zone names, such as Asia/Calcutta, in a package of their own.
        [ "$codename" = bookworm ] || wanted+=(tzdata-legacy)
        ;;
    check) wanted+=(libcmocka-dev libyaml-dev mold openssl python3) ;;
    test)
        want_group check
        # systemd for systemd-analyze; ccache shortens rebuilds.
        wanted+=(valgrind clang-22 clang-format-22 clang-tidy-22 libclang-rt-22-dev shellcheck systemd git jq
            ccache postgresql pgbouncer rclone hledger chromium-headless-shell fonts-inter
            pmccabe flake8 mypy ansible-lint xlsx2csv zstd procps haproxy strace time)
        want_group site
        want_group monitoring
        want_group aged # make lint reads its sources
        ;;
    site) wanted+=(mkdocs python3-pymdownx) ;;
    deb) wanted+=(build-essential clang-22 dpkg-dev debhelper fakeroot lintian) ;;
    monitoring) wanted+=(prometheus) ;; # for its promtool
    haproxy) wanted+=(haproxy) ;;       # for make haproxy-test and docs-test
    broker) wanted+=(rabbitmq-server) ;; # for make publish-test and bench-publish
    peers) wanted+=(postgresql etcd-server) ;; # what make bench-peers compares with
    aged) wanted+=(libfuse3-dev) ;; # the slow disk of make bench-aged
    profile) wanted+=(linux-perf procps) ;;
    fuzz) wanted+=(clang-22 libclang-rt-22-dev) ;;
    coverage) wanted+=(gcovr) ;;
    jepsen) wanted+=(iproute2 nftables libfaketime e2fsprogs mount util-linux) ;;
    cross) wanted+=(clang-22 binutils-aarch64-linux-gnu qemu-user openssl) ;;
    chroot) wanted+=(debootstrap) ;;
    deployment) wanted+=(debootstrap apt-utils systemd-container iproute2 openssh-client ansible-core) ;;
    container) wanted+=(buildah docker-compose iproute2 jq python3-yaml) ;;
    kubernetes) wanted+=(iproute2 jq openssl python3) ;;
    clients) # the toolchains of make clients-test, and the libraries that generated clients need
        wanted+=(default-jdk-headless libjackson2-databind-java libjsr305-java
            golang-go golang-golang-x-oauth2-dev php-cli php-guzzlehttp-guzzle php-mbstring
            python3-urllib3 python3-dateutil python3-six python3-certifi)
        ;;
    *) die "unknown group $1; want_group in cluster-config/tools/deps.sh has them" ;;
    esac
}

missing() { # prints what of `wanted` is not installed
    local p
    for p in "${wanted[@]}"; do
        installed "$p" || echo "$p"
    done
    installed libmsgpack-c-dev || installed libmsgpack-dev || echo msgpack
}

# --- apt --------------------------------------------------------------------------------------

export DEBIAN_FRONTEND=noninteractive
apt_options=(-o DPkg::Lock::Timeout=120 -o Acquire::Retries=3)
updated=

update() {
    say "apt-get update"
    # One retired suite fails the command, but apt has still read the others.
    apt-get "${apt_options[@]}" -qq update || say "going on with the lists that apt could read"
    updated=yes
}

install() { # stale lists are the usual reason for a failure: one more try with fresh ones
    # (A downgrade: only ever of a libraft newer than the one that was proved.)
    say "installing $*"
    if ! apt-get "${apt_options[@]}" -qq install -y --no-install-recommends --allow-downgrades "$@" >/dev/null; then
        [ -z "$updated" ] || die "apt-get install failed; its message is above"
        update
        apt-get "${apt_options[@]}" -qq install -y --no-install-recommends --allow-downgrades "$@" >/dev/null ||
            die "apt-get install failed; its message is above"
    fi
}

boot_links() { # what systemd or SysV init starts at boot
    find /etc/systemd/system/*.wants /etc/rc[2S].d/S* -type l 2>/dev/null | sort || true
}

disable_new_services() { # EARLIER_BOOT_LINKS
    local link
    comm -13 <(echo "$1") <(boot_links) | while read -r link; do
        case $link in
        /etc/rc*) update-rc.d "${link##*/S??}" disable ;;
        *) rm -f "$link" ;;
        esac
    done
}

# The tests need only the packages' programs, so their services start neither now nor at boot.
# A machine that has its own policy for starting services keeps it.
install_without_services() ( # PACKAGE...
    links=$(boot_links) policy=
    [ -e /usr/sbin/policy-rc.d ] || policy=/usr/sbin/policy-rc.d
    trap 'rm -f "$policy"; disable_new_services "$links"' EXIT
    if [ -n "$policy" ]; then
        printf '#!/bin/sh\nexit 101\n' >"$policy"
        chmod +x "$policy"
    fi
    install "$@"
)

offered() { # the lists offer the package
    apt-cache show --no-all-versions "$1" >/dev/null 2>&1
}

debian_names() { # PACKAGE...: the same, msgpack-c by the name that this release has for it
    local p
    for p in "$@"; do
        if [ "$p" != msgpack ]; then
            echo "$p"
        elif offered libmsgpack-c-dev; then
            echo libmsgpack-c-dev
        else
            echo libmsgpack-dev
        fi
    done
}

all_offered() { # PACKAGE...
    local p
    for p in $(debian_names "$@"); do
        offered "$p" || return 1
    done
}

# --- libraft ----------------------------------------------------------------------------------

raft_offered() { # the newest 0.22.1 that the lists offer, or nothing
    apt-cache madison libraft-dev 2>/dev/null |
        awk -v want="$raft_version-" 'index($3, want) == 1 && $1 == "libraft-dev" {print $3; exit}'
}

# Trixie's shared library needs trixie's C library, and the static one does not. So the package is
# installed without the former.
keep_only_static_raft() { # DIR
    dpkg-deb --raw-extract "$1"/libraft-dev_*.deb "$1/static"
    rm "$1"/*.deb "$1"/static/usr/lib/*/libraft.so
    sed -i /^Depends:/d "$1/static/DEBIAN/control"
    dpkg-deb --build "$1/static" >/dev/null
}

install_raft() {
    local version suite
    [ -n "$(raft_offered)$updated" ] || update
    version=$(raft_offered)
    # By version, not by suite: nothing else comes from backports. Old lists can offer a retired suite.
    if [ -n "$version" ] && (install "libraft-dev=$version" "libraft0=$version"); then
        return
    fi
    downloads=$(mktemp -d)
    trap 'rm -rf "$downloads"' EXIT
    chmod 755 "$downloads" # for apt's own user
    suite=$("$(dirname "$0")/download-libraft.sh" "$downloads")
    [ "$suite" != trixie ] || keep_only_static_raft "$downloads"
    install "$downloads"/*.deb
}

# --- all together -----------------------------------------------------------------------------

[ $# -gt 0 ] || die "usage: cluster-config/tools/deps.sh run [test] [jepsen] [fuzz] ..."
for group in "$@"; do
    want_group "$group"
done

mapfile -t packages < <(missing)
if [ ${#packages[@]} = 0 ] && raft_installed; then
    exit 0
fi
raft_installed || packages+=("libraft-dev=$raft_version")
if [ "$(id -u)" != 0 ]; then
    say "these packages are missing: ${packages[*]}" >&2
    command -v sudo >/dev/null || die "to install them, run as root: $0 $*"
    { [ -t 0 ] || [ -t 2 ]; } || die "to install them, run: sudo $0 $*"
    say "installing them with: sudo $0 $*" >&2
    exec sudo "$0" "$@"
fi

mapfile -t packages < <(missing)
if [ ${#packages[@]} != 0 ]; then
    # A fresh machine has no lists at all.
    all_offered "${packages[@]}" || update
    mapfile -t packages < <(debian_names "${packages[@]}")
    install_without_services "${packages[@]}"
fi
raft_installed || install_raft
mapfile -t packages < <(missing)
[ ${#packages[@]} = 0 ] || die "still missing after the installation: ${packages[*]}"
raft_installed || die "libraft-dev $raft_version is still missing after the installation"
say "all there"
