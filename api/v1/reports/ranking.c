/* Ranks a report's rows by one column, and keeps the top ones.
 *
 * Only merged rows can be ranked: a game with 60 and 50 on two shards beats one with 80, although
 * it leads on neither shard. So a ranking reads every row, but holds only about twice `top` of
 * them. */
#define _GNU_SOURCE /* qsort_r */
#include <stdlib.h>

#include "api/v1/reports/output.h"

struct ranking {
    const struct report_request *request;
    struct report_table *table;
};

/* Empty cells come last, and ties are in the report's usual order. */
static int compare_ranks(const void *left, const void *right, void *context)
{
    const struct report_request *request = ((const struct ranking *)context)->request;
    const struct report_row *a = *(struct report_row *const *)left;
    const struct report_row *b = *(struct report_row *const *)right;
    wide_sum x = 0, y = 0;
    const bool has_x = report_number(request->sort, a, &x);
    const bool has_y = report_number(request->sort, b, &y);

    if (has_x != has_y) {
        return has_y - has_x;
    }
    return !has_x || x == y ? report_row_compare(a, b) : (x < y) == request->lowest_first ? -1 : 1;
}

static void keep_top(struct ranking *r)
{
    qsort_r(r->table->rows, r->table->n_rows, sizeof(struct report_row *), compare_ranks, r);
    while (r->table->n_rows > r->table->limit) {
        free(r->table->rows[--r->table->n_rows]);
    }
}

static int add_to_ranking(void *context, const struct report_row *row)
{
    struct ranking *r = context;
    struct slice keys[REPORT_KEYS];

    for (int k = 0; k < REPORT_KEYS; k++) {
        keys[k] = report_row_key(row, k);
    }
    if (r->table->n_rows == r->table->capacity) {
        keep_top(r);
    }
    r->table->rows[r->table->n_rows++] = report_row_new(keys, row->scale, &row->sums);
    return 0;
}

int report_rank(struct report_run *run, struct report_table *table)
{
    struct ranking ranking = {run->request, table};

    report_table_init(table, slice_of(""), run->request->limit);
    int rc = report_merge_parts(run, add_to_ranking, &ranking);

    keep_top(&ranking);
    return rc;
}
