/* The data types of approvals; approval.h has the contract.
 *
 * A pending approval does not reserve its operation's id. The operation is decided against the
 * state at the time of the approval, so it can still fail, or be superseded. Every status but
 * pending is final, so the operation is applied at most once.
 *
 * An approval can expire before APPROVAL_TTL_MS has passed. A restore expires every pending
 * approval, because it may have been paid or rejected in the entries that were lost. A clock reset
 * leaves each approval at most APPROVAL_TTL_MS from the new time. Beyond PENDING_MAX or
 * PENDING_PER_PRINCIPAL_MAX, a further operation is rejected instead of stored. */
#include "statemachine/types/staff/approval.h"

#include <inttypes.h>
#include <stdio.h>

#include "statemachine/base/split.h"
#include "statemachine/types/dialect/payment.h"
#include "statemachine/types/shard/shard.h"
#include "statemachine/types/texts.h"

static const char *const status_names[APPROVAL_STATUSES] = {"pending", "approved", "rejected",
                                                            "expired", "failed",   "superseded"};

struct slice approval_id_make(unsigned shard, uint64_t number, uint64_t origin,
                              char out[static SHORT_ID_MAX + 1])
{
    snprintf(out, SHORT_ID_MAX + 1, "%u-%" PRIu64 "-%08" PRIx32, shard, number,
             (uint32_t)(origin ^ origin >> 32));
    return slice_of(out);
}

bool approval_id_parse(struct slice id, unsigned *shard, uint64_t *number)
{
    uint64_t first;

    if (slice_number(slice_cut(&id, '-'), &first) != 0 || first < SHARD_HOME ||
        first > SHARDS_MAX || slice_number(slice_cut(&id, '-'), number) != 0) {
        return false;
    }
    *shard = (unsigned)first;
    return true;
}

const char *approval_status_name(enum approval_status status)
{
    return status_names[status];
}

int approval_status_parse(struct slice text, enum approval_status *status)
{
    for (unsigned i = 0; i < APPROVAL_STATUSES; i++) {
        if (slice_is(text, status_names[i])) {
            *status = i;
            return 0;
        }
    }
    return -1;
}

const char *operation_name(const struct command *c)
{
    if (c->type != COMMAND_PAYMENT) {
        return command_type_name(c->type);
    }
    return c->payload.base[0] == PAYMENT_STAFF_ASSIGN ? "unallocated_assign" : "unallocated_refund";
}

static void append_blob(struct bytes *out, struct slice blob)
{
    bytes_append_u32(out, (uint32_t)blob.len);
    bytes_append(out, blob.base, blob.len);
}

static struct slice take_blob(struct cursor *in)
{
    size_t len = cursor_u32(in);
    const char *at = (const char *)cursor_take(in, len);

    return (struct slice){at, at == NULL ? 0 : len};
}

void approval_append(struct bytes *out, const struct approval *a)
{
    bytes_append_u64(out, a->number);
    bytes_append_u8(out, (uint8_t)a->status);
    bytes_append_u16(out, (uint16_t)a->verdict);
    bytes_append_u64(out, a->requested_at_ms);
    bytes_append_u64(out, a->expires_at_ms);
    bytes_append_u64(out, a->decided_at_ms);
    bytes_append_u64(out, a->seq);
    text_append(out, a->id);
    text_append(out, a->requester);
    text_append(out, a->key);
    text_append(out, a->decider);
    append_blob(out, a->reason);
    append_blob(out, a->charge);
    append_blob(out, a->operation);
}

struct approval approval_take(struct cursor *in)
{
    struct approval a;

    a.number = cursor_u64(in);
    a.status = cursor_u8(in);
    a.verdict = cursor_u16(in);
    a.requested_at_ms = cursor_u64(in);
    a.expires_at_ms = cursor_u64(in);
    a.decided_at_ms = cursor_u64(in);
    a.seq = cursor_u64(in);
    a.id = text_take_id(in);
    a.requester = text_take_id(in);
    a.key = text_take_id(in);
    a.decider = text_take_id(in);
    a.reason = take_blob(in);
    a.charge = take_blob(in);
    a.operation = take_blob(in);
    in->failed |= a.status >= APPROVAL_STATUSES || !verdict_known(a.verdict) || a.id.len == 0 ||
                  a.requester.len == 0 || a.key.len == 0 ||
                  (a.reason.len > 0 && !reason_valid(a.reason));
    return a;
}

void charge_append(struct bytes *out, const struct charge *charge)
{
    bytes_append_u8(out, charge->unbounded);
    text_append(out, slice_of(charge->player));
    text_append(out, slice_of(charge->debit));
    text_append(out, slice_of(charge->credit));
    bytes_append_u8(out, charge->n_amounts);
    for (unsigned i = 0; i < charge->n_amounts; i++) {
        uint8_t amount[sizeof(wide_sum)];

        text_append(out, slice_of(charge->amounts[i].currency));
        bytes_append_u8(out, charge->amounts[i].scale);
        store_wide(amount, charge->amounts[i].amount_minor);
        bytes_append(out, amount, sizeof amount);
    }
    if (charge->forfeit.id[0] != '\0') {
        text_append(out, slice_of(charge->forfeit.id));
        bytes_append_u64(out, (uint64_t)charge->forfeit.funds_minor);
    }
}

static void take_string(struct cursor *in, char *out, size_t size)
{
    struct slice text = text_take(in);

    in->failed |= text.len >= size;
    snprintf(out, size, "%.*s", (int)text.len, text.len > 0 ? text.base : "");
}

void charge_take(struct cursor *in, struct charge *charge)
{
    charge->unbounded = cursor_u8(in) != 0;
    take_string(in, charge->player, sizeof charge->player);
    take_string(in, charge->debit, sizeof charge->debit);
    take_string(in, charge->credit, sizeof charge->credit);
    charge->n_amounts = cursor_u8(in);
    in->failed |= charge->n_amounts > BALANCES_MAX;
    for (unsigned i = 0; i < charge->n_amounts && !in->failed; i++) {
        struct charged *charged = &charge->amounts[i];

        take_string(in, charged->currency, sizeof charged->currency);
        charged->scale = cursor_u8(in);
        charged->amount_minor = cursor_wide(in);
        in->failed |= charged->scale > SCALE_MAX || charged->amount_minor <= 0;
    }
    memset(&charge->forfeit, 0, sizeof charge->forfeit);
    if (in->left > 0) {
        take_string(in, charge->forfeit.id, sizeof charge->forfeit.id);
        charge->forfeit.funds_minor = (int64_t)cursor_u64(in);
    }
    if (in->failed) {
        charge->n_amounts = 0;
    }
}
