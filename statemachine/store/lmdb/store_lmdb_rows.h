/* Reads and writes rows as LMDB records. A record is either a single row or a block of rows
 * (block.h), and a tree may have both kinds. A block is stored under the key of its last row, so
 * the first record at or after a key is the only one that can hold that key.
 *
 * Everything here belongs to the thread of the cursor that it is used with. */
#ifndef FLORIN_STORE_LMDB_ROWS_H
#define FLORIN_STORE_LMDB_ROWS_H

#include <lmdb.h>

#include "statemachine/store/block.h"
#include "statemachine/store/lmdb/store_lmdb_proof.h"

/* Iterates over the rows of one record. Starts zeroed, and needs store_rows_release. */
struct store_rows {
    /* The current row. A row from a block is valid until the next store_rows_open. */
    struct slice key, value;
    struct slice last; /* the record's key, borrowed from its transaction */
    bool more;         /* the current row is not the last */
    struct block_reader *block;
};

/* Verifies a record's checksum, and goes to its first row. `run` is the number of its sorted run,
 * or 0. This function and the next two return 0 or -1. */
[[nodiscard]] int store_rows_open(const struct store_lmdb *s, enum store_table table, uint64_t run,
                                  MDB_val key, MDB_val stored, struct store_rows *rows,
                                  struct fault *fault);
/* Goes to the next row. rows->more must be true. */
[[nodiscard]] int store_rows_next(const struct store_lmdb *s, enum store_table table,
                                  struct store_rows *rows, struct fault *fault);
/* Goes on to the first row that is not below `key`, or else to the last. */
[[nodiscard]] int store_rows_seek(const struct store_lmdb *s, enum store_table table,
                                  struct store_rows *rows, struct slice key, struct fault *fault);
void store_rows_release(struct store_rows *rows);

/* Writes rows in ascending order of their keys, through a cursor that it owns. It packs the rows
 * into blocks where the table and the store's format allow that. Functions return 0, LMDB's error
 * or STORE_BAD_PAGE. */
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
/* Writes the unfinished block. Call it after the last put, because closing drops that block. */
int store_out_flush(struct store_out *out);
void store_out_close(struct store_out *out);

#endif
