/* Reads and writes rows as LMDB records; store_lmdb_rows.h has the contract.
 *
 * Blocks shrink the tables that grow with the ledger, and this file hides them, so that the rest of
 * the store deals only in rows. Both kinds of record are always read, so a store from before blocks
 * needs no conversion. A row that is too long for a block is written as a record of its own.
 *
 * No row is returned before its record's checksum has been verified. A block that cannot be
 * expanded, or whose last row lacks the record's key, is reported as damage. Each write first
 * checks the pages that it will copy (store_lmdb_proof.h). */
#include "statemachine/store/lmdb/store_lmdb_rows.h"

#include <stdlib.h>

#include "statemachine/base/alloc.h"
#include "statemachine/store/changes.h"
#include "statemachine/store/lmdb/store_lmdb.h"

/* Blocks are sized to fill LMDB's pages: two to a page in the ledger, and eight in a sorted run. A
 * run's blocks are smaller because a lookup expands half a block, on average, in every run that it
 * searches. */
enum {
    PAGE_ROOM = 4096 - 16,
    RECORD_OVERHEAD = 2 + 8 + STORE_CHECK_BYTES, /* its offset and header in the page */
    LEDGER_BLOCK_ROOM = PAGE_ROOM / 2 - RECORD_OVERHEAD,
    RUN_BLOCK_ROOM = PAGE_ROOM / 8 - RECORD_OVERHEAD,
};

int store_rows_open(const struct store_lmdb *s, enum store_table table, uint64_t run, MDB_val key,
                    MDB_val stored, struct store_rows *rows, struct fault *fault)
{
    int rc = store_lmdb_take(s, table, run, key, stored, &rows->value, fault);

    rows->key = rows->last = store_lmdb_slice(key);
    rows->more = false;
    if (rc != STORE_IS_BLOCK) {
        return rc;
    }
    if (rows->block == NULL) {
        rows->block = xcalloc(1, sizeof *rows->block);
    }
    block_open(rows->block, rows->value);
    return store_rows_next(s, table, rows, fault);
}

int store_rows_next(const struct store_lmdb *s, enum store_table table, struct store_rows *rows,
                    struct fault *fault)
{
    const struct block_reader *b = rows->block;

    if (block_next(rows->block) != 1 || (b->in.left == 0 && !slice_equal(b->key, rows->last))) {
        rows->more = false;
        return store_lmdb_damaged_table(s, table, "a block cannot be expanded", fault);
    }
    rows->key = b->key;
    rows->value = b->value;
    rows->more = b->in.left > 0;
    return 0;
}

int store_rows_seek(const struct store_lmdb *s, enum store_table table, struct store_rows *rows,
                    struct slice key, struct fault *fault)
{
    int rc = 0;

    while (rc == 0 && rows->more && key_compare(rows->key, key) < 0) {
        rc = store_rows_next(s, table, rows, fault);
    }
    return rc;
}

void store_rows_release(struct store_rows *rows)
{
    free(rows->block);
}

/* Only the ledger's blocks are searched for repeats. A ledger record repeats much of itself, and is
 * packed only once, whereas a run's rows are packed again at each merge. */
static void begin_block(struct store_out *out)
{
    const bool ledger = out->table == TABLE_LEDGER;

    block_begin(out->block, ledger ? LEDGER_BLOCK_ROOM : RUN_BLOCK_ROOM, ledger);
}

int store_out_open(struct store_out *out, const struct store_lmdb *s, MDB_txn *txn, MDB_dbi dbi,
                   enum store_table table, uint64_t run)
{
    *out = (struct store_out){.table = table, .run = run};
    if (s->packs && store_table_is(table, STORE_PACKED)) {
        out->block = xcalloc(1, sizeof *out->block);
        begin_block(out);
    }
    int rc = store_guard_begin(&out->guard, s, table, dbi, run);

    return rc == 0 ? mdb_cursor_open(txn, dbi, &out->cursor) : rc;
}

int store_out_flush(struct store_out *out)
{
    if (out->block == NULL || out->block->len == 0) {
        return 0;
    }
    int rc = store_lmdb_put_block(out->cursor, out->table, out->run, out->block->key,
                                  block_packed(out->block));

    begin_block(out);
    return rc;
}

int store_out_put(struct store_out *out, struct slice key, struct slice value, unsigned flags)
{
    const bool packs = out->block != NULL && key.len + value.len <= BLOCK_ROW_MAX;
    int rc = store_guard_key(&out->guard, key);

    if (rc != 0) {
        return rc;
    }
    if (out->block != NULL && out->block->len > 0 && key_compare(key, out->block->key) <= 0) {
        return MDB_KEYEXIST; /* as LMDB answers an append that is out of order */
    }
    if (packs && block_add(out->block, key, value)) {
        return 0;
    }
    rc = store_out_flush(out);
    if (rc != 0 || (packs && block_add(out->block, key, value))) {
        return rc;
    }
    return store_lmdb_put(out->cursor, out->table, out->run, key, value, flags);
}

void store_out_close(struct store_out *out)
{
    if (out->cursor != NULL) {
        mdb_cursor_close(out->cursor);
    }
    free(out->block);
}
