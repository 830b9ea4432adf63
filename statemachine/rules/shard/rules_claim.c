/* Claims keep the id of a payment or grant on one shard. Each shard knows only its own ids, so two
 * shards could otherwise book one payment for two players.
 *
 * 1. If a command would use up such an id, the player's shard drops its effects and answers
 *    VERDICT_UNCLAIMED. A retry or an unrecorded rejection needs no claim.
 * 2. The API claims the id at the home shard, where the first claim wins (rules_claim).
 * 3. The API sends the command to the id's owner, with the shard map's epoch in `claim_epoch` as
 *    evidence of the claim. The ordinary rules then apply it, replay it or report a conflict.
 *
 * See types/shard/claim.h and docs/internals/sharding.md. */
#include "statemachine/rules/shard/rules_shard.h"
#include "statemachine/state/state_handover.h"
#include "statemachine/state/state_shard.h"

void rules_claim(struct state *s, const struct command *c, struct decision *d)
{
    struct cursor in = cursor_of(c->payload.base, c->payload.len);
    const struct claim_page page = claim_page_take(&in);
    struct shard_identity shard;

    TRY(state_shard_identity, s, &shard);
    if (shard.self != SHARD_HOME || page.epoch != shard.epoch || page.shard > shard.count) {
        d->verdict = VERDICT_UNCLAIMED;
        return;
    }
    bytes_clear(&s->spare);
    while (in.left > 0) {
        const struct claimed_id claim = claim_take(&in);
        unsigned owner;

        TRY(state_claim, s, &claim, SHARD_HOME, &owner);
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
}

/* Whether the id of a command from /v1 is taken by a payment that a handover has moved, so that
 * this shard knows the id but has no record under it. */
static bool is_carried(struct state *s, const struct command *c)
{
    const struct payment_name name = {c->principal, c->id, .gateway = c->gateway};

    if (!TRY(state_carried, s, c->gateway, c->id, &(struct carried_entry){0}) &&
        TRY(state_handover, s, c->gateway, c->id, &(struct handover){0}) == HANDOVER_NONE) {
        return false;
    }
    if (!slice_equal(c->principal, c->gateway) && !TRY(state_claims_payments, s, c->gateway)) {
        return false;
    }
    return !TRY(state_payment, s, &name, &(struct entry_ref){0});
}

/* Whether the command would use up its id, which a trial in a draft tells. A retry and an
 * unrecorded rejection would not. */
static bool would_use_id(rule_fn *rule, struct state *s, const struct command *c)
{
    struct decision d = {.verdict = VERDICT_APPLIED};
    struct draft draft;

    draft_begin(s, &draft);
    rule(s, c, &d);
    bool used =
        command_spec(c->type)->makes_grant ? d.verdict == VERDICT_APPLIED : s->seq != draft.seq;

    draft_drop(s, &draft);
    return used;
}

/* Returns true and sets *d if the command may not use its id on this shard. */
static bool check_id(rule_fn *rule, struct state *s, const struct command *c, struct decision *d)
{
    struct shard_identity shard;
    struct claimed_id claim;

    TRY(state_shard_identity, s, &shard);
    if (shard.count == 0) {
        return false;
    }
    if (c->type != COMMAND_PAYMENT && c->gateway.len > 0 && is_carried(s, c)) {
        d->verdict = VERDICT_IDEMPOTENCY_CONFLICT;
        d->conflicts = CONFLICT_TYPE | CONFLICT_PLAYER;
        d->dry_run = c->dry_run;
        return true;
    }
    if (!claim_of_command(c, &claim) || c->claim_epoch >= shard.epoch) {
        return false;
    }
    const bool needs_claim =
        claim.kind == CLAIM_PAYMENT
            ? TRY(state_claims_payment, s, claim.principal, c->staff)
            : !TRY(state_grant, s, claim.principal, claim.id, &(struct grant){0});

    if (!needs_claim || !would_use_id(rule, s, c)) {
        return false;
    }
    d->verdict = VERDICT_UNCLAIMED;
    return true;
}

void rules_check_claim(rule_fn *rule, struct state *s, const struct command *c, struct decision *d)
{
    if (!is_legacy(s, LEGACY_NO_CLAIMS) && check_id(rule, s, c, d)) {
        return;
    }
    rule(s, c, d);
    /* This shard owns the id, but the command's player is on another shard. So the id was claimed
     * for another player, by a request that has not arrived here yet. */
    if (c->claim_epoch != 0 && d->verdict == VERDICT_UNKNOWN_PLAYER) {
        d->verdict = VERDICT_IDEMPOTENCY_CONFLICT;
        d->conflicts = CONFLICT_PLAYER;
    }
}
