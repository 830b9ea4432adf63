#!/bin/bash
# Downloads Debian's packages of libraft 0.22.1 into DIR, and prints the suite that had them.
#
#   cluster-config/tools/download-libraft.sh DIR [APT_OPTION...]
#
# It tries the backports of the machine's release, and then trixie, because Debian retires backports
# long before the release itself. The source of each suite is a copy of the machine's own entry, with
# its mirror, keys and options, so apt verifies the download as it does any other. That source and its
# lists stay in a temporary directory, and the machine's apt does not change.
set -euo pipefail

raft_version=0.22.1
codename=$(. /etc/os-release && echo "${VERSION_CODENAME:-}")
out=$(realpath "${1:?usage: cluster-config/tools/download-libraft.sh DIR [APT_OPTION...]}")
apt_options=("${@:2}")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

source_files() { # where apt reads its sources, as configured
    local main parts
    eval "$(apt-config shell main Dir::Etc::sourcelist/f parts Dir::Etc::sourceparts/d)"
    [ ! -f "$main" ] || echo "$main"
    find "$parts" -maxdepth 1 -type f \( -name '*.list' -o -name '*.sources' \) 2>/dev/null | sort
}

# Prints an apt source for SUITE, made from the entry for the machine's own release.
# One-line form: `deb [options] uri suite component...`, the options kept as they are.
suite_from_list() { # FILE SUITE
    awk -v release="$codename" -v wanted="$2" '
        $1 != "deb" { next }
        {
            sub(/[ \t]*#.*/, "")
            options = ""
            rest = $0
            sub(/^[ \t]*deb[ \t]+/, "", rest)
            if (rest ~ /^\[/) {
                end = index(rest, "]")
                options = substr(rest, 1, end) " "
                rest = substr(rest, end + 1)
            }
            n = split(rest, word)
            suite = word[2]
            sub(/\/$/, "", suite)
            main = 0
            for (i = 3; i <= n; i++) {
                main = main || word[i] == "main"
            }
            ours = suite == release || suite == "stable" || suite == "oldstable"
            if (ours && main && word[1] !~ /^cdrom:/) {
                print "deb " options word[1] " " wanted " main"
                exit
            }
        }' "$1"
}

# deb822 form: the stanza is copied field by field (Signed-By with its further lines too) with
# another suite and only the component main.
suite_from_sources() { # FILE SUITE
    awk -v release="$codename" -v wanted="$2" '
        function finish(    i, n, word) {
            ours = main = 0
            n = split(field["suites"], word)
            for (i = 1; i <= n; i++) {
                sub(/\/$/, "", word[i])
                ours = ours || word[i] == release || word[i] == "stable" || word[i] == "oldstable"
            }
            n = split(field["components"], word)
            for (i = 1; i <= n; i++) {
                main = main || word[i] == "main"
            }
            if (ours && main && (" " field["types"] " ") ~ / deb / && !done &&
                tolower(field["enabled"]) !~ /no|false|0/ && field["uris"] !~ /cdrom:/) {
                print "Types: deb"
                print "URIs:" field["uris"]
                print "Suites: " wanted
                print "Components: main"
                printf "%s", others
                done = 1
            }
            split("", field)
            others = ""
            name = ""
        }
        /^#/ { next }
        /^[ \t]*$/ { finish(); next }
        /^[ \t]/ {
            if (name in known) { field[name] = field[name] " " $0 } else { others = others $0 "\n" }
            next
        }
        {
            at = index($0, ":")
            name = tolower(substr($0, 1, at - 1))
            if (name in known) { field[name] = substr($0, at + 1) } else { others = others $0 "\n" }
        }
        BEGIN {
            known["types"]; known["uris"]; known["suites"]; known["components"]; known["enabled"]
        }
        END { finish() }' "$1"
}

write_source() { # FILE SUITE DIR; fails if FILE has no entry for the machine's release
    if [[ $1 == *.sources ]]; then
        suite_from_sources "$1" "$2" >"$3/libraft.sources"
    else
        suite_from_list "$1" "$2" >"$3/libraft.list"
    fi
    [ -s "$3/libraft.${1##*.}" ]
}

apt_get() { # DIR ARGUMENT...
    apt-get -qq -o Dir::Etc::SourceList=/dev/null -o "Dir::Etc::SourceParts=$1/sources" -o APT::Default-Release= \
        -o "Dir::State::Lists=$1/lists" -o Dir::State::status=/dev/null -o "Dir::Cache=$1" -o Acquire::Languages=none \
        -o Acquire::Retries=3 -o APT::Sandbox::User=root "${apt_options[@]}" "${@:2}"
}

suites=(trixie)
[ "$codename" = trixie ] || suites=("$codename-backports" trixie)
# Other vendors also call their suites "stable" or after the release, so each file gets its turn.
mapfile -t files < <(source_files)
for suite in "${suites[@]}"; do
    echo "deps: looking for libraft in $suite" >&2
    for file in "${files[@]}"; do
        dir=$(mktemp -d -p "$work")
        mkdir -p "$dir"/{sources,lists/partial,packages}
        write_source "$file" "$suite" "$dir/sources" || continue
        if (cd "$dir/packages" && apt_get "$dir" update && apt_get "$dir" download {libraft-dev,libraft0}"=$raft_version-*") &>>"$work/log"; then
            mv "$dir"/packages/*.deb "$out"
            echo "$suite"
            exit 0
        fi
    done
done
if [ ! -e "$work/log" ]; then
    echo "deps: no apt source for $codename with the component main is in: ${files[*]}" >&2
    exit 1
fi
cat "$work/log" >&2
echo "deps: this machine's mirror has no libraft-dev $raft_version in ${suites[*]}. Use a full Debian mirror, or" \
    "install that version's packages libraft-dev and libraft0, and run 'make deps' again" >&2
exit 1
