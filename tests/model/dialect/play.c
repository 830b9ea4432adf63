/* A play: its wallet, its steps as a whole, the end of its round and its result. */
#include "tests/model/bonus/rules.h"
#include "tests/model/dialect/rules.h"
#include "tests/model/money/rules.h"
#include "tests/model/voids/rules.h"

struct m_play {
    struct command c; /* with what the protocol left out */
    struct steps steps;
    struct m_step decided[STEPS_MAX];
    struct m_step *rejected; /* or NULL */
};

static struct slice first_in_alphabet(const struct model *m)
{
    struct slice first = {0};

    for (size_t i = 0; i < m->currencies.n; i++) {
        const struct m_currency *currency = m->currencies.list[i]->object;
        struct slice code = table_part(m->currencies.list[i], 0);

        if (currency->exists && (first.len == 0 || strcmp(code.base, first.base) < 0)) {
            first = code;
        }
    }
    return first;
}

static struct slice default_currency(struct model *m, const struct command *c)
{
    const struct policy *policy = &model_principal(m, c->principal)->policy;
    const struct m_player *player = model_player(m, c->player);

    if (policy->n_currencies == 1 && model_allows_currency(player, policy->currencies[0])) {
        return policy->currencies[0];
    }
    for (uint64_t i = 0; i < m->seq; i++) { /* the player's oldest balance */
        const struct record *r = &m->records[i];

        if (slice_equal(r->player, c->player) && opens_balance(r)) {
            return r->currency;
        }
    }
    return player->n_currencies > 0 ? player->currencies[0] : first_in_alphabet(m);
}

static struct slice rollback_currency(struct model *m, const struct command *c,
                                      const struct play_step *step)
{
    const struct record *known = model_record(m, c, step->id);
    struct slice of_session = model_session(m, c->session)->info.currency;

    known = known != NULL ? known : model_record(m, c, step->target);
    if (known != NULL && known->verdict != VERDICT_CURRENCY_MISMATCH) {
        return known->currency;
    }
    return of_session.len > 0 ? of_session : default_currency(m, c);
}

static enum verdict find_wallet(struct model *m, struct m_play *p, const struct grant *grant)
{
    struct command *c = &p->c;
    const struct session_info *session = &model_token_session(m, c->token_hash)->info;

    if (grant != NULL) {
        if (grant->player.len == 0 || grant->status == GRANT_CANCELLED) {
            return grant->player.len == 0 ? VERDICT_UNKNOWN_GRANT : VERDICT_GRANT_CANCELLED;
        }
        c->player = grant->player;
        c->currency = grant->currency;
        c->game = grant->game;
    }
    if (model_principal(m, c->principal)->role != ROLE_PROVIDER) {
        return VERDICT_UNKNOWN_PROVIDER;
    }
    if (!model_player(m, c->player)->exists) {
        return p->steps.flags & PLAY_NEEDS_TOKEN ? VERDICT_UNKNOWN_SESSION : VERDICT_UNKNOWN_PLAYER;
    }
    if (slice_equal(session->player, c->player) && slice_equal(session->provider, c->principal)) {
        c->session = session->id;
    }
    if (c->currency.len == 0) {
        c->currency = rollback_currency(m, c, &p->steps.at[0]);
    }
    return model_currency(m, c->currency)->exists ? VERDICT_APPLIED : VERDICT_UNKNOWN_CURRENCY;
}

/* Lower ranks are decided first. A list of rollbacks goes in turns by what each one names, and
 * within a turn by its age. */
static uint64_t rank_of(struct model *m, const struct m_play *p, const struct play_step *step)
{
    const struct record *named;

    for (unsigned i = 0; i < p->steps.n; i++) {
        if (!m->level_3 || p->steps.at[i].type != COMMAND_ROLLBACK) {
            return 0;
        }
    }
    named = model_record(m, &p->c, step->target);
    if (named == NULL) {
        return UINT64_MAX;
    }
    if (named->type == COMMAND_WIN &&
        model_principal(m, p->c.principal)->policy.settlement == SETTLEMENT_ONCE) {
        return named->seq;
    }
    return named->seq + m->seq * (named->type == COMMAND_BET ? 1 : 2);
}

static bool run_steps(struct model *m, void *context)
{
    struct m_play *p = context;
    const struct play_step *steps = p->steps.at;
    unsigned order[STEPS_MAX] = {0};

    for (unsigned i = 0; i < p->steps.n; i++) {
        unsigned at = i;

        for (; at > 0 && rank_of(m, p, &steps[order[at - 1]]) > rank_of(m, p, &steps[i]); at--) {
            order[at] = order[at - 1];
        }
        order[at] = i;
    }
    m->call.play = NULL;
    for (unsigned i = 0; p->steps.n > 1 && i < p->steps.n; i++) {
        const struct play_step *step = &steps[order[i]];

        if (step->type == COMMAND_ROLLBACK && step->reference.len == 0) {
            model_expect_entry(m, &p->c, step->target);
        }
    }
    for (unsigned i = 0; i < p->steps.n && p->rejected == NULL; i++) {
        struct m_step *s = &p->decided[order[i]];

        model_play_step(m, &p->c, &steps[order[i]], s);
        p->rejected = verdict_is_success(s->outcome.verdict) ? NULL : s;
    }
    return p->rejected == NULL;
}

/* All steps, or only the record of the first rejection. */
static void decide_steps(struct model *m, struct m_play *p)
{
    struct m_mark mark = model_try(m);
    struct m_step *s;

    if (p->steps.n > 1 ? model_net(m, p->c.player, run_steps, p) : run_steps(m, p)) {
        model_keep(m);
        return;
    }
    model_undo(m, mark);
    s = p->rejected;
    if (p->steps.n == 1 && s->deed.has_sought_play) { /* it has met old voids all the same */
        model_find_play(m, &s->deed);
    }
    if (s->outcome.record.seq > m->seq && verdict_is_recorded(s->outcome.verdict)) {
        model_write_down(m, &s->deed, s->outcome.verdict, &s->outcome);
    }
}

static void end_round(struct model *m, const struct m_play *p)
{
    const struct command *c = &p->c;
    struct m_round *round = model_round(m, c->principal, c->player, c->round);
    unsigned n = p->steps.n;
    bool emptied = (p->steps.flags & PLAY_CLOSES_EMPTY_ROUND) && n > 0 &&
                   (p->steps.at[n - 1].type == COMMAND_ROLLBACK ||
                    (m->level_3 && (p->steps.at[n - 1].kind == WIN_PROMO ||
                                    p->steps.at[n - 1].kind == WIN_JACKPOT))) &&
                   round->bets == 0;

    if (!round->exists || round->closed || !(c->close_round || emptied)) {
        return;
    }
    if (n == 0) {
        struct command close = {.type = COMMAND_ROUND_CLOSE,
                                .origin = c->origin,
                                .principal = c->principal,
                                .id = model_numbered_id(m, c->round, "finish"),
                                .player = c->player,
                                .round = c->round};

        model_money(m, &close, &(struct outcome){0});
    } else if (m->seq > m->call.seq_before) {
        model_close_round(m, round);
    }
}

static struct wallet wallet_of(struct model *m, const struct m_play *p, enum verdict verdict)
{
    const struct command *c = &p->c;
    const struct m_step *newest = &p->decided[0];
    struct wallet wallet = {c->currency, model_currency(m, c->currency)->scale,
                            model_available(m, c->player, c->currency), .bonus_minor = 0};
    bool finishes_play;

    for (unsigned i = 0; i < p->steps.n; i++) {
        newest = p->decided[i].result.seq > newest->result.seq ? &p->decided[i] : newest;
    }
    finishes_play = m->level_3 && verdict == VERDICT_APPLIED && newest->outcome.has_record &&
                    newest->outcome.verdict == VERDICT_APPLIED && newest->outcome.has_funds;
    if (verdict == VERDICT_UNKNOWN_SESSION) {
        return (struct wallet){0};
    }
    if (model_lacks_session(m, c) && !finishes_play) {
        wallet.available_minor = 0;
        return m->level_11 ? wallet : (struct wallet){0};
    }
    if (verdict == VERDICT_APPLIED && (p->steps.flags & PLAY_FIRST_BALANCE) &&
        newest->outcome.has_record) {
        wallet.available_minor = newest->outcome.funds.first_available_minor;
        wallet.bonus_minor = newest->outcome.record.debt_minor > 0
                                 ? 0
                                 : newest->outcome.funds.first_bonus.funds_minor;
    } else if (model_debt(m, c->player, c->currency) == 0) {
        wallet.bonus_minor = model_bonus_balance(m, c->player, c->currency).funds_minor;
    }
    return wallet;
}

static void report_result(struct model *m, const struct m_play *p, struct outcome *o)
{
    struct wallet wallet = wallet_of(m, p, o->verdict);

    bytes_clear(&m->payload);
    wallet_append(&m->payload, &wallet);
    for (unsigned i = 0; i < p->steps.n && p->rejected == NULL; i++) {
        step_result_append(&m->payload, &p->decided[i].result);
    }
    if (p->rejected != NULL) {
        bytes_append_u8(&m->payload, (uint8_t)p->rejected->outcome.limit.kind);
    }
    o->payload = (struct slice){(const char *)m->payload.base, m->payload.len};
}

void model_play(struct model *m, const struct command *c, struct outcome *o)
{
    struct m_play p = {.steps = steps_of(c)};
    struct grant *grant = NULL;

    memcpy(&p.c, c, offsetof(struct command, currencies));
    m->call.flags = p.steps.flags;
    if (p.steps.flags & PLAY_PAYS_GRANT) {
        grant = model_grant(m, c->principal, p.steps.at[0].reference);
        p.steps.at[0].reference = slice_of("");
    }
    o->verdict = find_wallet(m, &p, grant);
    if (o->verdict != VERDICT_APPLIED) {
        return;
    }
    for (unsigned i = 0; i < p.steps.n; i++) {
        m->call.stakes_minor += model_step_stake(m, &p.c, &p.steps.at[i]);
        m->call.has_new_stake |= model_step_is_new_stake(m, &p.c, &p.steps.at[i]);
        m->call.has_win |= p.steps.at[i].type == COMMAND_WIN;
        if (p.steps.at[i].type == COMMAND_ROLLBACK && p.steps.at[i].reference.len == 0) {
            model_expect_rollback(m, &p.c, p.steps.at[i].target);
        }
    }
    for (unsigned i = 0; i < p.steps.n; i++) {
        m->call.has_new_stake &= p.steps.at[i].type != COMMAND_ROLLBACK;
    }
    decide_steps(m, &p);
    if (p.rejected != NULL) {
        o->verdict = p.rejected->outcome.verdict;
        o->conflicts = p.rejected->outcome.conflicts;
    } else {
        end_round(m, &p);
    }
    if (grant != NULL && p.rejected == NULL) {
        grant->status = GRANT_PAID;
        grant->transaction = p.steps.at[0].id;
    }
    report_result(m, &p, o);
}
