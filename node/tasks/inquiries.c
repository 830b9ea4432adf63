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
#include "node/tasks/inquiries.h"

#include <pthread.h>
#include <stdatomic.h>
#include <stdlib.h>

#include "consensus/os/monotonic.h"
#include "statemachine/base/alloc.h"

/* One question. It lives on the stack of the worker that asks, and is in the list only while that
 * worker waits. */
struct inquiry {
    uint64_t number;
    struct slice question;
    struct member_reply *replies;
    size_t n, awaited;
    bool sent;
    struct inquiry *next;
};

struct inquiries {
    struct inquiries_options options;
    atomic_bool has_unsent;
    pthread_mutex_t lock; /* guards the rest, and the listed inquiries */
    pthread_cond_t changed;
    uint64_t number;
    struct inquiry *first;
};

struct inquiries *inquiries_new(const struct inquiries_options *options)
{
    struct inquiries *all = xcalloc(1, sizeof *all);

    all->options = *options;
    all->number = options->first_number;
    pthread_mutex_init(&all->lock, NULL);
    pthread_cond_init(&all->changed, NULL);
    return all;
}

void inquiries_free(struct inquiries *all)
{
    pthread_cond_destroy(&all->changed);
    pthread_mutex_destroy(&all->lock);
    free(all);
}

static void ask(void *impl, struct slice question, struct member_reply *replies, size_t n,
                unsigned timeout_ms)
{
    struct inquiries *all = impl;
    const struct timespec until = monotonic_in_ms(timeout_ms);

    pthread_mutex_lock(&all->lock);
    struct inquiry own = {all->number++, question, replies, n, n, .next = all->first};
    struct inquiry **link = &all->first;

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

struct inquirer inquiries_inquirer(struct inquiries *all)
{
    return (struct inquirer){all, ask};
}

static bool send_frame(const struct inquiries *all, uint64_t peer, const struct bytes *frame)
{
    const struct transport *t = &all->options.transport;

    return frame->len <= FRAME_BYTES_MAX &&
           t->send(t->impl, peer, FRAME_ROOM, slice_of_bytes(frame));
}

static void send_question(const struct inquiries *all, struct inquiry *inquiry)
{
    struct bytes frame = {0};

    bytes_append_u8(&frame, ROOM_QUESTION);
    bytes_append_u64(&frame, inquiry->number);
    bytes_append(&frame, inquiry->question.base, inquiry->question.len);
    for (size_t i = 0; i < inquiry->n; i++) {
        inquiry->awaited -= !send_frame(all, inquiry->replies[i].id, &frame);
    }
    inquiry->sent = true;
    bytes_release(&frame);
}

void inquiries_send(struct inquiries *all)
{
    if (!atomic_load(&all->has_unsent)) {
        return;
    }
    pthread_mutex_lock(&all->lock);
    atomic_store(&all->has_unsent, false);
    for (struct inquiry *inquiry = all->first; inquiry != NULL; inquiry = inquiry->next) {
        if (!inquiry->sent) {
            send_question(all, inquiry);
        }
    }
    pthread_cond_broadcast(&all->changed);
    pthread_mutex_unlock(&all->lock);
}

static void answer(const struct inquiries *all, uint64_t peer, uint64_t number, struct slice body)
{
    struct bytes frame = {0};

    bytes_append_u8(&frame, ROOM_REPLY);
    bytes_append_u64(&frame, number);
    all->options.reply(all->options.context, body, &frame);
    send_frame(all, peer, &frame);
    bytes_release(&frame);
}

static void take_reply(struct inquiries *all, uint64_t peer, uint64_t number, struct slice body)
{
    pthread_mutex_lock(&all->lock);
    for (struct inquiry *inquiry = all->first; inquiry != NULL; inquiry = inquiry->next) {
        for (size_t i = 0; inquiry->number == number && i < inquiry->n; i++) {
            struct member_reply *reply = &inquiry->replies[i];

            if (reply->id == peer && !reply->answered) {
                reply->answered = true;
                bytes_append(&reply->body, body.base, body.len);
                inquiry->awaited--;
            }
        }
    }
    pthread_cond_broadcast(&all->changed);
    pthread_mutex_unlock(&all->lock);
}

bool inquiries_take(struct inquiries *all, uint64_t peer, enum frame_kind kind, struct slice frame)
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
