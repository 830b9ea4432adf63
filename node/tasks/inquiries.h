/* Implements api/backend/inquirer.h: carries a worker's question to other members of the cluster,
 * and their replies back.
 *
 * The worker lists its question, wakes the main loop and waits. The main loop sends the question
 * over the peer links, and matches replies to questions by number. Delivery is best effort: nothing
 * is sent twice, and a member that does not reply in time is left unanswered.
 *
 * Questions and replies are frames of the kind FRAME_ROOM: u8 ROOM_QUESTION or ROOM_REPLY, u64 the
 * question's number, and the body. Loop thread, unless noted. */
#ifndef FLORIN_INQUIRIES_H
#define FLORIN_INQUIRIES_H

#include "api/backend/inquirer.h"
#include "consensus/transport.h"

struct inquiries_options {
    struct transport transport;
    /* Must differ from run to run, so that a late reply to an earlier run matches no question. */
    uint64_t first_number;
    void (*wake)(void *context); /* any thread: inquiries_send has work */
    /* Appends this node's reply to `out`. */
    void (*reply)(void *context, struct slice question, struct bytes *out);
    void *context;
};

struct inquiries;

struct inquiries *inquiries_new(const struct inquiries_options *options);
/* No worker may still be waiting for replies. */
void inquiries_free(struct inquiries *all);

struct inquirer inquiries_inquirer(struct inquiries *all);

/* Sends the questions that workers have listed since the last call. */
void inquiries_send(struct inquiries *all);
/* Answers a peer's question, or gives its reply to the waiting worker. Returns false if the frame
 * is neither, and so belongs to another module. */
bool inquiries_take(struct inquiries *all, uint64_t peer, enum frame_kind kind, struct slice frame);

#endif
