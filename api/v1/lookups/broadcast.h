/* Asks every member of every shard a question about what that node keeps in memory.
 *
 * A question is an encoded struct refusal_filter, or one of the two below. A node that does not
 * answer in time is listed as unanswered, and does not fail the request. Worker threads, unless
 * noted. */
#ifndef FLORIN_LOOKUPS_BROADCAST_H
#define FLORIN_LOOKUPS_BROADCAST_H

#include "api/request/exchange.h"
#include "statemachine/types/shard/shard.h"

/* Asks for transaction_counts_recent. The answer starts with the question as a text. */
#define TOTALS_QUESTION "tallies3"
/* Asks for losing_append, and is answered likewise. */
#define LOSING_QUESTION "losing"

struct broadcast {
    struct slice question;
    /* Takes one node's answer, which lasts until broadcast_release. Returns false if the node has
     * not understood the question. */
    bool (*take)(void *context, unsigned shard, uint64_t node, struct cursor answer);
    void *context;

    uint64_t started_ms; /* the latest start of a node that answered, in Unix time */
    struct bytes replies[SHARDS_MAX + 1]; /* by shard; empty if it did not answer */
};

/* Asks, and writes the member `unanswered`. The caller sets the broadcast's first three members,
 * and leaves the rest zero. */
void broadcast_run(struct exchange *x, struct broadcast *broadcast);
void broadcast_release(struct broadcast *broadcast);

/* Writes the members `shard` and `node`. A `node` of 0 stands for the whole shard. */
void broadcast_write_place(struct exchange *x, unsigned shard, uint64_t node);

/* Appends this node's reply: the node's start time as a u64, and then its answer. Any thread. */
void broadcast_reply_of_node(const struct api *api, struct slice question, struct bytes *out);
/* Appends, for each member of this node's cluster, the member's id as a u64 and a frame with its
 * reply. The frame is empty if no reply came. Appends nothing if the members are not known. */
void broadcast_replies_of_cluster(const struct exchange *x, struct slice question,
                                  struct bytes *out);

#endif
