/* The server's threads as seats: who sits on one, and who has to leave when none is free.
 *
 * A thread serves one connection as long as that is open. So whoever opens connections and sends
 * half a request on each, or takes no answer, or nothing at all, would soon sit on every thread.
 *
 * Guarantees: while every seat is taken, those whose clients have kept us waiting the longest are
 * cut, some every SEATS_LOOK_MS; never one that has waited less than SEATS_GRACE_MS, never one
 * whose request is complete and not answered yet, and none whose client has shown a good key on it
 * as long as there are others to cut. So nobody without a key can push out those who have one; and
 * a new client soon finds a seat. While a seat is free, only overdue bodies are cut.
 * While all seats are taken, and nobody idles, those are given on after each answer whose clients
 * have shown no key, and where all have, one in SEATS_DOOR: those who wait to be accepted are
 * served in turn, instead of never.
 *
 * How: each worker notes whose turn it is and since when; a thread of our own checks
 * them periodically. CivetWeb does not tell a connection's descriptor, so it is looked up among the
 * process's by the client's address and port, and then shut down, never closed: the worker finds
 * the stream at its end, and cleans up as it always does. */
#ifndef FLORIN_SEATS_H
#define FLORIN_SEATS_H

#include <stdint.h>

#include "api/metrics/metrics.h"
#include "statemachine/base/report.h"

enum { SEATS_LOOK_MS = 20, SEATS_GRACE_MS = 100, SEATS_DOOR = 16 };

enum seat_turn {
    TURN_REQUEST, /* the client's: to send a request */
    TURN_BODY,    /* the client's: to send body bytes, within the body timeout */
    TURN_ANSWER,  /* the client's: to take the answer */
    TURN_STREAM,  /* the client's: to read a streamed response; cut only at shutdown */
    TURN_OURS,
};

struct seats;
struct mg_connection;

/* n seats and the thread that watches over them. Both others are borrowed; the reporter may be
 * NULL. */
struct seats *seats_new(unsigned n, unsigned body_timeout_ms, struct metrics *metrics,
                        struct reporter *reporter);

/* Waits up to three seconds for the connections to end, then stops the thread. Call it after
 * seats_drain and before mg_stop; seats_take and seats_leave may be called until seats_free. */
void seats_stop(struct seats *s);
void seats_free(struct seats *s);

/* Begins the shutdown: from now on, clients that keep a worker waiting are cut. */
void seats_drain(struct seats *s);

/* Gives a worker its seat, which it keeps until it ends; aborts when there is none. */
unsigned seats_assign(struct seats *s);
void seats_resign(struct seats *s, unsigned seat);

/* A connection begins, with its client's turn, and ends (before its descriptor is closed). The
 * worker's thread. */
void seats_take(struct seats *s, unsigned seat, const struct mg_connection *conn);
void seats_leave(struct seats *s, unsigned seat);

/* Whose turn it is from `now_us` on (CLOCK_MONOTONIC). The worker's thread; costs two stores. */
void seats_turn(struct seats *s, unsigned seat, enum seat_turn turn, uint64_t now_us);

/* Whether the connection has been evicted. The worker's thread. */
bool seats_was_cut(struct seats *s, unsigned seat);

/* True when this connection is to end with its answer, because others wait. The worker's thread. */
bool seats_gives_way(const struct seats *s, unsigned seat);

/* The connection's client has shown a good key. The worker's thread. */
void seats_trust(struct seats *s, unsigned seat);

#endif
