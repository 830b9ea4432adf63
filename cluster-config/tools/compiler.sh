#!/bin/bash
# Florin is C23, for GCC 16 or Clang 22. Debian bookworm and trixie have only the latter.
#
#   cluster-config/tools/compiler.sh                 prints the default compiler, which may not be installed yet
#   cluster-config/tools/compiler.sh COMMAND...      fails if that compiler is too old

is_recent() { # COMMAND...
    printf '#if __GNUC__ < 16 && __clang_major__ < 22\n#error\n#endif\n' | "$@" -E - &>/dev/null
}

if [ $# = 0 ]; then
    if is_recent gcc; then echo gcc; else echo clang-22; fi
elif ! is_recent "$@"; then
    echo "florin needs GCC 16 or Clang 22, and '$*' is older or missing: run 'make deps', and leave CC unset" >&2
    exit 1
fi
