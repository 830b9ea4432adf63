/* Sends a steady ten wins a second to each node. */
#include "jepsen/runner/writers.h"

#include <stdio.h>
#include <unistd.h>

constexpr int PAUSE_US = 100000; /* an outage can seem longer by this much */

unsigned clients_count(const struct run *run)
{
    return run->options.clients + CLUSTER_NODES_MAX;
}

bool client_is_writer(const struct client *c)
{
    return c->number >= c->run->options.clients;
}

void writer_step(struct client *c)
{
    const unsigned node = c->number - c->run->options.clients;

    if (run_has_node(c->run, (int)node)) {
        struct op win = {.f = FN_WIN, .amount = "0.01"};

        snprintf(win.player, sizeof win.player, "p%u", shard_of_node(c->run, (int)node));
        client_new_id(c, "writer", win.id);
        client_call(c, &win, node);
    }
    usleep(PAUSE_US);
}
