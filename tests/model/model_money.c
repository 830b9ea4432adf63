/* A money command from beginning to end: the same id again, names that nobody knows, the verdict,
 * and writing it down. */
#include "tests/model/bonus/rules.h"
#include "tests/model/reopening/rules.h"
#include "tests/model/money/rules.h"
#include "tests/model/payment/rules.h"
#include "tests/model/settle/rules.h"
#include "tests/model/protection/rules.h"
#include "tests/model/staff/rules.h"
#include "tests/model/voids/rules.h"

/* --- the same id again --- */

static bool has_amount(enum command_type type)
{
    return type != COMMAND_ROLLBACK && type != COMMAND_REVERSAL && !ends_round(type);
}

static bool states_amount(const struct command *c)
{
    return takes_back_deposit(c->type) ? command_has_amount(c) : has_amount(c->type);
}

static uint64_t hold_end_ms(const struct command *c, uint64_t from_ms)
{
    uint64_t expires_s = c->expires_s == 0 ? HOLD_EXPIRES_S_DEFAULT : c->expires_s;

    return c->no_expiry ? UINT64_MAX : from_ms + 1000 * expires_s;
}

static bool amount_differs(const struct command *c, const struct record *r)
{
    int64_t minor;

    if (!states_amount(c) || !has_amount(r->type)) {
        return false;
    }
    if ((c->type == COMMAND_ADJUST || c->type == COMMAND_CORRECTION ||
         c->type == COMMAND_OPENING_BALANCE) &&
        r->type == c->type && c->negative != (r->debit.kind == ACCOUNT_PLAYER)) {
        return true;
    }
    return decimal_to_minor(c->amount, r->scale, &minor) != 0 || minor != r->requested_minor;
}

static unsigned differences(const struct model *m, const struct command *c, const struct record *r)
{
    bool inherits = m->notes[r->seq - 1].inherited && r->type == COMMAND_ROLLBACK;
    bool has_bets_round = m->notes[r->seq - 1].inherited && c->round.len == 0;
    unsigned bits = 0;

    bits |= c->type == r->type ? 0 : CONFLICT_TYPE;
    bits |= slice_equal(c->player, r->player) ? 0 : CONFLICT_PLAYER;
    bits |= ends_round(c->type) || slice_equal(c->currency, r->currency) ? 0 : CONFLICT_CURRENCY;
    bits |= amount_differs(c, r) ? CONFLICT_AMOUNT : 0;
    bits |= inherits || has_bets_round || slice_equal(c->round, r->round) ? 0 : CONFLICT_ROUND;
    bits |= inherits || slice_equal(c->game, r->game) ? 0 : CONFLICT_GAME;
    bits |= slice_equal(c->session, r->session) ? 0 : CONFLICT_SESSION;
    bits |= slice_equal(c->bet, r->bet) ? 0 : CONFLICT_BET;
    bits |= slice_equal(c->original, r->original) ? 0 : CONFLICT_ORIGINAL;
    bits |= slice_equal(c->gateway, r->gateway) ? 0 : CONFLICT_GATEWAY;
    bits |= c->win_kind == r->win_kind ? 0 : CONFLICT_KIND;
    bits |= r->type == COMMAND_ROLLBACK || r->type == COMMAND_WIN || record_is(r, "after_void") ||
                    record_is(r, "unpaid") || slice_equal(c->category, r->category)
                ? 0
                : CONFLICT_CATEGORY;
    if (r->imported &&
        m->call.type != COMMAND_IMPORT) { /* the other wallet may not have kept these */
        bits &= ~(unsigned)(CONFLICT_ROUND | CONFLICT_GAME | CONFLICT_SESSION | CONFLICT_BET |
                            CONFLICT_KIND |
                            (r->type == COMMAND_BET && r->win_kind == WIN_FREESPIN ? CONFLICT_AMOUNT
                                                                                   : 0));
    }
    if (c->provider.len > 0 && !slice_equal(c->provider, record_provider(r))) {
        bits |= CONFLICT_ROUND;
    }
    return bits;
}

void model_first_answer(struct model *m, const struct m_transaction *t, uint64_t origin,
                        struct outcome *o)
{
    const struct record *r = &m->records[t->seq - 1];

    o->verdict = r->verdict;
    m->call.repeats_rejection |= !verdict_is_success(r->verdict) && r->seq <= m->call.seq_before;
    o->replayed = t->origin != origin;
    o->has_record = true;
    o->record = *r;
    o->balance_now_minor = model_balance(m, r->player, r->currency);
    if (m->level_2) {
        const struct m_note *note = &m->notes[t->seq - 1];

        o->has_funds = true;
        o->funds = (struct funds){note->available_minor, model_available(m, r->player, r->currency),
                                  model_debt(m, r->player, r->currency), .bonus = {0}};
        o->funds.first_bonus = note->bonus_balance;
        o->funds.bonus = model_bonus_balance(m, r->player, r->currency);
        o->limit = note->limit;
    }
    if (model_hides_funds(m, r, o->replayed)) {
        o->has_funds = false;
        m->call.hides_funds = true;
    }
    if (m->level_2 && t->seq <= m->level_1_seq) { /* level 1 kept neither */
        o->funds.first_available_minor = r->balance_minor;
        o->limit = (struct reached_limit){0};
    }
}

void model_again(struct model *m, const struct m_transaction *t, const struct command *c,
                 struct outcome *o)
{
    const struct record *r = &m->records[t->seq - 1];

    o->conflicts = t->items > 0 ? CONFLICT_TYPE : differences(m, c, r);
    if (c->type == COMMAND_WITHDRAW && r->type == COMMAND_WITHDRAW &&
        r->verdict == VERDICT_APPLIED && !(m->level_10 && *model_alias(m, c, r->id) != 0) &&
        (slice_equal(c->principal, r->principal) || !precedes_opening(m, r))) {
        const struct m_hold *h = model_hold(m, r->principal, r->player, r->id);
        bool by_rule_set = c->expires_s == 0 && h->expires_at_ms == UINT64_MAX &&
                           model_player(m, r->player)->had_rule_set;

        if (h->expires_at_ms != hold_end_ms(c, r->at_ms) && !by_rule_set && !h->kept) {
            o->conflicts |= CONFLICT_EXPIRES_S;
        }
    }
    if (o->conflicts != 0) {
        o->verdict = VERDICT_IDEMPOTENCY_CONFLICT;
    } else {
        model_first_answer(m, t, c->origin, o);
    }
}

/* --- what is not recorded: a name that nobody knows --- */

static enum verdict principal_known(struct model *m, const struct command *c)
{
    enum role role = model_principal(m, c->principal)->role;

    if (c->provider.len > 0 || c->type == COMMAND_CORRECTION ||
        c->type == COMMAND_OPENING_BALANCE) {
        return model_staff_known(m, c) ? VERDICT_APPLIED : VERDICT_UNKNOWN_PROVIDER;
    }
    if (c->gateway.len == 0) {
        return role == ROLE_PROVIDER ? VERDICT_APPLIED : VERDICT_UNKNOWN_PROVIDER;
    }
    return (role == ROLE_PLATFORM || role == ROLE_GATEWAY) &&
                   model_principal(m, c->gateway)->role == ROLE_GATEWAY
               ? VERDICT_APPLIED
               : VERDICT_UNKNOWN_GATEWAY;
}

static enum verdict amount_fits(struct model *m, struct deed *d)
{
    const struct command *c = d->c;
    const struct m_currency *currency = model_currency(m, c->currency);

    if (!currency->exists) {
        return VERDICT_UNKNOWN_CURRENCY;
    }
    d->currency = c->currency;
    d->scale = currency->scale;
    if (states_amount(c) && (decimal_to_minor(c->amount, d->scale, &d->asked) != 0 ||
                             (d->asked == 0 && c->type != COMMAND_WIN &&
                              c->win_kind != WIN_FREESPIN && m->call.type != COMMAND_PLAY))) {
        return VERDICT_BAD_AMOUNT;
    }
    return VERDICT_APPLIED;
}

enum verdict model_named(struct model *m, struct deed *d)
{
    const struct command *c = d->c;
    enum verdict verdict = ends_round(c->type) ? VERDICT_APPLIED : amount_fits(m, d);

    verdict = verdict == VERDICT_APPLIED ? principal_known(m, c) : verdict;
    if (verdict != VERDICT_APPLIED) {
        return verdict;
    }
    if (c->type == COMMAND_ADJUST && model_principal(m, c->principal)->policy.deny_adjust) {
        return VERDICT_ADJUST_FORBIDDEN;
    }
    if (!model_player(m, c->player)->exists) {
        return VERDICT_UNKNOWN_PLAYER;
    }
    if (c->type == COMMAND_BET && c->session.len > 0) {
        const struct m_session *s = model_session(m, c->session);

        if (s->exists ? !slice_equal(s->info.player, c->player) ||
                            !slice_equal(s->info.provider, c->principal)
                      : !is_resending(m)) {
            return VERDICT_UNKNOWN_SESSION;
        }
    }
    if (c->type == COMMAND_WIN && d->asked > 0 && model_overtakes_spins(m, c)) {
        return VERDICT_UNKNOWN_BONUS;
    }
    if (takes_back_deposit(c->type) && model_payment(m, c, c->original, true) == NULL) {
        return VERDICT_UNKNOWN_TRANSACTION;
    }
    if (c->type == COMMAND_CORRECTION && c->original.len > 0) {
        return model_check_resolves(m, c);
    }
    if (c->type == COMMAND_OPENING_BALANCE &&
        model_account(m, player_account(c->player), c->currency)->has_opening_balance) {
        return VERDICT_ALREADY_EXISTS;
    }
    if (ends_round(c->type)) {
        const struct m_round *r = model_round(m, provider_of(c), c->player, c->round);

        if (!r->exists) {
            return VERDICT_UNKNOWN_ROUND;
        }
        d->currency = r->currency;
        d->scale = model_currency(m, r->currency)->scale;
        return model_guard(m, c, c->player, c->round);
    }
    return VERDICT_APPLIED;
}

/* --- writing it down --- */

static void move_money(struct model *m, const struct deed *d, struct record *r)
{
    int i;

    for (i = r->n_postings; i < d->n_moves; i++) {
        const struct move *v = &d->moves[i];
        struct m_account *from = model_account(m, v->debit, d->currency);
        struct m_account *to = model_account(m, v->credit, d->currency);

        model_touch(m, from, sizeof *from);
        model_touch(m, to, sizeof *to);
        from->minor -= v->amount;
        to->minor += v->amount;
        from->used = to->used = true;
        r->postings[r->n_postings++] =
            (struct posting){v->debit, v->credit, v->amount, from->minor, to->minor};
        if (v->debit.kind == ACCOUNT_BONUS || v->credit.kind == ACCOUNT_BONUS) {
            continue;
        }
        if (d->settle_seq != 0 && v->debit.kind == d->credit.kind &&
            v->credit.kind == (m->call.adopts ? ACCOUNT_HOUSE : d->debit.kind)) {
            continue; /* the provisional win */
        }
        if ((v->debit.kind == ACCOUNT_PLAYER && v->credit.kind != ACCOUNT_DEBT) ||
            (v->credit.kind == ACCOUNT_PLAYER && v->debit.kind != ACCOUNT_DEBT) ||
            r->type == COMMAND_UNALLOCATED) {
            r->amount_minor = v->amount;
        }
    }
}

void model_close_round(struct model *m, struct m_round *round)
{
    if (!round->closed) {
        model_touch(m, round, sizeof *round);
        round->closed = true;
        round->closed_by = m->seq;
    }
}

/* A round is opened by the first bet or win in it, counts its bets, and is closed. */
static void follow_round(struct model *m, const struct deed *d)
{
    const struct command *c = d->c;
    struct slice name = c->round;
    struct m_round *round;

    if (c->type == COMMAND_ROLLBACK) {
        if (d->subject_seq == 0 || m->records[d->subject_seq - 1].type != COMMAND_BET) {
            return;
        }
        name = m->records[d->subject_seq - 1].round;
    }
    if (name.len == 0 || c->type == COMMAND_ADJUST) {
        return;
    }
    round = model_round(m, provider_of(c), c->player, name);
    model_touch(m, round, sizeof *round);
    if (!round->exists) {
        round->exists = true;
        round->currency = c->currency;
        round->opened_at_ms = m->clock_ms;
        round->leg_since = m->level_3 ? m->seq + 1 : 0;
    }
    if (c->type == COMMAND_BET) {
        model_join_leg(m, round, c);
    } else if (d->reinstates) {
        model_rejoin_leg(m, round, &m->records[d->subject_seq - 1]);
    }
    if (m->level == FEATURE_LEVEL_10 && c->type == COMMAND_ROLLBACK && !d->reinstates) {
        round->has_old_void |= d->actor.len > 0 && !d->imported && d->asked > 0 &&
                               round->leg_since != 0 && d->subject_seq >= round->leg_since;
    }
    round->bets += c->type == COMMAND_BET || d->reinstates ? 1 : 0;
    round->bets -= c->type == COMMAND_ROLLBACK && !d->reinstates ? 1 : 0;
    if (c->type == COMMAND_ROUND_VOID ? !round->voided : ends_round(c->type) && !round->closed) {
        round->closed_by = m->seq + 1;
    }
    round->closed = round->closed || ends_round(c->type);
    round->voided = round->voided || c->type == COMMAND_ROUND_VOID;
}

static void hold(struct model *m, const struct deed *d)
{
    const struct command *c = d->c;
    struct m_hold *h = model_hold(m, c->principal, c->player, c->id);

    model_touch(m, h, sizeof *h);
    *h = (struct m_hold){
        .exists = true,
        .player = c->player,
        .currency = c->currency,
        .gateway = c->gateway,
        .minor = d->asked,
        .expires_at_ms =
            c->expires_s == 0 && model_terms(m, model_player(m, c->player)).withdrawals_no_expiry
                ? UINT64_MAX
                : hold_end_ms(c, m->clock_ms),
    };
}

static wide_sum unheld(struct model *m, const struct deed *d)
{
    const struct m_account *account = model_account(m, player_account(d->c->player), d->currency);

    return account->minor - account->review_minor - model_debt(m, d->c->player, d->currency);
}

static void note_effects(struct model *m, const struct deed *d, wide_sum unheld_before)
{
    struct m_note *note = &m->notes[m->seq - 1];

    note->bonus = d->bonus;
    note->bonus_paid_minor = d->bonus_paid_minor;
    note->basis = d->basis;
    note->settle_seq = d->settle_seq;
    note->withheld = d->withheld;
    note->unmatched = d->unmatched;
    note->prepaid_minor = d->prepaid_minor;
    note->taken_minor = d->taken_minor;
    note->deferred_minor = d->deferred_minor;
    note->only_for_minor = d->only_for_minor;
    note->is_sole_play = d->is_sole_play;
    note->lost_minor = (int64_t)(unheld_before - unheld(m, d));
}

/* Reports list a win, a deposit or a gateway's refund that is rejected for good. A play, staff,
 * and a refund of a dialect or under shared ids leave the id free. */
static bool is_unpaid(struct model *m, const struct deed *d, enum verdict verdict)
{
    const struct command *c = d->c;
    const bool is_reported =
        c->type == COMMAND_DEPOSIT ||
        (c->type == COMMAND_REFUND && slice_equal(c->principal, c->gateway) &&
         m->call.type != COMMAND_PAYMENT && !model_principal(m, c->gateway)->policy.shared_ids);

    return (is_reported ? m->level_11 && !m->call.staff
                        : m->level_10 && c->type == COMMAND_WIN && d->asked > 0) &&
           verdict != VERDICT_APPLIED && verdict != VERDICT_ROLLED_BACK &&
           m->call.type != COMMAND_PLAY;
}

static void note_stake(struct model *m, const struct deed *d, bool rejects_paid_bet)
{
    const struct record *r = &m->records[m->seq - 1];
    struct m_note *note = &m->notes[m->seq - 1];

    note->cause = m->level_10 && r->held ? d->cause : HOLD_CAUSE_NONE;
    note->is_for_round = m->level_10 && (m->call.flags & PLAY_SETTLES_ROUND);
    note->follows_retake =
        d->subject_seq != 0 && transaction_of(m, &m->records[d->subject_seq - 1])->retaken_by != 0;
    note->splits_anew = d->splits_anew;
    note->lacks_stake =
        rejects_paid_bet ||
        (r->verdict == VERDICT_APPLIED && d->stake_fate != HOLD_CAUSE_NONE && d->prepaid_minor > 0);
}

void model_write_down(struct model *m, struct deed *d, enum verdict verdict, struct outcome *o)
{
    bool follows_win = false;
    wide_sum unheld_before = unheld(m, d);
    const struct command *c = d->c;
    struct record r = {
        .type = c->type,
        .verdict = verdict,
        .win_kind = c->win_kind,
        .scale = d->scale,
        .requested_minor = d->asked,
        .principal = c->principal,
        .id = c->id,
        .player = c->player,
        .currency = d->currency,
        .round = d->round.len > 0 ? d->round : c->round,
        .game = d->game.len > 0 ? d->game : c->game,
        .session = c->session,
        .bet = c->bet,
        .spins = c->type == COMMAND_WIN ||
                         (m->level_5 && (c->type == COMMAND_BET || c->type == COMMAND_SETTLE))
                     ? c->spins
                     : slice_of(""),
        .original = c->original,
        .gateway = c->gateway,
        .debit = d->debit,
        .credit = d->credit,
        .held =
            verdict == VERDICT_APPLIED && (d->settle_seq != 0 ? d->is_held : d->review_minor > 0),
        .reinstates = d->reinstates,
        .adopted = m->call.adopts,
        .imported = d->imported,
        .actor = d->actor,
        .key = c->key,
        .reason = d->reason.len > 0 && verdict == VERDICT_APPLIED ? d->reason : c->reason,
        .category = is_unpaid(m, d, verdict) ? slice_of("unpaid") : c->category,
        .metadata = c->metadata,
        .terms = d->terms,
    };

    d->n_moves = verdict == VERDICT_APPLIED ? d->n_moves : 0;
    if (d->imported) {
        struct m_account *account = model_account(m, player_account(c->player), d->currency);

        model_touch(m, account, sizeof *account);
        account->used = true;
        r.amount_minor = c->type == COMMAND_ROLLBACK && d->subject_seq == 0 ? 0 : d->asked;
        follow_round(m, d);
    } else if (verdict == VERDICT_APPLIED) {
        follows_win = model_follows_win(m, d);
        r.category = model_continue_play(m, d) ? slice_of("after_void") : r.category;
        if (m->call.awaited_seq == 0 && model_is_awaited(m, c)) {
            m->call.awaited_seq = m->seq + 1;
        }
        follow_round(m, d);
        r.category = model_unsettle(m, d) ? slice_of("unsettles") : r.category;
        model_book_bonus(m, d, &r);
        move_money(m, d, &r);
        if (c->type == COMMAND_WITHDRAW) {
            hold(m, d);
        }
        model_follow_funds(m, d);
        move_money(m, d, &r);
    }
    r.balance_minor = model_balance(m, c->player, d->currency);
    r.debt_minor = model_debt(m, c->player, d->currency);
    const bool of_earlier_leg =
        verdict == VERDICT_APPLIED && model_corrects_earlier_leg(m, c, r.round);
    const bool keeps_split = model_has_split(m, model_corrected(m, c));
    const bool corrects_void = verdict == VERDICT_APPLIED && model_corrects_void(m, c);
    const bool rejects_paid_bet =
        m->level_10 && verdict != VERDICT_APPLIED &&
        (c->type == COMMAND_BET ? model_rejects_paid_bet(m, d)
                                : c->type == COMMAND_ROLLBACK && verdict == VERDICT_TOMBSTONE &&
                                      model_cancels_paid_bet(m, d));

    model_append(m, &r);
    note_stake(m, d, rejects_paid_bet);
    m->notes[r.seq - 1].of_earlier_leg = of_earlier_leg;
    m->notes[r.seq - 1].keeps_split = keeps_split;
    m->notes[r.seq - 1].corrects_void = corrects_void;
    m->notes[r.seq - 1].follows_win = follows_win;
    m->notes[r.seq - 1].limit = d->limit;
    m->notes[r.seq - 1].deposit_seq = d->deposit_seq;
    m->notes[r.seq - 1].subject_seq = d->subject_seq;
    if (verdict == VERDICT_APPLIED) {
        note_effects(m, d, unheld_before);
        model_note_usage(m);
    }
    m->notes[r.seq - 1].inherited =
        !slice_equal(r.round, c->round) || !slice_equal(r.game, c->game);
    model_touch(m, d->own, sizeof *d->own);
    d->own->seq = r.seq;
    d->own->origin = c->origin;
    if (d->marks != NULL) {
        model_touch(m, d->marks, sizeof *d->marks);
        d->marks->rolled_by = r.seq;
    }
    model_first_answer(m, d->own, c->origin, o);
}

void model_decline(struct model *m, struct deed *d, enum verdict verdict, struct outcome *o)
{
    struct m_mark mark = model_try(m);

    model_write_down(m, d, verdict, o);
    model_undo(m, mark);
    o->record.seq = o->record.previous = o->record.action = 0;
    memset(o->record.prev_hash, 0, HASH_BYTES);
    memset(o->record.hash, 0, HASH_BYTES);
}

/* Law 4: a sender that cannot choose another id must be able to try again. */
static bool stays_payable(struct model *m, const struct deed *d, enum verdict verdict)
{
    const struct command *c = d->c;

    if (!m->level_3 || verdict_is_success(verdict) || model_has_tombstone(m, d)) {
        return false;
    }
    if (m->call.staff && c->gateway.len > 0) {
        return true;
    }
    if (c->negative && c->type == COMMAND_ADJUST) {
        return m->level_10 && m->call.has_credit;
    }
    if (takes_back_deposit(c->type)) {
        return m->call.type == COMMAND_PAYMENT || model_principal(m, c->gateway)->policy.shared_ids;
    }
    return m->call.type == COMMAND_PLAY && c->type != COMMAND_BET;
}

void model_money_deed(struct model *m, const struct command *c, struct deed *d, struct outcome *o)
{
    const struct m_transaction *first;

    *d = (struct deed){.c = c, .own = model_transaction(m, c->principal, c->player, c->id)};
    first = c->gateway.len > 0 ? model_payment(m, c, c->id, false) : NULL;
    first = first != NULL && first->seq != 0 ? first : d->own;
    if (first->seq == 0 && c->gateway.len > 0) {
        first = model_rebooked(m, c, first);
        if (first->seq != 0 && !slice_equal(m->records[first->seq - 1].id, c->id)) { /* assigned */
            o->verdict = VERDICT_IDEMPOTENCY_CONFLICT;
            o->conflicts = CONFLICT_TYPE;
            return;
        }
    }
    first = first->seq == 0 && model_aliased(m, c) != NULL ? model_aliased(m, c) : first;
    if (first->seq != 0) {
        model_again(m, first, c, o);
        model_pair_rejection(m, c, o);
        return;
    }
    if (m->level_10 && c->gateway.len > 0 && !model_has_tombstone(m, d) && model_pair(m, c, o)) {
        return;
    }
    o->verdict = model_named(m, d);
    if (o->verdict == VERDICT_APPLIED) {
        o->verdict = model_decide(m, d);
    }
    if (!verdict_is_success(o->verdict)) { /* it inherits nothing */
        d->round = d->game = slice_of("");
    }
    if (!verdict_is_recorded(o->verdict)) {
        return;
    }
    if (stays_payable(m, d, o->verdict) ||
        (m->phase != CLUSTER_OPEN && !verdict_is_success(o->verdict))) {
        model_decline(m, d, o->verdict, o);
    } else {
        model_write_down(m, d, o->verdict, o);
    }
    if (m->level_11 && c->type == COMMAND_ROUND_VOID && o->verdict == VERDICT_APPLIED) {
        model_join_round_void(m, c);
    }
}

void model_money(struct model *m, const struct command *c, struct outcome *o)
{
    struct deed d;

    model_money_deed(m, c, &d, o);
}
