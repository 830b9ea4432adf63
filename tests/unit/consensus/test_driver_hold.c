/* The driver on a bench: the log that it holds for other members. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#include "consensus/raft/driver_private.h"
#include "consensus/raft/message.h"
#include "consensus/replica/replica_private.h"
#include "tests/sim/rig.h"
#include "tests/unit/support/replica_host.h"

static const struct slice manifest = {"manifest", 8};

enum { HOLD_MS = 1000, SEGMENT_BYTES = 8192 };

static uint64_t first_index(struct rig *rig)
{
    struct cluster_status status = {0};

    driver_status(rig->driver, &status);
    return status.first_index;
}

static void tell(struct rig *rig, uint64_t peer, uint64_t index, uint64_t checked_bytes)
{
    driver_take_position(
        rig->driver, rig->now_ms, peer,
        &(struct member_position){true, index, index, .install.checked_bytes = checked_bytes});
}

static uint64_t first_after(struct rig *rig, unsigned ms, bool disk_low)
{
    rig->now_ms += ms;
    assert_int_equal(driver_review_hold(rig->driver, rig->now_ms, disk_low, &rig->fault), 0);
    rig_write_all(rig);
    return first_index(rig);
}

/* Entries up to `index`, committed with peer 2. */
static void commit_until(struct rig *rig, uint64_t index)
{
    uint64_t last;

    do {
        assert_int_equal(driver_propose(rig->driver, rig->now_ms, LOG_COMMAND,
                                        (struct slice){"12345678", 8}, &last, &rig->fault),
                         0);
        rig_write_all(rig);
        rig_answer(rig, 2, 0, last);
        rig_forget_sent(rig);
    } while (last < index);
    assert_int_equal(driver_applicable(rig->driver), index);
    tell(rig, 2, index, 0);
}

/* ... and all of them are a snapshot then. */
static void work_until(struct rig *rig, uint64_t index)
{
    commit_until(rig, index);
    assert_int_equal(driver_checkpointed(rig->driver, index, manifest, &rig->fault), 0);
    rig_write_all(rig);
}

/* A peer that has no entry `asked_for` is offered the snapshot. */
static void offer(struct rig *rig, uint64_t peer, uint64_t asked_for, uint64_t index)
{
    struct raft_message m;

    rig_forget_sent(rig);
    rig_answer(rig, peer, asked_for, 0);
    assert_true(rig_last(rig, RAFT_INSTALL_SNAPSHOT, &m));
    assert_int_equal(m.server_id, peer);
    assert_int_equal(m.install_snapshot.last_index, index);
    message_release(&m);
}

/* Member 3 has entry 8, and has made no progress since. */
static void lead(struct rig *rig, uint64_t hold_bytes)
{
    rig_init(rig, 1, 3, MUTANT_NONE);
    rig->hold_ms = HOLD_MS;
    rig->hold_bytes = hold_bytes;
    assert_int_equal(rig_open(rig), 0);
    rig_elect(rig);
    tell(rig, 3, 8, 0);
    work_until(rig, 8);
    assert_int_equal(first_after(rig, HOLD_MS, false), 6);
}

static void test_an_absent_member_is_held_its_bytes_and_then_nothing(void **state)
{
    struct rig rig;

    (void)state;
    lead(&rig, SEGMENT_BYTES);
    work_until(&rig, 200);
    assert_int_equal(first_after(&rig, 1000 * HOLD_MS, false), 8);
    work_until(&rig, 800);
    assert_int_equal(first_index(&rig), 798);
    work_until(&rig, 810);
    assert_int_equal(first_index(&rig), 808);
    rig_release(&rig);
}

static void test_a_check_is_held_the_log_while_it_advances(void **state)
{
    struct rig rig;

    (void)state;
    lead(&rig, 0);
    for (unsigned i = 1; i <= 100; i++) {
        tell(&rig, 3, 8, i);
        work_until(&rig, 10 + i);
        assert_int_equal(first_after(&rig, HOLD_MS - 1, false), 8);
    }
    tell(&rig, 3, 8, 100);
    assert_int_equal(first_after(&rig, 1, false), 108);
    rig_release(&rig);
}

static void test_a_low_disk_frees_the_files_without_a_checkpoint(void **state)
{
    struct rig rig;

    (void)state;
    lead(&rig, 100 * SEGMENT_BYTES);
    work_until(&rig, 800);
    assert_true(log_first_index(rig.log) <= 8);
    assert_int_equal(first_after(&rig, 0, true), 798);
    assert_true(log_first_index(rig.log) > 400);
    assert_int_equal(rig.driver->raft.trail.offset, 797);
    offer(&rig, 3, 8, 800);
    rig_release(&rig);
}

static void test_a_restart_keeps_the_hold(void **state)
{
    struct rig rig;

    (void)state;
    lead(&rig, 100 * SEGMENT_BYTES);
    work_until(&rig, 800);
    rig_crash(&rig);
    assert_int_equal(rig_open(&rig), 0);
    tell(&rig, 2, 800, 0);
    assert_true(first_after(&rig, 0, false) <= 8);
    assert_true(first_after(&rig, 1000 * HOLD_MS, false) <= 8);
    rig_release(&rig);
}

/* What comes after the older snapshot goes when the newer one's manifest is written. */
static void test_a_snapshot_is_not_offered_when_its_log_goes(void **state)
{
    struct rig rig;
    struct raft_message m;

    (void)state;
    lead(&rig, 0);
    commit_until(&rig, 20);
    assert_int_equal(driver_checkpointed(rig.driver, 20, manifest, &rig.fault), 0);
    rig_answer(&rig, 3, 1, 0);
    assert_false(rig_last(&rig, RAFT_INSTALL_SNAPSHOT, &m));
    rig_write_all(&rig);
    rig_answer(&rig, 3, 8, 0); /* it has no entry 8: the core tries again */
    assert_true(rig_last(&rig, RAFT_INSTALL_SNAPSHOT, &m));
    assert_int_equal(m.install_snapshot.last_index, 20);
    message_release(&m);
    rig_release(&rig);
}

static void receive_offer(struct rig *rig, uint64_t leader, uint64_t term, uint64_t index)
{
    static const char *const addresses[] = {"h:1", "h:2", "h:3", "h:4", "h:5"};
    char data[] = "manifest";
    struct raft_message m = {
        .type = RAFT_INSTALL_SNAPSHOT,
        .install_snapshot = {
            .term = term, .last_index = index, .last_term = 2, .conf_index = 9, .data = {data, 8}}};
    struct raft_configuration *members = &m.install_snapshot.conf;

    raft_configuration_init(members);
    for (unsigned id = 1; id <= 5; id++) {
        assert_int_equal(raft_configuration_add(members, id, addresses[id - 1], RAFT_VOTER), 0);
    }
    assert_int_equal(rig_receive(rig, leader, &m), 0);
    raft_configuration_close(members);
    rig_write_all(rig);
}

/* Only the copy tells this node that node 4 is a member, so node 4's position comes later. */
static void test_a_member_that_the_copy_names_causes_no_second_copy(void **state)
{
    struct rig rig;

    (void)state;
    rig_init(&rig, 1, 3, MUTANT_NONE);
    rig_term(&rig, 2);
    assert_int_equal(rig_open(&rig), 0);
    rig.driver->options.install_timeout_ms = 500;
    receive_offer(&rig, 2, 2, 50);
    rig.now_ms += 60000;
    assert_int_equal(driver_fetched(rig.driver, rig.now_ms, true, &rig.fault), 0);
    rig_write_all(&rig);
    assert_int_equal(driver_snapshot_index(rig.driver), 50);

    rig.now_ms += 1000;
    receive_offer(&rig, 4, 3, 90);
    assert_int_equal(rig.fetch_index, 50);
    driver_take_position(rig.driver, rig.now_ms, 4,
                         &(struct member_position){.known = true, .first = 50});
    rig.now_ms += 60000;
    receive_offer(&rig, 4, 3, 90);
    assert_int_equal(rig.fetch_index, 50);
    rig_release(&rig);
}

static void test_the_driver_hears_of_room(void **state)
{
    struct host *h = host_new(1);
    struct fault fault;

    (void)state;
    assert_int_equal(replica_room(h->replica, true, &fault), 0);
    assert_true(h->replica->driver->disk_low);
    assert_int_equal(replica_room(h->replica, false, &fault), 0);
    assert_false(h->replica->driver->disk_low);
    host_free(h);
}

/* Also not to a node that says of itself that it is one: this node's own log counts. */
static void test_only_members_get_the_state(void **state)
{
    struct roster_news news = {
        .index = 1000, .highest = 9, .members = {{{9, "127.0.0.1:9"}, {2, "127.0.0.1:2"}}, 2}};
    struct rig rig;
    struct bytes frame;

    (void)state;
    lead(&rig, 0);
    assert_true(driver_copying(rig.driver, rig.now_ms, 3));
    assert_false(driver_copying(rig.driver, rig.now_ms, 9));
    bytes_init(&frame);
    roster_news_encode(&news, &frame);
    driver_members_frame(rig.driver, rig.now_ms, 9,
                         (struct slice){(const char *)frame.base, frame.len});
    assert_true(driver_knows(rig.driver, 9));
    assert_false(driver_copying(rig.driver, rig.now_ms, 9));
    bytes_release(&frame);
    rig_release(&rig);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_an_absent_member_is_held_its_bytes_and_then_nothing),
        cmocka_unit_test(test_a_check_is_held_the_log_while_it_advances),
        cmocka_unit_test(test_a_low_disk_frees_the_files_without_a_checkpoint),
        cmocka_unit_test(test_a_restart_keeps_the_hold),
        cmocka_unit_test(test_a_snapshot_is_not_offered_when_its_log_goes),
        cmocka_unit_test(test_a_member_that_the_copy_names_causes_no_second_copy),
        cmocka_unit_test(test_the_driver_hears_of_room),
        cmocka_unit_test(test_only_members_get_the_state),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
