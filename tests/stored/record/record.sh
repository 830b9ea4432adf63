#!/bin/bash
# record.sh BUILD [RELEASE...]
# Builds each release from the git history in the folder BUILD, and has it write its fixtures into
# tests/stored. A fixture that exists is kept.
set -euo pipefail
cd "$(dirname "$0")/../../.."

# 1.1.0 stores what 1.0.0 does.
declare -A commits=(
    [0.1.0]=1e3017b3eb6cb8108c362628a98f9f6051786581
    [0.2.0]=b9f931a49dc6777b7c297321447b8089336c3977
    [0.3.0]=58fb15fcbd859b397cf4e25c95a57ced9e2242bf
    [0.4.0]=515f47ff76ab6f925f6e403fb5fda94185f180ff
    [0.5.0]=d60686dc209baccf56ebc4724ddab6bea7b43e43
    [0.6.0]=627779e796fa59c901643a5b96e088bf1e385e5d
    [0.7.0]=14531eabfd3773a1703e2af541b76dc84af4519b
    [0.8.0]=221afbc737d37292fc3eeaa2739db4097e744a5f
    [0.9.0]=40e076a91cfdc4a3367913cad6f1aa484632060a
    [1.0.0]=793aa8e66c546c3e39494fd9712c77d972029fb4
    [1.2.0]=a6d27422cd03590543fc304425952217a67bc617
    [2.0.0]=b20383dd564e4386dc93a323525e8516779f449a
)
build=$1
shift
[ $# != 0 ] || set -- "${!commits[@]}"

# 1.2.0 finishes the open business of every fixture.
for release in 1.2.0 "$@"; do
    tree=$build/release-$release
    mkdir -p "$tree"
    # The playbooks link to the alert rules.
    [[ $release != 0.[789].0 ]] || git archive "${commits[$release]}" docs/monitoring | tar -x -C "$tree"
    [ ! -e "$tree/.built" ] || continue
    git archive "${commits[$release]}" Makefile statemachine consensus api node cluster-config | tar -x -C "$tree"
    env -u MAKEFLAGS make -s -C "$tree" -j"${JOBS:-2}" BUILD=build DEV= LTO= SANITIZE= DEFINES= \
        OPTIMIZE=-O0 WARNINGS=-w all >/dev/null
    touch "$tree/.built"
done
BUILD=$build node tests/stored/record/record.js "$@"
