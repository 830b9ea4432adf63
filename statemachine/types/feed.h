/* The ledger feed (QUERY_FEED): records, each with the context that only the state has.
 *
 * A node asks only itself for the feed, so the encoding is private and works at every feature
 * level. A query with a payload gets the entries that it lists as u64 seqs. Pure; any thread. */
#ifndef FLORIN_FEED_H
#define FLORIN_FEED_H

#include "statemachine/types/record.h"

/* What an entry does to the stakes that wait for a result in its round. */
struct feed_round {
    struct slice name;
    uint64_t opened_ms; /* 0: no round */
    uint64_t bet_seq;
    int64_t stake_minor;
    enum stakes_change {
        STAKES_KEPT,
        STAKES_SETTLED, /* none is left */
        STAKES_SET,     /* stake_minor is their total, and bet_seq the first bet */
        STAKE_ADDED,    /* these two: of bet_seq, in a round without a leg or with a credit for each
                           bet */
        STAKE_REMOVED,
    } change;
    bool had_settle; /* not encoded */
    bool closed;     /* at the time of the query, as is the change to a round that has a leg */
};

/* What an entry does to the open stakes of a round of level 3. Unlike feed_round, it does not
 * depend on when the entry is read, so it can be summed over time. */
struct feed_stake {
    struct slice round;
    uint64_t opened_ms; /* 0: no effect */
    uint64_t bet_seq;
    int64_t amount_minor;      /* the cash part */
    enum stakes_change change; /* STAKE_ADDED, STAKE_REMOVED or STAKES_SETTLED */
};

/* The subject is the transaction that an applied record reverses, ends or releases. Any other
 * record is its own subject. */
struct feed_context {
    uint64_t effective_ms; /* the record's time, capped by later clock resets */
    uint64_t subject_seq;
    enum command_type subject_type; /* for an `unallocated` record, the type that it acts as */
    bool promotional; /* the subject is a prize, or a free spin's win without a paid stake */
    bool jackpot;     /* the subject is a win of that kind */
    struct slice game, round; /* of the subject, or of the bet that a win names */
    struct feed_round in_round;
    struct feed_round in_bets_round; /* if the subject is an early win of another round */
    struct feed_stake stake;
    struct feed_stake closes; /* a round that ends with this entry; applies after `stake` */
    bool in_old_round;        /* the subject's round was opened below level 3 */
    struct slice segment;     /* of the player */
    bool early_win;           /* the record names a bet that has not arrived */
    uint64_t hold_expires_ms; /* of an applied withdrawal, at the time of the query */
    int64_t freed_minor;      /* what was held of the subject, if this record ends that hold */
    uint64_t settle_seq;      /* of the settle that it replaces, restores, voids or makes final */
    bool settle_held;         /* it was held at that time */
    bool is_paid_twice;       /* perhaps, at the time of the query: see describe_double_payment */
};

struct feed_entry {
    struct slice sealed; /* the bytes that `record` borrows from */
    struct record record;
    struct feed_context context;
};

/* The entry is valid only during the call. Returns false to end the scan. */
typedef bool feed_visitor(void *context, const struct feed_entry *entry);

/* Entries from `seq` on, at most `limit`, and their receiver. */
struct feed_scan {
    uint64_t seq;
    uint32_t limit;
    feed_visitor *visit;
    void *context;
    /* May be NULL. A scan calls it before each step, also while it prepares its entries. It may
     * rest. Once it returns false it must keep doing so, and the scan ends. */
    bool (*proceed)(void *context);
    /* May be NULL. The scan keeps players' segments here for later scans, as none ever changes. */
    struct changes *segments;
};

static inline bool feed_scan_proceeds(const struct feed_scan *scan)
{
    return scan->proceed == NULL || scan->proceed(scan->context);
}

/* A visitor that encodes the entry at the end of `out`, a struct bytes. */
bool feed_append(void *out, const struct feed_entry *entry);

/* Returns 1 with an entry that borrows from `in`, 0 at the end, or -1. */
int feed_next(struct cursor *in, struct feed_entry *entry, struct fault *fault);

#endif
