/* Detects that a replica's ledger differs from its leader's. Log entries carry the head of the
 * leader's hash chain. A replica whose own chain lacks that head stops before it applies the entry.
 *
 * Replicas that agree with each other stop before the same entry, with the same head, which lets an
 * operator see which nodes agree. Either side may be the faulty one. The functions belong to the
 * machine's thread. */
#ifndef FLORIN_DIVERGENCE_H
#define FLORIN_DIVERGENCE_H

#include "statemachine/machine.h"

#define DIVERGENCE_RUNBOOK "docs/operating/differing-replicas.md"

constexpr int DIVERGENCE_HASH_DIGITS = 16;

struct divergence {
    uint64_t index; /* of the machine's next entry when a check failed; 0: none has failed */
    uint64_t seq;   /* this replica's head before that entry, and the start of its hash in hex */
    char hash[DIVERGENCE_HASH_DIGITS + 1];
    uint64_t agreed_seq; /* both chains are known to be equal up to here */
};

/* Checks whether the machine's chain contains `head`. If so, raises d->agreed_seq and returns 0. If
 * not, fills in the rest of *d and returns 1. Returns -1 if the store fails. */
[[nodiscard]] int divergence_check(struct machine *m, const uint8_t head[MACHINE_CHECK_BYTES],
                                   struct divergence *d, struct fault *fault);

#endif
