/* QUERY_LIST: the back office's reads (feature level 2).
 *
 * A query runs on the main loop, where bets wait for it. One query therefore does only a bounded
 * step of a list. It returns the items that matched, and a cursor from which the next query
 * continues. A step can be empty although more items follow; only an empty cursor ends the list.
 * Slices borrow. Pure; any thread. */
#ifndef FLORIN_LIST_H
#define FLORIN_LIST_H

#include "statemachine/types/command.h"
#include "statemachine/types/confirmation.h"
#include "statemachine/types/hold_cause.h"
#include "statemachine/types/outcome.h"

enum {
    /* A stored record takes about 3 microseconds to read, and a player's summary 4 to build. These
     * two limits keep a step well below 5 ms. */
    LIST_STEP_ROWS = 1000,     /* about the most rows that one step examines */
    LIST_STEP_ITEMS = 500,     /* a step ends here, whatever the query's limit */
    LIST_STEP_BYTES = 1 << 20, /* a step ends with the item that passes this */
    LIST_CURSOR_MAX = ID_MAX,
};

/* Sent between nodes: never renumber. Each comment names the required members of the query. */
enum list_kind {
    /* An item's body is the encoded answer to the query for that one name. */
    LIST_PLAYERS = 0,
    LIST_PROVIDERS = 1,
    LIST_GATEWAYS = 2,
    LIST_CURRENCIES = 3,
    LIST_SESSIONS = 4,
    /* An item's body is a sealed record. */
    LIST_WITHDRAWALS = 5,
    LIST_HELD_WINS = 6,
    LIST_HISTORY = 7,     /* player; the cursor is the u64 seq to continue before */
    LIST_BALANCE_AT = 8,  /* player, name (currency): history in that currency, for limit 1 */
    LIST_ROUND = 9,       /* round, player, principal; items have the round's state and currency */
    LIST_RECORD = 10,     /* seq: that record; the item's name is the id that reversed it */
    LIST_REFERENCES = 11, /* seq, player: the records that name it as their bet or original */
    LIST_BY_ID = 12,      /* id: the record of each principal that has one */
    LIST_BY_SCOPED_ID = 13, /* id: the same for principals whose ids are unique per player */
    LIST_ROUNDS = 14,       /* round: the first record of each round of that name, with its state */
    LIST_HOUSE_ENTRIES =
        15, /* principal, id: that payment's `unallocated` records of level 3, in one step */
    /* Level 3, newest first. An item with a name is a sealed action, and any other item is a sealed
     * record. The cursor is the u64 seq and the u64 action number to continue with. A zero means
     * that the records, or the actions, have ended. */
    LIST_ACTIONS = 16,   /* optional principal, id (the subject) and prefix (of the call) */
    LIST_ACTIVITY = 17,  /* principal: its actions, and the records that it caused */
    LIST_RULE_SETS = 18, /* level 3, like LIST_CURRENCIES */
    LIST_WEIGHTS = 19,   /* level 4, likewise */
    /* player; needs `local`. The answer has no items. Its cursor is the u64 time by which the
     * player has about `limit` records since from_ms, or is empty if the history ends sooner. */
    LIST_HISTORY_AHEAD = 20,
    /* Level 10; player. LIST_HISTORY of the applied records that are not play (record_is_play). */
    LIST_NOT_PLAY = 21,
    /* Level 10; id (a player of any shard), from_ms. Newest first, the refunds and chargebacks of
     * the unallocated payments that name the player, and of which nothing is left and nothing was
     * assigned. VERDICT_UPGRADE_REQUIRED if a record since from_ms is older than that level. */
    LIST_SENT_BACK = 22,
    LIST_KINDS
};

enum item_state {
    ITEM_NONE = 0,
    ITEM_ACTIVE,
    ITEM_BLOCKED,
    ITEM_SELF_EXCLUDED,
    ITEM_CLOSED,
    ITEM_FROZEN,
    ITEM_DISABLED,
    ITEM_PENDING,
    ITEM_CONFIRMED,
    ITEM_CANCELLED,
    ITEM_EXPIRED,
    ITEM_HELD,
    ITEM_RELEASED,
    ITEM_VOIDED,
    ITEM_OPEN,
    ITEM_REJECTED,
    ITEM_CLOSED_WITH_FUNDS, /* only as a filter of players; level 3 */
    ITEM_LIMIT_REACHED,     /* a rejected record whose item has `limit`; level 4 */
    ITEM_STATES
};

/* See state/lifecycle.h. Sent between nodes: never renumber. */
enum lifecycle {
    LIFECYCLE_NONE = 0,
    LIFECYCLE_OPEN,
    LIFECYCLE_WAITING,
    LIFECYCLE_SETTLED,
    LIFECYCLE_CLOSED,
    LIFECYCLE_VOIDED,
    LIFECYCLE_REVERSED,
    LIFECYCLE_CREDITED,
    LIFECYCLE_PARTLY_RETURNED,
    LIFECYCLE_RETURNED,
    LIFECYCLE_DEBITED,
    LIFECYCLE_PARTLY_REVERSED,
    LIFECYCLE_ASSIGNED,
    LIFECYCLE_REFUNDED,
    LIFECYCLES
};

/* Zero or empty members match everything. The query's player and principal filter too. Not every
 * kind of list uses every member, and an unused member is ignored without an error. For example,
 * from_ms and to_ms do not narrow LIST_WITHDRAWALS. */
struct list_filter {
    enum list_kind kind;
    enum item_state state;
    enum command_type type;
    uint64_t from_ms, to_ms; /* both inclusive */
    struct slice prefix;     /* of a name; at most ID_MAX bytes */
    struct slice gateway, round;
    struct slice cursor; /* any bytes are safe */
    /* Allows the list at level 1. Only a stale query may set this, because such a query is answered
     * locally and never reaches an older node. */
    bool local;
};

struct list_item {
    enum item_state state;
    uint64_t ends_at_ms; /* when a hold expires or a round was closed; or 0 */
    /* See enum list_kind. For a pending withdrawal, from level 4, this is the id of the approval
     * that its confirmation waits for. */
    struct slice name;
    struct slice body;
    /* The lifecycles of the record and of its round. They are set only from level 3 on, when every
     * node of every shard can decode them. */
    enum lifecycle lifecycle, round_lifecycle;
    /* With ITEM_HELD: the part of the amount that a settle or its wins have taken off the hold. */
    int64_t unheld_minor;
    enum hold_cause hold_cause; /* level 10, with ITEM_HELD */
    struct reached_limit limit;
    /* Level 5, with ITEM_PENDING: a confirmation of the withdrawal has failed, so the money may
     * have been paid out. `attempt` describes that confirmation, if it is known. */
    bool was_refused;
    struct confirmation attempt;
    /* This field and the rest describe the record's round, also only from level 3 on. `changed_by`
     * is the seq of the round's close, or of the last record of another round that changed this
     * round's wins, whichever is later. It is 0 if there is neither. */
    uint64_t changed_by;
    bool has_settle;
    bool settle_is_final;      /* level 4 */
    int64_t provisional_minor; /* the part of that settle that no win has replaced */
    /* Level 11: the record is an open row `after_void` of the exceptions report, and the provider's
     * version adds difference_minor to the available funds. */
    bool is_after_void;
    int64_t difference_minor;
};

/* The payload of the answer: u64 unindexed, text cursor, then the items. */
struct list_step {
    /* If not 0, the list is unavailable until about this many more rows have been indexed. */
    uint64_t unindexed;
    struct slice cursor; /* empty: the list has ended */
    struct cursor items;
};

const char *item_state_name(enum item_state state);
const char *lifecycle_name(enum lifecycle lifecycle);

void list_filter_append(const struct list_filter *f, struct bytes *out);
/* Sets in->failed if the filter is malformed. */
void list_filter_take(struct cursor *in, struct list_filter *f);

void list_item_append(const struct list_item *item, struct bytes *out);
void list_step_append(const struct list_step *step, struct bytes *out);
/* A malformed payload makes list_step_next fail. */
struct list_step list_step_of(struct slice payload);
/* 1 with the next item, 0 at the end, -1 if malformed. */
int list_step_next(struct list_step *step, struct list_item *item);

#endif
