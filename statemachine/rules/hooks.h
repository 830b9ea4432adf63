/* The calls by which an earlier settle, approval or restore affects an ordinary command. The
 * features define them. For a player who has had none of these, none changes a verdict or an
 * amount. Loop thread. */
#ifndef FLORIN_HOOKS_H
#define FLORIN_HOOKS_H

#include "statemachine/state/state.h"

struct money;

/* ---- features/settle: staff have paid a missing win in advance ---- */

/* What a command plans for the settles of its round. money_begin clears n_unmatched. */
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
/* The amount of m->original that is held for review. */
int64_t hook_held_minor(const struct money *m);
/* Whether m->original may be the same money as a credit that staff could not see when they released
 * it on another copy of the player. */
bool hook_doubts_release(const struct money *m);

/* ---- features/approval ---- */

/* Whether a confirmation of the player's withdrawal awaits a second person. */
bool hook_confirmation_waits(const struct state *s, struct slice player, struct slice id);
/* Calls rules_keep_hold for each withdrawal whose confirmation awaits a second person. */
void hook_keep_waiting_holds(struct state *s);

/* ---- features/reopening ---- */

/* Lists the command's record for staff, with the check that it has failed or that they must make.
 */
void hook_list_waived(const struct money *m, enum verdict check);

#endif
