/* The model as the home shard. The generator plays its peer. One thread. */
#ifndef FLORIN_MODEL_SHARD_RULES_H
#define FLORIN_MODEL_SHARD_RULES_H

#include "tests/model/dialect/rules.h"
#include "tests/model/shard/commands.h"

struct m_handover {
    enum handover_state state;
    uint32_t generation;
    uint64_t former;
    uint64_t arrival_seq; /* 0 if the payment has never come back */
};

typedef void m_rule(struct model *m, const struct command *c, struct m_outcome *out);

/* Decides the commands of sharding, and the others by `rule` unless they lack a claim. */
void model_on_shard(m_rule *rule, struct model *m, const struct command *c, struct m_outcome *out);

enum verdict model_merge(struct model *m, const struct command *c, struct outcome *o);

struct m_handover *model_handover(struct model *m, const struct unallocated *payment);
/* The payment as queries and handovers show it. */
struct unallocated model_shown_payment(struct model *m, const struct unallocated *payment);
/* Its latest handover to the peer, from the ledger. Borrows from m->scratch. */
struct handover model_pack(struct model *m, const struct unallocated *payment);

#endif
