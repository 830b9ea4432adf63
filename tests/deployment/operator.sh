# shellcheck shell=bash
# What the operator does on the workstation, and what must hold afterwards.
: "${work:?}" "${package:?}" "${old_package:?}"

WORKSTATION=10.0.0.100
home=$(root_of "$WORKSTATION")/home/admin
site=production # the directory of the inventory in use

say() { printf 'deployment-test: %4d s  %s\n' "$SECONDS" "$*"; }
fail() {
    say "$*" >&2
    exit 1
}

# Runs a command as the operator, in the site's directory and with its environment.
operator() { # COMMAND
    on "$WORKSTATION" "cd /home/admin/$site; exec setpriv --reuid admin --regid admin --init-groups \
        env HOME=/home/admin USER=admin bash -euo pipefail -c $(printf %q "[ ! -e secrets/env ] || . secrets/env; $1")"
}

set_up_workstation() {
    bare_hosts "$WORKSTATION"
    mkdir "$home"/{production,door,drift,trial,offsite}
    # With their default threads, 16 nodes would take most of the kernel's 32,768 process ids.
    mkdir "$home"/{production,door,drift,trial}/group_vars
    echo 'florin_settings: {http_threads: 400}' | tee "$home"/{production,door,drift,trial}/group_vars/all.yml >/dev/null
    cp "$package" "$home/florin.deb"
    cp "$old_package" "$home/old.deb"
    cp "$work/id" "$home/.ssh/id_ed25519"
    echo "* $(cat "$home/../../etc/ssh/ssh_host_ed25519_key.pub")" >"$home/.ssh/known_hosts"
    echo 'KexAlgorithms curve25519-sha256' >"$home/.ssh/config" # the default costs 0.4 s for each login
    printf '%s\n' '[defaults]' 'forks = 20' 'internal_poll_interval = 0.02' >"$home/.ansible.cfg" # or Ansible waits busily
    install_by_hand "$WORKSTATION" /home/admin/florin.deb ansible-core age curl jq openssl rclone \
        dnsmasq-base prometheus prometheus-blackbox-exporter
    ((SEED % 2 == 1)) || use_newer_ansible
    on "$WORKSTATION" "chown -R admin: /home/admin
        systemd-run -q --uid admin rclone serve webdav -v --dir-cache-time 2s /home/admin/offsite --addr $WORKSTATION:8080"
}

use_newer_ansible() {
    cp "${image:?}/../ansible-core.deb" "$home/"
    on "$WORKSTATION" 'dpkg --force-depends --force-conflicts -i /home/admin/ansible-core.deb' >>"$work/apt.log" 2>&1
}

install_by_hand() { # HOST PACKAGE...
    on "$1" "if [ -d /srv/mirror/dists/bookworm ]; then
            echo 'deb file:/srv/mirror bookworm-backports main' >/etc/apt/sources.list.d/backports.list
            raft=libraft0/bookworm-backports
        fi
        apt-get update && apt-get install -y --no-install-recommends \${raft:-} ${*:2}" >>"$work/apt.log" 2>&1
}

playbook() { # NAME [OPTION...]; the output is in $work/last.log
    local code=0
    operator "ansible-playbook -i inventory florin.cluster.$*" >"$work/last.log" 2>&1 </dev/null || code=$?
    cat "$work/last.log" >>"$work/ansible.log"
    return "$code"
}

play() {
    playbook "$@" || { tail -n 40 "$work/last.log" >&2 && fail "the playbook $1 failed"; }
}

# On a site of the previous release, the first run only gives Prometheus its key.
play_upgrade() {
    ! playbook upgrade || return 0
    grep -q 'Give Prometheus its key' "$work/last.log" || { tail -n 40 "$work/last.log" >&2 && fail "the playbook upgrade failed"; }
    play upgrade
}

# Each running host's files, packages and processes, and the workstation's secrets.
# A node with an empty disk is started again and again, but is never active.
fingerprint() { # HOST...
    local host
    for host; do
        [ -e "$work/hosts/$host/pid" ] || continue
        on "$host" "find /etc/florin /etc/haproxy /var/lib/dpkg/status -type f -printf '%p %T@\n' 2>&1 | sort || true
            [ ! -d /var/lib/florin/raft ] || echo formatted
            for unit in florind haproxy florin-archive; do
                systemctl show -p UnitFileState \$unit
                ! systemctl -q is-active \$unit || systemctl show -p MainPID \$unit
            done"
    done
    find "$home/$site" -type f -printf '%p %T@\n' | sort
}

install_changes_nothing() { # HOST...
    fingerprint "$@" >"$work/before"
    play install
    fingerprint "$@" | diff "$work/before" - || fail "a second install changed these"
    ! grep 'changed=[1-9]' "$work/last.log" || fail "a second install reported a change"
}

install_refuses() { # MESSAGE HOST...
    fingerprint "${@:2}" >"$work/before"
    ! playbook install || fail "install did not refuse: $1"
    grep -q "$1" "$work/last.log" || { tail "$work/last.log" >&2 && fail "install did not say: $1"; }
    fingerprint "${@:2}" | diff "$work/before" - || fail "a refused install changed these"
}

renew_fails() { # MESSAGE [OPTION...]
    ! playbook renew "${@:2}" || fail "renew did not fail: $1"
    grep -q "$1" "$work/last.log" || { tail "$work/last.log" >&2 && fail "renew did not say: $1"; }
}

has_begun_tasks() { (($(grep -c '^TASK' "$work/last.log") >= $1)); }

# Kills the playbook, with its ssh connections, soon after `CONDITION N` holds. Fails if it ends first.
kill_playbook() { # 'NAME [OPTION...]' CONDITION N
    local job code=0
    : >"$work/last.log"
    operator "exec setsid -w bash -c 'echo \$\$ >../playbook.pid; exec ansible-playbook -i inventory florin.cluster.$1'" \
        >>"$work/last.log" 2>&1 </dev/null &
    job=$!
    while kill -0 "$job" 2>/dev/null && ! "$2" "$3"; do sleep 0.1; done
    sleep "0.$(($3 % 10))"
    operator "kill -KILL -- -\$(cat ../playbook.pid); for s in ~/.ansible/cp/*; do ssh -S \$s -O exit host || true; done" \
        >/dev/null 2>&1 || true
    wait "$job" || code=$?
    cat "$work/last.log" >>"$work/ansible.log"
    # Trixie's Ansible prints an error also for an unreachable host that the playbook ignores.
    ! grep -v '^.ERROR.*Data could not be sent to remote host' "$work/last.log" |
        grep -EA3 '^fatal.*FAILED|^.?ERROR|(unreachable|failed)=[1-9]' || fail "${1%% *} ended with $code after it had been killed"
    ! grep -q '^PLAY RECAP' "$work/last.log"
}

# As in install.md, only secrets/env says what the doctor reads. Most sites' public name is in no DNS.
doctor_is_content() {
    await 180 operator 'florinctl --json doctor |
            jq -e ".findings, (.ok and all(.findings[]; (.severity != \"unchecked\" or .check == \"name\") and .check != \"archive\"))"'
}

start_prometheus() {
    operator "promtool check config secrets/prometheus.yml" >/dev/null
    on "$WORKSTATION" "install -m 644 -t /etc/prometheus /home/admin/$site/secrets/{prometheus.yml,ca.crt,florin-alerts.yml}
        key=/home/admin/$site/secrets/prometheus.key; [ ! -e \$key ] || install -o prometheus -m 600 \$key /etc/prometheus
        rm -rf /var/lib/prometheus/metrics2/*; systemctl restart prometheus"
    [ ! -e "$home/$site/secrets/blackbox.yml" ] || on "$WORKSTATION" \
        "install -m 644 /home/admin/$site/secrets/blackbox.yml /etc/prometheus; systemctl restart prometheus-blackbox-exporter"
}

prometheus_sees() { # NODES
    start_prometheus
    await 120 operator "curl -sS localhost:9090/api/v1/targets | 
        jq -e '[.data.activeTargets[].health] | ., (length == 2 * $1 and all(. == \"up\"))'"
    on "$WORKSTATION" 'systemctl stop prometheus'
}

no_log_has_a_secret() { # HOST...
    local host
    find "$home/$site/secrets" -type f \( -name secret -o -name '*.key' -o -name archive-identity.txt \) -exec cat {} + |
        grep -v '^[-#]' | grep '.\{32\}' >"$work/secrets"
    [ -s "$work/secrets" ] || fail "found no secrets to search for"
    for host in "$WORKSTATION" "$@"; do on "$host" journalctl; done >"$work/journals"
    ! grep -lFf "$work/secrets" "$work/ansible.log" "$work/journals" || fail "that log has a secret"
}
