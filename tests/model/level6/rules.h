/* Level 6: a win beside a settle, reported payouts and their returns. */
#ifndef FLORIN_MODEL_LEVEL6_RULES_H
#define FLORIN_MODEL_LEVEL6_RULES_H

#include "tests/model/level5/rules.h"

/* Whether a win counts against a settle that is already replaced, whatever else is known of it. */
bool model_joins_replaced(struct model *m, const struct command *win, const struct record *settle);
/* Whether the credit is held beside a settle other than the one that it follows. */
bool model_is_beside_settle(struct model *m, const struct command *credit, uint64_t follows_seq);
/* The settle that the release of a held credit is about, or NULL. */
const struct record *model_settle_beside(struct model *m, const struct record *credit);

void model_return(struct model *m, const struct command *c, struct outcome *o);

/* import.c */
void model_import(struct model *m, const struct command *c, struct outcome *o);
void model_import_usage(struct model *m, const struct command *c, struct outcome *o);

#endif
