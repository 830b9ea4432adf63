/* Walking through a table in runs: seek with growing keys. A walk remembers where it is in each
 * run, so that a step costs one step in the run that was in front, and comparisons for the others.
 */
#include <assert.h>

#include "statemachine/store/changes.h"
#include "statemachine/store/lmdb/store_lmdb.h"

enum { STEP_TOO_SHORT = 2 };

/* The walk's step in one run, which stands at a key below `key`: mostly the next one is it, and
 * then it and the one before are whole and on their sides of `key`. 1, 0 there is none, -1, or
 * STEP_TOO_SHORT: a search will say, unless the step went back: then a search could miss the key
 * that was passed over. */
static int step(struct store_lmdb *s, enum store_table table, struct store_tree *t,
                struct store_place *place, struct slice key, struct fault *fault)
{
    struct slice last = t->rows.last;
    uint64_t nth = t->nth + 1;
    MDB_val k, v;
    int rc = mdb_cursor_get(t->cursor, &k, &v, MDB_NEXT);

    if (rc == MDB_NOTFOUND && t->counted == 0) {
        return store_prove_adjacent(s, table, t, last, (struct slice){NULL, 0}, fault);
    }
    if (rc == MDB_NOTFOUND) {
        return nth == t->counted ? 0
                                 : store_lmdb_damaged_table(s, table, "a record is missing", fault);
    }
    if (rc != 0) {
        return store_lmdb_fault(s, "search", rc, fault);
    }
    read_ahead(&t->ahead, k.mv_data);
    if (store_tree_take(s, table, t, k, v, fault) != 0) {
        return -1;
    }
    place->key = t->rows.key;
    place->value = t->rows.value;
    if (key_compare(place->key, last) <= 0) {
        return store_lmdb_damaged_table(s, table, "its keys are not in order", fault);
    }
    if (t->counted != 0 && t->nth != nth) {
        return store_lmdb_damaged_table(s, table, "a record is missing", fault);
    }
    if (t->counted == 0 && store_prove_adjacent(s, table, t, last, t->rows.last, fault) != 0) {
        return -1;
    }
    return key_compare(place->key, key) >= 0 ? 1 : STEP_TOO_SHORT;
}

/* A search leaves the tree's cursor before what it found, where it saw that all is right. */
static int search(struct store_lmdb *s, enum store_table table, struct store_tree *t,
                  struct store_place *place, struct slice key, struct fault *fault)
{
    int rc = store_tree_seek(s, table, t, key, &place->key, &place->value, fault);
    MDB_val k, v;

    if (rc != 1 || slice_equal(place->key, key)) {
        return rc;
    }
    k = store_lmdb_val(t->rows.last);
    rc = mdb_cursor_get(t->cursor, &k, &v, MDB_SET);
    if (rc == MDB_NOTFOUND) {
        return store_lmdb_damaged_table(s, table, "its keys are not in order", fault);
    }
    return rc == 0 ? 1 : store_lmdb_fault(s, "search", rc, fault);
}

/* The step inside a block, whose last row is not below `key`. */
static int step_in_block(struct store_lmdb *s, enum store_table table, struct store_tree *t,
                         struct store_place *place, struct slice key, struct fault *fault)
{
    int rc = store_rows_seek(s, table, &t->rows, key, fault);

    place->key = t->rows.key;
    place->value = t->rows.value;
    return rc == 0 ? 1 : -1;
}

/* Has the place in one run answer for `key`. */
static int move(struct store_lmdb *s, enum store_table table, struct store_tree *t,
                struct store_place *place, struct slice key, struct fault *fault)
{
    int rc = STEP_TOO_SHORT;

    if (place->is == PLACE_AT) {
        rc = t->rows.more && key_compare(key, t->rows.last) <= 0
                 ? step_in_block(s, table, t, place, key, fault)
                 : step(s, table, t, place, key, fault);
    }
    if (rc == STEP_TOO_SHORT) {
        rc = search(s, table, t, place, key, fault);
    }
    place->is = rc < 0 ? PLACE_UNKNOWN : rc == 1 ? PLACE_AT : PLACE_END;
    return rc < 0 ? -1 : 0;
}

int store_runs_seek(struct store_lmdb *s, enum store_table table, struct slice key,
                    struct slice *found, struct slice *value, struct fault *fault)
{
    struct store_runs *r = s->runs[store_lmdb_runs_of(table)];
    bool back = key_compare(key, (struct slice){(const char *)r->asked, r->asked_len}) < 0;
    const struct store_place *first = NULL;
    unsigned i;

    assert(key.len <= sizeof r->asked);
    /* A place that was right for a lower key is so for this one up to what stands there. */
    for (i = 0; back && i < r->manifest.n_runs; i++) {
        r->places[i].is = PLACE_UNKNOWN;
    }
    memmove(r->asked, key.len == 0 ? "" : key.base, key.len);
    r->asked_len = key.len;
    key.base = (const char *)r->asked; /* the caller's may lie in a block that is left now */
    for (i = 0; i < r->manifest.n_runs; i++) {
        struct store_place *place = &r->places[i];

        if ((place->is == PLACE_UNKNOWN ||
             (place->is == PLACE_AT && key_compare(place->key, key) < 0)) &&
            move(s, table, &r->walks[r->manifest.runs[i].slot], place, key, fault) != 0) {
            return -1;
        }
        if (place->is == PLACE_AT && (first == NULL || key_compare(place->key, first->key) < 0)) {
            first = place;
        }
    }
    if (first == NULL) {
        return 0;
    }
    *found = first->key;
    *value = first->value;
    return 1;
}
