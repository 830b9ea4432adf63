/* The data types of QUERY_LIST, the back office's reads; list.h has the contract.
 *
 * The steps of a list are not a snapshot. Each step reads the state of its own moment, and the node
 * keeps nothing between steps, so any node can continue a list. A row that is added on the part of
 * the list that the cursor has passed is not listed.
 *
 * Steps are sent between nodes, which may run different releases. So the newer fields of an item
 * are encoded only if they are set, and the query sets them only from the feature level at which
 * every node can decode them. */
#include "statemachine/types/list.h"

#include "statemachine/types/texts.h"

/* Bits in an item's state byte. Each says that some fields follow that byte, in this order. */
enum {
    HAS_LIFECYCLE = 0x80, /* two bytes */
    HAS_ROUND = 0x40,     /* u64 changed_by, u8 SETTLE_ bits, i64 provisional */
    HAS_UNHELD = 0x20,    /* i64 */
};
enum { SETTLE_STANDS = 1, SETTLE_IS_FINAL = 2 };
constexpr int IS_AFTER_VOID = 4; /* beside the SETTLE_ bits: an i64 follows `provisional` */
/* Stands for ITEM_PENDING with `was_refused`. A struct confirmation follows. */
constexpr int PENDING_REFUSED = HAS_UNHELD - 1;
/* Stands for ITEM_HELD with a `hold_cause`, which follows as a byte. */
constexpr int HELD_WITH_CAUSE = HAS_UNHELD - 2;
static_assert((int)ITEM_STATES <= (int)PENDING_REFUSED, "a state shares its byte with these bits");

const char *item_state_name(enum item_state state)
{
    static const char *const names[ITEM_STATES] = {
        [ITEM_NONE] = "",
        [ITEM_ACTIVE] = "active",
        [ITEM_BLOCKED] = "blocked",
        [ITEM_SELF_EXCLUDED] = "self_excluded",
        [ITEM_CLOSED] = "closed",
        [ITEM_FROZEN] = "frozen",
        [ITEM_DISABLED] = "disabled",
        [ITEM_PENDING] = "pending",
        [ITEM_CONFIRMED] = "confirmed",
        [ITEM_CANCELLED] = "cancelled",
        [ITEM_EXPIRED] = "expired",
        [ITEM_HELD] = "held",
        [ITEM_RELEASED] = "released",
        [ITEM_VOIDED] = "voided",
        [ITEM_OPEN] = "open",
        [ITEM_REJECTED] = "rejected",
        [ITEM_CLOSED_WITH_FUNDS] = "closed_with_funds",
        [ITEM_LIMIT_REACHED] = "", /* the outcome says so */
    };

    return names[state];
}

const char *lifecycle_name(enum lifecycle lifecycle)
{
    static const char *const names[LIFECYCLES] = {
        [LIFECYCLE_NONE] = "",
        [LIFECYCLE_OPEN] = "open",
        [LIFECYCLE_WAITING] = "waiting",
        [LIFECYCLE_SETTLED] = "settled",
        [LIFECYCLE_CLOSED] = "closed",
        [LIFECYCLE_VOIDED] = "voided",
        [LIFECYCLE_REVERSED] = "reversed",
        [LIFECYCLE_CREDITED] = "credited",
        [LIFECYCLE_PARTLY_RETURNED] = "partly_returned",
        [LIFECYCLE_RETURNED] = "returned",
        [LIFECYCLE_DEBITED] = "debited",
        [LIFECYCLE_PARTLY_REVERSED] = "partly_reversed",
        [LIFECYCLE_ASSIGNED] = "assigned",
        [LIFECYCLE_REFUNDED] = "refunded",
    };

    return names[lifecycle];
}

void list_filter_append(const struct list_filter *f, struct bytes *out)
{
    bytes_append_u8(out, (uint8_t)f->kind);
    bytes_append_u8(out, (uint8_t)f->state);
    bytes_append_u8(out, (uint8_t)f->type);
    bytes_append_u64(out, f->from_ms);
    bytes_append_u64(out, f->to_ms);
    text_append(out, f->prefix);
    text_append(out, f->gateway);
    text_append(out, f->round);
    text_append(out, f->cursor);
    bytes_append_u8(out, f->local);
}

void list_filter_take(struct cursor *in, struct list_filter *f)
{
    uint8_t local;

    f->kind = cursor_u8(in);
    f->state = cursor_u8(in);
    f->type = cursor_u8(in);
    f->from_ms = cursor_u64(in);
    f->to_ms = cursor_u64(in);
    f->prefix = text_take(in);
    f->gateway = text_take_id(in);
    f->round = text_take_long_id(in);
    f->cursor = text_take(in);
    local = cursor_u8(in);
    f->local = local != 0;
    if (local > 1 || f->kind >= LIST_KINDS || f->state >= ITEM_STATES || f->prefix.len > ID_MAX ||
        f->cursor.len > LIST_CURSOR_MAX) {
        in->failed = true;
    }
}

static unsigned state_bits(const struct list_item *item)
{
    if (item->hold_cause != HOLD_CAUSE_NONE) {
        return HELD_WITH_CAUSE;
    }
    return item->was_refused ? PENDING_REFUSED : (unsigned)item->state;
}

void list_item_append(const struct list_item *item, struct bytes *out)
{
    bool has_lifecycle =
        item->lifecycle != LIFECYCLE_NONE || item->round_lifecycle != LIFECYCLE_NONE;
    bool has_round = item->changed_by != 0 || item->has_settle || item->is_after_void;

    bytes_append_u8(out, (uint8_t)(state_bits(item) | (has_lifecycle ? HAS_LIFECYCLE : 0) |
                                   (has_round ? HAS_ROUND : 0) |
                                   (item->unheld_minor != 0 ? HAS_UNHELD : 0)));
    if (has_lifecycle) {
        bytes_append_u8(out, (uint8_t)item->lifecycle);
        bytes_append_u8(out, (uint8_t)item->round_lifecycle);
    }
    if (has_round) {
        bytes_append_u64(out, item->changed_by);
        bytes_append_u8(out, (item->has_settle ? SETTLE_STANDS : 0) |
                                 (item->settle_is_final ? SETTLE_IS_FINAL : 0) |
                                 (item->is_after_void ? IS_AFTER_VOID : 0));
        bytes_append_u64(out, (uint64_t)item->provisional_minor);
    }
    if (item->is_after_void) {
        bytes_append_u64(out, (uint64_t)item->difference_minor);
    }
    if (item->unheld_minor != 0) {
        bytes_append_u64(out, (uint64_t)item->unheld_minor);
    }
    if (item->state == ITEM_LIMIT_REACHED) {
        bytes_append_u8(out, (uint8_t)item->limit.kind);
        bytes_append_u8(out, (uint8_t)item->limit.period);
    }
    if (item->was_refused) {
        confirmation_append(out, &item->attempt);
    }
    if (item->hold_cause != HOLD_CAUSE_NONE) {
        bytes_append_u8(out, (uint8_t)item->hold_cause);
    }
    bytes_append_u64(out, item->ends_at_ms);
    text_append(out, item->name);
    bytes_append_u32(out, (uint32_t)item->body.len);
    bytes_append(out, item->body.base, item->body.len);
}

void list_step_append(const struct list_step *step, struct bytes *out)
{
    bytes_append_u64(out, step->unindexed);
    text_append(out, step->cursor);
    bytes_append(out, step->items.at, step->items.left);
}

struct list_step list_step_of(struct slice payload)
{
    struct list_step step = {.items = cursor_of(payload.base, payload.len)};

    step.unindexed = cursor_u64(&step.items);
    step.cursor = text_take(&step.items);
    if (step.cursor.len > LIST_CURSOR_MAX) {
        step.items.failed = true;
    }
    return step;
}

int list_step_next(struct list_step *step, struct list_item *item)
{
    struct cursor *in = &step->items;

    if (in->left == 0 && !in->failed) {
        return 0;
    }
    const uint8_t state = cursor_u8(in);
    const unsigned bits = state & (HAS_UNHELD - 1);
    const bool has_cause = bits == HELD_WITH_CAUSE;

    item->was_refused = bits == PENDING_REFUSED;
    item->state = item->was_refused ? ITEM_PENDING : has_cause ? ITEM_HELD : bits;
    item->lifecycle = state & HAS_LIFECYCLE ? cursor_u8(in) : LIFECYCLE_NONE;
    item->round_lifecycle = state & HAS_LIFECYCLE ? cursor_u8(in) : LIFECYCLE_NONE;
    in->failed |= item->lifecycle >= LIFECYCLES || item->round_lifecycle >= LIFECYCLES;
    item->changed_by = state & HAS_ROUND ? cursor_u64(in) : 0;
    unsigned settle = state & HAS_ROUND ? cursor_u8(in) : 0;

    item->has_settle = (settle & SETTLE_STANDS) != 0;
    item->settle_is_final = (settle & SETTLE_IS_FINAL) != 0;
    item->provisional_minor = state & HAS_ROUND ? (int64_t)cursor_u64(in) : 0;
    item->is_after_void = (settle & IS_AFTER_VOID) != 0;
    item->difference_minor = item->is_after_void ? (int64_t)cursor_u64(in) : 0;
    item->unheld_minor = state & HAS_UNHELD ? (int64_t)cursor_u64(in) : 0;
    in->failed |= item->unheld_minor < 0;
    item->limit.known = item->state == ITEM_LIMIT_REACHED;
    item->limit.kind = item->limit.known ? cursor_u8(in) : 0;
    item->limit.period = item->limit.known ? cursor_u8(in) : 0;
    in->failed |= item->limit.kind >= LIMIT_KINDS || item->limit.period >= LIMIT_PERIODS;
    item->attempt = item->was_refused ? confirmation_take(in) : (struct confirmation){0};
    item->hold_cause = has_cause ? cursor_u8(in) : HOLD_CAUSE_NONE;
    in->failed |= has_cause && item->hold_cause == HOLD_CAUSE_NONE;
    item->ends_at_ms = cursor_u64(in);
    item->name = text_take(in);
    item->body.len = cursor_u32(in);
    item->body.base = (const char *)cursor_take(in, item->body.len);
    return in->failed || item->state >= ITEM_STATES ? -1 : 1;
}
