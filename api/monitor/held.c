/* Finds when this shard's oldest held win came; held.h has the contract. */
#include "api/monitor/held.h"

#include <sys/param.h>

#include "api/metrics/metrics_private.h"

constexpr int PAGE_WINS = 100;

static void take_page(struct held_gauge *gauge, struct list_step step)
{
    struct list_item item;
    struct fault fault;
    struct record win;

    while (list_step_next(&step, &item) == 1 &&
           record_unseal(item.body.base, item.body.len, &win, &fault) == 0) {
        gauge->oldest_so_far_ms = win.at_ms;
    }
    gauge->cursor_len = MIN(step.cursor.len, sizeof gauge->cursor);
    if (gauge->cursor_len > 0) {
        memcpy(gauge->cursor, step.cursor.base, gauge->cursor_len);
    } else {
        atomic_store(&gauge->oldest_ms, gauge->oldest_so_far_ms);
        gauge->oldest_so_far_ms = 0;
    }
}

void held_gauge_refresh(struct held_gauge *gauge, const struct shard_call *call)
{
    const struct query q = {QUERY_LIST, .limit = PAGE_WINS,
                            .list = {LIST_HELD_WINS, ITEM_HELD,
                                     .cursor = {gauge->cursor, gauge->cursor_len}, .local = true}};
    struct bytes page = {0};

    if (shard_query(call, SHARD_LOCAL, TICKET_STALE_QUERY, &q, &page) == 0) {
        take_page(gauge, list_step_of(slice_of_bytes(&page)));
    }
    bytes_release(&page);
}

void held_gauge_write(struct held_gauge *gauge, struct bytes *out)
{
    metrics_one(out, "florin_held_win_oldest_timestamp_seconds", "gauge",
                "When this shard's oldest held win came; 0 if it holds none.",
                atomic_load(&gauge->oldest_ms) / 1000);
}
