/* A commit's work at one table in runs: its list of runs, and the databases (slots) that they are
 * in. For store_lmdb_merge.c and store_lmdb_fold.c, in a commit's transaction. */
#ifndef FLORIN_STORE_LMDB_WORK_H
#define FLORIN_STORE_LMDB_WORK_H

#include "statemachine/store/lmdb/store_lmdb.h"

struct store_work {
    struct store_lmdb *s;
    MDB_txn *txn;
    enum store_table table;
    struct store_manifest m;
    struct fault *fault;
};

/* Those that return an int: 0, -1 or STORE_NO_ROOM, with the fault.
 *
 * Loads the list; store_work_save has it changed in the file. */
int store_work_begin(struct store_work *w, struct store_lmdb *s, MDB_txn *txn,
                     enum store_table table, struct fault *fault);
int store_work_save(const struct store_work *w);

/* The result for LMDB's error `rc`. */
int store_work_fault(const struct store_work *w, int rc);
int store_work_damage(const struct store_work *w, const char *how);

MDB_dbi store_work_dbi(const struct store_work *w, unsigned slot);
int store_work_count(const struct store_work *w, unsigned slot, uint64_t *records);
int store_work_empty(const struct store_work *w, unsigned slot);
/* The smallest retired run, at once. */
int store_retired_drop(struct store_work *w);
/* All that no list names. */
int store_work_empty_unused(const struct store_work *w);
/* One that nothing uses, of which there must be one; and it must be empty. */
int store_work_find_slot(const struct store_work *w, uint8_t *slot);

/* In the list: `n` runs from `first` on, and a new one at this place. */
void store_work_remove(struct store_work *w, unsigned first, unsigned n);
void store_work_insert(struct store_work *w, unsigned at, struct store_run run);

#endif
