/* The log is cut behind checkpoints. A node that was away for longer than the
 * others keep their log gets the state as a copy, while the cluster goes on, and is then as good as
 * the others: it can lead.
 *
 * usage: test_catch_up FLORIND */
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "tests/cluster/bets.h"
#include "tests/cluster/look.h"

enum { NODES = 3, AWAY = 2, BETS = 1000, LIMIT_S = 60 };

/* Until the others have cut their log behind where the absent node stopped. */
static void wait_cut(struct cluster *c, long stopped_at)
{
    look_wait(c, 0, "first_index", stopped_at + 1);
    look_wait(c, 1, "first_index", stopped_at + 1);
}

/* Makes the once absent node the leader, by killing the others' way out: only it may be asked. */
static void make_leader(struct cluster *c, struct http *http)
{
    uint64_t limit = test_now_us() + (uint64_t)LIMIT_S * 1000000;
    char url[URL_MAX];

    cluster_url(c, 0, url, "/v1/cluster/transfer");
    while (cluster_leader(c) != AWAY) {
        http_call(http, "POST", url, c->operator_key, "{\"to\":3}", NULL);
        if (test_now_us() > limit) {
            cluster_die(c, "the node that caught up does not lead");
        }
        usleep(50000);
    }
}

/* Whoever starts serves nobody before it knows its players: bets would wait for its disk. */
static void check_read_first(struct cluster *c, int i)
{
    char path[URL_MAX], line[1024];
    bool is_up = false, late = false;
    FILE *log;

    snprintf(path, sizeof path, "%.200s/node%d.log", c->folder, i + 1);
    log = fopen(path, "r");
    while (log != NULL && fgets(line, sizeof line, log) != NULL) {
        if (strstr(line, "florind is up") != NULL) { /* once for each start */
            is_up = true;
            late = false;
        }
        late = late || (is_up && strstr(line, "players and balances were read") != NULL);
    }
    if (!is_up || late) {
        cluster_die(c, "node %d served before it had read its players", i + 1);
    }
    fclose(log);
}

int main(int argc, char **argv)
{
    static struct cluster cluster;
    struct http http;
    long seq;
    long stopped_at;

    if (argc < 2) {
        fprintf(stderr, "usage: test_catch_up FLORIND\n");
        return 2;
    }
    curl_global_init(CURL_GLOBAL_DEFAULT);
    http_init(&http);
    cluster.config =
        CLUSTER_CONFIG "checkpoint_interval = 200ms\nmember_hold_bytes = 0\nraft_trailing = 50\n"
                       "log_level = debug\n";
    cluster_make(&cluster, argv[1], NODES);
    cluster_start_all(&cluster);
    cluster_wait_ready(&cluster);
    cluster_seed(&cluster, 1, "1000000");

    stopped_at = look_number(&cluster, AWAY, "last_index");
    cluster_signal(&cluster, AWAY, SIGKILL);
    cluster_reap(&cluster, AWAY);
    place_bets(&cluster, &http, 0, 0, BETS);
    wait_cut(&cluster, stopped_at);

    cluster_start(&cluster, AWAY);
    cluster_wait_ready(&cluster);
    place_bets(&cluster, &http, AWAY, BETS, 10);
    seq = look_number(&cluster, 0, "applied_seq");
    look_wait(&cluster, AWAY, "applied_seq", seq);
    cluster_wait_said(&cluster, AWAY, "installed the fetched state");
    look_equal(&cluster, (1u << NODES) - 1, seq);

    make_leader(&cluster, &http);
    place_bets(&cluster, &http, 0, BETS + 10, 10);

    /* And once more from its own disk, with the copied state. */
    cluster_signal(&cluster, AWAY, SIGKILL);
    cluster_reap(&cluster, AWAY);
    cluster_start(&cluster, AWAY);
    cluster_wait_ready(&cluster);
    place_bets(&cluster, &http, AWAY, BETS + 20, 10);
    seq = look_number(&cluster, 0, "applied_seq");
    look_wait(&cluster, AWAY, "applied_seq", seq);
    look_equal(&cluster, (1u << NODES) - 1, seq);
    check_read_first(&cluster, AWAY);

    http_release(&http);
    cluster_destroy(&cluster, false);
    printf(
        "a node that was away got the state as a copy, led, and came back\n1 passed, 0 failed\n");
    return 0;
}
