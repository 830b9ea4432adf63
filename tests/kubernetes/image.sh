#!/bin/bash
# Writes an image archive with these programs of the host and their libraries to standard output.
#
#   tests/kubernetes/image.sh TAG COMMAND_JSON PROGRAM...
set -euo pipefail

tag=$1 command=$2
shift 2
stage=$(mktemp -d)
trap 'rm -rf "$stage"' EXIT
cd "$stage"
mkdir -p root/{usr/bin,etc,tmp,var/tmp}
ln -s usr/bin root/bin
echo 'florin:x:10001:10001::/var/lib/florin:/bin/false' >root/etc/passwd
for program; do cp "$(type -P "$program")" root/usr/bin; done
{ ldd root/usr/bin/* 2>/dev/null || true; } | awk '/\/.*\(0x/ { print $(NF - 1) }' | sort -u |
    xargs -r cp --parents -t root
tar -C root -cf layer.tar .
jq -n --arg layer "sha256:$(openssl sha256 -r layer.tar | cut -c-64)" --argjson command "$command" \
    --arg architecture "$(dpkg --print-architecture)" '{
        $architecture, os: "linux", rootfs: {type: "layers", diff_ids: [$layer]},
        config: {Cmd: $command, Env: ["PATH=/usr/bin"]}}' >config.json
jq -n --arg tag "$tag" '[{Config: "config.json", RepoTags: [$tag], Layers: ["layer.tar"]}]' >manifest.json
tar -c manifest.json config.json layer.tar
