#!/bin/bash
# Builds the Debian package of a commit, or of the work tree, around programs that are already built.
#
#   tests/deployment/package.sh COMMIT|. PROGRAMS_DIR OUT.deb
set -euo pipefail
cd "$(dirname "$0")/../.."
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
mkdir -p "$work/source/build"
if [ "$1" = . ]; then cluster-config/tools/files.sh | tar -c -T -; else git archive "$1"; fi | tar -x -C "$work/source"
find "$2/" -maxdepth 1 -type f -executable -name 'florin*' -exec cp -t "$work/source/build" {} +
# With -o, make does not build them again. Without BUILD, it would look for them in build/lto.
(cd "$work/source" && env -i PATH="$PATH" MAKE='make BUILD=build -o build/florind -o build/florinctl -o build/florin-site' \
    DEB_BUILD_OPTIONS=noautodbgsym DPKG_DEB_COMPRESSOR_TYPE=none dpkg-buildpackage -b -us -uc -nc) >"$work/log" 2>&1 || {
    tail -n 30 "$work/log"
    exit 1
}
mv "$work"/florin_*.deb "$3"
