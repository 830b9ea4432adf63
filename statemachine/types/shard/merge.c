/* The payload of COMMAND_MERGE, which joins the two copies of a duplicate player.
 *
 * The owner's rules cannot read the stray's shard, so an item carries all that they need to know of
 * a record. A record's digest covers only its sealed bytes. The facts beside the record may thus
 * differ between two exports, and the owner still recognizes the item.
 *
 * A command is malformed if one of its records or grants belongs to another player. The two steps
 * that staff answer for, MERGE_RETIRE and MERGE_DECIDE, need a principal and a reason.
 *
 * A merge joins transactions, and not balances: money that both copies have spent becomes debt. If
 * both have the same deposit of 100, and each has lost a different bet of 80, the player ends with
 * a debt of 60. legacy/merge/merge.h has the guarantees in full. */
#include "statemachine/types/shard/merge.h"

#include <sodium.h>

#include "statemachine/types/dialect/foreign_id.h"
#include "statemachine/types/texts.h"

enum {
    INHERITED = 1,
    CLOSES_ROUND = 2,
    UNSETTLED = 4,
    HAS_LIMIT = 8,
    OLD = 16,
    REPLACED = 32,
    REVERSED = 64,
    HAS_TWIN = 128
};

struct slice merge_dispute_part(struct slice id, unsigned part, char out[static ID_MAX + 1])
{
    return part == 0 ? id : foreign_id_derive(id, slice_of(part == 1 ? "rest" : "lost"), out);
}

struct slice merge_take_back_id(struct slice deposit, char out[static ID_MAX + 1])
{
    return foreign_id_derive(deposit, slice_of("merged"), out);
}

static void blob_append(struct bytes *out, struct slice blob)
{
    bytes_append_u32(out, (uint32_t)blob.len);
    bytes_append(out, blob.base, blob.len);
}

static struct slice blob_take(struct cursor *in)
{
    size_t len = cursor_u32(in);
    const char *at = (const char *)cursor_take(in, len);

    return at == NULL ? slice_of("") : (struct slice){at, len};
}

static int64_t amount_take(struct cursor *in)
{
    int64_t minor = (int64_t)cursor_u64(in);

    in->failed |= minor < 0;
    return minor;
}

void merge_status_append(struct bytes *out, const struct merge_status *status)
{
    bytes_append_u32(out, status->pass);
    text_append(out, status->undecided);
    text_append(out, status->histories);
    text_append(out, status->blocked);
}

struct merge_status merge_status_take(struct cursor *in)
{
    struct merge_status status = {.pass = cursor_u32(in)};

    status.undecided = text_take(in);
    status.histories = text_take(in);
    status.blocked = text_take(in);
    return status;
}

void merge_decision_append(struct bytes *out, struct merge_decision decision)
{
    bytes_append_u8(out, (uint8_t)decision.choice);
    bytes_append_u64(out, (uint64_t)decision.minor);
}

struct merge_decision merge_decision_take(struct cursor *in)
{
    struct merge_decision decision = {.choice = cursor_u8(in)};

    decision.minor = (int64_t)cursor_u64(in);
    in->failed |=
        decision.choice >= MERGE_CHOICES || decision.minor == INT64_MIN ||
        (decision.minor != 0 && (decision.choice == MERGE_SAME || decision.choice == MERGE_OTHER));
    return decision;
}

void merge_comparison_append(struct bytes *out, const struct merge_comparison *c)
{
    bytes_append_u8(out, (uint8_t)c->choices);
    bytes_append_u64(out, c->seq);
    text_append(out, c->principal);
    text_append(out, c->currency);
    bytes_append_u8(out, (uint8_t)c->end);
    bytes_append_u8(out, c->scale);
    bytes_append_u64(out, (uint64_t)c->amount_minor);
    bytes_append_u64(out, (uint64_t)c->taken_minor);
    bytes_append_u64(out, (uint64_t)c->corrected_minor);
}

struct merge_comparison merge_comparison_take(struct cursor *in)
{
    struct merge_comparison c = {.choices = cursor_u8(in)};

    c.seq = cursor_u64(in);
    c.principal = text_take(in);
    c.currency = text_take(in);
    c.end = cursor_u8(in);
    c.scale = cursor_u8(in);
    c.amount_minor = amount_take(in);
    c.taken_minor = (int64_t)cursor_u64(in);
    c.corrected_minor = amount_take(in);
    in->failed |= c.end >= REPORT_ENDS || c.scale > SCALE_MAX;
    return c;
}

void merge_position_append(struct bytes *out, const struct merge_position *position)
{
    bytes_append_u8(out, (uint8_t)position->kind);
    bytes_append_u64(out, position->seq);
    blob_append(out, position->key);
}

struct merge_position merge_position_take(struct cursor *in)
{
    struct merge_position position;

    position.kind = cursor_u8(in);
    position.seq = cursor_u64(in);
    position.key = blob_take(in);
    in->failed |= position.kind > MERGE_END || position.key.len > MERGE_KEY_MAX;
    return position;
}

static void record_append(struct bytes *out, const struct merge_record *m)
{
    blob_append(out, m->sealed);
    bytes_append_u8(out,
                    (uint8_t)((m->inherited ? INHERITED : 0) | (m->replaced ? REPLACED : 0) |
                              (m->closes_round ? CLOSES_ROUND : 0) | (m->old ? OLD : 0) |
                              (m->reversed ? REVERSED : 0) | (m->unsettled ? UNSETTLED : 0) |
                              (m->limit.known ? HAS_LIMIT : 0) | (m->has_twin ? HAS_TWIN : 0)));
    bytes_append_u8(out, (uint8_t)m->limit.kind);
    bytes_append_u8(out, (uint8_t)m->limit.period);
    bytes_append_u8(out, m->outcomes);
    bytes_append_u64(out, m->hold_expires_ms);
    bytes_append_u8(out, m->is_pending);
    bytes_append_u8(out, m->replaces_duplicate);
    bytes_append_u64(out, (uint64_t)m->fee_minor);
    bytes_append_u64(out, (uint64_t)m->taken_minor);
    bytes_append_u64(out, (uint64_t)m->lost_minor);
    bytes_append_u64(out, (uint64_t)m->payment_minor);
    bytes_append_u64(out, (uint64_t)m->bonus_minor);
    text_append(out, m->offset);
    text_append(out, m->payment);
    blob_append(out, m->capture);
    blob_append(out, m->entries);
    blob_append(out, m->twins);
    blob_append(out, m->subject);
    blob_append(out, m->follows);
    text_append(out, m->later_twin);
}

static bool entries_valid(struct slice entries)
{
    struct cursor in = cursor_of(entries.base, entries.len);

    while (in.left > 0 && !in.failed) {
        handover_entry_take(&in);
    }
    return !in.failed;
}

static struct merge_record record_take(struct cursor *in, struct record *r)
{
    struct merge_record m = {.sealed = blob_take(in)};
    uint8_t flags = cursor_u8(in);
    struct capture capture;
    struct fault ignored;

    m.inherited = (flags & INHERITED) != 0;
    m.closes_round = (flags & CLOSES_ROUND) != 0;
    m.replaced = (flags & REPLACED) != 0;
    m.reversed = (flags & REVERSED) != 0;
    m.has_twin = (flags & HAS_TWIN) != 0;
    m.old = (flags & OLD) != 0;
    m.unsettled = (flags & UNSETTLED) != 0;
    m.limit.known = (flags & HAS_LIMIT) != 0;
    m.limit.kind = cursor_u8(in);
    m.limit.period = cursor_u8(in);
    m.outcomes = cursor_u8(in);
    m.hold_expires_ms = cursor_u64(in);
    m.is_pending = cursor_u8(in) != 0;
    m.replaces_duplicate = cursor_u8(in) != 0;
    m.fee_minor = amount_take(in);
    m.taken_minor = (int64_t)cursor_u64(in);
    m.lost_minor = amount_take(in);
    m.payment_minor = amount_take(in);
    m.bonus_minor = amount_take(in);
    m.offset = text_take_id(in);
    m.payment = text_take_long_id(in);
    m.capture = blob_take(in);
    m.entries = blob_take(in);
    m.twins = blob_take(in);
    m.subject = blob_take(in);
    m.follows = blob_take(in);
    m.later_twin = text_take_id(in);
    in->failed = in->failed || m.limit.kind >= LIMIT_KINDS || m.limit.period >= LIMIT_PERIODS ||
                 m.hold_expires_ms > INT64_MAX || !capture_decode(m.capture, &capture) ||
                 !entries_valid(m.entries) ||
                 (m.follows.len != 0 && m.follows.len != MERGE_DIGEST_BYTES) ||
                 record_unseal(m.sealed.base, m.sealed.len, r, &ignored) != 0 ||
                 (m.payment.len > 0 ? r->gateway.len == 0 : m.payment_minor > 0);
    return m;
}

void merge_item_append(struct bytes *out, const struct merge_item *item)
{
    bytes_append_u8(out, (uint8_t)item->kind);
    if (item->kind == MERGE_RECORD) {
        record_append(out, &item->record);
        return;
    }
    text_append(out, item->provider);
    text_append(out, item->id);
    if (item->kind == MERGE_REFERENCE) {
        text_append(out, item->bet);
    } else {
        grant_append(out, &item->grant);
    }
}

static struct merge_item item_take(struct cursor *in, struct record *r)
{
    struct merge_item item = {.kind = cursor_u8(in)};

    if (item.kind == MERGE_RECORD) {
        item.record = record_take(in, r);
        return item;
    }
    item.provider = text_take_id(in);
    item.id = text_take_long_id(in);
    if (item.kind == MERGE_REFERENCE) {
        item.bet = text_take_long_id(in);
    } else {
        item.grant = grant_take(in);
    }
    in->failed |= item.kind > MERGE_GRANT || item.provider.len == 0 || item.id.len == 0;
    return item;
}

struct merge_item merge_item_take(struct cursor *in, struct record *r)
{
    const struct slice rest = {(const char *)in->at, in->left};
    struct merge_item item = item_take(in, r);

    item.encoded = (struct slice){rest.base, rest.len - in->left};
    return item;
}

void merge_item_digest(const struct merge_item *item, uint8_t out[static MERGE_DIGEST_BYTES])
{
    struct slice name = item->kind == MERGE_RECORD ? item->record.sealed : item->encoded;

    crypto_generichash(out, MERGE_DIGEST_BYTES, (const uint8_t *)name.base, name.len, NULL, 0);
}

bool merge_takes_amount(const struct record *r)
{
    return r->type != COMMAND_ROLLBACK && r->type != COMMAND_REVERSAL &&
           r->type != COMMAND_ROUND_VOID && r->type != COMMAND_SETTLE &&
           r->type != COMMAND_BONUS_GRANT;
}

bool merge_plays_with_bonus(const struct merge_record *m, const struct record *r)
{
    return (r->type == COMMAND_BET || r->type == COMMAND_WIN || r->type == COMMAND_SETTLE) &&
           (m->bonus_minor != 0 || r->bonus.amount_minor != 0 || bonus_paid_to_player(r) != 0);
}

int64_t merge_cash_part(const struct merge_record *m, const struct record *r)
{
    int64_t minor = m->reversed || !merge_takes_amount(r) ? 0 : r->requested_minor - m->bonus_minor;

    return r->type == COMMAND_BET ? -minor : minor;
}

/* The subject of an earlier decision must be exactly one record of the same player, and must have
 * no subject itself. */
static bool subject_valid(struct slice subject, struct slice player)
{
    struct cursor in = cursor_of(subject.base, subject.len);
    struct record r;
    const struct merge_item item = merge_item_take(&in, &r);

    return !in.failed && in.left == 0 && item.kind == MERGE_RECORD &&
           item.record.subject.len == 0 && slice_equal(r.player, player);
}

static void check_items(struct cursor *in, struct slice player)
{
    while (in->left > 0 && !in->failed) {
        struct record r;
        const struct merge_item item = merge_item_take(in, &r);

        if (!in->failed && item.kind != MERGE_REFERENCE) {
            in->failed =
                !slice_equal(item.kind == MERGE_RECORD ? r.player : item.grant.player, player);
        }
        if (!in->failed && item.record.subject.len > 0) {
            in->failed =
                r.type != COMMAND_CORRECTION || !subject_valid(item.record.subject, player);
        }
    }
}

bool merge_command_valid(const struct command *c)
{
    struct cursor in = cursor_of(c->payload.base, c->payload.len);
    uint8_t step = cursor_u8(&in);

    if (step == MERGE_EXPORT) {
        merge_position_take(&in);
    } else if (step == MERGE_ADOPT) {
        check_items(&in, c->player);
    } else if (step == MERGE_DECIDE || step == MERGE_COMPARE) {
        struct record r;
        const struct merge_decision decision =
            step == MERGE_DECIDE ? merge_decision_take(&in) : (struct merge_decision){MERGE_AMOUNT};
        struct cursor one = in;
        bool is_record = merge_item_take(&one, &r).kind == MERGE_RECORD;

        check_items(&in, c->player);
        in.failed |= one.failed || one.left > 0 || (decision.minor != 0 && !is_record);
    } else if ((step == MERGE_SUSPEND || step == MERGE_RESUME) && in.left <= RECORD_ID_MAX) {
        cursor_take(&in, in.left);
    } else if (step == MERGE_COVER) {
        cursor_u32(&in);
        cursor_take(&in, in.left > 0 ? MERGE_DIGEST_BYTES : 0);
    } else if (step == MERGE_REDIRECT) {
        unsigned shard = cursor_u8(&in);

        in.failed |= shard == SHARD_NONE || shard > SHARDS_MAX;
    }
    return !in.failed && in.left == 0 && step >= MERGE_SUSPEND && step <= MERGE_COMPARE &&
           (step == MERGE_RETIRE || step == MERGE_DECIDE) ==
               (c->principal.len > 0 && c->reason.len > 0);
}
