/* Long commits, a part at a time.
 *
 * While much goes to the disk at once, the log's syncs wait for all of it, and every bet with them:
 * 30 to 60 ms for a checkpoint of 17 MiB. So its long tables go there first, in transactions of
 * PART_BYTES each, and the commit that makes them count is short.
 *
 * Guarantees: until that commit nobody sees any of it. Runs are in slots that no list names, and of
 * the ledger no reader looks behind the last record that counts, which a mark beside the tables'
 * names says:
 *
 *   "early": u8 1 while there are parts, else 0; then: that record's key (none: the ledger was
 *   empty); u32 CRC32C over "early" and all before
 *
 * It is never removed: one whose name is damaged is missed. The commit sets it to 0. Where it never
 * came, because the process ended or the disk was full, the next one begins with removing what is
 * there of it.
 *
 * Where room is short all is one transaction: what it took of the disk's last can be given back.
 * So is the commit after one that never came, or each that finds no room would leave more: readers
 * still keep what it removes. */
#include "statemachine/store/lmdb/store_lmdb_early.h"

#include <sys/statvfs.h>

#include "statemachine/store/changes.h"
#include "statemachine/base/crc32c.h"
#include "statemachine/store/lmdb/store_lmdb_work.h"

enum {
    SHORT_OF_ROOM = 4, /* times what is to be written */
    MARK_LEAST = 1 + STORE_CHECK_BYTES,
};

static const char mark_name[] = STORE_EARLY_MARK;

static MDB_val mark_key(void)
{
    return (MDB_val){sizeof mark_name - 1, (void *)(uintptr_t)mark_name};
}

static uint32_t checksum(const void *key, size_t len)
{
    return crc32c(crc32c(0, mark_name, sizeof mark_name - 1), key, len);
}

/* ---- the mark ---- */

/* 1: the ledger ends at *last, which borrows from the transaction; 0: there are no parts; -1. */
static int load_mark(struct store_lmdb *s, MDB_txn *txn, struct slice *last, struct fault *fault)
{
    MDB_val k = mark_key(), v;
    const uint8_t *mark;
    size_t len;
    int rc;

    rc = mdb_get(txn, s->unnamed, &k, &v);
    if (rc != 0) {
        return rc == MDB_NOTFOUND ? store_lmdb_damage(s, mark_name, "the record is missing", fault)
                                  : store_lmdb_fault(s, mark_name, rc, fault);
    }
    if (v.mv_size < MARK_LEAST || v.mv_size > MARK_LEAST + STORE_LEDGER_KEY) {
        return store_lmdb_damage(s, mark_name, "a wrong size", fault);
    }
    mark = v.mv_data;
    len = v.mv_size - STORE_CHECK_BYTES;
    if (load_le32(mark + len) != checksum(mark, len)) {
        return store_lmdb_damage(s, mark_name, "a wrong checksum", fault);
    }
    *last = (struct slice){(const char *)mark + 1, len - 1};
    return mark[0] != 0;
}

static int put_mark(struct store_lmdb *s, MDB_txn *txn, bool parts, MDB_val last)
{
    uint8_t mark[MARK_LEAST + STORE_LEDGER_KEY] = {parts};
    MDB_val k = mark_key(), v = {MARK_LEAST + last.mv_size, mark};

    if (last.mv_size > STORE_LEDGER_KEY) {
        return MDB_CORRUPTED;
    }
    memcpy(mark + 1, last.mv_data, last.mv_size);
    store_le32(mark + 1 + last.mv_size, checksum(mark, 1 + last.mv_size));
    return mdb_put(txn, s->unnamed, &k, &v, 0);
}

int store_early_none(struct store_lmdb *s, MDB_txn *txn)
{
    return put_mark(s, txn, false, (MDB_val){0, ""});
}

/* Checks the ledger's pages on the way to `key`. */
static int guard_ledger(const struct store_lmdb *s, struct slice key)
{
    struct store_guard guard;
    int rc = store_guard_begin(&guard, s, TABLE_LEDGER, s->trees[TABLE_LEDGER].dbi, 0);

    return rc == 0 ? store_guard_key(&guard, key) : rc;
}

static int save_mark(struct store_lmdb *s, MDB_txn *txn)
{
    MDB_val k = {0, ""}, v;
    MDB_cursor *cursor;
    int rc = guard_ledger(s, slice_of("\xff")); /* above every seq */

    if (rc != 0 || (rc = mdb_cursor_open(txn, s->trees[TABLE_LEDGER].dbi, &cursor)) != 0) {
        return rc;
    }
    rc = mdb_cursor_get(cursor, &k, &v, MDB_LAST);
    mdb_cursor_close(cursor);
    return rc == 0 || rc == MDB_NOTFOUND ? put_mark(s, txn, true, k) : rc;
}

int store_early_renew(struct store_lmdb *s, int format, struct fault *fault)
{
    struct slice last = {NULL, 0};
    int rc = format == 0 ? 0 : load_mark(s, s->read, &last, fault);

    s->ledger_cut = rc == 1;
    if (rc == 1) {
        memcpy(s->ledger_last, last.base, last.len);
        s->ledger_last_len = last.len;
    }
    return rc < 0 ? -1 : 0;
}

bool store_early_hides(const struct store_lmdb *s, enum store_table table, struct slice key)
{
    return table == TABLE_LEDGER && s->ledger_cut &&
           key_compare(key, (struct slice){s->ledger_last, s->ledger_last_len}) > 0;
}

/* ---- what a commit that never came has left ---- */

static int cut_ledger(struct store_lmdb *s, MDB_txn *txn, struct slice last)
{
    MDB_val k = store_lmdb_val(last), v;
    MDB_cursor *cursor;
    int rc;

    if (last.len == 0) {
        return mdb_drop(txn, s->trees[TABLE_LEDGER].dbi, 0);
    }
    if ((rc = guard_ledger(s, last)) != 0 ||
        (rc = mdb_cursor_open(txn, s->trees[TABLE_LEDGER].dbi, &cursor)) != 0) {
        return rc;
    }
    rc = mdb_cursor_get(cursor, &k, &v, MDB_SET);
    rc = rc == MDB_NOTFOUND ? MDB_CORRUPTED : rc;
    while (rc == 0 && (rc = mdb_cursor_get(cursor, &k, &v, MDB_NEXT)) == 0) {
        rc = mdb_cursor_del(cursor, 0); /* it then stands before the next one */
    }
    mdb_cursor_close(cursor);
    return rc == MDB_NOTFOUND ? 0 : rc;
}

/* 1: there was something; 0, -1, or STORE_NO_ROOM. */
static int clear(struct store_lmdb *s, MDB_txn *txn, struct fault *fault)
{
    uint8_t copy[STORE_LEDGER_KEY];
    struct slice last = {NULL, 0};
    int rc = load_mark(s, txn, &last, fault), t;

    if (rc != 1) {
        return rc;
    }
    memcpy(copy, last.base, last.len); /* it lies on a page that may change */
    rc = cut_ledger(s, txn, (struct slice){(const char *)copy, last.len});
    rc = rc == 0 ? store_early_none(s, txn) : rc;
    if (rc != 0) {
        return store_lmdb_fault(s, mark_name, rc, fault);
    }
    for (t = 0; t < s->n_tables && rc == 0; t++) {
        rc = store_lmdb_is_folded(t) ? store_fold_forget(s, txn, t, fault) : 0;
    }
    return rc == 0 ? 1 : rc;
}

/* ---- parts ---- */

size_t store_early_of_table(const struct store_write *writes, size_t n)
{
    size_t i = 1;

    while (i < n && writes[i].table == writes[0].table) {
        i++;
    }
    return i;
}

/* From `at` on, how many writes come to so many bytes; *bytes: what they have. */
static size_t until(const struct store_early *e, size_t at, size_t end, size_t most, size_t *bytes)
{
    *bytes = 0;
    while (at < end && *bytes < most) {
        *bytes += e->writes[at].key.len + e->writes[at].value.len;
        at++;
    }
    return at;
}

static bool has_room(const struct store_lmdb *s, size_t bytes)
{
    struct statvfs disk;
    MDB_envinfo info;
    MDB_stat stat;
    mdb_filehandle_t fd;

    return mdb_env_get_fd(s->env, &fd) == 0 && fstatvfs(fd, &disk) == 0 &&
           mdb_env_info(s->env, &info) == 0 && mdb_env_stat(s->env, &stat) == 0 &&
           disk.f_bavail * disk.f_frsize / SHORT_OF_ROOM >= bytes &&
           (info.me_mapsize - (info.me_last_pgno + 1) * stat.ms_psize) / SHORT_OF_ROOM >= bytes;
}

void store_early_begin(struct store_early *e, const struct store_lmdb *s,
                       const struct store_write *writes, size_t n)
{
    size_t bytes;

    *e = (struct store_early){.writes = writes, .n = n};
    until(e, 0, n, SIZE_MAX, &bytes);
    e->wanted = bytes >= 2 * s->part_bytes && has_room(s, bytes);
}

/* Those whose records can stand there without being seen. */
static bool can_be_early(enum store_table table)
{
    return table == TABLE_LEDGER || store_lmdb_is_folded(table);
}

static int put_until(struct store_early *e, struct store_lmdb *s, MDB_txn *txn, size_t end,
                     struct fault *fault)
{
    const struct store_write *first = &e->writes[e->at];
    size_t n = end - e->at;
    struct store_run *run;

    if (first->table == TABLE_LEDGER) {
        e->ledger = true;
        return store_tree_put(s, txn, first, n, fault);
    }
    run = &e->runs[store_lmdb_runs_of(first->table) - MERGED_TABLES];
    return store_fold_put_early(s, txn, first, n, run, fault);
}

/* To the next table that is worth it; false: there is none. */
static bool find_table(struct store_early *e, const struct store_lmdb *s)
{
    while (e->at == e->table_end && e->at < e->n) {
        size_t bytes;

        e->table_end += store_early_of_table(&e->writes[e->at], e->n - e->at);
        until(e, e->at, e->table_end, s->part_bytes, &bytes);
        if (!can_be_early(e->writes[e->at].table) || bytes < s->part_bytes / 2) {
            e->at = e->table_end;
        }
    }
    return e->at < e->n;
}

int store_early_put(struct store_early *e, struct store_lmdb *s, MDB_txn *txn, struct fault *fault)
{
    size_t bytes, end;
    int rc = e->begun ? 0 : clear(s, txn, fault);

    if (rc == 1) {
        e->wanted = false;
        rc = 0;
    }
    if (rc == 0 && e->wanted && !e->begun && (rc = save_mark(s, txn)) != 0) {
        rc = store_lmdb_fault(s, mark_name, rc, fault);
    }
    e->begun = true;
    if (rc != 0 || !e->wanted || !find_table(e, s)) {
        return rc;
    }
    end = until(e, e->at, e->table_end, s->part_bytes, &bytes);
    rc = put_until(e, s, txn, end, fault);
    e->at = end;
    return rc == 0 ? 1 : rc;
}

int store_early_end(const struct store_early *e, struct store_lmdb *s, MDB_txn *txn)
{
    return e->wanted ? store_early_none(s, txn) : 0;
}
