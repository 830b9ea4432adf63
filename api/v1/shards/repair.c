/* POST /v1/shards/repair: makes the shards agree again, and readmits those that were restored.
 *
 * Every repair does all stages, because no shard can tell what another has lost. A request does a
 * bounded part and returns a cursor. A restored shard keeps its restrictions until the last step
 * gives it a map with its cluster_id. */
#include "api/v1/shards/repair.h"

#include <sodium.h>

#include "api/request/fields.h"
#include "api/request/submit.h"
#include "api/shard/directory.h"
#include "api/shard/handovers.h"
#include "api/v1/shards/handlers.h"
#include "api/v1/shards/rivals.h"
#include "statemachine/types/dialect/payment.h"
#include "statemachine/types/texts.h"

enum { CURSOR_MAX = ID_MAX + 64 };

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
    if (reachable < 0 || repair_begin_epoch(r) != 0) {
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
        return repair_catalogue(r);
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
