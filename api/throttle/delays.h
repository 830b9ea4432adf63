/* Responses that are held back until the client's time-out has passed.
 *
 * The queue takes the connection from its worker. One thread later sends the response and closes
 * the connection, so a delay costs a descriptor and no worker. Any thread. */
#ifndef FLORIN_DELAYS_H
#define FLORIN_DELAYS_H

#include <stdbool.h>
#include <stdint.h>

#include "statemachine/base/bytes.h"

struct delay {
    uint64_t end_us; /* of time_steady_us */
    bool trusted;    /* others have room only while half of the queue is free */
};

struct delays;

/* A queue for `max` responses. Aborts if the system lacks the memory, a socket or a thread. */
struct delays *delays_new(unsigned max);
/* Waits for the queued responses. No call of delays_add may follow. */
void delays_stop(struct delays *delays);
void delays_free(struct delays *delays);

/* Copies the response, and takes the connection of `fd`. The caller still closes `fd`, which is
 * then an unconnected socket. Responses leave in the order of these calls, none before its time.
 * False, with `fd` unchanged, if there is no room. */
bool delays_add(struct delays *delays, struct delay delay, int fd, struct slice response);

unsigned delays_count(const struct delays *delays);

#endif
