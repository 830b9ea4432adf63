/* The data types of claims, which keep ids unique across shards; claim.h has the contract.
 *
 * claim_of_command names the id that a command could take, and does not say that the id needs a
 * claim. That depends on the gateway's policy and on the sender (state_claims_payment). Bets, wins,
 * withdrawals and refunds claim nothing, and neither does a deposit's dry run.
 *
 * A claim books no money. It binds the id to a shard, whose ordinary rules then apply the command,
 * replay it or report a conflict. So a claim whose command was lost does no harm to a retry. But
 * the id stays bound, so a request with that id does not credit a player of another shard, although
 * nothing was booked.
 *
 * A page of claims counts only in its own epoch, because a sweep of an earlier epoch may have
 * missed ids. */
#include "statemachine/types/shard/claim.h"

#include "statemachine/types/bonus/free_rounds.h"
#include "statemachine/types/dialect/payment.h"
#include "statemachine/types/import.h"
#include "statemachine/types/texts.h"

static bool claim_of_operation(const struct command *c, struct claimed_id *claim)
{
    if (c->type == COMMAND_FREE_ROUNDS) {
        *claim = (struct claimed_id){CLAIM_GRANT, slice_of(FREE_ROUNDS_OWNER), c->id};
        return true;
    }
    *claim = (struct claimed_id){c->type == COMMAND_GRANT ? CLAIM_GRANT : CLAIM_PAYMENT,
                                 c->type == COMMAND_DEPOSIT ? c->gateway : c->principal, c->id};
    return (c->type == COMMAND_DEPOSIT && !c->dry_run) ||
           (c->type == COMMAND_IMPORT && import_row_of(c).type == COMMAND_DEPOSIT) ||
           (c->type == COMMAND_GRANT && !c->disabled) ||
           (c->type == COMMAND_PAYMENT && c->payload.base[0] == PAYMENT_RECEIVED);
}

static bool claim_of_approval(const struct command *c, struct claimed_id *claim)
{
    struct command operation;
    struct fault fault;

    return command_decode(c->payload.base, c->payload.len, &operation, &fault) == 0 &&
           claim_of_operation(&operation, claim);
}

bool claim_of_command(const struct command *c, struct claimed_id *claim)
{
    return c->type == COMMAND_APPROVE ? claim_of_approval(c, claim) : claim_of_operation(c, claim);
}

void claim_append(struct bytes *out, const struct claimed_id *claim)
{
    bytes_append_u8(out, (uint8_t)claim->kind);
    text_append(out, claim->principal);
    text_append(out, claim->id);
}

struct claimed_id claim_take(struct cursor *in)
{
    struct claimed_id claim;

    claim.kind = cursor_u8(in);
    claim.principal = text_take_id(in);
    claim.id = text_take_long_id(in);
    in->failed |= (claim.kind != CLAIM_PAYMENT && claim.kind != CLAIM_GRANT) ||
                  claim.principal.len == 0 || claim.id.len == 0;
    return claim;
}

void sweep_append(struct bytes *out, const struct sweep *sweep)
{
    bytes_append_u64(out, sweep->seq);
    text_append(out, sweep->provider);
    text_append(out, sweep->grant);
}

struct sweep sweep_take(struct cursor *in)
{
    struct sweep sweep;

    sweep.seq = cursor_u64(in);
    sweep.provider = text_take_id(in);
    sweep.grant = text_take_long_id(in);
    return sweep;
}

void claim_page_append(struct bytes *out, const struct claim_page *page)
{
    bytes_append_u32(out, page->epoch);
    bytes_append_u8(out, (uint8_t)page->shard);
    bytes_append_u8(out, page->sweeps);
    sweep_append(out, &page->next);
}

struct claim_page claim_page_take(struct cursor *in)
{
    struct claim_page page;

    page.epoch = cursor_u32(in);
    page.shard = cursor_u8(in);
    page.sweeps = cursor_u8(in) != 0;
    page.next = sweep_take(in);
    in->failed |= page.shard == SHARD_NONE || page.shard > SHARDS_MAX;
    return page;
}

bool claim_command_valid(const struct command *c)
{
    struct cursor in = cursor_of(c->payload.base, c->payload.len);

    claim_page_take(&in);
    for (unsigned n = 0; n < CLAIM_PAGE_MAX && in.left > 0; n++) {
        claim_take(&in);
    }
    return !in.failed && in.left == 0;
}

void claim_status_append(struct bytes *out, const struct claim_status *status)
{
    bytes_append_u32(out, status->epoch);
    bytes_append_u8(out, (uint8_t)status->owner);
    bytes_append_u64(out, status->unswept);
    sweep_append(out, &status->sweep);
}

struct claim_status claim_status_take(struct cursor *in)
{
    struct claim_status status;

    status.epoch = cursor_u32(in);
    status.owner = cursor_u8(in);
    status.unswept = cursor_u64(in);
    status.sweep = sweep_take(in);
    in->failed |= status.owner > SHARDS_MAX;
    return status;
}
