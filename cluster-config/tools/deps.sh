#!/bin/bash
# Installs the Debian packages that Florin needs; quick and silent when all are there.
# Without root it runs itself through sudo on a terminal, and otherwise prints that command.
#
#   cluster-config/tools/deps.sh run [test] [jepsen] [fuzz] ...      groups of packages: want_group below
#
# libraft must be 0.22.1: trixie has it, bookworm has it in backports only. That suite is enabled from
# the mirror that the machine already uses: the new apt source is a copy of the machine's own entry
# (address, keys, options) with another suite, and only libraft is taken from it.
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
        wanted+=(gcc libc6-dev make libuv1-dev liblmdb-dev libcivetweb-dev libjansson-dev libyajl-dev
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
        wanted+=(valgrind clang-format clang-tidy shellcheck systemd git jq
            ccache postgresql pgbouncer rclone hledger chromium-headless-shell fonts-inter
            pmccabe flake8 mypy ansible-lint xlsx2csv zstd procps haproxy strace time)
        want_group site
        want_group monitoring
        want_group aged # make lint reads its sources
        command -v npm >/dev/null || wanted+=(nodejs npm)
        ;;
    site) wanted+=(mkdocs python3-pymdownx) ;;
    npm) wanted+=(nodejs npm) ;; # for make client and make play
    node) wanted+=(nodejs) ;;    # for make demo
    deb) wanted+=(build-essential dpkg-dev debhelper fakeroot lintian) ;;
    monitoring) wanted+=(prometheus) ;; # for its promtool
    haproxy) # for make haproxy-test and docs-test
        wanted+=(haproxy)
        command -v node >/dev/null || wanted+=(nodejs)
        ;;
    broker) wanted+=(rabbitmq-server) ;; # for make publish-test and bench-publish
    peers) wanted+=(postgresql etcd-server nodejs) ;; # what make bench-peers compares with
    aged) wanted+=(libfuse3-dev) ;; # the slow disk of make bench-aged
    profile) wanted+=(linux-perf procps) ;;
    fuzz) wanted+=(clang libclang-rt-dev) ;;
    coverage) wanted+=(gcovr) ;;
    jepsen)
        wanted+=(iproute2 nftables libfaketime e2fsprogs mount util-linux)
        command -v node >/dev/null || wanted+=(nodejs)
        ;;
    cross) wanted+=(gcc-aarch64-linux-gnu qemu-user openssl) ;;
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
    apt-get "${apt_options[@]}" -qq update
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

source_files() { # where apt reads its sources, as configured
    local main parts
    eval "$(apt-config shell main Dir::Etc::sourcelist/f parts Dir::Etc::sourceparts/d)"
    [ ! -f "$main" ] || echo "$main"
    find "$parts" -maxdepth 1 -type f \( -name '*.list' -o -name '*.sources' \) 2>/dev/null | sort
}

# An apt source for backports on standard output, made from the entries for the release itself.
# One-line form: `deb [options] uri suite component...`, the options kept as they are.
backports_from_list() { # FILE
    awk -v release="$codename" '
        $1 != "deb" { next }
        {
            sub(/[ \t]*#.*/, "")
            options = ""
            rest = $0
            sub(/^[ \t]*deb[ \t]+/, "", rest)
            if (rest ~ /^\[/) {
                end = index(rest, "]")
                options = substr(rest, 1, end) " "
                rest = substr(rest, end + 1)
            }
            n = split(rest, word)
            suite = word[2]
            sub(/\/$/, "", suite)
            main = 0
            for (i = 3; i <= n; i++) {
                main = main || word[i] == "main"
            }
            ours = suite == release || suite == "stable" || suite == "oldstable"
            if (ours && main && word[1] !~ /^cdrom:/) {
                print "deb " options word[1] " " release "-backports main"
                exit
            }
        }' "$1"
}

# deb822 form: the stanza is copied field by field (Signed-By with its further lines too) with
# another suite and only the component main.
backports_from_sources() { # FILE
    awk -v release="$codename" '
        function finish(    i, n, word) {
            ours = main = 0
            n = split(field["suites"], word)
            for (i = 1; i <= n; i++) {
                sub(/\/$/, "", word[i])
                ours = ours || word[i] == release || word[i] == "stable" || word[i] == "oldstable"
            }
            n = split(field["components"], word)
            for (i = 1; i <= n; i++) {
                main = main || word[i] == "main"
            }
            if (ours && main && (" " field["types"] " ") ~ / deb / && !done &&
                tolower(field["enabled"]) !~ /no|false|0/ && field["uris"] !~ /cdrom:/) {
                print "Types: deb"
                print "URIs:" field["uris"]
                print "Suites: " release "-backports"
                print "Components: main"
                printf "%s", others
                done = 1
            }
            split("", field)
            others = ""
            name = ""
        }
        /^#/ { next }
        /^[ \t]*$/ { finish(); next }
        /^[ \t]/ {
            if (name in known) { field[name] = field[name] " " $0 } else { others = others $0 "\n" }
            next
        }
        {
            at = index($0, ":")
            name = tolower(substr($0, 1, at - 1))
            if (name in known) { field[name] = substr($0, at + 1) } else { others = others $0 "\n" }
        }
        BEGIN {
            known["types"]; known["uris"]; known["suites"]; known["components"]; known["enabled"]
        }
        END { finish() }' "$1"
}

enable_backports() {
    local file parts text made
    if [ -n "$(source_files | xargs -r grep -lE "^[^#]*[[:space:]]$codename-backports([[:space:]/]|\$)")" ]; then
        return # it is there: fresh lists will do
    fi
    eval "$(apt-config shell parts Dir::Etc::sourceparts/d)"
    parts=${parts%/}
    while read -r file; do
        case $file in
        *.list) text=$(backports_from_list "$file") made=$parts/florin-backports.list ;;
        *) text=$(backports_from_sources "$file") made=$parts/florin-backports.sources ;;
        esac
        if [ -n "$text" ]; then
            say "enabling $codename-backports as in $file, for libraft only: $made"
            printf '%s\n' "$text" >"$made"
            if ! update; then
                rm -f "$made"
                die "the mirror that this machine uses has no $codename-backports; add that suite" \
                    "from another mirror to the apt sources, then run 'make deps' again"
            fi
            return
        fi
    done < <(source_files)
    die "no apt source for $codename with the component main was found in $(source_files | paste -sd' ')"
}

install_raft() {
    local version
    version=$(raft_offered)
    if [ -z "$version" ] && [ "$codename" = bookworm ]; then
        enable_backports
    fi
    [ -n "$version$updated" ] || update
    version=${version:-$(raft_offered)}
    [ -n "$version" ] || die "libraft-dev $raft_version is not offered by this machine's apt sources" \
        "($codename): Debian has it in bookworm-backports and from trixie on"
    # By version, not by suite: nothing else comes from backports.
    install "libraft-dev=$version" "libraft0=$version"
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
