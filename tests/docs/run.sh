#!/bin/bash
# Runs the `sh run` blocks of runbooks in docs/operating against real nodes, and checks the result.
# A block must print each line of the `text output` block after it, in which `...` is any text.
#
#   tests/docs/run.sh NEW FIRST PAGE[#ANCHOR]...
#
# FIRST is the directory of the binaries that are installed at the start; `apt-get install` switches
# a machine to those in NEW. A host is a directory with its own /etc and /var/lib, and both its
# address and its 127.0.0.1 become one loopback address. Host N is 10.0.0.N, host 1N is 10.0.1.N (a
# second shard), host 2N is 10.1.0.N (a standby), and host 3N is 10.1.1.N (the second shard's).
# A PAGE is found in docs/operating, or among the preparations in
# tests/docs/scenes. With an ANCHOR, only that section and its subsections run. outcome.sh knows each
# runbook by the same address. SHOW=1 prints the commands' output.
set -euo pipefail
cd "$(dirname "$0")/../.."
[ -n "${EXPECTED_EXITS:-}" ] || exec tests/watch_nodes.py tests/docs/run.sh "$@"
. tests/docs/manual.sh
tests=$PWD/tests/docs
new=$(realpath "${1:?usage: run.sh NEW FIRST PAGE...}")
first=$(realpath "$2")
shift 2
work=$(mktemp -d "${TMPDIR:-/tmp}/florin-docs.XXXXXX")
net=127.$((RANDOM % 250 + 2)).$((RANDOM % 250 + 2))
units=$PWD/cluster-config/deploy/systemd
export work new units
may_exit() { echo "$1" >>"$EXPECTED_EXITS"; } # CODE, with which a scene expects a node to end
export -f may_exit
PATH+=:/usr/sbin # for haproxy, when the user is not root
# The rclone remote of the archive's page.
mkdir "$work/offsite"
export RCLONE_CONFIG_OFFSITE_TYPE=alias RCLONE_CONFIG_OFFSITE_REMOTE=$work/offsite

finish() {
    local rc=$? pids pid
    mapfile -t pids < <(cat "$work"/host*/*.pid 2>/dev/null)
    kill -KILL "${pids[@]}" 2>/dev/null || true
    for pid in "${pids[@]}"; do
        while [ -e "/proc/$pid/exe" ]; do sleep 0.05; done
    done
    if [ "$rc" = 0 ]; then rm -rf "${work:?}"; else echo "kept $work" >&2; fi
}
trap finish EXIT

localize() { # HOST <TEXT; host 0 is the workstation
    local addresses="s|10\.0\.0\.|$net.|g; s|10\.0\.1\.|$net.1|g; s|10\.1\.0\.|$net.2|g; s|10\.1\.1\.|$net.3|g"
    if [ "$1" = 0 ]; then
        sed "$addresses"
    else
        sed -e "s|/etc/|$work/host$1/etc/|g; s|/var/lib/|$work/host$1/var/lib/|g" \
            -e "s|127\.0\.0\.1|$net.$1|g; $addresses"
    fi
}

mkdir "$work/bin"
for name in florind florinctl apt-get systemctl ssh scp runuser chown; do
    ln -s "$tests/stand_in.sh" "$work/bin/$name"
done
ln -s "$new/florin-site" "$work/bin/florin-site"
all_hosts=(0 1 2 3 4 11 12 13 21 22 23 24 25 26 34 35 36)
for n in "${all_hosts[@]}"; do
    mkdir -p "$work/host$n"/{etc/florin,etc/haproxy,var/lib/florin}
    ln -s "$first" "$work/host$n/package"
    localize "$n" <cluster-config/deploy/haproxy.cfg >"$work/host$n/etc/florin/haproxy.cfg.example"
    cp cluster-config/deploy/systemd/haproxy.conf "$work/host$n/etc/florin/haproxy.service.example"
done
ln -sfn "$new" "$work/host4/package"

# Prints a runbook as a script for the workstation. Blocks for hosts become scripts of their own.
translate() { # PAGE[#ANCHOR]
    local block hosts n folder
    for folder in operating ../tests/docs/scenes; do
        [ ! -e "docs/$folder/${1%%#*}.md" ] || break
    done
    manual_section "$folder/$1" | awk -v out="$work/$1" '
        /^```sh run/ { file = sprintf("%s.%03d.sh", out, NR); print "#", $3 > file; last = file; next }
        /^```text output/ && last { file = last ".expected"; last = ""; next }
        /^```./ { last = "" }
        /^```/ { file = "" }
        file { print > file }'
    for block in "$work/$1".*.sh; do
        echo "echo; echo '--- ${block##*/}'"
        read -r _ hosts <"$block"
        case $hosts in
        each) hosts="1 2 3" ;;
        shard) hosts="11 12 13" ;;
        all) hosts="1 2 3 11 12 13" ;;
        standby) hosts="21 22 23" ;;
        warm) hosts="24 25 26" ;;
        warm-shard) hosts="34 35 36" ;;
        settings)
            echo '[ ! -e settings ] || . ./settings' >>"$block"
            hosts=
            ;;
        sharded)
            echo "if [ -e eu ]; then $(localize 0 <"$block"); fi"
            continue
            ;;
        listed) # $HOSTS is known only when the page runs
            for n in "${all_hosts[@]}"; do localize "$n" <"$block" >"$block.$n"; done
            echo "for ip in \$HOSTS; do HOST=\${ip##*.} bash -euo pipefail '$block'.\${ip##*.}; done"
            continue
            ;;
        esac
        [ -n "$hosts" ] || localize 0 <"$block"
        for n in ${hosts#host=}; do
            localize "$n" <"$block" >"$block.$n"
            echo "HOST=$n N=$((n % 10)) bash -euo pipefail '$block.$n'"
        done
    done
    echo "'$tests/outcome.sh' '$1'"
}

for page; do
    if [[ $page = *haproxy ]] && ! command -v haproxy >/dev/null; then
        echo "skipped: haproxy is not installed"
    else
        translate "$page" >>"$work/all.sh"
    fi
done

cd "$work/host0"
unset "${!FLORIN_@}"
if ! HOST=0 XDG_STATE_HOME=$work no_proxy='*' PATH="$work/bin:$PATH" bash -euo pipefail "$work/all.sh" >"$work/out" 2>&1; then
    tail -n 30 "$work/out" >&2
    echo "FAILED at PAGE.LINE $(grep '^--- ' "$work/out" | tail -n 1)" >&2
    exit 1
fi
[ -z "${SHOW:-}" ] || cat "$work/out"

shopt -s nullglob
for expected in "$work"/*.expected; do
    block=$(basename "$expected" .expected)
    printed=$(awk -v start="--- $block" '/^--- / { on = $0 == start } on' "$work/out" | tr -s ' ')
    while read -r line; do
        [[ $printed = *${line//.../*}* ]] && continue
        printf '%s\nFAILED: the output lacks: %s\n' "$printed" "$line" >&2
        exit 1
    done < <(localize 0 <"$expected" | tr -s ' ')
done
echo "docs: $*: ran $(grep -c '^--- ' "$work/out") blocks"
