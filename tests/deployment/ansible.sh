#!/bin/bash
# Downloads trixie's ansible-core, whose templates and conditions are stricter than bookworm's.
# The package is pure Python, so the test's workstation can run it on either release.
#
#   tests/deployment/ansible.sh OUT.deb
set -euo pipefail
out=$(realpath "$1")
# shellcheck disable=SC2016 # apt's own variable
mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Created-By: Packages' 'Origin: Debian' 'Component: main' \
    "Codename: $(. /etc/os-release && echo "$VERSION_CODENAME")" | sed -n 1p)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
mkdir -p lists/partial
echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $mirror trixie main" >sources.list
apt_get() {
    apt-get -qq -o "Dir::Etc::SourceList=$work/sources.list" -o Dir::Etc::SourceParts=- -o "Dir::State::Lists=$work/lists" \
        -o "Dir::Cache=$work" -o APT::Sandbox::User=root "$@"
}
apt_get update
apt_get download ansible-core/trixie
mv ansible-core_*.deb "$out"
