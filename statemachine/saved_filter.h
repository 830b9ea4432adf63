/* The saved copy of the filter of ids (store/seen.h). With it, a start reads only the end of the
 * store's list of hashes.
 *
 * A copy is used only with the store that it was made from, or a later state of that store, and
 * only as far as its checksums hold. Otherwise the whole list is read, so a copy that is torn,
 * foreign or ahead of the store costs only time. Format: docs/internals/formats.md. */
#ifndef FLORIN_SAVED_FILTER_H
#define FLORIN_SAVED_FILTER_H

#include "statemachine/machine.h"

/* Part of a machine. Starts zeroed. Belongs to the thread that reads or saves the filter, and to
 * the loop while there is none. */
struct saved_filter {
    bool unread;      /* the copy belongs to this store, and is yet to be loaded */
    uint64_t crc;     /* of its header */
    uint64_t records; /* of the list, which the copy covers; 0: the filter has no copy */
};

/* For machine_open: checks the copy's header, and gives the empty filter the copy's size. */
void saved_filter_open(struct machine *m);

/* For machine_read_ids: adds the copy to the filter that is being made. Returns how many of the
 * list's first records need no reading. */
uint64_t saved_filter_load(struct machine *m, const atomic_bool *stop);

/* Loop thread. Whether the list has grown enough since the last copy. */
bool saved_filter_is_due(const struct machine *m);

/* Gives a new copy to `append` in parts, until that returns false. Any one thread while the loop
 * goes on, but not beside machine_read_ids or machine_end_read_ids. Returns 1, 0 if `append` ended
 * it, or -1. */
int saved_filter_write(struct machine *m, bool (*append)(void *context, const void *, size_t),
                       void *context, struct fault *fault);

#endif
