/* POST /v1/rates. The whole request is checked first. Only new and changed rates become commands,
 * so sending a file again leaves no audit event, and finishes a request that was interrupted. */
#include <stdio.h>
#include <stdlib.h>
#include <sys/param.h>

#include "api/codec/time.h"
#include "api/request/fields.h"
#include "api/v1/rates/rates.h"
#include "statemachine/base/zone.h"

#define COUNT(table) (sizeof(table) / sizeof *(table))

struct rates_request {
    struct slice base;
    const struct value *list;
    struct rate rates[RATES_PER_REQUEST];
    size_t n;
    uint64_t n_added, n_changed;
};

static int read_day(struct slice text, uint32_t *day, struct problem *problem)
{
    char midnight[TIME_TEXT_MAX];
    uint64_t ms;

    snprintf(midnight, sizeof midnight, "%.*sT00:00:00Z", (int)MIN(text.len, RATE_DATE_LEN),
             text.len > 0 ? text.base : "");
    if (text.len != RATE_DATE_LEN || time_parse(slice_of(midnight), &ms) != 0) {
        return problem_set(problem, PROBLEM_MALFORMED, "date: expected YYYY-MM-DD");
    }
    if (ms > time_now_ms() + RATE_DAYS_AHEAD_MAX * ZONE_DAY_MS) {
        return problem_set(problem, PROBLEM_MALFORMED, "date: %.10s is more than %d days ahead",
                           midnight, RATE_DAYS_AHEAD_MAX);
    }
    *day = (uint32_t)(ms / ZONE_DAY_MS);
    return 0;
}

static int read_rate(const struct value *object, struct rate *rate, struct problem *problem)
{
    static const struct field fields[] = {
        {"date", FIELD_SKIP, .required = true},
        {"currency", FIELD_ID, offsetof(struct rate, currency), true},
        {"rate", FIELD_SKIP, .required = true},
    };

    if (!value_is(object, VALUE_MAP)) {
        return problem_set(problem, PROBLEM_MALFORMED,
                           "rates: expected objects with date, currency and rate");
    }
    if (fields_read(object, fields, COUNT(fields), rate, problem) != 0 ||
        read_day(value_text(value_get(object, "date")), &rate->day, problem) != 0) {
        return -1;
    }
    if (decimal_parse(value_text(value_get(object, "rate")), &rate->value) != 0 ||
        !rate_value_valid(rate->value)) {
        return problem_set(problem, PROBLEM_BAD_AMOUNT, "rate: expected a string with " RATE_RULE);
    }
    return slice_equal(rate->currency, rate->base)
               ? problem_set(problem, PROBLEM_MALFORMED, "currency: must differ from base")
               : 0;
}

static int check_currency(struct exchange *x, struct slice code)
{
    char found[ID_MAX + 1];

    snprintf(found, sizeof found, "%.*s", (int)code.len, code.base);
    int rc = currency_find(x, TICKET_QUERY, found, &(uint8_t){0});

    return rc < 0 ? -1 : rc == 1 && slice_is(code, found) ? 0 : currency_reject(x, code);
}

/* Reads the next rate, and asks about its currency unless an earlier rate has it. */
static int add_rate(struct exchange *x, struct rates_request *r, const struct value *object)
{
    struct rate rate = {.base = r->base};
    bool is_known = false;

    if (read_rate(object, &rate, &x->problem) != 0) {
        return -1;
    }
    for (const struct rate *earlier = r->rates; earlier < r->rates + r->n; earlier++) {
        bool same_currency = slice_equal(earlier->currency, rate.currency);

        if (same_currency && earlier->day == rate.day) {
            return problem_set(&x->problem, PROBLEM_MALFORMED,
                               "rates: this currency has an earlier rate with the same date");
        }
        is_known |= same_currency;
    }
    if (!is_known && check_currency(x, rate.currency) != 0) {
        return -1;
    }
    r->rates[r->n++] = rate;
    return 0;
}

static int read_request(struct exchange *x, struct rates_request *r)
{
    static const struct field fields[] = {
        {"base", FIELD_ID, offsetof(struct rates_request, base), true},
        {"rates", FIELD_LIST, offsetof(struct rates_request, list), true},
    };

    if (fields_read(x->tree.root, fields, COUNT(fields), r, &x->problem) != 0 ||
        check_currency(x, r->base) != 0) {
        return -1;
    }
    const struct value *item = value_first(r->list);

    for (; item != NULL && r->n < RATES_PER_REQUEST; item = item->next) {
        if (add_rate(x, r, item) != 0) {
            x->problem.has_item = true;
            x->problem.item = (unsigned)r->n;
            return -1;
        }
    }
    return r->n == 0 || item != NULL ? problem_set(&x->problem, PROBLEM_MALFORMED,
                                                   "rates: expected 1 to %d", RATES_PER_REQUEST)
                                     : 0;
}

static const struct rate *find_stored(const struct rate_list *stored, const struct rate *rate)
{
    for (size_t i = 0; i < stored->n && stored->rates[i].day <= rate->day; i++) {
        const struct rate *other = &stored->rates[i];

        if (other->day == rate->day && slice_equal(other->base, rate->base) &&
            slice_equal(other->currency, rate->currency)) {
            return other;
        }
    }
    return NULL;
}

/* Leaves the new and the changed rates in the request, and counts them. */
static int drop_unchanged(struct exchange *x, struct rates_request *r)
{
    struct rate_selection selection = {TICKET_QUERY, INT64_MAX, 0, .currency = r->base};
    struct rate_list stored = {0};
    size_t kept = 0;

    for (size_t i = 0; i < r->n; i++) {
        selection.from_day = MIN(selection.from_day, r->rates[i].day);
        selection.to_day = MAX(selection.to_day, r->rates[i].day);
    }
    int rc = rate_list_read(x, &selection, &stored);

    for (size_t i = 0; rc == 0 && i < r->n; i++) {
        const struct rate *former = find_stored(&stored, &r->rates[i]);

        if (former == NULL || !rate_values_equal(former->value, r->rates[i].value)) {
            r->n_added += former == NULL;
            r->n_changed += former != NULL;
            r->rates[kept++] = r->rates[i];
        }
    }
    rate_list_release(&stored);
    return rc;
}

static int store(struct exchange *x, const struct rate *rates, size_t n)
{
    struct command c = {COMMAND_RATES_SET, .name = rates->base};
    struct bytes payload = {0};
    struct outcome outcome;
    struct ticket *held;

    for (size_t i = 0; i < n; i++) {
        rate_append(&payload, &rates[i]);
    }
    c.payload = slice_of_bytes(&payload);
    int rc = commands_run(x, &c, &held, &outcome);

    if (rc == 0) {
        ticket_release(held);
    }
    bytes_release(&payload);
    return rc;
}

static int set_rates(struct exchange *x, struct rates_request *r)
{
    if (read_request(x, r) != 0 || drop_unchanged(x, r) != 0) {
        return -1;
    }
    size_t n_kept = r->n_added + r->n_changed;

    for (size_t i = 0; i < n_kept; i += RATES_PER_COMMAND) {
        if (store(x, &r->rates[i], MIN(n_kept - i, RATES_PER_COMMAND)) != 0) {
            return -1;
        }
    }
    writer_open_map(&x->w);
    writer_put_u64(&x->w, "added", r->n_added);
    writer_put_u64(&x->w, "changed", r->n_changed);
    writer_put_u64(&x->w, "unchanged", r->n - n_kept);
    writer_close_map(&x->w);
    return 0;
}

int handle_rates_set(struct exchange *x)
{
    struct rates_request *r = calloc(1, sizeof *r);

    if (r == NULL) {
        abort();
    }
    int rc = set_rates(x, r);

    free(r);
    return rc;
}
