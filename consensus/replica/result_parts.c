#include "consensus/replica/result_parts.h"

#include <stdlib.h>
#include <sys/param.h>

#include "statemachine/base/alloc.h"

/* Small enough that a peer's send queue which has no space for another part still has space for
 * Raft's messages. */
constexpr int PART_BYTES = 4 << 20;

struct large_result {
    struct large_result *next;
    uint64_t peer, request, deadline_ms;
    struct bytes data;
    size_t framed;      /* bytes of `data` that are sent or in `frame` */
    struct bytes frame; /* the part that waits for the transport */
};

static void frame_next_part(struct large_result *l)
{
    size_t len = MIN(l->data.len - l->framed, PART_BYTES);
    struct forward_result result = {.request = l->request, .status = FORWARD_PART};
    struct bytes part;

    bytes_init(&part);
    bytes_append_u32(&part, (uint32_t)l->data.len);
    bytes_append_u32(&part, (uint32_t)l->framed);
    bytes_append(&part, l->data.base + l->framed, len);
    result.bytes = (struct slice){(const char *)part.base, part.len};
    bytes_clear(&l->frame);
    forward_result_append(&l->frame, &result);
    bytes_release(&part);
    l->framed += len;
}

void result_parts_add(struct result_parts *queue, uint64_t peer, uint64_t request,
                      struct bytes *result, uint64_t deadline_ms)
{
    struct large_result *l = xmalloc(sizeof *l), **end = &queue->first;

    *l = (struct large_result){
        .peer = peer, .request = request, .deadline_ms = deadline_ms, .data = *result};
    bytes_init(result);
    frame_next_part(l);
    while (*end != NULL) {
        end = &(*end)->next;
    }
    *end = l;
}

/* True once the last part is sent. */
static bool send_parts(struct large_result *l, const struct transport *t)
{
    while (t->send(t->impl, l->peer, FRAME_FORWARD_RESULT,
                   (struct slice){(const char *)l->frame.base, l->frame.len})) {
        if (l->framed == l->data.len) {
            return true;
        }
        frame_next_part(l);
    }
    return false;
}

static void drop(struct large_result **link)
{
    struct large_result *l = *link;

    *link = l->next;
    bytes_release(&l->data);
    bytes_release(&l->frame);
    free(l);
}

void result_parts_send(struct result_parts *queue, const struct transport *t, uint64_t now_ms)
{
    for (struct large_result **link = &queue->first; *link != NULL;) {
        if ((*link)->deadline_ms <= now_ms || send_parts(*link, t)) {
            drop(link);
        } else {
            link = &(*link)->next;
        }
    }
}

void result_parts_release(struct result_parts *queue)
{
    while (queue->first != NULL) {
        drop(&queue->first);
    }
}

bool result_parts_take(struct bytes *result, struct slice part)
{
    struct cursor in = cursor_of(part.base, part.len);
    size_t total = cursor_u32(&in);
    size_t offset = cursor_u32(&in);

    if (in.failed || offset != result->len || offset + in.left > total) {
        return false;
    }
    bytes_append(result, in.at, in.left);
    return result->len == total;
}
