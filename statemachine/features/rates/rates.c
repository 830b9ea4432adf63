/* Stores and reads exchange rates (types/rate.h), which only reports use; rates.h has the contract.
 *
 * Rates are replicated state of the home shard, so that every node converts a report with the same
 * figures. A later command may correct the rate of any day. That changes no balance, but it changes
 * every report that uses the rate, which may include those of later days that have no rate of their
 * own.
 *
 * A command sets all of its rates, or none if one of its currencies is unknown. Setting the same
 * rates again changes nothing, so an interrupted import can be repeated. */
#include "statemachine/features/rates/rates.h"

#include <assert.h>

#include "statemachine/state/state_private.h"
#include "statemachine/types/rate.h"

/* Returns 1, 0 if there is no such rate, or -1. */
static int state_rate(const struct state *s, struct slice key, struct decimal *value,
                      struct fault *fault)
{
    struct slice row;
    int rc = layers_get(&s->layers, TABLE_RATE, key, &row, fault);

    if (rc != 1 || row.len == 0) {
        return rc < 0 ? -1 : 0;
    }
    struct cursor in = cursor_over(row);

    *value = rate_take(&in).value;
    return in.failed || in.left > 0 ? state_damaged(fault, "rate", key) : 1;
}

static bool currencies_exist(struct state *s, const struct command *c)
{
    struct currency *currency;

    for (struct cursor in = cursor_over(c->payload); in.left > 0;) {
        if (!TRY(state_currency, s, rate_take(&in).currency, &currency)) {
            return false;
        }
    }
    return TRY(state_currency, s, c->name, &currency);
}

static void append_value(struct bytes *out, const char *before, struct decimal value)
{
    char text[AMOUNT_TEXT_MAX];
    int len = money_format(value.digits, value.after_point, text);

    bytes_append(out, before, strlen(before));
    bytes_append(out, text, (size_t)len);
}

/* Appends the rate to the detail of the audit event, in the form 2026-03-31/GBP=0.86. */
static void describe(struct bytes *out, const struct rate *rate)
{
    char date[RATE_DATE_LEN + 1];

    bytes_append(out, " ", out->len > 0);
    bytes_append(out, date, rate_date(rate->day, date).len);
    bytes_append_u8(out, '/');
    bytes_append(out, rate->currency.base, rate->currency.len);
    append_value(out, "=", rate->value);
}

/* Removes the same day's rate in the other direction. Returns whether there was one. */
static bool remove_inverse(struct state *s, const struct rate *rate, struct decimal *value)
{
    char buffer[RATE_KEY_BYTES];
    const struct slice key =
        rate_key(&(struct rate){rate->day, .base = rate->currency, .currency = rate->base}, buffer);

    if (is_legacy(s, LEGACY_TWO_WAY_RATES) || !TRY(state_rate, s, key, value)) {
        return false;
    }
    bytes_clear(&s->value);
    state_put(s, TABLE_RATE, key);
    return true;
}

void rules_rates_set(struct state *s, const struct command *c, struct decision *d)
{
    struct bytes *detail = exit_buffer(s);

    assert(rates_command_valid(c));
    if (!currencies_exist(s, c)) {
        d->verdict = VERDICT_UNKNOWN_CURRENCY;
        return;
    }
    for (struct cursor in = cursor_over(c->payload); in.left > 0;) {
        char buffer[RATE_KEY_BYTES];
        const struct rate rate = rate_take(&in);
        const struct slice key = rate_key(&rate, buffer);
        struct decimal former = {0}, inverse = {0};
        const bool existed = TRY(state_rate, s, key, &former);
        const bool had_inverse = remove_inverse(s, &rate, &inverse);
        const bool is_same = existed && rate_values_equal(former, rate.value);

        if (is_same && !had_inverse) {
            continue;
        }
        describe(detail, &rate);
        if (existed && !is_same) {
            append_value(detail, ",was:", former);
        } else if (had_inverse) {
            append_value(detail, ",was:1/", inverse);
        }
        bytes_clear(&s->value);
        rate_append(&s->value, &rate);
        state_put(s, TABLE_RATE, key);
    }
    assert(detail->len <= ACTION_DETAIL_MAX);
    d->detail = slice_of_bytes(detail);
}

/* Appends up to *room rates that follow the key in `after`, then advances `after` and lowers *room.
 * The empty row of a removed rate does not lower *room. Returns 1 if more rows may follow, 0 at the
 * end, or -1. */
static int read_rows(const struct state *s, struct slice last_date, struct bytes *after,
                     uint32_t *room, struct bytes *out, struct fault *fault)
{
    struct slice key, row;
    struct scan scan;
    int rc = 1;

    scan_open_part(&scan, &s->layers, TABLE_RATE, slice_of(""), slice_of_bytes(after), *room);
    for (uint32_t n = *room; n > 0 && (rc = scan_next(&scan, &key, &row, fault)) == 1; n--) {
        if (last_date.len == RATE_DATE_LEN && key.len > RATE_DATE_LEN &&
            memcmp(key.base, last_date.base, RATE_DATE_LEN) > 0) {
            rc = 0;
            break;
        }
        bytes_append(out, row.base, row.len);
        *room -= row.len > 0;
        bytes_clear(after);
        bytes_append(after, key.base, key.len);
    }
    scan_close(&scan);
    return rc;
}

int query_rates(const struct state *s, const struct query *q, struct bytes *out, struct answer *a,
                struct fault *fault)
{
    struct bytes after = {0};
    int rc = 1;

    bytes_clear(out);
    bytes_append(&after, q->id.base, q->id.len);
    for (uint32_t room = q->limit; room > 0 && rc == 1;) {
        rc = read_rows(s, q->name, &after, &room, out, fault);
    }
    bytes_release(&after);
    a->payload = slice_of_bytes(out);
    return rc < 0 ? -1 : 0;
}
