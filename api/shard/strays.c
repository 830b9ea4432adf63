#include "api/shard/strays.h"

#include "api/shard/placement_cache.h"
#include "statemachine/types/dialect/payment.h"
#include "statemachine/types/dialect/play.h"

/* A repair's epoch is at least the Unix time in seconds. Other epochs count from 1. */
enum { REPAIRED_EPOCH_MIN = 1000000000 };

/* In the placement cache, under the complement of the epoch. A repair ends with a new epoch. */
enum { CACHED_SINGLE = 1, CACHED_DUPLICATE };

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

struct survey {
    const struct placement *players;
    size_t n;
    bool *has_strays;
};

static int survey_page(const struct shard_call *call, unsigned shard, const struct survey *s,
                       const size_t *indexes, size_t n)
{
    struct bytes page = {0}, reply = {0};
    char mark[DUPLICATE_MARK_BYTES];

    for (size_t i = 0; i < n; i++) {
        struct slice name = duplicate_mark(s->players[indexes[i]].player, shard, mark);

        placement_append(&page, (struct placement){name, shard});
    }
    const struct query q = {QUERY_DIRECTORY, .payload = slice_of_bytes(&page)};
    int rc = shard_query(call, shard, TICKET_QUERY, &q, &reply);

    for (size_t i = 0; rc == 0 && i < n && i < reply.len; i++) {
        bool marked = reply.base[i] != SHARD_NONE;

        s->has_strays[indexes[i]] = marked;
        placement_cache_put(call->shards->placements, ~call->topology->map.epoch,
                            (struct placement){s->players[indexes[i]].player,
                                               marked ? CACHED_DUPLICATE : CACHED_SINGLE});
    }
    bytes_release(&page);
    bytes_release(&reply);
    return rc;
}

static unsigned cached(const struct shard_call *call, struct slice player)
{
    return placement_cache_get(call->shards->placements, ~call->topology->map.epoch, player);
}

static int survey_shard(struct shard_call *call, unsigned shard, void *context)
{
    const struct survey *s = context;
    size_t indexes[DIRECTORY_PAGE_MAX], n = 0;
    int rc = 0;

    for (size_t i = 0; rc == 0 && i < s->n; i++) {
        if (s->players[i].shard == shard) {
            unsigned known = cached(call, s->players[i].player);

            s->has_strays[i] = known == CACHED_DUPLICATE;
            indexes[n] = i;
            n += known == SHARD_NONE;
        }
        if (n == DIRECTORY_PAGE_MAX || (n > 0 && i + 1 == s->n)) {
            rc = survey_page(call, shard, s, indexes, n);
            n = 0;
        }
    }
    return rc;
}

uint64_t strays_survey(const struct shard_call *call, const struct placement *players, size_t n,
                       bool *has_strays)
{
    struct survey s = {players, n, has_strays};
    uint64_t unknown = 0;

    for (size_t i = 0; i < n; i++) {
        bool possible =
            call->topology->map.epoch >= REPAIRED_EPOCH_MIN && players[i].shard != SHARD_NONE;
        unsigned known = possible ? cached(call, players[i].player) : CACHED_SINGLE;

        has_strays[i] = known == CACHED_DUPLICATE;
        unknown |= known == SHARD_NONE ? SHARD_BIT(players[i].shard) : 0;
    }
    return unknown == 0 ? 0 : shards_fan_out(call, unknown, survey_shard, &s);
}

static bool takes_money(const struct command *c)
{
    if (c->type == COMMAND_PAYMENT) {
        return c->payload.base[0] == PAYMENT_REFUNDED || c->payload.base[0] == PAYMENT_DISPUTED;
    }
    return c->type == COMMAND_REFUND || c->type == COMMAND_CHARGEBACK || c->type == COMMAND_VOID ||
           c->type == COMMAND_ROLLBACK;
}

static int freeze_until_merge(struct shard_call *call, struct slice player)
{
    struct gate_view view;

    gate_view(call->shards->gate, &view);
    const struct actor node = {slice_of("florind"),   slice_of("florin.conf"), slice_of("none"),
                               slice_of("duplicate"), ROLE_OPERATOR,           view.node_id};

    return strays_freeze(call, node, player,
                         "Money was taken from a stray copy. Run: florinctl shard merge");
}

/* What a copy has under an id. */
enum knowledge { KNOWS_NOTHING, KNOWS_REJECTION, KNOWS_SUCCESS, KNOWS_REVERSAL };

struct search {
    struct shard_call *call;
    const struct command *command;
    struct placement owner;
    unsigned stray; /* SHARD_NONE until one knows more than the owner */
    bool takes;     /* a step takes money, and is no repeat on a stray */
};

static enum knowledge knowledge_of(const struct owner *found, struct slice player,
                                   bool any_reporter)
{
    if (!slice_is(player, found->player) || (found->match < MATCH_CONCLUSIVE && !any_reporter)) {
        return found->match == MATCH_TOMBSTONE ? KNOWS_REJECTION : KNOWS_NOTHING;
    }
    if (found->standing <= STANDING_REJECTED) {
        return KNOWS_REJECTION;
    }
    return found->reversed ? KNOWS_REVERSAL : KNOWS_SUCCESS;
}

/* Sets *best to the copy that knows most about an id, the owner among equals, or to SHARD_NONE. */
static int find_copy(struct search *s, enum owned_kind kind, struct slice id, bool is_original,
                     unsigned *best)
{
    const struct command *c = s->command;
    const struct query q = {QUERY_OWNER,
                            c->provider.len > 0 ? c->provider : c->principal,
                            id,
                            s->owner.player,
                            .name = c->gateway,
                            .seq = kind};
    bool any_reporter =
        is_original &&
        (c->type == COMMAND_REFUND || c->type == COMMAND_CHARGEBACK || c->type == COMMAND_REVERSAL);
    const enum knowledge enough = is_original ? KNOWS_REVERSAL : KNOWS_SUCCESS;
    enum knowledge most = KNOWS_NOTHING;

    *best = SHARD_NONE;
    /* The owner takes the turn of the home shard, which has no strays. */
    for (unsigned i = SHARD_HOME; id.len > 0 && most < enough && i <= s->call->topology->map.count;
         i++) {
        unsigned shard = i == SHARD_HOME ? s->owner.shard : i;
        struct owner found;

        if (i != SHARD_HOME && i == s->owner.shard) {
            continue;
        }
        if (directory_match(s->call, shard, TICKET_QUERY, &q, &found) != 0) {
            return -1;
        }
        enum knowledge knows = knowledge_of(&found, s->owner.player, any_reporter);

        *best = knows > most ? shard : *best;
        most = knows > most ? knows : most;
    }
    return 0;
}

/* A step belongs to the copy that has its id. A new one belongs to the copy of its original. */
static int add_step(struct search *s, const struct play_step *step, bool takes)
{
    const struct command *c = s->command;
    unsigned copy;
    int rc = find_copy(s, c->type == COMMAND_GRANT ? OWNED_GRANT : OWNED_TRANSACTION, step->id,
                       false, &copy);

    if (rc == 0 && copy == SHARD_NONE && c->type == COMMAND_PAYMENT) {
        rc = find_copy(s, OWNED_UNALLOCATED, step->id, false, &copy);
    }
    s->takes |= takes && (copy == SHARD_NONE || copy == s->owner.shard);
    if (rc == 0 && copy == SHARD_NONE) {
        rc = find_copy(s, OWNED_REFERENCE, step->reference, true, &copy);
    }
    if (rc == 0 && copy == SHARD_NONE) {
        rc = find_copy(s, OWNED_TRANSACTION, step->target, true, &copy);
    }
    if (copy != SHARD_NONE && copy != s->owner.shard) {
        s->stray = copy;
    }
    return rc;
}

static int add_steps(struct search *s)
{
    const struct command *c = s->command;
    struct play_step step = {.id = c->id, .target = c->original.len > 0 ? c->original : c->bet};
    int rc = add_step(s, &step, takes_money(c));

    for (unsigned i = 0; rc == 0 && i < c->n_items; i++) {
        const struct command_item *item = &c->items[i];

        step.id = item->id;
        step.target = item->original.len > 0 ? item->original : item->bet;
        rc = add_step(s, &step, item->type == COMMAND_ROLLBACK);
    }
    if (c->type == COMMAND_PLAY) {
        struct cursor in = cursor_of(c->payload.base + 1, c->payload.len - 1);

        while (rc == 0 && in.left > 0 && !in.failed) {
            step = play_step_take(&in);
            rc = add_step(s, &step, step.type == COMMAND_ROLLBACK);
        }
    }
    return rc;
}

/* One step on a stray takes the whole command there. That copy is frozen, and a merge counts once
 * what it books a second time. */
int strays_choose(struct shard_call *call, const struct command *c, struct slice player,
                  unsigned *shard)
{
    struct search s = {call, c, .owner = {player, *shard}};

    if (add_steps(&s) != 0) {
        return -1;
    }
    if (s.stray == SHARD_NONE) {
        return 0;
    }
    *shard = s.stray;
    return s.takes && !c->dry_run ? freeze_until_merge(call, player) : 0;
}

int strays_follow(struct shard_call *call, const struct command *c, struct slice player,
                  unsigned *shard)
{
    bool has_strays;

    if (c->id.len == 0 && c->original.len == 0 && c->n_items == 0 && c->type != COMMAND_PLAY) {
        return 0;
    }
    if (strays_survey(call, &(struct placement){player, *shard}, 1, &has_strays) != 0) {
        return -1;
    }
    return has_strays ? strays_choose(call, c, player, shard) : 0;
}

int strays_follow_found(struct shard_call *call, const struct command *c, const struct owner *found,
                        unsigned *shard)
{
    const struct slice player = slice_of(found->player);
    const struct query repeat = {QUERY_OWNER, c->principal, c->id, player, .name = c->gateway};
    struct owner booked = {0};

    *shard = found->shard;
    if (found->standing == STANDING_OWN && player.len > 0) {
        return strays_follow(call, c, player, shard);
    }
    if (found->standing != STANDING_STRAY || !takes_money(c) || c->dry_run) {
        return 0;
    }
    if (c->id.len > 0 && directory_match(call, found->shard, TICKET_QUERY, &repeat, &booked) != 0) {
        return -1;
    }
    return booked.match >= MATCH_CONCLUSIVE ? 0 : freeze_until_merge(call, player);
}
