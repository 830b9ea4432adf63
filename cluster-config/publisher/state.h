/* A publisher's state directory: where each shard continues, and the metrics of its lag. Functions
 * that return int return an exit code and have printed any error. One thread. */
#ifndef FLORIN_CTL_PUBLISH_STATE_H
#define FLORIN_CTL_PUBLISH_STATE_H

#include "cluster-config/ctl/base/ctl.h"

struct publish_state {
    char directory[CTL_PATH_MAX];
    int lock;
    /* An object with a member for each shard, and empty in a new directory. Each shard has:
     *    after         the cursor after the last delivered page
     *    since         the time at which to start, until there is a cursor. With neither, the shard
     *                  starts at its first event
     *    delivered_s   the Unix time before which every event has been delivered. A new shard
     *                  starts with the current time instead, which understates the lag of a backlog
     *    rewound       the last --rewind with which the shard was read. That option gives the time
     *                  at which to continue after a restore, and is ignored if it has this value */
    json_t *shards;
};

/* Creates, locks and reads the directory. Close the state whatever this returns. */
int publish_state_open(struct publish_state *state, const char *directory);
void publish_state_close(struct publish_state *state);

/* Replaces position.json durably. */
int publish_state_save(const struct publish_state *state);

/* Replaces publish.prom, a file for the textfile collector of Prometheus's node exporter. */
int publish_state_write_metrics(const struct publish_state *state);

#endif
