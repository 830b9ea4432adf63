/* A bitmap of the pages that one snapshot of an LMDB file lists as free.
 *
 * LMDB copies a page on each write, and the old copy keeps its content, with valid checksums. A
 * damaged page number that led to an old copy of the right page would bring back an old balance.
 * Only LMDB's free list shows that such a page is out of date.
 *
 * The bitmap belongs to the thread of its transaction. Functions return 0 or LMDB's error. The
 * error is MDB_CORRUPTED if the free list names a page twice, or a page outside the file. */
#ifndef FLORIN_FREE_PAGES_H
#define FLORIN_FREE_PAGES_H

#include <lmdb.h>
#include <stddef.h>
#include <stdint.h>

/* LMDB's handle for its free list. Each key is the id of a transaction. Its value is a count,
 * followed by that many page numbers. */
constexpr int FREE_TABLE = 0;

/* Starts zeroed, and needs free_pages_release. */
struct free_pages {
    uint64_t n;      /* pages in the file */
    uint64_t listed; /* pages that are listed as free */
    uint8_t *bits;   /* a bit for each page, set if free; NULL: no page counts as free */
};

/* Sets only `n`, without reading the free list, so every page of the file counts as in use. */
int free_pages_count(struct free_pages *f, MDB_env *env);

/* Updates the bitmap from the snapshot of `from` (NULL on the first call) to the snapshot of `to`.
 * Both are read transactions. Only the parts of the free list that differ are applied. After an
 * error, the caller may only release the bitmap. */
int free_pages_move(struct free_pages *f, MDB_txn *from, MDB_txn *to);

void free_pages_release(struct free_pages *f);

/* Whether a tree may refer to this page. */
static inline bool free_pages_in_use(const struct free_pages *f, uint64_t page)
{
    return page < f->n && (f->bits == NULL || (f->bits[page / 8] >> page % 8 & 1) == 0);
}

#endif
