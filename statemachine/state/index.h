/* Secondary indexes for back-office reads, and for the rules that search a round (feature level 2,
 * TABLE_INDEX).
 *
 * An entry is a key without a value: u8 kind, u64 hash of a name, u32 hash of a second name, and a
 * big-endian u64 position. The kinds that list the newest first store the position inverted. Hashes
 * keep the keys short, but can collide, so a reader must check the record that an entry points to.
 *
 * Data from level 1 is indexed in bounded steps during apply (backfill.h), so all replicas make the
 * same progress. Functions that return int return -1 if the replica is broken. Loop thread. */
#ifndef FLORIN_INDEX_H
#define FLORIN_INDEX_H

#include "statemachine/state/state.h"

/* Stored: never renumber. Each comment gives the names. The position is a seq unless it says so. */
enum index_kind {
    INDEX_PROGRESS = 0, /* one row, with the state of the backfill */
    /* Oldest first. */
    INDEX_ROUND = 1,     /* round, player */
    INDEX_REFERENCE = 2, /* the id named as `bet` or `original`, player */
    INDEX_SCOPED_ID = 3, /* id, player: only where ids are unique per player */
    INDEX_SAMPLE = 4,    /* player: one record in 64, as entry points into the player's history */
    INDEX_ONE_CURRENCY = 5, /* player: the last record before a second currency was held */
    /* Level 11. These and INDEX_PAYMENT are not backfilled: see index_has_level_11. */
    INDEX_CLAIMABLE = 6,    /* the gateway of a deposit; none for staff's, and for `unallocated` */
    INDEX_EVENT_ACTION = 7, /* player, or none: event_actions.h. By the action's number */
    /* Newest first. */
    INDEX_CURRENCY = 16,   /* player, currency: only once the player holds several */
    INDEX_WITHDRAWAL = 17, /* player; a second entry has no name, for the list of all players */
    INDEX_HELD_WIN = 18,   /* likewise */
    INDEX_SESSION = 19,    /* likewise; the position is the opening time, followed by the id */
    /* Level 3. These are not backfilled. They cover only the records from the first of that level
     * on, and the actions that follow that record. */
    INDEX_PERSON = 24,    /* record_person */
    INDEX_ACTION_BY = 25, /* principal; the position is the action's number */
    INDEX_ACTION_ON = 26, /* subject, and action_owner; likewise */
    /* Level 10, and likewise only from the first record of that level on. */
    INDEX_NOT_PLAY = 27,        /* player: the applied records for which record_is_play is false */
    INDEX_UNALLOCATED_OUT = 28, /* no name: the records that take money out of house:unallocated */
    INDEX_PAYMENT = 29,         /* level 11; the name of a type for which type_is_payment holds */
};

enum {
    INDEX_NAME_BYTES = 9,   /* the prefix that selects a kind and a name */
    INDEX_NAMES_BYTES = 13, /* ... and a second name */
    INDEX_KEY_BYTES = 21,
    INDEX_SAMPLE_EVERY = 64,
    BACKFILL_PER_ENTRY = 64,     /* rows with each log entry */
    BACKFILL_PER_COMMAND = 2048, /* rows with an upgrade or a COMMAND_REINDEX */
};

struct index_key {
    char bytes[INDEX_KEY_BYTES];
};

struct index_key index_key(enum index_kind kind, struct slice name, struct slice second,
                           uint64_t position);
/* `key` has at least INDEX_KEY_BYTES. */
uint64_t index_position(struct slice key);

/* Whether the kinds of level 11 cover the record `seq`, and the actions that follow that record. */
static inline bool index_has_level_11(const struct state *s, uint64_t seq)
{
    return s->level_11_seq != 0 && seq >= s->level_11_seq;
}

/* Indexes a record of player `p`, who held `n_held_before` currencies before it. */
void index_record(struct state *s, const struct record *r, struct id_space ids,
                  const struct player *p, unsigned n_held_before);
void index_session(struct state *s, const struct session_info *session);

/* Receives keys, each valid during the call. */
struct index_sink {
    void (*add)(void *context, struct slice key);
    void *context;
};

/* The keys that index_record and index_session put. The kinds for currencies are left out, because
 * they depend on the player's past. */
void index_record_keys(const struct record *r, struct id_space ids, struct index_sink sink);
void index_session_keys(const struct session_info *session, struct index_sink sink);

/* The keys that state_append and state_append_action put, through index_sink_of. */
void index_appended_keys(const struct state *s, const struct record *r, struct index_sink sink);
void index_action_keys(const struct state *s, const struct action *a, struct index_sink sink);
struct index_sink index_sink_of(struct state *s);

/* A rollback of level 1 does not record the round of its original, as later rollbacks do. This
 * fills that round in, after which *r no longer matches its hash. */
[[nodiscard]] int index_inherit_round(const struct state *s, struct record *r, struct fault *fault);

struct index_progress {
    bool sessions_left;        /* sessions are backfilled first, in the order of their ids */
    struct slice last_session; /* borrowed */
    uint64_t records_left;     /* then the ledger, from this seq down */
};

static inline bool index_is_complete(const struct index_progress *p)
{
    return !p->sessions_left && p->records_left == 0;
}

[[nodiscard]] int index_progress(const struct state *s, struct index_progress *p,
                                 struct fault *fault);
/* True if the last checkpoint has the index entries of all records from below level 3, so that a
 * search for them can skip the memtables. Replicas take their checkpoints at different times, so
 * the answer may save work, but must never change a result. */
bool index_has_stored_old(const struct state *s);
void index_put_progress(struct state *s, const struct index_progress *p);

#endif
