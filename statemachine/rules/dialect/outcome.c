/* Makes the gateway's outcome of a dispute count, whoever reverses the chargeback first (level 3).
 *
 * A reversal on /v1 has no amount, and returns the whole chargeback. If the gateway then reports
 * that a part stays lost, that part is taken again as the chargeback ID:lost. For example, a
 * platform reverses a chargeback of 100, and the gateway reports that 40 stay lost: ID:lost takes
 * 40. Later events of ID also apply to ID:lost.
 *
 * The gateway's first outcome leaves a mark (state_outcome). After that, only the gateway can
 * reverse more, and a new chargeback of the payment needs the id that the gateway would give it
 * (rules_chargeback.c). */
#include "statemachine/rules/dialect/gateway_event.h"
#include "statemachine/rules/dialect/wallet.h"
#include "statemachine/types/dialect/foreign_id.h"

/* The chargebacks of one dispute: ID, ID:rest (amend.c) and ID:lost. */
enum { REPORT, REST, LOST, PARTS };

/* What ID and ID:rest have taken together, less their reversals. */
struct standing {
    int64_t minor;
    uint8_t scale;
    char currency[ID_MAX];
    size_t currency_len;
    /* One of the two has been reversed at level 3 or later. An older reversal does not count,
     * because staff may have corrected it by hand. */
    bool reversed;
};

static struct standing read_standing(struct event *e, const struct slice *ids)
{
    struct standing standing = {0};

    for (int part = REST; part >= REPORT; part--) {
        struct entry_ref taken;

        if (!event_find(e, ids[part], &taken)) {
            continue;
        }
        uint64_t rolled_by = taken.transaction.rolled_by;

        if (!money_add(standing.minor, event_left_minor(&taken), &standing.minor)) {
            standing.minor = INT64_MAX;
        }
        standing.scale = taken.record.scale;
        standing.currency_len = id_copy(taken.record.currency, standing.currency).len;
        standing.reversed |=
            rolled_by != 0 && !was_legacy(e->state, rolled_by, LEGACY_UNRELATED_REPORTS);
    }
    return standing;
}

/* Books or lowers ID:lost, so that all parts come to what stays lost. */
static void make_up(struct event *e, event_rule *rule, const struct slice *ids, bool partial,
                    bool booked)
{
    const struct command *c = e->command;
    int64_t lost_minor = 0;

    TRY(state_unallocated, e->state, c->principal, c->original, &e->payment);
    const struct standing now = read_standing(e, ids);

    if (partial && !event_read_amount(e, (struct slice){now.currency, now.currency_len}, now.scale,
                                      &lost_minor)) {
        return;
    }
    if (lost_minor > now.minor) {
        event_decide_as(e, rule, ids[LOST], booked ? PAYMENT_PARTLY_REINSTATED : PAYMENT_DISPUTED,
                        (struct decimal){lost_minor - now.minor, now.scale});
    } else if (booked) {
        event_decide_as(e, rule, ids[LOST], PAYMENT_REINSTATED, (struct decimal){0});
    }
}

/* Marks the chargeback's deposit as having a decided dispute, for rules_chargeback.c. */
static void mark_deposit(struct event *e)
{
    char id[ID_MAX + 1];
    struct entry_ref taken;

    if (event_find(e, e->command->id, &taken) && taken.record.type == COMMAND_CHARGEBACK) {
        state_put_outcome(e->state, e->command->principal,
                          foreign_id_derive(taken.record.original, slice_of("disputed"), id));
    }
}

void outcome_decide(struct event *e, event_rule *rule)
{
    const struct command *c = e->command;
    enum payment_event kind = (uint8_t)c->payload.base[0];
    bool partial = kind == PAYMENT_PARTLY_REINSTATED;
    char rest[ID_MAX + 1], lost[ID_MAX + 1];

    if (!partial && kind != PAYMENT_REINSTATED) {
        rule(e);
        return;
    }
    const struct slice ids[PARTS] = {c->id, foreign_id_derive(c->id, slice_of("rest"), rest),
                                     foreign_id_derive(c->id, slice_of("lost"), lost)};
    bool known = TRY(state_outcome, e->state, c->principal, c->id);
    bool booked = event_is_booked(e, ids[LOST]);
    const struct standing before = read_standing(e, ids);

    rule(e);
    if (!event_rejected(e) && (booked || (!known && before.reversed))) {
        make_up(e, rule, ids, partial, booked);
    }
    if (event_rejected(e)) {
        return;
    }
    for (int part = REPORT; part <= (partial ? LOST : REPORT); part++) {
        state_put_outcome(e->state, c->principal, ids[part]);
    }
    mark_deposit(e);
}
