/* A partial index is a sorted set, in memory, of the keys of a table whose rows may still be open,
 * such as the pending withdrawals among all withdrawals. A scan for open rows then visits only
 * those keys (see queries/queues.c).
 *
 * A list may have keys too many. It may also lack keys, unless `is_whole` is set. Replicas differ
 * in their partial indexes, so no rule may read one. A list starts as {0}, and has no lock. */
#ifndef FLORIN_PARTIAL_INDEX_H
#define FLORIN_PARTIAL_INDEX_H

#include "statemachine/base/bytes.h"

constexpr int PARTIAL_INDEX_MAX = 1 << 15; /* keys; an addition moves up to 512 KiB */

struct partial_index {
    struct bytes keys;  /* struct slice, ascending; the list owns their bytes */
    bool is_whole;      /* the list has the key of every open row */
    uint64_t whole_seq; /* only a snapshot at this seq or later can make the list whole */
    /* Keys to check for removal. Each addition adds two, so that ended rows cannot pile up. */
    size_t checks_due;
    size_t next_check; /* the index of the key to check next */
};

static inline size_t partial_index_count(const struct partial_index *list)
{
    return list->keys.len / sizeof(struct slice);
}

/* Valid until the list changes. */
struct slice partial_index_at(const struct partial_index *list, size_t index);
/* The index of the first key that is not below `key`, or the count. */
size_t partial_index_find(const struct partial_index *list, struct slice key);

/* Adds a copy of the key. `seq` is that of the ledger's newest record. If the list is full,
 * partial_index_void empties it first. */
void partial_index_add(struct partial_index *list, struct slice key, uint64_t seq);
void partial_index_remove(struct partial_index *list, size_t index);
/* Empties the list and marks it as not whole. `seq` is that of the ledger's newest record. */
void partial_index_void(struct partial_index *list, uint64_t seq);
/* Frees the keys, and leaves the list as {0}. */
void partial_index_release(struct partial_index *list);

#endif
