/* A writer against checkpoints of a fixed speed, on a clock of the test's own. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#include <sys/param.h>

#include "node/tasks/throttle.h"

enum { MIB = 1 << 20, FROM = 32 * MIB, HARD = 512 * MIB, ENTRY_US = 4000, ENTRIES = 20000 };

struct outcome {
    uint64_t longest_wait_us, took_us;
    bool reached_limit;
};

/* Each entry adds 1 MiB. A checkpoint needs `checkpoint_us` for each. */
static struct outcome write_entries(uint64_t from_bytes, uint64_t checkpoint_us)
{
    struct throttle t = {.from_bytes = from_bytes, .hard_bytes = HARD};
    struct throttle_entry e = {0};
    struct outcome o = {0};
    uint64_t checkpoint_ends_us = 0;

    for (int i = 0; i < ENTRIES; i++) {
        e.began_us = throttle_holds(&t, e.ended_us) ? t.resume_us : e.ended_us;
        if (e.active_bytes + e.frozen_bytes >= HARD) {
            o.reached_limit = true;
            e.began_us = MAX(e.began_us, checkpoint_ends_us);
        }
        if (e.began_us >= checkpoint_ends_us) {
            e.frozen_bytes = e.active_bytes >= FROM ? e.active_bytes : 0;
            e.active_bytes -= e.frozen_bytes;
            checkpoint_ends_us = e.began_us + e.frozen_bytes / MIB * checkpoint_us;
        }
        o.longest_wait_us = MAX(o.longest_wait_us, e.began_us - e.ended_us);
        e.ended_us = e.began_us + ENTRY_US;
        e.active_bytes += MIB;
        throttle_applied(&t, &e);
    }
    o.took_us = e.ended_us;
    return o;
}

static void a_writer_that_checkpoints_keep_up_with_never_waits(void **state)
{
    (void)state;
    assert_int_equal(write_entries(FROM, ENTRY_US).longest_wait_us, 0);
}

static void slow_checkpoints_slow_the_writer_without_a_stall(void **state)
{
    (void)state;
    for (uint64_t checkpoint_us = 2 * ENTRY_US; checkpoint_us <= 16 * ENTRY_US;
         checkpoint_us *= 2) {
        struct outcome with = write_entries(FROM, checkpoint_us);
        struct outcome without = write_entries(HARD, checkpoint_us);

        assert_true(without.reached_limit);
        assert_false(with.reached_limit);
        assert_in_range(with.longest_wait_us, 1, 5 * checkpoint_us);
        assert_true(without.longest_wait_us > 100 * checkpoint_us);
        assert_true(with.took_us <= ENTRIES * checkpoint_us * 105 / 100);
    }
}

static void a_rest_ends_with_its_checkpoint(void **state)
{
    struct throttle t = {.from_bytes = FROM, .hard_bytes = HARD};
    const struct throttle_entry nearly_full = {0, ENTRY_US, HARD / 2, HARD / 2 - MIB};

    (void)state;
    throttle_applied(&t, &nearly_full);
    assert_true(throttle_holds(&t, THROTTLE_REST_MAX_US));
    assert_int_equal(throttle_rested_us(&t, ENTRY_US + 300), 300);

    throttle_release(&t, ENTRY_US + 500);
    assert_false(throttle_holds(&t, ENTRY_US + 500));
    assert_int_equal(throttle_rested_us(&t, THROTTLE_REST_MAX_US), 500);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_writer_that_checkpoints_keep_up_with_never_waits),
        cmocka_unit_test(slow_checkpoints_slow_the_writer_without_a_stall),
        cmocka_unit_test(a_rest_ends_with_its_checkpoint),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
