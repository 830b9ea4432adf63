/* The model's rules for a missing win. Conventions are as in records.h. */
#ifndef FLORIN_MODEL_SETTLE_RULES_H
#define FLORIN_MODEL_SETTLE_RULES_H

#include "tests/model/records.h"

/* settle.c */
void model_settle(struct model *m, const struct command *c, struct outcome *o);
/* Applied, or why c may not act on this round of its provider. */
enum verdict model_guard(struct model *m, const struct command *c, struct slice player,
                         struct slice round);
/* The round's settle at c's provider and in its currency, or NULL. */
const struct record *model_standing_settle(struct model *m, const struct command *c,
                                           struct slice round);
/* Whether the settle was voided in order to be held. */
bool model_is_suspended(struct model *m, const struct record *settle);
/* What the wins other than `without` leave of a settle. Both may be NULL. */
int64_t model_unreplaced(struct model *m, const struct record *settle,
                         const struct record *without);
int64_t model_under_review(struct model *m, const struct record *r);
/* Whether a settle has withheld the credits that should pay this fee. */
bool model_lends_fee(struct model *m, const struct command *c);
/* From level 11, a fee that finds too little cash for any other reason is lent too. */
bool model_may_owe_fee(struct model *m, const struct command *c);
/* After the move of a win or a positive adjustment. */
enum verdict model_replace(struct model *m, struct deed *d);
/* Plans the reversal of a settle, or of a win that followed one. */
enum verdict model_undo_settled(struct model *m, struct deed *d, const struct record *original);

/* rebook.c */
/* What the standing wins other than `without` leave of a settle, less what it and its held settles
 * have covered. */
int64_t model_owed_of(struct model *m, const struct record *settle, const struct record *without);
/* After a command: books a held settle for each that its reversals have left unpaid. */
void model_hold_deferred(struct model *m, uint64_t origin);

/* match.c */
bool model_is_final(struct model *m, const struct record *settle);
/* Whether the credit is for the play of this settle, whether it replaces it or not. */
bool model_is_win_of(struct model *m, const struct command *credit, const struct record *settle);
/* Whether the credit is the win that this standing settle of its round has paid in advance. */
bool model_is_settled_win(struct model *m, const struct command *credit,
                          const struct record *settle);
/* Whether review_settles holds the credit. */
bool model_awaits_review(struct model *m, const struct command *credit);
void model_settle_final(struct model *m, const struct command *c, struct outcome *o);
/* The bet whose kind and spins a settle takes, or NULL. */
const struct record *model_settled_bet(struct model *m, const struct command *settle);
/* The reason of a win that this standing settle has paid before it was marked final; or empty. */
struct slice model_after_final(struct model *m, const struct deed *win,
                               const struct record *settle);
/* Whether a win counts against a settle that is already replaced, whatever else is known of it. */
bool model_joins_replaced(struct model *m, const struct command *win, const struct record *settle);
/* Whether the credit is held beside a settle other than the one that it follows. */
bool model_is_beside_settle(struct model *m, const struct command *credit, uint64_t follows_seq);
/* The settle that the release of a held credit is about, or NULL. */
const struct record *model_settle_beside(struct model *m, const struct record *credit);

#endif
