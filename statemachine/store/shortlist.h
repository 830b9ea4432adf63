/* A sorted set in memory of some keys of a table: the only ones that a scan needs to visit (see
 * queries/queues.c). Replicas differ in their shortlists, so no rule may read one. Starts as {0}.
 * One thread. */
#ifndef FLORIN_SHORTLIST_H
#define FLORIN_SHORTLIST_H

#include "statemachine/base/bytes.h"

enum { SHORTLIST_MAX = 1 << 15 }; /* keys; an addition moves up to 512 KiB */

struct shortlist {
    struct bytes keys;  /* struct slice, ascending; the list owns their bytes */
    bool is_whole;      /* no wanted key is missing */
    uint64_t whole_seq; /* the list may lack keys that were wanted before this record */
    size_t checks_due;  /* two for each addition, so that unwanted keys cannot pile up */
    size_t next_check;  /* an index */
};

static inline size_t shortlist_count(const struct shortlist *list)
{
    return list->keys.len / sizeof(struct slice);
}

/* Valid until the list changes. */
struct slice shortlist_at(const struct shortlist *list, size_t index);
/* The index of the first key that is not below `key`, or the count. */
size_t shortlist_find(const struct shortlist *list, struct slice key);

/* `seq` is that of the ledger's newest record. A full list is voided first. */
void shortlist_add(struct shortlist *list, struct slice key, uint64_t seq);
void shortlist_remove(struct shortlist *list, size_t index);
/* Empties the list, which is then not whole. */
void shortlist_void(struct shortlist *list, uint64_t seq);
/* Leaves {0}. */
void shortlist_release(struct shortlist *list);

#endif
