/* The sender: a thread writes the state into a pipe, the loop reads it as the window allows. */
#define _GNU_SOURCE 1 /* F_SETPIPE_SZ */
#include "consensus/snapshot/copy_private.h"

#include <fcntl.h>
#include <stdlib.h>
#include <sys/param.h>
#include <unistd.h>

#include "consensus/os/background.h"
#include "statemachine/base/alloc.h"
#include "statemachine/base/failpoint.h"

enum { CATCH_UP_US = 10000 };

static struct copy_sender *find(struct copy *c, uint64_t peer, uint64_t number)
{
    size_t i;

    for (i = 0; i < COPY_SENDERS_MAX; i++) {
        struct copy_sender *s = &c->senders[i];
        if (s->used && s->pipe_open && s->peer == peer && s->number == number) {
            return s;
        }
    }
    return NULL;
}

static void maybe_free(struct copy_sender *s)
{
    struct copy *c = s->copy;

    if (!s->thread_done || s->open_handles > 0) {
        return;
    }
    free(s->chunk);
    free(s->window);
    s->used = false;
    copy_maybe_done(c);
}

static void on_closed(uv_handle_t *handle)
{
    struct copy_sender *s = handle->data;

    s->open_handles--;
    maybe_free(s);
}

/* Closing the reading end also ends the thread: its next write is EPIPE. */
void copy_sender_stop(struct copy_sender *s)
{
    if (s->pipe_open) {
        s->pipe_open = false;
        uv_close((uv_handle_t *)&s->pipe, on_closed);
        uv_close((uv_handle_t *)&s->later, on_closed);
    }
}

static void give_up(struct copy_sender *s, const char *why)
{
    report(s->copy->options.reporter, LEVEL_WARN, "consensus",
           "aborted sending a snapshot: the peer stays behind and will retry",
           "peer=%llu sent=%llu why=\"%s\" remedy=\"if it recurs, check the peer's log and the "
           "network\"",
           (unsigned long long)s->peer, (unsigned long long)s->sent, why);
    copy_frame_begin(s->copy, COPY_STOP, s->number);
    copy_post(s->copy, s->peer);
    copy_sender_stop(s);
}

static void write_state(uv_work_t *work)
{
    struct copy_sender *s = work->data;

    background_begin(BACKGROUND_NICE);
    s->write_rv = s->copy->options.write_state(s->copy->options.context, s->write_fd, &s->fault);
    close(s->write_fd);
}

static void allocate(uv_handle_t *handle, size_t suggested, uv_buf_t *buf)
{
    struct copy_sender *s = handle->data;

    (void)suggested;
    *buf = uv_buf_init((char *)s->chunk, COPY_CHUNK);
}

/* An acknowledgement proves that BEGIN has arrived, which is never repeated. */
static bool can_resume(const struct copy_sender *s)
{
    return s->window != NULL && s->acknowledged > 0;
}

static void note_moved(struct copy_sender *s)
{
    s->moved_ms = copy_now_ms();
    s->repeat_ms = s->moved_ms + s->copy->options.quiet_ms;
}

static bool post_piece(struct copy_sender *s, uint64_t offset, const void *data, size_t len)
{
    copy_frame_begin(s->copy, COPY_PIECE, s->number);
    bytes_append_u64(&s->copy->frame, offset);
    bytes_append(&s->copy->frame, data, len);
    return copy_post(s->copy, s->peer);
}

static void post_end(struct copy_sender *s)
{
    copy_frame_begin(s->copy, COPY_END, s->number);
    bytes_append_u64(&s->copy->frame, s->sent);
    bytes_append(&s->copy->frame, s->total_sum, sizeof s->total_sum);
    copy_post(s->copy, s->peer);
}

static void repeat_window(struct copy_sender *s)
{
    s->is_relinked = false;
    s->repeat_ms = copy_now_ms() + s->copy->options.quiet_ms;
    for (uint64_t at = s->acknowledged, len; at < s->sent; at += len) {
        len = MIN(s->sent - at, COPY_CHUNK - at % COPY_CHUNK);
        if (!post_piece(s, at, s->window + at % COPY_RING, len)) {
            return;
        }
    }
    if (s->finished) {
        post_end(s);
    }
}

static void finish(struct copy_sender *s)
{
    copy_sum_end(&s->sum, s->total_sum);
    FAILPOINT("send: all but the end sent");
    s->finished = true;
    post_end(s);
    report(s->copy->options.reporter, LEVEL_INFO, "consensus", "sent the state",
           "peer=%llu bytes=%llu", (unsigned long long)s->peer, (unsigned long long)s->sent);
    if (!can_resume(s)) {
        copy_sender_stop(s);
    }
}

/* The end of the pipe is the end of the state only when the thread says so: a failed write closes
 * the pipe too. */
static void conclude(struct copy_sender *s)
{
    if (!s->thread_done || !s->pipe_open) {
        return;
    }
    if (s->write_rv != 0) {
        give_up(s, s->fault.text);
    } else if (s->at_end) {
        finish(s);
    }
}

static void on_written(uv_work_t *work, int status)
{
    struct copy_sender *s = work->data;

    (void)status;
    s->thread_done = true;
    conclude(s);
    maybe_free(s);
}

static void on_read(uv_stream_t *stream, ssize_t n, const uv_buf_t *buf);

static void on_later(uv_timer_t *timer);

/* By the window, and by the rate. */
static void pace(struct copy_sender *s)
{
    uint64_t now_us = uv_hrtime() / 1000;
    bool early = s->next_us > now_us;
    bool may = s->sent - s->acknowledged < COPY_WINDOW && !early && !s->at_end;

    if (may && !s->reading) {
        s->reading = uv_read_start((uv_stream_t *)&s->pipe, allocate, on_read) == 0;
    } else if (!may && s->reading) {
        uv_read_stop((uv_stream_t *)&s->pipe);
        s->reading = false;
    }
    if (early) {
        uv_update_time(s->copy->options.loop);
        uv_timer_start(&s->later, on_later, (s->next_us - now_us + 999) / 1000, 0);
    }
}

static void on_later(uv_timer_t *timer)
{
    struct copy_sender *s = timer->data;

    if (s->pipe_open && !s->at_end) {
        pace(s);
    }
}

/* When the next piece may go after one of so many bytes. What was not sent in time is made up for,
 * but not after more than a moment: that would be the burst that the rate is to prevent. */
static void count_rate(struct copy_sender *s, size_t bytes)
{
    const struct copy_options *o = &s->copy->options;
    uint64_t now_us = uv_hrtime() / 1000, earliest_us = now_us - CATCH_UP_US;
    uint64_t rate = pressure_is_high(o->pressure, now_us) ? o->rate / PACE_SLOWDOWN : o->rate;

    if (rate > 0) {
        s->next_us = (s->next_us > earliest_us ? s->next_us : earliest_us) + bytes * 1000000 / rate;
    }
}

static void on_read(uv_stream_t *stream, ssize_t n, const uv_buf_t *buf)
{
    struct copy_sender *s = stream->data;

    if (n == UV_EOF) {
        uv_read_stop(stream);
        s->reading = false;
        s->at_end = true;
        conclude(s);
        return;
    }
    if (n < 0) {
        give_up(s, uv_strerror((int)n));
        return;
    }
    copy_sum_add(&s->sum, buf->base, (size_t)n);
    if (s->window != NULL) {
        const size_t at = s->sent % COPY_RING, head = MIN((size_t)n, COPY_RING - at);

        memcpy(s->window + at, buf->base, head);
        memcpy(s->window, buf->base + head, (size_t)n - head);
    }
    s->sent += (uint64_t)n;
    count_rate(s, (size_t)n);
    note_moved(s);
    if (!post_piece(s, s->sent - (uint64_t)n, buf->base, (size_t)n) && !can_resume(s)) {
        give_up(s, "the peer's queue is full");
        return;
    }
    FAILPOINT("send: a piece sent");
    pace(s);
}

static struct copy_sender *free_sender(struct copy *c)
{
    size_t i;

    for (i = 0; i < COPY_SENDERS_MAX; i++) {
        if (!c->senders[i].used) {
            return &c->senders[i];
        }
    }
    return NULL;
}

void copy_send_start(struct copy *c, uint64_t peer, uint64_t number, enum copy_sum_kind sum,
                     bool resumes)
{
    struct copy_sender *s = free_sender(c);
    int fds[2];

    for (struct copy_sender *old = c->senders; old < c->senders + COPY_SENDERS_MAX; old++) {
        if (old->used && old->peer == peer) { /* a peer fetches one copy at a time */
            copy_sender_stop(old);
        }
    }
    if (s == NULL || uv_pipe(fds, UV_NONBLOCK_PIPE, 0) != 0) {
        copy_frame_begin(c, COPY_STOP, number);
        copy_post(c, peer);
        return;
    }
    /* Whole chunks at a time, where the system allows that; the usual pipe holds 64 KiB. */
    (void)fcntl(fds[1], F_SETPIPE_SZ, 4 * COPY_CHUNK);
    memset(s, 0, sizeof *s);
    s->copy = c;
    s->used = true;
    s->peer = peer;
    s->number = number;
    s->write_fd = fds[1];
    s->write_rv = 0;
    s->moved_ms = s->began_ms = copy_now_ms();
    s->total = c->options.state_bytes(c->options.context);
    s->chunk = xmalloc(COPY_CHUNK);
    s->window = resumes ? xmalloc(COPY_RING) : NULL;
    copy_sum_begin(&s->sum, sum);
    uv_pipe_init(c->options.loop, &s->pipe, 0);
    uv_pipe_open(&s->pipe, fds[0]);
    uv_timer_init(c->options.loop, &s->later);
    s->pipe.data = s->later.data = s;
    s->open_handles = 2;
    s->pipe_open = true;
    s->work.data = s;
    copy_frame_begin(c, COPY_BEGIN, number);
    bytes_append_u64(&c->frame, s->total);
    bytes_append_u8(&c->frame, (uint8_t)sum);
    bytes_append_u8(&c->frame, resumes);
    if (!copy_post(c, peer)) {
        close(s->write_fd);
        s->thread_done = true; /* it never starts */
        give_up(s, "the peer's queue is full, or its link is down");
        return;
    }
    report(c->options.reporter, LEVEL_INFO, "consensus", "sending the state", "peer=%llu",
           (unsigned long long)peer);
    uv_queue_work(c->options.loop, &s->work, write_state, on_written);
    pace(s);
}

void copy_send_acknowledged(struct copy *c, uint64_t peer, uint64_t number, uint64_t bytes)
{
    struct copy_sender *s = find(c, peer, number);

    if (s == NULL) {
        copy_frame_begin(c, COPY_STOP, number);
        copy_post(c, peer);
    } else if (bytes > s->acknowledged && bytes <= s->sent) {
        s->acknowledged = bytes;
        note_moved(s);
        pace(s);
    }
}

void copy_send_stop(struct copy *c, uint64_t peer, uint64_t number)
{
    struct copy_sender *s = find(c, peer, number);

    if (s != NULL) {
        copy_sender_stop(s);
    }
}

bool copy_sending(const struct copy *c)
{
    size_t i;

    for (i = 0; i < COPY_SENDERS_MAX; i++) {
        if (c->senders[i].used) {
            return true;
        }
    }
    return false;
}

void copy_stop_sending(struct copy *c, const char *why)
{
    size_t i;

    for (i = 0; i < COPY_SENDERS_MAX; i++) {
        if (c->senders[i].used && c->senders[i].pipe_open) {
            give_up(&c->senders[i], why);
        }
    }
}

void copy_send_link(struct copy *c, uint64_t peer, bool up)
{
    for (struct copy_sender *s = c->senders; s < c->senders + COPY_SENDERS_MAX; s++) {
        if (!s->used || s->peer != peer) {
            continue;
        }
        if (up) {
            s->is_relinked = true;
        } else if (!can_resume(s)) {
            copy_sender_stop(s);
        }
    }
}

/* Not only for the receiver's sake: what is being sent holds pages of the store that it could use
 * again otherwise. */
void copy_send_look(struct copy *c)
{
    size_t i;

    for (i = 0; i < COPY_SENDERS_MAX; i++) {
        struct copy_sender *s = &c->senders[i];
        if (!s->used || !s->pipe_open) {
            continue;
        }
        if (copy_quiet(c, s->moved_ms, can_resume(s))) {
            give_up(s, "the receiver timed out");
        } else if (can_resume(s) && (s->is_relinked || copy_now_ms() >= s->repeat_ms)) {
            repeat_window(s);
        }
    }
}
