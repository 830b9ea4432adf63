/* The rows of one LMDB record. A record is a single row, or a block (block.h) under the key of its
 * last row, so a search for a key finds the record that can hold it. A tree may have both kinds.
 *
 * Everything here belongs to the thread of the cursor that it is used with. */
#ifndef FLORIN_STORE_LMDB_ROWS_H
#define FLORIN_STORE_LMDB_ROWS_H

#include <lmdb.h>

#include "statemachine/store/block.h"
#include "statemachine/store/lmdb/store_lmdb_proof.h"

/* Zero it first, and release it. */
struct store_rows {
    struct slice key, value; /* the current row; a block's is valid until the next open */
    struct slice last;       /* the record's key, borrowed from its transaction */
    bool more;               /* the current row is not the last */
    struct block_reader *block;
};

/* Checks a record of this run (0: none), and goes to its first row. These return 0 or -1. */
int store_rows_open(const struct store_lmdb *s, enum store_table table, uint64_t run, MDB_val key,
                    MDB_val stored, struct store_rows *rows, struct fault *fault);
/* Needs rows->more. */
int store_rows_next(const struct store_lmdb *s, enum store_table table, struct store_rows *rows,
                    struct fault *fault);
/* Goes on to the first row that is not below `key`, or else to the last. */
int store_rows_seek(const struct store_lmdb *s, enum store_table table, struct store_rows *rows,
                    struct slice key, struct fault *fault);
void store_rows_release(struct store_rows *rows);

/* Puts rows through a cursor, which it owns. Their keys ascend. Functions return LMDB's error, or
 * STORE_BAD_PAGE. */
struct store_out {
    MDB_cursor *cursor;
    enum store_table table;
    uint64_t run;
    struct block_writer *block; /* NULL: each row is a record */
    struct store_guard guard;
};

/* store_out_close is needed after an error too. */
int store_out_open(struct store_out *out, const struct store_lmdb *s, MDB_txn *txn, MDB_dbi dbi,
                   enum store_table table, uint64_t run);
/* `flags` are LMDB's, and must be MDB_APPEND for a STORE_PACKED table. */
int store_out_put(struct store_out *out, struct slice key, struct slice value, unsigned flags);
/* Writes the unfinished block. */
int store_out_flush(struct store_out *out);
void store_out_close(struct store_out *out);

#endif
