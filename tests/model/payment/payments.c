/* Shared payment ids, chargebacks, refunds and their reversal. */
#include "statemachine/types/dialect/foreign_id.h"
#include "tests/model/dialect/rules.h"
#include "tests/model/reopening/rules.h"
#include "tests/model/money/rules.h"
#include "tests/model/payment/rules.h"
#include "tests/model/bonus/rules.h"

const struct record *model_evidence(const struct model *m, const struct m_transaction *t)
{
    uint64_t seq = t->seq != 0 ? t->seq : t->rolled_by;

    return seq == 0 ? NULL : &m->records[seq - 1];
}

static bool reports_for(struct model *m, struct slice principal, struct slice gateway)
{
    return slice_equal(principal, gateway) || model_principal(m, principal)->role == ROLE_PLATFORM;
}

static bool matches(struct model *m, const struct command *c, const struct record *r)
{
    return r != NULL && r->gateway.len > 0 &&
           (c->gateway.len == 0 || slice_equal(c->gateway, r->gateway)) &&
           (c->player.len == 0 || slice_equal(model_ids_of(m, r->gateway, c->player),
                                              model_ids_of(m, r->gateway, r->player)));
}

static bool is_visible(struct model *m, const struct command *c, const struct record *r,
                       bool any_reporter)
{
    const struct policy *policy = &model_principal(m, r->gateway)->policy;
    bool by_staff = r->actor.len > 0 && m->level_3 && r->seq > m->level_2_seq;

    return (any_reporter || by_staff || policy->shared_ids) &&
           reports_for(m, c->principal, r->gateway);
}

static bool is_players(const struct command *c, const struct record *r)
{
    return c->player.len == 0 || slice_equal(c->player, r->player);
}

/* Whether the command does not say which of two payments with one id it means. */
static bool is_ambiguous(const struct command *c, bool same_player, const struct record *a,
                         const struct record *b)
{
    return !slice_equal(a->gateway, b->gateway) ||
           (c->type == COMMAND_WITHDRAW_RETURN && same_player &&
            !slice_equal(a->player, b->player));
}

static struct m_transaction *find_payment(struct model *m, const struct command *c, struct slice id,
                                          bool any_reporter, bool same_player)
{
    struct m_transaction *found = model_transaction(m, c->principal, c->player, id);

    if (matches(m, c, model_evidence(m, found)) &&
        (!same_player || is_players(c, model_evidence(m, found)))) {
        return found;
    }
    uint64_t alias = *model_alias(m, c, id);
    const struct record *first = alias == 0 ? NULL : &m->records[alias - 1];

    if (matches(m, c, first) && is_players(c, first)) {
        return model_transaction(m, first->principal, first->player, id);
    }
    found = NULL;
    for (size_t i = 0; m->level_2 && i < m->principals.n; i++) {
        const struct m_principal *p = m->principals.list[i]->object;
        struct m_transaction *t;
        const struct record *r;

        if (p->role != ROLE_GATEWAY && p->role != ROLE_PLATFORM) {
            continue;
        }
        t = model_transaction(m, table_part(m->principals.list[i], 0), c->player, id);
        r = model_evidence(m, t);
        if (!matches(m, c, r) || !is_visible(m, c, r, any_reporter) ||
            (same_player && !is_players(c, r))) {
            continue;
        }
        if (found != NULL && is_ambiguous(c, same_player, model_evidence(m, found), r)) {
            return NULL;
        }
        if (found == NULL || r->seq < model_evidence(m, found)->seq) {
            found = t;
        }
    }
    return found;
}

struct m_transaction *model_payment(struct model *m, const struct command *c, struct slice id,
                                    bool any_reporter)
{
    bool ends_hold = c->type == COMMAND_WITHDRAW_CONFIRM || c->type == COMMAND_WITHDRAW_CANCEL;
    bool needs_player = c->type == COMMAND_WITHDRAW_RETURN || c->type == COMMAND_BONUS_GRANT;

    return find_payment(m, c, id, any_reporter || c->staff,
                        (c->staff && ends_hold) || (any_reporter && needs_player));
}

const struct m_transaction *model_rebooked(struct model *m, const struct command *c,
                                           const struct m_transaction *own)
{
    enum role role = model_principal(m, c->principal)->role;
    const struct m_transaction *t = find_payment(m, c, c->id, true, true);
    const struct record *r = t == NULL ? NULL : model_evidence(m, t);

    if ((r == NULL || r->verdict != VERDICT_APPLIED) && role == ROLE_PLATFORM &&
        c->type == COMMAND_DEPOSIT && m->level_3) {
        struct table_key key = table_key2(c->gateway, c->id);
        const struct unallocated *payment = table_at(&m->unallocated, &key);

        if (payment->deposit.len > 0 && slice_equal(payment->player, c->player)) {
            t = model_transaction(m, c->gateway, c->player, payment->deposit);
            return precedes_opening(m, model_evidence(m, t)) ? t : own;
        }
    }
    if (r == NULL || r->type != c->type || r->verdict != VERDICT_APPLIED ||
        !precedes_opening(m, r) || (role != ROLE_PLATFORM && role != ROLE_GATEWAY)) {
        return own;
    }
    model_touch(m, model_alias(m, c, c->id), sizeof(uint64_t));
    *model_alias(m, c, c->id) = r->seq;
    return t;
}

/* Whether `c` and the other side's `charge` each take back their own report of one deposit, which
 * a level below 10 has credited to both. */
static bool was_credited_twice(struct model *m, const struct command *c,
                               const struct record *charge)
{
    const struct m_transaction *own = model_payment(m, c, c->original, true);

    if (own == NULL || !slice_equal(c->original, charge->original)) {
        return false;
    }
    const struct record *a = model_evidence(m, own);
    const struct record *b = &m->records[m->notes[charge->seq - 1].deposit_seq - 1];

    return a != b && a->verdict == VERDICT_APPLIED && !own->is_paired &&
           !transaction_of(m, b)->is_paired &&
           (slice_equal(a->principal, c->gateway) || slice_equal(b->principal, c->gateway));
}

struct m_transaction *model_counterpart(struct model *m, const struct command *c)
{
    struct m_transaction *t = slice_equal(c->principal, c->gateway)
                                  ? find_payment(m, c, c->id, true, true)
                                  : model_transaction(m, c->gateway, c->player, c->id);
    const struct record *r = t != NULL && t->seq != 0 ? &m->records[t->seq - 1] : NULL;
    const bool shares_rejection = r != NULL && r->type == COMMAND_DEPOSIT &&
                                  record_is(r, "unpaid") && m->call.type != COMMAND_PAYMENT &&
                                  m->call.type != COMMAND_IMPORT;

    if (model_principal(m, c->gateway)->role != ROLE_GATEWAY || !matches(m, c, r) ||
        !is_players(c, r) || r->type != c->type || t->is_paired ||
        (r->verdict != VERDICT_APPLIED && !shares_rejection)) {
        return NULL;
    }
    return takes_back_deposit(c->type) && was_credited_twice(m, c, r) ? NULL : t;
}

/* The gateway's entry that a platform's deposit meets if that payment was set aside; or NULL. */
static const struct m_transaction *set_aside(struct model *m, const struct command *c)
{
    const struct table_key key = table_key2(c->gateway, c->id);
    const struct unallocated *payment = table_at(&m->unallocated, &key);

    if (c->type != COMMAND_DEPOSIT || slice_equal(c->principal, c->gateway) || payment->seq == 0) {
        return NULL;
    }
    const bool is_assigned = payment->deposit.len > 0 && slice_equal(payment->player, c->player);
    const struct m_transaction *t =
        model_transaction(m, c->gateway, slice_of(""), is_assigned ? payment->deposit : c->id);

    return t->seq != 0 && (is_assigned || payment->player.len == 0) ? t : NULL;
}

struct m_transaction *model_aliased(struct model *m, const struct command *c)
{
    const uint64_t seq = m->level_10 ? *model_alias(m, c, c->id) : 0;

    return seq == 0 ? NULL : transaction_of(m, &m->records[seq - 1]);
}

const struct record *model_platform_report(struct model *m, struct slice gateway, struct slice id,
                                           struct slice player)
{
    const struct record *found = NULL;

    for (size_t i = 0; i < m->principals.n; i++) {
        const struct m_principal *p = m->principals.list[i]->object;
        const struct record *r =
            p->role == ROLE_PLATFORM
                ? model_evidence(
                      m, model_transaction(m, table_part(m->principals.list[i], 0), player, id))
                : NULL;

        if (r == NULL || !slice_equal(r->gateway, gateway) ||
            (player.len > 0 && !slice_equal(r->player, player))) {
            continue;
        }
        if (found != NULL && !slice_equal(found->player, r->player)) {
            return NULL;
        }
        found = found == NULL || r->seq < found->seq ? r : found;
    }
    return found != NULL && found->type == COMMAND_DEPOSIT && found->verdict == VERDICT_APPLIED
               ? found
               : NULL;
}

bool model_pair(struct model *m, const struct command *c, struct outcome *o)
{
    struct m_transaction *first = model_counterpart(m, c);

    if (first == NULL) {
        const struct m_transaction *other = set_aside(m, c);

        if (other != NULL && slice_equal(m->records[other->seq - 1].id, c->id)) {
            model_again(m, other, c, o);
        } else if (other != NULL) {
            o->verdict = VERDICT_IDEMPOTENCY_CONFLICT;
            o->conflicts = CONFLICT_TYPE;
        }
        return other != NULL;
    }
    uint64_t *alias = model_alias(m, c, c->id);
    const uint64_t alias_before = *alias;

    model_touch(m, alias, sizeof *alias);
    *alias = first->seq;
    model_again(m, first, c, o);
    if (o->conflicts != 0) {
        *alias = alias_before;
    } else {
        model_touch(m, first, sizeof *first);
        first->is_paired = m->call.pairs = true;
    }
    return true;
}

void model_pair_rejection(struct model *m, const struct command *c, const struct outcome *o)
{
    const struct record *r = &o->record;

    if (o->has_record && r->type == COMMAND_DEPOSIT && record_is(r, "unpaid") &&
        slice_equal(c->principal, c->gateway) && !slice_equal(r->principal, c->gateway) &&
        !transaction_of(m, r)->is_paired) {
        model_touch(m, model_alias(m, c, c->id), sizeof(uint64_t));
        model_touch(m, transaction_of(m, r), sizeof(struct m_transaction));
        *model_alias(m, c, c->id) = r->seq;
        transaction_of(m, r)->is_paired = m->call.pairs = true;
    }
}

int64_t model_taken_from(struct model *m, uint64_t deposit_seq)
{
    int64_t taken = 0;

    for (uint64_t i = deposit_seq; i < m->seq; i++) {
        const struct record *r = &m->records[i];

        if (m->notes[i].deposit_seq == deposit_seq && r->verdict == VERDICT_APPLIED) {
            taken += r->requested_minor - model_returned(m, r);
        }
    }
    return taken;
}

bool model_has_rebooked(struct model *m, const struct unallocated *payment, struct slice player)
{
    if (m->level_10) {
        const struct record *report =
            model_platform_report(m, payment->gateway, payment->id, player);

        return report != NULL && model_taken_from(m, report->seq) < report->amount_minor;
    }
    const struct command c = {COMMAND_DEPOSIT, .principal = payment->gateway, .player = player,
                              .gateway = payment->gateway};
    const struct m_transaction *t = find_payment(m, &c, payment->id, true, true);
    const struct record *r = t == NULL ? NULL : model_evidence(m, t);

    return m->level_3 && r != NULL && r->type == COMMAND_DEPOSIT &&
           !slice_equal(r->principal, c.gateway) && r->amount_minor == payment->amount_minor &&
           slice_equal(r->currency, payment->currency) &&
           model_taken_from(m, r->seq) < r->amount_minor && precedes_opening(m, r);
}

const struct m_transaction *model_lookup(struct model *m, const struct query *q)
{
    const struct m_transaction *own = model_transaction(m, q->principal, q->player, q->id), *other;
    size_t at = q->id.len;
    struct command c;

    if (own->seq != 0) {
        return own;
    }
    while (at > 0 && q->id.base[at - 1] != ':') {
        at--;
    }
    if (at > 0) {
        struct table_key key = table_key4(q->principal, model_ids_of(m, q->principal, q->player),
                                          (struct slice){q->id.base, at - 1},
                                          (struct slice){q->id.base + at, q->id.len - at});
        const struct m_end *end = table_at(&m->ends, &key);

        if (end->transaction.seq != 0) {
            return &end->transaction;
        }
    }
    if (own->rolled_by != 0) { /* a tombstone hides no derived id */
        return own;
    }
    command_init(&c);
    c.principal = q->principal;
    c.player = q->player;
    other = m->level_2 ? model_payment(m, &c, q->id, false) : NULL;
    return other != NULL ? other : own;
}

int64_t model_returned(const struct model *m, const struct record *charge)
{
    int64_t minor = 0;

    for (uint64_t i = charge->seq; i < m->seq; i++) {
        minor += m->notes[i].subject_seq == charge->seq ? m->records[i].amount_minor : 0;
    }
    return minor;
}

/* Level 10: the gateway has reversed the refund or chargeback that a platform reports. */
static bool is_reversed_by_gateway(struct model *m, const struct command *c)
{
    if (!m->level_10 || !takes_back_deposit(c->type) || slice_equal(c->principal, c->gateway) ||
        model_principal(m, c->gateway)->role != ROLE_GATEWAY) {
        return false;
    }
    const struct m_transaction *t = model_transaction(m, c->gateway, c->player, c->id);
    const struct record *r = model_evidence(m, t);

    return matches(m, c, r) && is_players(c, r) &&
           (t->seq == 0 || r->verdict == VERDICT_ROLLED_BACK);
}

bool model_has_tombstone(struct model *m, const struct deed *d)
{
    return d->own->rolled_by != 0 || is_reversed_by_gateway(m, d->c) ||
           (d->c->gateway.len > 0 && model_payment(m, d->c, d->c->id, false) != NULL);
}

/* Law 3: the gateway has reversed it, as an event of a payment that was unallocated. */
static bool is_overtaken(struct model *m, const struct command *c)
{
    if (!m->level_3 || m->call.type == COMMAND_PAYMENT ||
        !(slice_equal(c->principal, c->gateway) ||
          model_principal(m, c->gateway)->policy.shared_ids)) {
        return false;
    }
    const struct m_transaction *t =
        model_transaction(m, c->gateway, slice_of(""), model_derived_id(m, c->id, "reverse"));

    return t->seq != 0 && m->records[t->seq - 1].type == COMMAND_UNALLOCATED;
}

/* A deposit whose dispute the gateway has decided takes further ones only as DISPUTE:NUMBER,
 * or from level 10 as DISPUTE:second if that gateway is Adyen. */
static bool is_misnamed_appeal(struct model *m, const struct command *c)
{
    if (m->call.type != COMMAND_CHARGEBACK ||
        !*model_has_outcome(m, c->gateway, model_derived_id(m, c->original, "disputed"))) {
        return false;
    }
    if (m->level_10 && slice_is(model_principal(m, c->gateway)->dialect, "adyen")) {
        struct slice dispute = c->id;

        return !foreign_id_strip(&dispute, slice_of("second")) ||
               !*model_has_outcome(m, c->gateway, dispute);
    }
    for (size_t i = 1; i < c->id.len; i++) {
        struct slice rest = {c->id.base + i + 1, c->id.len - i - 1};

        if (c->id.base[i] == ':' && slice_number(rest, &(uint64_t){0}) == 0) {
            return !*model_has_outcome(m, c->gateway, (struct slice){c->id.base, i});
        }
    }
    return true;
}

/* What the deposit's standing refunds, or its chargebacks, have asked for. */
static wide_sum taken_by(struct model *m, enum command_type type, const struct record *deposit)
{
    wide_sum minor = 0;

    for (const struct record *r = newest_of(m, deposit->player); r != deposit;
         r = older_than(m, r)) {
        if (r->type == type && r->verdict == VERDICT_APPLIED &&
            m->notes[r->seq - 1].deposit_seq == deposit->seq) {
            minor += r->requested_minor - model_returned(m, r);
        }
    }
    return minor;
}

enum verdict model_decide_chargeback(struct model *m, struct deed *d)
{
    const struct command *c = d->c;
    const struct m_transaction *t = model_payment(m, c, c->original, true);
    const struct record *deposit = model_evidence(m, t);
    int64_t taken, most;

    if (is_overtaken(m, c)) {
        return VERDICT_ROLLED_BACK;
    }
    if (is_misnamed_appeal(m, c)) {
        return VERDICT_INVALID_STATE;
    }
    if (deposit->type != COMMAND_DEPOSIT || deposit->verdict != VERDICT_APPLIED) {
        return VERDICT_INVALID_DEPOSIT;
    }
    if (!slice_equal(deposit->player, c->player)) {
        return VERDICT_PLAYER_MISMATCH;
    }
    if (!slice_equal(deposit->currency, c->currency)) {
        return VERDICT_CURRENCY_MISMATCH;
    }
    taken = model_taken_from(m, t->seq);
    d->deposit_seq = t->seq;
    model_forfeit_with_deposit(m, d);
    if (!command_has_amount(c)) {
        d->asked = deposit->amount_minor - smaller(taken, deposit->amount_minor);
    }
    /* A payment event reports money that has moved already. */
    most = m->call.type == COMMAND_PAYMENT ? INT64_MAX : deposit->amount_minor;
    if ((c->type == COMMAND_REFUND ? m->level_11 : m->level_10) && command_has_amount(c)) {
        const wide_sum raised =
            most +
            taken_by(m, c->type == COMMAND_REFUND ? COMMAND_CHARGEBACK : COMMAND_REFUND, deposit);

        most = raised < INT64_MAX ? (int64_t)raised : INT64_MAX;
    }
    return d->asked == 0 || d->asked > most - taken ? VERDICT_EXCEEDS_DEPOSIT
                                                    : model_take_or_owe(m, d, d->credit);
}

/* A reversal that overtakes its original bars it, if it says whose payment that will be. */
static void leave_tombstone(struct model *m, const struct command *c, struct outcome *o)
{
    struct record awaited = {.principal = c->principal,
                             .id = c->original,
                             .player = c->player,
                             .currency = c->currency,
                             .gateway = c->gateway};
    struct command full;
    struct deed d;

    if (c->currency.len == 0 || model_principal(m, c->principal)->role != ROLE_GATEWAY ||
        model_evidence(m, transaction_of(m, &awaited)) != NULL) {
        o->verdict = VERDICT_UNKNOWN_TRANSACTION;
        return;
    }
    d = model_follow_up(c, &awaited, model_end(m, &awaited, "reverse"), &full);
    d.debit = (struct account){ACCOUNT_GATEWAY, c->gateway};
    d.credit = player_account(c->player);
    d.marks = transaction_of(m, &awaited);
    o->verdict = model_named(m, &d);
    if (o->verdict == VERDICT_APPLIED) {
        model_write_down(m, &d, VERDICT_TOMBSTONE, o);
    }
}

bool *model_has_outcome(struct model *m, struct slice gateway, struct slice id)
{
    struct table_key key = table_key2(gateway, id);
    bool *has_outcome = table_at(&m->outcomes, &key);

    model_touch(m, has_outcome, sizeof *has_outcome); /* the caller may set it in a preview */
    return has_outcome;
}

void model_reversal(struct model *m, const struct command *c, bool of_dialect, struct outcome *o)
{
    struct m_transaction *t = model_payment(m, c, c->original, true);
    bool is_part = command_has_amount(c);
    struct record original;
    struct command full;
    struct deed d;

    if (t == NULL) {
        leave_tombstone(m, c, o);
        return;
    }
    original = *model_evidence(m, t);
    original.id = is_part ? c->id : c->original;
    d = model_follow_up(c, &original, model_end(m, &original, "reverse"), &full);
    full.original = c->original;
    if (c->player.len > 0 && !slice_equal(c->player, original.player)) {
        o->verdict = VERDICT_UNKNOWN_TRANSACTION;
    } else if (d.own->seq != 0) {
        model_first_answer(m, d.own, c->origin, o);
    } else if (!takes_back_deposit(original.type) || original.verdict != VERDICT_APPLIED ||
               (!of_dialect && *model_has_outcome(m, original.gateway, c->original))) {
        o->verdict = VERDICT_INVALID_STATE;
    } else {
        d.debit = original.credit;
        d.credit = original.debit;
        d.marks = is_part ? NULL : t;
        d.subject_seq = original.seq;
        d.asked = is_part ? c->amount.digits : d.asked - model_returned(m, &original);
        o->verdict = model_move(m, &d, d.debit, d.credit, d.asked);
        if (o->verdict == VERDICT_APPLIED) {
            model_write_down(m, &d, VERDICT_APPLIED, o);
        } else {
            model_decline(m, &d, o->verdict, o);
        }
    }
}
