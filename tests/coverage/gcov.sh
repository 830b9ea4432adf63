#!/bin/bash
# Runs gcov for gcovr. Debian's gcovr cannot read a suffix that gcov 16 gives to a branch that never
# ran, and would leave such branches out of the total.
set -euo pipefail
said=$(gcov "$@")
sed -n "s/^Creating '\(.*\)'\$/\1/p" <<<"$said" | xargs -r -d '\n' sed -i -E 's/^(branch .* never executed) \(.*\)$/\1/'
echo "$said"
