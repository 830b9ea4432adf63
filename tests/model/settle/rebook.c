/* The held settle that pays what the deferred reversals of a command have left. */
#include <inttypes.h>
#include <stdio.h>

#include "statemachine/types/dialect/foreign_id.h"
#include "tests/model/settle/rules.h"
#include "tests/model/staff/rules.h"

static const struct m_note *note_of(struct model *m, const struct record *r)
{
    return &m->notes[r->seq - 1];
}

int64_t model_owed_of(struct model *m, const struct record *settle, const struct record *without)
{
    wide_sum owed = settle->amount_minor - model_unreplaced(m, settle, without);

    if (!model_stands(m, settle) && !model_is_suspended(m, settle)) {
        return 0;
    }
    for (const struct record *r = newest_of(m, settle->player); r != settle; r = older_than(m, r)) {
        const struct m_note *note = note_of(m, r);

        owed -= note->rebooks_seq == settle->seq ? note->rebooked_minor : 0;
        if (note->settle_seq == settle->seq && r->verdict == VERDICT_APPLIED) {
            owed -=
                r->type == COMMAND_WIN && r != without && model_stands(m, r) ? r->amount_minor : 0;
            owed -= note->suspends ? r->requested_minor : 0;
        }
    }
    return owed > 0 ? (int64_t)owed : 0;
}

static bool rebook(struct model *m, const struct record *settle, struct slice id, uint64_t origin)
{
    struct command c = {COMMAND_VOID,
                        origin,
                        settle->actor,
                        .player = settle->player,
                        .provider = settle->principal,
                        .reason =
                            slice_of("Automatic: a win that replaced the settle was reversed, "
                                     "and another credit may have paid it.")};
    const struct command names = {
        .provider = c.provider, .player = c.player, .currency = settle->currency};
    const struct record *standing = model_standing_settle(m, &names, settle->round);
    const int64_t owed = model_owed_of(m, settle, NULL);
    const wide_sum amount = (wide_sum)owed + model_unreplaced(m, standing, NULL);
    struct outcome o = {.verdict = amount > INT64_MAX ? VERDICT_BAD_AMOUNT : VERDICT_APPLIED};
    const uint64_t seq_before = m->seq;

    if (standing != NULL && o.verdict == VERDICT_APPLIED) {
        c.original = standing->id;
        model_review(m, &c, &o);
        if (o.verdict == VERDICT_APPLIED) {
            m->notes[m->seq - 1].suspends = true;
        }
    }
    if (o.verdict != VERDICT_APPLIED) {
        return false;
    }
    c.type = COMMAND_SETTLE;
    c.original = slice_of("");
    c.id = id;
    c.round = settle->round;
    c.bet = settle->bet;
    c.currency = settle->currency;
    c.amount = (struct decimal){(int64_t)amount, settle->scale};
    model_settle(m, &c, &o);
    if (o.verdict != VERDICT_APPLIED || m->seq == seq_before + (standing != NULL)) {
        return false;
    }
    m->notes[m->seq - 1].rebooks_seq = settle->seq;
    m->notes[m->seq - 1].rebooked_minor = owed;
    return true;
}

static bool try_rebook(struct model *m, const struct record *settle, struct slice id,
                       uint64_t origin)
{
    const struct m_mark mark = model_try(m);
    const bool is_booked = id.len <= SETTLE_ID_MAX && rebook(m, settle, id, origin);

    if (is_booked) {
        model_keep(m);
    } else {
        model_undo(m, mark);
    }
    return is_booked;
}

void model_hold_deferred(struct model *m, uint64_t origin)
{
    const struct m_context call = m->call;

    m->call = (struct m_context){.type = COMMAND_SETTLE, .has_waiver = true};
    for (uint64_t seq = m->seq; seq > call.seq_before; seq--) {
        const struct record *r = &m->records[seq - 1];
        const uint64_t settle_seq = r->type == COMMAND_ROLLBACK ? note_of(m, r)->settle_seq : 0;
        const struct record *settle = settle_seq == 0 ? NULL : &m->records[settle_seq - 1];
        char id[ID_MAX + 1];

        m->call.seq_before = m->seq;
        m->call.rebooks = settle;
        if (settle != NULL && model_owed_of(m, settle, NULL) > 0 &&
            !try_rebook(m, settle, foreign_id_derive(r->original, slice_of("held"), id), origin)) {
            snprintf(id, sizeof id, "reversal:held:%" PRIu64, m->seq + 1);
            try_rebook(m, settle, slice_of(id), origin);
        }
    }
    m->call = call;
}
