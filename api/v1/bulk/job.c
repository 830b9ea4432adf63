/* Holds the rows of a job; job.h has the contract.
 *
 * The rows are sorted, so that the order of a file does not make another job. */
#include "api/v1/bulk/job.h"

#include <assert.h>
#include <inttypes.h>
#include <sodium.h>
#include <sys/param.h>

#include "statemachine/base/alloc.h"

struct bulk *bulk_new(struct exchange *x)
{
    struct bulk *b = xcalloc(1, sizeof *b);

    b->x = x;
    b->timeout_ms = x->timeout_ms;
    return b;
}

void bulk_free(void *bulk)
{
    struct bulk *b = bulk;

    for (size_t i = 0; i < b->kept.len / sizeof(void *); i++) {
        free(((void **)b->kept.base)[i]);
    }
    bytes_release(&b->kept);
    free(b->facts);
    free(b->lines);
    free(b);
}

struct slice bulk_keep(struct bulk *b, struct slice text)
{
    if (text.len == 0) {
        return slice_of("");
    }
    char *copy = memcpy(xmalloc(text.len + 1), text.base, text.len);

    copy[text.len] = '\0';
    bytes_append(&b->kept, (const void *)&copy, sizeof copy);
    return (struct slice){copy, text.len};
}

int bulk_add(struct bulk *b, struct bulk_row row, uint64_t place)
{
    if (b->n == BULK_ROWS_MAX) {
        return problem_set(&b->x->problem, PROBLEM_TOO_LARGE,
                           "A bulk job has at most %d rows. Split the file, or shorten the time.",
                           BULK_ROWS_MAX);
    }
    if (b->n == b->room) {
        b->room = MAX(2 * b->room, BULK_PART_ROWS);
        b->lines = xreallocarray(b->lines, b->room, sizeof *b->lines);
    }
    row.player = bulk_keep(b, row.player);
    row.currency = bulk_keep(b, row.currency);
    row.id = bulk_keep(b, row.id);
    b->lines[b->n++] = (struct bulk_line){.row = row, .place = place};
    return 0;
}

static int compare_texts(struct slice a, struct slice b)
{
    const int order = MIN(a.len, b.len) == 0 ? 0 : memcmp(a.base, b.base, MIN(a.len, b.len));

    return order != 0 ? order : (a.len > b.len) - (a.len < b.len);
}

static int compare_lines(const void *left, const void *right)
{
    const struct bulk_row *a = &((const struct bulk_line *)left)->row;
    const struct bulk_row *b = &((const struct bulk_line *)right)->row;
    int order = compare_texts(a->player, b->player);

    order = order != 0 ? order : compare_texts(a->currency, b->currency);
    return order != 0 ? order : compare_texts(a->id, b->id);
}

size_t bulk_first_line_of(const struct bulk *b, struct slice player)
{
    size_t low = 0, high = b->n;

    while (low < high) {
        const size_t middle = (low + high) / 2;

        if (compare_texts(b->lines[middle].row.player, player) < 0) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low;
}

/* A player twice in a file of amounts is usually a mistake, so such rows need ids that differ. */
static int drop_repeats(struct bulk *b)
{
    size_t n = 1;

    for (size_t i = 1; i < b->n; i++) {
        const struct bulk_line *line = &b->lines[i], *before = &b->lines[n - 1];

        if (compare_lines(before, line) != 0) {
            b->lines[n++] = *line;
        } else if (line->place != 0 && bulk_moves_money(b->job.order.operation)) {
            return problem_set(&b->x->problem, PROBLEM_MALFORMED,
                               "file: lines %" PRIu64 " and %" PRIu64 " have the same player, "
                               "currency and id. If both are right, give each its own `id`.",
                               MIN(before->place, line->place), MAX(before->place, line->place));
        }
    }
    b->n = n;
    return 0;
}

int bulk_seal(struct bulk *b)
{
    struct bulk_order *order = &b->job.order;
    const size_t step = bulk_step_rows(order->operation);
    struct bytes all = {0};

    assert(b->n > 0);
    qsort(b->lines, b->n, sizeof *b->lines, compare_lines);
    if (drop_repeats(b) != 0) {
        return -1;
    }
    bytes_append_u8(&all, (uint8_t)order->operation);
    for (size_t i = 0; i < b->n; i++) {
        struct bulk_row *row = &b->lines[i].row;

        row->is_early = i + step < b->n && bulk_is_same_wallet(row, &b->lines[i + step].row);
        bulk_row_append(&all, row);
    }
    crypto_generichash(order->digest, HASH_BYTES, all.base, all.len, NULL, 0);
    bytes_release(&all);
    order->n_rows = (uint32_t)b->n;
    return 0;
}
