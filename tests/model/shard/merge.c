/* The owner's part of a merge, for bets and wins. tests/laws/merge covers the other records. */
#include "tests/model/bonus/rules.h"
#include "tests/model/reopening/rules.h"
#include "tests/model/shard/rules.h"
#include "tests/model/settle/rules.h"

static enum adoption_result compare(const struct record *own, const struct record *r)
{
    return own->verdict == VERDICT_APPLIED && own->type == r->type &&
                   slice_equal(own->player, r->player) &&
                   own->requested_minor == r->requested_minor &&
                   (r->requested_minor == 0 || slice_equal(own->currency, r->currency))
               ? ADOPTION_KNOWN
               : ADOPTION_DIFFERS;
}

static enum adoption_result adopt(struct model *m, const struct record *r, uint64_t origin)
{
    const struct command c = {r->type,
                              origin,
                              r->principal,
                              r->id,
                              r->player,
                              r->currency,
                              {r->requested_minor, r->scale},
                              .round = r->round};
    struct deed d = {&c, model_transaction(m, c.principal, c.player, c.id), .debit = r->debit,
                     .credit = r->credit};

    if (d.own->seq != 0) {
        return compare(&m->records[d.own->seq - 1], r);
    }
    if (model_named(m, &d) != VERDICT_APPLIED || d.own->rolled_by != 0 ||
        (c.round.len > 0 && model_round(m, c.principal, c.player, c.round)->voided)) {
        return ADOPTION_DIFFERS;
    }
    m->call.has_waiver = m->call.adopts = true;
    if (r->type == COMMAND_BET) {
        model_split_bet(m, &d);
    }
    if (model_overdraw(m, &d) != VERDICT_APPLIED ||
        model_move(m, &d, d.debit, d.credit, d.asked) != VERDICT_APPLIED ||
        (r->type == COMMAND_WIN && model_replace(m, &d) != VERDICT_APPLIED)) {
        return ADOPTION_DIFFERS;
    }
    if (r->type == COMMAND_WIN) {
        model_split_win(m, &d);
    }
    model_write_down(m, &d, VERDICT_APPLIED, &(struct outcome){0});
    return ADOPTION_BOOKED;
}

enum verdict model_merge(struct model *m, const struct command *c, struct outcome *o)
{
    if (!model_player(m, c->player)->exists) {
        return VERDICT_UNKNOWN_PLAYER;
    }
    bytes_clear(&m->payload);
    for (struct cursor in = cursor_of(c->payload.base + 1, c->payload.len - 1); in.left > 0;) {
        struct record r;

        merge_item_take(&in, &r);
        bytes_append_u8(&m->payload, (uint8_t)adopt(m, &r, c->origin));
    }
    o->payload = slice_of_bytes(&m->payload);
    return VERDICT_APPLIED;
}
