#include "statemachine/store/lmdb/store_lmdb_pour.h"

#include <assert.h>

#include "statemachine/store/changes.h"

static int lmdb_fault(const struct store_pour *p, int rc)
{
    return store_lmdb_fault(p->s, store_lmdb_names[p->table], rc, p->fault);
}

int store_pour_open(struct store_pour *p, struct store_lmdb *s, MDB_txn *txn,
                    enum store_table table, MDB_dbi out, uint64_t run, struct fault *fault)
{
    int rc;

    *p = (struct store_pour){.s = s, .txn = txn, .table = table, .fault = fault};
    rc = store_out_open(&p->out, s, txn, out, table, run);
    return rc == 0 ? 0 : lmdb_fault(p, rc);
}

void store_pour_close(struct store_pour *p)
{
    unsigned i;

    for (i = 0; i < p->n; i++) {
        if (p->sources[i].cursor != NULL) {
            mdb_cursor_close(p->sources[i].cursor);
        }
        store_rows_release(&p->sources[i].rows);
    }
    store_out_close(&p->out);
}

static int check_number(struct store_pour *p, struct store_source *from)
{
    uint64_t nth;

    if (store_lmdb_take_nth(p->s, p->table, &from->rows.value, &nth, p->fault) != 0) {
        return -1;
    }
    return nth == from->done
               ? 0
               : store_lmdb_damaged_table(p->s, p->table, "a record is missing", p->fault);
}

static int load(struct store_pour *p, struct store_source *from, MDB_cursor_op op, MDB_val k)
{
    MDB_val v;
    int rc = mdb_cursor_get(from->cursor, &k, &v, op);

    from->more = rc == 0;
    if (rc != 0) {
        return rc == MDB_NOTFOUND ? 0 : lmdb_fault(p, rc);
    }
    read_ahead(&from->ahead, k.mv_data);
    if (store_rows_open(p->s, p->table, from->run, k, v, &from->rows, p->fault) != 0) {
        return -1;
    }
    return from->counted ? check_number(p, from) : 0;
}

static int next(struct store_pour *p, struct store_source *from)
{
    const struct store_write *write = from->writes;

    if (from->rows.more) {
        return store_rows_next(p->s, p->table, &from->rows, p->fault);
    }
    if (from->cursor != NULL) {
        from->done++;
        return load(p, from, MDB_NEXT, (MDB_val){0, NULL});
    }
    from->more = from->n_writes > 0;
    if (!from->more) {
        return 0;
    }
    store_lmdb_prefetch(write, from->n_writes);
    from->rows.key = write->key;
    from->rows.value = write->value;
    from->writes++;
    from->n_writes--;
    return 0;
}

int store_pour_add_writes(struct store_pour *p, const struct store_write *writes, size_t n)
{
    p->sources[p->n++] = (struct store_source){.writes = writes, .n_writes = n};
    return next(p, &p->sources[p->n - 1]);
}

/* To its first key above `after`. */
static int begin_after(struct store_pour *p, struct store_source *from, struct slice after)
{
    MDB_val k = store_lmdb_val(after), v;
    bool there;
    int rc;

    if (after.len == 0) {
        return load(p, from, MDB_FIRST, (MDB_val){0, NULL});
    }
    rc = mdb_cursor_get(from->cursor, &k, &v, MDB_SET_RANGE);
    if (rc != 0) {
        return rc == MDB_NOTFOUND ? 0 : lmdb_fault(p, rc);
    }
    there = slice_equal(store_lmdb_slice(k), after);
    rc = load(p, from, there ? MDB_NEXT : MDB_GET_CURRENT, k);
    while (rc == 0 && from->rows.more && key_compare(from->rows.key, after) <= 0) {
        rc = next(p, from);
    }
    return rc;
}

static int add_run(struct store_pour *p, MDB_dbi dbi, struct store_source source,
                   struct slice after)
{
    struct store_source *from = &p->sources[p->n];
    int rc = mdb_cursor_open(p->txn, dbi, &source.cursor);

    assert(p->n < sizeof p->sources / sizeof *p->sources);
    if (rc != 0) {
        return lmdb_fault(p, rc);
    }
    *from = source;
    p->n++;
    return begin_after(p, from, after);
}

int store_pour_add_run(struct store_pour *p, MDB_dbi dbi, uint64_t run, struct slice after)
{
    return add_run(p, dbi, (struct store_source){.run = run}, after);
}

int store_pour_add_counted(struct store_pour *p, MDB_dbi dbi, uint64_t run, uint64_t done,
                           struct slice after)
{
    return add_run(p, dbi, (struct store_source){.run = run, .counted = true, .done = done}, after);
}

int store_pour_last(struct store_pour *p, struct slice *last)
{
    struct slice value;
    MDB_val k, v;
    int rc = mdb_cursor_get(p->out.cursor, &k, &v, MDB_LAST);

    *last = (struct slice){"", 0};
    if (rc != 0) {
        return rc == MDB_NOTFOUND ? 0 : lmdb_fault(p, rc);
    }
    *last = store_lmdb_slice(k);
    return store_lmdb_take(p->s, p->table, p->out.run, k, v, &value, p->fault) < 0 ? -1 : 0;
}

/* The source with the lowest key, the youngest of those; NULL at the end. */
static struct store_source *lowest(struct store_pour *p)
{
    struct store_source *first = NULL;
    unsigned i;

    for (i = 0; i < p->n; i++) {
        struct store_source *from = &p->sources[i];

        if (from->more && (first == NULL || key_compare(from->rows.key, first->rows.key) < 0)) {
            first = from;
        }
    }
    return first;
}

/* Steps over the key of `first` in all sources. Its own step comes last, because that ends the key.
 */
static int step_over(struct store_pour *p, const struct store_source *first)
{
    int rc = 0;

    for (struct store_source *from = p->sources + p->n; from > first && rc == 0;) {
        from--;
        if (from == first || (from->more && slice_equal(from->rows.key, first->rows.key))) {
            p->taken += !from->rows.more;
            rc = next(p, from);
        }
    }
    return rc;
}

static int put_fault(const struct store_pour *p, int rc)
{
    return rc == MDB_KEYEXIST
               ? store_lmdb_damaged_table(p->s, p->table, "its keys are not in order", p->fault)
               : lmdb_fault(p, rc);
}

int store_pour(struct store_pour *p, uint64_t most, uint64_t most_rows)
{
    /* LMDB refuses what is not above all there. */
    unsigned append = p->out.run != 0 ? MDB_APPEND : 0;
    struct store_source *from;
    int rc;

    while ((from = lowest(p)) != NULL && p->taken < most && most_rows-- > 0) {
        if ((rc = store_out_put(&p->out, from->rows.key, from->rows.value, append)) != 0) {
            return put_fault(p, rc);
        }
        p->last = from->rows.key;
        if ((rc = step_over(p, from)) != 0) {
            return rc;
        }
    }
    rc = store_out_flush(&p->out);
    return rc != 0 ? put_fault(p, rc) : from != NULL;
}
