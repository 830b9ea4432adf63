# shellcheck shell=bash
# What `make release-check` runs, in this order. check.sh reads this file.
#
#   piece PART[/PIECE] LIMIT 'NEED...' COMMAND...
#
# A limit is several times what two cores take, including a first build.

has_root() { [ "$(id -u)" = 0 ]; }
has_namespaces() { unshare --net --mount --pid --fork --mount-proc true; }
has_loop_devices() { [ -e /dev/loop-control ]; }
has_git_history() { [ "$(git rev-parse --is-shallow-repository)" = false ]; }
has_rabbitmq() { has_root || dpkg -s rabbitmq-server; } # root installs it
has_clang() { has_root || command -v clang-22; }
has_micromamba() { command -v micromamba || [ -e "${BUILD:-build}/kubernetes/installed" ]; }

# Options of the calling make, or of the shell, must not narrow a suite or give it another program.
unset MAKEFLAGS MFLAGS MAKELEVEL ONLY FILES DIR DEV LTO SANITIZE DEFINES N SEED SEEDS NODES SHARDS NEMESIS WORKLOAD SHORT
unset CLIENTS RATE EPISODE SKIP_TESTS FLORIND OPTIMIZE STORE
make=(make --no-print-directory)
parallel=("${make[@]}" "-j$(nproc)") # for the targets that do not choose their own jobs

# Seeds that a release has been fixed to pass find nothing more. So each version draws its own first
# seed, and keeps it beside the results, for a run that resumes.
if [ ! -s "${results:?}/first-seed" ]; then
    mkdir -p "$results" && shuf -i 1000000-999999999 -n 1 >"$results/first-seed"
fi
first_seed=$(<"$results/first-seed")
echo "release-check: the simulator's first seed is $first_seed"
for first in $(seq "$first_seed" 250 $((first_seed + 2999))); do
    seeds=$first..$((first + 249))
    piece "sim/$seeds" 20m '' "${parallel[@]}" sim "SEEDS=$seeds"
done

piece lint-all 60m git_history "${make[@]}" lint-all
piece asan-unit 60m '' "${make[@]}" asan-unit
piece e2e-long 120m '' "${parallel[@]}" e2e-long
piece e2e-asan 90m '' "${parallel[@]}" e2e-asan
piece failpoints 30m '' "${parallel[@]}" failpoints
piece flips-check 30m '' "${parallel[@]}" flips-check
piece interfaces-test 30m '' "${parallel[@]}" interfaces-test
piece haproxy-test 30m '' "${parallel[@]}" haproxy-test
piece alerts-test 30m '' "${parallel[@]}" alerts-test
piece clients-test 30m 'root micromamba git_history' "${parallel[@]}" clients-test
piece damage-test 90m '' "${make[@]}" damage-test
piece sim-mutants 60m '' "${make[@]}" sim-mutants
piece laws-mutants 60m '' "${make[@]}" laws-mutants
piece jepsen-nodes 40m 'root namespaces loop_devices' "${make[@]}" jepsen NODES=5 TIME=600 "OUT=$results/jepsen-nodes"
piece jepsen-shards 40m 'root namespaces loop_devices' "${make[@]}" jepsen SHARDS=2 TIME=600 "OUT=$results/jepsen-shards"
# The package is built with link-time optimization, and the other suites are not.
piece lto-replay/default 30m '' "${parallel[@]}" replay LTO=1
# A Debian without GCC 16, such as the container's, builds it with Clang.
piece lto-replay/clang 30m clang "${parallel[@]}" replay LTO=1 CC=clang-22 BUILD=build/clang-lto
piece lto-jepsen 40m 'root namespaces loop_devices' "${make[@]}" jepsen LTO=1 TIME=600 "OUT=$results/lto-jepsen"
piece soak 90m '' "${parallel[@]}" soak TIME=1800
piece failover-test 60m '' "${parallel[@]}" failover-test
piece publish-test 30m rabbitmq "${parallel[@]}" publish-test
piece cross-test 90m root "${make[@]}" cross-test
piece tsan 120m '' "${make[@]}" tsan

while read -r targets; do
    piece "fuzz/${targets// /+}" 30m clang "${make[@]}" fuzz TIME=60 "ONLY=$targets"
done < <(basename -s .c tests/fuzz/fuzz_*.c | sed 's/^fuzz_//' | xargs -n 4)

piece deb-test 60m 'root namespaces' "${make[@]}" deb-test
# An even seed runs trixie's Ansible. The drift cases depend on the seed in no other way.
for run in playbooks-{1,2,3} door-{1,2,3} drift-{1,2} recover-1 drill-{1,2} mishaps-{1,2} aging-{1,2} old_secrets-1 old_hosts-2 years-{1,2}; do
    piece "deployment-test/$run" 120m 'root namespaces git_history' \
        "${make[@]}" deployment-test "ONLY=${run%-*}" "SEED=${run#*-}"
done
piece container-test 60m 'root namespaces' "${make[@]}" container-test
piece kubernetes-test 90m 'root namespaces micromamba' "${parallel[@]}" kubernetes-test
