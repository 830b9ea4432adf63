/* What time a leader stamps, as the clocks of the others allow. */
#include "tests/unit/support/replica_host.h"

#include <stdio.h>
#include <string.h>

#include "consensus/replica/replica_private.h"

enum { HOUR_MS = 3600000 };
static const uint64_t YEAR_MS = UINT64_C(365) * 24 * HOUR_MS;

static void say(struct host *h, uint64_t peer, uint64_t wall_ms)
{
    struct fault fault;
    struct bytes frame;

    bytes_init(&frame);
    bytes_append_u8(&frame, 2);
    bytes_append_u8(&frame, 0);
    bytes_append_u64(&frame, wall_ms);
    assert_int_equal(replica_frame(h->replica, peer, FRAME_ROOM,
                                   (struct slice){(const char *)frame.base, frame.len}, &fault),
                     0);
    bytes_release(&frame);
}

/* As if the node had started under this clock: only the other voters' clocks bound it. */
static void trust_clock(struct host *h, uint64_t wall_ms)
{
    h->wall_ms = wall_ms;
    assert_int_equal(replica_confirm_clock(h->replica, wall_ms), wall_ms);
}

/* The only voter, or one that leads by the votes of programs that do not tell their clocks. */
static void test_its_own_clock_counts_while_none_is_known(void **state)
{
    struct host *alone = host_new(1);
    struct host *h = host_new(3);

    (void)state;
    assert_int_equal(replica_wall_ms(alone->replica), alone->wall_ms);
    assert_int_equal(replica_wall_ms(h->replica), h->wall_ms);
    say(h, 9, h->wall_ms - YEAR_MS); /* no voter */
    assert_int_equal(replica_wall_ms(h->replica), h->wall_ms);
    host_free(alone);
    host_free(h);
}

/* The third is down: nobody can tell which of the two is wrong, and only the earlier one can be
 * made up for. */
static void test_of_two_clocks_the_earlier_counts(void **state)
{
    struct host *h = host_new(3);
    uint64_t right = h->wall_ms;

    (void)state;
    say(h, 2, right);
    trust_clock(h, right + 5 * YEAR_MS);
    assert_int_equal(replica_wall_ms(h->replica), right + CLOCK_AHEAD_MAX_MS);
    h->wall_ms = right - 5 * YEAR_MS;
    assert_int_equal(replica_wall_ms(h->replica), h->wall_ms);
    host_free(h);
}

/* Members come and go; what those of today said stays. */
static void test_many_who_speak(void **state)
{
    struct host *h = host_new(3);
    uint64_t right = h->wall_ms, peer;

    (void)state;
    say(h, 2, right);
    say(h, 3, right);
    trust_clock(h, right + 5 * YEAR_MS);
    for (peer = 4; peer < 50; peer++) {
        say(h, peer, right + 5 * YEAR_MS);
        assert_int_equal(replica_wall_ms(h->replica), right + CLOCK_AHEAD_MAX_MS);
    }
    host_free(h);
}

/* With two of five down, one wrong clock is outvoted; with one down, two that are right and two
 * that are ahead are as many. */
static void test_a_part_of_five_clocks(void **state)
{
    struct host *h = host_new(5);
    uint64_t right = h->wall_ms;

    (void)state;
    say(h, 2, right - YEAR_MS);
    say(h, 3, right);
    assert_int_equal(replica_wall_ms(h->replica), right);
    trust_clock(h, right + YEAR_MS);
    assert_int_equal(replica_wall_ms(h->replica), right + CLOCK_AHEAD_MAX_MS);
    say(h, 2, right);
    say(h, 4, right + YEAR_MS);
    assert_int_equal(replica_wall_ms(h->replica), right + CLOCK_AHEAD_MAX_MS);
    say(h, 5, right);
    assert_int_equal(replica_wall_ms(h->replica), right + CLOCK_AHEAD_MAX_MS);
    host_free(h);
}

static void test_one_wrong_clock_moves_nothing(void **state)
{
    struct host *h = host_new(3);
    uint64_t right = h->wall_ms;

    (void)state;
    say(h, 2, right - YEAR_MS);
    say(h, 3, right - 20);
    assert_int_equal(replica_wall_ms(h->replica), right);
    say(h, 2, right + YEAR_MS);
    assert_int_equal(replica_wall_ms(h->replica), right);
    host_free(h);
}

static void test_a_clock_that_jumps_ahead_is_held_back(void **state)
{
    struct host *h = host_new(3);
    uint64_t right = h->wall_ms;

    (void)state;
    say(h, 2, right);
    say(h, 3, right - 20);
    h->wall_ms = right + CLOCK_AHEAD_MAX_MS;
    assert_int_equal(replica_wall_ms(h->replica), h->wall_ms);
    trust_clock(h, right + YEAR_MS); /* nobody has said anything since */
    assert_int_equal(replica_wall_ms(h->replica), right + CLOCK_AHEAD_MAX_MS);
    h->now_ms += HOUR_MS;
    h->wall_ms += HOUR_MS;
    assert_int_equal(replica_wall_ms(h->replica), right + CLOCK_AHEAD_MAX_MS + HOUR_MS);
    h->wall_ms = right + HOUR_MS;
    assert_int_equal(replica_wall_ms(h->replica), h->wall_ms);
    host_free(h);
}

/* Of a ledger that nobody has changed for an hour, too: what ends by the clock has ended. */
static void test_a_question_is_about_now(void **state)
{
    enum ticket_kind kinds[] = {TICKET_QUERY, TICKET_STALE_QUERY};
    struct host *h = host_new(1);
    struct ticket *t;
    size_t i;

    (void)state;
    host_pump(h);
    host_write_all(h);
    for (i = 0; i < sizeof kinds / sizeof *kinds; i++) {
        h->now_ms += HOUR_MS;
        h->wall_ms += HOUR_MS;
        t = host_hand_in(h, kinds[i], 0, "count");
        host_pump(h);
        host_write_all(h);
        assert_true(ticket_is_done(t));
        assert_int_equal(h->asked_of_ms, h->wall_ms);
        ticket_release(t);
    }
    host_free(h);
}

/* An entry's time never goes back, nor does what is told. */
static void test_a_question_is_not_about_a_time_before_the_ledgers(void **state)
{
    struct host *h = host_new(1);
    uint64_t stamped = h->wall_ms;
    struct ticket *t;

    (void)state;
    host_pump(h);
    host_write_all(h);
    t = host_hand_in(h, TICKET_COMMANDS, 1, "a");
    host_pump(h);
    host_write_all(h);
    ticket_release(t);
    h->wall_ms -= HOUR_MS;
    t = host_hand_in(h, TICKET_STALE_QUERY, 0, "count");
    host_pump(h);
    assert_int_equal(h->asked_of_ms, stamped);
    ticket_release(t);
    host_free(h);
}

/* The last line about clocks, with its level. */
struct listener {
    struct reporter reporter;
    enum level level;
    char line[400];
};

static void take_line(struct reporter *reporter, enum level level, const char *room,
                      const char *message, const char *fields)
{
    struct listener *l = (struct listener *)reporter;

    (void)room;
    if (strstr(message, "clock") != NULL) {
        l->level = level;
        snprintf(l->line, sizeof l->line, "%s: %s", message, fields);
    }
}

static void look(struct host *h)
{
    struct fault fault;

    assert_int_equal(replica_room(h->replica, false, &fault), 0);
    host_forget_sent(h);
}

static void test_whose_clocks_disagree_is_said(void **state)
{
    struct listener l = {{take_line, .least = LEVEL_INFO}, LEVEL_DEBUG, ""};
    struct host *h = host_new(3);
    uint64_t right = h->wall_ms;

    (void)state;
    h->replica->options.driver.reporter = &l.reporter;
    say(h, 2, right);
    look(h);
    assert_string_equal(l.line, "");
    trust_clock(h, right + YEAR_MS);
    look(h);
    assert_int_equal(l.level, LEVEL_ERROR);
    assert_non_null(strstr(l.line, "disagree"));
    assert_non_null(strstr(l.line, "node=1 other_node=2 ahead_ms=31536000000"));
    say(h, 3, right);
    look(h);
    assert_int_equal(l.level, LEVEL_WARN);
    assert_non_null(strstr(l.line, "ahead of the majority"));
    h->wall_ms = right;
    look(h);
    assert_int_equal(l.level, LEVEL_INFO);
    host_free(h);
}

/* So a node that has a vote of this one has its clock as well. */
static void test_the_clock_goes_first_over_a_new_link(void **state)
{
    struct host *h = host_new(3);

    (void)state;
    replica_link(h->replica, 2, true);
    assert_true(h->n_sent > 0);
    assert_int_equal(h->sent[0].kind, FRAME_ROOM);
    assert_int_equal(h->sent[0].peer, 2);
    host_free(h);
}

/* What a peer of another version says, and what nobody may say. */
static void test_words_of_other_formats(void **state)
{
    struct host *h = host_new(3);
    const char old[] = {1, 1};
    const char newer[] = {3, 0, 0, 0, 0, 0, 0, 0, 0, 0};
    struct fault fault;

    (void)state;
    replica_frame(h->replica, 2, FRAME_ROOM, (struct slice){old, sizeof old}, &fault);
    assert_true(replica_word(h->replica, 2)->short_of_room);
    assert_false(replica_word(h->replica, 2)->has_clock);
    replica_frame(h->replica, 3, FRAME_ROOM, (struct slice){newer, sizeof newer}, &fault);
    say(h, 3, UINT64_MAX);
    say(h, 3, INT64_MAX);
    assert_null(replica_word(h->replica, 3));
    host_free(h);
}

static void elapse(struct host *h, uint64_t ms)
{
    h->now_ms += ms;
    h->wall_ms += ms;
    host_pump(h);
    host_write_all(h);
    host_forget_sent(h);
}

static uint64_t stamp_one(struct host *h)
{
    ticket_release(host_hand_in(h, TICKET_COMMANDS, 1, "a"));
    elapse(h, 0);
    return h->clock_ms;
}

static void test_time_runs_on_through_an_unconfirmed_step(void **state)
{
    struct host *h = host_new(1);
    uint64_t right = h->wall_ms;

    (void)state;
    h->wall_ms += HOUR_MS;
    assert_int_equal(stamp_one(h), right);
    elapse(h, YEAR_MS);
    assert_int_equal(stamp_one(h), right + YEAR_MS);
    assert_int_equal(replica_confirm_clock(h->replica, right), 0);
    trust_clock(h, h->wall_ms);
    assert_int_equal(stamp_one(h), h->wall_ms);
    host_free(h);
}

static void test_small_steps_do_not_add_up(void **state)
{
    struct host *h = host_new(1);
    uint64_t right = h->wall_ms;

    (void)state;
    for (int i = 0; i < 100; i++) {
        h->wall_ms += 20000;
        elapse(h, 1000);
        right += 1000;
        assert_in_range(stamp_one(h), right + 20000, right + CLOCK_STEP_MAX_MS);
    }
    host_free(h);
}

static void test_drift_and_a_corrected_clock_are_followed(void **state)
{
    struct host *h = host_new(1);

    (void)state;
    for (int i = 0; i < 100; i++) {
        h->wall_ms += 5000;
        elapse(h, HOUR_MS);
        assert_int_equal(stamp_one(h), h->wall_ms);
    }
    h->wall_ms -= YEAR_MS;
    elapse(h, HOUR_MS);
    h->wall_ms += YEAR_MS;
    assert_int_equal(stamp_one(h), h->wall_ms);
    host_free(h);
}

static void test_one_peer_cannot_vouch_for_a_step(void **state)
{
    struct host *h = host_new(3);
    uint64_t right = h->wall_ms;

    (void)state;
    h->wall_ms += YEAR_MS;
    say(h, 2, h->wall_ms);
    elapse(h, 0);
    say(h, 3, right);
    elapse(h, 0);
    assert_int_equal(replica_wall_ms(h->replica), right);
    say(h, 3, h->wall_ms);
    elapse(h, 0);
    assert_int_equal(replica_wall_ms(h->replica), h->wall_ms);
    host_free(h);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_its_own_clock_counts_while_none_is_known),
        cmocka_unit_test(test_of_two_clocks_the_earlier_counts),
        cmocka_unit_test(test_many_who_speak),
        cmocka_unit_test(test_a_part_of_five_clocks),
        cmocka_unit_test(test_one_wrong_clock_moves_nothing),
        cmocka_unit_test(test_a_clock_that_jumps_ahead_is_held_back),
        cmocka_unit_test(test_a_question_is_about_now),
        cmocka_unit_test(test_a_question_is_not_about_a_time_before_the_ledgers),
        cmocka_unit_test(test_whose_clocks_disagree_is_said),
        cmocka_unit_test(test_the_clock_goes_first_over_a_new_link),
        cmocka_unit_test(test_words_of_other_formats),
        cmocka_unit_test(test_time_runs_on_through_an_unconfirmed_step),
        cmocka_unit_test(test_small_steps_do_not_add_up),
        cmocka_unit_test(test_drift_and_a_corrected_clock_are_followed),
        cmocka_unit_test(test_one_peer_cannot_vouch_for_a_step),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
