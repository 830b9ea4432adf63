#!/bin/sh
# Installs packages, given by name or as files, without a question.
#
# Florin's packages before 1.1.0 need libraft0, which bookworm has only in backports. If the host
# lacks it, the backports of the host's own mirror are a source for this one installation.
set -eu
export DEBIAN_FRONTEND=noninteractive NEEDRESTART_SUSPEND=1
backports=/etc/apt/sources.list.d/florin-backports.list

apt_get() { apt-get -qq -o DPkg::Lock::Timeout=300 -o Dpkg::Options::=--force-confold "$@"; }
update() { apt_get update || true; } # one retired suite fails the command, but apt reads the others
mirror_of() { # CODENAME
    # shellcheck disable=SC2016 # apt's own variable
    apt-get indextargets --format '$(REPO_URI)' 'Created-By: Packages' 'Component: main' \
        "Codename: $1" | head -n 1
}
needs_backports() { # PACKAGE...
    grep -qx VERSION_CODENAME=bookworm /etc/os-release || return 1
    ! dpkg-query -W -f '${db:Status-Status} ${Version}' libraft0 2>/dev/null | grep -q '^installed 0[.]22[.]1-' || return 1
    for package; do
        [ ! -f "$package" ] || dpkg-deb --field "$package" Depends
    done | grep -qw libraft0
}

[ -z "$(dpkg --audit)" ] || dpkg --configure --pending || true # after an interrupted run
rm -f "$backports" # the playbooks of earlier releases left it in place
update
if needs_backports "$@"; then
    if [ -z "$(mirror_of bookworm-backports)" ]; then
        mirror=$(mirror_of bookworm)
        trap 'rm -f "$backports"' EXIT
        echo "deb ${mirror:?apt has no source for bookworm} bookworm-backports main" >"$backports"
        update
    fi
    if [ -z "$(mirror_of bookworm-backports)" ]; then
        echo "This package needs libraft0 0.22.1, and the mirror has no bookworm-backports." \
            "Install a saved file of libraft0 on this host first; see docs/operating/upgrading.md." >&2
        exit 1
    fi
    set -- libraft0/bookworm-backports "$@"
fi
apt_get install -y --no-install-recommends "$@"
