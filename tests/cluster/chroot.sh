#!/bin/bash
# The first thing anybody does, on the barest machine there is: a fresh Debian chroot of SUITE with
# make, a source archive without the git history, `make up`, the curl line that it prints, pasted,
# and `make down`. As root, with debootstrap. Packages come from the mirror of this machine's own apt.
#
#   tests/cluster/chroot.sh bookworm|trixie [list|deb822]     the form of the chroot's apt sources
#
# CHECK=1 runs `make check` there as well. SUDO=1 runs everything as an ordinary user who may use
# sudo, on a terminal. WORKTREE=1 takes the work tree as it is instead of HEAD. KEEP=1 leaves the chroot.
# BACKPORTS=retired gives the chroot a mirror without backports, which its apt sources still name.
set -euo pipefail
# The chroot's mounts end with this namespace.
[ -n "${OWN_MOUNTS:-}" ] || OWN_MOUNTS=1 exec unshare --mount "$0" "$@"
cd "$(dirname "$0")/../.."

suite=${1:?usage: tests/cluster/chroot.sh bookworm|trixie [list|deb822]}
form=${2:-list}
root=$(mktemp -d "${TMPDIR:-/tmp}/florin-chroot-$suite.XXXXXX")
chmod 755 "$root"
user=root home=/root path=/usr/sbin:/usr/bin:/sbin:/bin
[ -z "${SUDO:-}" ] || user=newcomer home=/home/newcomer path=/usr/bin:/bin

say() { echo "chroot-test: $*"; }
inside() { # COMMAND: in the chroot, with nothing of our environment
    chroot --userspec="$user:$user" "$root" env -i PATH="$path" HOME="$home" LANG=C.UTF-8 \
        bash -c "cd ~/florin && $1"
}
typed() { # COMMAND: the ordinary user has a terminal
    if [ -n "${SUDO:-}" ]; then
        inside "script -qec '$1' /dev/null" </dev/null | sed -u 's/\r$//'
    else
        inside "$1" 2>&1
    fi
}
apt_sources() { grep -rs '' "$root"/etc/apt/sources.list* || true; }
clean_up() {
    local rc=$?
    trap - EXIT
    [ ! -d "$root$home/florin/run" ] || inside 'make down' || true
    [ -z "${mirror_pid:-}" ] || kill "$mirror_pid"
    ! mountpoint -q "$root" || umount -l "$root"
    if [ -n "${KEEP:-}" ]; then
        say "left in $root"
    else
        rm -rf --one-file-system "${root:?}"
    fi
    [ "$rc" = 0 ] || say "$suite ($form) FAILED"
    exit "$rc"
}
trap clean_up EXIT

# shellcheck disable=SC2016 # apt's own variables
# The repository that gives this machine its own release, not the one for security updates.
mirror=$(apt-get indextargets --format '$(CODENAME) $(REPO_URI)' \
    'Created-By: Packages' 'Origin: Debian' 'Component: main' |
    awk -v own="$(. /etc/os-release && echo "$VERSION_CODENAME")" '$1 == own {print $2; exit}')
[ -n "$mirror" ] || { say "this machine's apt names no Debian mirror"; exit 1; }

say "$suite: a bare system"
debootstrap --variant=minbase --include="make${SUDO:+,sudo}" "$suite" "$root" "$mirror" >"$root.log" 2>&1 ||
    { tail -n 20 "$root.log"; exit 1; }
rm -f "$root.log"
cp /etc/resolv.conf /etc/hosts "$root/etc/"
apt-config dump | grep -iE '^Acquire::[a-z]+::Proxy' >"$root/etc/apt/apt.conf.d/90proxy" || true
if [ "${BACKPORTS:-}" = retired ]; then
    coproc python3 tests/cluster/retired_mirror.py "$mirror"
    mirror_pid=$!
    read -r mirror <&"${COPROC[0]}"
    echo 'Acquire::http::Proxy::127.0.0.1 "DIRECT";' >>"$root/etc/apt/apt.conf.d/90proxy"
    echo "deb $mirror $suite main" >"$root/etc/apt/sources.list"
    echo "deb $mirror $suite-backports main" >"$root/etc/apt/sources.list.d/backports.list"
fi
if [ "$form" = deb822 ]; then
    rm -f "$root/etc/apt/sources.list"
    cat >"$root/etc/apt/sources.list.d/debian.sources" <<END
# As the installer writes it.

Types: deb
URIs: $mirror
Suites: $suite $suite-updates
Components: main
Signed-By: /usr/share/keyrings/debian-archive-keyring.gpg
END
fi
tests/cluster/security_source.sh "$root" "$suite"
rm -rf "$root"/var/lib/apt/lists/* # as a fresh image has it
mount --bind "$root" "$root" # tests that make mounts of their own need / to be one
mount -t proc proc "$root/proc"
mount -t devpts -o newinstance,ptmxmode=666 devpts "$root/dev/pts"

if [ -n "${SUDO:-}" ]; then
    chroot "$root" useradd --create-home "$user"
    echo "$user ALL=(root) NOPASSWD: ALL" >"$root/etc/sudoers.d/$user"
fi
mkdir -p "$root$home/florin"
if [ -n "${WORKTREE:-}" ]; then
    git ls-files -co --exclude-standard -z | tar -c --null -T -
else
    git archive HEAD
fi | tar -x -C "$root$home/florin"
chroot "$root" chown -R "$user:" "$home"

if [ -n "${SUDO:-}" ]; then
    say "$suite: make up without a terminal"
    refusal=$(inside '! make up' 2>&1 </dev/null)
    grep 'run: sudo cluster-config/tools/deps.sh run$' <<<"$refusal"
fi

say "$suite: make up"
sources=$(apt_sources)
typed 'make up' | tee "$root/root/up.log"
line=$(grep '^curl ' "$root/root/up.log" | tail -n 1)
[ -n "$line" ] || { say "make up printed no curl line"; exit 1; }
[ "$sources" = "$(apt_sources)" ] || { say "make up has changed the apt sources"; exit 1; }

say "$suite: the curl line"
answer=$(inside "$line")
echo "$answer"
[[ $answer == *'"seq"'* && $answer == *'"replayed":false'* ]] || { say "that is no applied bet"; exit 1; }

if [ -n "${CHECK:-}" ]; then
    say "$suite: make check"
    typed 'make check'
    inside 'du -sh build'
fi
foreign=$(inside "find . ! -user $user")
[ -z "$foreign" ] || { say "these files are not the user's: $foreign"; exit 1; }

say "$suite: make up again, make status, make down, make up"
inside 'make up' >/dev/null
inside 'make status'
inside 'make down'
inside 'make up' >/dev/null
inside '. run/demo.env && build/florinctl balance alice && build/florinctl ledger --verify'
inside 'make clean' >/dev/null
say "$suite ($form) passed"
