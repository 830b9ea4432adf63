/* The types of events, and how an item of the feed (statemachine/types/event_feed.h) becomes
 * events.
 *
 * Events are not stored. They are derived on each read from ledger entries, expired withdrawals,
 * approvals and audit events. One item can give several events: an update that blocks a player and
 * lowers a limit gives two. An event's id is a hash of its type and its source, so the id is the
 * same on every node and every delivery, and a client can drop duplicates by it.
 *
 * Worker threads. Functions that return int return 0, or -1 with the problem set. */
#ifndef FLORIN_API_EVENT_H
#define FLORIN_API_EVENT_H

#include "api/v1/staff/decoded_approval.h"
#include "statemachine/types/event_feed.h"

/* Starts as {0}. */
struct event_filter {
    unsigned sources;            /* bits 1 << enum event_source */
    uint32_t kinds;              /* bits 1 << kind */
    bool entries[UINT8_MAX + 1]; /* by enum command_type */
    char player[ID_MAX + 1];     /* empty: any */
};

/* A decoded item of the feed. It borrows from the item's body. */
struct happening {
    struct event_item item;
    /* The item's events that pass the filter, as bits 1 << kind. They are delivered in the order of
     * their kinds. */
    uint32_t kinds;
    union {
        struct record record;
        struct action action;
        struct decoded_approval approval;
    };
};

/* Selects the types and families in a comma-separated list; an empty list selects all. */
[[nodiscard]] int event_filter_read(struct exchange *x, struct slice list,
                                    struct event_filter *filter);

/* Fills in the rest of *h from h->item. */
[[nodiscard]] int happening_decode(struct exchange *x, const struct event_filter *filter,
                                   struct happening *h);

/* Writes one event to x->w. */
void event_write(struct exchange *x, const struct happening *h, unsigned kind);

#endif
