# Checks that are turned off, and why:
# - easily-swappable-parameters reports any two adjacent parameters of one type.
# - implicit-widening-of-multiplication-result reports constants such as 16 * 1024.
# - DeprecatedOrUnsafeBufferHandling asks for C11 Annex K, which glibc does not have.
# - assignment-in-if-condition, inc-dec-in-conditions, casting-through-void,
#   multi-level-implicit-pointer-conversion and int09-c only ask for another style.
# - invalid-enum-default-initialization and EnumCastOutOfRange report 0, which means "none" in the
#   enums that begin at 1.
# - unsafe-functions and Errno report only rewind, which is used on regular files. tidy.sh forbids
#   the unbounded string functions.
# - ArrayBound does not know invariants such as "a row has a cell". It and the checks of taint take
#   time, and find no fault here.
# - The last group has aliases, which would run a check twice.
Checks: >
  -*, bugprone-*, cert-*, clang-analyzer-*,
  -bugprone-easily-swappable-parameters,
  -bugprone-implicit-widening-of-multiplication-result,
  -clang-analyzer-security.insecureAPI.DeprecatedOrUnsafeBufferHandling,
  -bugprone-assignment-in-if-condition, -bugprone-inc-dec-in-conditions,
  -bugprone-casting-through-void, -bugprone-multi-level-implicit-pointer-conversion, -cert-int09-c,
  -bugprone-invalid-enum-default-initialization, -clang-analyzer-optin.core.EnumCastOutOfRange,
  -bugprone-unsafe-functions, -clang-analyzer-unix.Errno,
  -clang-analyzer-security.ArrayBound, -clang-analyzer-optin.taint.*,
  -bugprone-command-processor, -bugprone-float-loop-counter, -bugprone-random-generator-seed,
  -bugprone-unchecked-string-to-number-conversion, -cert-arr39-c, -cert-dcl37-c, -cert-dcl51-cpp,
  -cert-msc24-c, -cert-msc33-c
WarningsAsErrors: '*'
CheckOptions:
  - key: bugprone-reserved-identifier.AllowedIdentifiers
    value: _GNU_SOURCE
  # Formatted output is left out: streams are checked once, when they are flushed.
  - key: cert-err33-c.CheckedFunctions
    value: "::aligned_alloc;::bsearch;::calloc;::fgets;::fopen;::fread;::freopen;::fseek;::ftell;\
      ::malloc;::memchr;::mktime;::realloc;::rename;::sscanf;::strchr;::strstr;::strtol;::strtoll;\
      ::strtoul;::strtoull;::tmpfile"
