/* Detects the damage to an LMDB file that a record's checksum cannot show.
 *
 * A checksum proves that a record is intact. It does not prove that the record is the current one,
 * or that a key which was not found is absent. A damaged page could thus bring back an old balance,
 * or hide a transaction's id so that a retry is booked again. These checks read LMDB's own pages in
 * the mapping. They need nothing extra in the file, so they cover the stores of every release.
 *
 *   a key is found     its record is on a page that is in use, and not in that page's gap
 *   a key is absent    the keys before and after it are adjacent, on intact pages
 *   a table is read    in a file or a view, the keys of each leaf ascend, because a search passes
 *                      over a record that is out of place
 *   a key is written   the pages that LMDB will copy are intact, because a copy could erase the
 *                      evidence of damage
 *
 * The store_prove functions make the first three checks. They belong to the reader's thread, and
 * return 0 or -1. The store_guard functions make the last, and belong to the checkpointer. Those
 * that take a guard return 0, LMDB's error or STORE_BAD_PAGE. */
#ifndef FLORIN_STORE_LMDB_PROOF_H
#define FLORIN_STORE_LMDB_PROOF_H

#include <lmdb.h>

#include "statemachine/store/lmdb/lmdb_page.h"
#include "statemachine/store/store.h"

struct store_lmdb;
struct store_tree;

constexpr int STORE_BAD_PAGE = MDB_KEYEXIST - 1; /* just outside the range of LMDB's own errors */

/* Finds the address of the mapping and loads the free list. Call it once after opening, when the
 * reader has its transaction. Returns 0 or LMDB's error. */
int store_proof_open(struct store_lmdb *s);

/* Reads the root of the named database as of `txn`. Returns 0 or LMDB's error. */
int store_proof_root(const struct store_lmdb *s, MDB_txn *txn, const char *name,
                     struct lmdb_tree *root);

/* `key` and `value` are what a cursor of the reader returned. */
[[nodiscard]] int store_prove_current(const struct store_lmdb *s, enum store_table table,
                                      MDB_val key, MDB_val value, struct fault *fault);

/* Checks that the tree has no key between `before` and `after`. They are keys that t's cursor
 * returned one step apart, and must still point into their pages. A slice whose base is NULL stands
 * for that end of the tree. */
[[nodiscard]] int store_prove_adjacent(const struct store_lmdb *s, enum store_table table,
                                       struct store_tree *t, struct slice before,
                                       struct slice after, struct fault *fault);

/* For a store that is never renewed. From now on, its reads call store_prove_ordered, except for
 * lookups in a table that has runs: those are many, and each meets another leaf. */
void store_proof_demand_order(struct store_lmdb *s);

/* Checks that the keys ascend on the leaf of `key`, which t's cursor returned. */
[[nodiscard]] int store_prove_ordered(const struct store_lmdb *s, enum store_table table,
                                      struct store_tree *t, MDB_val key, struct fault *fault);

/* Call this before each write transaction. It takes a snapshot of the last commit, whose pages the
 * guards of that transaction check. Returns 0 or -1. */
[[nodiscard]] int store_guard_renew(struct store_lmdb *s, struct fault *fault);

/* Checks the pages that one cursor is about to write. The cursor's keys must ascend. The guard
 * borrows from the snapshot of store_guard_renew. */
struct store_guard {
    const struct store_lmdb *s;
    enum store_table table;
    bool own_tree; /* the tree is the table's own, and not a sorted run */
    struct lmdb_tree root;
    /* Keys below this one need no further check. If its base is NULL, no key needs one. */
    struct slice until;
    uint64_t branches[DEPTH_MOST]; /* the page that was checked last on each level */
};

int store_guard_begin(struct store_guard *g, const struct store_lmdb *s, enum store_table table,
                      MDB_dbi dbi, uint64_t run);
/* Call this before each put or deletion of `key`. */
int store_guard_key(struct store_guard *g, struct slice key);

#endif
