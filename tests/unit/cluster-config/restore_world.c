#include "tests/unit/cluster-config/restore_world.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>
#include <cmocka.h>

#include "cluster-config/ctl/deployment/facts.h"
#include "statemachine/base/generation.h"

int world_draw(struct world *w, int n)
{
    return (int)((unsigned)rand_r(&w->random) % (unsigned)n);
}

void world_keep(json_t **slot, json_t *value)
{
    json_decref(*slot);
    *slot = json_deep_copy(value);
}

void world_reach(struct world *w, const char *name, bool occurs)
{
    json_int_t count = json_integer_value(json_object_get(w->reached, name));

    json_object_set_new(w->reached, name, json_integer(count + occurs));
}

/* --- clusters and the remote --- */

struct node *world_serving(struct world *w, json_int_t generation)
{
    struct node *found = NULL;
    int n = 0;

    each_host(w)
    {
        if (!h->runs || h->node.generation != generation) {
            continue;
        }
        n++;
        if (found == NULL || h->node.clock_ms > found->clock_ms) {
            found = &h->node;
        }
    }
    return n > VOTERS / 2 ? found : NULL;
}

static int last_history_of(const struct world *w, json_int_t generation)
{
    int i = w->n_histories - 1;

    while (i >= 0 && w->histories[i].generation != generation) {
        i--;
    }
    return i;
}

/* A restore disables the old archiver on each host that gets its record. */
static void archive_locally(struct world *w, const struct node *node, json_int_t index)
{
    const int history = last_history_of(w, node->generation);
    struct host *h = w->histories[history].archiver;

    if (!h->is_off && (h->record == NULL || number(h->record, "generation") <= node->generation)) {
        h->archive = (struct local_archive){history, index, node->ledger};
    }
}

static void upload(struct world *w, const struct node *node)
{
    w->uploads[w->n_uploads++] = (struct upload){last_history_of(w, node->generation), w->now_ms,
                                                 node->ledger, node->generation == w->live};
    archive_locally(w, node, (json_int_t)w->n_uploads * INDEXES_PER_UPLOAD);
}

void world_begin_history(struct world *w, const struct node *node)
{
    struct remote_history *history = &w->histories[w->n_histories++];
    char cluster[SHORT_ID_MAX + 1];

    w->now_ms += MINUTE_MS;
    *history = (struct remote_history){
        .base = {.is_base = true, .last = (uint64_t)w->n_uploads + 1, .clock_ms = w->now_ms},
        .generation = node->generation,
        .began_ms = w->now_ms - SKEW_MS + (uint64_t)world_draw(w, 2 * SKEW_MS),
        .is_rehearsal = node->generation != w->live};
    history->archiver = &w->hosts[world_draw(w, HOSTS)];
    archive_history_name(history->began_ms,
                         generation_name("c", (uint64_t)node->generation, cluster),
                         history->base.history);
    upload(w, node);
}

void world_start_archiver(struct world *w, const struct node *node)
{
    if (last_history_of(w, node->generation) < 0) {
        world_begin_history(w, node);
    }
}

void world_go_live(struct world *w, json_int_t generation)
{
    const int history = last_history_of(w, generation);

    world_stop_cluster(w, w->live, false);
    w->live = generation;
    w->histories[history].is_rehearsal = false;
    for (int i = 0; i < w->n_uploads; i++) {
        w->uploads[i].is_live |= w->uploads[i].history == history;
    }
}

enum bet_reach { REACHES_NODES, REACHES_LOCAL_ARCHIVE, REACHES_REMOTE };

static struct node *bet(struct world *w, json_int_t generation, enum bet_reach reach)
{
    struct node *node = world_serving(w, generation);

    if (node == NULL || w->n_bets == 64) {
        return NULL;
    }
    const uint64_t ledger = node->ledger | UINT64_C(1) << w->n_bets++;

    w->bets |= ledger;
    w->now_ms += 2 * MINUTE_MS;
    each_host(w)
    {
        if (h->runs && h->node.generation == generation) {
            h->node.ledger = ledger;
            h->node.clock_ms = w->now_ms;
        }
    }
    if (reach == REACHES_REMOTE) {
        upload(w, node);
    } else if (reach == REACHES_LOCAL_ARCHIVE) {
        archive_locally(w, node, (json_int_t)w->n_uploads * INDEXES_PER_UPLOAD + w->n_bets);
    }
    return node;
}

struct node *world_bet(struct world *w, json_int_t generation)
{
    const int drawn = world_draw(w, 12);

    return bet(w, generation, drawn < REACHES_REMOTE ? (enum bet_reach)drawn : REACHES_REMOTE);
}

json_t *world_list_remote(const struct world *w)
{
    json_t *listing = json_object();
    char key[ARCHIVE_PATH_MAX];

    for (int i = 0; i < w->n_uploads; i++) {
        archive_path(key, "home/%s", w->histories[w->uploads[i].history].base.history);
        json_object_set_new(listing, key, json_integer((json_int_t)(i + 1) * INDEXES_PER_UPLOAD));
    }
    return listing;
}

const struct upload *world_last_upload(const struct world *w, int history, uint64_t time_ms)
{
    for (const struct upload *u = w->uploads + w->n_uploads; u-- > w->uploads;) {
        if (u->time_ms <= time_ms && (history < 0 ? u->is_live : u->history == history)) {
            return u;
        }
    }
    return NULL;
}

uint64_t world_target_ms(const struct restore_command *c)
{
    return c->time_ms != 0 ? c->time_ms : UINT64_MAX;
}

const struct upload *world_choose_point(struct world *w, const struct restore_command *c)
{
    const struct archive_target target = {.seq = UINT64_MAX,
                                          .time_ms = world_target_ms(c),
                                          .index = UINT64_MAX,
                                          .base_index = UINT64_MAX};
    struct archive_file files[EVENTS_MAX];
    struct history all[EVENTS_MAX];
    struct histories list = {.all = all, .n = (size_t)w->n_histories};

    if (c->history >= 0) {
        return world_last_upload(w, c->history, target.time_ms);
    }
    for (int i = 0; i < w->n_histories; i++) {
        files[i] = w->histories[i].base;
        all[i] = (struct history){&files[i], archive_history_began_ms(files[i].history), 0};
    }
    const int chosen = (int)(history_base(&(struct archive_bases){files, list.n}, &target) - files);
    const struct upload *point = world_last_upload(w, chosen, target.time_ms);

    list.chosen = &all[chosen];
    for (int i = 0; i < w->n_histories; i++) {
        if (history_needs_end(&list, &all[i], c->time_ms == 0)) {
            all[i].ended_ms = world_last_upload(w, i, UINT64_MAX)->time_ms;
        }
    }
    bool refuses = history_overlapping(&list, target.time_ms) != NULL ||
                   (c->time_ms == 0 && history_outlasting(&list, point->time_ms, true) != NULL);

    require(w, "3", !refuses || !w->is_ordinary);
    world_reach(w, "overlap", refuses);
    return refuses ? NULL : point;
}

/* --- what happens to a site --- */

void world_stop_cluster(struct world *w, json_int_t generation, bool loses_power)
{
    each_host(w)
    {
        if (h->node.exists && h->node.generation == generation) {
            h->runs = false;
            h->is_off = loses_power;
        }
    }
}

static void start_live_site(struct world *w)
{
    each_host(w)
    {
        if (h->node.exists && h->node.generation == w->live) {
            h->runs = h->node.damage == DAMAGE_NONE;
            h->is_off = false;
        }
    }
}

/* The live data gets a later generation on the same hosts. To the remote, a failover is the same.
 */
static void recover(struct world *w)
{
    const json_int_t old = w->live;

    start_live_site(w);
    if (world_serving(w, old) == NULL) {
        return;
    }
    w->live = (json_int_t)w->now_ms;
    each_host(w)
    {
        if (h->runs && h->node.generation == old) {
            h->node.generation = w->live;
        }
    }
    world_begin_history(w, world_serving(w, w->live));
}

/* A spare host's node is only disabled. Today's manual also removes its record, and that of 0.8.0
 * does not. */
static void give_up(struct world *w)
{
    const bool clears_every_host = world_draw(w, 2) == 0;

    each_host(w)
    {
        if (h->is_off || h->record == NULL || flag(h->record, "finished")) {
            continue;
        }
        world_reach(w, "gave up", true);
        h->runs &= h->node.generation == w->live;
        const bool had_node = h->aside.exists && h->aside.generation == w->live;

        if (had_node) {
            h->node = h->aside;
            h->configured_id = h->node.id;
            h->aside.exists = false;
        }
        if (had_node || clears_every_host) {
            world_keep(&h->record, NULL);
            world_keep(&h->staged, NULL);
        }
    }
    start_live_site(w);
}

void world_flicker(struct world *w)
{
    struct host *h = w->histories[last_history_of(w, w->live)].archiver;
    const uint64_t earlier_ms = h->node.clock_ms;

    start_live_site(w);
    bet(w, w->live, (enum bet_reach)world_draw(w, 3));
    world_stop_cluster(w, w->live, true);
    if (h->node.exists && h->node.generation == w->live) {
        h->is_off = false;
        h->node.clock_ms = earlier_ms;
        h->node.exists = world_draw(w, 3) != 0;
        h->node.damage = world_draw(w, 2) == 0 ? DAMAGE_UNREADABLE : DAMAGE_LOST_END;
    }
}

void world_disturb(struct world *w)
{
    struct host *any = &w->hosts[world_draw(w, HOSTS)];
    const int event = world_draw(w, 20);

    w->now_ms += world_draw(w, 10) == 0 ? WEEK_MS : MINUTE_MS;
    if (event < 5) {
        world_bet(w, w->live);
        world_bet(w, w->rehearsed);
    } else if (event < 9) {
        world_stop_cluster(w, w->live, event < 8);
    } else if (event < 11) {
        start_live_site(w);
        world_bet(w, w->live);
    } else if (event < 13) {
        give_up(w);
        world_bet(w, w->live);
    } else if (event == 13 && world_serving(w, w->live) != NULL) {
        world_begin_history(w, world_serving(w, w->live)); /* the archiver moves */
    } else if (event == 14) {
        recover(w);
        w->has_failed_over = true;
    } else if (event == 15) {
        any->node.exists = any->aside.exists = any->runs = any->is_off = false; /* a new disk */
        world_keep(&any->staged, NULL);
    } else if (event == 16) {
        w->secrets[1] = w->secrets[0];
    } else if (event == 17) {
        each_host(w)
        {
            h->runs &= h->node.generation == w->live; /* as the refusals ask */
        }
    } else if (event == 18) {
        world_flicker(w);
    }
}
