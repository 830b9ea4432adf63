/* Corrects a refund or chargeback that a platform or its staff have reported, when the gateway's
 * own event has another amount (level 3).
 *
 * The gateway has moved the money, so its amount counts, whoever reports first. Suppose that a
 * platform has reported a refund ID of 30:
 * - If the gateway says 20, a partial reversal returns 10 to the player.
 * - If the gateway says 50, a further refund ID:rest takes the missing 20. Later events of ID, such
 *   as its failure, also apply to ID:rest. */
#include "statemachine/rules/dialect/gateway_event.h"
#include "statemachine/types/dialect/foreign_id.h"

static enum payment_event event_of(const struct record *r)
{
    return r->type == COMMAND_REFUND ? PAYMENT_REFUNDED : PAYMENT_DISPUTED;
}

/* The amount that the player is to have lost after this event; -1 if the event does not amend the
 * report. */
static int64_t lost_minor(const struct event *e, const struct record *report)
{
    const struct command *c = e->command;
    enum payment_event kind = (uint8_t)c->payload.base[0];
    int64_t minor;

    if (kind == PAYMENT_REINSTATED || kind == PAYMENT_REFUND_FAILED) {
        return 0;
    }
    if (!slice_equal(c->currency, report->currency) ||
        decimal_to_minor(c->amount, report->scale, &minor) != 0) {
        return -1;
    }
    /* Staff may have mistaken a dispute for a refund, which moves the same money. */
    return kind == PAYMENT_PARTLY_REINSTATED || kind == event_of(report) || report->actor.len > 0
               ? minor
               : -1;
}

static bool agrees(const struct event *e, const struct record *report, int64_t lost)
{
    return (uint8_t)e->command->payload.base[0] == event_of(report) &&
           lost == report->requested_minor;
}

/* Books, lowers or reverses ID:rest. Events come in any order, and the lowest amount of any event
 * counts. So no rest is added once the report has been reversed, wholly or in part. */
static void decide_rest(struct event *e, event_rule *rule, const struct entry_ref *report,
                        int64_t lost)
{
    const struct decimal rest = {lost - report->record.requested_minor, report->record.scale};
    bool whole = report->transaction.rolled_by == 0 && report->transaction.taken_minor == 0;
    char storage[ID_MAX + 1];
    struct slice id = foreign_id_derive(e->command->id, slice_of("rest"), storage);
    bool booked = event_is_booked(e, id);

    if (!booked && (!whole || rest.digits < 0 || agrees(e, &report->record, lost))) {
        return;
    }
    if (rest.digits <= 0) {
        event_decide_as(e, rule, id, PAYMENT_REINSTATED, (struct decimal){0});
    } else {
        event_decide_as(e, rule, id, booked ? PAYMENT_PARTLY_REINSTATED : event_of(&report->record),
                        rest);
    }
}

void amend_decide(struct event *e, event_rule *rule)
{
    const struct command *c = e->command;
    struct entry_ref report;
    bool found = c->original.len > 0 && event_find(e, c->id, &report);
    /* A report from below level 3 is not amended, because staff may have corrected it by hand. */
    bool by_platform =
        found && event_concerns(e, &report) &&
        !was_legacy(e->state, report.record.seq, LEGACY_UNRELATED_REPORTS) &&
        (report.record.actor.len > 0 || !slice_equal(report.record.principal, c->principal));
    int64_t lost = by_platform ? lost_minor(e, &report.record) : -1;

    if (lost < 0) {
        rule(e);
        return;
    }
    decide_rest(e, rule, &report, lost);
    if (event_rejected(e)) {
        return;
    }
    if (agrees(e, &report.record, lost)) {
        event_decide_other(e, c, rule); /* a replay */
    } else {
        event_decide_as(e, rule, c->id, lost == 0 ? PAYMENT_REINSTATED : PAYMENT_PARTLY_REINSTATED,
                        c->amount);
    }
}
