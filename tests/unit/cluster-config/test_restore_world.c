/* The playbook restore in a seeded world. The world carries out the real planner's plans, and takes
 * each point from the real choice of histories.
 *
 * Each round draws one thing that happens to a site, and perhaps a restore command: a new one, or
 * one from weeks ago, with either copy of the secrets. A run can be killed between any two things
 * that it writes, also in its closing `install`. The operator reopens the cluster after a run that
 * has passed, and can be called away before each phase. The laws are:
 *
 * 1. No run starts a node, or passes, while an old node that it can reach is running. A run can
 * reach the hosts that answer, and that its inventory or its copy of the secrets has known.
 * 2. A restore has every bet that the live cluster uploaded up to its point, and nothing from a
 *    rehearsal that overlapped it. There are two exceptions. If production's generation stops
 *    uploading within a minute of a rehearsal's start, the remote looks as it does after a real
 *    restore. And an operator who names a history gets that history, whatever it lacks.
 * 3. Restores, failovers and moved archivers alone never make the operator name a history.
 * 4. A generation names one ledger, and each of its voters is put in place once.
 * 5. If nothing else has happened, the repeat of an interrupted run is not refused. The exception
 *    is a kill while a voter replaces its staged node, which may be its only proof that it has
 *    never run.
 * 6. A repeat of a finished restore stages and places nothing. On an open cluster, it does not run
 *    `install` either.
 * 7. No run starts a node, or passes, if it could see a bet of the live cluster that the point
 *    lacks: on the remote, or in the node or local archive of a host that it reads. A time gives up
 *    the bets taken before a host first got the record. The exceptions of law 2 apply. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <cmocka.h>

#include "cluster-config/ctl/deployment/facts.h"
#include "cluster-config/ctl/deployment/plan.h"
#include "tests/unit/cluster-config/restore_run.h"

constexpr int SEEDS = 700;

/* The inventories, as sets of hosts: the first site, the spare hosts with a standby, and a mix. */
static const unsigned inventories[] = {0x07, 0x78, 0x0e};

/* What must occur at least once. The refusals are known by these words. */
static const char *const cases[] = {"runs a node",
                                    "florin_fenced",
                                    "than the remote",
                                    "than the restore knew",
                                    "other options",
                                    "earlier restore",
                                    "lacks its restored",
                                    "needs three hosts",
                                    "already finished",
                                    "since the restore",
                                    "since this run",
                                    "Do not open",
                                    "were resent",
                                    "repeated at once",
                                    "repeated before the opening",
                                    "repeated on an open cluster",
                                    "finished",
                                    "resumed",
                                    "planned again, same point",
                                    "planned again, later point",
                                    "restored over",
                                    "overlap",
                                    "named a history",
                                    "took an undetectable rehearsal",
                                    "repeated beside a damaged node",
                                    "gave up",
                                    "rehearsed",
                                    "restored after a failover",
                                    "restored to an earlier time"};
enum { CASES = sizeof cases / sizeof *cases, REFUSALS = 13 };

static bool mentions(const json_t *list, const char *text)
{
    for (size_t i = 0; i < json_array_size(list); i++) {
        if (strstr(json_string_value(json_array_get(list, i)), text) != NULL) {
            return true;
        }
    }
    return false;
}

/* The caller owns the plan, which shares nothing with the world. */
static json_t *ask_planner(struct world *w, const struct run *r, const char *action,
                           const char *step)
{
    json_t *facts = run_facts(w, r, step);

    json_object_set_new(facts, "action", json_string(action));
    json_t *shared = deployment_plan(facts), *plan = json_deep_copy(shared);

    json_decref(shared);
    json_decref(facts);
    return plan;
}

static bool survives(struct run *r)
{
    return r->writes_left-- > 0;
}

static const json_t *node_of(const struct world *w, const json_t *plan, const struct host *h)
{
    return json_object_get(json_object_get(plan, "nodes"), world_host_name(w, h));
}

static const struct upload *point_of(const struct world *w, const json_t *record)
{
    const json_t *shards = json_object_get(json_object_get(record, "point"), "shards");

    return &w->uploads[number(json_array_get(shards, 0), "index") / INDEXES_PER_UPLOAD - 1];
}

static void check_no_old_node_runs(struct world *w, const struct run *r, json_int_t generation)
{
    each_host(w)
    {
        const bool is_known =
            ((r->command.inventory | r->secrets->known) & world_host_bit(w, h)) != 0;

        require(w, "1",
                !(is_known && run_reaches(w, r, h) && h->runs && h->node.generation != generation));
    }
}

/* When the generation of that upload uploaded last. */
static uint64_t end_of_generation_ms(const struct world *w, const struct upload *upload)
{
    const struct upload *last = &w->uploads[w->n_uploads - 1];

    while (w->histories[last->history].generation != w->histories[upload->history].generation) {
        last--;
    }
    return last->time_ms;
}

static bool is_same_restore(const json_t *record, const json_t *other)
{
    return number(record, "after") == number(other, "after") &&
           json_equal(json_object_get(record, "request"), json_object_get(other, "request"));
}

/* A restore began when a host first got its record. */
static uint64_t bets_at_start(struct world *w, const struct run *r, const json_t *record)
{
    uint64_t bets = 0;
    bool is_repeat = false;

    each_host(w)
    {
        if (run_reads(w, r, h) && is_same_restore(h->record, record)) {
            is_repeat = true;
            bets |= h->bets_at_start;
        }
    }
    return is_repeat ? bets : w->bets;
}

static void check_nothing_is_dropped(struct world *w, const struct run *r, const json_t *record)
{
    const uint64_t given_up = r->command.time_ms != 0 ? bets_at_start(w, r, record) : 0;
    const uint64_t dropped = ~point_of(w, record)->ledger & ~given_up;

    require(w, "7", (world_last_upload(w, -1, UINT64_MAX)->ledger & dropped) == 0);
    each_host(w)
    {
        if (run_reads(w, r, h) && h->node.exists && h->node.generation == w->live) {
            require(w, "7", (h->node.ledger & dropped) == 0);
        }
        if (run_reads(w, r, h) && w->histories[h->archive.history].generation == w->live) {
            require(w, "7", (h->archive.ledger & dropped) == 0);
        }
    }
}

static void check_point(struct world *w, const struct run *r, const json_t *record)
{
    const struct upload *point = point_of(w, record);
    const struct upload *expected = world_last_upload(w, -1, world_target_ms(&r->command));
    const struct remote_history *history = &w->histories[point->history];
    const uint64_t margin_ms = 60000; /* not the product's constant, which a fault could raise */
    const bool is_undetectable =
        history->is_rehearsal && end_of_generation_ms(w, expected) < history->began_ms + margin_ms;

    if (r->command.history < 0 && !is_undetectable) {
        require(w, "2", !history->is_rehearsal);
        require(w, "2", (expected->ledger & ~point->ledger) == 0);
        check_nothing_is_dropped(w, r, record);
    }
    world_reach(w, "took an undetectable rehearsal", r->command.history < 0 && is_undetectable);
}

static void place_node(struct world *w, struct host *h, const json_t *record)
{
    const struct upload *point = point_of(w, h->staged);

    require(w, "4", !h->node.exists && point == point_of(w, record));
    h->node = (struct node){true,          h->configured_id, number(record, "generation"),
                            point->ledger, point->time_ms,   CLUSTER_CLOSED,
                            DAMAGE_NONE};
    for (const struct node *n = w->placed; n < w->placed + w->n_placed; n++) {
        require(w, "4",
                n->generation != h->node.generation ||
                    (n->id != h->node.id && n->ledger == h->node.ledger));
    }
    w->placed[w->n_placed++] = h->node;
    world_keep(&h->staged, NULL);
}

static void write_secrets(struct world *w, struct run *r, const json_t *plan)
{
    r->secrets->listed = 0;
    each_host(w)
    {
        const json_t *node = node_of(w, plan, h);

        if (node != NULL ||
            mentions(json_object_get(json_object_get(plan, "restore"), "remembered"),
                     world_host_name(w, h))) {
            r->secrets->listed |= world_host_bit(w, h);
        }
        if (node != NULL) {
            r->secrets->known |= world_host_bit(w, h);
        }
        if (number(node, "id") > r->secrets->highest_issued) {
            r->secrets->highest_issued = number(node, "id");
        }
    }
}

static void set_old_data_aside(struct world *w, struct run *r, const json_t *restore)
{
    json_t *record = json_object_get(restore, "record");
    const uint64_t bets = bets_at_start(w, r, record);
    unsigned old = 0;

    each_host(w)
    {
        if ((r->command.inventory & world_host_bit(w, h)) &&
            mentions(json_object_get(restore, "old"), world_host_name(w, h)) && survives(r)) {
            world_keep(&h->record, record);
            h->bets_at_start = bets;
            old |= world_host_bit(w, h);
        }
    }
    each_host(w)
    {
        if ((old & world_host_bit(w, h)) && h->node.exists && survives(r)) {
            h->aside = h->node;
            h->node.exists = false;
        }
    }
}

static void replace_nodes(struct world *w, struct run *r, const json_t *plan)
{
    const json_t *restore = json_object_get(plan, "restore");
    const json_t *record = json_object_get(restore, "record");

    check_no_old_node_runs(w, r, number(record, "generation"));
    check_point(w, r, record);
    assert_int_equal(json_object_size(json_object_get(plan, "nodes")), VOTERS);
    set_old_data_aside(w, r, restore);
    if (survives(r)) {
        write_secrets(w, r, plan);
    }
    each_host(w)
    {
        if (flag(node_of(w, plan, h), "format") && survives(r)) {
            h->configured_id = number(node_of(w, plan, h), "id");
        }
    }
    each_host(w)
    {
        if (flag(node_of(w, plan, h), "format") && survives(r)) {
            place_node(w, h, record);
        }
    }
    each_host(w)
    {
        h->runs |= node_of(w, plan, h) != NULL && survives(r);
    }
    each_host(w)
    {
        if (run_reaches(w, r, h) &&
            number(h->record, "generation") == number(record, "generation") && survives(r)) {
            json_object_set(h->record, "finished", json_true());
        }
    }
}

/* What `install` does to the secrets' list of hosts. */
static void list_members(struct world *w, struct run *r, json_int_t generation)
{
    json_t *plan = ask_planner(w, r, "install", "");

    if (!flag(plan, "keeps_old_hosts")) {
        r->secrets->listed = 0;
    }
    each_host(w)
    {
        r->secrets->listed |=
            h->node.exists && h->node.generation == generation ? world_host_bit(w, h) : 0;
    }
    json_decref(plan);
}

/* The closing `install`. Returns whether the playbook has passed. */
static bool install(struct world *w, struct run *r, const json_t *record)
{
    const json_int_t generation = number(record, "generation");
    const struct node *node = world_serving(w, generation);

    check_no_old_node_runs(w, r, generation);
    check_point(w, r, record);
    if (node == NULL || !survives(r)) {
        return false;
    }
    list_members(w, r, generation);
    if (!survives(r)) {
        return false;
    }
    world_start_archiver(w, node);
    return true;
}

static bool enter_phase(struct world *w, struct run *r, json_int_t generation,
                        enum cluster_phase phase)
{
    if (!survives(r)) {
        return false;
    }
    each_host(w)
    {
        if (h->node.generation == generation) {
            h->node.phase = phase;
        }
    }
    return true;
}

/* If the live cluster still serves, the restore was a rehearsal. */
static void reopen(struct world *w, struct run *r, json_int_t generation)
{
    if (!enter_phase(w, r, generation, CLUSTER_RESEND) ||
        !enter_phase(w, r, generation, CLUSTER_OPEN)) {
        w->is_ordinary = false; /* the old site may yet upload beside the restored one */
        return;
    }
    list_members(w, r, generation);
    r->secrets->known = r->secrets->listed;
    if (world_serving(w, w->live) != NULL) {
        w->rehearsed = generation;
        w->is_ordinary = false;
    } else {
        world_go_live(w, generation);
    }
    world_reach(w, w->live == generation ? "finished" : "rehearsed", true);
    world_reach(w, "restored after a failover", w->is_ordinary && w->has_failed_over);
    world_reach(w, "restored to an earlier time", w->is_ordinary && r->command.time_ms != 0);
    world_reach(w, "named a history", r->command.history >= 0);
    world_bet(w, generation);
}

/* Returns whether `restore-plan` has found a point. */
static bool plan_point(struct world *w, struct run *r)
{
    const struct upload *point = world_choose_point(w, &r->command);

    if (point != NULL) {
        const int index = (int)(point - w->uploads + 1) * INDEXES_PER_UPLOAD;

        r->planned_remote = world_list_remote(w);
        r->point = json_pack("{sI s[{ss ss si so so}]}", "generation", (json_int_t)++w->now_ms,
                             "shards", "shard", "home", "from",
                             w->histories[point->history].base.history, "index", index, "digest",
                             json_sprintf("%d", index), "time", world_time_text(point->time_ms));
    }
    return point != NULL;
}

static void stage(struct world *w, struct run *r, const json_t *plan, json_t *record)
{
    each_host(w)
    {
        if (node_of(w, plan, h) == NULL) {
            continue;
        }
        if (h->record != NULL && !flag(h->record, "finished") && r->command.over == 0) {
            const bool is_same = number(h->record, "generation") == number(record, "generation");

            world_reach(w, is_same ? "planned again, same point" : "planned again, later point",
                        true);
        }
        if (number(h->staged, "generation") != number(record, "generation") && survives(r)) {
            const bool replaces = h->staged != NULL;

            world_keep(&h->staged, NULL);
            world_keep(&h->staged, survives(r) ? record : NULL);
            r->must_resume &= !replaces || h->staged != NULL;
        }
    }
}

static void check_finished(struct world *w, const json_t *plan)
{
    const json_t *restore = json_object_get(plan, "restore");
    const struct node *node =
        world_serving(w, number(json_object_get(restore, "record"), "generation"));
    const bool is_open = node != NULL && node->phase == CLUSTER_OPEN;

    require(w, "6", node != NULL && json_object_size(json_object_get(plan, "nodes")) == 0);
    require(w, "6", !is_open || !flag(restore, "closed"));
    world_reach(w, "repeated on an open cluster", is_open);
    world_reach(w, "repeated before the opening", flag(restore, "closed"));
}

/* Runs one play. Returns the next play's step, or NULL. */
static const char *run_play(struct world *w, struct run *r, const char *asked)
{
    json_t *plan = ask_planner(w, r, "restore", asked), *restore = json_object_get(plan, "restore");
    json_t *record = json_object_get(restore, "record");
    const json_t *refusals = json_object_get(plan, "refusals");
    const char *next = NULL;

    for (int i = 0; i < REFUSALS; i++) {
        world_reach(w, cases[i], mentions(refusals, cases[i]));
    }
    if (json_array_size(refusals) > 0) {
        r->is_refused = true;
        assert_int_equal(json_object_size(json_object_get(plan, "nodes")), 0);
        assert_int_equal(json_array_size(json_object_get(restore, "old")), 0);
    } else if (ctl_text_is(restore, "step", "plan")) {
        r->is_refused = !plan_point(w, r);
        next = r->is_refused ? NULL : "stage";
    } else if (ctl_text_is(restore, "step", "stage") || ctl_text_is(restore, "step", "list")) {
        if (ctl_text_is(restore, "step", "stage")) {
            r->must_resume = true;
            stage(w, r, plan, record);
        }
        world_reach(w, "resumed", ctl_text_is(restore, "step", "list"));
        r->remote = world_list_remote(w);
        next = "place";
    } else {
        if (ctl_text_is(restore, "step", "place")) {
            world_reach(w, "restored over", number(record, "after") != 0);
            replace_nodes(w, r, plan);
        } else {
            check_finished(w, plan);
        }
        r->must_resume = true;
        if (flag(restore, "closed") && install(w, r, record)) {
            reopen(w, r, number(record, "generation"));
        }
    }
    json_decref(plan);
    return survives(r) ? next : NULL;
}

/* The operator fences what does not answer, and may copy a number or a name from a refusal. */
static struct restore_command draw_command(struct world *w, const struct run *r)
{
    struct restore_command c = {.inventory = inventories[world_draw(w, 3)], .history = -1};

    if (w->n_commands > 0 && world_draw(w, 3) != 0) {
        return w
            ->commands[world_draw(w, 4) == 0 ? world_draw(w, w->n_commands) : w->n_commands - 1];
    }
    if (world_draw(w, 3) == 0) {
        c.time_ms = w->uploads[world_draw(w, w->n_uploads)].time_ms + 1;
    }
    if (!w->is_ordinary && world_draw(w, 3) == 0) {
        c.history = world_last_upload(w, -1, world_target_ms(&c))->history;
    }
    const bool names_generation = world_draw(w, 2) == 0, fences = world_draw(w, 8) != 0;

    each_host(w)
    {
        if (!run_reaches(w, r, h)) {
            c.fenced |= fences ? world_host_bit(w, h) : 0;
        } else if (names_generation &&
                   ((c.inventory | r->secrets->listed) & world_host_bit(w, h))) {
            c.over = MAX(c.over, number(h->record, "generation"));
            c.over = MAX(c.over, h->node.exists ? h->node.generation : 0);
        }
    }
    return w->commands[w->n_commands++] = c;
}

/* Planning takes hours, in which anything can happen. The last listing comes just before `place`.
 */
static void run_plays(struct world *w, struct run *r, bool is_disturbed)
{
    for (const char *step = "plan"; step != NULL;) {
        step = run_play(w, r, step);
        if (step != NULL && strcmp(step, "stage") == 0 && is_disturbed) {
            world_disturb(w);
        }
    }
    world_keep(&r->point, NULL);
    world_keep(&r->planned_remote, NULL);
    world_keep(&r->remote, NULL);
}

static void run_playbook(struct world *w)
{
    struct run r = {.secrets = &w->secrets[world_draw(w, 4) == 0],
                    .writes_left = world_draw(w, 3) == 0 ? 100 : world_draw(w, 32)};

    if (world_draw(w, 6) == 0) { /* a rehearsal, from a network that reaches only the remote */
        each_host(w)
        {
            r.hidden |= h->runs && h->node.generation == w->live ? world_host_bit(w, h) : 0;
        }
    }
    r.command = draw_command(w, &r);
    run_plays(w, &r, world_draw(w, 4) == 0);
    if (r.must_resume && !r.is_refused && world_draw(w, 4) == 0) {
        r.writes_left = 100;
        run_plays(w, &r, false);
        require(w, "5", !r.is_refused);
        world_reach(w, "repeated at once", true);
        each_host(w)
        {
            world_reach(w, "repeated beside a damaged node",
                        run_reads(w, &r, h) && h->node.exists && h->node.damage != DAMAGE_NONE);
        }
    } else if (r.must_resume && r.writes_left < 0 && world_draw(w, 2) == 0) {
        world_flicker(w);
        r.writes_left = 100;
        run_plays(w, &r, false);
    }
}

static void run_seed(struct world *w)
{
    for (int i = 0; i < VOTERS; i++) {
        w->hosts[i] = (struct host){.node = {true, i + 1}, .configured_id = i + 1, .runs = true};
    }
    w->secrets[0] = w->secrets[1] = (struct secrets){inventories[0], inventories[0], VOTERS};
    world_begin_history(w, &w->hosts[0].node);
    for (int round = 0; round < ROUNDS && w->n_uploads < EVENTS_MAX - 8; round++) {
        world_disturb(w);
        if (world_draw(w, 3) != 0) {
            run_playbook(w);
        }
    }
    each_host(w)
    {
        json_decref(h->staged);
        json_decref(h->record);
    }
}

/* SEEDS=n tries more. */
static void no_operator_starts_two_ledgers_or_loses_uploaded_bets(void **state)
{
    const char *given = getenv("SEEDS");
    const unsigned seeds = given != NULL ? (unsigned)strtoul(given, NULL, 10) : 0;
    json_t *reached = json_object();
    struct world *w = malloc(sizeof *w);

    (void)state;
    for (unsigned seed = 1; seed <= MAX(seeds, SEEDS); seed++) {
        *w = (struct world){.rehearsed = -1,
                            .is_ordinary = true,
                            .now_ms = UINT64_C(1800000000000),
                            .seed = seed,
                            .random = seed,
                            .reached = reached};
        run_seed(w);
    }
    free(w);
    for (int i = 0; i < CASES; i++) {
        print_message("%6lld %s\n", number(reached, cases[i]), cases[i]);
        if (number(reached, cases[i]) == 0) {
            fail_msg("the case '%s' never occurred", cases[i]);
        }
    }
    json_decref(reached);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(no_operator_starts_two_ledgers_or_loses_uploaded_bets),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
