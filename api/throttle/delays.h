/* Holds responses back until the client has timed out. Some providers retry only after a time-out,
 * so a prompt error would make them abandon a win (`delay_ms` in struct dialect).
 *
 * A worker that slept through the delay could serve no bets. So the queue takes the connection from
 * its worker, and one thread later sends the response and closes the connection. A delay thus costs
 * a descriptor, but no worker. Any thread. */
#ifndef FLORIN_DELAYS_H
#define FLORIN_DELAYS_H

#include <stdint.h>

#include "statemachine/base/bytes.h"

struct delay {
    uint64_t end_us; /* when to send the response, by time_steady_us */
    bool trusted;    /* an untrusted response is admitted only while the queue is under half full */
};

struct delays;

/* A queue for `max` responses. Aborts if the system lacks the memory, a socket or a thread. */
struct delays *delays_new(unsigned max);
/* Waits until the queued responses have been sent. No call of delays_add may follow. */
void delays_stop(struct delays *delays);
void delays_free(struct delays *delays);

/* Copies the response, and takes the connection of `fd`. The caller still closes `fd`, which is
 * then an unconnected socket. Responses leave in the order of these calls, none before its time.
 * False, with `fd` unchanged, if there is no room. */
bool delays_add(struct delays *delays, struct delay delay, int fd, struct slice response);

unsigned delays_count(const struct delays *delays);

#endif
