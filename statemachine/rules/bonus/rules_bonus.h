/* The rules of bonus funds (level 3; types/bonus/bonus.h has the model, plan.h the postings).
 *
 * The steps of bets, wins and their reversals are only for a purse that has_had_bonus, so every
 * other player pays for one test of that flag. Each continues a command whose verdict is still
 * applied. All functions return -1 if the replica is broken. Loop thread. */
#ifndef FLORIN_RULES_BONUS_H
#define FLORIN_RULES_BONUS_H

#include "statemachine/rules/book.h"

/* ---- lifetime.c ---- */

int rules_bonus_grant(struct state *s, const struct command *c, struct decision *d,
                      struct fault *fault);
int rules_bonus_end(struct state *s, const struct command *c, struct decision *d,
                    struct fault *fault);
int rules_bonus_expire(struct state *s, const struct command *c, struct decision *d,
                       struct fault *fault);
int rules_weights_create(struct state *s, const struct command *c, struct decision *d,
                         struct fault *fault);

/* The parts of a grant: its terms and what they name; then, if the player is eligible, the rest. */
int bonus_name_terms(struct money *m, enum verdict *verdict, struct fault *fault);
int bonus_grant(struct money *m, enum verdict *verdict, struct fault *fault);

/* Lets an accepted withdrawal forfeit the active bonus, if its terms say so. */
int bonus_withdraw(struct money *m, enum verdict *verdict, struct fault *fault);

/* Ends the player's active bonuses, each by a record with this reason. It changes the player's row.
 */
int bonus_forfeit_all(struct state *s, struct slice player, const char *reason,
                      struct fault *fault);

/* Takes up to EXPIRIES_PER_ENTRY due items off the queue, and books those that are still active. */
int bonus_expire_due(struct state *s, struct fault *fault);

/* ---- stake.c ---- */

/* Before a bet's limits are checked: sets m->bonus.covered_minor to its bonus part. */
int bonus_split_bet(struct money *m, struct fault *fault);
/* Plans the whole bet, in place of money_transfer. */
int bonus_bet(struct money *m, enum verdict *verdict, struct fault *fault);

/* Before the postings of a bet's reversal, or of the reinstatement that undoes rollback
 * `undone_seq`. bonus_collect follows them. */
int bonus_return_stake(struct money *m, const struct record *bet, enum verdict *verdict,
                       struct fault *fault);
int bonus_retake_stake(struct money *m, const struct record *bet, uint64_t undone_seq,
                       enum verdict *verdict, struct fault *fault);

/* ---- share.c ---- */

/* Whether a new win may follow a settle: 1, 0 or -1. It may not if its leg or free spins began
 * after the settle, or if the two belong to different bonuses. */
int bonus_may_follow(struct money *m, uint64_t settle_seq, struct fault *fault);

/* After a win or settle, or the release of m->original, has been planned with its holds. */
int bonus_win(struct money *m, enum verdict *verdict, struct fault *fault);
int bonus_release(struct money *m, enum verdict *verdict, struct fault *fault);

/* Before the postings that reverse m->original, a win or settle. `restored_minor` is what that
 * makes available again of the settle that the win had replaced. bonus_collect follows them. */
int bonus_undo_win(struct money *m, int64_t restored_minor, enum verdict *verdict,
                   struct fault *fault);

#endif
