/* The calls by which an earlier settle, merge, approval or restore affects an ordinary command. The
 * features define them. For a player who has had none of these, none changes a verdict or an
 * amount. Loop thread. */
#ifndef FLORIN_HOOKS_H
#define FLORIN_HOOKS_H

#include "statemachine/state/state.h"

struct money;
struct decision;

/* ---- features/settle: staff have paid a missing win in advance ---- */

/* Its side of a command. money_begin clears n_unmatched. */
struct hook_plan {
    int64_t taken_minor; /* of a reversal: the new settle.taken_minor */
    /* The settles whose money a credit may be, although it follows none (legacy/settle). */
    int64_t unmatched_minor[3];
    unsigned n_unmatched;
};

/* After a win's transfer: plans the return of what staff have paid in its place, and sets
 * m->transaction.prepaid_minor. Returns true if staff must review the win. */
bool hook_win_planned(struct money *m, enum verdict *verdict);
/* Plans the reversal of m->original if that is a settle or has replaced one, and returns true. */
bool hook_undo_win(struct money *m, enum verdict *verdict);
/* Bet `seq` has joined or rejoined its round (`change` is 1), or has left it (-1). */
void hook_stake_counted(const struct state *s, struct round *round, uint64_t seq, int change);
/* An applied record has been appended and counted in its round. */
void hook_record_booked(struct money *m);
/* What is under review of m->original. */
int64_t hook_held_minor(const struct money *m);
/* Whether m->original may be the same money as a credit that the other copy's staff could not see.
 */
bool hook_doubts_release(const struct money *m);

/* ---- features/merge: staff have decided between two copies of the player ---- */

/* A transaction, by the principal among whose ids it is. */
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

/* Adds what the decisions say of the bet with this id. */
void hook_amend_bet(const struct money *m, struct slice id, struct bet_standing *bet);
/* Whether one has paid a win in this round. */
bool hook_round_has_win(const struct money *m, struct slice round);
/* Whether a win may be for the other copy's bonus stake, so that staff must review it. */
bool hook_doubts_win(const struct money *m, struct slice round);

bool hook_was_merged(const struct state *s, struct slice player);
/* Whether a decision has changed the amount of a transaction. */
bool hook_is_amended(const struct state *s, struct entry_name name);
/* A rule calls this before it writes anything of an undo, and ends with *verdict if it returns
 * true. The decision is then reversed, and the rule runs again. */
bool hook_stops_undo(struct state *s, struct entry_name name, enum verdict *verdict);
/* For a partial reversal that leaves nothing of the record itself: reduces what a decision has
 * charged to `most_minor`. */
void hook_limit_charge(struct state *s, struct entry_name name, int64_t most_minor,
                       uint64_t origin);
/* For the reversal of m->original, which took nothing back: decides it if a decision charged it. */
bool hook_reverse_nothing(struct money *m, struct decision *d);

/* Whether a refund of m->original must state its amount. */
bool hook_needs_amount(const struct money *m);
/* Whether decisions have changed what can be refunded of deposit `seq`, and by how much. */
bool hook_amend_deposit(const struct state *s, uint64_t seq, int64_t *more_minor);
/* For a record whose postings do not show it: sets what house:shortfall has paid. */
bool hook_house_part(const struct record *r, int64_t *minor);

/* ---- features/approval ---- */

/* Whether a confirmation of the player's withdrawal awaits a second person. */
bool hook_confirmation_waits(const struct state *s, struct slice player, struct slice id);
/* Calls rules_keep_hold for each confirmation that does. */
void hook_keep_waiting_holds(struct state *s);

/* ---- features/reopening ---- */

/* Lists the record for staff, with the check that it has failed or that they must make. */
void hook_list_waived(const struct money *m, enum verdict check);

#endif
