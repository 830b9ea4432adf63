/* The state copy: a whole state (an LMDB file) streamed from one node to another over their peer
 * link, while both go on serving. Those who play go first: it yields to them.
 *
 * Guarantees: what the receiver is given is the sender's file, whole (a sum over all of it) and
 * synced, or nothing: a lost sender, a full disk, a wrong sum leave only a file that the next
 * try removes. At most one copy is received and COPY_SENDERS_MAX are sent at a time. On its way is
 * never more than a window, so that Raft's own messages are not kept waiting behind it.
 *
 * A copy that is under way outlasts a broken link for COPY_RESUME_QUIETS times quiet_ms:
 * the sender keeps its window, and repeats it.
 *
 * How: the sender's file is written into a pipe by a thread of libuv's pool; the loop reads the
 * pipe and sends chunks; the receiver acknowledges what it has written; the window stops the
 * reading, and so the thread. What takes long, reading and writing files, is done by threads that
 * the system runs after others, and the longer bets wait for their commits, the slower it is sent.
 *
 * Loop thread only, but for write_state. */
#ifndef FLORIN_COPY_H
#define FLORIN_COPY_H

#include <uv.h>

#include "consensus/os/pace.h"
#include "consensus/snapshot/copy_sum.h"
#include "consensus/status.h"
#include "consensus/transport.h"
#include "statemachine/base/report.h"

enum { COPY_SENDERS_MAX = STATUS_SENDS_MAX, COPY_VERSION = 1, COPY_RESUME_QUIETS = 6 };

struct copy_options {
    uv_loop_t *loop;
    struct transport transport;
    struct reporter *reporter;
    const char *folder; /* of the file `incoming` (made here, copied); exists */
    const char *file;   /* its name there */

    /* Thread pool: writes the whole state, as of some moment after the call, to `fd`. -1: says why;
     * a reader that went away is EPIPE, no more. */
    int (*write_state)(void *context, int fd, struct fault *fault);
    /* About how many bytes that will be; for progress. */
    uint64_t (*state_bytes)(void *context);
    /* How many bytes a fetched state may have: a larger one is not begun. NULL: no bound. */
    uint64_t (*room)(void *context);
    /* A peer has asked for the state, or has taken a piece of it. False: it is to have no
     * more of it. NULL: everybody may have it. */
    bool (*sending)(void *context, uint64_t peer);
    /* The fetch that copy_fetch began has ended; ok: folder/file is whole and synced. */
    void (*fetched)(void *context, bool ok);
    void *context;
    /* Bytes a second that one copy is sent with, at most; a quarter of it under high pressure.
     * 0: no bound, and it yields to nobody. */
    uint64_t rate;
    const struct pressure *pressure; /* or NULL */
    unsigned quiet_ms;               /* give up a copy that has not moved for so long. 0: 10,000 */
};

struct copy;

struct copy *copy_new(const struct copy_options *options);

/* Ends everything under way; `done` comes from the loop when the memory is free. */
void copy_close(struct copy *c, void (*done)(void *context), void *context);

/* Begins to fetch the state from `peer`; does nothing while another fetch is under way. */
void copy_fetch(struct copy *c, uint64_t peer);

/* The peer from which the fetch still awaits bytes, or 0. *ran_ms gets the time until the fetch
 * last moved, and *idle_ms the time since. */
uint64_t copy_fetch_sender(const struct copy *c, uint64_t *ran_ms, uint64_t *idle_ms);

/* Gives up the fetch under way: logs `why`, tells the sender, and calls `fetched`. */
void copy_fetch_fail(struct copy *c, const char *why);

/* From `fetched` until the next copy_fetch: what the sender said of the whole file. */
struct copy_total copy_fetched_total(const struct copy *c);

/* Frames of kind FRAME_STATE, and what the links tell. */
void copy_frame(struct copy *c, uint64_t peer, struct slice frame);
void copy_link(struct copy *c, uint64_t peer, bool up);

/* Now and then: gives up what has not moved for quiet_ms. A link has two connections; when one
 * breaks, or a queue is full, only one of the two nodes hears of it. */
void copy_look(struct copy *c);

/* Whether a thread may still be inside write_state; and how to have it end soon. The receivers are
 * told, and `why` is logged. */
bool copy_sending(const struct copy *c);
void copy_stop_sending(struct copy *c, const char *why);

/* The size of the last fetch, and how much of it has come. */
struct status_install copy_fetch_progress(const struct copy *c);

/* Fills `fetch` and `sends` of the status. */
void copy_status(const struct copy *c, struct cluster_status *status);

#endif
