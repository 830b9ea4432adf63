#!/bin/sh
# Creates what a new shard lacks on the workstation. Each file appears whole or not at all.
#
#   create-secrets.sh SECRETS_DIR SHARD_DIR CLUSTER_ID
set -eu
umask 077

random_file() { # FILE [PREFIX]
    [ ! -e "$1" ] || return 0
    digits=$(openssl rand -hex 32)
    echo "${2:-}$digits" >"$1.new"
    mv "$1.new" "$1"
}

mkdir -p "$2"
# While this file exists, the shard may be founded. The playbook removes it once the shard runs.
touch "$2/founding"
random_file "$2/secret"
random_file "$1/box.key"
random_file "$1/operator.key" ops-1.
[ -e "$2/pki/ca.crt" ] || florinctl pki init "$2/pki" "$3" --force
sync -f "$2"
