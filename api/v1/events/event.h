/* The types of events, and how an item of the feed (types/event_feed.h) becomes events. Worker
 * threads. Functions that return int return 0, or -1 with the problem set. */
#ifndef FLORIN_API_EVENT_H
#define FLORIN_API_EVENT_H

#include "api/v1/staff/repeats.h"
#include "statemachine/types/event_feed.h"

/* Starts as {0}. */
struct event_filter {
    unsigned sources;            /* bits 1 << enum event_source */
    uint32_t kinds;              /* bits 1 << kind */
    bool entries[UINT8_MAX + 1]; /* by enum command_type */
    char player[ID_MAX + 1];     /* empty: any */
};

/* A decoded item, which borrows from its body. */
struct happening {
    struct event_item item;
    /* The events that it gives and the filter selects, as bits 1 << kind. They are delivered in
     * the order of their kinds. */
    uint32_t kinds;
    union {
        struct record record;
        struct action action;
        struct decoded_approval approval;
    };
};

/* Selects the types and families in a comma-separated list; an empty list selects all. */
int event_filter_read(struct exchange *x, struct slice list, struct event_filter *filter);

/* Fills in the rest of *h from h->item. */
int happening_decode(struct exchange *x, const struct event_filter *filter, struct happening *h);

/* Writes one event to x->w. */
void event_write(struct exchange *x, const struct happening *h, unsigned kind);

#endif
