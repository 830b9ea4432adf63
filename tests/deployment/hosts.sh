# shellcheck shell=bash
# Debian hosts under systemd-nspawn, named by their addresses and joined by one bridge.
: "${work:?}" "${image:?}" "${cgroups:?}"

await() { # SECONDS COMMAND...
    local deadline=$((SECONDS + $1))
    until "${@:2}" >"$work/await.log" 2>&1; do
        ((SECONDS < deadline)) || { cat "$work/await.log" >&2 && echo "timed out: ${*:2}" >&2 && return 1; }
        sleep 0.5
    done
}

root_of() { echo "$work/hosts/$1/root"; }
init_of() { pgrep -P "$(cat "$work/hosts/$1/pid")"; }
link_of() { echo "v$1"; }

# Runs a command as root, as at the host's console.
on() { # HOST COMMAND
    nsenter -t "$(init_of "$1")" -m -n -p -u -i -r -w env -i PATH=/usr/sbin:/usr/bin HOME=/root LANG=C.UTF-8 \
        DEBIAN_FRONTEND=noninteractive bash -euo pipefail -c "$2"
}

create_network() {
    mount -t tmpfs tmpfs /run
    ip link set lo up
    ip link add hosts type bridge
    ip address add 10.0.0.254/8 dev hosts
    ip link set hosts up
    ssh-keygen -q -t ed25519 -N '' -f "$work/id"
}

install_system() { # HOST: on an empty disk
    local dir=$work/hosts/$1 home
    ! mountpoint -q "$dir/root" || umount "$dir/root"
    rm -rf --one-file-system "$dir"
    mkdir -p "$dir"/{root,upper,work}
    mount -t overlay overlay -o "lowerdir=$image,upperdir=$dir/upper,workdir=$dir/work" "$dir/root"
    for home in root home/admin; do
        install -D -m 644 "$work/id.pub" "$dir/root/$home/.ssh/authorized_keys"
    done
    echo "$1 host-${1//./-}" >>"$dir/root/etc/hosts"
    echo "host-${1//./-}" >"$dir/root/etc/hostname"
    [ ! -e "/run/netns/$1" ] || return 0
    ip netns add "$1"
    ip -n "$1" link set lo up
    ip link add "$(link_of "$1")" master hosts up type veth peer eth0 netns "$1"
    ip -n "$1" address add "$1/8" dev eth0
    ip -n "$1" link set eth0 up
}

# On a machine with the first version of cgroups, trixie's systemd boots only with these.
boot_options=()
[ -e /sys/fs/cgroup/cgroup.procs ] || boot_options=(systemd.unified_cgroup_hierarchy=0 SYSTEMD_CGROUP_ENABLE_LEGACY_FORCE=1)

# systemd-nspawn exits with 133 when the host reboots. A host answers no packet while it is off.
keep_running() { # HOST
    local cgroup code=133 boot
    while [ "$code" = 133 ]; do
        code=0 boot=$1-$SRANDOM
        ip -n "$1" link set eth0 up
        (
            for cgroup in $cgroups; do
                mkdir -p "$cgroup/$boot"
                echo "$BASHPID" >"$cgroup/$boot/cgroup.procs"
            done
            echo "$BASHPID" >"$work/hosts/$1/pid"
            exec systemd-nspawn -q -b -D "$(root_of "$1")" -M "host-${1//./-}" --register=no --keep-unit \
                --console=passive --resolv-conf=off --link-journal=no --network-namespace-path="/run/netns/$1" \
                "${boot_options[@]}"
        ) || code=$?
        ip -n "$1" link set eth0 down
    done
    rm "$work/hosts/$1/pid"
}

power_on() { # HOST...
    local host
    for host; do keep_running "$host" >>"$work/nspawn.log" 2>&1 </dev/null & done
    for host; do await 180 on "$host" 'systemctl is-active ssh'; done
}

power_off() { # HOST...
    local host
    for host; do kill -KILL "$(init_of "$host")"; done
    for host; do await 60 test ! -e "$work/hosts/$host/pid"; done
}

bare_hosts() { # HOST...
    local host
    for host; do install_system "$host"; done
    power_on "$@"
}

save_journals() {
    local pid host
    for pid in "$work"/hosts/*/pid; do
        host=$(basename "${pid%/pid}")
        on "$host" 'journalctl -n 3000' >"$work/journal-$host.log" 2>&1 || true
    done
}
