/* The providers that a node finds losing: those that pay far more than they ever have.
 * node/reporting/surge.h has the rule. Plain data; the functions are pure. */
#ifndef FLORIN_METRICS_LOSING_H
#define FLORIN_METRICS_LOSING_H

#include "statemachine/base/bytes.h"
#include "statemachine/base/id.h"
#include "statemachine/types/money.h"

constexpr int LOSING_MAX = 16; /* bounds the series, whose label `game` a provider chooses */

struct losing {
    char provider[ID_MAX + 1], currency[ID_MAX + 1];
    char game[ID_MAX + 1]; /* the one that has lost most; empty if those wins name no game */
    uint8_t scale;
    wide_sum loss_minor; /* credits less debits of the last 15 to 30 minutes, with held wins */
};

struct losing_list {
    size_t n;
    struct losing items[LOSING_MAX];
};

/* Appends Prometheus text. */
void losing_write_metrics(const struct losing_list *list, struct bytes *out);

/* The form in which nodes send each other their lists. losing_take reads one item, and returns
 * false at the end, or if the input is malformed. */
void losing_append(const struct losing_list *list, struct bytes *out);
bool losing_take(struct cursor *in, struct losing *l);

#endif
