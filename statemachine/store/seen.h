/* Which keys were never put: a Bloom filter over the tables in which nearly every look-up is for a
 * key that is not there (is this id new? is this round?).
 *
 * Guarantee: seen_never says true only for a key that is in no layer and not in the store. It may
 * say false for such a key, too; then the layers are asked, as without it.
 *
 * How: two bits of each key in each of four words of one cache line, so that an answer costs one
 * access to memory, where LMDB takes twenty on its way down a tree. The filter holds what was put
 * since it was begun, and what the store held then: of that the store has a list (seen_list.h),
 * which is read on another thread, so that no bet waits for it, and until it is read nothing is
 * known. When a filter is full, a larger one is made the same way while the old one goes on. A
 * filter takes at most a third of the process's memory, so that both fit.
 *
 *   begun --settle--> to be read --read (other thread)--> read --finish--> whole --grow--> begun
 *
 * Loop thread, but for seen_read, seen_merge_lines and seen_copy_lines. */
#ifndef FLORIN_SEEN_H
#define FLORIN_SEEN_H

#include <stdatomic.h>

#include "statemachine/store/store.h"

/* What the filter takes of a hash: as much as the list keeps. */
#define SEEN_HASH_BITS 40
#define SEEN_HASH_MASK ((UINT64_C(1) << SEEN_HASH_BITS) - 1)

enum { SEEN_LINE_BYTES = 64 };

struct seen_filter {
    uint64_t *words; /* lines of eight; NULL: none */
    size_t n_lines;
};

struct seen {
    struct seen_filter whole; /* answers */
    struct seen_filter next;  /* is being filled, by the loop and by who reads */
    bool settled;             /* what was put before `next` began is in the store */
    bool full;                /* `whole` was, when seen_grow last looked */
    size_t most_lines;        /* for which there is memory */
};

/* Begins one: sized for what the store holds, and of `bytes` (0: 2 MiB) at least.
 * For a store that is only read, none: whoever looks at a copy asks little. */
void seen_init(struct seen *s, const struct store *store, size_t bytes);
void seen_release(struct seen *s);

/* Before anything is put: begins a filter for a store that is only read, and that has a list. */
void seen_begin(struct seen *s, const struct store *store, size_t bytes);

/* Before anything is put: gives the begun filter this size. False if there is no memory for it. */
bool seen_resize(struct seen *s, uint64_t n_lines);

/* Before anything is put: no filter may be larger than `bytes`. 0 changes nothing. */
void seen_limit(struct seen *s, size_t bytes);

bool seen_has_filter(enum store_table table);

/* The hash is changes_hash's. For tables that have no filter, add does nothing and never says no.
 */
void seen_add(struct seen *s, enum store_table table, uint64_t hash);
bool seen_never(const struct seen *s, enum store_table table, uint64_t hash);
void seen_prefetch(const struct seen *s, enum store_table table, uint64_t hash);

/* Begins a larger filter if this one is full. Then seen_settle says that the store has all that
 * was put before. */
void seen_grow(struct seen *s);
void seen_settle(struct seen *s);

/* The filter is full, and there is no memory for a larger one. */
bool seen_lacks_memory(const struct seen *s);

/* The filter, or a larger one, is not whole; and it can be read now. */
bool seen_is_reading(const struct seen *s);
bool seen_may_read(const struct seen *s);

/* Any one thread, while the loop goes on: reads the list of the store, which is that thread's, but
 * for its first `skip` records. 1; 0 when *stop became true; -1: the store failed. Then, if it was
 * 1, seen_finish. */
int seen_read(struct seen *s, const struct store *store, uint64_t skip, const atomic_bool *stop,
              struct fault *fault);
void seen_finish(struct seen *s);

/* Any one thread, while the loop goes on: copies `n` lines out of the whole filter, or adds such
 * lines to the one that is being made, which must have the same size. */
void seen_copy_lines(const struct seen *s, size_t first, size_t n, uint8_t *lines);
void seen_merge_lines(struct seen *s, size_t first, size_t n, const uint8_t *lines);

/* All of that at once, for whoever checks a store that is only read, and that has a list. Returns
 * as seen_read, with 0 if `watch` ended it. */
int seen_make(struct seen *s, const struct store *store, struct store_watch watch,
              struct fault *fault);

#endif
