/* The calls by which a merge affects a later command. A merge joins two copies of a player that a
 * restore has left on two shards. A merge decision is what staff have ruled on a transaction in
 * which the copies differed. Such a decision may have changed what the player has paid or got,
 * although the transaction's record stays as it was.
 *
 * For a player who was never merged, no hook changes a verdict or an amount. legacy/merge defines
 * the hooks. Loop thread. */
#ifndef FLORIN_HOOKS_MERGE_H
#define FLORIN_HOOKS_MERGE_H

#include "statemachine/state/state.h"

struct money;
struct decision;

/* Names a transaction. `principal` is the principal among whose ids it is stored. */
struct entry_name {
    struct slice principal, player, id;
};

static inline struct entry_name entry_name_of(const struct record *r)
{
    return (struct entry_name){r->principal, r->player, r->id};
}

/* A bet as the settlement policies see it. */
struct bet_standing {
    bool exists, reversed;
    int64_t wins;
    struct slice round; /* only of a bet that a hook has supplied */
};

/* Adds to *bet what merge decisions say of the bet with this id. */
void hook_amend_bet(const struct money *m, struct slice id, struct bet_standing *bet);
/* Whether a merge decision has paid a win in this round. */
bool hook_round_has_win(const struct money *m, struct slice round);
/* Whether a win may be for a bonus stake of the player's other copy, so that staff must review it.
 */
bool hook_doubts_win(const struct money *m, struct slice round);

bool hook_was_merged(const struct state *s, struct slice player);
/* Whether a merge decision has changed the amount of a transaction. */
bool hook_is_amended(const struct state *s, struct entry_name name);
/* A rule that undoes transaction `name` calls this before it writes anything. If the result is
 * true, the rule must end with *verdict. The merge decision on `name` is then reversed, and the
 * rule runs again. */
bool hook_stops_undo(struct state *s, struct entry_name name, enum verdict *verdict);
/* For a partial reversal that leaves nothing of the record itself: reduces what a merge decision
 * has charged to `most_minor`. */
void hook_limit_charge(struct state *s, struct entry_name name, int64_t most_minor,
                       uint64_t origin);
/* For the reversal of m->original, which took nothing back: if a merge decision has charged the
 * original, sets *d and returns true. */
bool hook_reverse_nothing(struct money *m, struct decision *d);

/* Whether a refund of m->original must state its amount. */
bool hook_needs_amount(const struct money *m);
/* Whether merge decisions have changed what can be refunded of deposit `seq`, and by how much. */
bool hook_amend_deposit(const struct state *s, uint64_t seq, int64_t *more_minor);
/* Sets what house:shortfall has paid for a record, if the record's postings do not show that. */
bool hook_house_part(const struct record *r, int64_t *minor);

#endif
