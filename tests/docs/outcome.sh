#!/bin/bash
# Checks that the runbook $1 did what it promises. run.sh calls it on the workstation.
set -euo pipefail

eventually() { # COMMAND...
    local deadline=$((SECONDS + 60))
    until "$@"; do
        ((SECONDS < deadline)) || { echo "still false: $*" >&2 && exit 1; }
        sleep 0.1
    done
}

get() { # PATH JQ_CONDITION
    curl -fsS --cacert "$FLORIN_CA" -H "Authorization: Bearer $FLORIN_OPERATOR_KEY" \
        "${FLORIN_ENDPOINTS%%,*}$1" | jq -en "input | $2"
}

serves() { # ADDRESS CERTIFICATE
    [ "$(openssl s_client -connect "$1" </dev/null 2>/dev/null | openssl x509)" = "$(openssl x509 -in "$2")" ]
}

archive_has_opened() {
    florinctl --json verify "$RCLONE_CONFIG_OFFSITE_REMOTE/florin" --identity archive-identity.txt |
        jq -en 'input | .cluster | contains(".gen-")' &&
        florinctl restore-plan "$RCLONE_CONFIG_OFFSITE_REMOTE/florin" --identity archive-identity.txt \
            --out opened.json --force
}

reports_bets() { # EUROS, beside the 50 cents of the install guide's bet
    get "/v1/reports/ggr?from=$(date -ud yesterday +%F)&to=$(date -ud '2 days' +%F)" \
        "[.rows[].bets | tonumber] | add == $1.5"
}

resend() { # PLAYER: a bet of 1 that was acknowledged, or was under way, counts once
    local id
    while read -r id; do florinctl bet "$id" "$1" EUR 1 --round "$id" --game roulette; done <"$1.sent"
    has_paid "$1"
}

has_paid() { # PLAYER: 1 for each id that was sent
    get "/v1/players/$1/balances" ".balances[0].balance == \"$((10000 - $(wc -l <"$1.sent"))).00000\""
}

reopen_shards() {
    florinctl cluster open --resend
    get /v1/shards '[.shards[] | .status, .phase] == ["up", "resend", "up", "resend"]'
    sha256sum --check etc.sums
    resend ann
    resend bob
    florinctl cluster open
    florinctl verify
}

case $1 in # nothing answers
install-by-hand) exit ;; # the ledger is still empty
first-site-dies | site-loss | wrong-leader) exit ;;
restoring-by-hand#give-up-a-restore) # only a restored log has a generation
    for data in ../host[123]/var/lib/florin; do
        test -e "$data/raft.~1~/generation"
        test -d "$data/raft"
        test ! -e "$data/raft/generation"
    done
    exit
    ;;
esac
[ "$1" != differing-replicas#replicas-differ ] || FLORIN_ENDPOINTS=${FLORIN_ENDPOINTS#*,} # node 1 is gone
eventually get /v1/players/alice/balances '.balances[0].balance == "97.50000"'
[ -e eu ] || [ -e told.jsonl ] || florinctl ledger --verify | grep '^verified: 2 entries'

case $1 in
tls)
    for log in ../host[123]/florind.log; do
        eventually grep 'the certificate of HTTPS was read again' "$log"
        eventually grep 'the certificates were read again' "$log"
    done
    for url in ${FLORIN_ENDPOINTS//,/ }; do eventually serves "${url#https://}" pki/api.crt; done
    ;;
install#5-set-the-ceilings) get /v1/losses '.losses[0] | .loss == "-2.50000" and .max_loss == "250000.00000"' ;;
secret-box)
    eventually get /v1/secret-box '.consistent and (.keys | length) == 1 and (.nodes | length) == 3'
    ;;
upgrading)
    eventually get /v1/cluster ".feature_level == $(sed -n 's/.*FEATURE_LEVEL_MAX = FEATURE_LEVEL_\([0-9]*\).*/\1/p' "$(dirname "$0")/../../statemachine/base/feature_level.h")"
    eventually get /v1/rounds/r-1 '.bet == "2.50000"'
    ;;
membership) eventually get /v1/cluster '[.members[] | select(.role == "voter").id] == [1, 2, 4]' ;;
restores) eventually get /v1/cluster '[.members[].id] == [1] and .generation == null' ;;
restoring-by-hand#restore)
    eventually get /v1/cluster '.phase == "closed" and .generation > 0 and (.members | length) == 3'
    florinctl backup restored.bak --shard home --force | grep '^cluster *my-florin.gen-'
    [ ! -e ../host4/florin-archive.pid ] || eventually grep 'the cluster was restored' ../host4/florin-archive.log
    [ ! -e eu ] || reopen_shards
    ;;
drill#rehearse-by-hand) # the rehearsal has left the first site open, and no copy that would start at boot
    get /v1/cluster '.phase == "open" and .generation == null'
    for host in ../host2[123]; do
        test -d "$host/var/lib/florin/state"
        test ! -e "$host/florind.pid"
        test ! -e "$host/florind.enabled"
    done
    ;;
warm-failover#keep-a-warm-standby)
    get /v1/cluster '[.members[] | select(.role == "standby").id] == [4, 5, 6]'
    for n in 4 5 6; do
        standby=${FLORIN_ENDPOINTS%%.1:*}.2$n:8443
        FLORIN_ENDPOINTS=$standby eventually get /v1/cluster '.reports == "current"'
        FLORIN_ENDPOINTS=$standby eventually reports_bets 2
    done
    ;;
warm-failover#fail-over)
    get /v1/cluster '.phase == "closed" and [.members[] | select(.role == "voter").id] == [4, 5, 6]'
    get /v1/shards '[.shards[] | .status, .phase] == ["up", "closed", "up", "closed"]'
    may_exit 3 # the old nodes find that they have been replaced
    for n in 1 2 3 11 12 13; do HOST=$n systemctl start florind; done
    for host in ../host{,1}[123]; do
        eventually grep "has replaced this node's cluster: it exits" "$host/florind.log"
        eventually test ! -e "/proc/$(cat "$host/florind.pid")/exe"
        rm "$host/florind.pid"
    done
    florinctl cluster open --resend
    resend ann
    resend bob
    florinctl cluster open
    for url in ${FLORIN_ENDPOINTS//,/ }; do
        FLORIN_ENDPOINTS=$url eventually reports_bets $((2 + $(cat {ann,bob}.sent | wc -l)))
    done
    for host in ../host[23][456]; do
        if grep -E 'fetching the state|rebuil' "$host/florind.log"; then exit 1; fi
        for file in state/data.mdb reports/reports.db; do
            test "$host/${file#*/}" -ef "$host/var/lib/florin/$file"
        done
    done
    florinctl verify
    ;;
warm-failover#return-after-a-failover)
    for shard in home eu; do
        eventually get "/v1/cluster?shard=$shard" "[.members[] | select(.role == \"voter\").id - $LAST] == [1, 2, 3]"
    done
    ;;
warm-failover#switch-over)
    touch switched
    for player in ann bob; do
        eventually test ! -e "/proc/$(cat $player.pid)/exe"
        rm $player.pid
        has_paid $player
    done
    cat failed
    test ! -s failed
    for shard in home eu; do
        eventually get "/v1/cluster?shard=$shard" '[.members[] | select(.role == "voter").id] == [7, 8, 9]'
    done
    ;;
differing-replicas#replicas-differ) florinctl ledger compare told.jsonl | grep -i '^correct .* too-much ' ;;
reopening)
    eventually get /v1/cluster '.phase == "open"'
    # A later page may restore the archive, which asks for --history until it has the opening.
    [ ! -e ../host4/florin-archive.pid ] || eventually archive_has_opened
    ;;
disaster-recovery) eventually get /v1/cluster '[.members[].id] == [1]' ;;
esac
