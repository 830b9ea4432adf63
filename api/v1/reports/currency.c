/* A report's parameters `currency` and `in`, which need the catalogue.
 *
 * With `in`, each shard reads the home shard's rates and converts its own rows. A rate may change
 * between those reads. So the node that merges the rows sends a digest of its own rates as the body
 * of the relayed request, and a shard that has read other rates answers 503. No total can thus mix
 * two versions of a rate. Only the merging node rounds, so a total is rounded once.
 *
 * The database stores no converted amount, so a corrected rate needs no rebuild, and the cost of
 * such a report grows with its days. The rates are not in the catalogue, because every repair of
 * shards would copy them again. */
#include <stdio.h>

#include "api/v1/reports/output.h"

static int find_filter(struct exchange *x, struct report_request *request)
{
    char *code = request->filters[BY_CURRENCY];
    int rc = currency_find(x, request->consistency, code, &(uint8_t){0});

    if (rc == 0) {
        report_warn(request, "currency", "The ledger has no such currency, so no row matches.");
    }
    return rc < 0 ? -1 : 0;
}

/* The first day whose rates the report may need. An opening balance takes the rate of the day
 * before, and a window may start a day earlier. */
static int64_t first_rate_day(const struct report_query *query)
{
    if (query->type == REPORT_THRESHOLDS && query->threshold.window_days == 0) {
        return 0;
    }
    return query->from_day - (int64_t)query->threshold.window_days - 2 - RATE_AGE_DAYS_MAX;
}

static int prepare_conversion(struct report_run *run, struct report_request *request)
{
    struct exchange *x = run->x;
    const struct rate_selection days = {request->consistency, first_rate_day(&request->query),
                                        .to_day = request->query.to_day};
    int rc = currency_find(x, request->consistency, request->in, &request->conversion.scale);

    if (rc != 1) {
        return rc < 0 ? -1 : currency_reject(x, slice_of(request->in));
    }
    if (rate_list_read(x, &days, &run->rates) != 0) {
        return -1;
    }
    request->conversion.currency = slice_of(request->in);
    request->conversion.rates = run->rates.rates;
    request->conversion.n_rates = run->rates.n;
    crypto_generichash((uint8_t *)run->rates_digest, sizeof run->rates_digest,
                       run->rates.encoded.base, run->rates.encoded.len, NULL, 0);
    if (x->relayed &&
        !slice_equal(x->body, (struct slice){run->rates_digest, sizeof run->rates_digest})) {
        return problem_set(&x->problem, PROBLEM_REPORT_NOT_READY, "the rates have just changed");
    }
    return 0;
}

int report_find_currencies(struct report_run *run, struct report_request *request)
{
    if (request->filters[BY_CURRENCY][0] != '\0' && !run->x->relayed &&
        find_filter(run->x, request) != 0) {
        return -1;
    }
    return request->query.conversion == NULL ? 0 : prepare_conversion(run, request);
}

void report_relayed_query(const struct report_run *run, bool partial, struct bytes *out)
{
    static const char name[] = "currency=";
    const char *currency = run->request->filters[BY_CURRENCY];

    for (const char *at = run->x->query; at != NULL && *at != '\0';) {
        size_t len = strcspn(at, "&");

        if (strncmp(at, name, strlen(name)) == 0 && id_valid(slice_of(currency))) {
            bytes_append(out, name, strlen(name));
            bytes_append(out, currency, strlen(currency));
        } else if (!partial && strncmp(at, "partial=", strlen("partial=")) == 0) {
            len += at[len] == '&';
        } else {
            bytes_append(out, at, len);
        }
        at += len;
        if (*at == '&') {
            bytes_append(out, at++, 1);
        }
    }
    out->len -= out->len > 0 && out->base[out->len - 1] == '&';
    bytes_append_u8(out, '\0');
}

void report_finish_row(const struct report_run *run, struct report_row *row)
{
    report_mirror(&run->request->query, row->keys);
    for (int m = 0; run->request->query.conversion != NULL && m < MEASURES; m++) {
        if (!(MEASURE_BIT(m) & COUNT_MEASURES) && row->sums.of[m] != 0) {
            row->sums.of[m] = conversion_round(row->sums.of[m]);
        }
    }
}
