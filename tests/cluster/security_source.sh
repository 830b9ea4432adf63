#!/bin/bash
# Gives a debootstrap system the security updates, which an installed Debian and Debian's container
# images have. Bookworm's Clang 22 is only there.
#
#   tests/cluster/security_source.sh ROOT SUITE
set -euo pipefail
# shellcheck disable=SC2016 # apt's own variable
mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Created-By: Packages' 'Label: Debian-Security' | sed -n 1p)
echo "deb ${mirror:?apt names no mirror of the security updates} $2-security main" >"$1/etc/apt/sources.list.d/security.list"
