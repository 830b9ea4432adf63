/* Carries the API's questions to the other members, and their replies back.
 *
 * Both are a FRAME_ROOM: u8 ROOM_QUESTION or ROOM_REPLY, u64 the asker's number, the body. Nothing
 * is sent twice. Loop thread, unless noted. */
#ifndef FLORIN_INQUIRIES_H
#define FLORIN_INQUIRIES_H

#include "api/backend/inquirer.h"
#include "consensus/transport.h"

struct inquiries_options {
    struct transport transport;
    uint64_t first_number;       /* differs from run to run, so that no late reply is mistaken */
    void (*wake)(void *context); /* any thread: inquiries_send has work */
    void (*reply)(void *context, struct slice question, struct bytes *out); /* appends */
    void *context;
};

struct inquiries;

struct inquiries *inquiries_new(const struct inquiries_options *options);
/* No worker may be asking. */
void inquiries_free(struct inquiries *all);

struct inquirer inquiries_inquirer(struct inquiries *all);

void inquiries_send(struct inquiries *all);
/* False if the frame is none of these. */
bool inquiries_take(struct inquiries *all, uint64_t peer, enum frame_kind kind, struct slice frame);

#endif
