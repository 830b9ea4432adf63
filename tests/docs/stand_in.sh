#!/bin/bash
# Acts as the command that it is linked as, on the simulated host $HOST of run.sh.
set -euo pipefail
host=${work:?}/host${HOST:?}
last=${!#}

stop() { # UNIT
    local pid
    pid=$(cat "$host/$1.pid" 2>/dev/null) || return 0
    [ ! -e "/proc/$pid/exe" ] || kill "$pid"
    while [ -e "/proc/$pid/exe" ]; do sleep 0.05; done
    rm "$host/$1.pid"
}

start() { # UNIT
    local command=(florind --config "$host/etc/florin/florin.conf")
    [ ! -e "$host/$1.pid" ] || [ ! -e "/proc/$(cat "$host/$1.pid")/exe" ] || return 0
    if [ "$1" = florind ] && ! grep -q '^http_threads' "$host/etc/florin/florin.conf"; then
        # The hosts of all runbooks share one machine. With 1,600 workers each, 21 nodes would
        # use up its 32,768 process ids.
        echo 'http_threads = 160' >>"$host/etc/florin/florin.conf"
    fi
    if [ "$1" = haproxy ]; then
        # The test has no haproxy user and no syslog.
        sed -i '/^ *\(user\|group\|log\) /d' "$host/etc/haproxy/haproxy.cfg"
        command=(haproxy -db -f "$host/etc/haproxy/haproxy.cfg")
    fi
    if [ "$1" = florin-archive ]; then
        # The unit's own command line, in which systemd would split the options as a shell does.
        local line
        line=$(sed -n "/^ExecStart=/{s|.*/usr/bin/||; s| /| $host/|g; p}" "${units:?}/$1.service")
        # shellcheck disable=SC2016 # the inner shell expands them
        command=(bash -c 'set -a; . "$1"; eval "exec ${2%\$*} $ARCHIVE_OPTIONS"' -
            "$host/etc/florin/archive.env" "$line")
    fi
    setsid "${command[@]}" >>"$host/$1.log" 2>&1 </dev/null &
    echo $! >"$host/$1.pid"
}

case "${0##*/} $1" in
"florinctl key") exec "${new:?}/florinctl" "$@" ;; # the previous release lacks `key add --output`
florind* | florinctl*) exec "$host/package/${0##*/}" "$@" ;;
"apt-get install") ln -sfn "${new:?}" "$host/package" ;;
"systemctl start") start "$last" ;;
"systemctl stop") stop "$last" ;;
"systemctl enable") touch "$host/$last.enabled" && start "$last" ;;
"systemctl disable") rm -f "$host/$last.enabled" && stop "$last" ;;
"systemctl is-enabled") [ -e "$host/$last.enabled" ] ;;
"systemctl is-active") [ -e "$host/$last.pid" ] && [ -e "/proc/$(cat "$host/$last.pid")/exe" ] ;;
"systemctl restart")
    stop "$last"
    start "$last"
    ;;
"systemctl reload")
    [ "$last" = haproxy ] || exec kill -HUP "$(cat "$host/$last.pid")"
    stop "$last"
    start "$last"
    ;;
ssh*)
    while [[ $1 = -o* ]]; do shift; done
    HOST=${1##*.}
    shift
    [ ! -e "$work/host$HOST/unplugged" ] || { echo "ssh: connect to host $HOST port 22: No route to host" >&2 && exit 255; }
    set -- "${@/#"$work/host$HOST"/}"
    exec "${@/#\//$work/host$HOST/}"
    ;;
scp*)
    mapfile -t paths < <(printf '%s\n' "$@" | sed -E "s|^root@[0-9.]*\.([0-9]+):|$work/host\1|")
    cp "${paths[@]}"
    # A real data_dir is the same on every host, so a copied configuration gets its new host's.
    if [[ $last = root@* && $* = *florin.conf* ]]; then
        sed -i "/^data_dir/s|= .*|= ${paths[-1]%/etc/*}/var/lib/florin|" "${paths[-1]}/florin.conf"
    fi
    ;;
runuser*) exec "${@:4}" ;;
chown* | "systemctl daemon-reload") ;;
*)
    echo "no stand-in for: ${0##*/} $*" >&2
    exit 1
    ;;
esac
