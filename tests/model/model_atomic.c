/* Atomic commands: the items one after the other, for real; if one is refused all is undone, and
 * only that one's refusal is written down. */
#include "tests/model/money/rules.h"
#include "tests/model/voids/rules.h"

static void refuse(struct outcome *o, const struct outcome *item, unsigned i)
{
    *o = *item;
    o->has_item = true;
    o->item = (uint8_t)i;
}

static bool id_is_an_items(const struct command *c)
{
    unsigned i;

    for (i = 0; i < c->n_items; i++) {
        if (slice_equal(c->items[i].id, c->id)) {
            return true;
        }
    }
    return false;
}

static struct m_transaction *place_of(struct model *m, const struct command *c, struct slice id)
{
    return model_transaction(m, c->principal, c->player, id);
}

/* Calls whose id is another's, or that come from an old log, are apart from the transactions. */
static struct m_call *call_apart(struct model *m, const struct command *c)
{
    struct table_key key =
        table_key3(c->principal, model_ids_of(m, c->principal, c->player), c->id);

    return table_at(&m->calls, &key);
}

/* What is known of the call; first_seq 0: nothing. */
static struct m_call call_of(struct model *m, const struct command *c)
{
    struct m_call call = {0, 0};

    if (c->id.len > 0) {
        call = *call_apart(m, c);
    }
    if (call.first_seq == 0 && c->enters_id && place_of(m, c, c->id)->items > 0) {
        const struct m_transaction *t = place_of(m, c, c->id);
        bool applied = verdict_is_success(m->records[t->seq - 1].verdict);

        call = (struct m_call){t->seq, applied ? t->items : 0};
    }
    return call;
}

/* From now on the id is this call's: seq is its first item's, or its refusal's. */
static void take_id(struct model *m, const struct command *c, uint64_t seq, unsigned n_items)
{
    struct m_call *call;
    struct m_transaction *t;

    if (c->enters_id && !id_is_an_items(c)) {
        t = place_of(m, c, c->id);
        model_touch(m, t, sizeof *t);
        t->seq = seq;
        t->items = n_items == 0 ? 1 : n_items;
    } else if (c->id.len > 0 && (c->enters_id || n_items > 0)) {
        call = call_apart(m, c);
        model_touch(m, call, sizeof *call);
        *call = (struct m_call){seq, n_items};
    }
}

/* Before the items: the id is the call's, or a rollback has named it, which the first one meets. */
static void begin_items(struct model *m, const struct command *c)
{
    struct m_transaction *first = place_of(m, c, c->items[0].id);
    uint64_t rolled_by = 0;

    if (c->enters_id && !id_is_an_items(c)) {
        rolled_by = place_of(m, c, c->id)->rolled_by;
    }
    if (rolled_by == 0) {
        take_id(m, c, m->seq + 1, c->n_items);
        return;
    }
    model_touch(m, first, sizeof *first);
    first->rolled_by = rolled_by;
}

/* A round that was to be closed can't be found open again, nor one closed by this call's last item
 * when it was not to be. */
static bool other_end(struct model *m, const struct command *c)
{
    const struct m_round *round = model_round(m, c->principal, c->player, c->round);
    struct slice last = c->items[c->n_items - 1].id;

    if (c->close_round) {
        uint64_t seq = place_of(m, c, last)->seq;

        return !round->closed && !(m->level_3 && (is_old(m, seq) || round->reopened_by > seq));
    }
    return c->enters_id && c->round.len > 0 && round->closed &&
           round->closed_by == place_of(m, c, last)->seq;
}

static void conflict(struct outcome *o, unsigned fields, unsigned item)
{
    o->verdict = VERDICT_IDEMPOTENCY_CONFLICT;
    o->conflicts = fields;
    o->has_item = true;
    o->item = (uint8_t)item;
}

static void again(struct model *m, const struct command *c, unsigned i, struct outcome *o)
{
    struct command item;

    command_of_item(c, i, &item);
    model_again(m, place_of(m, c, item.id), &item, o);
}

/* It was refused for an item that may be among these. */
static void refused_again(struct model *m, const struct command *c, uint64_t seq, struct outcome *o)
{
    struct outcome item = *o;
    unsigned i;

    for (i = 0; i < c->n_items; i++) {
        if (slice_equal(c->items[i].id, m->records[seq - 1].id)) {
            again(m, c, i, &item);
            refuse(o, &item, i);
            return;
        }
    }
    conflict(o, CONFLICT_ITEMS, 0);
}

/* All items are known: in a row, as this call's or as what may become this call's? */
static bool fit(struct model *m, const struct command *c, const struct m_call *call)
{
    uint64_t first = place_of(m, c, c->items[0].id)->seq;
    unsigned i;

    if (call->first_seq == 0 && !c->enters_id) {
        return true;
    }
    for (i = 0; i < c->n_items; i++) {
        if (place_of(m, c, c->items[i].id)->seq != first + i) {
            return false;
        }
    }
    if (call->first_seq == 0) {
        return id_is_an_items(c) || place_of(m, c, c->id)->rolled_by == 0;
    }
    return call->first_seq == first && call->n_items == c->n_items;
}

/* An item that was refused before. */
static void meet_refusal(struct model *m, const struct command *c, unsigned i,
                         const struct m_call *call, const struct outcome *item, struct outcome *o)
{
    if (c->enters_id && call->first_seq != 0) {
        conflict(o, CONFLICT_ITEMS, i);
        return;
    }
    refuse(o, item, i);
    if (c->enters_id) {
        take_id(m, c, place_of(m, c, c->items[i].id)->seq, 0);
    }
}

/* True when an id was seen before and that decides the whole. */
static bool seen_before(struct model *m, const struct command *c, struct m_outcome *out)
{
    struct outcome *o = &out->outcome, blank = *o;
    struct m_call call = call_of(m, c);
    unsigned i, known = 0, first = 0;

    if (c->enters_id && call.first_seq == 0 && !id_is_an_items(c) &&
        place_of(m, c, c->id)->seq != 0) {
        o->verdict = VERDICT_IDEMPOTENCY_CONFLICT;
        o->conflicts = CONFLICT_TYPE;
        return true;
    }
    if (call.first_seq != 0 && call.n_items == 0) {
        refused_again(m, c, call.first_seq, o);
        return true;
    }
    for (i = 0; i < c->n_items; i++) {
        struct outcome *item = &out->items[i];

        if (place_of(m, c, c->items[i].id)->seq == 0) {
            continue;
        }
        *item = blank;
        again(m, c, i, item);
        if (item->verdict == VERDICT_IDEMPOTENCY_CONFLICT) {
            refuse(o, item, i);
            return true;
        }
        if (!verdict_is_success(item->verdict)) {
            meet_refusal(m, c, i, &call, item, o);
            return true;
        }
        first = known++ == 0 ? i : first;
    }
    if (known == 0 && call.first_seq == 0) {
        return false;
    }
    if (known == c->n_items && call.first_seq == 0 && out->items[0].record.imported) {
        o->n_items = c->n_items; /* the other wallet's call is not imported */
    } else if (known < c->n_items || !fit(m, c, &call)) {
        conflict(o, CONFLICT_ITEMS, first);
    } else if (other_end(m, c)) {
        conflict(o, CONFLICT_CLOSE_ROUND, 0);
    } else {
        o->n_items = c->n_items;
        if (c->enters_id && call.first_seq == 0) {
            take_id(m, c, place_of(m, c, c->items[0].id)->seq, c->n_items);
        }
    }
    return true;
}

static void close_round_after(struct model *m, const struct command *c)
{
    struct m_round *round = model_round(m, c->principal, c->player, c->round);

    model_touch(m, round, sizeof *round);
    if (!round->exists) { /* no bet or win was in it, and none will be */
        round->exists = true;
        round->currency = c->currency;
        round->opened_at_ms = m->clock_ms;
        round->leg_since = m->level_3 ? m->seq : 0;
    }
    model_close_round(m, round);
}

struct atomic_run {
    const struct command *c;
    struct m_outcome *out;
    struct m_fees fees;
    unsigned passed; /* items; the next one was rejected, and the fields below are its */
    struct command item;
    struct deed deed;
};

static bool has_adjustment(const struct command *c)
{
    bool found = false;

    for (unsigned i = 0; i < c->n_items; i++) {
        found |= c->items[i].type == COMMAND_ADJUST;
    }
    return found;
}

/* Notes what the fees' plans need to know of the item that has just been applied. */
static void note_credit(struct model *m, struct atomic_run *run)
{
    const struct record *r = &m->records[m->seq - 1];
    const struct command any = {.principal = r->principal, .player = r->player};
    const bool answers_bet = r->held && r->type == COMMAND_WIN &&
                             (model_stake_of(m, &run->item) != NULL ||
                              (run->deed.play != NULL && !model_lacks_session(m, &any)));

    run->fees.is_unstaked[run->passed] = r->held && !answers_bet;
    if (r->type == COMMAND_ADJUST && !run->item.negative && !r->held &&
        r->amount_minor <= m->call.returnable_minor) {
        m->call.returnable_minor -= r->amount_minor;
    }
}

static bool decide_items(struct model *m, void *context)
{
    struct atomic_run *run = context;

    m->call.play = NULL;
    m->call.returnable_minor = run->fees.returnable_minor;
    for (const struct command_item *item = run->c->items; item < run->c->items + run->c->n_items;
         item++) {
        if (item->type == COMMAND_ROLLBACK || (m->call.has_credit && has_adjustment(run->c))) {
            model_expect_entry(m, run->c,
                               item->type == COMMAND_ROLLBACK ? item->original : item->bet);
        }
    }
    for (run->passed = 0; run->passed < run->c->n_items; run->passed++) {
        struct outcome *o = &run->out->items[run->passed];

        command_of_item(run->c, run->passed, &run->item);
        *o = (struct outcome){.at_ms = m->clock_ms};
        model_money_deed(m, &run->item, &run->deed, o);
        if (!verdict_is_success(o->verdict)) {
            return false;
        }
        note_credit(m, run);
    }
    return true;
}

static wide_sum stakes_of(struct model *m, const struct command *c)
{
    wide_sum sum = 0;

    for (const struct command_item *item = c->items; item < c->items + c->n_items; item++) {
        int64_t minor;

        if (item->type == COMMAND_BET &&
            decimal_to_minor(item->amount, model_currency(m, c->currency)->scale, &minor) == 0) {
            sum += minor;
        }
    }
    return sum;
}

void model_atomic(struct model *m, const struct command *c, struct m_outcome *out)
{
    struct atomic_run run = {.c = c, .out = out};
    struct outcome *o = &out->outcome;
    struct m_mark mark;

    if (seen_before(m, c, out)) {
        return;
    }
    model_plan_fees(m, c, &run.fees);
    m->call.stakes_minor = stakes_of(m, c);
    m->call.has_new_stake = m->call.stakes_minor > 0;
    for (unsigned i = 0; i < c->n_items; i++) {
        if (c->items[i].type == COMMAND_ROLLBACK) {
            model_expect_rollback(m, c, c->items[i].original);
            m->call.has_new_stake = false;
        }
    }
    const struct m_context call = m->call;

    mark = model_try(m);
    begin_items(m, c);
    bool applied = model_net(m, c->player, decide_items, &run);

    if (applied && m->level_11 && has_adjustment(c) &&
        memchr(run.fees.is_unstaked, true, c->n_items) != NULL) {
        model_undo(m, mark);
        m->call = call;
        model_plan_fees_again(m, c, &run.fees);
        mark = model_try(m);
        begin_items(m, c);
        applied = model_net(m, c->player, decide_items, &run);
    }
    if (!applied) {
        struct outcome *refused = &out->items[run.passed];

        model_undo(m, mark);
        run.deed.marks = NULL;
        if (verdict_is_recorded(refused->verdict) &&
            (m->phase != CLUSTER_OPEN || refused->record.seq == 0)) {
            model_decline(m, &run.deed, refused->verdict, refused);
        } else if (verdict_is_recorded(refused->verdict)) {
            model_write_down(m, &run.deed, refused->verdict, refused);
            if (c->enters_id) {
                take_id(m, c, m->seq, 0);
            }
        }
        refuse(o, refused, run.passed);
        return;
    }
    model_note_fees(m, c, &run.fees);
    if (c->close_round) {
        close_round_after(m, c);
    }
    model_keep(m);
    o->n_items = c->n_items;
}
