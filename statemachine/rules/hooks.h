/* The calls by which an earlier settle, void, approval or restore affects an ordinary command. The
 * money rules call these hooks and the features define them, so that the rules need not know the
 * features. For a player who has had none of those, no hook changes a verdict or an amount. Loop
 * thread. */
#ifndef FLORIN_HOOKS_H
#define FLORIN_HOOKS_H

#include "statemachine/state/state.h"

struct money;
struct netting;
struct step_options;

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

/* ---- features/voids: staff have voided something, and its provider goes on ---- */

/* Before the first step of an operation, for each id that a step names. `n` may be NULL. */
void hook_expect_entry(struct netting *n, struct state *s, struct id_space ids, struct slice player,
                       struct slice id);
/* Before a provider's bet, win, adjustment or close is decided: sets m->changed_play. */
void hook_find_play(struct money *m);
/* Before such an entry is booked as applied, if it has a play. */
void hook_join_play(struct money *m);
/* m->record, by the provider, rolls back m->original, a win that is reversed already. */
void hook_win_rolled_back_again(struct money *m);
/* Whether the round of m->record has a voided stake that its provider has not rolled back. */
bool hook_round_has_void(const struct money *m);

/* One operation's voids, which join one play. */
struct voiding {
    uint64_t play;       /* 0 before the first void */
    bool is_whole;       /* the operation voids a whole round or play */
    bool round_was_over; /* the round had its result before the void */
    uint64_t before_seq; /* the last record before the void */
};

/* After the void of entry `seq`. */
void hook_entry_voided(struct state *s, uint64_t seq, struct voiding *voiding);
/* After the void of a round with these n entries, even if none of them stood. */
void hook_round_voided(struct state *s, const struct command *c, const uint64_t *seqs, size_t n);
/* In the draft of a held credit's release, before that release: undoes the voids of the credit's
 * play, and notes in the release's *options what the credit's stake then is. */
void hook_before_release(struct state *s, const struct command *release,
                         const struct entry_ref *credit, struct step_options *options,
                         enum verdict *verdict);

/* Whether a correction may close the exception that it names, and that closing. */
enum verdict hook_check_exception(const struct money *m);
void hook_close_exception(const struct money *m);
/* Whether the exceptions report lists entry `seq` in a row that a correction or a dismissal can
 * close, unless one has. queries/queries_feed.c defines this. */
bool hook_has_exception(const struct state *s, uint64_t seq);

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
