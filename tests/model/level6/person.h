/* Level 6: linked accounts, and the self-exclusion that covers them. */
#ifndef FLORIN_MODEL_LEVEL6_PERSON_H
#define FLORIN_MODEL_LEVEL6_PERSON_H

#include "tests/model/model.h"

struct accounts {
    struct slice names[PERSON_ACCOUNTS_MAX]; /* in the order of linking */
    unsigned n;
};

/* All accounts of the player's person; without a link, only the player's. */
struct accounts model_accounts(struct model *m, struct slice player);

/* Both take a player's creation or update. The second follows its effect on that player. */
enum verdict model_check_link(struct model *m, const struct command *c);
void model_update_person(struct model *m, const struct command *c);

#endif
