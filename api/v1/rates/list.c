/* Reads rates and currencies, and serves GET /v1/rates. */
#include <ctype.h>
#include <stdio.h>

#include "statemachine/files/period.h"
#include "api/request/parameters.h"
#include "api/v1/rates/rates.h"

static bool is_selected(const struct rate_selection *s, const struct rate *rate)
{
    return rate->day >= s->from_day &&
           (s->currency.len == 0 || slice_equal(s->currency, rate->currency) ||
            slice_equal(s->currency, rate->base));
}

/* Advances q->id, in `key`. Returns 1 if there may be another page. */
static int read_page(struct exchange *x, const struct rate_selection *s, struct query *q,
                     char key[static RATE_KEY_BYTES], struct rate_list *list)
{
    struct ticket *held;
    struct answer a;
    uint32_t n = 0;

    if (reads_ask(x, s->consistency, q, &held, &a) != 0) {
        return -1;
    }
    struct cursor in = cursor_of(a.payload.base, a.payload.len);

    for (; in.left > 0 && (s->limit == 0 || list->n < s->limit); n++) {
        const struct rate rate = rate_take(&in);

        if (in.failed) {
            break;
        }
        q->id = rate_key(&rate, key);
        if (is_selected(s, &rate)) {
            rate_append(&list->encoded, &rate);
            list->n++;
        }
    }
    ticket_release(held);
    return in.failed ? problem_set(&x->problem, PROBLEM_INTERNAL, "A rate is malformed.")
                     : n == q->limit;
}

int rate_list_read(struct exchange *x, const struct rate_selection *s, struct rate_list *list)
{
    char key[RATE_KEY_BYTES], last[RATE_DATE_LEN + 1];
    struct query q = {QUERY_RATES, .id = s->after.len > 0 ? s->after : rate_date(s->from_day, key),
                      .name = rate_date(s->to_day, last), .limit = QUERY_RECORDS_MAX};
    const unsigned shard = x->shard;
    int rc;

    x->shard = SHARD_HOME;
    while ((rc = read_page(x, s, &q, key, list)) == 1) {
    }
    x->shard = shard;
    for (struct cursor in = cursor_of(list->encoded.base, list->encoded.len); in.left > 0;) {
        const struct rate rate = rate_take(&in);

        bytes_append(&list->decoded, &rate, sizeof rate);
    }
    list->rates = (const struct rate *)list->decoded.base;
    return rc;
}

void rate_list_release(struct rate_list *list)
{
    bytes_release(&list->encoded);
    bytes_release(&list->decoded);
}

static int read_scale(struct exchange *x, enum ticket_kind consistency, struct slice code,
                      uint8_t *scale)
{
    struct ticket *held;
    struct answer a;

    if (!id_valid(code)) {
        return 0;
    }
    if (routing_query(x, consistency, &(struct query){QUERY_CURRENCY, .name = code},
                      x->who.role == ROLE_OPERATOR, &held, &a) != 0) {
        return -1;
    }
    ticket_release(held);
    *scale = a.scale;
    return a.verdict == VERDICT_APPLIED;
}

int currency_find(struct exchange *x, enum ticket_kind consistency, char code[static ID_MAX + 1],
                  uint8_t *scale)
{
    char capitals[ID_MAX + 1] = "";
    int rc = read_scale(x, consistency, slice_of(code), scale);

    for (size_t i = 0; code[i] != '\0'; i++) {
        capitals[i] = (char)toupper((unsigned char)code[i]);
    }
    if (rc == 0 && (rc = read_scale(x, consistency, slice_of(capitals), scale)) == 1) {
        memcpy(code, capitals, sizeof capitals);
    }
    return rc;
}

int currency_reject(struct exchange *x, struct slice code)
{
    problem_of_verdict(&x->problem, VERDICT_UNKNOWN_CURRENCY);
    snprintf(x->problem.detail, sizeof x->problem.detail,
             "The ledger has no currency %.*s. Correct the code, or have an operator create it.",
             (int)code.len, code.base);
    return -1;
}

static void write_rates(struct writer *w, const struct rate_list *list, size_t limit)
{
    char date[RATE_DATE_LEN + 1], value[AMOUNT_TEXT_MAX], key[RATE_KEY_BYTES];

    writer_open_map(w);
    writer_key(w, "rates");
    writer_open_list(w);
    for (size_t i = 0; i < list->n && i < limit; i++) {
        const struct rate *rate = &list->rates[i];

        money_format(rate->value.digits, rate->value.after_point, value);
        writer_open_map(w);
        writer_put_text(w, "date", rate_date(rate->day, date));
        writer_put_text(w, "base", rate->base);
        writer_put_text(w, "currency", rate->currency);
        writer_put_string(w, "rate", value);
        writer_close_map(w);
    }
    writer_close_list(w);
    writer_key(w, "next");
    if (list->n > limit) {
        writer_text(w, rate_key(&list->rates[limit - 1], key));
    } else {
        writer_null(w);
    }
    writer_close_map(w);
}

int handle_rates_list(struct exchange *x)
{
    char from[PARAMETER_TEXT_MAX + 1] = "", to[PARAMETER_TEXT_MAX + 1] = "";
    char currency[ID_MAX + 1] = "", after[ID_MAX + 1] = "";
    enum ticket_kind consistency = TICKET_QUERY;
    uint32_t limit = 100;
    const struct parameter parameters[] = {
        {"from", PARAMETER_PERIOD, from},     {"to", PARAMETER_PERIOD, to},
        {"currency", PARAMETER_ID, currency}, {"after", PARAMETER_ID, after},
        {"limit", PARAMETER_LIMIT, &limit},   {"consistency", PARAMETER_CONSISTENCY, &consistency},
    };
    struct rate_list list = {0};
    struct interval period;
    struct fault fault;

    if (parameters_read(x, parameters, sizeof parameters / sizeof *parameters) != 0) {
        return -1;
    }
    if (period_read((struct period_texts){from, to, NULL}, PERIOD_WHOLE_DAYS, &period, &fault) !=
        0) {
        return problem_set(&x->problem, PROBLEM_MALFORMED, "%s", fault.text);
    }
    zone_close(period.zone);
    int rc = currency[0] == '\0' ? 1 : currency_find(x, consistency, currency, &(uint8_t){0});

    if (rc != 1) {
        return rc < 0 ? -1 : currency_reject(x, slice_of(currency));
    }
    const struct rate_selection selection = {
        consistency,     period.from_ms / ZONE_DAY_MS, (period.end_ms - 1) / ZONE_DAY_MS,
        slice_of(after), slice_of(currency),           limit + 1};

    if ((rc = rate_list_read(x, &selection, &list)) == 0) {
        write_rates(&x->w, &list, limit);
    }
    rate_list_release(&list);
    return rc;
}
