#!/bin/bash
# Lints the files added since release 0.1.0: clang-tidy for C, shellcheck for scripts, ESLint for
# JavaScript and TypeScript, tsc for JavaScript that has a jsconfig.json, flake8 and mypy for
# Python, and ansible-lint.
#
#   cluster-config/tools/lint.sh [FILE...]      only these files
#   cluster-config/tools/lint.sh --list         print the files that would be checked
#
# Clang's analyzer takes two thirds of the time. With ANALYZE_SINCE=COMMIT, it reads only the files
# that differ from that commit. The other checks always read every file.
set -euo pipefail
cd "$(dirname "$0")/../.."

release=1e3017b
npm_bin=tests/node_modules/.bin

released_files() { # under their current names
    {
        git ls-tree -r --name-only "$release" | sed 's/^/=\t/'
        git log --reverse --format= --name-status -M40% -l0 --diff-filter=RD "$release..HEAD"
        git diff --name-status -M40% --diff-filter=RD HEAD
    } | awk -F '\t' '
        function base(path) { sub(/.*\//, "", path); return path }
        $1 == "=" { released[$2]; next }
        $2 in released { delete released[$2]; if (base($2) == base($3)) released[$3] }
        END { for (file in released) print file }'
}

new_files() {
    git cat-file -e "$release" 2>/dev/null || {
        echo "lint: needs the git history back to $release; run git fetch --unshallow" >&2
        exit 1
    }
    git ls-files -co --exclude-standard | grep -vxFf <(released_files && git ls-files -d)
}

if [ $# = 0 ] || [ "$1" = --list ]; then
    files=$(new_files)
else
    files=$(printf '%s\n' "$@")
fi
matching() { grep -E "$1" <<<"$files" || true; }
files=$(matching '\.([ch]|sh|bash|m?[jt]s|py)$|^cluster-config/deploy/ansible/.*\.yml$')
[ "${1:-}" != --list ] || exec echo "$files"

c_flags=(-xc -std=gnu23 -I. --embed-dir="${BUILD:-build}/api/console" -DFLORIN_VERSION='"lint"')
# The analyzer does not know C23's va_start, and would take every va_list for uninitialized.
c_flags+=('-D__builtin_c23_va_start(list,...)=__builtin_va_start(list,0)')

# One run for all sources, without the system's headers: a run for each takes half a minute in all.
included_files() {
    matching '\.c$' | sed 's/.*/#include "&"/' | clang-22 "${c_flags[@]}" -w -nostdinc -MM -MG - | tr ' ' '\n'
}

lone_headers() { # those that no checked source includes, even through another header
    matching '\.h$' | grep -vxFf <(included_files) || true
}

# Other headers are checked through the files that include them. max-nodes bounds the analyzer's
# search in each function, which keeps the whole run to a few minutes. With ModelPOSIX, it would
# report a descriptor of -1 even where the code handles the EBADF that follows.
clang_tidy() { # OPTION...; reads the files' names
    local headers glib
    read -ra glib < <(pkg-config --cflags glib-2.0)
    headers=$(matching '\.h$' | paste -sd'|')
    xargs -r -P "${JOBS:-$(nproc)}" -I{} clang-tidy-22 --quiet "$@" \
        --config-file=cluster-config/tools/clang-tidy.yaml --header-filter="(${headers:-^})\$" {} \
        -- "${c_flags[@]}" "${glib[@]/#-I/-isystem}" -fno-caret-diagnostics \
        -Xclang -analyzer-config -Xclang max-nodes=15000,unix.StdCLibraryFunctions:ModelPOSIX=false
}

unchanged_files() {
    [ -z "${ANALYZE_SINCE:-}" ] || git ls-tree -r --name-only "$ANALYZE_SINCE" |
        grep -vxFf <(git diff --name-only --no-renames "$ANALYZE_SINCE")
}

# The check of streams does not know that a failed assertion of cmocka ends the test.
lint_c() {
    local units unchanged analyzed status=0
    units=$(matching '\.c$' && lone_headers)
    unchanged=$(grep -xFf <(unchanged_files) <<<"$units" || true)
    analyzed=$(grep -vxFf <(echo "$unchanged") <<<"$units" || true)
    sed '/^tests\//d' <<<"$analyzed" | clang_tidy || status=1
    sed '/^tests\//!d' <<<"$analyzed" | clang_tidy --checks=-clang-analyzer-unix.Stream || status=1
    clang_tidy '--checks=-clang-analyzer-*' <<<"$unchanged" || status=1
    return $status
}

check_types() {
    local project
    for project in $(cluster-config/tools/files.sh '*/jsconfig.json'); do
        [ -z "$(matching "^${project%/*}/.*js\$")" ] || "$npm_bin/tsc" -p "$project" || return 1
    done
}

# Ansible finds a collection only under its own name, so a copy is checked.
lint_ansible() (
    [ -n "$(matching '\.yml$')" ] || exit 0
    copy=$(mktemp -d)
    trap 'rm -rf "$copy"' EXIT
    mkdir -p "$copy/ansible_collections/florin"
    cp -RL cluster-config/deploy/ansible "$copy/ansible_collections/florin/cluster"
    cd "$copy/ansible_collections/florin/cluster" && rm galaxy.yml
    HOME=$copy ANSIBLE_COLLECTIONS_PATH=$copy LC_ALL=C.UTF-8 ansible-lint --offline --strict -q playbooks roles </dev/null 2>&1 | cat
)

failed=()
lint_c || failed+=(clang-tidy)
matching '\.(ba)?sh$' | xargs -r shellcheck -x || failed+=(shellcheck)
matching 'js$' | xargs -r "$npm_bin/eslint" -c tests/eslint.config.js --max-warnings 0 ||
    failed+=(eslint)
# `make client-lint` has the client's own TypeScript.
matching '^tests/.*ts$' | xargs -r "$npm_bin/eslint" -c tests/eslint-ts.config.js --max-warnings 0 ||
    failed+=(typescript-eslint)
check_types || failed+=(tsc)
matching '\.py$' | xargs -r flake8 --max-line-length 100 || failed+=(flake8)
# The collection's plugins import each other, by paths that start at its directory.
matching '^(cluster-config|api|node|docs)/.*\.py$' | MYPYPATH=cluster-config/deploy/ansible xargs -r \
    mypy --strict --ignore-missing-imports --explicit-package-bases \
    --no-error-summary --cache-dir /dev/null || failed+=(mypy)
lint_ansible || failed+=(ansible-lint)

if [ ${#failed[@]} != 0 ]; then
    echo "lint: FAILED: ${failed[*]}"
    exit 1
fi
echo "lint: $(wc -l <<<"$files") files passed"
