/* The hashes of all keys that belong into the filter (seen.h), as the store keeps them: a start, or
 * a larger filter, reads five bytes for each id instead of all ids.
 *
 * Guarantee: whatever key is in the store, its hash is in the list: it is committed with the key,
 * or was before. An id whose hash were missing would be taken for new, and paid twice. So a list
 * that has a gap is a fault, and a store of before there was one gets it when it is opened.
 *
 * How: records of TABLE_SEEN, by number, big-endian:
 *
 *   0: 16 bytes: the hash's key; u64 how many others there are
 *   1, 2, ...: up to 403 hashes of five bytes, two records to a page; some hashes stand there twice
 *
 * So the hash's key is the store's, not the process's: it stands nowhere but there. */
#ifndef FLORIN_SEEN_LIST_H
#define FLORIN_SEEN_LIST_H

#include <stdatomic.h>

#include "statemachine/store/changes.h"

enum { SEEN_LIST_RECORD_BYTES = 403 * 5 }; /* with key and checksum LMDB keeps it on half a page */

struct seen_list {
    uint64_t n;           /* records behind the first one; */
    uint64_t written;     /* with those of the commit under way */
    struct bytes hashes;  /* what that adds, */
    struct bytes numbers; /* its keys, */
    struct bytes head;    /* ... and its first record */
};

/* Loop thread, before anything is put. `hash_key` is for a new list; else it becomes the store's. A
 * store that is only read may have none: then n is 0. */
int seen_list_open(struct seen_list *l, const struct store *store,
                   uint8_t hash_key[CHANGES_HASH_KEY_BYTES], struct fault *fault);
void seen_list_close(struct seen_list *l);

/* Checkpointer thread: adds to a commit's writes what its set brings. They borrow from the list.
 * Then, once they are durable, seen_list_written. */
void seen_list_write(struct seen_list *l, const uint8_t *hash_key, const struct changes *set,
                     struct store_write **writes, size_t *n);
void seen_list_written(struct seen_list *l);

/* Any thread: gives all hashes behind the first `skip` records to `take`, until that returns false.
 * 1, 0, or -1: the store failed, or the list is not whole. */
int seen_list_read(const struct store *store, uint64_t skip,
                   bool (*take)(void *context, uint64_t hash), void *context, struct fault *fault);

/* Any thread: a checksum of the hash's key and of the last records up to number `n`. It tells apart
 * the lists of two replicas, which have the same ids but cut them at other checkpoints. */
int seen_list_fingerprint(const struct store *store, const uint8_t *hash_key, uint64_t n,
                          uint64_t *fingerprint, struct fault *fault);

#endif
