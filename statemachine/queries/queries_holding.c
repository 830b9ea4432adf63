/* Finds this shard's holding of an id: the player, and the standing. See types/shard/holding.h. */
#include "statemachine/queries/queries_shard.h"
#include "statemachine/state/state_dialect.h"
#include "statemachine/legacy/merge/merge.h"
#include "statemachine/types/dialect/foreign_id.h"

/* Whether a refund PAYMENT:duplicate has been applied and still stands: 1, 0 or -1. */
static int is_retracted(struct state *s, struct slice gateway, struct slice payment,
                        struct fault *fault)
{
    char id[ID_MAX + 1];
    const struct payment_name name = {gateway,
                                      foreign_id_derive(payment, slice_of(RETRACTION_SUFFIX), id),
                                      gateway, .any_reporter = true};
    struct entry_ref refund;
    int rc = state_payment(s, &name, &refund, fault);

    return rc < 1 ? rc
                  : refund.record.type == COMMAND_REFUND && refund.transaction.rolled_by == 0 &&
                        refund.record.verdict == VERDICT_APPLIED;
}

static int check_stray(const struct state *s, struct holding *h, struct fault *fault)
{
    int rc =
        h->standing == STANDING_OWN && h->player.len > 0 ? state_is_stray(s, h->player, fault) : 0;

    if (rc == 1) {
        struct stray stray = {0};

        rc = state_sealed_stray(s, h->player, &stray, fault);
        h->standing = stray.retired ? STANDING_RETIRED : STANDING_STRAY;
    }
    return rc < 0 ? -1 : 0;
}

int holding_of_entry(const struct state *s, const struct entry_ref *entry, struct holding *h,
                     struct fault *fault)
{
    const struct record *r = &entry->record;

    *h = (struct holding){verdict_is_success(r->verdict) ? STANDING_OWN : STANDING_REJECTED,
                          r->player, r->currency, .record = r->id};
    return check_stray(s, h, fault);
}

static int holding_of_payment(struct state *s, const struct claimed_id *claim, struct holding *h,
                              struct fault *fault)
{
    const struct payment_name name = {claim->principal, claim->id, .gateway = claim->principal};
    struct unallocated payment;
    struct entry_ref found;
    int rc = state_unallocated(s, claim->principal, claim->id, &payment, fault);

    if (rc == 1) {
        *h = (struct holding){STANDING_OWN, payment.player, payment.currency,
                              .record = payment.deposit};
        rc = check_stray(s, h, fault);
    } else if (rc == 0 && (rc = state_payment(s, &name, &found, fault)) == 1 &&
               found.record.type == COMMAND_DEPOSIT) {
        rc = holding_of_entry(s, &found, h, fault);
        /* A deposit that the gateway has replaced counts as retracted. After a merge, the payment
         * that replaced it may still be on the stray's shard, and must rank higher. */
        if (rc == 0 && (rc = state_is_replaced(s, claim->principal, claim->id, fault)) == 1) {
            h->standing = STANDING_RETRACTED;
        }
    }
    if (rc >= 0 && h->player.len > 0 &&
        (rc = is_retracted(s, claim->principal, claim->id, fault)) == 1) {
        h->standing = STANDING_RETRACTED;
    }
    return rc < 0 ? -1 : 0;
}

static int holding_of_grant(const struct state *s, const struct claimed_id *claim,
                            struct holding *h, struct fault *fault)
{
    struct transaction win = {0};
    struct id_space ids;
    struct grant grant;
    int rc = state_grant(s, claim->principal, claim->id, &grant, fault);

    if (rc < 1) {
        return rc;
    }
    if (grant.transaction.len > 0 &&
        (state_id_space(s, claim->principal, grant.player, &ids, fault) != 0 ||
         state_transaction(s, ids, grant.transaction, &win, fault) < 0)) {
        return -1;
    }
    bool stands = grant.status != GRANT_CANCELLED && win.rolled_by == 0;

    *h = (struct holding){stands ? STANDING_OWN : STANDING_RETRACTED, grant.player, grant.currency,
                          .record = grant.transaction};
    return check_stray(s, h, fault);
}

int holding_of_claim(struct state *s, const struct claimed_id *claim, struct holding *h,
                     struct fault *fault)
{
    *h = (struct holding){.standing = STANDING_OWN};
    return claim->kind == CLAIM_GRANT ? holding_of_grant(s, claim, h, fault)
                                      : holding_of_payment(s, claim, h, fault);
}

int query_holdings(struct state *s, const struct query *q, struct bytes *out, struct fault *fault)
{
    struct cursor in = cursor_of(q->payload.base, q->payload.len);

    for (unsigned n = 0; n < CLAIM_PAGE_MAX; n++) {
        const struct claimed_id claim = claim_take(&in);
        struct holding h;

        if (in.failed) {
            break;
        }
        if (holding_of_claim(s, &claim, &h, fault) != 0) {
            return -1;
        }
        holding_append(out, &h);
    }
    return 0;
}
