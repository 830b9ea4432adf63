/* Damage does not spread: one bit of an old record is flipped in the state of each node, where
 * nobody reads it. A new node refuses one copy after the other, and says whose state is damaged.
 * Then one that does not lead is whole again: the new node gets its state, and becomes a voter.
 *
 * usage: test_scrub FLORIND FLORINCTL */
#define _GNU_SOURCE 1 /* memmem */
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "tests/cluster/bets.h"
#include "tests/cluster/look.h"

enum { NODES = 3, BETS = 1000 };

/* Only the ledger's own record holds a bet's game: checkpoints go past it. */
static const char game[] = "only-once";    /* short, so that a block does not split it */
static const char damaged[] = "knly-once"; /* with the bit that flip flips */

static void place_marked(struct cluster *c, struct http *http)
{
    char url[URL_MAX], body[256];

    snprintf(body, sizeof body,
             "{\"id\":\"marked\",\"player\":\"p0\",\"currency\":\"EUR\",\"amount\":\"1\","
             "\"game\":\"%s\"}",
             game);
    cluster_url(c, 0, url, "/v1/bets");
    if (http_call(http, "POST", url, c->provider_key, body, NULL) != 200) {
        cluster_die(c, "a bet: %s", http->len > 0 ? http->body : "no answer");
    }
}

/* Flips a bit wherever the text stands in the node's state, at least once. */
static void flip(struct cluster *c, int i, const char *text)
{
    char path[400];
    struct stat at;
    uint8_t *data, *found;
    int n = 0;
    int fd;

    snprintf(path, sizeof path, "%s/node%d/state/data.mdb", c->folder, i + 1);
    fd = open(path, O_RDWR | O_CLOEXEC);
    if (fd < 0 || fstat(fd, &at) != 0 || (data = malloc((size_t)at.st_size)) == NULL ||
        pread(fd, data, (size_t)at.st_size, 0) != at.st_size) {
        cluster_die(c, "can't read %s", path);
    }
    found = data;
    while ((found = memmem(found, (size_t)(data + at.st_size - found), text, strlen(text))) !=
           NULL) {
        *found ^= 4;
        if (pwrite(fd, found, 1, found - data) != 1) {
            cluster_die(c, "can't damage %s", path);
        }
        found++;
        n++;
    }
    free(data);
    close(fd);
    if (n == 0) {
        cluster_die(c, "%s is not in %s", text, path);
    }
}

static void wait_refused(struct cluster *c, int i, int sender)
{
    char text[64];

    snprintf(text, sizeof text, "damaged_node=%d", sender + 1);
    cluster_wait_said(c, i, text);
}

static void add_node(struct cluster *c, int i)
{
    char id[16], address[32];
    int sender;

    snprintf(id, sizeof id, "%d", i + 1);
    snprintf(address, sizeof address, "127.0.0.1:%u", c->nodes[i].peer_port);
    cluster_start(c, i);
    if (cluster_ctl(c, c->operator_key, "cluster", "add", id, address) != 0) {
        cluster_die(c, "node %d was not added", i + 1);
    }
    for (sender = 0; sender < NODES; sender++) {
        wait_refused(c, i, sender);
    }
    flip(c, (look_leader(c) + 1) % NODES, damaged);
    if (cluster_ctl(c, c->operator_key, "cluster", "promote", id, "--wait", "60s") != 0) {
        cluster_die(c, "node %d was not promoted", i + 1);
    }
}

int main(int argc, char **argv)
{
    static struct cluster c = {
        .config = "checkpoint_interval = 200ms\nmember_hold_bytes = 0\nraft_trailing = 10\n"};
    struct http http;
    int added, i;
    long index;

    if (argc < 3) {
        fprintf(stderr, "usage: test_scrub FLORIND FLORINCTL\n");
        return 2;
    }
    curl_global_init(CURL_GLOBAL_DEFAULT);
    http_init(&http);
    c.florinctl = argv[2];
    cluster_make(&c, argv[1], NODES);
    cluster_start_all(&c);
    cluster_wait_ready(&c);
    cluster_seed(&c, 1, "1000000");
    place_marked(&c, &http);
    index = look_number(&c, 0, "last_index");
    place_bets(&c, &http, 0, 0, BETS);
    for (i = 0; i < NODES; i++) { /* the log alone no longer has it */
        look_wait(&c, i, "first_index", index + 1);
    }
    for (i = 0; i < NODES; i++) {
        flip(&c, i, game);
    }
    added = cluster_add_node(&c, NULL);
    add_node(&c, added);
    flip(&c, added, game); /* it stands there as it was */
    http_release(&http);
    cluster_destroy(&c, false);
    puts("damaged states were refused, and a whole one came from another node\n1 passed, 0 failed");
    return 0;
}
