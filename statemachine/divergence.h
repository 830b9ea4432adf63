/* Where a replica's hash chain leaves that of its leader, whose head each log entry carries.
 *
 * Replicas that agree with each other stop before the same entry, with the same head. Either side
 * may be the faulty one. The functions belong to the machine's thread. */
#ifndef FLORIN_DIVERGENCE_H
#define FLORIN_DIVERGENCE_H

#include "statemachine/machine.h"

#define DIVERGENCE_RUNBOOK "docs/operating/differing-replicas.md"

enum { DIVERGENCE_HASH_DIGITS = 16 };

struct divergence {
    uint64_t index; /* of the first entry whose head this replica lacks; 0: there is none */
    uint64_t seq;   /* this replica's head before that entry, and the start of its hash in hex */
    char hash[DIVERGENCE_HASH_DIGITS + 1];
    uint64_t agreed_seq; /* both chains are known to be equal up to here */
};

/* Compares the head in the machine's next entry, or in an earlier one, with its chain. Returns 0
 * and raises d->agreed_seq if the chain has it, 1 and fills in the rest of *d if not, or -1 if the
 * store fails. */
int divergence_check(struct machine *m, const uint8_t head[MACHINE_CHECK_BYTES],
                     struct divergence *d, struct fault *fault);

#endif
