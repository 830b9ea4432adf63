/* Which pages one snapshot of an LMDB file lists as free.
 *
 * A free page keeps its old content, with valid checksums. A damaged page number that leads to an
 * old copy of the right page would bring back an old balance, and only this list can tell.
 *
 * It belongs to the thread of its transaction. Functions return LMDB's error, and MDB_CORRUPTED
 * for a list that names a page twice or outside the file. */
#ifndef FLORIN_FREE_PAGES_H
#define FLORIN_FREE_PAGES_H

#include <lmdb.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* LMDB's handle for the list. A key is a transaction, and a value is a count followed by so many
 * page numbers. */
enum { FREE_TABLE = 0 };

/* Zero it first, and release it. */
struct free_pages {
    uint64_t n;      /* pages in the file */
    uint64_t listed; /* of them, as free */
    uint8_t *bits;   /* one for each; NULL: no page counts as free */
};

/* Sets `n` and reads no list, for a short-lived reader whose answers decide nothing. */
int free_pages_count(struct free_pages *f, MDB_env *env);

/* Moves from the snapshot of `from` (NULL at first) to that of `to`. Both are read transactions.
 * It reads only the parts of the list that differ. After an error, only release it. */
int free_pages_move(struct free_pages *f, MDB_txn *from, MDB_txn *to);

void free_pages_release(struct free_pages *f);

/* Whether a tree may refer to this page. */
static inline bool free_pages_in_use(const struct free_pages *f, uint64_t page)
{
    return page < f->n && (f->bits == NULL || (f->bits[page / 8] >> page % 8 & 1) == 0);
}

#endif
