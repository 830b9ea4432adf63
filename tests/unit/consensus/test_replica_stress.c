/* A replica with a slow disk, without a leader, or with a noisy principal. Time is simulated. */
#include "tests/unit/support/replica_host.h"

#include "consensus/raft/message.h"
#include "consensus/replica/replica_private.h"

enum { STEP_MS = 10, NEVER = 1000000, SILENT };

static void deliver(struct host *h, uint64_t peer, const struct raft_message *m)
{
    struct bytes b = {0};
    struct fault fault;

    message_encode(m, &b);
    assert_int_equal(replica_frame(h->replica, peer, FRAME_RAFT, slice_of_bytes(&b), &fault), 0);
    bytes_release(&b);
}

static void receive(struct host *h, uint64_t peer, const struct raft_message *m)
{
    deliver(h, peer, m);
    host_pump(h);
}

static void acknowledge(struct host *h, uint64_t peer, uint64_t index)
{
    struct raft_message m = {.type = RAFT_APPEND_ENTRIES_RESULT};

    m.append_entries_result.term = driver_term(h->replica->driver);
    m.append_entries_result.last_log_index = index;
    receive(h, peer, &m);
}

static void win_election(struct host *h)
{
    struct raft_message vote = {.type = RAFT_REQUEST_VOTE_RESULT};

    h->now_ms += 2000;
    host_pump(h);
    vote.request_vote_result =
        (struct raft_request_vote_result){.version = 2,
                                          .term = driver_term(h->replica->driver) + 1,
                                          .vote_granted = true,
                                          .pre_vote = true};
    receive(h, 2, &vote);
    host_write_all(h);
    vote.request_vote_result.pre_vote = false;
    receive(h, 2, &vote);
    host_write_all(h);
    assert_true(driver_is_leader(h->replica->driver));
    host_forget_sent(h);
}

static struct host *leader_of_three(void)
{
    struct host *h = host_new(3);

    win_election(h);
    return h;
}

struct disks {
    unsigned own_ms, second_ms, third_ms; /* for one sync */
};

/* Sends a bet whenever the last one is stored here. Returns when a transfer began, or NEVER. */
static unsigned ms_until_transfer(struct host *h, struct disks disks, unsigned run_ms)
{
    const struct driver *d = h->replica->driver;
    uint64_t before = 0;

    for (unsigned at = 0; at < run_ms; at += STEP_MS, h->now_ms += STEP_MS) {
        unsigned phase = at % disks.own_ms;

        if (phase == 0) {
            host_write_all(h);
            before = driver_last_index(d);
            ticket_release(host_hand_in(h, TICKET_COMMANDS, 1, "a"));
            host_pump(h);
        }
        acknowledge(h, 2, phase >= disks.second_ms ? driver_last_index(d) : before);
        if (disks.third_ms != SILENT) {
            acknowledge(h, 3,
                        disks.third_ms == NEVER   ? 1
                        : phase >= disks.third_ms ? driver_last_index(d)
                                                  : before);
        }
        host_forget_sent(h);
        if (driver_transferring(d)) {
            return at;
        }
    }
    return NEVER;
}

static void test_a_leader_hands_over_only_when_that_helps(void **state)
{
    static const struct {
        struct disks disks;
        unsigned from_ms, to_ms;
    } cases[] = {
        {{NEVER, 0, 0}, 1000, 1200},            /* its disk hangs */
        {{900, 0, 0}, 1000, 2000},              /* ... or is slow */
        {{NEVER, 0, 5000}, 9900, 10200},        /* ... while a follower is away for a while */
        {{50, 0, 0}, NEVER, NEVER},             /* ... but not slow enough to matter */
        {{900, 500, 500}, NEVER, NEVER},        /* all are slow */
        {{NEVER, 0, NEVER}, NEVER, NEVER},      /* no majority is healthy */
        {{NEVER, 0, SILENT}, 4900, 5200},       /* the followers may still reach each other */
        {{3500, 0, SILENT}, NEVER, NEVER},      /* ... but this node does commit */
        {{NEVER, NEVER, SILENT}, NEVER, NEVER}, /* ... but no disk is known to be better */
    };

    (void)state;
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct host *h = leader_of_three();

        assert_in_range(ms_until_transfer(h, cases[i].disks, 20000), cases[i].from_ms,
                        cases[i].to_ms);
        host_free(h);
    }
}

static void test_one_slow_sync_is_forgiven(void **state)
{
    struct host *h = leader_of_three();

    (void)state;
    for (int i = 0; i < 5; i++) {
        assert_int_equal(ms_until_transfer(h, (struct disks){900, 0, 0}, 900), NEVER);
        assert_int_equal(ms_until_transfer(h, (struct disks){STEP_MS, 0, 0}, 1000), NEVER);
    }
    host_free(h);
}

static void test_a_frozen_leader_does_not_blame_its_disk(void **state)
{
    struct host *h = leader_of_three();

    (void)state;
    assert_int_equal(ms_until_transfer(h, (struct disks){NEVER, 200, 200}, 100), NEVER);
    h->now_ms += 10000;
    acknowledge(h, 2, driver_last_index(h->replica->driver)); /* node 3's answer is next */
    assert_true(driver_is_leader(h->replica->driver));
    assert_false(driver_transferring(h->replica->driver));
    host_free(h);
}

static void test_a_node_pauses_between_handovers(void **state)
{
    const struct disks hung = {NEVER, 0, 0};
    struct host *h = leader_of_three();

    (void)state;
    assert_in_range(ms_until_transfer(h, hung, 20000), 1000, 1200);
    host_heartbeat(h, 2, driver_term(h->replica->driver) + 1);
    win_election(h); /* two seconds later */
    assert_in_range(ms_until_transfer(h, hung, 20000), 7900, 8100);
    host_free(h);
}

static void test_a_transfer_to_anybody_avoids_a_follower_whose_disk_hangs(void **state)
{
    struct host *h = leader_of_three();
    struct fault fault;
    struct raft_message m;
    bool accepted;

    (void)state;
    acknowledge(h, 2, 1);
    acknowledge(h, 3, 1);
    ticket_release(host_hand_in(h, TICKET_COMMANDS, 1, "a"));
    host_pump(h);
    host_write_all(h);
    acknowledge(h, 3, driver_last_index(h->replica->driver));
    host_forget_sent(h);
    assert_int_equal(driver_transfer(h->replica->driver, h->now_ms, 0, &accepted, &fault), 0);
    assert_int_equal(h->n_sent, 1);
    assert_int_equal(message_decode(h->sent[0].bytes.base, h->sent[0].bytes.len, &m, &fault), 0);
    assert_int_equal(m.type, RAFT_TIMEOUT_NOW);
    assert_int_equal(h->sent[0].peer, 3);
    host_free(h);
}

static void advertise(struct host *h, uint64_t peer, const struct advertisement *a)
{
    struct bytes frame = {0};

    advertisement_encode(a, &frame);
    replica_take_room(h->replica, peer, slice_of_bytes(&frame));
    bytes_release(&frame);
}

static void test_a_leader_that_cannot_apply_hands_over_if_another_can(void **state)
{
    struct host *h = leader_of_three();
    struct advertisement a = {
        FEATURE_LEVEL_MAX, slice_of("v"), {.known = true}, slice_of(""), {.sent_us = 1}};
    struct fault fault;

    (void)state;
    h->is_full = true;
    a.health.keeps_up = true;
    advertise(h, 2, &a); /* and then it freezes */
    assert_int_equal(ms_until_transfer(h, (struct disks){500, 450, 450}, 4000), NEVER);
    for (int keeps_up = 0; keeps_up <= 1; keeps_up++) {
        a.health.keeps_up = keeps_up;
        advertise(h, 3, &a);
        assert_int_equal(replica_room(h->replica, false, &fault), 0);
        assert_int_equal(driver_transferring(h->replica->driver), keeps_up);
        assert_int_equal(h->replica->counters.slow_handovers, keeps_up);
    }
    host_free(h);
}

/* Node 2 leads term 2. Its log ends at `last`, and it says that `commit` is committed. */
static void hear(struct host *h, uint64_t last, uint64_t commit, bool sends_last)
{
    static char zeros[8];
    struct raft_entry barrier = {.term = 2, .type = RAFT_BARRIER, .buf = {zeros, sizeof zeros}};
    struct raft_message m = {.type = RAFT_APPEND_ENTRIES};
    uint64_t previous = last - sends_last;

    m.append_entries = (struct raft_append_entries){.term = 2,
                                                    .prev_log_index = previous,
                                                    .prev_log_term = previous > 1 ? 2 : 1,
                                                    .leader_commit = commit,
                                                    .entries = &barrier,
                                                    .n_entries = sends_last};
    receive(h, 2, &m);
    host_forget_sent(h);
}

static struct gate_view view_of(const struct host *h)
{
    struct gate_view view;

    gate_view(h->gate, &view);
    return view;
}

static struct host *current_follower(void)
{
    struct host *h = host_new(3);

    assert_true(gate_is_behind(h->gate, 0)); /* it may have been down for a day */
    hear(h, 1, 1, false);
    host_write_all(h);
    assert_false(gate_is_behind(h->gate, 0));
    assert_true(view_of(h).ready && view_of(h).voter);
    return h;
}

static void test_a_follower_whose_disk_hangs_is_stalled(void **state)
{
    struct host *h = current_follower();

    (void)state;
    hear(h, 2, 2, true);
    for (int i = 0; i < 20; i++) {
        assert_false(view_of(h).stalled || gate_is_behind(h->gate, 0));
        h->now_ms += 100;
        hear(h, 2, 2, false);
    }
    assert_true(view_of(h).stalled && !view_of(h).ready && gate_is_behind(h->gate, 0));
    host_write_all(h);
    hear(h, 2, 2, false);
    assert_true(view_of(h).ready && !gate_is_behind(h->gate, 0));
    host_free(h);
}

static void test_a_follower_that_progresses_too_slowly_is_behind(void **state)
{
    struct host *h = current_follower();

    (void)state;
    for (uint64_t i = 1; i <= 40; i++) {
        h->now_ms += 100;
        hear(h, 1 + i, 1000 + i, true);
        host_write_all(h);
        assert_false(view_of(h).stalled);
        assert_int_equal(gate_is_behind(h->gate, 0), i >= 30);
    }
    host_free(h);
}

/* A follower with 400 unapplied entries wins an election, and applies some of them every 1.5 s.
 * Returns when it began a transfer, or NEVER. */
static unsigned ms_until_a_slow_winner_transfers(bool another_keeps_up)
{
    enum { BACKLOG = 400, BURST_EVERY_MS = 1500, LOOK_EVERY_MS = 100, RUN_MS = 12000 };
    struct host *h = current_follower();
    const struct driver *d = h->replica->driver;
    struct advertisement a = {
        FEATURE_LEVEL_MAX, slice_of("v"), {.known = true}, slice_of(""), {.sent_us = 1}};
    struct fault fault;
    unsigned at;
    bool again;

    h->is_full = true;
    for (uint64_t last = 2; last <= 1 + BACKLOG; last++) {
        hear(h, last, last, true);
        host_write_all(h);
    }
    win_election(h);
    a.health.keeps_up = another_keeps_up;
    for (at = 0; at < RUN_MS; at += LOOK_EVERY_MS, h->now_ms += LOOK_EVERY_MS) {
        h->is_full = at % BURST_EVERY_MS != 0;
        assert_int_equal(replica_pump(h->replica, &again, &fault), 0);
        h->is_full = true;
        acknowledge(h, 3, driver_last_index(d));
        advertise(h, 3, &a);
        assert_int_equal(replica_room(h->replica, false, &fault), 0);
        host_forget_sent(h);
        assert_true(driver_is_leader(d) && !view_of(h).stalled && h->applied < BACKLOG);
        if (driver_transferring(d)) {
            break;
        }
    }
    assert_int_equal(h->replica->counters.slow_handovers, at < RUN_MS);
    host_free(h);
    return at < RUN_MS ? at : NEVER;
}

static void test_a_leader_that_applies_too_slowly_hands_over_if_another_keeps_up(void **state)
{
    (void)state;
    assert_in_range(ms_until_a_slow_winner_transfers(true), 900, 1100);
    assert_int_equal(ms_until_a_slow_winner_transfers(false), NEVER);
}

/* The election ends within the node's patience, so it gets no time to catch up. Its first commit
 * comes later, and the node looks at its standing before it has had a turn to apply that commit. */
static void test_a_new_leader_is_not_blamed_for_its_first_commit(void **state)
{
    struct host *h = current_follower();
    const struct driver *d = h->replica->driver;
    struct advertisement a = {FEATURE_LEVEL_MAX,
                              slice_of("v"),
                              {.known = true, .keeps_up = true},
                              slice_of(""),
                              {.sent_us = 1}};
    struct raft_message stored = {.type = RAFT_APPEND_ENTRIES_RESULT};
    struct fault fault;

    (void)state;
    hear(h, 2, 1, true);
    host_write_all(h);
    h->now_ms += 900;
    win_election(h);
    advertise(h, 3, &a);
    h->now_ms += 150;
    host_pump(h);
    host_write_all(h);
    stored.append_entries_result.term = driver_term(d);
    stored.append_entries_result.last_log_index = driver_last_index(d);
    deliver(h, 3, &stored);
    assert_true(gate_is_behind(h->gate, 0) && driver_applicable(d) > h->applied);

    assert_int_equal(replica_room(h->replica, false, &fault), 0);
    assert_false(driver_transferring(d));
    host_free(h);
}

/* After a restart of all nodes, the leader's commit index starts from its checkpoint. */
static void test_a_new_leaders_commit_index_is_not_believed(void **state)
{
    struct host *h = host_new(3);

    (void)state;
    hear(h, 2, 1, true);
    host_write_all(h);
    assert_true(gate_is_behind(h->gate, 0));
    hear(h, 2, 2, false);
    assert_false(gate_is_behind(h->gate, 0));
    host_free(h);
}

static void test_a_loop_that_hangs_is_behind_unless_it_is_the_only_voter(void **state)
{
    struct host *follower = current_follower(), *alone = host_new(1);

    (void)state;
    host_pump(alone);
    host_write_all(alone);
    follower->now_ms += 3000;
    alone->now_ms += 3000;
    assert_true(gate_is_behind(follower->gate, 0));
    assert_false(gate_is_behind(alone->gate, 0));
    host_free(follower);
    host_free(alone);
}

static void test_a_thawed_node_does_not_believe_the_heartbeats_that_waited(void **state)
{
    struct host *h = current_follower();

    (void)state;
    h->now_ms += 60000;
    hear(h, 1, 1, false);
    assert_true(gate_is_behind(h->gate, 0));
    h->now_ms += 500;
    host_pump(h);
    assert_true(gate_is_behind(h->gate, 0));
    hear(h, 1, 1, false);
    assert_false(gate_is_behind(h->gate, 0));
    host_free(h);
}

static void expect(struct ticket *t, enum ticket_result result)
{
    assert_true(ticket_is_done(t));
    assert_int_equal(t->result, result);
    ticket_release(t);
}

static void test_an_election_is_waited_out_but_no_longer(void **state)
{
    struct host *h = current_follower();
    struct ticket *forwarded = host_hand_in(h, TICKET_COMMANDS, 1, "a"), *bet;

    (void)state;
    host_pump(h);
    h->now_ms += 2900;
    host_pump(h);
    bet = host_hand_in(h, TICKET_COMMANDS, 1, "a");
    struct ticket *audit = host_hand_in(h, TICKET_COMMANDS, 1, "a");

    audit->urgent = true;
    host_pump(h);
    assert_false(ticket_is_done(bet));
    h->now_ms += 100;
    host_pump(h);
    expect(bet, RESULT_UNAVAILABLE);
    assert_false(ticket_is_done(audit));
    ticket_release(audit);
    assert_int_equal(ticket_give_up(forwarded), RESULT_UNKNOWN); /* the old leader may have it */
    ticket_release(forwarded);
    host_free(h);
}

static struct ticket *hand_in(struct host *h, uint32_t principal, unsigned n, unsigned timeout_ms)
{
    struct ticket *t = ticket_new(TICKET_COMMANDS);

    for (t->principal = principal; t->n_commands < n; t->n_commands++) {
        frame_append(&t->in, "a", 1);
    }
    assert_int_equal(gate_hand_in(h->gate, t, timeout_ms), RESULT_OK);
    return t;
}

/* The position in the ledger of a ticket's command. */
static uint64_t position(const struct ticket *t, size_t command)
{
    return load_le64(t->out.base + command * 12 + 4);
}

static void test_principals_take_turns_in_each_entry(void **state)
{
    struct host *h = host_new(1);
    struct ticket *first, *second, *other, *bet;

    (void)state;
    host_pump(h);
    host_write_all(h);
    first = hand_in(h, 1, 200, HOST_TIMEOUT_MS);
    second = hand_in(h, 1, 200, HOST_TIMEOUT_MS);
    other = hand_in(h, 2, 40, HOST_TIMEOUT_MS);
    bet = hand_in(h, 3, 1, HOST_TIMEOUT_MS);
    host_pump(h);
    host_write_all(h);
    assert_int_equal(h->count, 441);
    assert_in_range(position(bet, 0), 1, 3);
    assert_in_range(position(other, 39), 41, 100);
    assert_true(position(first, 199) < position(second, 0));
    for (size_t i = 1; i < 200; i++) {
        assert_true(position(first, i - 1) < position(first, i));
    }
    expect(first, RESULT_OK);
    expect(second, RESULT_OK);
    expect(other, RESULT_OK);
    expect(bet, RESULT_OK);
    host_free(h);
}

/* How many entries a batch of 1,024 commands takes. */
static uint64_t entries_of_batch(struct host *h)
{
    uint64_t before = h->applied;
    struct ticket *batch = hand_in(h, 1, 1024, HOST_TIMEOUT_MS);

    host_pump(h);
    host_write_all(h);
    expect(batch, RESULT_OK);
    return h->applied - before;
}

static void test_entries_are_small_only_while_principals_share_the_log(void **state)
{
    struct host *h = host_new(1);

    (void)state;
    h->replica->options.group_bytes = 6000;
    host_pump(h);
    host_write_all(h);
    assert_int_equal(entries_of_batch(h), 1);
    ticket_release(hand_in(h, 2, 1, HOST_TIMEOUT_MS));
    host_pump(h);
    host_write_all(h);
    assert_int_equal(entries_of_batch(h), 4);
    h->now_ms += 1000;
    assert_int_equal(entries_of_batch(h), 1);
    host_free(h);
}

static void test_a_forwarded_ticket_keeps_its_principal(void **state)
{
    struct host *follower = current_follower(), *leader = leader_of_three();
    struct ticket *a = hand_in(follower, 77, 1, HOST_TIMEOUT_MS);
    struct ticket *b = hand_in(follower, 88, 1, HOST_TIMEOUT_MS);
    const struct work_list *waiting = &leader->replica->places[WORK_WAITING];

    (void)state;
    host_pump(follower);
    struct slice frame = slice_of_bytes(&follower->sent[follower->n_sent - 1].bytes);

    assert_int_equal(replica_take_forward(leader->replica, 2, frame), 0);
    assert_int_equal(waiting->first->principal, 77);
    assert_int_equal(waiting->last->principal, 88);
    frame.len -= 2 * sizeof(uint32_t); /* as an earlier release sends it */
    assert_int_equal(replica_take_forward(leader->replica, 2, frame), 0);
    assert_int_equal(waiting->n, 4);
    assert_int_equal(waiting->last->principal, 0);
    ticket_release(a);
    ticket_release(b);
    host_free(follower);
    host_free(leader);
}

static void test_a_bet_whose_time_is_up_is_not_logged(void **state)
{
    struct host *h = host_new(1);
    struct ticket *late;

    (void)state;
    host_pump(h);
    host_write_all(h);
    late = hand_in(h, 1, 1, 20);
    h->now_ms += 20; /* before the next sweep */
    host_pump(h);
    host_write_all(h);
    expect(late, RESULT_UNAVAILABLE);
    assert_int_equal(h->count, 0);
    host_free(h);
}

static void test_queries_are_answered_in_slices(void **state)
{
    struct host *h = current_follower();
    struct ticket *reads[6];
    struct fault fault;
    bool again;

    (void)state;
    h->query_us = 3000;
    for (size_t i = 0; i < 6; i++) {
        reads[i] = host_hand_in(h, TICKET_STALE_QUERY, 0, "count");
    }
    assert_int_equal(replica_pump(h->replica, &again, &fault), 0);
    assert_true(again && ticket_is_done(reads[1]) && !ticket_is_done(reads[2]));
    host_pump(h);
    for (size_t i = 0; i < 6; i++) {
        expect(reads[i], RESULT_OK);
    }
    host_free(h);
}

static void test_a_round_trip_excludes_the_time_that_the_peer_held_the_probe(void **state)
{
    struct host *h = current_follower();
    struct advertisement a = {
        FEATURE_LEVEL_MAX, slice_of("v"), {.known = true}, .api_url = slice_of("")};
    struct cluster_status status;

    (void)state;
    a.probe = (struct link_probe){5, replica_probe(h->replica, NULL).sent_us, 700000};
    h->now_ms += 730;
    advertise(h, 2, &a);
    replica_status(h->replica, &status);
    assert_int_equal(status.members[1].round_trip_us, 30000);
    assert_int_equal(status.members[2].round_trip_us, 0);
    h->now_ms += 40;
    a.probe = replica_probe(h->replica, replica_word(h->replica, 2));
    assert_int_equal(a.probe.echo_us, 5);
    assert_int_equal(a.probe.held_us, 40000);
    host_free(h);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_a_leader_hands_over_only_when_that_helps),
        cmocka_unit_test(test_one_slow_sync_is_forgiven),
        cmocka_unit_test(test_a_frozen_leader_does_not_blame_its_disk),
        cmocka_unit_test(test_a_node_pauses_between_handovers),
        cmocka_unit_test(test_a_transfer_to_anybody_avoids_a_follower_whose_disk_hangs),
        cmocka_unit_test(test_a_leader_that_cannot_apply_hands_over_if_another_can),
        cmocka_unit_test(test_a_follower_whose_disk_hangs_is_stalled),
        cmocka_unit_test(test_a_follower_that_progresses_too_slowly_is_behind),
        cmocka_unit_test(test_a_leader_that_applies_too_slowly_hands_over_if_another_keeps_up),
        cmocka_unit_test(test_a_new_leader_is_not_blamed_for_its_first_commit),
        cmocka_unit_test(test_a_new_leaders_commit_index_is_not_believed),
        cmocka_unit_test(test_a_loop_that_hangs_is_behind_unless_it_is_the_only_voter),
        cmocka_unit_test(test_a_thawed_node_does_not_believe_the_heartbeats_that_waited),
        cmocka_unit_test(test_an_election_is_waited_out_but_no_longer),
        cmocka_unit_test(test_principals_take_turns_in_each_entry),
        cmocka_unit_test(test_entries_are_small_only_while_principals_share_the_log),
        cmocka_unit_test(test_a_forwarded_ticket_keeps_its_principal),
        cmocka_unit_test(test_a_bet_whose_time_is_up_is_not_logged),
        cmocka_unit_test(test_queries_are_answered_in_slices),
        cmocka_unit_test(test_a_round_trip_excludes_the_time_that_the_peer_held_the_probe),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
