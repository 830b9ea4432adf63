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

/* Whether a rollback of an unknown original has to wait for it. */
bool model_awaits_original(struct model *m, const struct command *c);
/* With a waiver, plans the loan of what the player lacks. */
enum verdict model_overdraw(struct model *m, struct deed *d);

static inline bool precedes_opening(const struct model *m, const struct record *r)
{
    return m->phase != CLUSTER_OPEN || r->seq <= m->opened_seq;
}

/* The seq of the payment that c's sender has resent under this id after another booked it. */
uint64_t *model_alias(struct model *m, const struct command *c, struct slice id);
/* Whether the player's status may stop a transaction. */
bool model_restrictions_count(struct model *m, struct slice player);

#endif
