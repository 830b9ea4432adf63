/* The model's rules for bonus funds, following docs/concepts/bonuses.md.
 *
 * A win's bonus part is never stored: it is worked out from the stakes that stand. Amounts are in
 * minor units. One thread. */
#ifndef FLORIN_MODEL_BONUS_RULES_H
#define FLORIN_MODEL_BONUS_RULES_H

#include "tests/model/records.h"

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
/* Whether a repeated grant asks for the terms of the first. */
bool model_repeats_terms(const struct model *m, struct bonus_terms asked,
                         const struct bonus_terms *first);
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
/* Level 11: splits a win as the bet that it has awaited, although the win stays held. */
void model_split_held(struct model *m, const struct record *win);
/* `settle` is the one that stood for the missing win, or NULL. */
void model_split_release(struct model *m, struct deed *d, const struct record *win,
                         const struct record *settle);
void model_split_retake(struct model *m, struct deed *d, const struct record *win);
/* For the reversal of a bet, win or settle, or the reinstatement of a bet. */
void model_split_undo(struct model *m, struct deed *d, const struct record *original);

/* postings.c */
/* The net that the deed's bonus pays to the player's cash. */
int64_t model_bonus_pays(struct model *m, const struct deed *d);
/* For an applied deed: adds its bonus postings, changes the bonus and says so in the record. */
void model_book_bonus(struct model *m, struct deed *d, struct record *r);

/* free_rounds.c: a grant or a step. It keeps the command. */
void model_free_rounds(struct model *m, const struct command *c, struct outcome *o);

/* early_wins.c */
/* Whether the command is a bet, not yet recorded, that a win may have overtaken. */
bool model_is_awaited(struct model *m, const struct command *bet);
void model_release_early_wins(struct model *m); /* after a command */

/* links.c */
/* The bonus of this provider and player that has the reference, in any currency; or NULL. */
const struct m_bonus *model_referenced(struct model *m, struct slice provider, struct slice player,
                                       struct slice reference);
/* The same for a win, if the currencies match: the seq of the grant, or 0. */
uint64_t model_spins_of(struct model *m, const struct command *win);
/* Whether the win's reference is that of a bonus in another currency. */
bool model_spins_mismatch(struct model *m, const struct command *win);
/* Whether a resent win must wait for a bonus with its reference. */
bool model_overtakes_spins(struct model *m, const struct command *win);
/* The bonus whose exception a win without a stake becomes, or 0. */
uint64_t model_suspected_spins(struct model *m, const struct command *win);
/* The player's payment that the terms name, or NULL. */
const struct record *model_grant_deposit(struct model *m, const struct command *grant,
                                         const struct bonus_terms *terms);
/* Applied, or why a grant cannot have the deposit that it names. */
enum verdict model_check_grant_deposit(struct model *m, const struct deed *grant);
/* For a refund or chargeback, once d->deposit_seq is known. */
void model_forfeit_with_deposit(struct model *m, struct deed *d);
/* Whether late_spins holds the win or settle. */
bool model_is_late_spin(struct model *m, const struct deed *d);

#endif
