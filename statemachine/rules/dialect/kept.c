/* Kept events: some gateways deliver from one queue, which a failing event would hold up. So a
 * rejected event with PAYMENT_KEEP is stored here, and the gateway gets a success. The API submits
 * the event again when its cause has passed, or staff dismiss it. An event that is delivered twice
 * is kept once. See types/dialect/kept.h. */
#include "statemachine/rules/dialect/gateway_event.h"
#include "statemachine/state/state_kept.h"

/* Finds the earlier delivery of the same event. */
static bool find_twin(const struct event *e, const struct kept_event *event,
                      struct kept_event *twin)
{
    twin->number = 0;
    while (TRY(state_next_kept, e->state, event->gateway, kept_payment(event), twin)) {
        if (kept_events_equal(twin, event)) {
            return true;
        }
    }
    return false;
}

/* Whether an event with this rejection is kept. A temporary rejection is not, because the gateway
 * retries it. During a reopening, the same goes for the rejections that the resend phase lists for
 * staff. */
static bool is_kept(const struct state *s, enum verdict cause)
{
    if (state_is_reopening(s)) {
        return cause == VERDICT_UNKNOWN_TRANSACTION || cause == VERDICT_NEEDS_REVIEW;
    }
    return verdict_status(cause) < 500;
}

static void keep(struct event *e)
{
    struct kept_event event = kept_event_of(e->command), twin;
    bool kept = find_twin(e, &event, &twin);

    if (!event_rejected(e)) {
        if (kept) {
            TRY(state_end_kept, e->state, twin.number, KEPT_APPLIED);
        }
        return;
    }
    if (!is_kept(e->state, e->decision->verdict)) {
        return;
    }
    if (!kept) {
        event.cause = e->decision->verdict;
        event.at_ms = e->state->clock_ms;
        kept = TRY(state_add_kept, e->state, event, KEPT_MAX);
    }
    event_conclude(e, kept ? VERDICT_APPLIED : VERDICT_TOO_MANY_KEPT);
}

void kept_decide(struct event *e, event_rule *rule)
{
    const struct command *c = e->command;
    enum payment_event kind = (uint8_t)c->payload.base[0];
    unsigned flags = payment_flags(c);

    if ((flags & PAYMENT_KEEP) == 0) {
        rule(e);
        return;
    }
    if (kind == PAYMENT_NOTICE) {
        event_conclude(e, VERDICT_NEEDS_REVIEW);
    } else if (flags & PAYMENT_OF_DISPUTE) { /* its payment may be on any shard */
        event_conclude(e, VERDICT_UNKNOWN_TRANSACTION);
    } else {
        rule(e);
    }
    keep(e);
    if (kind == PAYMENT_DISPUTED && (flags & PAYMENT_OF_DISPUTE) == 0 && !event_rejected(e)) {
        state_put_dispute(e->state, c->principal, c->id, c->original);
    }
}

static enum kept_state find_named(const struct state *s, const struct command *c,
                                  struct kept_event *k)
{
    uint64_t number;

    if (slice_number(c->name, &number) != 0) {
        return KEPT_NONE;
    }
    return (enum kept_state)TRY(state_kept, s, number, k);
}

void rules_kept_retried(struct state *s, const struct command *c, struct decision *d)
{
    struct cursor in = cursor_of(c->payload.base, c->payload.len);
    struct kept_event k;
    enum kept_state state = find_named(s, c, &k);

    (void)d;
    /* The id must match too, because a restored ledger gives the same numbers to other events. */
    if (state != KEPT_WAITING || !slice_equal(k.id, c->id)) {
        return;
    }
    k.cause = (enum verdict)cursor_u16(&in);
    if (verdict_is_success(k.cause)) {
        TRY(state_end_kept, s, k.number, KEPT_APPLIED);
    } else {
        state_put_kept(s, &k);
    }
}

static void describe(struct bytes *out, const char *name, struct slice value)
{
    if (value.len > 0) {
        bytes_append(out, " ", out->len > 0);
        bytes_append(out, name, strlen(name));
        bytes_append(out, "=", 1);
        bytes_append(out, value.base, value.len);
    }
}

void rules_kept_dismiss(struct state *s, const struct command *c, struct decision *d)
{
    char amount[AMOUNT_TEXT_MAX];
    struct kept_event k;
    enum kept_state state = find_named(s, c, &k);

    if (state != KEPT_WAITING) {
        d->replayed = state == KEPT_DISMISSED;
        d->verdict = d->replayed ? VERDICT_APPLIED : VERDICT_UNKNOWN_KEPT_EVENT;
        return;
    }
    money_format(k.amount.digits, k.amount.after_point, amount);
    bytes_clear(&s->items);
    describe(&s->items, "gateway", k.gateway);
    describe(&s->items, "type", slice_of(kept_event_type(&k)));
    describe(&s->items, "id", k.id);
    describe(&s->items, "original", k.original);
    describe(&s->items, "currency", k.currency);
    describe(&s->items, "amount", slice_of(amount));
    describe(&s->items, "reason", c->reason);
    d->detail = slice_of_bytes(&s->items);
    TRY(state_end_kept, s, k.number, KEPT_DISMISSED);
}
