/* What a leader says in its log about the work that followers forward, by the names of the
 * requests; what is urgent; and answers. */
#include "tests/unit/support/replica_host.h"

#include <stdio.h>
#include <string.h>

#include "consensus/replica/entry.h"
#include "consensus/replica/replica_private.h"

#define REMEDY " remedy=\"if it recurs, check this node's load and disk\""

static void must(int rc, const struct fault *fault)
{
    if (rc != 0) {
        fail_msg("%s", fault->text);
    }
}

/* One that leads by itself. */
static struct host *leader(void)
{
    struct host *h = host_new(1);

    host_pump(h);
    host_write_all(h);
    assert_true(driver_is_leader(replica_driver(h->replica)));
    return h;
}

/* A command comes in from node 2 under this name; NULL: from a node of before the names. */
static void forwarded(struct host *h, uint64_t request, const char *name, bool urgent)
{
    struct forward f = {.request = request,
                        .kind = TICKET_COMMANDS,
                        .timeout_ms = HOST_TIMEOUT_MS,
                        .n_commands = 1,
                        .name = slice_of(name),
                        .urgent = urgent};
    struct bytes in, frame, names;

    bytes_init(&in);
    bytes_init(&frame);
    bytes_init(&names);
    frame_append(&in, "a", 1);
    f.bytes = (struct slice){(const char *)in.base, in.len};
    forward_append(&frame, &names, &f);
    if (name != NULL) {
        bytes_append(&frame, names.base, names.len);
    }
    assert_int_equal(
        replica_take_forward(h->replica, 2, (struct slice){(const char *)frame.base, frame.len}),
        0);
    bytes_release(&in);
    bytes_release(&frame);
    bytes_release(&names);
}

static void test_slow_work_has_a_line(void **state)
{
    struct host *h = leader();

    (void)state;
    forwarded(h, 1, "quick-1", false);
    host_pump(h);
    host_write_all(h);
    assert_int_equal(h->count, 1);
    assert_int_equal(h->lines, 0);
    forwarded(h, 2, "slow-2", false);
    h->now_ms += 700;
    host_pump(h);
    host_write_all(h);
    assert_int_equal(h->count, 2);
    assert_string_equal(h->line, "a forwarded request was slow: request=slow-2 from_node=2 "
                                 "kind=commands outcome=done ms=700" REMEDY);
    host_free(h);
}

static void test_refused_work_has_a_line(void **state)
{
    struct host *h = leader();
    int i;

    (void)state;
    for (i = 0; i < 40; i++) { /* ten may be under way */
        forwarded(h, (uint64_t)i + 1, i == 10 ? "first-too-many" : "more", false);
        if (i == 10) {
            assert_string_equal(h->line,
                                "a forwarded request failed: request=first-too-many "
                                "from_node=2 kind=commands outcome=overloaded ms=0" REMEDY);
        }
    }
    assert_int_equal(h->lines, 10); /* that is known by now */
    h->now_ms += 1000;
    forwarded(h, 99, "", false);
    assert_int_equal(h->lines, 11);
    assert_non_null(strstr(h->line, "request=- "));
    host_free(h);
}

static void test_work_without_names(void **state)
{
    struct host *h = leader();

    (void)state;
    forwarded(h, 1, NULL, false);
    host_pump(h);
    host_write_all(h);
    assert_int_equal(h->count, 1);
    host_free(h);
}

static void test_urgent_work_finds_room(void **state)
{
    struct host *h = leader();
    struct ticket *own;
    struct fault fault;

    (void)state;
    must(replica_room(h->replica, true, &fault), &fault);
    forwarded(h, 1, "plain", false);
    forwarded(h, 2, "urgent", true);
    own = ticket_new(TICKET_COMMANDS);
    frame_append(&own->in, "a", 1);
    own->n_commands = 1;
    own->urgent = true;
    assert_int_equal(gate_hand_in(h->gate, own, HOST_TIMEOUT_MS), RESULT_OK);
    host_pump(h);
    host_write_all(h);
    assert_int_equal(h->count, 2);
    assert_true(ticket_is_done(own));
    assert_int_equal(own->result, RESULT_OK);
    ticket_release(own);
    assert_string_equal(h->line, "a forwarded request failed: request=plain from_node=2 "
                                 "kind=commands outcome=no_room ms=0" REMEDY);
    host_free(h);
}

struct witness {
    const struct host *host;
    uint64_t applied_seq;
};

static void look(struct ticket *t)
{
    struct witness *w = t->owner;
    struct gate_view view;

    gate_view(w->host->gate, &view);
    w->applied_seq = view.applied_seq;
}

/* The API takes requests before the loop's first turn. At level 0 it would see no shard map. */
static void test_a_replica_shows_its_state_once_it_is_open(void **state)
{
    struct host *h = host_new(1);
    struct gate_view view;

    (void)state;
    host_stop(h);
    h->level = FEATURE_LEVEL_2;
    host_start(h, 8);
    gate_view(h->gate, &view);
    assert_int_equal(view.feature_level, FEATURE_LEVEL_2);
    host_free(h);
}

/* An answer's headers say how far its node is: not less far than the answer itself. */
static void test_a_node_has_applied_what_it_answers(void **state)
{
    struct host *h = leader();
    struct witness witness = {.host = h};
    struct ticket *t = ticket_new(TICKET_COMMANDS);

    (void)state;
    frame_append(&t->in, "a", 1);
    t->n_commands = 1;
    t->notify = look;
    t->owner = &witness;
    assert_int_equal(gate_hand_in(h->gate, t, HOST_TIMEOUT_MS), RESULT_OK);
    host_pump(h);
    host_write_all(h);
    assert_true(ticket_is_done(t));
    assert_int_equal(witness.applied_seq, 1);
    ticket_release(t);
    host_free(h);
}

static unsigned answers(const struct host *h)
{
    unsigned n = 0;
    size_t i;

    for (i = 0; i < h->n_sent; i++) {
        n += h->sent[i].kind == FRAME_FORWARD_RESULT ? 1 : 0;
    }
    return n;
}

/* The follower's connection to us is whole, ours to it is being made anew: it waits for them. */
static void test_answers_wait_for_a_connection(void **state)
{
    struct host *h = host_new(3); /* leads nobody, and says that */

    (void)state;
    h->refuses = true;
    forwarded(h, 1, "one", false);
    host_pump(h);
    forwarded(h, 2, "two", false);
    host_pump(h);
    assert_int_equal(answers(h), 0);
    h->refuses = false;
    host_pump(h);
    assert_int_equal(answers(h), 1); /* both */
    host_pump(h);
    assert_int_equal(answers(h), 1);
    host_free(h);
}

/* ---- as follower of node 2 ---- */

/* To the oldest of what it was sent. */
static void answered(struct host *h, enum forward_status status, struct slice bytes)
{
    const struct work *w = h->replica->places[WORK_SENT].first;
    struct forward_result result = {.status = status, .bytes = bytes};
    struct bytes frame;

    assert_non_null(w);
    result.request = w->sent_request;
    bytes_init(&frame);
    forward_result_append(&frame, &result);
    replica_take_results(h->replica, 2, (struct slice){(const char *)frame.base, frame.len});
    host_pump(h);
    bytes_release(&frame);
}

static void expect(struct ticket *t, enum ticket_result result)
{
    assert_true(ticket_is_done(t));
    assert_int_equal(t->result, result);
    ticket_release(t);
}

/* The leader of now may be of another version than the one that has logged it. */
static void test_no_certain_answer_to_what_a_log_may_hold(void **state)
{
    static const struct {
        enum forward_status status;
        enum ticket_result result;
    } answers_to_new[] = {{FORWARD_MALFORMED, RESULT_MALFORMED}, {FORWARD_REFUSED, RESULT_REFUSED}};
    struct host *h = host_new(3);
    struct ticket *t;
    size_t i;

    (void)state;
    host_heartbeat(h, 2, 1);
    for (i = 0; i < sizeof answers_to_new / sizeof answers_to_new[0]; i++) {
        t = host_hand_in(h, TICKET_COMMANDS, 1, "a");
        host_pump(h);
        answered(h, answers_to_new[i].status, (struct slice){NULL, 0});
        expect(t, answers_to_new[i].result);
        t = host_hand_in(h, TICKET_COMMANDS, 1, "a");
        host_pump(h);
        replica_lost(h->replica, 2);
        host_pump(h);
        answered(h, answers_to_new[i].status, (struct slice){NULL, 0});
        expect(t, RESULT_UNKNOWN);
    }
    host_free(h);
}

/* The change that keeps the leader busy may be this very one, from the time before. */
static void test_a_change_does_not_stand_in_its_own_way(void **state)
{
    const struct member_change change = {MEMBER_ADD, 4, "127.0.0.1:4"};
    const struct member_answer busy = {.reason = MEMBER_BUSY};
    struct host *h = host_new(3);
    struct ticket *t = ticket_new(TICKET_MEMBER);
    struct bytes answer;

    (void)state;
    bytes_init(&answer);
    member_answer_encode(&busy, &answer);
    member_change_encode(&change, &t->in);
    assert_int_equal(gate_hand_in(h->gate, t, HOST_TIMEOUT_MS), RESULT_OK);
    host_heartbeat(h, 2, 1);
    replica_lost(h->replica, 2);
    host_pump(h);
    answered(h, FORWARD_REFUSED, (struct slice){(const char *)answer.base, answer.len});
    assert_false(ticket_is_done(t));
    h->now_ms = replica_deadline_ms(h->replica);
    host_pump(h);
    answered(h, FORWARD_OK, (struct slice){NULL, 0});
    expect(t, RESULT_OK);
    bytes_release(&answer);
    host_free(h);
}

/* Whoever led hands over, and its answer is lost on the way. The next leader must not be asked to
 * do the same: leadership might come back. But one that was to get it is still asked. */
static void test_leadership_is_handed_over_once(void **state)
{
    struct host *h = host_new(3);
    struct ticket *to_anybody = ticket_new(TICKET_TRANSFER);
    struct ticket *to_us = ticket_new(TICKET_TRANSFER);

    (void)state;
    to_us->target = 1;
    host_heartbeat(h, 2, 1);
    assert_int_equal(gate_hand_in(h->gate, to_anybody, HOST_TIMEOUT_MS), RESULT_OK);
    assert_int_equal(gate_hand_in(h->gate, to_us, HOST_TIMEOUT_MS), RESULT_OK);
    host_pump(h);
    assert_int_equal(h->replica->places[WORK_SENT].n, 2);
    host_heartbeat(h, 3, 2);
    assert_int_equal(h->replica->places[WORK_SENT].n, 1);
    expect(to_anybody, RESULT_OK);
    assert_false(ticket_is_done(to_us));
    ticket_release(to_us);
    host_free(h);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_slow_work_has_a_line),
        cmocka_unit_test(test_refused_work_has_a_line),
        cmocka_unit_test(test_work_without_names),
        cmocka_unit_test(test_urgent_work_finds_room),
        cmocka_unit_test(test_a_replica_shows_its_state_once_it_is_open),
        cmocka_unit_test(test_a_node_has_applied_what_it_answers),
        cmocka_unit_test(test_answers_wait_for_a_connection),
        cmocka_unit_test(test_no_certain_answer_to_what_a_log_may_hold),
        cmocka_unit_test(test_a_change_does_not_stand_in_its_own_way),
        cmocka_unit_test(test_leadership_is_handed_over_once),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
