/* Exchange rates in the API. Worker threads; an int result is 0, or -1 with the problem set. */
#ifndef FLORIN_V1_RATES_H
#define FLORIN_V1_RATES_H

#include "api/request/submit.h"
#include "statemachine/types/rate.h"

struct rate_selection {
    enum ticket_kind consistency;
    int64_t from_day, to_day; /* both inclusive */
    struct slice after;       /* a rate_key, or empty */
    struct slice currency;    /* matches either side of a rate; empty: any */
    size_t limit;             /* 0: no limit */
};

/* Starts as {0}. */
struct rate_list {
    const struct rate *rates; /* in the order of their keys */
    size_t n;
    struct bytes encoded, decoded;
};

/* Reads the selected rates from the home shard. Release the list even after a failure. */
[[nodiscard]] int rate_list_read(struct exchange *x, const struct rate_selection *selection,
                                 struct rate_list *list);
void rate_list_release(struct rate_list *list);

/* Looks the code up as it is, and then in capitals. If only the capitals match, they replace
 * `code`. Returns 1 with the scale, 0 if there is no such currency, or -1. */
[[nodiscard]] int currency_find(struct exchange *x, enum ticket_kind consistency,
                                char code[static ID_MAX + 1], uint8_t *scale);

/* Sets the problem unknown_currency, which names the code. Returns -1. */
int currency_reject(struct exchange *x, struct slice code);

[[nodiscard]] int handle_rates_list(struct exchange *x);
[[nodiscard]] int handle_rates_set(struct exchange *x);

#endif
