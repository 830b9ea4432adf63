#!/bin/bash
# record.sh COMMIT TREE OUTPUT
# Builds test programs of COMMIT in the folder TREE, linked with this checkout's recorder,
# and saves their command logs in the folder OUTPUT. A log that exists there is kept.
#
# The programs are the release's scenarios, laws, model and a few unit tests, with the recorder in
# front of the state machine. A log is saved only if it reaches a new edge between two basic blocks,
# except for the rare commands of settings.c.
set -euo pipefail
commit=$1 tree=$2 output=$(realpath -m "$3")

mkdir -p "$tree" "$output"
git archive "$commit" | tar -x -C "$tree"
tar -c tests/replay/format.h tests/replay/record | tar -x -C "$tree"
cd "$tree"

record() { # PROGRAM ARGUMENT...
    [ ! -e "$output/$1.zst" ] || return 0
    env -u MAKEFLAGS make -s -j"${JOBS:-2}" -f Makefile -f tests/replay/record/recorder.make \
        DEV=1 WERROR= BUILD=build SANITIZE= DEFINES= "build/record-$1" >/dev/null
    REPLAY_OUTPUT=$1.log "build/record-$1" "${@:2}" 2>&1 | tail -n 1
    zstd -q -f -19 --long=27 "$1.log" -o "$output/$1.zst"
}
record scenarios tests/scenarios/*.txt
record sign_on
for unit in machine_shard machine_handover machine_secrets; do
    record "$unit"
done
# A level that takes the same edges as the level before it must be saved too.
! grep -q FEATURE_LEVEL_10 statemachine/base/feature_level.h || REPLAY_KEEP_ALL=1 record settings
record model 60000 1
record laws 500 1
