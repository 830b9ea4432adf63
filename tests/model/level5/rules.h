/* The model's rules for feature level 5. Conventions are as in level4/rules.h. */
#ifndef FLORIN_MODEL_LEVEL5_RULES_H
#define FLORIN_MODEL_LEVEL5_RULES_H

#include "tests/model/level4/rules.h"

/* For the approved void of a win: stale if anything but play has followed `seen` in its round. */
enum verdict model_guard_of_play(struct model *m, const struct record *win, uint64_t seen);
/* The bet whose kind and spins a settle takes, or NULL. */
const struct record *model_settled_bet(struct model *m, const struct command *settle);
/* Whether late_spins holds the win or settle. */
bool model_is_late_spin(struct model *m, const struct deed *d);
/* The reason of a win that this standing settle has paid before it was marked final; or empty. */
struct slice model_after_final(struct model *m, const struct deed *win,
                               const struct record *settle);
/* Whether the sender's key has the scope compliance, and whether it lacks it among its scopes. */
bool model_has_compliance(struct model *m, const struct command *c);
bool model_lacks_compliance(struct model *m, const struct command *c);
/* Whether the sender's key is a back end's. */
bool model_is_service(struct model *m, const struct command *c);

#endif
