#!/bin/bash
# Lists what the logs of some suites say was skipped. With MISSING_PACKAGE=fail, as in CI, it fails
# if a package was missing.
#
#   tests/skips.sh LOG...
skips=$(grep -ahsE '(^|: )skipped( test)?(: |$)|; not checked: ' "$@" </dev/null | sort -u)
[ -z "$skips" ] || printf 'Skipped:\n  %s\n' "${skips//$'\n'/$'\n  '}"
if [ "${MISSING_PACKAGE:-}" = fail ] && grep -qE 'is (not installed|missing)|found none' <<<"$skips"; then
    echo "FAILED: a test was skipped for a missing package, which make test-deps must install"
    exit 1
fi
