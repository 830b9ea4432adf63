#include "tests/model/compare.h"

#include "tests/model/bonus/rules.h"
#include "statemachine/machine_private.h"
#include "statemachine/types/texts.h"
#include "tests/model/money/rules.h"
#include "tests/model/payment/rules.h"
#include "tests/model/protection/rules.h"
#include "tests/model/staff/rules.h"

bool records_equal(const struct record *a, const struct record *b)
{
    struct bytes one, two;
    bool equal;

    if (a->seq != b->seq || a->verdict != b->verdict) {
        return false;
    }
    bytes_init(&one);
    bytes_init(&two);
    record_seal(a, &one);
    record_seal(b, &two);
    equal = one.len == two.len && memcmp(one.base, two.base, one.len) == 0;
    bytes_release(&one);
    bytes_release(&two);
    return equal;
}

static bool sessions_equal(const struct session_info *a, const struct session_info *b)
{
    return slice_equal(a->id, b->id) && slice_equal(a->player, b->player) &&
           slice_equal(a->provider, b->provider) && slice_equal(a->game, b->game) &&
           a->opened_at_ms == b->opened_at_ms && a->expires_at_ms == b->expires_at_ms &&
           a->closed_at_ms == b->closed_at_ms && a->authenticated_at_ms == b->authenticated_at_ms &&
           a->reminder_s == b->reminder_s && slice_equal(a->currency, b->currency);
}

static bool same_bonus(struct bonus_balance a, struct bonus_balance b)
{
    return a.active == b.active && a.funds_minor == b.funds_minor;
}

static bool funds_equal(const struct outcome *a, const struct outcome *b)
{
    return a->funds.first_available_minor == b->funds.first_available_minor &&
           a->funds.available_minor == b->funds.available_minor &&
           same_bonus(a->funds.first_bonus, b->funds.first_bonus) &&
           same_bonus(a->funds.bonus, b->funds.bonus) &&
           a->funds.debt_minor == b->funds.debt_minor && a->limit.known == b->limit.known &&
           a->limit.kind == b->limit.kind && a->limit.period == b->limit.period;
}

bool outcome_equal(const struct outcome *a, const struct outcome *b)
{
    return a->verdict == b->verdict && a->replayed == b->replayed && a->dry_run == b->dry_run &&
           a->has_record == b->has_record && a->conflicts == b->conflicts && a->at_ms == b->at_ms &&
           a->balance_now_minor == b->balance_now_minor &&
           (!a->has_record || records_equal(&a->record, &b->record)) &&
           a->has_funds == b->has_funds && (!a->has_funds || funds_equal(a, b)) &&
           a->has_session == b->has_session &&
           (!a->has_session || sessions_equal(&a->session, &b->session)) &&
           a->n_items == b->n_items && a->has_item == b->has_item && a->item == b->item &&
           slice_equal(a->payload, b->payload);
}

bool outcomes_equal(const struct outcome *engine, const struct m_outcome *model)
{
    struct outcome walk = *engine, item;
    struct fault fault;
    unsigned i;

    if (!outcome_equal(engine, &model->outcome)) {
        return false;
    }
    for (i = 0; i < engine->n_items; i++) {
        if (outcome_next(&walk, &item, &fault) != 1 || !outcome_equal(&item, &model->items[i])) {
            return false;
        }
    }
    return outcome_next(&walk, &item, &fault) == 0;
}

static bool wrong(struct engine *e, const char *what, struct slice name)
{
    fault_set(&e->f.fault, "asked afterwards: %s %.*s", what, (int)name.len, name.base);
    return false;
}

static bool same_mark(struct engine *e, const struct model *m, const struct record *r)
{
    const struct m_note *note = &m->notes[r->seq - 1];
    struct transaction row = {0};

    if (state_transaction_of(&e->f.machine->state, r, &row, &e->f.fault) < 0) {
        return false;
    }
    if (r->type != COMMAND_SETTLE && row.hold_cause != note->cause) {
        return wrong(e, "the cause of the hold differs at", r->id);
    }
    return (row.follows_win == note->follows_win || wrong(e, "follows_win differs at", r->id)) &&
           (row.lacks_stake == note->lacks_stake || wrong(e, "lacks_stake differs at", r->id));
}

/* Walks one answer's records, which must be the model's at seqs given by `next_seq`. */
static bool same_ledger(struct engine *e, struct model *m, struct bytes *bytes)
{
    struct query q = {.type = QUERY_LEDGER, .seq = 1, .limit = QUERY_RECORDS_MAX};
    struct answer a;
    struct record r;
    uint64_t seq = 0;

    do {
        if (engine_ask(e, &q, &a, bytes) != 0) {
            return false;
        }
        while (answer_next_record(&a, &r, &e->f.fault) == 1) {
            if (++seq > m->seq || !records_equal(&r, &m->records[seq - 1])) {
                return wrong(e, "the ledger differs at", r.id);
            }
            if (!same_mark(e, m, &r)) {
                return false;
            }
        }
        q.seq = a.next;
    } while (a.next != 0);
    return seq == m->seq || wrong(e, "the ledger is too short", slice_of(""));
}

bool compare_new_records(struct engine *e, const struct model *m, bool say)
{
    struct query q = {
        .type = QUERY_LEDGER, .seq = m->call.seq_before + 1, .limit = QUERY_RECORDS_MAX};
    uint64_t seq = m->call.seq_before;
    struct bytes bytes;
    struct answer a;
    struct record r;
    bool ok;

    bytes_init(&bytes);
    ok = engine_ask(e, &q, &a, &bytes) == 0;
    while (ok && answer_next_record(&a, &r, &e->f.fault) == 1 && ++seq <= m->seq) {
        ok = records_equal(&r, &m->records[seq - 1]) || wrong(e, "the ledger differs at", r.id);
        ok = ok && same_mark(e, m, &r);
        if (!ok && say) {
            printf("    engine: ");
            say_record(stdout, &r);
            printf("\n    model:  ");
            say_record(stdout, &m->records[seq - 1]);
            printf("\n");
        }
    }
    bytes_release(&bytes);
    return ok && (seq == m->seq ||
                  wrong(e, "the ledger is too", slice_of(seq < m->seq ? "short" : "long")));
}

static bool actions_equal(const struct action *a, const struct action *b)
{
    struct bytes one, two;
    bool equal;

    bytes_init(&one);
    bytes_init(&two);
    action_seal(a, &one);
    action_seal(b, &two);
    equal = one.len == two.len && memcmp(one.base, two.base, one.len) == 0;
    bytes_release(&one);
    bytes_release(&two);
    return equal;
}

/* All of them, in both directions. */
static bool same_actions(struct engine *e, struct model *m, struct bytes *bytes)
{
    struct query q = {.type = QUERY_ACTIONS, .limit = 50};
    struct answer a;
    struct action action;
    uint64_t n = 0;

    do {
        if (engine_ask(e, &q, &a, bytes) != 0) {
            return false;
        }
        while (answer_next_action(&a, &action, &e->f.fault) == 1) {
            if (++n > m->n_actions || !actions_equal(&action, &m->actions[n - 1])) {
                return wrong(e, "the actions differ at", action.by.request);
            }
        }
        q.seq = a.next;
    } while (a.next != 0);
    if (n != m->n_actions) {
        return wrong(e, "there are too few actions", slice_of(""));
    }
    q = (struct query){.type = QUERY_ACTIONS_BEFORE, .limit = 70};
    do {
        if (engine_ask(e, &q, &a, bytes) != 0) {
            return false;
        }
        while (answer_next_action(&a, &action, &e->f.fault) == 1) {
            if (n == 0 || !actions_equal(&action, &m->actions[--n])) {
                return wrong(e, "the actions differ backwards at", action.by.request);
            }
        }
        q.seq = a.next;
    } while (a.next != 0);
    return n == 0 || wrong(e, "there are too few actions backwards", slice_of(""));
}

static bool same_history(struct engine *e, struct model *m, struct slice player, bool exists,
                         struct bytes *bytes)
{
    struct query q = {.type = QUERY_HISTORY, .player = player, .limit = 7};
    struct answer a;
    struct record r;
    uint64_t seq = model_player(m, player)->last_seq;

    do {
        if (engine_ask(e, &q, &a, bytes) != 0) {
            return false;
        }
        if (a.verdict != (exists ? VERDICT_APPLIED : VERDICT_UNKNOWN_PLAYER)) {
            return wrong(e, "history's verdict for", player);
        }
        while (answer_next_record(&a, &r, &e->f.fault) == 1) {
            if (seq == 0 || !records_equal(&r, &m->records[seq - 1])) {
                return wrong(e, "history of", player);
            }
            seq = m->records[seq - 1].previous;
        }
        q.seq = a.next;
    } while (a.next != 0);
    return seq == 0 || wrong(e, "history is too short for", player);
}

static bool has_balance(struct model *m, struct slice player, struct slice currency)
{
    const struct m_player *p = model_player(m, player);

    return model_account(m, player_account(player), currency)->used ||
           (p->n_currencies > 0 && model_allows_currency(p, currency));
}

static bool same_balances(struct engine *e, struct model *m, struct slice player,
                          const struct m_player *p, struct bytes *bytes)
{
    struct query q = {.type = QUERY_BALANCES, .player = player};
    struct answer a;
    uint32_t i, n = 0;

    for (i = 0; i < m->currencies.n; i++) {
        n += has_balance(m, player, table_part(m->currencies.list[i], 0));
    }
    if (engine_ask(e, &q, &a, bytes) != 0) {
        return false;
    }
    if (a.verdict != (p->exists ? VERDICT_APPLIED : VERDICT_UNKNOWN_PLAYER) || a.n_balances != n) {
        return wrong(e, "balances of", player);
    }
    for (i = 0; i < a.n_balances; i++) {
        const struct balance *b = &a.balances[i];
        int64_t minor = model_balance(m, player, b->currency);
        int64_t available = model_available(m, player, b->currency);

        if (!has_balance(m, player, b->currency) ||
            !same_bonus(b->bonus, model_bonus_balance(m, player, b->currency)) ||
            b->debt_minor != model_debt(m, player, b->currency) || b->balance_minor != minor ||
            b->available_minor != available || b->scale != model_currency(m, b->currency)->scale) {
            return wrong(e, "balance of", player);
        }
    }
    return true;
}

static bool same_limits(struct model *m, struct slice player, const struct answer *a)
{
    uint32_t i, n = 0;
    size_t at;

    for (i = 0; i < a->n_limits; i++) {
        const struct limit_info *l = &a->limits[i];
        const struct limit_change name = {l->kind, l->period, l->currency, .set_by = l->set_by};
        const struct m_limit *limit = model_limit(m, player, &name);

        if (!model_limit_applies(m, player, &name) || l->amount_minor != limit->minor ||
            l->scale != model_currency(m, l->currency)->scale ||
            l->used_minor != model_used(m, player, l->currency, l->kind, l->period) ||
            l->pending != limit->pending) {
            return false;
        }
        if (l->pending && (l->pending_none != limit->pending_none ||
                           l->needs_confirmation != limit->needs_confirmation ||
                           (!l->pending_none && l->pending_minor != limit->pending_minor) ||
                           l->effective_at_ms != limit->effective_at_ms)) {
            return false;
        }
    }
    for (at = 0; at < m->currencies.n; at++) {
        struct slice currency = table_part(m->currencies.list[at], 0);

        for (i = 0; i < LIMIT_KINDS * LIMIT_PERIODS * MODEL_SETTERS; i++) {
            const struct limit_change name = model_nth_limit(i, currency);

            n += model_limit_applies(m, player, &name) ? 1 : 0;
        }
    }
    return n == a->n_limits;
}

static bool same_accounts(struct accounts all, struct slice texts)
{
    struct cursor in = cursor_of(texts.base, texts.len);
    bool same = true;

    for (unsigned i = 0; all.n > 1 && i < all.n; i++) {
        same = same && slice_equal(text_take(&in), all.names[i]);
    }
    return same && in.left == 0;
}

static bool same_player(struct engine *e, struct model *m, struct slice name,
                        const struct m_player *p, struct bytes *bytes)
{
    struct query q = {.type = QUERY_PLAYER, .player = name};
    struct answer a;
    enum player_status status = p->closed ? PLAYER_CLOSED : model_status(m, p);

    if (engine_ask(e, &q, &a, bytes) != 0) {
        return false;
    }
    if (!p->exists) {
        return a.verdict == VERDICT_UNKNOWN_PLAYER || wrong(e, "there is no player", name);
    }
    if (a.verdict != VERDICT_APPLIED || a.status != status ||
        a.until_ms != (p->closed ? 0 : model_until(m, p)) || a.created_at_ms != p->created_at_ms ||
        a.reminder_s != p->reminder_s || a.profile.frozen != p->frozen ||
        a.profile.withdrawals_locked != p->withdrawals_locked ||
        a.profile.locked_by_compliance != p->locked_by_compliance ||
        a.profile.records_kept != p->records_kept ||
        a.profile.revision != model_revision(m, name) ||
        !slice_equal(a.profile.metadata, p->metadata) ||
        !slice_equal(a.profile.time_zone, p->time_zone) ||
        a.has_password != (p->password_hash.len > 0)) {
        return wrong(e, "player", name);
    }
    if (a.profile.has_protection != (p->had_rule_set || p->has_own_terms) ||
        (p->had_rule_set &&
         !terms_equal(protection_terms_at(&a.profile.protection, 0), model_terms(m, p))) ||
        !slice_equal(a.profile.protection.rule_set,
                     p->rule_set != NULL ? p->rule_set->id : slice_of("")) ||
        a.profile.returns_at_ms != (status == PLAYER_SELF_EXCLUDED ? p->returns_at_ms : 0)) {
        return wrong(e, "rule set of", name);
    }
    if (!same_accounts(model_accounts(m, name), a.profile.accounts)) {
        return wrong(e, "accounts of", name);
    }
    return same_limits(m, name, &a) || wrong(e, "limits of", name);
}

static bool same_phase(struct engine *e, const struct model *m)
{
    const struct reopening *r = machine_reopening(e->f.machine);

    return (r->phase == m->phase && r->unresolved == m->n_listed) ||
           wrong(e, "the rejections in phase", slice_of(cluster_phase_name(m->phase)));
}

bool compare_players(struct engine *e, struct model *m)
{
    struct bytes bytes;
    bool ok = same_phase(e, m);
    size_t i;

    bytes_init(&bytes);
    for (i = 0; i < m->players.n && ok; i++) {
        struct slice name = table_part(m->players.list[i], 0);
        const struct m_player *p = m->players.list[i]->object;

        ok = same_balances(e, m, name, p, &bytes) && same_player(e, m, name, p, &bytes);
    }
    bytes_release(&bytes);
    return ok;
}

static bool same_histories(struct engine *e, struct model *m, struct bytes *bytes)
{
    size_t i;

    for (i = 0; i < m->players.n; i++) {
        const struct m_player *p = m->players.list[i]->object;

        if (!same_history(e, m, table_part(m->players.list[i], 0), p->exists, bytes)) {
            return false;
        }
    }
    return true;
}

static bool same_transaction(struct engine *e, struct model *m, const struct query *q,
                             struct bytes *bytes)
{
    const struct m_transaction *t = model_lookup(m, q);
    struct slice rolled_by = slice_of("");
    struct answer a;
    struct record r;

    if (engine_ask(e, q, &a, bytes) != 0) {
        return false;
    }
    if (t->seq != 0 &&
        (q->player.len == 0 || slice_equal(q->player, m->records[t->seq - 1].player))) {
        unsigned i, n = t->items > 0 ? t->items : 1;
        bool same = a.verdict == VERDICT_APPLIED && a.n_records == n;

        for (i = 0; i < n && same; i++) {
            same = answer_next_record(&a, &r, &e->f.fault) == 1 &&
                   records_equal(&r, &m->records[t->seq - 1 + i]);
        }
        return same || wrong(e, "transaction", q->id);
    }
    if (t->seq == 0 && t->rolled_by != 0) {
        rolled_by = m->records[t->rolled_by - 1].id;
    }
    return (a.verdict == VERDICT_UNKNOWN_TRANSACTION && a.n_records == 0 &&
            slice_equal(a.principal, rolled_by)) ||
           wrong(e, "transaction", q->id);
}

static bool same_transactions(struct engine *e, struct model *m, struct bytes *bytes)
{
    size_t i;

    for (i = 0; i < m->transactions.n; i++) {
        const struct m_transaction *t = m->transactions.list[i]->object;
        struct query q = {
            .type = QUERY_TRANSACTION,
            .principal = table_part(m->transactions.list[i], 0),
            .player = table_part(m->transactions.list[i], 1),
            .id = table_part(m->transactions.list[i], 2),
        };

        if (!same_transaction(e, m, &q, bytes)) {
            return false;
        }
        if (q.player.len > 0 || t->seq == 0 || i % 4 != 0) {
            continue;
        }
        /* Whoever names the player all the same must be right. */
        q.player = m->records[t->seq - 1].player;
        if (!same_transaction(e, m, &q, bytes)) {
            return false;
        }
        q.player = slice_of("somebody");
        if (!same_transaction(e, m, &q, bytes)) {
            return false;
        }
    }
    return true;
}

bool compare_all(struct engine *e, struct model *m)
{
    struct bytes bytes;
    bool ok;

    bytes_init(&bytes);
    ok = same_ledger(e, m, &bytes) && same_actions(e, m, &bytes) && compare_players(e, m) &&
         same_histories(e, m, &bytes) && same_transactions(e, m, &bytes) && compare_names(e, m) &&
         compare_lists(e, m, &bytes) && compare_dialects(e, m, &bytes) &&
         compare_bonuses(e, m, &bytes) && compare_open_plays(e, m) &&
         machine_audit(e->f.machine, &e->f.fault) == 0;
    bytes_release(&bytes);
    return ok;
}
