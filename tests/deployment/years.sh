# shellcheck shell=bash
# A site of the previous release goes through its years under bets, by the manual's commands: it is
# upgraded, the CA and the public certificate run out, a shard is added, and a host moves to trixie.
# shellcheck disable=SC2046,SC2154,SC2034,SC2016 # lists of hosts, remote commands, and the variables of steps.sh
: "${work:?}" "${home:?}"

follow() { # SCRIPT, on the workstation
    operator "$1" >"$work/last.log" 2>&1 </dev/null || fail "$(tail -n 40 "$work/last.log")"
    cat "$work/last.log" >>"$work/ansible.log"
}

# A provider reads the CAs that it trusts when it starts.
provider_trusts() { # FILE...
    stop_bets
    (cd "$home/$site" && cat "$@") >"$bets/ca.crt"
    start_bets
    bets_flow
}

step_upgrade_and_replace() {
    on "$archiver" 'systemctl start florin-archive'
    upgrade_workstation
    upgrade_hosts

    say "  a host is replaced"
    power_off 10.0.0.3
    bare_hosts 10.0.0.3
    play replace -e florin_lost=10.0.0.3
    play install
}

step_go_back() {
    local host
    florin_package=../old.deb
    write_inventory
    for host in $(all_hosts); do
        on "$host" 'cat >/var/tmp/old.deb; apt-get -qq -y --allow-downgrades install /var/tmp/old.deb' <"$home/old.deb" &>>"$work/apt.log"
    done
    play upgrade
    [ "$(versions)" = "$FROM" ] || fail "the members run $(versions)"
    bets_flow
    florin_package=../florin.deb
    write_inventory
    upgrade_hosts
    operator 'florinctl cluster upgrade --yes' >/dev/null
}

follow_ca_step() { # NUMBER
    local step
    case $1 in
    1) step=$(manual_block 'operating/tls#1-trust-both-cas') ;;
    2) step=$(manual_block 'operating/tls#2-issue-from-the-new-ca') ;;
    3) step=$(manual_block 'operating/tls#3-drop-the-old-ca') ;;
    esac
    say "  step $1 of replacing the CA"
    follow "$(manual_block 'operating/tls#replace-a-ca-with-the-playbooks' 'sh preparation')
        $step"
}

# The operator repeats the first step in the middle, and the weekly renewal falls between two steps.
step_new_ca() {
    local host
    operator 'cp secrets/pki/ca.crt ../first-ca.crt'
    follow_ca_step 1
    play renew
    provider_trusts secrets/ca.crt
    follow_ca_step 2
    follow_ca_step 1
    follow_ca_step 3
    provider_trusts secrets/ca.crt
    operator 'test ! -e secrets/pki-next && [ "$(grep -c BEGIN secrets/ca.crt)" = 1 ] && ! cmp -s secrets/pki/ca.crt ../first-ca.crt' ||
        fail "the secrets still have the old CA"
    for host in $(node_hosts); do
        has_file_of_secrets "$host" pki/ca.crt
        on "$host" 'cmp /etc/florin/ca.crt /etc/haproxy/florin/ca.crt'
    done
    # Open connections between the nodes have outlived the change, so this one needs new ones.
    on 10.0.0.2 'systemctl restart florind'
}

# What an ACME client does: it saves a new certificate, and runs the manual's hook.
acme_issues() { # DAYS
    operator "mkdir -p ../lineage; cd ../lineage; openssl req -new -nodes -newkey ec -pkeyopt ec_paramgen_curve:P-256 -keyout privkey.pem \
            -subj /CN=florin.example -addext subjectAltName=DNS:florin.example |
        openssl x509 -req -copy_extensions copy -CA ../$site/middle.crt -CAkey ../$site/middle.key -days $1 |
        cat - ../$site/middle.crt >fullchain.pem" 2>>"$work/guide.log"
    on "$WORKSTATION" "RENEWED_LINEAGE=/home/admin/lineage sh -c $(printf %q "$(manual_block 'operating/tls#get-the-public-certificate-by-acme')")"
}

# Cron would mail whatever the job prints.
weekly_renewal() {
    operator "$(manual_block 'operating/tls#renew-with-the-playbook' 'text' | sed -n 's/^.*  admin  //p')" </dev/null 2>&1
}

serves_api_pem() {
    local host
    for host in $(node_hosts); do
        [ "$({ openssl s_client -connect "$host:8443" </dev/null 2>/dev/null || true; } | openssl x509)" = "$(openssl x509 -in "$home/$site/api.pem")" ] ||
            fail "$host does not serve the certificate of api.pem"
    done
}

step_public_certificate() {
    local host options=()
    operator "ln -sfn $site ../site"
    buy_certificate
    site_variables+=(florin_api_pem=api.pem)
    write_inventory
    provider_trusts secrets/ca.crt root.crt
    play renew
    play install

    say "  the certificate expires"
    acme_issues -1
    [[ $(weekly_renewal) == *'needs a current certificate and its key'* ]] || fail "the weekly renewal has sent no mail"
    drill_fails 'A restore needs a current certificate and its key'
    stop_bets
    await_archive
    for host in $(node_hosts); do on "$host" 'systemctl stop florind'; done
    restore_refuses 'A restore needs a current certificate and its key'
    for host in $(node_hosts); do on "$host" 'systemctl start florind'; done
    start_bets
    bets_flow

    say "  the certificate is renewed"
    acme_issues 90
    [ -z "$(weekly_renewal)" ] || fail "the weekly renewal has failed: $(tail -n 30 "$home/$site/renew.log")"
    serves_api_pem
}

step_late_shard() {
    operator 'rm -r safe; cp -a secrets safe'
    step_shard
    must_say 'Copy .* to its safe place again'
    await_archive
    drill_fails 'make a new pki and a new secret for that shard' -e florin_dir=safe
    follow "$(manual_block 'reference/playbooks#lost-secrets-of-a-shard' | sed s/secrets/safe/)"
    play drill -e florin_dir=safe
}

move_to_trixie() { # HOST
    say "  $1 moves to trixie"
    cp -r "$TRIXIE/mirror/dists/trixie" "$(root_of "$1")/srv/mirror/dists/"
    cp "$home/$site/trixie/florin.deb" "$(root_of "$1")/var/tmp/florin.deb"
    on "$1" "touch /run/not-rebooted; $(manual_block 'operating/upgrading#2-move-each-host')" &>>"$work/apt.log" </dev/null || true # the reboot can end the shell
    await 180 on "$1" 'test ! -e /run/not-rebooted && systemctl is-active ssh' || fail "$(tail -n 30 "$work/apt.log")"
    on "$1" 'grep -qx VERSION_CODENAME=trixie /etc/os-release; test -e /usr/share/zoneinfo/Asia/Calcutta
        dpkg-query -W -f "\${Depends}" florin | grep -q tzdata-legacy' || fail "$1 lacks trixie or its package"
    host_variables[$1]=florin_package=trixie/florin.deb
    write_inventory
}

step_trixie() {
    local follower
    operator 'mkdir trixie; cat >trixie/florin.deb' <"$TRIXIE.deb"
    move_to_trixie "$drill_host"
    await_archive
    play drill
    follower=$(operator 'florinctl --json cluster status --shard home' |
        jq -r '.[0] | .leader as $leader | first(.members[] | select(.id != $leader)).address | rtrimstr(":7001")')
    move_to_trixie "$follower"
    doctor_is_content
    follow "$(manual_block 'operating/upgrading#3-check-the-host' | sed 's/--replicas/& --shard home/')"
    say "  $follower leads"
    await 60 operator "florinctl cluster transfer $(members 0 | awk -v host="$follower" '$2 == host { print $1 }') --shard home"
}

step_last_drill() {
    drill_options=()
    drill_passes
}
