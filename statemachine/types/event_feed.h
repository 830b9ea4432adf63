/* QUERY_EVENTS: what has happened on one shard, in order of ledger time.
 *
 * Events are not stored. The query derives them by merging four sources: the ledger, the audit log
 * (whose entries are "actions"), the approvals and the expired withdrawals. A reader keeps only a
 * position, which says how far it has read each source. The position also has a check value. If a
 * restore has replaced the history that the reader has seen, the reader is told so, and does not
 * continue in another history unawares.
 *
 * Expiries are an exception to the order of time. They are withheld while a restored cluster is not
 * open, because a withdrawal's confirmation may still be resent. They are also withheld at level 1,
 * and until the data of that level has been indexed (state/backfill.h). The other events go on
 * meanwhile, and the withheld expiries follow later. A merge of duplicate players can add an expiry
 * in the past, which a reader misses if its position is already beyond that time.
 *
 * The query's payload is a u8 with the wanted sources (bits 1 << enum event_source), and the
 * position to continue after. If the query's own `seq` is not 0, the feed starts at that Unix time
 * in ms instead. One query returns at most LIST_STEP_ROWS items. Slices borrow. Pure; any
 * thread. */
#ifndef FLORIN_EVENT_FEED_H
#define FLORIN_EVENT_FEED_H

#include "statemachine/base/bytes.h"

/* Sent between nodes: never renumber. Each comment names an item's body. */
enum event_source {
    EVENT_ENTRY = 0,    /* a sealed record */
    EVENT_PLAYER = 1,   /* a sealed action, but only one that created or changed a player */
    EVENT_REQUEST = 2,  /* an approval as it was when it was requested */
    EVENT_DECISION = 3, /* an approval that a person has decided */
    EVENT_EXPIRY = 4,   /* the sealed record of a withdrawal; it expired at `expired_ms` */
};

/* With this bit among the wanted sources, the query asks for players' segments. An item whose
 * player has a segment then has the bit in its source byte, and ends with the segment. */
constexpr int EVENT_WITH_SEGMENT = 0x80;

/* The last item that has been read of each source. All zero is the start. */
struct event_position {
    uint64_t seq, action, approval;
    uint64_t expired_ms, expired_seq;
    /* Derived from that record, action and approval, so it differs in another history. */
    uint64_t check;
};

struct event_item {
    enum event_source source;
    struct event_position after;
    struct slice body;
    struct slice segment; /* of the player; may be empty */
};

/* The payload of the answer. */
struct event_step {
    bool diverged; /* this ledger lacks the position; nothing else is set */
    bool more;     /* the step ended before the feed did */
    /* A withdrawal has expired by this node's clock, but not yet by ledger time. The expiry becomes
     * an event only once a log entry has reached that time, because a confirmation with an earlier
     * time may still be on its way. */
    bool needs_entry;
    struct event_position start, end;
    struct cursor items;
};

/* The takers set in->failed on malformed input. */
void event_position_append(struct bytes *out, const struct event_position *p);
struct event_position event_position_take(struct cursor *in);
void event_item_append(struct bytes *out, const struct event_item *item);
struct event_item event_item_take(struct cursor *in);
void event_step_append(struct bytes *out, const struct event_step *step);
/* Sets items.failed if the payload is malformed. */
struct event_step event_step_of(struct slice payload);

#endif
