/* Runs the verification that a restore or recovery has postponed with --verify-later. Such a node
 * has a mark in its data directory (node/datadir/unverified.h).
 *
 * The verifier recomputes the books of the last checkpoint on a thread that yields to bets, while
 * the node keeps serving. If the books are in order, the verifier removes the mark. If not, it
 * writes the cause into the mark. As long as there is a mark, each start and each installed
 * snapshot begins the verification again from the first record.
 *
 * LMDB cannot reuse pages while the verifier reads its snapshot, so the store grows. An attempt is
 * therefore cancelled once half of the store's free space is gone. The next attempt begins only
 * when more space is free than at the start of the cancelled attempt.
 *
 * Loop thread. */
#ifndef FLORIN_VERIFIER_H
#define FLORIN_VERIFIER_H

#include "consensus/os/pace.h"
#include "consensus/status.h"
#include "node/os/errand.h"
#include "statemachine/machine.h"

/* All borrowed until verifier_close. */
struct verifier_options {
    const struct machine *machine;
    const char *data_dir;
    const struct pressure *pressure;
    struct reporter *reporter;
};

struct verifier {
    struct verifier_options options;
    enum status_books books;
    uint64_t due_ms; /* monotonic; UINT64_MAX: never */
    /* The free space when the running or cancelled attempt began; otherwise 0. */
    uint64_t free_bytes;
    atomic_uint percent; /* 0 unless an attempt runs */
    struct errand attempt;
    struct work_pace pace; /* used only by the attempt's thread */
};

void verifier_open(struct verifier *v, const struct verifier_options *options);

/* Before the machine is closed. Stops the thread and waits for it. */
void verifier_close(struct verifier *v);

/* About once a second. `free_bytes` is how much the store can still grow. */
void verifier_look(struct verifier *v, uint64_t now_ms, uint64_t free_bytes);

#endif
