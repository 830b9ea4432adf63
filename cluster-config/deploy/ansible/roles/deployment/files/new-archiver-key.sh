#!/bin/sh
# Replaces archive.key by a new credential, which archiver.yml registers. Its id is archiver-SUFFIX,
# by default with a random suffix, which no ledger has had.
#
#   new-archiver-key.sh SECRETS_DIR [SUFFIX]
set -eu
umask 077
suffix=${2:-$(openssl rand -hex 6)}
secret=$(openssl rand -hex 32)
echo "archiver-$suffix.$secret" >"$1/archive.key.new"
mv "$1/archive.key.new" "$1/archive.key"
