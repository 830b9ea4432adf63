#!/bin/bash
# Fails a deployment over to its warm standby. Each run reads from the hosts how far the failover
# is, so any run can be killed and repeated. docs/operating/warm-failover.md is the runbook.
set -euo pipefail

usage() {
    cat <<'END'
florin-site: fail every shard over to its warm standby

  florin-site failover HOST... [--archiver HOST] [--fenced] [--dry-run] [--yes]
      Make the standbys on these hosts the voters of their shards. It shows what will be lost,
      and asks once. It stops and disables the old voters, recovers and starts the standbys, and
      admits the shards. They stay closed until you reopen them. Repeat it after any failure.
  florin-site undo [HOST...]
      Give up the failover that was begun from this account, if no shard has committed in its new
      generation. The standbys are standbys again, and the old voters and archivers are enabled.
      From elsewhere, give every HOST and the options of that failover.

options:
  --archiver HOST  Also stop and disable florin-archive there. Can be repeated.
  --fenced  State that the old hosts which cannot be reached have no power or no network.
  --dry-run  Check every host and show the plan. Change nothing.
  --yes  Do not ask. It never implies --fenced.
  --archive DIR  Append the entries that only the archive has. DIR is a copy on each HOST.
  --identity FILE  The archive's private key, on each HOST.
  --force  Go on although something answers at the old voters' peer addresses.
  --via COMMAND  Run `COMMAND HOST WORD...` in place of `ssh root@HOST WORD...`.
  --config FILE  The nodes' configuration. The default is /etc/florin/florin.conf.

environment:
  FLORIN_OPERATOR_KEY  An operator's key.
  FLORIN_CA  The authority of the nodes' HTTPS certificates.
  FLORIN_ENDPOINTS  The home shard, if it is not among the hosts.

exit codes:
  0  Done.
  1  Refused or failed. The message says how to go on.
  2  Invalid command line.
END
}

hosts=() archivers=() via=() lead_options=() archive_files=()
config=/etc/florin/florin.conf fenced='' dry_run='' yes=''
record=${XDG_STATE_HOME:-${HOME:-.}/.local/state}/florin-site/failover
declare -A fact=() site=() # fact[HOST.NAME]; site[CLUSTER] has its hosts

fail() { # MESSAGE [EXIT_CODE]
    echo "florin-site: $1" >&2
    exit "${2:-1}"
}

# ssh hands the words to a shell, so check_word has limited them to plain characters.
on() { # HOST WORD...
    if [ ${#via[@]} != 0 ]; then
        "${via[@]}" "$@"
    else
        ssh -oBatchMode=yes -oConnectTimeout=5 -oServerAliveInterval=5 "root@$1" "${@:2}"
    fi
}
as_florin() { on "$1" runuser -u florin -- "${@:2}"; }
recover() { as_florin "$1" florinctl recover --config "$config" --verify-later "${@:2}"; }
control() { on "${!#}" systemctl "${@:1:$#-1}"; } # ARGUMENT... HOST
reach() { on "$1" true; }

check_word() {
    [[ $1 =~ ^[A-Za-z0-9/._:+][A-Za-z0-9/._:+-]*$ ]] ||
        fail "'$1' is no host or path of letters, digits and / . _ : + -" 2
}

# Runs `COMMAND... HOST` for all hosts at once. Leaves each output in $tmp/HOST, and the hosts on
# which it failed in `failed`.
try_each() { # 'HOST...' COMMAND...
    local host
    local -A jobs=()
    failed=''
    for host in $1; do
        "${@:2}" "$host" >"$tmp/$host" 2>"$tmp/$host.error" </dev/null &
        jobs[$host]=$!
    done
    for host in $1; do
        wait "${jobs[$host]}" && continue
        failed+=" $host"
        sed "s|^|$host: |" "$tmp/$host.error" >&2
    done
}

each() { # WHAT 'HOST...' COMMAND...
    [ -n "${2// /}" ] || return 0
    echo "$1: ${2# }"
    try_each "${@:2}"
    [ -z "$failed" ] || fail "this failed on$failed. Remove the cause, and repeat the command"
}

get() { # URL
    curl -sS --fail-with-body --max-time 5 ${FLORIN_CA:+--cacert "$FLORIN_CA"} \
        -H @<(echo "Authorization: Bearer $FLORIN_OPERATOR_KEY") "$1"
}

setting() { # NAME, from the caller's $text
    sed -nE "s/^\s*$1\s*=\s*([^#]*[^#[:space:]]).*/\1/p" <<<"$text"
}

# Prints facts, one a line. A running node tells them through its API, a stopped one through
# `recover`, which changes nothing without --yes.
describe() { # HOST
    local text url dir
    text=$(as_florin "$1" cat "$config")
    url=$(setting advertise_url)
    [ -n "$url" ] || url=$(setting https_listen | sed 's|^|https://|')
    [ -n "$url" ] || url=http://$(setting http_listen)
    url=$(sed -E "s#//(0\.0\.0\.0|\[::\]):#//$1:#; s#/\$##" <<<"$url")
    dir=$(setting data_dir)
    [[ $dir = /* ]] || dir=${config%/*}/$dir
    check_word "$dir"
    printf '%s\n' "cluster $(setting cluster_id)" "id $(setting node_id)" "url $url" "dir $dir"
    if text=$(get "$url/v1/cluster"); then
        jq -r '"running 1", "time \(.clock)", "phase \(.phase)", "level \(.feature_level)",
            "shard \(.shard // "")", "leader \(.leader // "")", "from \(.lost_tail_from // "")",
            "voters \([.members[] | select(.role == "voter") | "\(.id)=\(.address)"] | join(" "))"' <<<"$text"
    else
        recover "$1" | sed -n 's/^  new voters/pending/p; s/^  voters */voters /p
            s/^  last  *entry at/time/p; s/.*survivor: --other/place/p'
    fi
}

inspect() { # 'HOST...'
    local host name value
    try_each "$1" describe
    [ -z "$failed" ] || fail "cannot inspect$failed. Check the key and the host, or leave the host out"
    for host in $1; do
        for name in running phase level shard leader from pending place voters; do fact[$host.$name]=''; done
        while read -r name value; do fact[$host.$name]=$value; done <"$tmp/$host"
        [ -n "${fact[$host.voters]}" ] || fail "$host names no voters. Upgrade florin there, or leave the host out"
    done
}

survey() {
    local host
    inspect "${hosts[*]}"
    for host in "${hosts[@]}"; do
        [ -n "$(absent "$host" "${fact[$host.id]}=")" ] || fail "$host names a node a second time" 2
        site[${fact[$host.cluster]}]+=" $host"
    done
    # One standby cannot fail over, nor prove to an undo that the others have not.
    for host in $(those is_standby "${hosts[*]}"); do
        [ "${site[${fact[$host.cluster]}]}" != " $host" ] ||
            fail "$command needs two standbys of ${fact[$host.cluster]}"
    done
}

absent() { # HOST 'ID=ADDRESS...': prints those members of its cluster that are not among the hosts
    local member host
    for member in $2; do
        for host in ${site[${fact[$1.cluster]}]:-}; do
            [ "${fact[$host.id]}" != "${member%%=*}" ] || continue 2
        done
        echo "$member"
    done
}

has_majority() { # HOST: whether the hosts are a majority of the voters that it knows
    (($(absent "$1" "${fact[$1.voters]}" | wc -l) * 2 < $(wc -w <<<"${fact[$1.voters]}")))
}

is_recovered() { [ -n "${fact[$1.pending]}" ] || has_majority "$1"; }
is_standby() { ! is_recovered "$1"; }
is_running() { [ -n "${fact[$1.running]}" ]; }
is_serving() { has_majority "$1" && [ -n "${fact[$1.leader]}" ]; }
is_open() { is_serving "$1" && [ "${fact[$1.phase]}" = open ]; }
is_lead() { as_florin "$1" test -d "${fact[$1.dir]}/before-recovery/lead" </dev/null; }

those() { # TEST 'HOST...'
    local host
    for host in $2; do if "$1" "$host"; then printf ' %s' "$host"; fi; done
}

old_voters() { # prints their hosts. A pending node shows the voters from before its recovery.
    local host
    for host in "${hosts[@]}"; do
        has_majority "$host" || absent "$host" "${fact[$host.voters]}"
    done | sed -E 's/^[0-9]+=\[?//; s/\]?:[0-9]+$//' | sort -u | paste -sd' '
}

show_plan() {
    local cluster host file standbys
    for cluster in "${!site[@]}"; do
        standbys=$(those is_standby "${site[$cluster]}")
        echo "cluster $cluster:"
        for host in ${site[$cluster]}; do
            echo "  $host: node ${fact[$host.id]}, $(is_standby "$host" && echo standby || echo recovered), last entry at ${fact[$host.time]}"
        done
        for host in $standbys; do
            ((${fact[$host.level]:-4} >= 4)) || fail "a failover needs feature level 4 on $cluster"
            for file in "${archive_files[@]}"; do
                as_florin "$host" test -r "$file" </dev/null || fail "florin cannot read $host:$file"
            done
        done
        [ -n "$standbys" ] || continue
        echo "  What was booked after the newest of these entries${archive_files:+, and is not in the archive,} is lost until it is resent."
        [ -z "${fact[$host.leader]}" ] ||
            echo "  The old voters still serve: 'florinctl cluster switchover' would lose nothing."
    done
}

fence() {
    local old unreachable answer
    old=$(old_voters)
    [ -n "$old" ] || return 0
    try_each "$(printf '%s\n' "${archivers[@]}" "${old// /$'\n'}" | sort -u)" reach
    unreachable=$failed
    echo "to stop and disable: the old voters on $old, and ${archivers[*]:+the archiver on }${archivers[*]:-no archiver}"
    [ -z "$unreachable" ] || [ -n "$fenced" ] ||
        fail "cannot reach$unreachable. Cut their power or network, then repeat with --fenced"
    [ -z "$dry_run" ] || return 0
    if [ -z "$yes" ]; then
        printf 'Type "yes" to fail over: '
        read -r answer || true
        [ "${answer%$'\r'}" = yes ] || fail "nothing was done"
    fi
    mkdir -p "${record%/*}"
    declare -p hosts archivers archive_files via config | sed 's/^declare/declare -g/' >"$record"
    # shellcheck disable=SC2317 # `those` calls it
    answers() { [[ "$unreachable " != *" $1 "* ]]; }
    each "disabling the old voters" "$(those answers "$old")" control disable --now florind
    each "disabling the archiver" "$(those answers "${archivers[*]}")" control disable --now florin-archive
}

lead() { # HOST
    local host others=()
    for host in ${site[${fact[$1.cluster]}]}; do others+=(--other "${fact[$host.place]}"); done
    recover "$1" "${others[@]}" "${lead_options[@]}" --lead --closed --yes
}

drop_copy() { as_florin "$1" rm -rf "${fact[$1.dir]}/lead"; }

follow() { # HOST
    local from=${fact[${fact[$1.cluster]}:lead]} dir=${fact[$1.dir]}
    drop_copy "$1"
    as_florin "$from" tar -C "${fact[$from.dir]}/before-recovery" -cz lead | as_florin "$1" tar -C "$dir" -xz
    recover "$1" --follow "$dir/lead" --yes
}

recover_standbys() {
    local standbys cluster host best leads='' followers=''
    standbys=$(those is_standby "${hosts[*]}")
    each "stopping the standbys" "$standbys" control stop florind
    inspect "$standbys"
    for cluster in "${!site[@]}"; do
        standbys=$(those is_standby "${site[$cluster]}")
        [ -n "$standbys" ] || continue
        if [ "$standbys" = "${site[$cluster]}" ]; then
            best=$(for host in $standbys; do echo "${fact[$host.place]} $host"; done |
                sort -t: -k2V | sed -n '$s/.* //p')
            leads+=" $best"
        else
            read -r best _ <<<"$(those is_lead "$(those is_recovered "${site[$cluster]}")")"
            [ -n "$best" ] || fail "no host has the lead of $cluster. Add it, or leave out$standbys"
        fi
        fact[$cluster:lead]=$best
        for host in $standbys; do [ "$host" = "$best" ] || followers+=" $host"; done
    done
    each "recovering the leads" "$leads" lead
    for host in $leads; do sed -n "s|^The archive|$host: the archive|p" "$tmp/$host"; done
    each "following the leads" "$followers" follow
}

await_ready() { # HOST
    local deadline=$((SECONDS + 600))
    until get "${fact[$1.url]}/readyz" 2>/dev/null; do
        ((SECONDS < deadline)) || fail "not ready after ten minutes; see journalctl -u florind"
        sleep 0.2
    done
}

clean_up() { as_florin "$1" rm -rf "${fact[$1.dir]}/lead" "${fact[$1.dir]}/before-recovery"; }

admit() {
    local cluster host shard
    local -A urls=()
    for host in "${hosts[@]}"; do urls[${fact[$host.shard]:-home}]+=",${fact[$host.url]}"; done
    [ -z "${urls[home]:-}" ] || export FLORIN_ENDPOINTS=${urls[home]#,}
    [ -n "${fact[$host.shard]}" ] || return 0
    echo "admitting the shards: ${!urls[*]}"
    for shard in "${!urls[@]}"; do
        florinctl shard endpoints "$shard" "${urls[$shard]#,}" --timeout 60s >/dev/null 2>"$tmp/error" ||
            fail "$(cat "$tmp/error")"
    done
    florinctl shard repair --timeout 60s ||
        fail "the shards are not admitted. See docs/operating/restoring-shards.md, and repeat the command"
}

failover() {
    local host
    survey
    [ "$(those is_open "${hosts[*]}")" != " ${hosts[*]}" ] || {
        echo "These hosts already serve as the voters. Nothing was done."
        return
    }
    [ -z "${archive_files:-}" ] || [ -z "$(those is_recovered "${hosts[*]}")" ] || grep -qs 'archive_files=(.*"' "$record" ||
        fail "it is too late for --archive, unless this failover began with it. Undo and repeat, or leave it out"
    show_plan
    fence
    [ -z "$dry_run" ] || {
        echo "This was a dry run. Nothing was done."
        return
    }
    recover_standbys
    each "starting the new voters" "${hosts[*]}" control start florind
    each "waiting until they are ready" "${hosts[*]}" await_ready
    inspect "${hosts[*]}"
    admit
    each "removing the old logs" "${hosts[*]}" clean_up
    rm -f "$record"
    echo "The failover is done. Reopen this site: see docs/operating/reopening.md."
    for host in "${hosts[@]}"; do echo "${fact[$host.from]}"; done | sed '/^$/d' | sort | sed -n '1s/^/lost_tail_from: /p'
    echo "export FLORIN_ENDPOINTS=${FLORIN_ENDPOINTS:-}"
}

take_back() { recover "$1" --undo --yes; }
is_follower() { ! is_lead "$1"; }

# A node proves its part only while it is stopped. The leads go last, so that a failover can still
# go on after an interrupted undo.
undo() {
    local recovered running host why='' old leads
    survey
    recovered=$(those is_recovered "${hosts[*]}")
    [ -z "$(those is_serving "$recovered")" ] ||
        fail "the new generation has committed, so it cannot be undone. Repeat the failover to finish it"
    running=$(those is_running "$recovered")
    each "stopping the recovered nodes" "$recovered" control stop florind
    inspect "$recovered"
    for host in $recovered; do
        [ -n "${fact[$host.pending]}" ] || why="$host may have committed in the new generation"
        [ -z "$(absent "$host" "${fact[$host.pending]}")" ] || why="$host has a fellow voter that was not named"
    done
    if [ -n "$why" ]; then
        each "starting them again" "$running" control start florind
        fail "$why, so nothing was undone. Repeat the failover to finish it"
    fi
    leads=$(those is_lead "$recovered")
    each "removing copies of the leads' logs" "${hosts[*]}" drop_copy
    each "undoing the followers" "$(those is_follower "$recovered")" take_back
    each "undoing the leads" "$leads" take_back
    each "starting the standbys" "${hosts[*]}" control start florind
    old=$(old_voters)
    echo "enabling the old voters: $old"
    try_each "$old" control enable --now florind # one that is dead must not hold up the archiver
    old=$failed
    each "enabling the archiver" "${archivers[*]}" control enable --now florin-archive
    [ -z "$old" ] || fail "all else is undone. Enable florind on$old, or replace those nodes"
    rm -f "$record"
    echo "The failover is undone."
}

command=''
while [ $# != 0 ]; do
    [[ $1 != --*=* ]] || set -- "${1%%=*}" "${1#*=}" "${@:2}"
    case $1 in --archiver | --archive | --identity | --via | --config)
        [ -n "${2:-}" ] || fail "$1 needs a value" 2
        [ "$1" = --via ] || check_word "$2"
        ;;
    esac
    case $1 in
    -h | --help) usage && exit ;;
    --fenced) fenced=1 ;;
    --dry-run) dry_run=1 ;;
    --yes) yes=1 ;;
    --force) lead_options+=(--force) ;;
    --archive | --identity) lead_options+=("$1" "$2") archive_files+=("$2") && shift ;;
    --archiver) archivers+=("$2") && shift ;;
    --via) read -ra via <<<"$2" && shift ;;
    --config) config=$2 && shift ;;
    -*) fail "unknown option $1; see florin-site --help" 2 ;;
    *) if [ -z "$command" ]; then command=$1; else check_word "$1" && hosts+=("$1"); fi ;;
    esac
    shift
done
[[ $command = failover || $command = undo ]] || fail "give failover or undo; see florin-site --help" 2
[[ $command = failover || -z $dry_run ]] || fail "--dry-run goes with failover" 2
[[ "${lead_options[*]}" != *--identity* || "${lead_options[*]}" = *--archive* ]] ||
    fail "--identity goes with --archive" 2
if [[ $command = undo && ${#hosts[@]} = 0 ]]; then
    [ -s "$record" ] || fail "no failover is under way from this account; see florin-site --help"
    # shellcheck source=/dev/null
    . "$record"
fi
[ ${#hosts[@]} != 0 ] || fail "name the standbys' hosts; see florin-site --help" 2
[[ "${hosts[*]} ${archivers[*]}" != */* ]] || fail "a host's name has no /" 2
[ -n "${FLORIN_OPERATOR_KEY:=${FLORIN_KEY:-}}" ] || fail "set FLORIN_OPERATOR_KEY" 2
for tool in curl jq florinctl; do command -v $tool >/dev/null || fail "install $tool"; done
tmp=$(mktemp -d)
trap 'rm -rf "$tmp"' EXIT
"$command"
