/* Runs the verification that a restore or recovery has postponed (node/datadir/unverified.h).
 *
 * It recomputes the books of the last checkpoint on a thread that yields to bets, and then removes
 * the mark or writes the cause into it. The node keeps serving meanwhile. While there is a mark,
 * each start and each installed snapshot begins again from the first record.
 *
 * LMDB reuses no pages meanwhile. So the verification is cancelled once half of the store's free
 * space is gone, and begins again when there is more than it first had.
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
    uint64_t due_ms;     /* monotonic; UINT64_MAX: never */
    uint64_t free_bytes; /* when the running or cancelled attempt began; otherwise 0 */
    atomic_uint percent; /* 0 unless an attempt runs */
    struct errand attempt;
    struct work_pace pace; /* the attempt's own */
};

void verifier_open(struct verifier *v, const struct verifier_options *options);

/* Before the machine is closed. Stops the thread and waits for it. */
void verifier_close(struct verifier *v);

/* About once a second. `free_bytes` is how much the store can still grow. */
void verifier_look(struct verifier *v, uint64_t now_ms, uint64_t free_bytes);

#endif
