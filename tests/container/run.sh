#!/bin/bash
# Builds the image on a debootstrap base, and runs the services of the Compose file from it with
# buildah's chroot isolation. As root; it needs no registry and no container engine.
#
#   tests/container/run.sh bookworm|trixie
#
# STORE=DIRECTORY keeps the base and the image's layers there for the next run.
#
# The test runs the Containerfile, the shell commands of the containers' page, and a restart that
# must keep the bet. It runs each service in a network namespace of its own, with the command, user,
# environment, volumes, dropped capabilities, file limit and health check that the Compose file
# gives.
set -euo pipefail
cd "$(dirname "$0")/../.."
. tests/docs/manual.sh

suite=${1:?usage: tests/container/run.sh bookworm|trixie}
compose=cluster-config/deploy/container/compose.yaml
work=$(mktemp -d "${TMPDIR:-/tmp}/florin-container.XXXXXX")
store=${STORE:-$work}
net=florin-$$ # the prefix of the network namespaces
nodes=(node1 node2 node3)
services=(setup shell "${nodes[@]}")
buildah=(buildah --root "$store/images" --runroot "$store/run" --storage-driver vfs)
export BUILDAH_ISOLATION=chroot

say() { echo "container-test: $*"; }
die() {
    say "$*" >&2
    exit 1
}
quietly() { "$@" >"$work/step.log" 2>&1 || { tail -n 30 "$work/step.log" && return 1; }; }

# Prints what a jq filter selects from a service of the Compose file.
setting() { jq -r ".services.$1 | $2" "$work/compose.json"; }

node_pid() { # SERVICE
    local pid
    for pid in $(ip netns pids "$net-$1" 2>/dev/null); do
        [ "$(cat "/proc/$pid/comm" 2>/dev/null)" != florind ] || echo "$pid"
    done
}

stop_nodes() {
    local node
    for node in "${nodes[@]}"; do node_pid "$node" | xargs -r kill; done
    wait
}

clean_up() {
    local rc=$? name
    stop_nodes
    [ "$rc" = 0 ] || tail -n 10 "$work"/node?.log 2>/dev/null || true
    for name in "${services[@]}" switch; do
        ip netns delete "$net-$name" 2>/dev/null || true
        "${buildah[@]}" rm "$net-$name" &>/dev/null || true
    done
    rm -rf --one-file-system "${work:?}"
    [ "$rc" = 0 ] || say FAILED
}
trap clean_up EXIT

make_base() {
    local mirror container root=$work/base
    # shellcheck disable=SC2016 # apt's own variables
    mirror=$(apt-get indextargets --format '$(CODENAME) $(REPO_URI)' \
        'Created-By: Packages' 'Origin: Debian' 'Component: main' | awk '$1 !~ /-/ && !n++ {print $2}')
    quietly debootstrap --variant=minbase "$suite" "$root" "${mirror:?apt names no Debian mirror}"
    apt-config dump | grep -iE '^Acquire::[a-z]+::Proxy' >"$root/etc/apt/apt.conf.d/90proxy" || true
    tests/cluster/security_source.sh "$root" "$suite"
    rm -f "$root"/var/cache/apt/archives/*.deb
    container=$("${buildah[@]}" from scratch)
    quietly "${buildah[@]}" add "$container" "$root" /
    quietly "${buildah[@]}" commit --rm "$container" "localhost/base:$suite"
}

# Each service gets a container, and a network namespace on a bridge that the host is not part of.
create_services() {
    local service n=0
    ip netns add "$net-switch"
    ip -n "$net-switch" link add bridge0 up type bridge
    echo "127.0.0.1 localhost" >"$work/hosts"
    for service in "${services[@]}"; do
        n=$((n + 1))
        ip netns add "$net-$service"
        ip -n "$net-switch" link add "port$n" up master bridge0 type veth peer eth0 netns "$net-$service"
        ip -n "$net-$service" address add "10.0.0.$n/24" dev eth0
        ip -n "$net-$service" link set eth0 up
        ip -n "$net-$service" link set lo up
        echo "10.0.0.$n $service" >>"$work/hosts"
        quietly "${buildah[@]}" from --pull-never --name "$net-$service" \
            --ulimit "nofile=$(setting "$service" '.ulimits.nofile // "1024:4096"')" "$(setting "$service" .image)"
    done
    chmod 644 "$work/hosts"
    jq -r '.volumes | keys[]' "$work/compose.json" | xargs -I{} mkdir -p "$work/volumes/{}"
}

# Runs a service's command, or the one that the filter selects, with the service's settings.
run() { # SERVICE [FILTER]
    local options command
    mapfile -t options < <(setting "$1" '
        (.volumes[] | "--volume='"$work"'/volumes/\(.)"),
        (.environment // {} | to_entries[] | "--env=\(.key)=\(.value)"),
        (.cap_drop[]? | "--cap-drop=\(.)"),
        (.user // empty | "--user=\(.)")')
    mapfile -t command < <(setting "$1" "${2:-.command}[]")
    ip netns exec "$net-$1" "${buildah[@]}" run "${options[@]}" \
        --no-hosts --volume "$work/hosts:/etc/hosts" "$net-$1" -- "${command[@]}"
}

start_cluster() {
    local node deadline=$((SECONDS + 120))
    quietly run setup
    for node in "${nodes[@]}"; do run "$node" &>>"$work/$node.log" & done
    for node in "${nodes[@]}"; do
        until run "$node" '.healthcheck.test[1:]' &>/dev/null; do
            [ $SECONDS -lt $deadline ] || die "$node did not become healthy"
            sleep 0.5
        done
        [ "$(stat -c %u "/proc/$(node_pid "$node")")" = 10001 ] || die "$node does not run as florin"
    done
}

in_shell() { { echo 'set -euo pipefail' && cat; } | run shell; }

say "validating the Compose file"
docker-compose -f $compose config -q
/usr/bin/python3 -c 'import json, sys, yaml; json.dump(yaml.safe_load(sys.stdin), sys.stdout)' \
    <$compose >"$work/compose.json"

say "building a $suite base"
"${buildah[@]}" inspect --type image "localhost/base:$suite" &>/dev/null || make_base

say "building the image"
context=${compose%/*}/$(setting setup .build.context)
quietly "${buildah[@]}" build --pull-never ${STORE:+--layers} --tag "$(setting setup .image)" \
    --build-arg "BASE=localhost/base:$suite" --build-arg "DEV=${DEV:-}" \
    --file "$context/$(setting setup .build.dockerfile)" "$context"

say "starting three nodes, and taking the manual's bet"
create_services
start_cluster
manual_blocks 'operating/containers' 'sh container' | in_shell

say "running florin-dev in the image"
in_shell <<<'florin-dev --listen 0.0.0.0 -- sh -c "florin-dev advance 25h && florinctl bet b alice EUR 2.50"' |
    grep -F 997.50 || die "florin-dev took no bet"

say "restarting them"
stop_nodes
start_cluster
in_shell <<<'florinctl --key-file platform.key balance alice' | grep -F 97.50 || die "the bet is lost"
say "$suite passed"
