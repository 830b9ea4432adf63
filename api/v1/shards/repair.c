/* POST /v1/shards/repair: readmits the shards that were restored from backups.
 *
 * A restored home shard first recovers the catalogue from the shard with the longest log, then
 * enters every other shard's players in its directory. Then every restored shard regains its
 * feature level and its handovers. A request does a bounded part of that and returns a cursor. The
 * last step records the new cluster ids, which lifts the restrictions. */
#include <sodium.h>

#include "api/request/fields.h"
#include "api/shard/catalogue.h"
#include "api/shard/directory.h"
#include "api/shard/handovers.h"
#include "api/v1/shards/handlers.h"
#include "api/v1/shards/levels.h"
#include "api/v1/shards/map_edit.h"
#include "statemachine/types/dialect/payment.h"
#include "statemachine/types/level.h"
#include "statemachine/types/texts.h"

enum { PAYMENTS = 2 * SHARDS_MAX };

struct repair {
    struct map_edit edit;
    char cluster_ids[SHARDS_MAX + 1][SHORT_ID_MAX + 1];
    uint64_t versions[SHARDS_MAX + 1];
    uint64_t restored; /* a set of shards */
    uint64_t n_players;
    /* The shard being read (SHARD_NONE: the catalogue), then the position among its players.
     * Later, PAYMENTS plus the shard, then the u64 number of its handovers that are done. */
    uint8_t cursor[1 + LIST_CURSOR_MAX];
    size_t cursor_len;
};

static int inspect_shard(struct shard_call *call, unsigned shard, void *context)
{
    struct repair *r = context;
    struct shard_state state;

    if (shard_read_state(call, shard, TICKET_QUERY, &state) != 0) {
        return -1;
    }
    r->versions[shard] = state.catalogue_version;
    memcpy(r->cluster_ids[shard], call->shards->cluster_id, sizeof r->cluster_ids[shard]);
    return shard == call->topology->self ? 0 : shard_identify(call, shard, r->cluster_ids[shard]);
}

static int inspect(struct repair *r)
{
    struct shard_map *map = &r->edit.draft.map;

    if (shards_fan_out(&r->edit.call, shards_all(&r->edit.draft), inspect_shard, r) != 0) {
        return -1;
    }
    for (unsigned shard = SHARD_HOME; shard <= map->count; shard++) {
        if (!slice_is(map->shards[shard].cluster_id, r->cluster_ids[shard])) {
            r->restored |= SHARD_BIT(shard);
            map->shards[shard].cluster_id = slice_of(r->cluster_ids[shard]);
        }
    }
    return 0;
}

/* Copies from the start, because the home shard may have logged changes since its restore. If the
 * recovered map has further shards, the next request repeats this step with them. */
static int recover_catalogue(struct repair *r)
{
    struct shard_call call = r->edit.call;
    unsigned count = call.topology->map.count, longest = count;

    for (unsigned shard = SHARD_HOME + 1; shard < count; shard++) {
        longest = r->versions[shard] > r->versions[longest] ? shard : longest;
    }
    if (catalogue_copy(&call, TICKET_QUERY, longest, SHARD_HOME, 0) != 0 ||
        shards_refresh(&call, SHARD_HOME) != 0) {
        return -1;
    }
    r->cursor[0] = call.topology->map.count > count ? SHARD_NONE : SHARD_HOME + 1;
    r->cursor_len = 1;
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

static int enter_players(struct repair *r, struct list_step step)
{
    struct placement players[DIRECTORY_PAGE_MAX];
    unsigned shard = r->cursor[0];
    struct list_item item;
    size_t n = 0;

    while (n < DIRECTORY_PAGE_MAX && list_step_next(&step, &item) == 1) {
        players[n++] = (struct placement){item.name, shard};
    }
    if (directory_place(&r->edit.call, players, n) != 0) {
        return -1;
    }
    for (size_t i = 0; i < n; i++) {
        if (players[i].shard != shard) {
            return problem_set(r->edit.call.problem, PROBLEM_SHARD_CONFLICT,
                               "Two shards claim player %.*s. Restore a backup that was taken "
                               "after the previous repair.",
                               (int)players[i].player.len, players[i].player.base);
        }
    }
    r->n_players += n;
    r->cursor[0] = (uint8_t)(step.cursor.len > 0 ? shard : shard + 1);
    memcpy(r->cursor + 1, step.cursor.base, step.cursor.len);
    r->cursor_len = 1 + step.cursor.len;
    return 0;
}

static int recover_directory(struct repair *r)
{
    const struct shard_call *call = &r->edit.call;
    struct bytes page = {0};
    int rc;

    do {
        const struct query q = {
            QUERY_LIST, .limit = DIRECTORY_PAGE_MAX,
            .list = {LIST_PLAYERS, .cursor = {(const char *)r->cursor + 1, r->cursor_len - 1}}};

        bytes_clear(&page);
        rc = shard_query(call, r->cursor[0], TICKET_QUERY, &q, &page);
        rc = rc != 0 ? -1 : enter_players(r, list_step_of(slice_of_bytes(&page)));
    } while (rc == 0 && r->cursor[0] <= r->edit.draft.map.count &&
             shard_call_left_ms(call) > r->edit.x->timeout_ms / 2);
    bytes_release(&page);
    return rc;
}

static void seek_payments(struct repair *r, unsigned shard, uint64_t done)
{
    r->cursor[0] = (uint8_t)(PAYMENTS + shard);
    store_le64(r->cursor + 1, done);
    r->cursor_len = 1 + sizeof done;
}

/* A backup from before an upgrade would ignore claims and handovers. */
static int recover_levels(struct repair *r)
{
    unsigned count = r->edit.draft.map.count, level = FEATURE_LEVEL_2;
    struct shard_levels levels[SHARDS_MAX + 1];
    struct command upgrade;

    for (unsigned shard = SHARD_HOME; shard <= count; shard++) {
        if (shard_levels_read(r->edit.x, shard, &levels[shard]) != 0) {
            return -1;
        }
        level = levels[shard].active > level ? levels[shard].active : level;
    }
    command_upgrade(&upgrade, level);
    for (unsigned shard = count; shard >= SHARD_HOME; shard--) {
        if (levels[shard].active < level &&
            shard_command(&r->edit.call, shard, &upgrade, NULL) != 0) {
            return -1;
        }
    }
    seek_payments(r, SHARD_HOME, 0);
    /* The home shard's upgrade changes the map. */
    return map_edit_begin(&r->edit, r->edit.x, true) != 0 ? -1 : inspect(r);
}

/* Returns 1 when the time for this request is used up. */
static int recover_payments(struct repair *r)
{
    struct shard_call call = r->edit.call;

    for (unsigned shard; (shard = r->cursor[0] - (unsigned)PAYMENTS) <= r->edit.draft.map.count;) {
        uint64_t position = load_le64(r->cursor + 1) + 1;
        int rc = handover_repeat(&call, shard, position, r->restored);

        if (rc < 0 ||
            (rc == 1 && (r->restored & SHARD_BIT(SHARD_HOME)) && enter_payees(r, shard) != 0)) {
            return -1;
        }
        seek_payments(r, rc == 1 ? shard + 1 : shard, rc == 1 ? 0 : position);
        if (shard_call_left_ms(&call) <= r->edit.x->timeout_ms / 2) {
            return 1;
        }
    }
    return 0;
}

static int advance(struct repair *r)
{
    if (r->restored == 0) {
        r->cursor_len = 0;
        return 0;
    }
    if ((r->restored & SHARD_BIT(SHARD_HOME)) && r->cursor[0] <= r->edit.draft.map.count) {
        return r->cursor[0] == SHARD_NONE ? recover_catalogue(r) : recover_directory(r);
    }
    int rc = r->cursor[0] <= PAYMENTS && recover_levels(r) != 0 ? -1 : recover_payments(r);

    if (rc != 0) {
        return rc < 0 ? -1 : 0;
    }
    r->cursor_len = 0;
    r->edit.draft.map.epoch++;
    return map_edit_commit(&r->edit, slice_of(SHARD_HOME_NAME), "repair");
}

static void write_progress(struct writer *w, const struct repair *r)
{
    char next[2 * sizeof r->cursor + 1];

    writer_open_map(w);
    writer_key(w, "restored");
    writer_open_list(w);
    for (unsigned shard = SHARD_HOME; shard <= SHARDS_MAX; shard++) {
        if (r->restored & SHARD_BIT(shard)) {
            writer_text(w, r->edit.draft.map.shards[shard].name);
        }
    }
    writer_close_list(w);
    writer_put_u64(w, "players", r->n_players);
    writer_key(w, "next");
    if (r->cursor_len > 0) {
        writer_text(w, slice_of(sodium_bin2hex(next, sizeof next, r->cursor, r->cursor_len)));
    } else {
        writer_null(w);
    }
    writer_close_map(w);
}

int handle_shard_repair(struct exchange *x)
{
    static const struct field field = {"after", FIELD_SKIP, 0, false};
    struct slice after = value_text(value_get(x->tree.root, "after"));
    struct repair r = {0};

    if (x->tree.root != NULL && fields_read(x->tree.root, &field, 1, &r, &x->problem) != 0) {
        return -1;
    }
    if (after.len > 0 && sodium_hex2bin(r.cursor, sizeof r.cursor, after.base, after.len, NULL,
                                        &r.cursor_len, NULL) != 0) {
        return field_wrong(&field, "the `next` of the previous response", &x->problem);
    }
    if (map_edit_begin(&r.edit, x, true) != 0 || inspect(&r) != 0 || advance(&r) != 0) {
        return -1;
    }
    write_progress(&x->w, &r);
    return 0;
}
