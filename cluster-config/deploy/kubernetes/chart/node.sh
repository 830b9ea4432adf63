#!/bin/bash
# Runs in a node's pod, in its volume. `run` is the pod's command, and florin-kube.sh calls the rest.
# The file `id` holds the node's id. Without it, or while the file `hold` exists, the pod only waits.
# The file `founding` holds the number of founders, and keeps the pod out of the Service.
set -euo pipefail
umask 077
heartbeat=/dev/shm/heartbeat # for the liveness probe; in memory, so that no disk delays the main loop

write() { echo "$2" >"$1.tmp" && sync "$1.tmp" && mv "$1.tmp" "$1" && sync .; } # FILE TEXT
state() { if [ -e hold ]; then echo held; elif [ -e id ]; then echo started; else echo empty; fi; }

# Prints the path of a new configuration. With NODES, the members are the shard's first pods.
configure() { # ID [NODES]
    local n file=/tmp/florin-$command.conf
    cat /etc/florin/chart/florin.conf - >"$file" <<END
cluster_id = ${HOSTNAME%-*}
node_id = $1
advertise_url = https://$HOSTNAME.${SERVICE:?}:8443
peer_certificate_file = /etc/florin/tls/node-$1.crt
peer_key_file = /etc/florin/tls/node-$1.key
END
    [ $# = 2 ] || echo "member = $1 $HOSTNAME.$SERVICE:7001" >>"$file"
    for ((n = 0; n < ${2:-0}; n++)); do echo "member = $((n + 1)) ${HOSTNAME%-*}-$n.$SERVICE:7001"; done >>"$file"
    echo "$file"
}

# florind is restarted here, because no command could reach the volume of a pod in a crash loop.
# A wrong configuration is not repaired in the volume, so it ends the container, where operators see it.
run() {
    local code stopping=
    trap 'stopping=yes' TERM
    until [ "$stopping" ]; do
        rm -f /tmp/idle $heartbeat
        if [ "$(state)" = started ]; then
            FLORIN_HEARTBEAT_FILE=$heartbeat florind --config "$(configure "$(<id)")" &
            while [[ -e /proc/$! && ! -e hold && ! $stopping ]]; do sleep 1; done
            kill $! 2>/dev/null || true
            wait $! && code=0 || code=$?
            case $code in
            0) ;;
            2) exit 2 ;;
            3 | 4) write hold "exit code $code" ;;
            *) sleep 5 ;;
            esac
        else
            echo "this volume is $(state): waiting for florin-kube.sh; see docs/operating/kubernetes.md"
            while [[ (-e hold || ! -e id) && ! $stopping ]]; do : >/tmp/idle && sleep 1; done
        fi
    done
}

command=$1 founder=$((${HOSTNAME##*-} + 1))
shift
# A command continues here when kubectl is interrupted, so the next one waits for it.
[[ $command = run || $command = state ]] || { exec 9>/tmp/lock && flock 9; }
case $command in
run | state) "$command" ;;
hold) write hold "by the operator" && until [ -e /tmp/idle ]; do sleep 1; done ;;
resume) rm -rf restore hold ;;
format)
    [ -e founding ] || { florind --config "$(configure $founder "$1")" --format && write founding "$1"; }
    [ "$(<founding)" = "$1" ] || { echo "$HOSTNAME was formatted for $(<founding) nodes; set shards back" >&2 && exit 1; }
    ;;
start) [ ! -e founding ] || write id $founder ;;
serve) rm -f founding && sync . ;;
join)
    config=$(configure "$1")
    florind --config "$config" --check && florind --config "$config" --format --join && write id "$1"
    ;;
recover) florinctl recover --config "$(configure "$(<id)")" "$@" ;;
restore) florinctl restore "${@:2}" --config "$(configure $founder "$1")" && rm -f founding && write id $founder ;;
*) exit 2 ;;
esac
