/* QUERY_ACTIVITY: what the reports `dormant` and `thresholds` need to know of many players at once.
 *
 * Activity is a bet, deposit or withdrawal request, even a rejected one, or the opening of a
 * session. A query runs on the main loop, so it may answer for only the first players, or for none.
 * The caller then asks for the rest, and passes on the answer's `resume_seq`.
 *
 * A node asks only itself, so the encoding is private and works at every feature level. Slices and
 * cursors borrow. Pure; any thread. */
#ifndef FLORIN_ACTIVITY_H
#define FLORIN_ACTIVITY_H

#include "statemachine/types/staff/note.h"

constexpr int ACTIVITY_PLAYERS_MAX = 256;

/* The query's payload. */
struct activity_request {
    uint64_t end_ms;      /* only what came before counts; 0 asks for the notebooks alone */
    uint64_t cutoff_ms;   /* sessions are read only if the entry's time is before this */
    uint64_t resume_seq;  /* the record at which the first player's search goes on; or 0 */
    struct slice players; /* texts (texts.h) */
};

/* All zero for a player whom this shard does not have. */
struct activity {
    /* The newest entry that is activity. Without one, the player's oldest entry and type 0. The
     * time is the one that counts after clock resets, or 0 if the player has no entry. */
    uint64_t entry_ms;
    enum command_type entry_type;
    uint64_t session_ms; /* when the newest session was opened; or 0 */
    struct notebook notebook;
};

/* The answer's payload. */
struct activity_step {
    bool is_unindexed; /* there is no answer until the backfill of the indexes has ended */
    uint64_t resume_seq;
    struct cursor items; /* one for each player from the first on */
};

void activity_request_append(struct bytes *out, const struct activity_request *request);
struct activity_request activity_request_of(struct slice payload);

void activity_step_append(struct bytes *out, const struct activity_step *step);
struct activity_step activity_step_of(struct slice payload);

void activity_append(struct bytes *out, const struct activity *activity);
struct activity activity_take(struct cursor *in);

#endif
