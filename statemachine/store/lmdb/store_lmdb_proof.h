/* What a record's checksum cannot show: that the record is the current one, and that the tree hides
 * nothing beside it. These checks read LMDB's pages in its mapping, and need nothing extra in the
 * file, so they cover the stores of every release.
 *
 *   found     the record is on a page in use, and not in that page's gap
 *   absent    its two neighbours are adjacent on intact pages
 *   written   the pages that LMDB will copy are intact, so that the copy does not erase the
 *             evidence of damage
 *
 * The first two belong to the reader's thread, and return 0 or -1. The third belongs to the
 * checkpointer, and returns LMDB's error or STORE_BAD_PAGE. */
#ifndef FLORIN_STORE_LMDB_PROOF_H
#define FLORIN_STORE_LMDB_PROOF_H

#include <lmdb.h>

#include "statemachine/store/lmdb/lmdb_page.h"
#include "statemachine/store/store.h"

struct store_lmdb;
struct store_tree;

enum { STORE_BAD_PAGE = MDB_KEYEXIST - 1 }; /* beside LMDB's errors */

/* Once after opening, with the reader's transaction: finds the mapping. LMDB's error. */
int store_proof_open(struct store_lmdb *s);

/* The root of a database as of `txn`. LMDB's error. */
int store_proof_root(const struct store_lmdb *s, MDB_txn *txn, const char *name,
                     struct lmdb_tree *root);

/* `key` and `value` are what a cursor of the reader returned. */
int store_prove_current(const struct store_lmdb *s, enum store_table table, MDB_val key,
                        MDB_val value, struct fault *fault);

/* `before` and `after` are keys that t's cursor returned one step apart, and point into their
 * pages. One without a base stands for that end of the tree. */
int store_prove_adjacent(const struct store_lmdb *s, enum store_table table, struct store_tree *t,
                         struct slice before, struct slice after, struct fault *fault);

/* Before each write transaction: the checks of its writes read the commit that it starts from. */
int store_guard_renew(struct store_lmdb *s, struct fault *fault);

/* Checks the writes of one cursor, whose keys ascend. It borrows from that commit. */
struct store_guard {
    const struct store_lmdb *s;
    enum store_table table;
    bool own_tree; /* the table's, and not a run */
    struct lmdb_tree root;
    struct slice until;            /* lower keys need no further check; no base: no key does */
    uint64_t branches[DEPTH_MOST]; /* the page that was checked last on each level */
};

int store_guard_begin(struct store_guard *g, const struct store_lmdb *s, enum store_table table,
                      MDB_dbi dbi, uint64_t run);
int store_guard_key(struct store_guard *g, struct slice key);

#endif
