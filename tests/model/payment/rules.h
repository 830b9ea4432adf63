/* The model's rules for payments. Conventions are as in records.h. */
#ifndef FLORIN_MODEL_PAYMENT_RULES_H
#define FLORIN_MODEL_PAYMENT_RULES_H

#include "tests/model/records.h"

/* payments.c */
/* The transaction's record, or that of its tombstone; NULL for an unused id. */
const struct record *model_evidence(const struct model *m, const struct m_transaction *t);
/* The payment or tombstone that the sender of `c` means by `id`, or NULL. Another principal's is
 * found if the gateway has shared_ids, or with `any_reporter`. */
struct m_transaction *model_payment(struct model *m, const struct command *c, struct slice id,
                                    bool any_reporter);
/* After a restore: the same payment as another principal has booked it, or else `own`. */
const struct m_transaction *model_rebooked(struct model *m, const struct command *c,
                                           const struct m_transaction *own);
/* Level 10: another sender's payment that the command's id stands for, or NULL. */
struct m_transaction *model_aliased(struct model *m, const struct command *c);
/* The deposit that platforms have reported under the id, or NULL. Without `player`, it is NULL if
 * they name several. */
const struct record *model_platform_report(struct model *m, struct slice gateway, struct slice id,
                                           struct slice player);
/* After a restore, or from level 10: whether the player still has an open payment by a platform's
 * report. */
bool model_has_rebooked(struct model *m, const struct unallocated *payment, struct slice player);
/* Level 10: the other side's report under the command's id, or NULL. */
struct m_transaction *model_counterpart(struct model *m, const struct command *c);
/* Level 10, for a payment whose sender has not used its id: true if the gateway and a platform have
 * now both reported it. *o is then the first answer, or a conflict. */
bool model_pair(struct model *m, const struct command *c, struct outcome *o);
/* What QUERY_TRANSACTION finds; never NULL. */
const struct m_transaction *model_lookup(struct model *m, const struct query *q);
/* For a deed whose id has no record yet. */
bool model_has_tombstone(struct model *m, const struct deed *d);
/* What its refunds and chargebacks have taken and not returned. */
int64_t model_taken_from(struct model *m, uint64_t deposit_seq);
enum verdict model_decide_chargeback(struct model *m, struct deed *d);
/* What has been reversed of a chargeback or refund. */
int64_t model_returned(const struct model *m, const struct record *charge);
/* Whether the gateway has reported how the chargeback ended. */
bool *model_has_outcome(struct model *m, struct slice gateway, struct slice id);
/* With an id and an amount in minor units, it reverses that part. */
void model_reversal(struct model *m, const struct command *c, bool of_dialect, struct outcome *o);

/* return.c */
void model_return(struct model *m, const struct command *c, struct outcome *o);

/* dialect/payment_event.c: true if the reversal names a refund of an unallocated payment by staff.
 */
bool model_reopen(struct model *m, const struct command *c, struct outcome *o);
/* After a replay: a gateway's first report of a deposit that was rejected for another sender. */
void model_pair_rejection(struct model *m, const struct command *c, const struct outcome *o);
/* What has come back of a payout. */
int64_t model_returned_of(const struct model *m, const struct record *confirmation);

#endif
