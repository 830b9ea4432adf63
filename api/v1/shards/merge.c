/* GET /v1/shards/duplicates and POST /v1/shards/duplicates/{id}/merge. */
#include "api/request/fields.h"
#include "api/request/parameters.h"
#include "api/request/submit.h"
#include "api/shard/strays.h"
#include "api/v1/render.h"
#include "api/v1/shards/handlers.h"
#include "api/v1/shards/transfers.h"

enum { PAGE_MAX = 100 };

static int begin(struct exchange *x, struct shard_call *call)
{
    *call = routing_call(x);
    call->authoritative = true;
    return x->topology == NULL ? 0 : shards_refresh(call, SHARD_HOME);
}

static void write_transfers(struct writer *w, const struct shard_map *map, const struct bytes *plan)
{
    writer_key(w, "corrections");
    writer_open_list(w);
    for (size_t i = 0; i < transfers_count(plan); i++) {
        const struct transfer *t = transfers_at(plan, i);

        writer_open_map(w);
        writer_put_text(w, "shard", map->shards[t->shard].name);
        writer_put_string(w, "id", t->id);
        writer_put_string(w, "currency", t->currency);
        render_put_money(w, "amount", t->amount_minor, t->scale);
        writer_close_map(w);
    }
    writer_close_list(w);
}

static void write_duplicate(struct writer *w, const struct shard_map *map,
                            const struct duplicate *d, const struct bytes *plan)
{
    writer_open_map(w);
    writer_put_text(w, "player", d->player);
    writer_put_given(w, "shard", map->shards[d->owner].name);
    writer_key(w, "strays");
    writer_open_list(w);
    for (uint64_t set = duplicate_strays(d); set != 0; set &= set - 1) {
        writer_text(w, map->shards[__builtin_ctzll(set)].name);
    }
    writer_close_list(w);
    writer_put_bool(w, "contained", duplicate_is_contained(d));
    write_transfers(w, map, plan);
    writer_close_map(w);
}

struct listing {
    struct writer *w;
    unsigned n;
};

static int list_duplicate(struct shard_call *call, const struct player_walk *walk,
                          struct placement owner)
{
    struct listing *listing = walk->context;
    struct bytes plan = {0};
    struct duplicate d;

    if (duplicate_read(call, owner.player, &d) != 0) {
        return -1;
    }
    uint64_t strays = duplicate_strays(&d);

    if ((strays & -strays) != SHARD_BIT(walk->at->shard)) {
        return 0; /* listed with its first stray */
    }
    int rc = d.owner == SHARD_NONE ? 0 : transfers_plan(call, &d, &plan);

    if (rc == 0 && (!duplicate_is_contained(&d) || (strays & ~d.merged) != 0 || plan.len > 0)) {
        write_duplicate(listing->w, &call->topology->map, &d, &plan);
        rc = ++listing->n == PAGE_MAX;
    }
    bytes_release(&plan);
    return rc;
}

int handle_duplicate_list(struct exchange *x)
{
    struct parameter_pair after = {0};
    const struct parameter parameter = {"after", PARAMETER_PAIR, &after};
    struct listing listing = {.w = &x->w};
    struct position at = {.shard = SHARD_HOME + 1};
    struct player_walk walk = {&at, .visit = list_duplicate, .context = &listing};
    char next[PARAMETER_PAIR_MAX + 1];
    struct shard_call call;

    if (parameters_read(x, &parameter, 1) != 0 || begin(x, &call) != 0) {
        return -1;
    }
    /* A pair has no empty half, so the start of a shard is written as its name after "home". */
    if (after.first[0] != '\0' && call.topology != NULL) {
        bool starts = strcmp(after.first, SHARD_HOME_NAME) == 0;

        at.shard =
            shard_map_find(&call.topology->map, slice_of(starts ? after.second : after.first));
        memcpy(at.after, after.second, starts ? 0 : sizeof at.after);
    }
    if (at.shard <= SHARD_HOME) {
        return problem_set(&x->problem, PROBLEM_MALFORMED,
                           "after: expected the `next` of the previous response");
    }
    writer_open_map(&x->w);
    writer_key(&x->w, "duplicates");
    writer_open_list(&x->w);
    if (call.topology != NULL && players_walk(&call, &walk) != 0) {
        return -1;
    }
    writer_close_list(&x->w);
    writer_key(&x->w, "next");
    if (call.topology == NULL || at.shard > call.topology->map.count) {
        writer_null(&x->w);
    } else {
        struct slice name = call.topology->map.shards[at.shard].name;
        bool starts = at.after[0] == '\0';

        parameters_format_pair(starts ? slice_of(SHARD_HOME_NAME) : name,
                               starts ? name : slice_of(at.after), next);
        writer_text(&x->w, slice_of(next));
    }
    writer_close_map(&x->w);
    return 0;
}

/* Money that is held on a stray may yet be paid out or voided there. */
static int check_no_holds(const struct shard_call *call, const struct duplicate *d)
{
    const struct query q = {QUERY_BALANCES, .player = d->player};
    int rc = 0;

    for (uint64_t set = duplicate_strays(d); rc == 0 && set != 0; set &= set - 1) {
        unsigned shard = (unsigned)__builtin_ctzll(set);
        struct slice name = call->topology->map.shards[shard].name;
        struct ticket *held;
        struct answer a;

        rc = duplicate_ask(call, shard, &q, &held, &a);
        for (uint32_t i = 0; rc == 0 && i < a.n_balances; i++) {
            if (a.balances[i].available_minor < a.balances[i].balance_minor) {
                rc = problem_set(call->problem, PROBLEM_SHARD_CONFLICT,
                                 "The copy on shard %.*s has a pending withdrawal or a held win. "
                                 "Cancel or release it by its id alone, then repeat the merge.",
                                 (int)name.len, name.base);
            }
        }
        ticket_release(held);
    }
    return rc;
}

static int book(struct exchange *x, const struct shard_call *call, struct slice reason,
                const struct transfer *t)
{
    wide_sum size = t->amount_minor < 0 ? -t->amount_minor : t->amount_minor;
    struct command c = {COMMAND_CORRECTION,
                        .principal = slice_of(x->who.name),
                        .id = slice_of(t->id),
                        .player = slice_of(x->ids[0]),
                        .currency = slice_of(t->currency),
                        .amount = {(int64_t)size, t->scale},
                        .negative = t->amount_minor < 0,
                        .reason = reason,
                        .key = slice_of(x->who.key)};
    char amount[AMOUNT_TEXT_MAX];

    if (!wide_fits_64(size)) {
        return shard_call_reject(call, VERDICT_BALANCE_OVERFLOW);
    }
    if (shard_command(call, t->shard, &c, NULL) == 0) {
        x->changed = true;
        return 0;
    }
    if (call->problem->verdict != VERDICT_INSUFFICIENT_FUNDS) {
        return -1;
    }
    /* A correction cannot create debt, so the freeze stands in for it. */
    struct shard_call freeze = *call;

    *call->problem = (struct problem){0};
    if (strays_freeze(&freeze, audit_actor(x), c.player, "The player owes money to a merge.") !=
        0) {
        return -1;
    }
    money_format(size, t->scale, amount);
    return problem_set(call->problem, PROBLEM_SHARD_CONFLICT,
                       "The player owes %s %s, has less, and is frozen. Collect or write off the "
                       "shortfall, book it as a correction, then repeat the merge.",
                       amount, t->currency);
}

static int merge(struct exchange *x, const struct shard_call *call, const struct duplicate *d,
                 struct slice reason, struct bytes *plan)
{
    if (check_no_holds(call, d) != 0 || duplicate_restrict(call, audit_actor(x), d) != 0 ||
        transfers_plan(call, d, plan) != 0) {
        return -1;
    }
    for (size_t i = 0; i < transfers_count(plan); i++) {
        const struct transfer *t = transfers_at(plan, i);

        if (book(x, call, reason, t) != 0) {
            return -1;
        }
    }
    return duplicate_set_merged(call, d);
}

int handle_duplicate_merge(struct exchange *x)
{
    static const struct field field = {"reason", FIELD_REASON, 0, true};
    struct duplicate d = {0};
    struct bytes plan = {0};
    struct shard_call call;
    struct slice reason;

    if (fields_read(x->tree.root, &field, 1, &reason, &x->problem) != 0 || begin(x, &call) != 0 ||
        (call.topology != NULL && duplicate_read(&call, slice_of(x->ids[0]), &d) != 0)) {
        return -1;
    }
    if (call.topology == NULL || duplicate_strays(&d) == 0) {
        return problem_set(&x->problem, PROBLEM_SHARD_CONFLICT,
                           "The player is no duplicate. See: florinctl shard duplicates");
    }
    if (!duplicate_is_contained(&d)) {
        return problem_set(&x->problem, PROBLEM_SHARD_CONFLICT,
                           "The copies are not frozen yet. Run: florinctl shard repair");
    }
    int rc = merge(x, &call, &d, reason, &plan);

    if (rc == 0) {
        write_duplicate(&x->w, &call.topology->map, &d, &plan);
    }
    bytes_release(&plan);
    return rc;
}
