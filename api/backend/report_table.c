/* Collects one page of a report as typed rows; report_table.h has the contract.
 *
 * A report's rows come from many series and shards in no useful order, and one row's sums may
 * arrive in several pieces. The table lets each source add its pieces as they come, without holding
 * the whole report in memory.
 *
 * A row that the finished table shows has all of its pieces, although the table drops rows whenever
 * it is full. It drops only keys that already have `limit` smaller keys before them, and those can
 * never return to the page. A cursor is the last row's keys, so the next page needs no state from
 * this one. Two pages may therefore show different states of the ledger.
 *
 * Only the sums of two rows with equal keys are added. The result keeps the scale and the details
 * of either row, so the sources must agree on those. */
#include "api/backend/report_table.h"

#include <stdlib.h>

#include "statemachine/base/alloc.h"

constexpr int SLACK_ROWS = 1024; /* keeps sorting rare when the limit is small */

void report_table_init(struct report_table *table, struct slice after, size_t limit)
{
    *table =
        (struct report_table){.after = after, .limit = limit, .capacity = 2 * limit + SLACK_ROWS};
    table->rows = xmalloc(table->capacity * sizeof(struct report_row *));
}

void report_table_init_spilling(struct report_table *table,
                                int (*spill)(void *context, const struct report_row *row),
                                void *context)
{
    report_table_init(table, slice_of(""), 0);
    table->limit = SIZE_MAX;
    table->spill = spill;
    table->context = context;
}

void report_table_release(struct report_table *table)
{
    for (size_t i = 0; i < table->n_rows; i++) {
        free(table->rows[i]);
    }
    free(table->rows);
}

struct slice report_row_cursor(const struct report_row *row)
{
    return (struct slice){row->keys, row->cursor_len};
}

struct slice report_row_key(const struct report_row *row, enum report_key key)
{
    const char *text = row->keys;

    for (unsigned i = 0; i < key; i++) {
        text += strlen(text) + 1;
    }
    return (struct slice){text, strlen(text)};
}

struct slice report_cursor_key(struct slice cursor, enum report_key key)
{
    for (size_t i = 0, at = 0; at < cursor.len; i++) {
        size_t len = strnlen(cursor.base + at, cursor.len - at);

        if (i == key) {
            return (struct slice){cursor.base + at, len};
        }
        at += len + 1;
    }
    return slice_of("");
}

/* Comparing the shorter length is enough: every cursor has the same number of NULs, so none is a
 * proper prefix of another. */
static int compare_cursors(struct slice a, struct slice b)
{
    return memcmp(a.base, b.base, a.len < b.len ? a.len : b.len);
}

int report_row_compare(const struct report_row *a, const struct report_row *b)
{
    return compare_cursors(report_row_cursor(a), report_row_cursor(b));
}

static int compare_rows(const void *a, const void *b)
{
    return report_row_compare(*(struct report_row *const *)a, *(struct report_row *const *)b);
}

void report_row_absorb(struct report_row *row, struct report_row *other)
{
    for (int m = 0; m < MEASURES; m++) {
        row->sums.of[m] += other->sums.of[m];
    }
    free(other);
}

static void spill_rows(struct report_table *table)
{
    for (size_t i = 0; i < table->n_rows; i++) {
        table->stopped = table->stopped || table->spill(table->context, table->rows[i]) != 0;
        free(table->rows[i]);
    }
    table->n_rows = 0;
}

/* This also runs whenever the table is full, and dropping rows then is safe. A dropped key has
 * `limit` smaller keys before it for good. So if more rows with that key arrive, they are dropped
 * too, and the page never shows a partial sum. */
void report_table_finish(struct report_table *table)
{
    struct report_row **rows = table->rows;
    size_t kept = 0;

    qsort(rows, table->n_rows, sizeof(struct report_row *), compare_rows);
    for (size_t i = 0; i < table->n_rows; i++) {
        if (kept > 0 && compare_rows(&rows[kept - 1], &rows[i]) == 0) {
            report_row_absorb(rows[kept - 1], rows[i]);
        } else if (kept == table->limit) {
            table->more = true;
            free(rows[i]);
        } else {
            rows[kept++] = rows[i];
        }
    }
    table->n_rows = kept;
    if (table->spill != NULL) {
        spill_rows(table);
    }
}

struct report_row *report_row_new(const struct slice keys[REPORT_KEYS], uint8_t scale,
                                  const struct sums *sums)
{
    size_t size = sizeof(struct report_row);

    for (int k = 0; k < REPORT_KEYS; k++) {
        size += keys[k].len + 1;
    }
    struct report_row *row = xmalloc(size);
    size_t len = 0;

    for (int k = 0; k < REPORT_KEYS; k++) {
        if (k == DETAIL_ID) {
            row->cursor_len = len;
        }
        if (keys[k].len > 0) {
            memcpy(row->keys + len, keys[k].base, keys[k].len);
            len += keys[k].len;
        }
        row->keys[len++] = '\0';
    }
    row->sums = *sums;
    row->scale = scale;
    return row;
}

bool report_table_add(struct report_table *table, const struct slice keys[REPORT_KEYS],
                      uint8_t scale, const struct sums *sums)
{
    struct report_row *row = report_row_new(keys, scale, sums);

    if (table->after.len > 0 && compare_cursors(report_row_cursor(row), table->after) <= 0) {
        free(row);
        return false;
    }
    if (table->n_rows == table->capacity) {
        report_table_finish(table);
    }
    table->rows[table->n_rows++] = row;
    return true;
}

void report_table_add_row(struct report_table *table, const struct report_row *row)
{
    struct slice keys[REPORT_KEYS];

    for (enum report_key k = 0; k < REPORT_KEYS; k++) {
        keys[k] = report_row_key(row, k);
    }
    report_table_add(table, keys, row->scale, &row->sums);
}
