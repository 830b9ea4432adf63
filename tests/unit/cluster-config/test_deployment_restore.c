/* The plans of the playbook restore. A seeded world carries them out, kills them between any two
 * steps, and meanwhile starts old nodes, books bets, and loses disks and hosts. */
#include <setjmp.h>
#include <stdarg.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdlib.h>
#include <string.h>
#include <cmocka.h>

#include "cluster-config/ctl/deployment/facts.h"
#include "cluster-config/ctl/deployment/restore.h"

enum { HOSTS = 4, IDS = 1024, SEEDS = 600, ROUNDS = 40 };
enum reached { FINISHED, RESUMED, REPEATED, RESTORED_OVER, CASES };

static const char *const names[HOSTS] = {"a", "b", "c", "d"};
static const char *const refusals[] = {
    "runs a node",         "florin_fenced",     "than the remote",
    "than the unfinished", "other options",     "earlier restore",
    "lacks its restored",  "needs three hosts", "already finished"};
enum { REFUSALS = sizeof refusals / sizeof *refusals };

struct host {
    json_int_t id, generation;
    int clock;
    bool data, runs, silent, fenced;
    json_t *staged, *record;
};

struct world {
    struct host hosts[HOSTS];
    bool formatted[IDS], names_time;
    json_int_t highest_issued, over;
    int now, remote_clock, steps_left;
    unsigned random, *reached;
};

/* Names each host `h`. */
#define each_host(w) for (struct host *h = (w)->hosts; h < (w)->hosts + HOSTS; h++)

static int draw(struct world *w, int n)
{
    return (int)((unsigned)rand_r(&w->random) % (unsigned)n);
}

static void keep(json_t **slot, json_t *value)
{
    json_decref(*slot);
    *slot = json_deep_copy(value);
}

static json_t *describe(const struct host *h, const char *name)
{
    json_t *host = json_pack("{ss ss ss sb}", "name", name, "shard", "home", "site", "main",
                             "fenced", h->fenced);

    if (!h->silent) {
        json_object_set_new(host, "facts",
                            json_pack("{ss ss ss sI sb sb sO*}", "cluster_id", "c", "secret", "s",
                                      "box", "b", "node_id", h->id, "data", h->data, "active",
                                      h->runs, "restore", h->record));
        json_object_set_new(host, "data",
                            json_pack("{sI so* sO*}", "generation", h->data ? h->generation : 0,
                                      "clock",
                                      h->data && !h->runs ? json_sprintf("%06d", h->clock) : NULL,
                                      "staged", h->staged));
    }
    return host;
}

static json_t *facts_for(struct world *w, const char *step)
{
    json_t *hosts = json_array(), *views = json_array();
    json_t *point =
        strcmp(step, "plan") == 0
            ? NULL
            : json_pack("{si s[{ss ss si so}]}", "generation", w->now, "shards", "shard", "home",
                        "from", "h2", "index", 50, "time", json_sprintf("%06d", w->remote_clock));

    each_host(w)
    {
        json_array_append_new(hosts, describe(h, names[h - w->hosts]));
        if (h->runs && !h->silent) {
            json_array_append_new(views, json_pack("{sI}", "generation", h->generation));
        }
    }
    return json_pack("{so s{ss sb} s{s{ss ss sb sI so}} s{ss sI so* s{ss ss}}}", "hosts", hosts,
                     "workstation", "box", "b", "operator_key", true, "shards", "home",
                     "cluster_id", "c", "secret", "s", "authority", true, "highest_issued",
                     w->highest_issued, "views", views, "restore", "step", step, "over", w->over,
                     "point", point, "request", "site", "main", "time",
                     w->names_time ? "then" : "");
}

static bool mentions(const json_t *list, const char *text)
{
    for (size_t i = 0; i < json_array_size(list); i++) {
        if (strstr(json_string_value(json_array_get(list, i)), text) != NULL) {
            return true;
        }
    }
    return false;
}

static json_t *node_of(const struct world *w, const json_t *plan, const struct host *h)
{
    return json_object_get(json_object_get(plan, "nodes"), names[h - w->hosts]);
}

static bool lives(struct world *w)
{
    return w->steps_left-- > 0;
}

/* What must hold before any host's data is set aside. */
static void check_laws(struct world *w, const json_t *plan, const json_t *record)
{
    const json_t *point =
        json_array_get(json_object_get(json_object_get(record, "point"), "shards"), 0);

    assert_int_equal(json_object_size(json_object_get(plan, "nodes")), 3);
    each_host(w)
    {
        bool is_new = h->data && h->generation == number(record, "generation");

        assert_true(is_new || !h->runs);
        assert_true(is_new || node_of(w, plan, h) == NULL || json_equal(h->staged, record));
        if (!is_new && h->data && !h->silent) {
            assert_true(w->names_time || h->clock <= strtol(ctl_text(point, "time"), NULL, 10));
            assert_true(h->generation < number(record, "generation"));
        }
    }
}

static void place(struct world *w, const json_t *plan, json_t *record)
{
    const json_t *old = json_object_get(json_object_get(plan, "restore"), "old");

    check_laws(w, plan, record);
    each_host(w)
    {
        if (mentions(old, names[h - w->hosts]) && lives(w)) {
            keep(&h->record, record);
        }
    }
    each_host(w)
    {
        h->data &= !(mentions(old, names[h - w->hosts]) && lives(w));
    }
    each_host(w)
    {
        if (flag(node_of(w, plan, h), "format") && lives(w)) {
            h->id = number(node_of(w, plan, h), "id");
            assert_in_range(h->id, 1, IDS - 1);
            assert_false(h->data || w->formatted[h->id]);
            h->data = w->formatted[h->id] = true;
            h->generation = number(record, "generation");
            h->clock = 0;
            w->highest_issued = h->id > w->highest_issued ? h->id : w->highest_issued;
            keep(&h->staged, NULL);
        }
    }
    each_host(w)
    {
        h->runs |= node_of(w, plan, h) != NULL && lives(w);
    }
    each_host(w)
    {
        if (!h->silent && json_equal(h->record, record) && lives(w)) {
            json_object_set(h->record, "finished", json_true());
            w->reached[FINISHED]++;
        }
    }
}

/* Returns whether the playbook goes on to the next step. */
static bool run_step(struct world *w, const char *step)
{
    json_t *facts = facts_for(w, step), *shared = deployment_plan_restore(facts),
           *plan = json_deep_copy(shared);
    json_t *restore = json_object_get(plan, "restore"),
           *record = json_object_get(restore, "record");
    const json_t *refused = json_object_get(plan, "refusals");
    bool goes_on = json_array_size(refused) == 0 && ctl_text_is(restore, "step", step);

    for (int i = 0; i < REFUSALS; i++) {
        w->reached[CASES + i] += mentions(refused, refusals[i]);
    }
    if (json_array_size(refused) > 0 || ctl_text_is(restore, "step", "finish")) {
        assert_int_equal(json_object_size(json_object_get(plan, "nodes")), 0);
        assert_int_equal(json_array_size(json_object_get(restore, "old")), 0);
        w->reached[REPEATED] += json_array_size(refused) == 0;
    } else if (ctl_text_is(restore, "step", "place")) {
        w->reached[RESUMED] += !goes_on;
        w->reached[RESTORED_OVER] += goes_on && number(record, "after") != 0;
        each_host(w)
        {
            assert_true(!goes_on || h->silent || !h->data || h->generation <= w->over);
        }
        place(w, plan, record);
    } else if (strcmp(step, "stage") == 0) {
        each_host(w)
        {
            if (node_of(w, plan, h) != NULL && lives(w)) {
                keep(&h->staged, record);
            }
        }
    }
    json_decref(plan);
    json_decref(shared);
    json_decref(facts);
    return goes_on && lives(w);
}

/* The operator fences only hosts that are off. */
static void disturb(struct world *w)
{
    struct host *any = &w->hosts[draw(w, HOSTS)];

    switch (draw(w, 12)) {
    case 0:
        any->runs = any->data && !any->fenced;
        any->clock = any->runs ? w->now : any->clock;
        break;
    case 1:
        any->data = any->runs = false;
        keep(&any->staged, NULL);
        break;
    case 2:
        any->silent = true;
        any->fenced = !any->runs;
        break;
    case 3:
        w->names_time = !w->names_time;
        break;
    case 4:
        w->over = number(any->record, "generation");
        break;
    case 5:
    case 6:
        each_host(w)
        {
            h->runs = h->silent = h->fenced = false;
        }
        break;
    default:
        break;
    }
}

static struct world stopped_cluster(void)
{
    struct world w = {.highest_issued = HOSTS, .now = 10, .remote_clock = 10};

    for (int i = 0; i < HOSTS; i++) {
        w.hosts[i] = (struct host){.id = i + 1, .data = true, .clock = 10};
        w.formatted[i + 1] = true;
    }
    return w;
}

static void no_history_starts_two_ledgers_or_drops_bets_unasked(void **state)
{
    static const char *const steps[] = {"plan", "stage", "place"};
    unsigned reached[CASES + REFUSALS] = {0};

    (void)state;
    for (unsigned seed = 1; seed <= SEEDS; seed++) {
        struct world w = stopped_cluster();

        w.random = seed;
        w.reached = reached;
        for (int round = 0; round < ROUNDS; round++) {
            w.remote_clock = draw(&w, 4) == 0 ? w.now : w.remote_clock;
            w.now++;
            w.steps_left = draw(&w, 30);
            disturb(&w);
            for (int i = 0; i < 3 && run_step(&w, steps[i]); i++) {
                disturb(&w);
            }
        }
        each_host(&w)
        {
            json_decref(h->staged);
            json_decref(h->record);
        }
    }
    for (int i = 0; i < CASES + REFUSALS; i++) {
        if (reached[i] == 0) {
            fail_msg("case %d never occurred", i);
        }
    }
}

/* Each case changes the facts of the fourth host. */
static void one_host_can_stop_a_restore(void **state)
{
    static const char *const cases[][2] = {
        {"{\"data\": {\"archived\": {\"home\": {\"history\": \"h2\", \"index\": 50}}}}", NULL},
        {"{\"data\": {\"archived\": {\"home\": {\"history\": \"h1\", \"index\": 99}}}}", NULL},
        {"{\"data\": {\"archived\": {\"home\": {\"history\": \"h2\", \"index\": 51}}}}",
         "time=000010"},
        {"{\"data\": {\"archived\": {\"home\": {\"history\": \"h3\", \"index\": 1}}}}",
         "time=000010"},
        {"{\"data\": {\"clock\": null}}", "may have later transactions"},
        {"{\"data\": {\"running\": true}}", "runs a node"},
        {"{\"data\": {\"successor\": 7}}", "florin_restore_over=7"},
        {"{\"listens\": true, \"fenced\": true}", "runs a node"},
        {"{\"facts\": {\"box\": \"other\"}}", "another secret box key"},
    };

    (void)state;
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct world w = stopped_cluster();
        json_t *facts = facts_for(&w, "stage"), *change = json_loads(cases[i][0], 0, NULL);

        assert_int_equal(json_object_update_recursive(
                             json_array_get(json_object_get(facts, "hosts"), 3), change),
                         0);
        json_t *plan = deployment_plan_restore(facts), *refused = json_object_get(plan, "refusals");

        assert_int_equal(json_array_size(refused), cases[i][1] != NULL);
        assert_true(cases[i][1] == NULL || mentions(refused, cases[i][1]));
        json_decref(plan);
        json_decref(change);
        json_decref(facts);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(no_history_starts_two_ledgers_or_drops_bets_unasked),
        cmocka_unit_test(one_host_can_stop_a_restore),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
