#!/bin/bash
# Installs the manual, with the changelog, the alert rules and the dashboard, for `make install`.
#
#   cluster-config/tools/install-manual.sh DIRECTORY
#
# A link to any other file of the source tree becomes that file's path, because it is not installed.
set -euo pipefail
manual=${1:?usage: install-manual.sh DIRECTORY}

install -d "$manual"
for part in docs/*; do
    [[ $part != docs/man && $part != docs/site ]] || continue
    rm -rf "${manual:?}/${part#docs/}" # its pages may have moved since an earlier install
    cp -R "$part" "$manual"
done
cp cluster-config/deploy/monitoring/florin-alerts.yml cluster-config/deploy/monitoring/florin-dashboard.json "$manual/monitoring"
gzip -9n <debian/changelog >"$manual/changelog.gz"
# shellcheck disable=SC2016 # the backticks are Markdown
find "$manual" -name '*.md' -exec sed -i -E \
    -e 's|\]\(\.\./\.\./debian/changelog\)|](../changelog.gz)|g' \
    -e 's|\]\(\.\./\.\./cluster-config/deploy/monitoring/|](../monitoring/|g' \
    -e 's|\[`([^]]*)`\]\(\.\./\.\./\1\)|`\1` in the source|g' \
    -e 's,\[([^]]*)\]\(\.\./\.\./((api|cluster-config|tests)/[^)]*)\),\1 (`\2` in the source),g' {} +
chmod -R u=rwX,go=rX "$manual"
