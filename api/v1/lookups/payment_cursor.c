/* Writes and reads the cursor of the list of payments; payment_cursor.h has the format. */
#include "api/v1/lookups/payment_cursor.h"

#include "statemachine/base/split.h"

void payment_cursor_format(const struct payment_cursor *c, struct bytes *out)
{
    bytes_append_decimal(out, c->fingerprint);
    for (unsigned shard = SHARD_HOME; shard <= c->n_shards; shard++) {
        bytes_append_u8(out, '-');
        bytes_append_decimal(out, c->shards[shard].top);
        bytes_append_u8(out, '.');
        bytes_append_decimal(out, c->shards[shard].next);
    }
}

int payment_cursor_parse(struct slice text, struct payment_cursor *c)
{
    *c = (struct payment_cursor){0};
    if (slice_number(slice_cut(&text, '-'), &c->fingerprint) != 0) {
        return -1;
    }
    while (text.len > 0 && c->n_shards < SHARDS_MAX) {
        struct payment_position *p = &c->shards[++c->n_shards];
        struct slice pair = slice_cut(&text, '-');

        if (slice_number(slice_cut(&pair, '.'), &p->top) != 0 ||
            slice_number(pair, &p->next) != 0 || p->next > p->top) {
            return -1;
        }
    }
    return c->n_shards > 0 && text.len == 0 ? 0 : -1;
}
