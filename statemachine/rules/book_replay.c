/* Idempotency: a known id gets its first outcome again, or a conflict that names what differs. */
#include "statemachine/rules/book.h"
#include "statemachine/state/profile.h"
#include "statemachine/state/reopening/state_reopening.h"
#include "statemachine/state/rewind.h"
#include "statemachine/state/state_shard.h"

static bool ends_round(enum command_type type)
{
    return type == COMMAND_ROUND_CLOSE || type == COMMAND_ROUND_VOID;
}

static bool names_amount(enum command_type type)
{
    return type != COMMAND_ROLLBACK && !ends_round(type);
}

static bool same_amount(const struct command *c, const struct record *r)
{
    int64_t minor;

    if (!names_amount(c->type) || !names_amount(r->type)) {
        return true;
    }
    if ((c->type == COMMAND_CHARGEBACK || c->type == COMMAND_REFUND) && !command_has_amount(c)) {
        return true;
    }
    /* An adjustment's sign shows in who was debited. */
    if (c->type == r->type && command_spec(c->type)->flow == FLOW_EITHER &&
        c->negative != (r->debit.kind == ACCOUNT_PLAYER)) {
        return false;
    }
    /* At the record's scale: "10" and "10.00" are the same amount. */
    return decimal_to_minor(c->amount, r->scale, &minor) == 0 && minor == r->requested_minor;
}

static bool same_terms(const struct command *c, const struct record *grant)
{
    struct bonus_terms terms;

    return bonus_terms_decode(c->payload, &terms) == 0 && bonus_terms_equal(&terms, &grant->terms);
}

static unsigned differences(const struct command *c, const struct record *r)
{
    unsigned bits = 0;

    bits |= c->type != r->type ? CONFLICT_TYPE : 0;
    bits |= slice_equal(c->player, r->player) ? 0 : CONFLICT_PLAYER;
    /* A round's closing has no currency of its own. */
    bits |= ends_round(c->type) || slice_equal(c->currency, r->currency) ? 0 : CONFLICT_CURRENCY;
    bits |= same_amount(c, r) ? 0 : CONFLICT_AMOUNT;
    bits |= slice_equal(c->round, r->round) ? 0 : CONFLICT_ROUND;
    bits |=
        c->provider.len == 0 || slice_equal(c->provider, record_provider(r)) ? 0 : CONFLICT_ROUND;
    bits |= c->type == COMMAND_SETTLE || slice_equal(c->game, r->game) ? 0 : CONFLICT_GAME;
    bits |= slice_equal(c->session, r->session) ? 0 : CONFLICT_SESSION;
    bits |= slice_equal(c->bet, r->bet) ? 0 : CONFLICT_BET;
    bits |= slice_equal(c->original, r->original) ? 0 : CONFLICT_ORIGINAL;
    bits |= slice_equal(c->gateway, r->gateway) ? 0 : CONFLICT_GATEWAY;
    bits |= c->win_kind != r->win_kind ? CONFLICT_KIND : 0;
    bits |= slice_equal(c->category, r->category) ? 0 : CONFLICT_CATEGORY;
    return bits;
}

uint64_t hold_expiry_ms(const struct command *c, uint64_t from_ms)
{
    uint64_t seconds = c->expires_s == 0 ? HOLD_EXPIRES_S_DEFAULT : c->expires_s;

    return c->no_expiry ? HOLD_NEVER : from_ms + 1000 * seconds;
}

/* Sets *bits to the fields in which the command differs from the first one under its id. */
static int compare(const struct money *m, const struct entry_ref *first, unsigned *bits,
                   struct fault *fault)
{
    const struct command *c = m->command;
    const struct record *r = &first->record;
    struct hold hold;

    if (m->spec->id_suffix != NULL) { /* only a confirmation has content: its amount */
        bool same =
            c->type != COMMAND_WITHDRAW_CONFIRM ||
            (command_has_amount(c) ? same_amount(c, r)
                                   : r->requested_minor == m->original.record.requested_minor);

        *bits = same ? 0 : CONFLICT_AMOUNT;
        return 0;
    }
    /* A record with another id is the first item of an atomic call. */
    *bits = slice_equal(c->id, r->id) ? differences(c, r) : CONFLICT_TYPE;
    if (c->type == COMMAND_BONUS_GRANT && r->type == c->type && !same_terms(c, r)) {
        *bits |= CONFLICT_TERMS;
    }
    if (first->transaction.inherited && r->type == COMMAND_ROLLBACK) {
        *bits &= ~(unsigned)(CONFLICT_ROUND | CONFLICT_GAME);
    } else if (first->transaction.inherited && c->round.len == 0) {
        *bits &= ~(unsigned)CONFLICT_ROUND;
    }
    /* Staff who book a lost withdrawal do not know how long its sender held it. */
    bool rebooked =
        state_precedes_opening(m->state, r->seq) && !slice_equal(c->principal, r->principal);

    if (c->type == COMMAND_WITHDRAW && r->type == COMMAND_WITHDRAW && !rebooked && !r->adopted &&
        r->verdict == VERDICT_APPLIED && !state_rewound_since(m->state, r->seq)) {
        if (state_hold(m->state, first->ids, r->id, &hold, fault) != 1) {
            return -1;
        }
        /* A rule set may have supplied the default, and the player may have left it since. */
        int by_rule_set =
            hold.expires_at_ms == HOLD_NEVER && c->expires_s == 0
                ? state_protection(m->state, r->player, &(struct protection){0}, fault)
                : 0;

        if (by_rule_set != 0) {
            return by_rule_set < 0 ? -1 : 0;
        }
        *bits |= hold.expires_at_ms != hold_expiry_ms(c, r->at_ms) ? CONFLICT_EXPIRES_S : 0;
    }
    return 0;
}

/* Under shared_ids, the other side may have reported the payment first. Staff share every
 * gateway's ids. */
static int find_shared(struct money *m, struct entry_ref *first, struct fault *fault)
{
    const struct command *c = m->command;
    struct payment_name name = {.principal = c->principal,
                                .id = c->id,
                                .gateway = c->gateway,
                                .player = c->player,
                                .any_reporter = c->staff};
    struct principal gateway;
    int rc = state_principal(m->state, c->gateway, &gateway, fault);

    if (rc == 1) {
        rc = gateway.policy.shared_ids || c->staff
                 ? state_payment(m->state, &name, first, fault)
                 : state_staff_payment(m->state, &name, first, fault);
    }
    m->tombstoned = rc == 1 && first->transaction.seq == 0;
    return m->tombstoned ? 0 : rc;
}

/* Whether a restore or a merge has concerned the player, and no merge is running. 1, 0 or -1. */
static int may_be_rebooked(const struct money *m, struct fault *fault)
{
    const struct state *s = m->state;

    if (s->adoption != NULL || s->reopening.closings > 0) {
        return s->adoption == NULL;
    }
    return state_merge_status(s, m->command->player, &(struct merge_status){0}, fault);
}

/* After a restore, staff book payments from a statement, and their first senders resend them, even
 * once the cluster is open. The same id, type, gateway and player then mean the same payment. That
 * also holds for an adopted payment, whose stray may have answered such a resend. */
static int find_rebooked(struct money *m, struct entry_ref *first, struct fault *fault)
{
    const struct command *c = m->command;
    const struct payment_name name = {
        c->principal, c->id, c->gateway, c->player, .any_reporter = true, .same_player = true};
    struct record known;
    int aliased = state_alias(m->state, m->ids, c->id, &known, fault);
    int rc = aliased != 0 ? aliased : may_be_rebooked(m, fault);

    if (rc < 1) {
        return rc;
    }
    rc = state_payment(m->state, &name, first, fault);
    /* An assignment has another id, so the report gets a conflict, as under shared_ids. */
    if ((rc == 0 || (rc == 1 && first->record.verdict != VERDICT_APPLIED)) &&
        c->type == COMMAND_DEPOSIT && m->state->level >= FEATURE_LEVEL_3 &&
        m->state->adoption == NULL && (rc = state_assignment(m->state, &name, first, fault)) == 1) {
        return aliased || first->record.adopted ||
               state_precedes_opening(m->state, first->record.seq);
    }
    /* Once resent, the id is taken for its sender, whatever the type. */
    if (rc != 1 || (aliased == 1 && known.seq == first->record.seq)) {
        return rc;
    }
    if (first->record.type != c->type || first->record.verdict != VERDICT_APPLIED ||
        !(first->record.adopted || state_precedes_opening(m->state, first->record.seq))) {
        return 0;
    }
    state_put_alias(m->state, m->ids, c->id, first->record.seq);
    return 1;
}

static int find_first(struct money *m, struct entry_ref *first, struct fault *fault)
{
    const struct command *c = m->command;
    bool payment = c->gateway.len > 0 && c->id.len > 0;
    int rc = payment ? find_shared(m, first, fault) : 0;

    if (rc != 0) {
        return rc;
    }
    if (state_transaction_at(m->state, &m->keys->transaction, &m->transaction, fault) < 0) {
        return -1;
    }
    m->tombstoned |= m->transaction.rolled_by != 0;
    if (m->transaction.seq == 0 || MUTANT(m->state, MUTANT_SKIP_DEDUPE)) {
        return payment && state_may_have_aliases(m->state) ? find_rebooked(m, first, fault) : 0;
    }
    first->ids = m->ids;
    first->transaction = m->transaction;
    return state_record(m->state, m->transaction.seq, &first->record, fault) != 0 ? -1 : 1;
}

int money_repeat(struct money *m, struct decision *d, struct fault *fault)
{
    struct entry_ref first;
    const struct transaction *t = &first.transaction;
    const struct record *r = &first.record;
    int rc = find_first(m, &first, fault);

    if (rc != 1) {
        return rc;
    }
    if (compare(m, &first, &d->conflicts, fault) != 0) {
        return -1;
    }
    if (d->conflicts != 0) {
        d->verdict = VERDICT_IDEMPOTENCY_CONFLICT;
        return 1;
    }
    if (state_sealed(m->state, t->seq, &d->sealed, fault) != 1 ||
        state_purse(m->state, r->player, r->currency, &m->purse, fault) < 0) {
        return -1;
    }
    d->verdict = r->verdict;
    d->replayed = t->origin != m->command->origin;
    d->repeats = true;
    d->has_record = true;
    d->balance_now_minor =
        MUTANT(m->state, MUTANT_BALANCE_BEFORE) ? r->balance_minor : m->purse.balance_minor;
    d->funds =
        (struct funds){r->balance_minor - t->unavailable_minor, purse_available(&m->purse),
                       m->purse.debt_minor, t->bonus, purse_bonus_balance(m->state, &m->purse)};
    d->first_debt_minor = r->debt_minor;
    d->bonus_minor = r->bonus.amount_minor;
    d->limit = t->limit;
    return 1;
}
