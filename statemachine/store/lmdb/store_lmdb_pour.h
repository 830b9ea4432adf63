/* Records of several sorted sources, poured in order into one run, or into a table's own tree: of
 * each key the youngest source's counts. For store_lmdb_merge.c and store_lmdb_fold.c, in a
 * commit's transaction. */
#ifndef FLORIN_STORE_LMDB_POUR_H
#define FLORIN_STORE_LMDB_POUR_H

#include "statemachine/store/lmdb/store_lmdb.h"

struct store_source {
    MDB_cursor *cursor; /* of a run; NULL: the commit's writes */
    struct read_ahead ahead;
    uint64_t run;
    bool counted;  /* its records are numbered: */
    uint64_t done; /* so many of them are done with */
    const struct store_write *writes;
    size_t n_writes;
    bool more; /* rows.key and rows.value are the next row */
    struct store_rows rows;
};

struct store_pour {
    struct store_lmdb *s;
    MDB_txn *txn;
    enum store_table table;
    struct fault *fault;
    struct store_out out;
    unsigned n;
    struct store_source sources[RUN_SLOTS + 1]; /* from the youngest to the oldest */
    uint64_t taken;                             /* records of the sources that are done with */
    struct slice last;                          /* of a folded table: the last key poured */
};

/* All return 0, -1 or STORE_NO_ROOM; store_pour_close is needed in any case.
 *
 * Into the run of this number in this tree, behind what it has; or, with 0, into a table's own
 * tree, each record in its place. */
int store_pour_open(struct store_pour *p, struct store_lmdb *s, MDB_txn *txn,
                    enum store_table table, MDB_dbi out, uint64_t run, struct fault *fault);
void store_pour_close(struct store_pour *p);

/* The next older source: a commit's writes, or a run. */
int store_pour_add_writes(struct store_pour *p, const struct store_write *writes, size_t n);
/* ... from its first key above `after`; empty: from its first. */
int store_pour_add_run(struct store_pour *p, MDB_dbi dbi, uint64_t run, struct slice after);
/* The same for a run whose records are numbered, of which `done` stand up to there: else it is
 * damaged. */
int store_pour_add_counted(struct store_pour *p, MDB_dbi dbi, uint64_t run, uint64_t done,
                           struct slice after);

/* The last key of the run that is poured into (borrowed; empty: none). */
int store_pour_last(struct store_pour *p, struct slice *last);

/* Pours until `most` records of the sources are taken, or a few more, or until `most_rows` rows are
 * written; or all. 1: there are more. */
int store_pour(struct store_pour *p, uint64_t most, uint64_t most_rows);

#endif
