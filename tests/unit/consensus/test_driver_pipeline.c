/* A leader keeps pipelining to the followers that answer, whatever the others do, and still steps
 * down when a majority is silent. Time is simulated, in steps of 1 ms. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#include "consensus/raft/message.h"
#include "tests/sim/rig.h"

enum { MEMBERS_MAX = 5, HEARTBEAT_MS = 100, ELECTION_MS = 1000 }; /* the rig's timeouts */

/* Member 1 leads. The arrays are indexed by member id. */
struct cluster {
    struct rig rig;
    bool silent[MEMBERS_MAX + 1];
    uint64_t last_index[MEMBERS_MAX + 1];
};

static void answer(struct cluster *c, uint64_t peer, const struct raft_append_entries *append)
{
    uint64_t *last = &c->last_index[peer];
    uint64_t end = append->prev_log_index + append->n_entries;

    if (append->prev_log_index > *last) {
        rig_answer(&c->rig, peer, append->prev_log_index, *last);
        return;
    }
    *last = end > *last ? end : *last;
    rig_answer(&c->rig, peer, 0, *last);
}

/* A round trip takes one step. */
static void step(struct cluster *c)
{
    struct rig *rig = &c->rig;

    rig->now_ms++;
    rig_write_all(rig);
    for (size_t i = 0; i < rig->n_sent; i++) {
        struct rig_frame frame = rig->sent[i];
        struct raft_message message;

        assert_int_equal(message_decode(frame.data, frame.len, &message, &rig->fault), 0);
        if (message.type == RAFT_APPEND_ENTRIES && !c->silent[frame.peer]) {
            answer(c, frame.peer, &message.append_entries);
        }
        message_release(&message);
    }
    rig_forget_sent(rig);
    assert_int_equal(rig_pass(rig, 0), 0);
}

static void pass(struct cluster *c, unsigned ms)
{
    while (ms-- > 0) {
        step(c);
    }
}

static uint64_t commit_ms(struct cluster *c, enum log_entry_type type)
{
    struct rig *rig = &c->rig;
    uint64_t index, start_ms = rig->now_ms;

    assert_int_equal(driver_propose(rig->driver, rig->now_ms, type, (struct slice){"12345678", 8},
                                    &index, &rig->fault),
                     0);
    assert_int_not_equal(index, 0);
    while (driver_applicable(rig->driver) < index && rig->now_ms - start_ms < ELECTION_MS) {
        step(c);
    }
    return rig->now_ms - start_ms;
}

static void start(struct cluster *c, unsigned members)
{
    *c = (struct cluster){.last_index = {0, 1, 1, 1, 1, 1}};
    rig_init(&c->rig, 1, members, MUTANT_NONE);
    assert_int_equal(rig_open(&c->rig), 0);
    rig_elect(&c->rig);
    commit_ms(c, LOG_BARRIER);
}

/* Writes and the barriers of reads, at every phase of the heartbeat. */
static void expect_commits_in_one_round_trip(struct cluster *c)
{
    for (unsigned pause_ms = 10; pause_ms < 500; pause_ms += 7) {
        pass(c, pause_ms);
        assert_int_equal(commit_ms(c, pause_ms % 2 == 0 ? LOG_COMMAND : LOG_BARRIER), 1);
    }
}

static void test_a_silent_follower_delays_no_commit(void **state)
{
    struct cluster c;

    (void)state;
    start(&c, 3);
    expect_commits_in_one_round_trip(&c);
    c.silent[3] = true;
    expect_commits_in_one_round_trip(&c);
    c.silent[3] = false;
    expect_commits_in_one_round_trip(&c);
    c.silent[2] = true;
    expect_commits_in_one_round_trip(&c);
    rig_release(&c.rig);
}

static void test_silent_standbys_delay_no_commit(void **state)
{
    struct cluster c;

    (void)state;
    start(&c, 5);
    c.silent[4] = true;
    expect_commits_in_one_round_trip(&c);
    c.silent[5] = true;
    expect_commits_in_one_round_trip(&c);
    rig_release(&c.rig);
}

static void test_a_leader_without_a_majority_steps_down_in_time(void **state)
{
    (void)state;
    for (unsigned led_ms = 0; led_ms < 2 * ELECTION_MS; led_ms += 130) {
        struct cluster c;

        start(&c, 3);
        pass(&c, led_ms);
        commit_ms(&c, LOG_COMMAND);
        c.silent[2] = c.silent[3] = true;
        pass(&c, ELECTION_MS - HEARTBEAT_MS);
        assert_true(driver_is_leader(c.rig.driver));
        pass(&c, 2 * HEARTBEAT_MS);
        assert_false(driver_is_leader(c.rig.driver));
        rig_release(&c.rig);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_a_silent_follower_delays_no_commit),
        cmocka_unit_test(test_silent_standbys_delay_no_commit),
        cmocka_unit_test(test_a_leader_without_a_majority_steps_down_in_time),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
