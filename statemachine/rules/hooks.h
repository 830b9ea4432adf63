/* The calls by which an earlier settle, approval or restore affects an ordinary command. The money
 * rules call these hooks and the features define them, so that the rules need not know the
 * features. For a player who has had no settle, approval or restore, no hook changes a verdict or
 * an amount. Loop thread. */
#ifndef FLORIN_HOOKS_H
#define FLORIN_HOOKS_H

#include "statemachine/state/state.h"

struct money;

/* ---- features/settle: staff have paid a missing win in advance ---- */

/* What a command plans for the settles of its round. money_begin clears n_unmatched. */
struct hook_plan {
    int64_t taken_minor; /* of a reversal: the new settle.taken_minor */
    /* Level 3: the amounts of the settles that a credit may duplicate, although it replaces none of
     * them (legacy/settle). */
    int64_t unmatched_minor[3];
    unsigned n_unmatched;
};

/* After a win's transfer: plans the return of what staff have paid in its place, and sets
 * m->transaction.prepaid_minor. Returns true if staff must review the win. */
bool hook_win_planned(struct money *m, enum verdict *verdict);
/* If m->original is a settle, or a win that has replaced a settle, plans its reversal and returns
 * true. Otherwise returns false. */
bool hook_undo_win(struct money *m, enum verdict *verdict);
/* Bet `seq` has joined or rejoined its round (`change` is 1), or has left it (-1). */
void hook_stake_counted(const struct state *s, struct round *round, uint64_t seq, int change);
/* An applied record has been appended and counted in its round. */
void hook_record_booked(struct money *m);
/* The amount of m->original that is held for review. */
int64_t hook_held_minor(const struct money *m);
/* For a release that a merge adopts from another copy of the player: whether m->original may be the
 * same money as a credit that staff could not see on that copy. */
bool hook_doubts_release(const struct money *m);

/* ---- features/approval ---- */

/* Whether a confirmation of the player's withdrawal awaits a second person. */
bool hook_confirmation_waits(const struct state *s, struct slice player, struct slice id);
/* Calls rules_keep_hold for each withdrawal whose confirmation awaits a second person. */
void hook_keep_waiting_holds(struct state *s);

/* ---- features/reopening ---- */

/* Lists the command's record for staff, together with the check that the command has failed or that
 * staff must make themselves. */
void hook_list_waived(const struct money *m, enum verdict check);

#endif
