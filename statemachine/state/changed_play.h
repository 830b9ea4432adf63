/* A changed play: the entries that staff have voided in one play of a round, or of a bet without a
 * round, and what the provider has sent for that play since (feature level 11).
 *
 * Such a play has two versions. In the provider's, nothing is voided and nothing is held. In the
 * casino's, the later entries are void too. Each entry joins its play when it is booked or voided,
 * so nothing is searched or matched later, and the difference is a sum over the list.
 *
 * This also keeps which exceptions staff have closed. Functions return -1 if the replica is broken.
 * Loop thread. */
#ifndef FLORIN_CHANGED_PLAY_H
#define FLORIN_CHANGED_PLAY_H

#include "statemachine/state/state.h"

/* Bounds the time of one apply. Further credits are held, and must be decided one by one. */
constexpr int CHANGED_PLAY_MAX = 2000;

struct changed_play {
    uint64_t id;          /* a seq, normally of its first void; 0: there is no such play */
    uint64_t last_member; /* the head of its list */
    uint64_t decided_seq; /* staff have decided everything up to this seq */
    uint32_t n_members;
    bool has_result; /* the provider's next bet begins another play */
};

/* A play as it stands now. A voided loss, which is a win of zero, does not count. */
struct versions {
    wide_sum difference_minor; /* see changed_play_versions_at */
    uint64_t open_seq; /* if staff have something to decide: the newest later entry or void */
    unsigned n_voided, n_held; /* without the voids that the provider has followed */
    bool has_voided_credit, has_voided_stake;
    bool has_kept_void; /* one has outlasted a decision */
};

static inline bool entry_credits(const struct entry_ref *e)
{
    return e->record.credit.kind == ACCOUNT_PLAYER;
}

/* Whether the provider has rolled back what staff had voided. */
static inline bool entry_void_is_followed(const struct entry_ref *e)
{
    return e->transaction.repeats > 0 || e->transaction.provider_reversed;
}

/* Whether the entry is a credit that is held because of a void. A hold from below level 10 has no
 * cause, and level 10 had three. */
static inline bool entry_awaits_version(const struct entry_ref *e)
{
    const enum hold_cause cause = e->transaction.hold_cause;

    return entry_is_held(e) && e->transaction.rolled_by == 0 &&
           (cause == HOLD_CAUSE_AFTER_VOID || cause == HOLD_CAUSE_STAKE_VOIDED ||
            cause == HOLD_CAUSE_ROUND_VOIDED || cause == HOLD_CAUSE_CORRECTS_VOID ||
            cause == HOLD_CAUSE_NONE);
}

/* Whether the entry can be the open_seq of a play: it came after a void, or is one. */
static inline bool entry_may_stand_for_play(const struct state *s, const struct record *r)
{
    return record_is(r, CATEGORY_AFTER_VOID) ||
           (r->type == COMMAND_ROLLBACK && r->verdict == VERDICT_APPLIED && r->actor.len > 0 &&
            !r->reinstates && !r->imported && s->level >= FEATURE_LEVEL_11 &&
            r->seq >= s->level_11_seq);
}

/* The entry by which `r` belongs to a play: the one that it voids, or else itself. */
[[nodiscard]] int changed_play_member_of(const struct state *s, const struct record *r,
                                         uint64_t *seq, struct fault *fault);

/* These set *play, whose id is 0 if there is none, and return 0. */
[[nodiscard]] int changed_play_read(const struct state *s, uint64_t id, struct changed_play *play,
                                    struct fault *fault);
[[nodiscard]] int changed_play_of_entry(const struct state *s, uint64_t seq,
                                        struct changed_play *play, struct fault *fault);
[[nodiscard]] int changed_play_of_round(const struct state *s, const struct record *member,
                                        struct slice round, struct changed_play *play,
                                        struct fault *fault);

void changed_play_put(struct state *s, const struct changed_play *play);
/* Adds entry `seq`, which leaves any other play. The caller puts the play, and marks the entry's
 * row. */
[[nodiscard]] int changed_play_add(struct state *s, struct changed_play *play, uint64_t seq,
                                   struct fault *fault);
/* The caller sets has_changed_play in the round's row. */
void changed_play_put_round(struct state *s, const struct record *member, struct slice round,
                            uint64_t id);

struct play_member {
    struct entry_ref entry;
    bool is_voided; /* staff's void has reversed it */
};

/* Reads the next member, newest first. *seq begins as play->last_member. Returns 1, or 0 at the
 * end. */
[[nodiscard]] int changed_play_next(const struct state *s, const struct changed_play *play,
                                    uint64_t *seq, struct play_member *member, struct fault *fault);

/* Whether a new entry of the provider continues the play: 1, 0 or -1. */
[[nodiscard]] int changed_play_is_disputed(const struct state *s, const struct changed_play *play,
                                           struct fault *fault);

[[nodiscard]] int changed_play_versions(const struct state *s, const struct changed_play *play,
                                        struct versions *v, struct fault *fault);

/* The same for the play of `r`, if that can be its open_seq; else *v is zero. This also sets
 * difference_minor: what the provider's version adds to the available funds in the currency of `r`.
 * A list asks this of every later entry and void, so all but the newest cost only a few reads. */
[[nodiscard]] int changed_play_versions_at(const struct state *s, const struct record *r,
                                           struct versions *v, struct fault *fault);

/* Brings the index of open plays (open_plays.h) up to date for the plays in s->touched, and empties
 * that. A play's versions depend only on its own rows and on its members' transactions, and each
 * put of those is noted there, so no rule maintains the index. Call this after each command. */
[[nodiscard]] int changed_play_update_index(struct state *s, struct fault *fault);

/* Whether staff have closed the exception of entry `seq`: 1, 0 or -1. */
[[nodiscard]] int state_is_resolved(const struct state *s, uint64_t seq, struct fault *fault);
void state_put_resolved(struct state *s, uint64_t seq, uint64_t by_seq);

#endif
