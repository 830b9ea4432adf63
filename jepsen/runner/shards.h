/* The shards of a run, numbered from 0; an unsharded run has one. Nodes are numbered across all
 * shards, and player pN lives on shard N modulo their count.
 *
 * Linearizability is compositional, so each shard has its own history: the calls for its players,
 * whichever node took them. Any thread, unless noted. */
#ifndef FLORIN_JEPSEN_SHARDS_H
#define FLORIN_JEPSEN_SHARDS_H

#include <stdatomic.h>

#include "jepsen/history/op.h"
#include "jepsen/history/recorder.h"

struct run;

enum { RUN_SHARDS_MAX = 4, RUN_PATH_MAX = 320 };

struct run_shard {
    char out[RUN_PATH_MAX]; /* the directory of its history, ledgers and report */
    struct recorder recorder;
    atomic_uint live_nodes;            /* bit i: node i has acknowledged a write to this shard */
    atomic_int leader;                 /* the index of the newest one seen */
    _Atomic uint64_t acknowledged_seq; /* the highest so far */
};

const char *shard_name(unsigned shard);
unsigned shard_of_node(const struct run *run, int i);
unsigned shard_of_op(const struct run *run, const struct op *op);
/* Bit i: node i. */
unsigned shard_nodes(const struct run *run, unsigned shard);

void shard_acknowledge(struct run_shard *shard, unsigned node, uint64_t seq);

/* recorder_event, in every history. */
void shards_record_event(struct run *run, const char *f, json_t *value);

/* For the main thread, while no client runs. A failure ends the process. */
void shards_populate(struct run *run); /* joins the shards and creates the players */
void shards_open_histories(struct run *run);
void shards_close_histories(struct run *run);

#endif
