/* Keeps the id of a payment or grant on one shard. See types/shard/claim.h. */
#include "statemachine/rules/shard/rules_shard.h"
#include "statemachine/state/state_handover.h"
#include "statemachine/state/state_shard.h"

int rules_claim(struct state *s, const struct command *c, struct decision *d, struct fault *fault)
{
    struct cursor in = cursor_of(c->payload.base, c->payload.len);
    const struct claim_page page = claim_page_take(&in);
    struct shard_identity shard;
    int rc = state_shard_identity(s, &shard, fault);

    if (shard.self != SHARD_HOME || page.epoch != shard.epoch || page.shard > shard.count) {
        d->verdict = VERDICT_UNCLAIMED;
        return rc;
    }
    bytes_clear(&s->spare);
    while (in.left > 0) {
        const struct claimed_id claim = claim_take(&in);
        unsigned owner;

        if (state_claim(s, &claim, SHARD_HOME, &owner, fault) != 0) {
            return -1;
        }
        if (owner == SHARD_NONE) {
            owner = page.shard;
            state_put_claim(s, &claim, owner);
        }
        bytes_append_u8(&s->spare, (uint8_t)owner);
    }
    if (page.sweeps) {
        state_put_sweep(s, &page);
    }
    d->payload = slice_of_bytes(&s->spare);
    return 0;
}

/* Whether a handover has brought the id of a native command here, without its record. */
static int is_carried(struct state *s, const struct command *c, struct fault *fault)
{
    const struct payment_name name = {c->principal, c->id, .gateway = c->gateway};
    int rc = state_carried(s, c->gateway, c->id, &(struct carried_entry){0}, fault);

    rc = rc != 0 ? rc : state_handover(s, c->gateway, c->id, &(struct handover){0}, fault);
    if (rc > 0 && !slice_equal(c->principal, c->gateway)) {
        rc = state_claims_payments(s, c->gateway, fault);
    }
    if (rc < 1) {
        return rc;
    }
    rc = state_payment(s, &name, &(struct entry_ref){0}, fault);
    return rc < 0 ? -1 : rc == 0;
}

/* Tries the command and discards the result. A retry or an unrecorded rejection gives 0. */
static int would_use_id(rule_fn *rule, struct state *s, const struct command *c,
                        struct fault *fault)
{
    struct decision d = {.verdict = VERDICT_APPLIED};
    struct draft draft;

    draft_begin(s, &draft);
    int rc = rule(s, c, &d, fault);
    bool used = c->type == COMMAND_GRANT ? d.verdict == VERDICT_APPLIED : s->seq != draft.seq;

    draft_drop(s, &draft);
    return rc != 0 ? -1 : used;
}

/* Returns 1 and sets *d if the command may not use its id on this shard. */
static int check_id(rule_fn *rule, struct state *s, const struct command *c, struct decision *d,
                    struct fault *fault)
{
    struct shard_identity shard;
    struct claimed_id claim;
    int rc = state_shard_identity(s, &shard, fault);

    if (shard.count == 0) {
        return rc;
    }
    if (c->type != COMMAND_PAYMENT && c->gateway.len > 0 && (rc = is_carried(s, c, fault)) != 0) {
        d->verdict = VERDICT_IDEMPOTENCY_CONFLICT;
        d->conflicts = CONFLICT_TYPE | CONFLICT_PLAYER;
        d->dry_run = c->dry_run;
        return rc;
    }
    if (!claim_of_command(c, &claim) || c->claim_epoch >= shard.epoch) {
        return 0;
    }
    if (claim.kind == CLAIM_PAYMENT) {
        rc = state_claims_payment(s, claim.principal, c->staff, fault);
    } else if ((rc = state_grant(s, c->principal, c->id, &(struct grant){0}, fault)) >= 0) {
        rc = !rc;
    }
    if (rc == 1 && (rc = would_use_id(rule, s, c, fault)) == 1) {
        d->verdict = VERDICT_UNCLAIMED;
    }
    return rc;
}

int rules_check_claim(rule_fn *rule, struct state *s, const struct command *c, struct decision *d,
                      struct fault *fault)
{
    int rc = s->level < FEATURE_LEVEL_3 ? 0 : check_id(rule, s, c, d, fault);

    if (rc != 0) {
        return rc < 0 ? -1 : 0;
    }
    rc = rule(s, c, d, fault);
    /* The player is another shard's, and the request that claimed the id has not arrived. */
    if (c->claim_epoch != 0 && d->verdict == VERDICT_UNKNOWN_PLAYER) {
        d->verdict = VERDICT_IDEMPOTENCY_CONFLICT;
        d->conflicts = CONFLICT_PLAYER;
    }
    return rc;
}
