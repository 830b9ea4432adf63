/* Chosen damage to one node's store: what a retry, a backup, a recovery and the scrub make of it.
 *
 * usage: cases FLORIND FLORINCTL */
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "tests/flips/scene.h"

enum { LIMIT_S = 90, LOOK_US = 20000, NODE_DUPLICATES = 2 /* a bit of a node's flags */ };

static void require(struct scene *s, bool holds, const char *what)
{
    if (!holds) {
        cluster_die(&s->cluster, "%s", what);
    }
}

static const struct flip_place *last_place(struct scene *s, enum flip_field field,
                                           const char *table)
{
    const struct flip_place *p = s->map.places + s->map.n;

    while (--p > s->map.places && !(p->field == field && p->in_leaf && flip_is_in(p, table))) {
    }
    require(s, p > s->map.places, "the store lacks the field to damage");
    return p;
}

static void start_intact(struct scene *s)
{
    scene_reset(s);
    cluster_start_all(&s->cluster);
    cluster_wait_ready(&s->cluster);
}

static void hidden_ids_are_not_paid_again(struct scene *s)
{
    uint64_t random = 1;
    struct flip flip;
    unsigned tries = 0;

    do { /* a leaf may hold only ids that are not repeated */
        require(s, tries++ < 20, "no node with hidden ids stopped");
        require(s, flip_hiding(&s->map, "transaction", &random, &flip), "no leaf to damage");
    } while (scene_try(s, &flip) != ENDING_CHECK);
    require(s, cluster_log_says(&s->cluster, DAMAGED, "data.mdb is damaged (table transaction"),
            "its log does not name the table");
}

/* A restore refuses such a file, so no backup of it may succeed. Alone, the node commits nothing,
 * and its pages stay where they are. */
static void damaged_names_fail_a_backup(struct scene *s)
{
    struct cluster *c = &s->cluster;
    char file[400];

    scene_reset(s);
    cluster_start(c, DAMAGED);
    cluster_wait_said(c, DAMAGED, "florind is up");
    flip_map_release(&s->map);
    flip_map_load(&s->map, s->store);
    const struct flip flip = flip_bit(last_place(s, FLIP_PAGE_UPPER, FLIP_NAMES), 0);

    snprintf(file, sizeof file, "%s/whole.bak", c->folder);
    require(s, cluster_ctl(c, c->operator_key, "backup", file, "--stale") == 0, "no backup");
    flip_apply(s->store, &flip);
    snprintf(file, sizeof file, "%s/damaged.bak", c->folder);
    require(s, cluster_ctl(c, c->operator_key, "backup", file, "--stale", "--timeout", "2s") != 0,
            "a backup with damaged names succeeded");
    cluster_wait_said(c, DAMAGED, "is damaged (table names and free pages");
}

static void recover_names_the_damage(struct scene *s)
{
    struct cluster *c = &s->cluster;
    const struct flip flip = flip_bit(last_place(s, FLIP_NODE_FLAGS, "ledger"), NODE_DUPLICATES);
    char config[400];

    scene_reset(s);
    flip_apply(s->store, &flip);
    snprintf(config, sizeof config, "%s/node1.conf", c->folder);
    require(s, cluster_ctl(c, c->operator_key, "recover", "--config", config) > 0,
            "recover accepted the damaged node, or crashed");
    require(s, cluster_ctl_says(c, "is damaged (table ledger: a record has a damaged header)"),
            "recover does not name the damage");
}

static bool shows(struct scene *s, const char *path, const char *text)
{
    char url[URL_MAX];

    cluster_url(&s->cluster, DAMAGED, url, "%s", path);
    return http_call(&s->http, "GET", url, s->cluster.operator_key, NULL, NULL) == 200 &&
           strstr(s->http.body, text) != NULL;
}

static void wait_until_shown(struct scene *s, const char *path, const char *text)
{
    const uint64_t until_us = test_now_us() + (uint64_t)LIMIT_S * 1000000;

    while (!shows(s, path, text)) {
        require(s, test_now_us() < until_us, text);
        usleep(LOOK_US);
    }
}

static void restart(struct scene *s)
{
    cluster_signal(&s->cluster, DAMAGED, SIGKILL);
    cluster_collect(&s->cluster, DAMAGED);
    cluster_start(&s->cluster, DAMAGED);
}

/* The oldest record of the ledger is one that nothing reads. */
static void scrub_finds_damage(struct scene *s)
{
    struct cluster *c = &s->cluster;
    const struct flip_place *p = s->map.places;

    while (p->field != FLIP_VALUE || !flip_is_in(p, "ledger")) {
        p++;
    }
    const struct flip flip = flip_bit(p, 0);

    scene_configure(s, "scrub_interval = 1s");
    start_intact(s);
    wait_until_shown(s, "/v1/cluster", "\"scrub\":{\"ended_at\":");
    cluster_ctl(c, c->operator_key, "cluster", "status");
    require(s, cluster_ctl_says(c, "node 1: last scrub ended 2"), "the status shows no scrub");
    require(s, shows(s, "/metrics", "\nflorin_store_damaged 0\n"), "damage in an intact store");

    flip_apply(s->store, &flip);
    wait_until_shown(s, "/metrics", "\nflorin_store_damaged 1\n");
    wait_until_shown(s, "/metrics", "\nflorin_scrub_late 1\n");
    cluster_wait_said(c, DAMAGED, "the scrub found damage");
    cluster_ctl(c, c->operator_key, "cluster", "status");
    require(s, cluster_ctl_says(c, "node 1: the scrub found damage"),
            "the status hides the damage");
    restart(s);
    wait_until_shown(s, "/metrics", "\nflorin_store_damaged 1\n");
    flip_apply(s->store, &flip);
    restart(s);
    wait_until_shown(s, "/metrics", "\nflorin_scrub_late 0\n");
    require(s, shows(s, "/metrics", "\nflorin_store_damaged 0\n"), "damage in a repaired store");
}

int main(int argc, char **argv)
{
    static struct scene s;

    if (argc != 3) {
        fputs("usage: cases FLORIND FLORINCTL\n", stderr);
        return 2;
    }
    curl_global_init(CURL_GLOBAL_DEFAULT);
    scene_make(&s, argv[1]);
    s.cluster.florinctl = argv[2];
    hidden_ids_are_not_paid_again(&s);
    recover_names_the_damage(&s);
    scrub_finds_damage(&s);
    damaged_names_fail_a_backup(&s);
    scene_destroy(&s);
    puts("4 passed, 0 failed");
    return 0;
}
