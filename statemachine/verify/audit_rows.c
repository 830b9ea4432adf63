/* Passes each row of a table to a check, exactly once: either in key order on one thread, or in
 * pieces. The pieces are adjacent ranges of keys, which the store chooses by their number of pages.
 * A piece begins with a search, which could pass over a row that is out of order; the store refuses
 * the leaf of such a row (store_lmdb_proof.h).
 *
 * Before each call, a->unseen is set to whether the table's Bloom filter wrongly lacks the row.
 * Rows are read ROWS_AHEAD at a time, so that the filter's cache misses overlap. */
#include <sys/param.h>

#include "statemachine/store/scan.h"
#include "statemachine/verify/audit_pieces.h"

enum {
    ROWS_AHEAD = 16, /* rows that wait for the filter's cache lines */
    /* A piece begins with a search in each run, so pieces grow with the ledger. */
    RECORDS_PER_PIECE_PAGE = 1 << 16,
    PIECE_PAGES_MAX = 1024,
};

struct piece {
    struct audit_rows rows;
    uint64_t n_rows;
};

struct progress {
    struct audit_rows left;
    bool is_planned;
    uint64_t n_rows;
};

/* As scan_next, but the table ends at `until`. */
static int next_below(struct scan *scan, struct slice until, struct slice *key, struct slice *value,
                      struct fault *fault)
{
    int rc = scan_next(scan, key, value, fault);

    return rc == 1 && until.len > 0 && key_compare(*key, until) >= 0 ? 0 : rc;
}

int audit_rows_in_order(struct audit *a, const struct audit_rows *rows, uint64_t *n,
                        struct fault *fault)
{
    const struct layers *l = &a->state->layers;
    const enum store_table table = rows->table;
    struct {
        struct slice key, value;
        uint64_t hash;
    } ahead[ROWS_AHEAD], *row;
    struct scan scan;
    int rc = 1;

    scan_open(&scan, l, table);
    if (rows->from.len > 0) {
        scan_skip_to(&scan, rows->from);
    }
    for (*n = 0; rc == 1; scan_release(&scan)) {
        size_t n_read = 0;

        for (row = ahead; n_read < ROWS_AHEAD &&
                          (rc = next_below(&scan, rows->until, &row->key, &row->value, fault)) == 1;
             row++, n_read++) {
            row->hash = seen_has_filter(table) ? changes_hash(l->hash_key, table, row->key) : 0;
            seen_prefetch(&l->seen, table, row->hash);
        }
        for (row = ahead; row < ahead + n_read && rc >= 0; row++, ++*n) {
            a->unseen = seen_never(&l->seen, table, row->hash);
            if (rows->each(a, row->key, row->value, fault) != 0 ||
                audit_go_on(&a->watch, fault) != 0) {
                rc = -1;
            }
        }
    }
    scan_close(&scan);
    return rc;
}

static bool plan(struct audit *a, void *context, void *memory)
{
    const struct store *store = &a->state->layers.store;
    const unsigned pages =
        (unsigned)MIN(a->state->seq / RECORDS_PER_PIECE_PAGE + 1, PIECE_PAGES_MAX);
    struct progress *progress = context;
    struct audit_rows *left = &progress->left;
    struct piece *piece = memory;
    struct slice end;

    if (progress->is_planned) {
        return false;
    }
    *piece = (struct piece){.rows = *left};
    if (a->pool != NULL && store->split(store->impl, left->table, left->from, pages, &end) &&
        (left->until.len == 0 || key_compare(end, left->until) < 0)) {
        piece->rows.until = left->from = end;
    } else {
        progress->is_planned = true;
    }
    return true;
}

static int read_rows(struct audit *a, void *memory, struct fault *fault)
{
    struct piece *piece = memory;

    return audit_rows_in_order(a, &piece->rows, &piece->n_rows, fault);
}

static int count_rows(struct audit *a, void *context, const void *memory, struct fault *fault)
{
    struct progress *progress = context;
    const struct piece *piece = memory;

    (void)a;
    (void)fault;
    progress->n_rows += piece->n_rows;
    return 0;
}

int audit_rows_in_pieces(struct audit *a, const struct audit_rows *rows, uint64_t *n,
                         struct fault *fault)
{
    struct progress progress = {.left = *rows};
    const struct audit_stage stage = {sizeof(struct piece), &progress, plan, read_rows, count_rows};
    int rc = audit_in_pieces(a, &stage, fault);

    a->is_scanned[rows->table] = true;
    *n = progress.n_rows;
    return rc;
}

int audit_each(struct audit *a, enum store_table table, audit_row_fn *each, uint64_t *n,
               struct fault *fault)
{
    return audit_rows_in_pieces(a, &(struct audit_rows){table, .each = each}, n, fault);
}

static int accept_row(struct audit *a, struct slice key, struct slice value, struct fault *fault)
{
    (void)a;
    (void)key;
    (void)value;
    (void)fault;
    return 0;
}

int audit_other_tables(struct audit *a, struct fault *fault)
{
    uint64_t n;

    for (enum store_table table = 0; table < TABLE_COUNT; table++) {
        /* The filter of ids is made from all of TABLE_SEEN. The other two are read by number. */
        const bool is_read = a->is_scanned[table] || table == TABLE_SEEN || table == TABLE_LEDGER ||
                             table == TABLE_ACTION;

        if (!is_read && audit_each(a, table, accept_row, &n, fault) != 0) {
            return -1;
        }
    }
    return 0;
}
