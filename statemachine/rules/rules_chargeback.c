/* Chargebacks, refunds and their reversal.
 *
 * The gateway always gets the full amount: what the player cannot pay becomes debt. The deposit's
 * row counts what has been taken, so that the parts never exceed the deposit. */
#include <ctype.h>

#include "statemachine/rules/rules_money.h"
#include "statemachine/rules/shard/decided.h"
#include "statemachine/state/state_handover.h"
#include "statemachine/state/state_shard.h"
#include "statemachine/types/dialect/foreign_id.h"
#include "statemachine/types/shard/merge.h"

int rules_find_payment(struct money *m, struct fault *fault)
{
    const struct command *c = m->command;
    struct payment_name name = {c->principal, c->original, c->gateway, c->player,
                                .any_reporter = true};

    return state_payment(m->state, &name, &m->original, fault);
}

/* Whether the gateway's reversal has overtaken this report: 1, 0 or -1. For a payment that was
 * unallocated, that reversal leaves an entry of no amount instead of a tombstone. */
static int is_barred(const struct money *m, struct fault *fault)
{
    const struct command *c = m->command;
    char storage[ID_MAX + 1];
    struct entry_ref reversal;

    if (m->state->level < FEATURE_LEVEL_3 || c->of_dialect ||
        !(m->principal.policy.shared_ids || slice_equal(c->principal, c->gateway))) {
        return 0;
    }
    struct slice id = foreign_id_derive(c->id, slice_of("reverse"), storage);
    int rc =
        state_entry(m->state, (struct id_space){.principal = c->gateway}, id, &reversal, fault);

    if (rc != 0) {
        return rc < 0 ? -1 : reversal.record.type == COMMAND_UNALLOCATED;
    }
    return state_carried(m->state, c->gateway, id, &(struct carried_entry){0}, fault);
}

/* The gateway will book an appeal as ID:2, ID:3 and so on. Once it has decided a dispute of the
 * deposit, a report under another id would be booked as well. Returns 1 for such a report. */
static int may_double_appeal(const struct money *m, struct fault *fault)
{
    const struct command *c = m->command;
    struct slice dispute = c->id;
    char storage[ID_MAX + 1];

    if (m->state->level < FEATURE_LEVEL_3 || c->of_dialect || c->type != COMMAND_CHARGEBACK) {
        return 0;
    }
    struct slice mark = foreign_id_derive(c->original, slice_of("disputed"), storage);
    int rc = state_outcome(m->state, c->gateway, mark, fault);

    while (dispute.len > 0 && isdigit((unsigned char)dispute.base[dispute.len - 1])) {
        dispute.len--;
    }
    if (rc < 1 || dispute.len < 2 || dispute.len == c->id.len ||
        dispute.base[--dispute.len] != ':') {
        return rc;
    }
    rc = state_outcome(m->state, c->gateway, dispute, fault);
    return rc < 0 ? -1 : !rc;
}

/* Whether the command takes the rest of a payment whose refunds a merge has left on two deposits.
 * 1, 0 or -1. */
static int needs_amount(const struct money *m, struct fault *fault)
{
    const struct record *deposit = &m->original.record;
    char id[ID_MAX + 1];
    int rc = m->state->level < FEATURE_LEVEL_3 || m->record.requested_minor != 0
                 ? 0
                 : state_merge_status(m->state, deposit->player, &(struct merge_status){0}, fault);

    return rc < 1 ? rc
                  : state_outcome(m->state, deposit->gateway, merge_take_back_id(deposit->id, id),
                                  fault);
}

int rules_take_back(struct money *m, enum verdict *verdict, struct fault *fault)
{
    const struct record *deposit = &m->original.record;
    int64_t *taken = &m->original.transaction.taken_minor;
    int64_t *requested = &m->record.requested_minor;
    int barred = is_barred(m, fault);

    if (barred != 0) {
        *verdict = VERDICT_ROLLED_BACK;
        return barred < 0 ? -1 : 0;
    }
    barred = may_double_appeal(m, fault);
    if (barred != 0) {
        *verdict = VERDICT_INVALID_STATE;
        return barred < 0 ? -1 : 0;
    }
    barred = needs_amount(m, fault);
    if (barred != 0) {
        *verdict = VERDICT_BAD_AMOUNT;
        return barred < 0 ? -1 : 0;
    }
    int64_t cap_minor;
    int decided = state_refundable(m->state, deposit->seq, &cap_minor, fault);

    if (decided < 0) {
        return -1;
    }
    if (!money_add(cap_minor, deposit->amount_minor, &cap_minor)) {
        cap_minor = INT64_MAX;
    }
    *verdict = deposit->type == COMMAND_DEPOSIT && (deposit->verdict == VERDICT_APPLIED || decided)
                   ? money_check_owner(m)
                   : VERDICT_INVALID_DEPOSIT;
    if (*verdict != VERDICT_APPLIED) {
        return 0;
    }
    if (MUTANT(m->state, MUTANT_EXCEED_DEPOSIT)) {
        *taken = 0;
    }
    if (*requested == 0 && *taken < cap_minor) {
        *requested = cap_minor - *taken;
    }
    if (*requested == 0 || !money_add(*taken, *requested, taken) ||
        (*taken > cap_minor && !m->command->of_dialect)) {
        *verdict = VERDICT_EXCEEDS_DEPOSIT;
        return 0;
    }
    if (money_transfer(m, SHORTFALL_DEBT, verdict, fault) != 0) {
        return -1;
    }
    if (*verdict == VERDICT_APPLIED) {
        m->transaction.deposit_seq = deposit->seq;
        money_put_original(m);
    }
    return 0;
}

/* Lets the reversed amount be taken from its deposit again. */
static int restore_deposit(struct money *m, struct fault *fault)
{
    struct state *s = m->state;
    struct transaction t;
    struct id_space ids;
    struct record deposit;

    if (state_record(s, m->original.transaction.deposit_seq, &deposit, fault) != 0 ||
        state_id_space(s, deposit.principal, deposit.player, &ids, fault) != 0 ||
        state_transaction(s, ids, deposit.id, &t, fault) != 1) {
        return -1;
    }
    t.taken_minor -= m->record.requested_minor;
    state_put_transaction(s, ids, deposit.id, &t);
    return 0;
}

/* A gateway's events come in any order. If it says whose chargeback it means, an unknown one gets
 * an empty stand-in here, and so a tombstone. */
static int anticipate(struct money *m, struct fault *fault)
{
    const struct command *c = m->command;
    struct transaction other;
    int taken = state_transaction(m->state, m->ids, c->original, &other, fault);

    if (taken != 0) {
        return taken < 0 ? -1 : 0;
    }
    m->original = (struct entry_ref){
        .ids = m->ids,
        .record = {.id = c->original,
                   .player = c->player,
                   .currency = c->currency,
                   .gateway = c->principal,
                   .debit = {ACCOUNT_PLAYER, c->player},
                   .credit = {ACCOUNT_GATEWAY, c->principal}},
    };
    return m->principal.role == ROLE_GATEWAY && c->player.len > 0 && c->currency.len > 0;
}

/* The original took nothing back. Only the decision of a merge can have charged it. */
static int reverse_nothing(struct money *m, struct decision *d, struct fault *fault)
{
    const struct record *original = &m->original.record;
    int rc = original->type == COMMAND_REFUND || original->type == COMMAND_CHARGEBACK
                 ? decided_find(m->state, decided_id_of(original), fault)
                 : 0;

    if (rc < 1) {
        d->verdict = VERDICT_INVALID_STATE;
        return rc;
    }
    m->record.requested_minor = 0;
    money_turn_around(m);
    return money_book(m, VERDICT_TOMBSTONE, d, fault);
}

/* A gateway's event may give an amount, at the currency's scale and below what is left. */
static int reverse(struct money *m, struct decision *d, struct fault *fault)
{
    struct transaction *t = &m->original.transaction;
    enum verdict verdict = t->seq == 0 ? VERDICT_TOMBSTONE : VERDICT_APPLIED;
    int64_t part_minor = m->command->amount.digits;
    /* What the gateway has reported as lost stays lost. */
    int settled = m->command->of_dialect || t->seq == 0
                      ? 0
                      : state_outcome(m->state, m->record.gateway, m->command->original, fault);

    if (settled != 0) {
        d->verdict = VERDICT_INVALID_STATE;
        return settled < 0 ? -1 : 0;
    }
    if (t->seq != 0 && t->deposit_seq == 0) {
        return reverse_nothing(m, d, fault);
    }
    m->record.requested_minor =
        part_minor > 0 ? part_minor : m->record.requested_minor - t->taken_minor;
    money_turn_around(m);
    if (money_transfer(m, SHORTFALL_REJECT, &verdict, fault) != 0 ||
        (verdict == VERDICT_APPLIED && restore_deposit(m, fault) != 0)) {
        return -1;
    }
    if (!verdict_is_success(verdict)) {
        money_decline(m, verdict, d);
        return 0;
    }
    t->taken_minor += part_minor;
    t->rolled_by = part_minor > 0 ? 0 : money_seq(m);
    money_put_original(m);
    return money_book(m, verdict, d, fault);
}

int rules_reversal(struct state *s, const struct command *c, struct decision *d,
                   struct fault *fault)
{
    struct money m;
    int rc = money_begin(&m, s, c, fault) != 0 ? -1 : rules_find_payment(&m, fault);

    if (rc == 0) {
        rc = anticipate(&m, fault);
    }
    if (rc != 1) {
        d->verdict = VERDICT_UNKNOWN_TRANSACTION;
        return rc;
    }
    rc = money_begin_derived(&m, d, fault);
    if (rc != 0 || (rc = decided_stops(s, decided_id(&m, c->original), &d->verdict, fault)) != 0) {
        return rc < 0 ? -1 : 0;
    }
    return reverse(&m, d, fault);
}
