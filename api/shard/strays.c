#include "api/shard/strays.h"

#include "statemachine/types/dialect/payment.h"

int strays_freeze(struct shard_call *call, struct actor by, struct slice player, const char *reason)
{
    struct command c = {
        COMMAND_PLAYER_UPDATE,      .player = player, .sets = SET_FROZEN, .frozen = true,
        .reason = slice_of(reason), .n_by = 1,        .by = {by}};
    struct ticket *t = ask_question(TICKET_QUERY, &(struct query){QUERY_PLAYER, .player = player},
                                    &(struct asker){call->request_id, .exempt = true});
    struct placement p = {player, SHARD_NONE};
    struct answer a;
    bool known = directory_locate(call, &p, 1) == 0 && shard_submit(call, p.shard, t) == 0 &&
                 ask_answer(t, &a, call->problem) == 0;

    ticket_release(t);
    if (!known || a.profile.frozen) {
        return known ? 0 : -1;
    }
    return shard_command(call, p.shard, &c, NULL);
}

static bool takes_money(const struct command *c)
{
    if (c->type == COMMAND_PAYMENT) {
        return c->payload.base[0] == PAYMENT_REFUNDED || c->payload.base[0] == PAYMENT_DISPUTED;
    }
    return !c->dry_run &&
           (c->type == COMMAND_REFUND || c->type == COMMAND_CHARGEBACK || c->type == COMMAND_VOID);
}

int strays_secure(struct shard_call *call, const struct command *c, const struct owner *found)
{
    if (found->standing != STANDING_STRAY || !takes_money(c)) {
        return 0;
    }
    const struct query repeat = {QUERY_OWNER, c->principal, c->id, slice_of(found->player),
                                 .name = c->gateway};
    struct owner booked = {0};
    struct gate_view view;

    if (c->id.len > 0 && directory_match(call, found->shard, TICKET_QUERY, &repeat, &booked) != 0) {
        return -1;
    }
    if (booked.match >= MATCH_CONCLUSIVE) {
        return 0;
    }
    gate_view(call->shards->gate, &view);
    const struct actor node = {slice_of("florind"),   slice_of("florin.conf"), slice_of("none"),
                               slice_of("duplicate"), ROLE_OPERATOR,           view.node_id};

    return strays_freeze(call, node, slice_of(found->player),
                         "Money was taken from a stray copy. Run: florinctl shard merge");
}

int strays_follow(struct shard_call *call, const struct command *c, unsigned *shard)
{
    const struct query q = {QUERY_OWNER, c->principal, c->original, c->player, .name = c->gateway};
    struct owner own, found;

    if (c->type != COMMAND_REFUND && c->type != COMMAND_CHARGEBACK && c->type != COMMAND_REVERSAL) {
        return 0;
    }
    if (directory_match(call, *shard, TICKET_STALE_QUERY, &q, &own) != 0) {
        return -1;
    }
    if (own.standing != STANDING_REJECTED) {
        return 0;
    }
    for (unsigned other = SHARD_HOME + 1; other <= call->topology->map.count; other++) {
        if (other == *shard) {
            continue;
        }
        if (directory_match(call, other, TICKET_QUERY, &q, &found) != 0) {
            return -1;
        }
        if (found.standing == STANDING_STRAY && slice_is(c->player, found.player)) {
            *shard = other;
            return strays_secure(call, c, &found);
        }
    }
    return 0;
}
