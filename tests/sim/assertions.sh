#!/bin/bash
# assertions.sh SIM SEEDS JOBS: counts the mutants of consensus/ that trip an assertion there, in a
# script or in one of the seeds. SIM is a simulator with mutants. A mutant does not count if the
# simulator's own checks always come first. Fails unless a third of the mutants count.
set -u
sim=$1 seeds=$2 jobs=$3
caught=0 total=0
ulimit -c 0

mapfile -t constants < <(grep -rhow 'MUTANT_[A-Z_]*' consensus | grep -v NONE | sort -u)
for constant in "${constants[@]}"; do
    name=$(tr 'A-Z_' 'a-z-' <<<"${constant#MUTANT_}")
    output=$("$sim" --mutants --mutant "$name" --seeds "$seeds" --jobs "$jobs" 2>&1)
    assertion=$(grep -m1 -o 'consensus/.*Assertion.*' <<<"$output")
    total=$((total + 1))
    [[ -n $assertion ]] && caught=$((caught + 1))
    printf '%-18s %s\n' "$name" "${assertion:--}"
done
echo "sim-assertions: $caught of $total mutants tripped an assertion"
((3 * caught >= total))
