/* The model's rules for bonus funds, following docs/concepts/bonuses.md.
 *
 * A win's bonus part is never stored: it is worked out from the stakes that stand. Amounts are in
 * minor units. One thread. */
#ifndef FLORIN_MODEL_BONUS_RULES_H
#define FLORIN_MODEL_BONUS_RULES_H

#include "tests/model/level3/rules.h"

/* terms.c: grants, ends and weights. */
/* The bonus that this record granted. */
struct m_bonus *model_bonus(struct model *m, uint64_t grant_seq);
/* The seq of its grant, or 0. It may be due. */
uint64_t model_active_bonus(struct model *m, struct slice player, struct slice currency);
/* The same, unless it is due. */
uint64_t model_live_bonus(struct model *m, struct slice player, struct slice currency);
/* The newest one with free spins and no reference, in any state; or 0. */
uint64_t model_last_spins_bonus(struct model *m, struct slice player, struct slice currency);
/* The same, unless its time is over. */
uint64_t model_spins_bonus(struct model *m, struct slice player, struct slice currency);
struct bonus_balance model_bonus_balance(struct model *m, struct slice player,
                                         struct slice currency);
unsigned model_weight(struct model *m, const struct bonus_terms *terms, const struct command *bet);
void model_bonus_command(struct model *m, const struct command *c, struct outcome *o);
void model_expire_bonuses(struct model *m);
/* For a self-exclusion or closing. */
void model_forfeit_all(struct model *m, const struct command *c);

/* split.c: each sets d->bonus, before the deed's money is planned. */
void model_split_bet(struct model *m, struct deed *d);
bool model_wants_funds(struct model *m, const struct deed *d); /* of a bet that has been split */
void model_split_withdrawal(struct model *m, struct deed *d);
/* These two change nothing. The first gives the bonus whose free spin the deed pays, or 0. */
uint64_t model_spins_taking(struct model *m, const struct deed *d);
bool model_may_follow(struct model *m, const struct deed *win, const struct record *settle);
/* For a win or settle, once it is known what it replaces and whether it is held. */
void model_split_win(struct model *m, struct deed *d);
/* `settle` is the one that stood for the missing win, or NULL. */
void model_split_release(struct model *m, struct deed *d, const struct record *win,
                         const struct record *settle);
/* For the reversal of a bet, win or settle, or the reinstatement of a bet. */
void model_split_undo(struct model *m, struct deed *d, const struct record *original);

/* postings.c */
/* The net that the deed's bonus pays to the player's cash. */
int64_t model_bonus_pays(struct model *m, const struct deed *d);
/* For an applied deed: adds its bonus postings, changes the bonus and says so in the record. */
void model_book_bonus(struct model *m, struct deed *d, struct record *r);

#endif
