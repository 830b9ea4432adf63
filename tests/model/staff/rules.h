/* The model's allowances and approvals. What a command moves is found by trying it, and what a
 * person has used is counted anew from the ledger. One thread. */
#ifndef FLORIN_MODEL_STAFF_RULES_H
#define FLORIN_MODEL_STAFF_RULES_H

#include "statemachine/types/staff/approval.h"
#include "tests/model/shard/rules.h"

/* What a command would do. A player holds few currencies here. */
struct m_effect {
    enum verdict verdict;
    bool is_settled; /* its id has an outcome already */
    bool unbounded;
    struct slice player;
    unsigned n;
    struct m_moved {
        struct slice currency;
        uint8_t scale;
        wide_sum minor;
    } moved[8];
    struct slice forfeits; /* from level 5: the bonus that a payment ends */
    int64_t forfeited_minor;
};

struct m_approval {
    const struct command *command; /* NULL: there is no such approval */
    uint64_t if_seq;
    struct slice requester, decider;
    char id[SHORT_ID_MAX + 1];
    enum approval_status status;
    enum verdict verdict;
    uint64_t at_ms;
    struct m_effect shown;
};

/* Numbers count from 1 to m->approvals.n. */
struct m_approval *model_approval(struct model *m, uint64_t number);

/* Whether a confirmation of the player's withdrawal with this id awaits approval. */
bool model_confirmation_waits(struct model *m, struct slice player, struct slice id);
void model_keep_waiting_holds(struct model *m);

/* `rule` decides a command as if there were no allowances. */
void model_within_allowance(m_rule *rule, struct model *m, const struct command *c,
                            struct m_outcome *out);
/* Leaves the audit event's detail in m->detail. */
void model_decide_approval(m_rule *rule, struct model *m, const struct command *c,
                           struct outcome *o);

#endif
