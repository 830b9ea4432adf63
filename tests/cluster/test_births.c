/* A node loses its data and is made anew under its old id, which is no way to replace one. It has
 * forgotten what it acknowledged: with the one node that never had the last bets it would be a
 * majority that knows nothing of them.
 *
 * The cluster does without it, stands still rather than forget, and takes it back with its data.
 * The node itself is told, and stops: two such nodes of three would begin an empty ledger. So is
 * one that gets an older copy of its data, and that copy never starts again after it was told.
 *
 * usage: test_births FLORIND FLORINCTL */
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/wait.h>
#include <unistd.h>

#include "tests/cluster/bets.h"
#include "tests/cluster/look.h"

enum { NODES = 3, LIMIT_S = 60, BETS = 20, LOOK_US = 10000, EXIT_REMOVED = 3 };

static const char lost[] = "this node has lost its data:";
static const char older[] = "this node's data is an older copy:";

struct test {
    struct cluster cluster;
    struct http http;
    int leader;    /* knows all */
    int behind;    /* was away when the last bets were placed */
    int forgetful; /* acknowledged them, and loses its data */
};

static void end(struct test *t, int i)
{
    cluster_signal(&t->cluster, i, SIGKILL);
    cluster_reap(&t->cluster, i);
}

static void run(struct test *t, const char *command)
{
    if (system(command) != 0) {
        cluster_die(&t->cluster, "failed: %s", command);
    }
}

/* Another disk, and the commands of the first day once more. */
static void lose_data(struct test *t, int i)
{
    const char *folder = t->cluster.folder;
    char command[2000];
    int id = i + 1;

    snprintf(command, sizeof command,
             "mv '%s/node%d' '%s/kept%d' && '%s' --config '%s/node%d.conf' --format", folder, id,
             folder, id, t->cluster.florind, folder, id);
    run(t, command);
}

static void find_data(struct test *t, int i)
{
    const char *folder = t->cluster.folder;
    char command[1000];
    int id = i + 1;

    snprintf(command, sizeof command, "rm -rf '%s/node%d' && mv '%s/kept%d' '%s/node%d'", folder,
             id, folder, id, folder, id);
    run(t, command);
}

static void expect_stopped(struct test *t, int i, const char *why)
{
    int status = cluster_wait_end(&t->cluster, i);

    if (!WIFEXITED(status) || WEXITSTATUS(status) != EXIT_REMOVED) {
        cluster_die(&t->cluster, "node %d without its data ended with status %d", i + 1, status);
    }
    cluster_wait_said(&t->cluster, i, why);
}

/* Two of three run, and would be enough. */
static void wait_told(struct test *t)
{
    uint64_t limit = test_now_us() + (uint64_t)LIMIT_S * 1000000;

    while (!cluster_log_says(&t->cluster, t->forgetful, lost)) {
        if (cluster_leader(&t->cluster) >= 0) {
            cluster_die(&t->cluster, "a node without its data helped to elect one that lacks bets");
        }
        if (test_now_us() > limit) {
            cluster_die(&t->cluster, "node %d is not told", t->forgetful + 1);
        }
        usleep(LOOK_US);
    }
}

static void last_bet_is_there(struct test *t)
{
    const uint64_t limit = test_now_us() + (uint64_t)LIMIT_S * 1000000;
    json_t *json = NULL;
    long status;
    char url[URL_MAX], body[200];

    cluster_url(&t->cluster, t->behind, url, "/v1/bets");
    snprintf(body, sizeof body,
             "{\"id\":\"bet-%d\",\"player\":\"p0\",\"currency\":\"EUR\",\"amount\":\"1\"}",
             2 * BETS - 1);
    /* A node that has not yet applied the start of its log answers 503. */
    while ((status = http_call(&t->http, "POST", url, t->cluster.provider_key, body, &json)) ==
               503 &&
           test_now_us() < limit) {
        json_decref(json);
        json = NULL;
        usleep(LOOK_US);
    }
    if (status != 200 || !json_is_true(json_object_get(json, "replayed"))) {
        cluster_die(&t->cluster, "an acknowledged bet is lost: %s", t->http.body);
    }
    json_decref(json);
}

/* One node has all, and runs. The two others are a majority of those that know nothing. */
static void two_begin_no_ledger(struct test *t)
{
    struct cluster *c = &t->cluster;

    end(t, t->behind);
    end(t, t->forgetful);
    lose_data(t, t->behind);
    lose_data(t, t->forgetful);
    cluster_start(c, t->behind);
    cluster_start(c, t->forgetful);
    expect_stopped(t, t->behind, lost);
    expect_stopped(t, t->forgetful, lost);
    find_data(t, t->behind);
    find_data(t, t->forgetful);
    cluster_start(c, t->behind);
    cluster_start(c, t->forgetful);
    cluster_wait_ready(c);
    last_bet_is_there(t);
}

static void stop(struct test *t, int i)
{
    cluster_signal(&t->cluster, i, SIGTERM);
    cluster_reap(&t->cluster, i);
}

/* A disk is put back from a copy of the day before. */
static void put_older_copy_back(struct test *t, int i)
{
    struct cluster *c = &t->cluster;
    char command[1000];
    int id = i + 1;

    stop(t, i);
    snprintf(command, sizeof command, "cp -a '%s/node%d' '%s/kept%d'", c->folder, id, c->folder,
             id);
    run(t, command);
    cluster_start(c, i);
    cluster_wait_ready(c);
    place_bets(c, &t->http, i, 2 * BETS, BETS);
    look_equal(c, (1u << NODES) - 1,
               look_number(c, look_leader(c), "applied_seq")); /* it has them */
    stop(t, i);
    cluster_start(c, i); /* which tells the others how far its data goes */
    cluster_wait_ready(c);
    place_bets(c, &t->http, i, 3 * BETS, BETS);
    end(t, i);
    find_data(t, i);
    cluster_start(c, i);
    expect_stopped(t, i, older);
    place_bets(c, &t->http, (i + 1) % NODES, 4 * BETS, BETS);
}

/* A disk has lost what it had synced last, of which the node had told nobody yet: only the leader
 * knows that it was acknowledged. */
static void lose_the_last_moment(struct test *t)
{
    struct cluster *c = &t->cluster;
    int i = (look_leader(c) + 1) % NODES;
    char node[600], command[2000];

    snprintf(node, sizeof node, "%s/node%d", c->folder, i + 1);
    stop(t, i);
    snprintf(command, sizeof command, "cp -a '%s' '%s/kept%d'", node, c->folder, i + 1);
    run(t, command);
    cluster_start(c, i);
    cluster_wait_ready(c);
    place_bets(c, &t->http, i, 5 * BETS, 2);
    look_equal(c, (1u << NODES) - 1, look_number(c, look_leader(c), "applied_seq"));
    end(t, i); /* it has acknowledged them */
    snprintf(command, sizeof command, "cp -a '%s' '%s.new'", node, node);
    run(t, command);
    find_data(t, i);
    cluster_start(c, i);
    expect_stopped(t, i, older);
    snprintf(command, sizeof command, "mv '%s.new' '%s/kept%d'", node, c->folder, i + 1);
    run(t, command);
    find_data(t, i);
    cluster_start(c, i);
    cluster_wait_ready(c);
}

/* Renames the node's directory "FROM<id>" to "TO<id>". */
static void move(struct test *t, int i, const char *from, const char *to)
{
    const char *folder = t->cluster.folder;
    char command[1000];

    snprintf(command, sizeof command, "mv -T '%s/%s%d' '%s/%s%d'", folder, from, i + 1, folder, to,
             i + 1);
    run(t, command);
}

/* Reverts the disks of nodes 1 and 2 to before the last bets, and lets node 3 stop both. Their
 * current directories are kept as "current<id>". */
static void revert_two_disks(struct test *t)
{
    struct cluster *c = &t->cluster;
    char command[1000];

    for (int i = 0; i < 2; i++) {
        stop(t, i);
        snprintf(command, sizeof command, "cp -a '%s/node%d' '%s/old%d'", c->folder, i + 1,
                 c->folder, i + 1);
        run(t, command);
    }
    cluster_start(c, 0);
    cluster_start(c, 1);
    cluster_wait_ready(c);
    place_bets(c, &t->http, 2, 6 * BETS, BETS);
    look_equal(c, (1u << NODES) - 1, look_number(c, look_leader(c), "applied_seq"));
    for (int i = 0; i < 2; i++) {
        stop(t, i);
        cluster_start(c, i); /* which tells node 3 how far its data goes */
        cluster_wait_ready(c);
    }
    place_bets(c, &t->http, 2, 7 * BETS, BETS);
    for (int i = 0; i < 2; i++) {
        end(t, i);
        move(t, i, "node", "current");
        move(t, i, "old", "node");
    }
    for (int i = 0; i < 2; i++) {
        cluster_start(c, i);
        expect_stopped(t, i, older);
    }
}

/* Node 3 is stopped, so only the copies themselves know that they are old. */
static void old_copies_elect_nobody(struct test *t)
{
    stop(t, 2);
    for (int i = 0; i < 2; i++) {
        cluster_start(&t->cluster, i);
    }
    for (int i = 0; i < 2; i++) {
        expect_stopped(t, i, "an earlier start has shown that");
    }
}

static void current_directories_rejoin(struct test *t, long seq)
{
    struct cluster *c = &t->cluster;

    for (int i = 0; i < 2; i++) {
        move(t, i, "node", "old");
        move(t, i, "current", "node");
    }
    cluster_start_all(c);
    cluster_wait_ready(c);
    look_equal(c, (1u << NODES) - 1, seq);
}

/* Nothing else has survived. */
static void an_old_copy_is_recovered(struct test *t, long seq)
{
    struct cluster *c = &t->cluster;
    char config[300];

    for (int i = 0; i < NODES; i++) {
        end(t, i);
    }
    move(t, 0, "node", "current");
    move(t, 0, "old", "node");
    snprintf(config, sizeof config, "%s/node1.conf", c->folder);
    if (cluster_ctl(c, c->operator_key, "recover", "--config", config, "--yes") != 0) {
        cluster_die(c, "recover refuses an old copy");
    }
    cluster_start(c, 0);
    cluster_wait_ready(c);
    look_wait(c, 0, "applied_seq", seq);
    if (cluster_ctl(c, c->operator_key, "cluster", "open") != 0) {
        cluster_die(c, "the recovered node does not open");
    }
    place_bets(c, &t->http, 0, 8 * BETS, BETS);
}

/* In a cluster of its own, whose logs tell of no stranger yet. */
static void two_older_copies(const char *florind, const char *florinctl)
{
    struct test *t = calloc(1, sizeof *t);
    struct cluster *c = &t->cluster;

    http_init(&t->http);
    c->florinctl = florinctl;
    cluster_make(c, florind, NODES);
    cluster_start_all(c);
    cluster_wait_ready(c);
    cluster_seed(c, 1, "1000000");
    const long seq = look_number(c, look_leader(c), "applied_seq");

    look_equal(c, (1u << NODES) - 1, seq);
    revert_two_disks(t);
    old_copies_elect_nobody(t);
    printf("two old copies elect no leader, also once the third node is stopped\n");
    current_directories_rejoin(t, seq + 2L * BETS);
    printf("their current directories rejoin\n");
    an_old_copy_is_recovered(t, seq);
    printf("an old copy can be recovered\n");
    cluster_destroy(c, false);
    http_release(&t->http);
    free(t);
}

int main(int argc, char **argv)
{
    static struct test t;
    struct cluster *c = &t.cluster;

    if (argc < 3) {
        fprintf(stderr, "usage: test_births FLORIND FLORINCTL\n");
        return 2;
    }
    curl_global_init(CURL_GLOBAL_DEFAULT);
    http_init(&t.http);
    cluster_make(c, argv[1], NODES);
    cluster_start_all(c);
    cluster_wait_ready(c);
    cluster_seed(c, 1, "1000000");
    t.leader = look_leader(c);
    t.behind = (t.leader + 1) % NODES;
    t.forgetful = (t.leader + 2) % NODES;
    place_bets(c, &t.http, t.leader, 0, BETS);

    end(&t, t.behind);
    place_bets(c, &t.http, t.leader, BETS, BETS);
    end(&t, t.forgetful);
    end(&t, t.leader);
    lose_data(&t, t.forgetful);
    cluster_start(c, t.forgetful);
    cluster_start(c, t.behind);
    wait_told(&t);
    printf("two nodes, one of them without its data, elect nobody\n");

    cluster_start(c, t.leader);
    while (cluster_leader(c) < 0) {
        usleep(LOOK_US);
    }
    last_bet_is_there(&t);
    printf("the cluster goes on without it, and has all bets\n");

    expect_stopped(&t, t.forgetful, lost);
    find_data(&t, t.forgetful);
    cluster_start(c, t.forgetful);
    cluster_wait_ready(c);
    look_equal(c, (1u << NODES) - 1, look_number(c, t.leader, "applied_seq"));
    printf("with its data it is taken back\n");
    two_begin_no_ledger(&t);
    printf("two nodes without their data begin no ledger of their own\n");
    lose_the_last_moment(&t);
    printf("a node that lost the last moment stops\n");
    put_older_copy_back(&t, t.forgetful);
    printf("a node that got an older copy of its data stops\n");
    cluster_destroy(c, false);
    http_release(&t.http);
    two_older_copies(argv[1], argv[2]);
    return 0;
}
