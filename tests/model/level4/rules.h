/* The model's rules for feature level 4, which links money only by an identifier.
 *
 * Amounts are in minor units. Pointers to records are valid until the next record is appended. One
 * thread. */
#ifndef FLORIN_MODEL_LEVEL4_RULES_H
#define FLORIN_MODEL_LEVEL4_RULES_H

#include "tests/model/bonus/rules.h"

/* settle.c */
bool model_is_final(struct model *m, const struct record *settle);
/* Whether the credit is for the play of this settle, whether it replaces it or not. */
bool model_is_win_of(struct model *m, const struct command *credit, const struct record *settle);
/* Whether the credit is the win that this standing settle of its round has paid in advance. */
bool model_is_settled_win(struct model *m, const struct command *credit,
                          const struct record *settle);
/* Whether review_settles holds the credit. */
bool model_awaits_review(struct model *m, const struct command *credit);
void model_settle_final(struct model *m, const struct command *c, struct outcome *o);

/* free_rounds.c: a grant or a step. It keeps the command. */
void model_free_rounds(struct model *m, const struct command *c, struct outcome *o);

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

#endif
