/* What a node has learned about the endpoints of one other shard, from its calls and probes.
 *
 * An endpoint owes an answer from the moment a call waits for it, until it serves any call or
 * refuses one promptly. A busy endpoint therefore never owes one for long. A node whose disk hangs
 * still serves stale reads, so calls that need the shard's log have a separate account.
 *
 * When an endpoint has owed an answer for
 *   HEALTH_DOUBT_US, it is tried last, and is probed (api/monitor/watch.h);
 *   HEALTH_LEAVE_US, its calls move on, provided that another endpoint has served in the meantime;
 *   HEALTH_HUNG_US, which is longer than an election, it is hung and gets only probes.
 *
 * Any thread. No function blocks or reads a clock; times are time_steady_us. */
#ifndef FLORIN_SHARD_HEALTH_H
#define FLORIN_SHARD_HEALTH_H

#include <pthread.h>

#include "statemachine/types/shard/shard.h"

enum {
    HEALTH_DOUBT_US = 250000,
    HEALTH_LEAVE_US = 600000,
    HEALTH_HUNG_US = 3000000,
    HEALTH_FORGET_US = 2000000, /* without a waiting call: nobody probes a URL outside the map */
    HEALTH_SUSPICION_US = 10000000, /* after a failure, until a call is served */
};

#define HEALTH_HUNG_TEXT "it has served nothing for 3 s: its node or its disk hangs"

/* What a call needs of an endpoint. */
enum health_need { NEED_NODE, NEED_LOG, HEALTH_NEEDS };

struct endpoint_health {
    char url[SHARD_URL_MAX + 1];
    uint64_t owes_since_us[HEALTH_NEEDS]; /* 0: nothing */
    uint64_t waited_us;                   /* when a call last waited for it */
    uint64_t suspect_until_us;
    bool standby; /* its latest answer came from a node that does not vote */
};

struct shard_health {
    pthread_mutex_t lock; /* guards the rest */
    struct endpoint_health endpoints[SHARD_ENDPOINTS_MAX];
    uint64_t log_served_us; /* when any endpoint last served NEED_LOG */
    uint64_t progress_us;   /* or NEED_NODE, while it owed nothing else */
    bool doubted;           /* a waiting call wants every endpoint probed */
};

/* One endpoint. A new URL at a place in the list starts without a history. */
struct shard_endpoint {
    struct shard_health *health;
    unsigned index;
    struct slice url;
};

/* Calls try endpoints in this order. */
enum endpoint_rank {
    ENDPOINT_VOTER,
    ENDPOINT_SUSPECT, /* a voter whose latest call failed */
    ENDPOINT_STANDBY,
    ENDPOINT_DOUBTED,
    ENDPOINT_HUNG,
};

enum health_outcome {
    HEALTH_SERVED,
    HEALTH_SERVED_BY_STANDBY,
    HEALTH_REFUSED,   /* promptly, by the node or by its host */
    HEALTH_TIMED_OUT, /* or refused after a wait */
};

void health_init(struct shard_health *health);
void health_destroy(struct shard_health *health);

/* Splits a shard's list of URLs, and returns their number. */
unsigned health_endpoints(struct shard_health *health, struct slice urls,
                          struct shard_endpoint endpoints[static SHARD_ENDPOINTS_MAX]);

enum endpoint_rank health_rank(struct shard_endpoint e, enum health_need need, uint64_t now_us);

/* Notes that a call waits for the endpoint. A caller repeats it for as long as it waits. */
void health_wait(struct shard_endpoint e, enum health_need need, uint64_t now_us);

/* True if a call that has waited since began_us should move to another endpoint. While that is
 * undecided, it asks for the probes that decide it. */
bool health_should_leave(struct shard_endpoint e, enum health_need need, uint64_t began_us,
                         uint64_t now_us);

void health_record(struct shard_endpoint e, enum health_need need, enum health_outcome outcome,
                   uint64_t now_us);

/* True if the shard has made no progress for HEALTH_DOUBT_US, of the time since busy_since_us. */
bool health_is_stuck(struct shard_health *health, uint64_t busy_since_us, uint64_t now_us);

/* True, once, if a waiting call has asked for a probe of every endpoint. */
bool health_take_doubt(struct shard_health *health);

#endif
