/* Sends the result of a forwarded request in parts if it is too large for one peer frame. The
 * transport would never accept such a result whole, and the result would block the later results
 * for the same follower.
 *
 * Each part is a result with the status FORWARD_PART, whose bytes are u32 total length, u32 offset
 * and data. If one part is lost, the follower never completes the result, and acts as if the whole
 * result were lost. Loop thread. */
#ifndef FLORIN_RESULT_PARTS_H
#define FLORIN_RESULT_PARTS_H

#include "consensus/replica/forward.h"
#include "consensus/transport.h"

constexpr int RESULT_WHOLE_MAX = FRAME_BYTES_MAX - 64; /* leaves space for the headers */

/* The results that are being sent, oldest first. Zero is empty. */
struct result_parts {
    struct large_result *first;
};

/* Takes over *result and leaves it empty. */
void result_parts_add(struct result_parts *queue, uint64_t peer, uint64_t request,
                      struct bytes *result, uint64_t deadline_ms);

/* Sends as much as the transport accepts, and drops the results that are past their deadline. */
void result_parts_send(struct result_parts *queue, const struct transport *t, uint64_t now_ms);

void result_parts_release(struct result_parts *queue);

/* Appends `part` to *result if it is the next one. True if that completes the result. */
bool result_parts_take(struct bytes *result, struct slice part);

#endif
