/* POST /v1/shards/repair: makes the shards agree again, and readmits those that were restored.
 *
 * Every repair does all stages, because no shard can tell what another has lost. A request does a
 * bounded part and returns a cursor. A restored shard keeps its restrictions until the last step
 * gives it a map with its cluster_id. */
#include <sodium.h>
#include <sys/param.h>

#include "api/codec/time.h"
#include "api/request/fields.h"
#include "api/request/submit.h"
#include "api/shard/catalogue.h"
#include "api/shard/directory.h"
#include "api/shard/handovers.h"
#include "api/v1/shards/catalogue_merge.h"
#include "api/v1/shards/duplicates.h"
#include "api/v1/shards/handlers.h"
#include "api/v1/shards/levels.h"
#include "api/v1/shards/map_edit.h"
#include "api/v1/shards/rivals.h"
#include "statemachine/types/dialect/payment.h"
#include "statemachine/types/level.h"
#include "statemachine/types/texts.h"

enum stage { STAGE_CATALOGUE, STAGE_PLAYERS, STAGE_PAYMENTS, STAGE_ADMISSION, STAGE_DONE };

enum { FINGERPRINT_BYTES = crypto_generichash_BYTES_MIN, CURSOR_MAX = ID_MAX + 64 };

struct repair {
    struct map_edit edit;
    struct shard_status status[SHARDS_MAX + 1];
    uint64_t restored; /* a set of shards */
    struct catalogues catalogues;
    struct shard_map newest; /* of those in the catalogues */

    /* The cursor. The repair starts over if a shard is restored in the middle of it. */
    enum stage stage;
    uint32_t epoch;                         /* that the first stage began */
    uint8_t fingerprint[FINGERPRINT_BYTES]; /* of the cluster ids */
    struct player_walk walk;                /* its shard serves STAGE_PAYMENTS too */
    uint64_t handovers;                     /* of that shard, which are done */

    uint64_t n_frozen;
    struct bytes conflicts; /* texts: the ids of payments */
    bool home_unreachable;
};

static int inspect_shard(struct shard_call *call, unsigned shard, void *context)
{
    return shard_status_read(call, shard, TICKET_QUERY, &((struct repair *)context)->status[shard]);
}

static int inspect(struct repair *r)
{
    const struct shard_map *map = &r->edit.draft.map;
    uint8_t fingerprint[FINGERPRINT_BYTES];
    struct bytes ids = {0};

    if (map_edit_begin(&r->edit, r->edit.x, true) != 0 ||
        shards_fan_out(&r->edit.call, shards_all(&r->edit.draft), inspect_shard, r) != 0) {
        return -1;
    }
    for (unsigned shard = SHARD_HOME; shard <= map->count; shard++) {
        r->restored |= r->status[shard].restored ? SHARD_BIT(shard) : 0;
        text_append(&ids, slice_of(r->status[shard].cluster_id));
    }
    crypto_generichash(fingerprint, sizeof fingerprint, ids.base, ids.len, NULL, 0);
    bytes_release(&ids);
    if (map->epoch < r->epoch || memcmp(fingerprint, r->fingerprint, sizeof fingerprint) != 0) {
        r->stage = STAGE_CATALOGUE;
    }
    memcpy(r->fingerprint, fingerprint, sizeof fingerprint);
    return 0;
}

static bool has_time(const struct repair *r)
{
    return shard_call_left_ms(&r->edit.call) > r->edit.x->timeout_ms / 2;
}

/* Above the epochs of all shards and, by the clock, those that only a backup remembers. */
static uint32_t next_epoch(const struct repair *r)
{
    uint32_t epoch =
        MAX(r->edit.draft.map.epoch + 1, (uint32_t)MIN(time_now_ms() / 1000, INT32_MAX));

    for (unsigned shard = SHARD_HOME; shard <= SHARDS_MAX; shard++) {
        epoch = MAX(epoch, r->status[shard].epoch + 1);
    }
    return epoch;
}

/* Finds the newest map. If a map has shards that the home shard lacks, adds them to the draft. */
static int compare_maps(struct repair *r)
{
    struct shard_map *draft = &r->edit.draft.map;

    r->newest = *draft;
    for (unsigned source = SHARD_HOME + 1; source <= SHARDS_MAX; source++) {
        struct shard_map map = {0};

        if (shard_map_decode(r->catalogues.maps[source], &map) != 0) {
            continue;
        }
        for (unsigned shard = SHARD_HOME; shard <= map.count; shard++) {
            struct slice name = map.shards[shard].name;

            if (shard > draft->count) {
                draft->shards[++draft->count] = map.shards[shard];
            } else if (!slice_equal(name, draft->shards[shard].name)) {
                return problem_set(r->edit.call.problem, PROBLEM_SHARD_CONFLICT,
                                   "Shard %s knows a shard %.*s that the others do not. Restore it "
                                   "from a backup that was taken after the previous repair.",
                                   r->status[source].name, (int)name.len, name.base);
            }
        }
        if (map.epoch != r->newest.epoch ? map.epoch > r->newest.epoch
                                         : map.revision > r->newest.revision) {
            r->newest = map;
        }
    }
    return 0;
}

/* Tries the endpoints that any shard has for this one. Keeps those that lead to it in r->newest,
 * unless they are the home shard's. */
static int check_endpoints(struct shard_call *call, unsigned shard, void *context)
{
    struct repair *r = context;
    struct slice tried[SHARDS_MAX + 1] = {call->topology->map.shards[shard].endpoints};
    struct slice *newest = &r->newest.shards[shard].endpoints;
    struct shard_map map;
    unsigned n = 1;

    for (unsigned source = SHARD_HOME + 1; source <= SHARDS_MAX; source++) {
        unsigned i = 0;

        if (shard_map_decode(r->catalogues.maps[source], &map) == 0 && shard <= map.count) {
            while (i < n && !slice_equal(tried[i], map.shards[shard].endpoints)) {
                i++;
            }
            tried[i] = map.shards[shard].endpoints;
            n += i == n;
        }
    }
    struct slice working = slice_of("");

    for (unsigned i = 0; i < n; i++) {
        struct shard_call part = shard_call_part(call, n - i);
        int rc = rivals_check(&part, shard, tried[i], &r->status[shard]);

        if (rc < 0) {
            return -1;
        }
        if (rc == 1 && (working.len == 0 || slice_equal(tried[i], *newest))) {
            working = tried[i];
        }
    }
    *newest = working.len > 0 ? working : tried[0];
    return 0;
}

/* A backup from before an upgrade would ignore claims and handovers. Returns 1 if it raised one. */
static int raise_levels(struct repair *r)
{
    unsigned count = r->edit.draft.map.count, level = FEATURE_LEVEL_2;
    struct shard_levels levels[SHARDS_MAX + 1];
    struct command upgrade;
    int raised = 0;

    for (unsigned shard = SHARD_HOME; shard <= count; shard++) {
        if (shard_levels_read(r->edit.x, shard, &levels[shard]) != 0) {
            return -1;
        }
        level = MAX(level, levels[shard].active);
    }
    command_upgrade(&upgrade, level);
    for (unsigned shard = count; shard >= SHARD_HOME; shard--) {
        raised |= levels[shard].active < level;
        if (levels[shard].active < level &&
            shard_command(&r->edit.call, shard, &upgrade, NULL) != 0) {
            return -1;
        }
    }
    return raised;
}

static int deliver(struct shard_call *call, unsigned shard, void *context)
{
    const struct repair *r = context;

    return catalogue_copy(call, shard, &r->status[shard], r->stage == STAGE_ADMISSION);
}

/* Stores the draft, and gives the catalogue to every shard. */
static int begin_epoch(struct repair *r)
{
    struct map_edit *edit = &r->edit;

    r->epoch = edit->draft.map.epoch = next_epoch(r);
    return map_edit_commit(edit, slice_of(SHARD_HOME_NAME), "repair") != 0 ||
                   shards_fan_out(&edit->call, shards_all(&edit->draft) & ~SHARD_BIT(SHARD_HOME),
                                  deliver, r) != 0
               ? -1
               : 0;
}

/* Changes nothing while a rival answers. Leaves the stage to be repeated after it has learned of
 * further shards, or has raised a level, which may have changed the map. */
static int recover_catalogue(struct repair *r)
{
    struct shard_map *map = &r->edit.draft.map;
    uint64_t known = shards_all(&r->edit.draft);
    int rc;

    if (catalogues_read(&r->edit.call, &r->catalogues) != 0 || compare_maps(r) != 0 ||
        shards_fan_out(&r->edit.call, known, check_endpoints, r) != 0) {
        return -1;
    }
    if (shards_all(&r->edit.draft) != known) {
        return map_edit_commit(&r->edit, slice_of(SHARD_HOME_NAME), "repair");
    }
    if ((rc = raise_levels(r)) != 0) {
        return rc < 0 ? -1 : 0;
    }
    for (unsigned n = SHARD_HOME; n <= map->count; n++) {
        map->shards[n].cluster_id = slice_of(r->status[n].restored ? "" : r->status[n].cluster_id);
        map->shards[n].endpoints = r->newest.shards[n].endpoints;
        if (r->newest.count == map->count) {
            map->shards[n].weight = r->newest.shards[n].weight;
        }
    }
    map->epoch = next_epoch(r);
    if (catalogues_merge(&r->edit.call, &r->catalogues, map) != 0 || begin_epoch(r) != 0) {
        return -1;
    }
    r->stage = STAGE_PLAYERS;
    r->walk = (struct player_walk){.shard = SHARD_HOME + 1};
    return 0;
}

static int contain(struct shard_call *call, const struct player_walk *walk, struct placement owner)
{
    struct repair *r = walk->context;
    struct duplicate d;

    if (duplicate_read(call, owner.player, &d) != 0) {
        return -1;
    }
    r->n_frozen += !duplicate_is_contained(&d);
    return duplicate_contain(call, audit_actor(r->edit.x), &d);
}

static int recover_players(struct repair *r)
{
    r->walk.enters = true;
    r->walk.visit = contain;
    r->walk.context = r;
    if (players_walk(&r->edit.call, &r->walk) != 0) {
        return -1;
    }
    if (r->walk.shard > r->edit.draft.map.count) {
        r->stage = STAGE_PAYMENTS;
        r->walk.shard = SHARD_HOME;
        r->handovers = 0;
    }
    return 0;
}

/* An unallocated payment has placed the player that it names, who may not exist. This follows
 * the players of all shards, because the payment may have moved away from one who does. */
static int enter_payees(struct repair *r, unsigned shard)
{
    struct query q = {QUERY_UNALLOCATED, .seq = UNALLOCATED_ANY, .limit = DIRECTORY_PAGE_MAX};
    struct placement payees[DIRECTORY_PAGE_MAX];
    struct bytes page = {0};
    int rc;

    do {
        struct bytes previous = page; /* the query's cursor borrows from it */
        size_t n = 0;

        bytes_init(&page);
        rc = shard_query(&r->edit.call, shard, TICKET_QUERY, &q, &page);
        bytes_release(&previous);
        struct cursor in = cursor_of(page.base, page.len);
        while (cursor_u8(&in) == 1 && n < DIRECTORY_PAGE_MAX) {
            payees[n] = (struct placement){unallocated_take(&in).named_player, shard};
            n += payees[n].player.len > 0;
        }
        q.name = text_take_id(&in);
        q.id = text_take_long_id(&in);
        rc = rc != 0 ? -1 : directory_place(&r->edit.call, payees, n);
    } while (rc == 0 && q.id.len > 0);
    bytes_release(&page);
    return rc;
}

static int recover_payments(struct repair *r)
{
    struct shard_call call = r->edit.call;

    do {
        int rc = handover_repeat(&call, r->walk.shard, ++r->handovers, &r->conflicts);

        if (rc < 0 || (rc == 1 && enter_payees(r, r->walk.shard) != 0)) {
            return -1;
        }
        if (rc == 1) {
            r->walk.shard++;
            r->handovers = 0;
        }
    } while (r->walk.shard <= r->edit.draft.map.count && has_time(r));
    r->stage = r->walk.shard > r->edit.draft.map.count ? STAGE_ADMISSION : STAGE_PAYMENTS;
    return 0;
}

static int admit(struct repair *r)
{
    struct shard_map *map = &r->edit.draft.map;
    struct shard_call part = shard_call_part(&r->edit.call, 2);
    int reachable =
        rivals_check(&part, SHARD_HOME, map->shards[SHARD_HOME].endpoints, &r->status[SHARD_HOME]);

    for (unsigned shard = SHARD_HOME; shard <= map->count; shard++) {
        map->shards[shard].cluster_id = slice_of(r->status[shard].cluster_id);
    }
    if (reachable < 0 || begin_epoch(r) != 0) {
        return -1;
    }
    r->home_unreachable = reachable == 0;
    r->stage = STAGE_DONE;
    return 0;
}

static int advance(struct repair *r)
{
    if (r->edit.draft.map.revision == 0) { /* unsharded */
        r->stage = STAGE_DONE;
        return 0;
    }
    switch (r->stage) {
    case STAGE_CATALOGUE:
        return recover_catalogue(r);
    case STAGE_PLAYERS:
        return recover_players(r);
    case STAGE_PAYMENTS:
        return recover_payments(r);
    default:
        return admit(r);
    }
}

static void write_cursor(struct writer *w, const struct repair *r)
{
    char next[2 * CURSOR_MAX + 1];
    struct bytes out = {0};

    bytes_append_u8(&out, (uint8_t)r->stage);
    bytes_append_u32(&out, r->epoch);
    bytes_append(&out, r->fingerprint, sizeof r->fingerprint);
    bytes_append_u8(&out, (uint8_t)r->walk.shard);
    text_append(&out, slice_of(r->walk.after));
    bytes_append_u64(&out, r->handovers);
    writer_text(w, slice_of(sodium_bin2hex(next, sizeof next, out.base, out.len)));
    bytes_release(&out);
}

static bool read_cursor(struct slice hex, struct repair *r)
{
    uint8_t raw[CURSOR_MAX];
    size_t len = 0;
    int rc = sodium_hex2bin(raw, sizeof raw, hex.base, hex.len, NULL, &len, NULL);
    struct cursor in = cursor_of(raw, len);

    r->stage = cursor_u8(&in);
    r->epoch = cursor_u32(&in);
    cursor_copy(&in, r->fingerprint, sizeof r->fingerprint);
    r->walk.shard = cursor_u8(&in);
    struct slice after = text_take_long_id(&in);

    r->handovers = cursor_u64(&in);
    if (rc != 0 || in.failed || in.left > 0 || r->stage >= STAGE_DONE ||
        (r->stage == STAGE_PLAYERS && r->walk.shard <= SHARD_HOME)) {
        return false;
    }
    memcpy(r->walk.after, after.base, after.len);
    return true;
}

static void write_progress(struct writer *w, const struct repair *r)
{
    writer_open_map(w);
    writer_key(w, "restored");
    writer_open_list(w);
    for (uint64_t set = r->restored; set != 0; set &= set - 1) {
        writer_text(w, slice_of(r->status[__builtin_ctzll(set)].name));
    }
    writer_close_list(w);
    writer_put_u64(w, "players", r->walk.n_players);
    writer_put_u64(w, "frozen", r->n_frozen);
    writer_key(w, "conflicts");
    writer_open_list(w);
    for (struct cursor in = cursor_of(r->conflicts.base, r->conflicts.len); in.left > 0;) {
        writer_text(w, text_take(&in));
    }
    writer_close_list(w);
    if (r->stage == STAGE_DONE) {
        writer_put_bool(w, "home_reachable", !r->home_unreachable);
    }
    writer_key(w, "next");
    if (r->stage == STAGE_DONE) {
        writer_null(w);
    } else {
        write_cursor(w, r);
    }
    writer_close_map(w);
}

int handle_shard_repair(struct exchange *x)
{
    static const struct field field = {"after", FIELD_SKIP, 0, false};
    struct slice after = value_text(value_get(x->tree.root, "after"));
    struct repair r = {.edit.x = x};

    if (x->tree.root != NULL && fields_read(x->tree.root, &field, 1, &r, &x->problem) != 0) {
        return -1;
    }
    if (after.len > 0 && !read_cursor(after, &r)) {
        return field_wrong(&field, "the `next` of the previous response", &x->problem);
    }
    int rc = inspect(&r);

    if (rc == 0 && r.stage == STAGE_PAYMENTS && r.walk.shard > r.edit.draft.map.count) {
        rc = field_wrong(&field, "the `next` of the previous response", &x->problem);
    }
    if (rc == 0 && (rc = advance(&r)) == 0) {
        write_progress(&x->w, &r);
    }
    catalogues_release(&r.catalogues);
    bytes_release(&r.conflicts);
    return rc;
}
