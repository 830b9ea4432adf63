/* Implements api/backend/peer_rpc.h: carries a worker's question to other members of the cluster,
 * and their replies back.
 *
 * The worker lists its question, wakes the main loop and waits. The main loop sends the question
 * over the peer links, and matches replies to questions by number. Delivery is best effort: nothing
 * is sent twice, and a member that does not reply in time is left unanswered.
 *
 * Questions and replies are frames of the kind FRAME_ROOM: u8 ROOM_QUESTION or ROOM_REPLY, u64 the
 * question's number, and the body. Loop thread, unless noted. */
#ifndef FLORIN_PEER_CALLS_H
#define FLORIN_PEER_CALLS_H

#include "api/backend/peer_rpc.h"
#include "consensus/transport.h"

struct peer_calls_options {
    struct transport transport;
    /* Must differ from run to run, so that a late reply to an earlier run matches no question. */
    uint64_t first_number;
    void (*wake)(void *context); /* any thread: peer_calls_send has work */
    /* Appends this node's reply to `out`. */
    void (*reply)(void *context, struct slice question, struct bytes *out);
    void *context;
};

struct peer_calls;

struct peer_calls *peer_calls_new(const struct peer_calls_options *options);
/* No worker may still be waiting for replies. */
void peer_calls_free(struct peer_calls *all);

struct peer_rpc peer_calls_rpc(struct peer_calls *all);

/* Sends the questions that workers have listed since the last call. */
void peer_calls_send(struct peer_calls *all);
/* Answers a peer's question, or gives its reply to the waiting worker. Returns false if the frame
 * is neither, and so belongs to another module. */
bool peer_calls_take(struct peer_calls *all, uint64_t peer, enum frame_kind kind,
                     struct slice frame);

#endif
