/* A shortlist is a sorted set, in memory, of the keys of a table whose rows may still be open, such
 * as the pending withdrawals among all withdrawals. A scan for open rows then visits only those
 * keys (see queries/queues.c).
 *
 * A list may have keys too many. It may also lack keys, unless `is_whole` is set. Replicas differ
 * in their shortlists, so no rule may read one. A list starts as {0}, and has no lock. */
#ifndef FLORIN_SHORTLIST_H
#define FLORIN_SHORTLIST_H

#include "statemachine/base/bytes.h"

enum { SHORTLIST_MAX = 1 << 15 }; /* keys; an addition moves up to 512 KiB */

struct shortlist {
    struct bytes keys;  /* struct slice, ascending; the list owns their bytes */
    bool is_whole;      /* the list has the key of every open row */
    uint64_t whole_seq; /* only a snapshot at this seq or later can make the list whole */
    /* Keys to check for removal. Each addition adds two, so that ended rows cannot pile up. */
    size_t checks_due;
    size_t next_check; /* the index of the key to check next */
};

static inline size_t shortlist_count(const struct shortlist *list)
{
    return list->keys.len / sizeof(struct slice);
}

/* Valid until the list changes. */
struct slice shortlist_at(const struct shortlist *list, size_t index);
/* The index of the first key that is not below `key`, or the count. */
size_t shortlist_find(const struct shortlist *list, struct slice key);

/* Adds a copy of the key. `seq` is that of the ledger's newest record. If the list is full,
 * shortlist_void empties it first. */
void shortlist_add(struct shortlist *list, struct slice key, uint64_t seq);
void shortlist_remove(struct shortlist *list, size_t index);
/* Empties the list and marks it as not whole. `seq` is that of the ledger's newest record. */
void shortlist_void(struct shortlist *list, uint64_t seq);
/* Frees the keys, and leaves the list as {0}. */
void shortlist_release(struct shortlist *list);

#endif
