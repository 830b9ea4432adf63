/* Carries a worker's question to other members, and their replies back.
 *
 * Some facts are in one node's memory and not in the ledger, such as its refused requests and the
 * state of its report database. The peer links already connect the members, so a question needs no
 * API address, no leader and no log entry. Only the main loop may use those links, hence the
 * hand-over.
 *
 * A worker waits until the members that it asked have replied, or its time is up. It does not wait
 * for a member to which the question could not be sent. A late reply is dropped, and so is one that
 * exceeds a frame. The callback `reply` runs on the main loop, and so must be brief. */
#include "node/tasks/peer_calls.h"

#include <pthread.h>
#include <stdatomic.h>
#include <stdlib.h>

#include "consensus/os/monotonic.h"
#include "statemachine/base/alloc.h"

/* One question. It lives on the stack of the worker that asks, and is in the list only while that
 * worker waits. */
struct peer_call {
    uint64_t number;
    struct slice question;
    struct member_reply *replies;
    size_t n, awaited;
    bool sent;
    struct peer_call *next;
};

struct peer_calls {
    struct peer_calls_options options;
    atomic_bool has_unsent;
    pthread_mutex_t lock; /* guards the rest, and the listed calls */
    pthread_cond_t changed;
    uint64_t number;
    struct peer_call *first;
};

struct peer_calls *peer_calls_new(const struct peer_calls_options *options)
{
    struct peer_calls *all = xcalloc(1, sizeof *all);

    all->options = *options;
    all->number = options->first_number;
    pthread_mutex_init(&all->lock, NULL);
    pthread_cond_init(&all->changed, NULL);
    return all;
}

void peer_calls_free(struct peer_calls *all)
{
    pthread_cond_destroy(&all->changed);
    pthread_mutex_destroy(&all->lock);
    free(all);
}

static void ask(void *impl, struct slice question, struct member_reply *replies, size_t n,
                unsigned timeout_ms)
{
    struct peer_calls *all = impl;
    const struct timespec until = monotonic_in_ms(timeout_ms);

    pthread_mutex_lock(&all->lock);
    struct peer_call own = {all->number++, question, replies, n, n, .next = all->first};
    struct peer_call **link = &all->first;

    all->first = &own;
    atomic_store(&all->has_unsent, true);
    all->options.wake(all->options.context);
    while (own.awaited > 0 && monotonic_wait(&all->changed, &all->lock, until)) {
    }
    while (*link != &own) {
        link = &(*link)->next;
    }
    *link = own.next;
    pthread_mutex_unlock(&all->lock);
}

struct peer_rpc peer_calls_rpc(struct peer_calls *all)
{
    return (struct peer_rpc){all, ask};
}

static bool send_frame(const struct peer_calls *all, uint64_t peer, const struct bytes *frame)
{
    const struct transport *t = &all->options.transport;

    return frame->len <= FRAME_BYTES_MAX &&
           t->send(t->impl, peer, FRAME_ROOM, slice_of_bytes(frame));
}

static void send_question(const struct peer_calls *all, struct peer_call *call)
{
    struct bytes frame = {0};

    bytes_append_u8(&frame, ROOM_QUESTION);
    bytes_append_u64(&frame, call->number);
    bytes_append(&frame, call->question.base, call->question.len);
    for (size_t i = 0; i < call->n; i++) {
        call->awaited -= !send_frame(all, call->replies[i].id, &frame);
    }
    call->sent = true;
    bytes_release(&frame);
}

void peer_calls_send(struct peer_calls *all)
{
    if (!atomic_load(&all->has_unsent)) {
        return;
    }
    pthread_mutex_lock(&all->lock);
    atomic_store(&all->has_unsent, false);
    for (struct peer_call *call = all->first; call != NULL; call = call->next) {
        if (!call->sent) {
            send_question(all, call);
        }
    }
    pthread_cond_broadcast(&all->changed);
    pthread_mutex_unlock(&all->lock);
}

static void answer(const struct peer_calls *all, uint64_t peer, uint64_t number, struct slice body)
{
    struct bytes frame = {0};

    bytes_append_u8(&frame, ROOM_REPLY);
    bytes_append_u64(&frame, number);
    all->options.reply(all->options.context, body, &frame);
    send_frame(all, peer, &frame);
    bytes_release(&frame);
}

static void take_reply(struct peer_calls *all, uint64_t peer, uint64_t number, struct slice body)
{
    pthread_mutex_lock(&all->lock);
    for (struct peer_call *call = all->first; call != NULL; call = call->next) {
        for (size_t i = 0; call->number == number && i < call->n; i++) {
            struct member_reply *reply = &call->replies[i];

            if (reply->id == peer && !reply->answered) {
                reply->answered = true;
                bytes_append(&reply->body, body.base, body.len);
                call->awaited--;
            }
        }
    }
    pthread_cond_broadcast(&all->changed);
    pthread_mutex_unlock(&all->lock);
}

bool peer_calls_take(struct peer_calls *all, uint64_t peer, enum frame_kind kind,
                     struct slice frame)
{
    if (kind != FRAME_ROOM) {
        return false;
    }
    struct cursor in = cursor_of(frame.base, frame.len);
    uint8_t word = cursor_u8(&in);
    uint64_t number = cursor_u64(&in);
    struct slice body = {(const char *)in.at, in.left};

    if (in.failed || (word != ROOM_QUESTION && word != ROOM_REPLY)) {
        return false;
    }
    if (word == ROOM_QUESTION) {
        answer(all, peer, number, body);
    } else {
        take_reply(all, peer, number, body);
    }
    return true;
}
