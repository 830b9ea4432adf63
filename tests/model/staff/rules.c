#include "tests/model/staff/rules.h"

#include <assert.h>
#include <inttypes.h>
#include <stdio.h>
#include <sys/param.h>

#include "tests/model/dialect/rules.h"
#include "tests/model/records.h"

enum { DAY_MS = 86400000, WEEK_MS = 7 * DAY_MS };

static const struct m_key *key_of(struct model *m, struct slice id)
{
    struct table_key name = table_key1(id);

    return table_at(&m->keys, &name);
}

struct m_approval *model_approval(struct model *m, uint64_t number)
{
    struct table_key key = table_key1((struct slice){(const char *)&number, sizeof number});

    return table_at(&m->approvals, &key);
}

static enum approval_status status_now(const struct model *m, const struct m_approval *a)
{
    return a->status == APPROVAL_PENDING && m->clock_ms - a->at_ms >= WEEK_MS ? APPROVAL_EXPIRED
                                                                              : a->status;
}

static bool is_waiting_confirmation(const struct model *m, const struct m_approval *a)
{
    return a->command->type == COMMAND_WITHDRAW_CONFIRM && status_now(m, a) == APPROVAL_PENDING;
}

bool model_confirmation_waits(struct model *m, struct slice player, struct slice id)
{
    for (uint64_t number = 1; number <= m->approvals.n; number++) {
        const struct m_approval *a = model_approval(m, number);

        if (is_waiting_confirmation(m, a) && slice_equal(a->shown.player, player) &&
            slice_equal(a->command->original, id)) {
            return true;
        }
    }
    return false;
}

void model_keep_waiting_holds(struct model *m)
{
    for (uint64_t number = 1; number <= m->approvals.n; number++) {
        const struct m_approval *a = model_approval(m, number);

        if (is_waiting_confirmation(m, a)) {
            model_keep_hold(m, a->command, VERDICT_PENDING);
        }
    }
}

static bool ends_assignment(const struct model *m, const struct record *r)
{
    return r->type == COMMAND_UNALLOCATED && r->seq > 1 &&
           m->records[r->seq - 2].type == COMMAND_DEPOSIT &&
           m->records[r->seq - 2].verdict == VERDICT_APPLIED &&
           m->notes[r->seq - 1].call_seq == m->notes[r->seq - 2].call_seq;
}

static bool assigns_a_part(const struct model *m, const struct record *r)
{
    for (size_t i = 0; ends_assignment(m, r) && i < m->unallocated.n; i++) {
        const struct unallocated *payment = m->unallocated.list[i]->object;

        if (slice_equal(payment->gateway, r->gateway) && slice_equal(payment->id, r->original)) {
            return r->requested_minor < payment->amount_minor;
        }
    }
    return false;
}

/* An assignment's second record only moves the same money out of the house's account. A
 * confirmation pays or releases the whole withdrawal. Free spins count with their cap, and a
 * withdrawal, refund or chargeback with what it forfeits. */
static int64_t value_of(const struct model *m, const struct record *r)
{
    const struct record *whole = r;
    uint64_t row_seq;

    /* A settle's void and the release of its win count as the larger of the two. */
    if (record_is(r, CATEGORY_MISSING_WIN)) {
        return MAX(r->requested_minor - value_of(m, r - 1), 0);
    }
    while (r->type == COMMAND_WITHDRAW_CONFIRM &&
           !(whole->type == COMMAND_WITHDRAW && slice_equal(whole->id, r->original) &&
             slice_equal(whole->principal, r->principal))) {
        whole = &m->records[whole->previous - 1];
    }
    if (r->verdict != VERDICT_APPLIED || ends_assignment(m, r) ||
        (r->type == COMMAND_BONUS_END && r->bonus.state == BONUS_EXPIRED)) {
        return 0;
    }
    if (r->type == COMMAND_CORRECTION && slice_number(r->original, &row_seq) == 0) {
        return MAX(r->requested_minor, m->records[row_seq - 1].requested_minor);
    }
    if (r->type == COMMAND_BONUS_GRANT && r->terms.spins_provider.len > 0) {
        return MAX(r->requested_minor, r->terms.max_conversion.digits);
    }
    if (r->type == COMMAND_ROLLBACK && r->credit.kind == ACCOUNT_PLAYER) {
        return r->requested_minor + MAX(r->bonus.won_minor, -r->bonus.won_minor);
    }
    return whole->requested_minor +
           (r->type == COMMAND_WITHDRAW || takes_back_deposit(r->type) ? r->bonus.amount_minor : 0);
}

static bool has_accounts(const struct m_effect *e, struct account debit, struct account credit)
{
    return e->debit.kind == debit.kind && slice_equal(e->debit.name, debit.name) &&
           e->credit.kind == credit.kind && slice_equal(e->credit.name, credit.name);
}

static void add_accounts(struct m_effect *e, const struct record *r)
{
    e->has_mixed_accounts |= e->n > 0 && !has_accounts(e, r->debit, r->credit);
    e->debit = r->debit;
    e->credit = r->credit;
}

static void add_record(const struct model *m, struct m_effect *e, const struct record *r)
{
    unsigned i = 0;

    e->player = e->player.len > 0 ? e->player : r->player;
    e->unbounded |= r->verdict == VERDICT_TOMBSTONE || assigns_a_part(m, r);
    if (m->level_5 && r->bonus.id.len > 0 &&
        (r->type == COMMAND_WITHDRAW || takes_back_deposit(r->type))) {
        e->forfeits = r->bonus.id;
        e->forfeited_minor = r->bonus.amount_minor;
    }
    if (value_of(m, r) != 0 || record_is(r, CATEGORY_MISSING_WIN)) {
        add_accounts(e, r);
    }
    if (value_of(m, r) == 0) {
        return;
    }
    while (i < e->n && !slice_equal(e->moved[i].currency, r->currency)) {
        i++;
    }
    assert(i < sizeof e->moved / sizeof *e->moved);
    e->n += i == e->n;
    e->moved[i] = (struct m_moved){r->currency, r->scale, e->moved[i].minor + value_of(m, r)};
}

struct m_effect model_effect(m_rule *rule, struct model *m, const struct command *c)
{
    struct m_effect e = {.player = c->player};
    struct grant *grant = c->type == COMMAND_GRANT ? model_grant(m, c->principal, c->id) : NULL;
    bool new_grant = grant != NULL && grant->player.len == 0;
    const struct m_context call = m->call;
    struct m_mark mark = model_try(m);
    struct m_outcome out = {.outcome.at_ms = m->clock_ms};

    /* Nothing else tries these commands, so their rules do not prepare an undo. */
    if (grant != NULL) {
        model_touch(m, grant, sizeof *grant);
    }
    for (size_t i = 0; c->type == COMMAND_PAYMENT && i < m->unallocated.n; i++) {
        model_touch(m, m->unallocated.list[i]->object, sizeof(struct unallocated));
    }
    rule(m, c, &out);
    e.verdict = out.outcome.verdict;
    e.unbounded = new_grant && e.verdict == VERDICT_APPLIED;
    for (uint64_t seq = mark.seq; seq < m->seq; seq++) {
        add_record(m, &e, &m->records[seq]);
    }
    e.is_settled = e.verdict == VERDICT_IDEMPOTENCY_CONFLICT ||
                   (m->seq == mark.seq && !e.unbounded &&
                    (verdict_is_success(e.verdict) || m->call.repeats_rejection));
    model_undo(m, mark);
    m->call = call;
    return e;
}

static bool fits(struct model *m, const struct m_key *key, const struct m_effect *e)
{
    for (unsigned i = 0; i < e->n; i++) {
        wide_sum total = e->moved[i].minor;
        int64_t allowed = 0;

        for (uint64_t seq = m->seq;
             seq > 0 && m->records[seq - 1].at_ms / DAY_MS == m->clock_ms / DAY_MS; seq--) {
            const struct record *r = &m->records[seq - 1];

            if (slice_equal(m->notes[seq - 1].charged_to, key->principal) &&
                slice_equal(r->currency, e->moved[i].currency)) {
                total += value_of(m, r);
            }
        }
        decimal_to_minor(rights_allowance(&key->rights, e->moved[i].currency), e->moved[i].scale,
                         &allowed);
        if (total > allowed) {
            return false;
        }
    }
    return !e->unbounded;
}

static bool chooses_id(const struct command *c)
{
    return c->id.len > 0 && c->type != COMMAND_PAYMENT;
}

static struct slice id_owner(const struct command *c)
{
    return c->type == COMMAND_SETTLE        ? c->provider
           : c->staff && c->gateway.len > 0 ? c->gateway
                                            : c->principal;
}

static bool same_name(struct model *m, const struct command *a, const struct command *b)
{
    struct slice owner = id_owner(a);

    if (chooses_id(a) != chooses_id(b) || !slice_equal(a->id, b->id) ||
        !slice_equal(owner, id_owner(b))) {
        return false;
    }
    if (chooses_id(a) || a->type == COMMAND_PAYMENT) {
        return slice_equal(model_ids_of(m, owner, a->player), model_ids_of(m, owner, b->player)) &&
               (chooses_id(a) ||
                (slice_equal(a->payload, b->payload) && slice_equal(a->original, b->original) &&
                 slice_equal(a->gateway, b->gateway)));
    }
    return a->type == b->type && slice_equal(a->original, b->original) &&
           slice_equal(a->provider, b->provider) && slice_equal(a->gateway, b->gateway) &&
           slice_equal(a->player, b->player) && slice_equal(a->round, b->round) &&
           slice_equal(a->payload, b->payload);
}

static bool same_decimal(struct decimal a, struct decimal b)
{
    wide_sum x = a.digits, y = b.digits;

    for (unsigned i = 0; i < SCALE_MAX; i++) {
        x *= i < b.after_point ? 10 : 1;
        y *= i < a.after_point ? 10 : 1;
    }
    return x == y;
}

static bool same_terms(const struct command *a, const struct command *b)
{
    struct bonus_terms x, y;

    return a->type != COMMAND_BONUS_GRANT || b->type != COMMAND_BONUS_GRANT ||
           (bonus_terms_decode(a->payload, &x) == 0 && bonus_terms_decode(b->payload, &y) == 0 &&
            bonus_terms_equal(&x, &y));
}

static unsigned conflicts(const struct command *a, const struct command *b)
{
    const struct {
        bool same;
        enum conflict_field field;
    } checks[] = {
        {a->type == b->type, CONFLICT_TYPE},
        {slice_equal(a->player, b->player), CONFLICT_PLAYER},
        {slice_equal(a->currency, b->currency), CONFLICT_CURRENCY},
        {same_decimal(a->amount, b->amount) && a->negative == b->negative, CONFLICT_AMOUNT},
        {slice_equal(a->round, b->round) && slice_equal(a->provider, b->provider), CONFLICT_ROUND},
        {slice_equal(a->game, b->game), CONFLICT_GAME},
        {slice_equal(a->bet, b->bet), CONFLICT_BET},
        {slice_equal(a->original, b->original), CONFLICT_ORIGINAL},
        {slice_equal(a->gateway, b->gateway), CONFLICT_GATEWAY},
        {slice_equal(a->category, b->category) && a->missing_win == b->missing_win &&
             a->another_win == b->another_win && a->without_stake == b->without_stake,
         CONFLICT_CATEGORY},
        {a->expires_s == b->expires_s && a->no_expiry == b->no_expiry, CONFLICT_EXPIRES_S},
        {same_terms(a, b), CONFLICT_TERMS},
    };
    unsigned bits = 0;

    for (size_t i = 0; i < sizeof checks / sizeof *checks; i++) {
        bits |= checks[i].same ? 0 : checks[i].field;
    }
    return bits;
}

static bool is_answered(struct model *m, const struct command *c, const struct m_effect *e,
                        struct outcome *o)
{
    struct m_approval *a = NULL;

    for (uint64_t number = m->approvals.n; number > 0 && a == NULL; number--) {
        a = model_approval(m, number);
        a = slice_equal(a->requester, key_of(m, c->key)->principal) && same_name(m, c, a->command)
                ? a
                : NULL;
    }
    if (a == NULL || a->status == APPROVAL_APPROVED || a->status == APPROVAL_SUPERSEDED) {
        return false;
    }
    enum approval_status status = status_now(m, a);
    bool may_rephrase = !chooses_id(c) || c->gateway.len > 0;

    if (e->is_settled && status == APPROVAL_PENDING && conflicts(c, a->command) == 0) {
        a->status = APPROVAL_SUPERSEDED;
    }
    if (e->is_settled || (a->verdict == VERDICT_STALE && c->if_seq > a->if_seq) ||
        (status != APPROVAL_PENDING && may_rephrase &&
         (!slice_equal(c->reason, a->command->reason) || c->not_paid != a->command->not_paid ||
          c->check_debt != a->command->check_debt || conflicts(c, a->command) != 0))) {
        return false;
    }
    o->conflicts = conflicts(c, a->command);
    o->payload = slice_of(o->conflicts == 0 ? a->id : "");
    o->verdict = o->conflicts != 0             ? VERDICT_IDEMPOTENCY_CONFLICT
                 : status == APPROVAL_PENDING  ? VERDICT_PENDING
                 : status == APPROVAL_REJECTED ? VERDICT_APPROVAL_REJECTED
                 : status == APPROVAL_EXPIRED  ? VERDICT_APPROVAL_EXPIRED
                                               : a->verdict;
    return true;
}

static void copy_operation(struct command *to, const struct command *from, uint64_t if_seq)
{
    memcpy(to, from, offsetof(struct command, currencies));
    to->if_seq = if_seq;
}

/* The newest seq with which the command is not stale. */
static uint64_t seen_seq(m_rule *rule, struct model *m, const struct command *c,
                         struct slice player)
{
    struct command guarded;

    if (c->type == COMMAND_WITHDRAW_CANCEL) {
        return model_named_hold(m, c)->n_tries;
    }
    if (c->if_seq != 0 ||
        (c->type != COMMAND_VOID && !c->missing_win && c->type != COMMAND_ROUND_VOID &&
         c->type != COMMAND_SETTLE && c->type != COMMAND_SETTLE_FINAL)) {
        return c->if_seq;
    }
    for (uint64_t seq = model_player(m, player)->last_seq; seq > 0;
         seq = m->records[seq - 1].previous) {
        copy_operation(&guarded, c, seq);
        if (model_effect(rule, m, &guarded).verdict != VERDICT_STALE) {
            return seq;
        }
    }
    return 0;
}

static void wait_for_approval(m_rule *rule, struct model *m, const struct command *c,
                              const struct m_effect *e, struct outcome *o)
{
    struct slice requester = key_of(m, c->key)->principal;
    unsigned own = 0;

    for (uint64_t number = 1; number <= m->approvals.n; number++) {
        const struct m_approval *a = model_approval(m, number);

        own += status_now(m, a) == APPROVAL_PENDING && slice_equal(a->requester, requester);
    }
    if (c->type == COMMAND_WITHDRAW_CONFIRM) {
        model_keep_hold(
            m, c, own == PENDING_PER_PRINCIPAL_MAX ? VERDICT_TOO_MANY_APPROVALS : VERDICT_PENDING);
    }
    if (c->type == COMMAND_OPENING_BALANCE || own == PENDING_PER_PRINCIPAL_MAX) {
        o->verdict = c->type == COMMAND_OPENING_BALANCE ? VERDICT_ALLOWANCE_EXCEEDED
                                                        : VERDICT_TOO_MANY_APPROVALS;
        return;
    }
    if (m->call.previews) {
        o->verdict = VERDICT_PENDING;
        return;
    }
    uint64_t number = m->approvals.n + 1;
    struct m_approval *a = model_approval(m, number);

    *a = (struct m_approval){c, seen_seq(rule, m, c, e->player), requester, .at_ms = m->clock_ms,
                             .shown = *e};
    model_revise(m, e->player);
    o->verdict = VERDICT_PENDING;
    o->payload = approval_id_make(SHARD_HOME, number, c->origin, a->id);
}

void model_within_allowance(m_rule *rule, struct model *m, const struct command *c,
                            struct m_outcome *out)
{
    const struct m_key *key = c->key.len > 0 ? key_of(m, c->key) : NULL;

    if (key == NULL || !key->rights.limited || c->disabled || c->type == COMMAND_ROUND_CLOSE) {
        rule(m, c, out);
        return;
    }
    if (c->type == COMMAND_IMPORT) { /* a void would turn the row into money */
        out->outcome.verdict = VERDICT_ALLOWANCE_EXCEEDED;
        return;
    }
    struct m_effect e = model_effect(rule, m, c);

    if (e.verdict == VERDICT_UNCLAIMED) { /* it gets its claim only when it is booked */
        struct command claimed;

        copy_operation(&claimed, c, c->if_seq);
        claimed.claim_epoch = m->epoch;
        e = model_effect(rule, m, &claimed);
    }
    if (is_answered(m, c, &e, &out->outcome)) {
        return;
    }
    if (key->disabled && !e.is_settled) {
        out->outcome.verdict = VERDICT_KEY_DISABLED;
    } else if (fits(m, key, &e)) {
        rule(m, c, out);
        for (uint64_t seq = m->call.seq_before; seq < m->seq; seq++) {
            m->notes[seq].charged_to = key->principal;
        }
    } else {
        wait_for_approval(rule, m, c, &e, &out->outcome);
    }
}

static bool same_amounts(const struct m_effect *a, const struct m_effect *b)
{
    bool same = a->n == b->n && a->unbounded == b->unbounded && slice_equal(a->player, b->player);
    /* `b` was shown. The funds of its bonus do not matter. */
    bool is_one_bonus =
        b->forfeits.len > 0 && (a->forfeits.len == 0 || slice_equal(a->forfeits, b->forfeits));
    int64_t played = is_one_bonus ? a->forfeited_minor - b->forfeited_minor : 0;

    for (unsigned i = 0; same && i < a->n; i++) {
        same = slice_equal(a->moved[i].currency, b->moved[i].currency) &&
               a->moved[i].minor - played == b->moved[i].minor;
    }
    return same && a->has_mixed_accounts == b->has_mixed_accounts &&
           (a->has_mixed_accounts || has_accounts(a, b->debit, b->credit));
}

static enum verdict approve(m_rule *rule, struct model *m, const struct m_approval *a,
                            const struct command *c)
{
    struct m_outcome out = {.outcome.at_ms = m->clock_ms};
    struct command operation;

    if (key_of(m, a->command->key)->disabled) {
        return VERDICT_REQUESTER_DISABLED;
    }
    copy_operation(&operation, a->command, a->if_seq);
    operation.if_revision = 0;
    operation.claim_epoch = MAX(operation.claim_epoch, c->claim_epoch);
    m->call.type = operation.type;
    m->call.is_approved = true;
    const struct m_effect e = model_effect(rule, m, &operation);
    bool is_as_shown =
        same_amounts(&e, &a->shown) || (m->level_5 && operation.type == COMMAND_BONUS_END);

    if (e.is_settled || (verdict_is_success(e.verdict) && !is_as_shown)) {
        return e.is_settled ? VERDICT_APPROVAL_CLOSED : VERDICT_APPROVAL_STALE;
    }
    m->call.approver = c->by[0].principal;
    m->call.approval = slice_of(a->id);
    rule(m, &operation, &out);
    return verdict_is_success(out.outcome.verdict) ? VERDICT_APPLIED : out.outcome.verdict;
}

static void say(struct model *m, const char *before, struct slice text)
{
    if (text.len > 0) {
        bytes_append(&m->detail, before, strlen(before));
        bytes_append(&m->detail, text.base, text.len);
    }
}

static void describe(struct model *m, const struct m_approval *a, struct slice reason)
{
    const struct command *c = a->command;
    char amount[AMOUNT_TEXT_MAX];

    say(m, "requested_by=", a->requester);
    say(m, " operation=", slice_of(operation_name(c)));
    say(m, " id=", c->id.len > 0 ? c->id : c->original);
    say(m, " player=", a->shown.player);
    for (unsigned i = 0; i < a->shown.n; i++) {
        money_format(a->shown.moved[i].minor, a->shown.moved[i].scale, amount);
        say(m, " amount=", a->shown.moved[i].currency);
        say(m, ":", slice_of(amount));
    }
    say(m, " reason=", reason);
}

static enum verdict decide(m_rule *rule, struct model *m, const struct command *c,
                           struct m_approval *a)
{
    const struct m_key *key = key_of(m, c->by[0].key);
    bool rejects = c->type == COMMAND_REJECT;

    if (key->role != ROLE_PLATFORM ||
        (slice_equal(key->principal, a->requester) && !(rejects && m->level_10))) {
        return key->role != ROLE_PLATFORM ? VERDICT_NOT_APPROVER : VERDICT_OWN_REQUEST;
    }
    if (status_now(m, a) == APPROVAL_EXPIRED) {
        return VERDICT_APPROVAL_EXPIRED;
    }
    if (a->status != APPROVAL_PENDING) {
        return slice_equal(a->decider, c->by[0].principal) &&
                       rejects == (a->status == APPROVAL_REJECTED)
                   ? a->verdict
                   : VERDICT_APPROVAL_CLOSED;
    }
    enum verdict verdict = rejects ? VERDICT_APPLIED : approve(rule, m, a, c);
    bool confirms = m->level_5 && a->command->type == COMMAND_WITHDRAW_CONFIRM;

    if (confirms && (verdict == VERDICT_PLAYER_FROZEN || verdict == VERDICT_WITHDRAWALS_LOCKED ||
                     verdict == VERDICT_PLAYER_IN_DEBT || verdict == VERDICT_PAYOUTS_STOPPED)) {
        return verdict;
    }
    if (verdict_status(verdict) < 500) {
        a->verdict = verdict;
        a->decider = c->by[0].principal;
        a->status = rejects                              ? APPROVAL_REJECTED
                    : verdict == VERDICT_APPLIED         ? APPROVAL_APPROVED
                    : verdict == VERDICT_APPROVAL_CLOSED ? APPROVAL_SUPERSEDED
                                                         : APPROVAL_FAILED;
    }
    if (confirms && a->status != APPROVAL_PENDING) {
        model_keep_hold(m, a->command, rejects ? VERDICT_APPROVAL_REJECTED : verdict);
    }
    return verdict;
}

void model_decide_approval(m_rule *rule, struct model *m, const struct command *c,
                           struct outcome *o)
{
    o->verdict = VERDICT_UNKNOWN_APPROVAL;
    for (uint64_t number = 1; number <= m->approvals.n; number++) {
        struct m_approval *a = model_approval(m, number);

        if (slice_is(c->name, a->id)) {
            o->verdict = decide(rule, m, c, a);
            describe(m, a, c->reason);
        }
    }
}
