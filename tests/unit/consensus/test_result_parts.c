/* A forwarded result that exceeds a peer frame, over a link that is full or loses a part. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#include "consensus/replica/result_parts.h"

enum { PEER = 2, REQUEST = 7, DEADLINE_MS = 1000, RESULT_WORDS = RESULT_WHOLE_MAX / 8 + 1 };

struct link {
    struct result_parts queue;
    struct bytes sent, received;
    unsigned room, parts, lost_part; /* parts count from 1 */
    bool is_complete;
};

static bool deliver(void *impl, uint64_t peer, enum frame_kind kind, struct slice frame)
{
    struct link *l = impl;
    struct cursor in;
    uint32_t count;
    struct forward_result part;
    struct fault fault;

    if (l->room == 0) {
        return false;
    }
    l->room--;
    assert_true(peer == PEER && kind == FRAME_FORWARD_RESULT && frame.len <= FRAME_BYTES_MAX);
    assert_int_equal(forward_begin(frame, &in, &count, &fault), 0);
    assert_int_equal(forward_result_next(&in, &part, &fault), 1);
    assert_true(part.request == REQUEST && part.status == FORWARD_PART);
    if (++l->parts != l->lost_part) {
        l->is_complete |= result_parts_take(&l->received, part.bytes);
    }
    return true;
}

static void send_parts(struct link *l, unsigned room, uint64_t now_ms)
{
    l->room = room;
    result_parts_send(&l->queue, &(struct transport){.impl = l, .send = deliver}, now_ms);
}

static int queue_result(void **state)
{
    struct link *l = *state = test_calloc(1, sizeof *l);
    struct bytes result = {0};

    for (uint64_t i = 0; i < RESULT_WORDS; i++) {
        bytes_append(&l->sent, &i, sizeof i);
    }
    bytes_append(&result, l->sent.base, l->sent.len);
    result_parts_add(&l->queue, PEER, REQUEST, &result, DEADLINE_MS);
    return 0;
}

static int release(void **state)
{
    struct link *l = *state;

    result_parts_release(&l->queue);
    bytes_release(&l->sent);
    bytes_release(&l->received);
    test_free(l);
    return 0;
}

static void test_a_full_link_delays_the_rest(void **state)
{
    struct link *l = *state;

    send_parts(l, 1, 0);
    assert_false(l->is_complete);
    send_parts(l, 100, DEADLINE_MS - 1);
    assert_true(l->is_complete);
    assert_true(slice_equal(slice_of_bytes(&l->received), slice_of_bytes(&l->sent)));
    assert_null(l->queue.first);
}

static void test_nothing_is_taken_after_a_lost_part(void **state)
{
    struct link *l = *state;

    l->lost_part = 1;
    send_parts(l, 100, 0);
    assert_true(l->parts > 1);
    assert_false(l->is_complete);
    assert_int_equal(l->received.len, 0);
}

static void test_the_rest_is_dropped_at_the_deadline(void **state)
{
    struct link *l = *state;

    send_parts(l, 1, 0);
    send_parts(l, 100, DEADLINE_MS);
    assert_int_equal(l->parts, 1);
    assert_null(l->queue.first);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(test_a_full_link_delays_the_rest, queue_result, release),
        cmocka_unit_test_setup_teardown(test_nothing_is_taken_after_a_lost_part, queue_result,
                                        release),
        cmocka_unit_test_setup_teardown(test_the_rest_is_dropped_at_the_deadline, queue_result,
                                        release),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
