/* A copy between two nodes whose link breaks. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "consensus/snapshot/copy_private.h"

enum { SENDER, RECEIVER, PEER = 2 };
enum {
    BLOCK_WORDS = 12345,
    BLOCKS = 150,
    STATE_BYTES = 8 * BLOCK_WORDS * BLOCKS,
    PATIENT_MS = 600000
};

struct pair {
    uv_loop_t loop;
    char folder[256];
    struct end {
        struct pair *pair;
        struct copy *copy;
        struct bytes sent; /* frames on their way */
    } ends[2];
    bool is_old;       /* ASK lacks its last byte, as in 0.7.0 */
    uint8_t breaks_at; /* the link breaks under a frame of this kind, once an ACK has passed */
    unsigned breaks_left;
    bool acknowledged, is_down, ended, ok;
};

static bool post(void *impl, uint64_t peer, enum frame_kind kind, struct slice frame)
{
    struct end *end = impl;
    const size_t len = frame.len - (end->pair->is_old && frame.base[1] == COPY_ASK);

    (void)peer, (void)kind;
    bytes_append_u64(&end->sent, len);
    bytes_append(&end->sent, frame.base, len);
    return !end->pair->is_down;
}

static int write_state(void *context, int fd, struct fault *fault)
{
    uint64_t block[BLOCK_WORDS], next = 0;

    (void)context;
    for (int i = 0; i < BLOCKS; i++) {
        for (int k = 0; k < BLOCK_WORDS; k++) {
            block[k] = next++;
        }
        if (write(fd, block, sizeof block) != (ssize_t)sizeof block) {
            return fault_set(fault, "the reader went away");
        }
    }
    return 0;
}

static uint64_t state_bytes(void *context)
{
    (void)context;
    return STATE_BYTES;
}

static void fetched(void *context, bool ok)
{
    struct pair *p = context;

    p->ended = true;
    p->ok = ok;
}

static void set_link(struct pair *p, bool up)
{
    p->is_down = !up;
    p->acknowledged = false;
    copy_link(p->ends[SENDER].copy, PEER, up);
    copy_link(p->ends[RECEIVER].copy, PEER, up);
}

static void deliver(struct pair *p, int from)
{
    struct bytes sent = p->ends[from].sent;

    p->ends[from].sent = (struct bytes){0};
    for (struct cursor in = cursor_of(sent.base, sent.len); in.left > 0 && !p->is_down;) {
        const size_t len = cursor_u64(&in);
        const uint8_t *frame = cursor_take(&in, len);

        if (frame[1] == p->breaks_at && p->acknowledged && p->breaks_left > 0) {
            p->breaks_left--;
            set_link(p, false);
        } else {
            p->acknowledged |= frame[1] == COPY_ACK && load_le64(frame + len - 8) > 0;
            copy_frame(p->ends[!from].copy, PEER, (struct slice){(const char *)frame, len});
        }
    }
    bytes_release(&sent);
}

/* No timer runs out by itself, and a repeated ACK is always due. */
static void turn(struct pair *p)
{
    usleep(200);
    uv_run(&p->loop, UV_RUN_NOWAIT);
    p->ends[RECEIVER].copy->fetch.acknowledged_ms = copy_now_ms() - PATIENT_MS;
    for (int i = SENDER; i <= RECEIVER; i++) {
        copy_look(p->ends[i].copy);
        deliver(p, i);
    }
}

/* Whether the copy arrives with the right sum. `outage` runs while the link is down. */
static bool arrives(struct pair p, void (*outage)(struct pair *p))
{
    const char *tmp = getenv("TMPDIR");

    snprintf(p.folder, sizeof p.folder, "%s/copy-XXXXXX", tmp == NULL ? "/tmp" : tmp);
    assert_non_null(mkdtemp(p.folder));
    assert_int_equal(uv_loop_init(&p.loop), 0);
    for (int i = SENDER; i <= RECEIVER; i++) {
        p.ends[i].pair = &p;
        p.ends[i].copy =
            copy_new(&(struct copy_options){.loop = &p.loop,
                                            .transport = {&p.ends[i], post, NULL, NULL},
                                            .folder = p.folder,
                                            .file = "data.mdb",
                                            .write_state = write_state,
                                            .state_bytes = state_bytes,
                                            .fetched = fetched,
                                            .context = &p,
                                            .quiet_ms = PATIENT_MS});
    }
    copy_fetch(p.ends[RECEIVER].copy, PEER);
    while (!p.ended || copy_sending(p.ends[SENDER].copy)) {
        turn(&p);
        if (p.is_down) {
            outage(&p);
            set_link(&p, true);
        }
    }
    assert_int_equal(p.breaks_left, 0);
    assert_int_equal(unlink(p.ends[RECEIVER].copy->path) == 0, p.ok);
    for (int i = SENDER; i <= RECEIVER; i++) {
        copy_close(p.ends[i].copy, NULL, NULL);
        bytes_release(&p.ends[i].sent);
    }
    uv_run(&p.loop, UV_RUN_DEFAULT);
    assert_int_equal(uv_loop_close(&p.loop), 0);
    assert_int_equal(rmdir(p.folder), 0);
    return p.ok;
}

static void stay_down(struct pair *p, uint64_t quiets)
{
    for (int i = 0; i < 50; i++) {
        turn(p);
    }
    p->ends[SENDER].copy->senders[0].moved_ms = p->ends[RECEIVER].copy->fetch.moved_ms =
        copy_now_ms() - quiets * PATIENT_MS;
    copy_look(p->ends[SENDER].copy);
    copy_look(p->ends[RECEIVER].copy);
}

static void short_outage(struct pair *p)
{
    stay_down(p, COPY_RESUME_QUIETS - 1);
}

static void long_outage(struct pair *p)
{
    stay_down(p, COPY_RESUME_QUIETS);
}

/* The link returns, and an ACK that shows progress reaches the sender before the sender looks. */
static void outage_before_an_ack(struct pair *p)
{
    struct copy_sender *sender = &p->ends[SENDER].copy->senders[0];
    struct copy *receiver = p->ends[RECEIVER].copy;

    short_outage(p);
    set_link(p, true);
    sender->acknowledged--;
    copy_send_acknowledged(sender->copy, PEER, sender->number, sender->acknowledged + 1);
    bytes_clear(&p->ends[SENDER].sent);
    copy_look(sender->copy);
    assert_true(receiver->fetch.received < sender->sent);
    deliver(p, SENDER);
    assert_int_equal(receiver->fetch.received, sender->sent);
}

static void lose_stream(struct pair *p)
{
    copy_sender_stop(&p->ends[SENDER].copy->senders[0]);
}

static void a_copy_resumes_whatever_was_lost(void **state)
{
    (void)state;
    assert_true(arrives((struct pair){.breaks_at = COPY_PIECE, .breaks_left = 2}, short_outage));
    assert_true(arrives((struct pair){.breaks_at = COPY_ACK, .breaks_left = 2}, short_outage));
    assert_true(arrives((struct pair){.breaks_at = COPY_END, .breaks_left = 1}, short_outage));
}

static void progress_does_not_delay_what_an_outage_lost(void **state)
{
    (void)state;
    assert_true(
        arrives((struct pair){.breaks_at = COPY_PIECE, .breaks_left = 1}, outage_before_an_ack));
}

static void a_copy_ends_after_a_long_outage_or_with_its_stream(void **state)
{
    (void)state;
    assert_false(arrives((struct pair){.breaks_at = COPY_PIECE, .breaks_left = 1}, long_outage));
    assert_false(arrives((struct pair){.breaks_at = COPY_PIECE, .breaks_left = 1}, lose_stream));
}

static void an_older_peer_copies_but_does_not_resume(void **state)
{
    (void)state;
    assert_true(arrives((struct pair){.is_old = true}, turn));
    assert_false(
        arrives((struct pair){.is_old = true, .breaks_at = COPY_PIECE, .breaks_left = 1}, turn));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_copy_resumes_whatever_was_lost),
        cmocka_unit_test(progress_does_not_delay_what_an_outage_lost),
        cmocka_unit_test(a_copy_ends_after_a_long_outage_or_with_its_stream),
        cmocka_unit_test(an_older_peer_copies_but_does_not_resume),
    };

    signal(SIGPIPE, SIG_IGN);
    return cmocka_run_group_tests(tests, NULL, NULL);
}
