/* The saved copy of the Bloom filter of ids (store/seen.h). Without a copy, a start rebuilds the
 * filter from the store's whole list of id hashes. With a copy, a start reads only the part of that
 * list which is newer than the copy.
 *
 * A filter that lacked an id could let a transaction be booked twice. So a copy is used only with
 * the store that it was made from, or with a later state of that store, and only if its checksums
 * hold. Otherwise the whole list is read, so a copy that is torn, foreign or ahead of the store
 * costs only time. Format: docs/internals/formats.md. */
#ifndef FLORIN_SAVED_FILTER_H
#define FLORIN_SAVED_FILTER_H

#include "statemachine/machine.h"

/* Part of a machine. Starts zeroed. While a thread reads or saves the filter, this belongs to that
 * thread, and otherwise to the main loop. */
struct saved_filter {
    bool unread;      /* the copy belongs to this store, and is yet to be loaded */
    uint64_t crc;     /* of its header */
    uint64_t records; /* how many records of the list the copy covers; 0: there is no copy */
};

/* For machine_open: checks the copy's header, and gives the empty filter the copy's size. */
void saved_filter_open(struct machine *m);

/* For machine_read_ids: adds the copy to the filter that is being made. Returns how many of the
 * list's first records need no reading. */
uint64_t saved_filter_load(struct machine *m, const atomic_bool *stop);

/* Loop thread. Whether the list has grown enough since the last copy. */
bool saved_filter_is_due(const struct machine *m);

/* Passes a new copy to `append` in parts, and stops if `append` returns false. Any one thread may
 * call this while the loop goes on, but not at the same time as machine_read_ids or
 * machine_end_read_ids. Returns 1 when the copy is complete, 0 if `append` stopped it, or -1 with
 * the fault. */
[[nodiscard]] int saved_filter_write(struct machine *m,
                                     bool (*append)(void *context, const void *, size_t),
                                     void *context, struct fault *fault);

#endif
