/* The model of a restored cluster's phases. */
#ifndef FLORIN_MODEL_REOPENING_RULES_H
#define FLORIN_MODEL_REOPENING_RULES_H

#include "tests/model/shard/rules.h"

static inline bool is_resending(const struct model *m)
{
    return m->phase == CLUSTER_RESEND;
}

/* COMMAND_RESTORE and COMMAND_OPEN. */
enum verdict model_change_phase(struct model *m, const struct command *c);
/* Whether the phase refuses the command outright. */
bool model_must_wait(struct model *m, const struct command *c);
/* Before and after the rule of a command that did not have to wait. */
void model_before_rule(struct model *m, const struct command *c);
void model_after_rule(struct model *m, const struct command *c, struct outcome *o);

/* Whether the transaction with this id of c's sender is listed as rejected. */
bool model_is_listed(struct model *m, const struct command *c, struct slice id);
/* Whether the player's status may stop a transaction. */
bool model_restrictions_count(struct model *m, struct slice player);

#endif
