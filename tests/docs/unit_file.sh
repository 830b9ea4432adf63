#!/bin/sh
# The unit file, read by systemd itself: it has no key that systemd does not know where it stands,
# and no value that it can't take. Either is only a warning when a unit starts.
set -e
if ! command -v systemd-analyze >/dev/null; then
    echo "skipped: systemd-analyze is not installed"
    exit 0
fi
folder=$(mktemp -d "${TMPDIR:-/tmp}/florin-unit-XXXXXX")
trap 'rm -rf "$folder"' EXIT
# The program itself is not installed here.
sed 's|^ExecStart=/usr/sbin/florind |ExecStart=/bin/true |' \
    cluster-config/deploy/systemd/florind.service >"$folder/florind.service"
sed 's|^ExecStart=/usr/bin/florinctl |ExecStart=/bin/true |' \
    cluster-config/deploy/systemd/florin-archive.service >"$folder/florin-archive.service"
sed 's|^ExecStart=/usr/bin/florinctl |ExecStart=/bin/true |' \
    cluster-config/deploy/systemd/florin-publish@.service >"$folder/florin-publish@crm.service"
said=$(systemd-analyze verify --man=no "$folder"/*.service 2>&1 | grep florin || true)
if [ -n "$said" ]; then
    echo "unit file: systemd says:"
    echo "$said"
    exit 1
fi
echo "unit file: systemd has nothing to say"
