#!/bin/sh
# Installs packages, given by name or as files, without a question. On bookworm, libraft comes from
# backports on the mirror that the host already uses.
set -eu
export DEBIAN_FRONTEND=noninteractive NEEDRESTART_SUSPEND=1

apt_get() { apt-get -qq -o DPkg::Lock::Timeout=300 -o Dpkg::Options::=--force-confold "$@"; }
mirror_of() { # CODENAME
    # shellcheck disable=SC2016 # apt's own variable
    apt-get indextargets --format '$(REPO_URI)' 'Created-By: Packages' 'Component: main' \
        "Codename: $1" | head -n 1
}

[ -z "$(dpkg --audit)" ] || dpkg --configure --pending || true # after an interrupted run
apt_get update
if grep -qx VERSION_CODENAME=bookworm /etc/os-release; then
    if [ -z "$(mirror_of bookworm-backports)" ]; then
        mirror=$(mirror_of bookworm)
        echo "deb ${mirror:?apt has no source for bookworm} bookworm-backports main" \
            >/etc/apt/sources.list.d/florin-backports.list
        apt_get update
    fi
    set -- libraft0/bookworm-backports "$@"
fi
apt_get install -y --no-install-recommends "$@"
