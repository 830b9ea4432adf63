/* Scripts of linearizable reads, one for each condition, and of a follower that is behind. Node 1
 * is a whole replica on the rig; nodes 2 and 3 are voters, and node 4 is a standby. */
#include <stdlib.h>

#include "consensus/raft/message.h"
#include "consensus/replica/advertisement.h"
#include "consensus/replica/forward.h"
#include "consensus/replica/replica.h"
#include "tests/sim/guards.h"
#include "tests/sim/rig.h"

enum { MEMBERS = 4, READS_MAX = 2, TIMEOUT_MS = 10000 };

struct scene {
    struct rig rig; /* first: the transport gets its address */
    struct transport raft;
    struct gate *gate;
    struct replica *replica;
    uint64_t applied;
    uint64_t probe;   /* the number of the last probe sent */
    unsigned echoes;  /* sent */
    uint64_t request; /* the number of the last request forwarded */
    struct ticket *reads[READS_MAX];
    unsigned n_reads;
    const char *wrong; /* the first finding */
};

static void must(int rv)
{
    if (rv != 0) {
        abort();
    }
}

/* ---- a state machine whose answer is its applied index ---- */

static uint64_t applied_index(void *impl)
{
    return ((struct scene *)impl)->applied;
}

static int end_entry(void *impl, uint64_t index, uint64_t term, struct fault *fault)
{
    (void)term;
    (void)fault;
    ((struct scene *)impl)->applied = index;
    return 0;
}

static bool ready(void *impl)
{
    (void)impl;
    return true;
}

static int query(void *impl, uint64_t time_ms, struct slice question, struct bytes *answer,
                 bool *broken, struct fault *fault)
{
    (void)time_ms;
    (void)question;
    (void)fault;
    *broken = false;
    bytes_append_u64(answer, applied_index(impl));
    return 0;
}

static uint64_t now_ms(void *impl)
{
    return ((struct scene *)impl)->rig.now_ms;
}

static uint64_t now_us(void *impl)
{
    return now_ms(impl) * 1000;
}

static void wake(void *context)
{
    (void)context;
}

static bool send_frame(void *impl, uint64_t peer, enum frame_kind kind, struct slice frame)
{
    struct scene *s = impl;
    struct cursor c = cursor_of(frame.base, frame.len);
    uint8_t subtype = kind == FRAME_ROOM ? cursor_u8(&c) : 0;

    if (subtype == ROOM_READ_PROBE) {
        cursor_u64(&c);
        s->probe = cursor_u64(&c);
    }
    if (kind == FRAME_FORWARD) {
        uint32_t count;

        must(forward_begin(frame, &c, &count, &s->rig.fault));
        s->request = cursor_u64(&c);
        return true;
    }
    s->echoes += subtype == ROOM_READ_ECHO;
    return s->raft.send(impl, peer, kind, frame);
}

/* ---- steps ---- */

static void pump(struct scene *s)
{
    for (bool again = true; again;) {
        must(replica_pump(s->replica, &again, &s->rig.fault));
    }
}

static void receive(struct scene *s, uint64_t peer, struct bytes *frame)
{
    must(replica_frame(s->replica, peer, FRAME_ROOM,
                       (struct slice){(const char *)frame->base, frame->len}, &s->rig.fault));
    bytes_release(frame);
    pump(s);
}

static void advertise(struct scene *s, uint64_t peer, uint8_t level)
{
    struct bytes frame = {0};

    advertisement_encode(
        &(struct advertisement){.max_level = level, .version = slice_of(FLORIN_RELEASE)}, &frame);
    receive(s, peer, &frame);
}

static void receive_read_frame(struct scene *s, uint64_t peer, uint8_t subtype, uint64_t term,
                               uint64_t number)
{
    struct bytes frame = {0};

    bytes_append_u8(&frame, subtype);
    bytes_append_u64(&frame, term);
    bytes_append_u64(&frame, number);
    receive(s, peer, &frame);
}

static void echo(struct scene *s, uint64_t peer, uint64_t number)
{
    receive_read_frame(s, peer, ROOM_READ_ECHO, driver_term(s->rig.driver), number);
}

static uint64_t last_index(const struct scene *s)
{
    return driver_last_index(s->rig.driver);
}

/* Node 1 and this peer store the whole log. */
static void commit_with(struct scene *s, uint64_t peer)
{
    rig_write_all(&s->rig);
    rig_answer(&s->rig, peer, 0, last_index(s));
    pump(s);
}

static void propose(struct scene *s)
{
    uint64_t index;

    must(driver_propose(s->rig.driver, s->rig.now_ms, LOG_BARRIER, slice_of("12345678"), &index,
                        &s->rig.fault));
}

static struct ticket *begin_read(struct scene *s)
{
    struct ticket *t = s->reads[s->n_reads++] = ticket_new(TICKET_QUERY);

    s->rig.now_ms++;
    must((int)gate_hand_in(s->gate, t, TIMEOUT_MS));
    pump(s);
    return t;
}

static void expect(struct scene *s, bool holds, const char *otherwise)
{
    s->wrong = s->wrong == NULL && !holds ? otherwise : s->wrong;
}

static void expect_answer(struct scene *s, struct ticket *t)
{
    struct cursor c = cursor_of(t->out.base, t->out.len);

    expect(s, ticket_is_done(t) && t->result == RESULT_OK, "a confirmed read is not answered");
    expect(s, cursor_u64(&c) == last_index(s), "a read misses a committed entry");
}

/* A follower that knows its peers' levels, and has started `later_ms` after the rig's clock. */
static void open_scene_at(struct scene *s, enum mutant mutant, uint64_t later_ms)
{
    *s = (struct scene){0};
    rig_init(&s->rig, 1, MEMBERS, mutant);
    s->rig.now_ms += later_ms;
    s->gate = gate_new(&(struct gate_options){
        .max_tickets = READS_MAX, .max_bytes = 1024, .wake = wake, .now_ms = now_ms, .context = s});
    struct replica_options options = {.driver = rig_prepare(&s->rig),
                                      .fsm = {.impl = s,
                                              .applied_index = applied_index,
                                              .end_entry = end_entry,
                                              .ready = ready,
                                              .query = query,
                                              .sequence = applied_index,
                                              .clock_ms = now_ms,
                                              .directory_version = applied_index},
                                      .clock = {s, now_ms, now_us, now_ms},
                                      .gate = s->gate};

    s->raft = options.driver.transport;
    options.driver.transport.send = send_frame;
    must(replica_open(&s->replica, &options, s->rig.log, &s->rig.fault));
    s->rig.driver = (struct driver *)(uintptr_t)replica_driver(s->replica);
    for (uint64_t peer = 2; peer <= MEMBERS; peer++) {
        advertise(s, peer, FEATURE_LEVEL_MAX);
    }
}

static void open_scene(struct scene *s, enum mutant mutant)
{
    open_scene_at(s, mutant, 0);
}

/* A leader that has committed an entry of its term. */
static void open_leader(struct scene *s, enum mutant mutant)
{
    open_scene(s, mutant);
    rig_elect(&s->rig);
    propose(s);
    commit_with(s, 2);
}

static const char *close_scene(struct scene *s)
{
    replica_close(s->replica);
    s->rig.driver = NULL;
    while (s->n_reads > 0) {
        ticket_release(s->reads[--s->n_reads]);
    }
    gate_free(s->gate);
    rig_release(&s->rig);
    return s->wrong;
}

/* ---- scripts ---- */

static const char *reads_need_a_majority_and_no_entry(enum mutant mutant)
{
    struct scene s;

    open_leader(&s, mutant);
    uint64_t before = last_index(&s);
    struct ticket *t = begin_read(&s);

    expect(&s, !ticket_is_done(t), "a leader answers a read alone");
    echo(&s, 3, s.probe);
    expect_answer(&s, t);
    expect(&s, last_index(&s) == before, "a read writes an entry");
    return close_scene(&s);
}

/* Another node may have been elected, and have committed, while the first echo was on its way. */
static const char *reads_need_a_later_probe(enum mutant mutant)
{
    struct scene s;

    open_leader(&s, mutant);
    struct ticket *first = begin_read(&s);
    uint64_t earlier = s.probe;
    struct ticket *second = begin_read(&s);

    echo(&s, 2, earlier);
    expect_answer(&s, first);
    expect(&s, !ticket_is_done(second), "a probe confirms a read that came after it");
    echo(&s, 2, s.probe);
    expect_answer(&s, second);
    return close_scene(&s);
}

/* After a restart, the numbers begin again. */
static const char *echoes_of_earlier_terms_do_not_count(enum mutant mutant)
{
    struct scene s;

    open_leader(&s, mutant);
    struct ticket *t = begin_read(&s);

    receive_read_frame(&s, 2, ROOM_READ_ECHO, driver_term(s.rig.driver) - 1, s.probe);
    expect(&s, !ticket_is_done(t), "an echo of an earlier term confirms a read");
    return close_scene(&s);
}

static const char *only_voters_confirm_reads(enum mutant mutant)
{
    struct scene s;

    open_leader(&s, mutant);
    struct ticket *t = begin_read(&s);

    echo(&s, 4, s.probe);
    expect(&s, !ticket_is_done(t), "a standby confirms a read");
    return close_scene(&s);
}

static const char *a_demoted_voter_confirms_no_read(enum mutant mutant)
{
    static const struct configuration_member members[] = {{1, "127.0.0.1:1", MEMBER_VOTER},
                                                          {2, "127.0.0.1:2", MEMBER_VOTER},
                                                          {3, "127.0.0.1:3", MEMBER_STANDBY},
                                                          {4, "127.0.0.1:4", MEMBER_STANDBY}};
    struct scene s;
    uint64_t index;

    open_leader(&s, mutant);
    struct ticket *t = begin_read(&s);

    must(
        driver_propose_members(s.rig.driver, s.rig.now_ms, members, MEMBERS, &index, &s.rig.fault));
    echo(&s, 3, s.probe);
    expect(&s, index != 0 && !ticket_is_done(t), "a demoted voter confirms a read");
    return close_scene(&s);
}

/* The followers commit an entry without the leader's disk, and may have shown it. */
static const char *reads_wait_for_the_commit_index(enum mutant mutant)
{
    struct scene s;

    open_leader(&s, mutant);
    propose(&s);
    rig_answer(&s.rig, 2, 0, last_index(&s));
    rig_answer(&s.rig, 3, 0, last_index(&s));
    struct ticket *t = begin_read(&s);

    echo(&s, 2, s.probe);
    expect(&s, !ticket_is_done(t), "a read is answered before the commit index is applied");
    rig_write_all(&s.rig);
    pump(&s);
    expect_answer(&s, t);
    return close_scene(&s);
}

/* The leader before has committed and acknowledged entry 2, which this node does not know. */
static const char *reads_wait_for_an_entry_of_the_term(enum mutant mutant)
{
    struct raft_entry entry = {.term = 1, .type = RAFT_BARRIER, .buf = {(char[8]){0}, 8}};
    struct scene s;

    open_scene(&s, mutant);
    must(rig_receive(&s.rig, 2,
                     &(struct raft_message){.type = RAFT_APPEND_ENTRIES,
                                            .append_entries = {.term = 1,
                                                               .prev_log_index = 1,
                                                               .prev_log_term = 1,
                                                               .leader_commit = 1,
                                                               .entries = &entry,
                                                               .n_entries = 1}}));
    rig_write_all(&s.rig);
    rig_elect(&s.rig);
    struct ticket *t = begin_read(&s);

    echo(&s, 3, s.probe);
    expect(&s, !ticket_is_done(t), "a new leader answers before it knows what is committed");
    commit_with(&s, 3);
    expect_answer(&s, t);
    return close_scene(&s);
}

static const char *a_deposed_leader_gets_no_echo(enum mutant mutant)
{
    struct scene s;

    open_scene(&s, mutant);
    must(rig_append(&s.rig, 3, 5, 1, 1, 0, 5, 1));
    receive_read_frame(&s, 2, ROOM_READ_PROBE, 4, 1);
    expect(&s, s.echoes == 0, "a leader of an earlier term gets an echo");
    receive_read_frame(&s, 3, ROOM_READ_PROBE, 5, 1);
    expect(&s, s.echoes == 1, "the leader gets no echo");
    return close_scene(&s);
}

/* A leader that has committed no entry of its term cannot probe. */
static const char *reads_need_a_later_barrier(enum mutant mutant)
{
    struct scene s;

    open_scene(&s, mutant);
    rig_elect(&s.rig);
    struct ticket *first = begin_read(&s);
    struct ticket *second = begin_read(&s);

    commit_with(&s, 2);
    expect(&s, ticket_is_done(first) && !ticket_is_done(second),
           "a read shares an earlier barrier");
    echo(&s, 2, s.probe);
    expect_answer(&s, second);
    return close_scene(&s);
}

static const char *a_lost_probe_is_replaced(enum mutant mutant)
{
    struct scene s;

    open_leader(&s, mutant);
    struct ticket *t = begin_read(&s);
    uint64_t lost = s.probe;

    s.rig.now_ms += 100;
    pump(&s);
    expect(&s, s.probe == lost + 1, "no probe follows one that was lost");
    echo(&s, 2, s.probe);
    expect_answer(&s, t);
    return close_scene(&s);
}

static const char *a_read_tells_followers_the_commit(enum mutant mutant)
{
    struct raft_message m;
    struct scene s;

    open_leader(&s, mutant);
    rig_forget_sent(&s.rig);
    begin_read(&s);
    expect(&s,
           rig_last(&s.rig, RAFT_APPEND_ENTRIES, &m) && m.server_id == 2 &&
               m.append_entries.leader_commit == last_index(&s),
           "a follower must wait for a heartbeat to catch up with a read");
    begin_read(&s);
    expect(&s, s.rig.n_sent == 1, "one commit index is announced twice");
    return close_scene(&s);
}

/* A heartbeat of node 2, which leads, after its probe if `round_trip_ms` is not 0. */
static void hear_leader(struct scene *s, uint64_t round_trip_ms)
{
    struct bytes frame = {0};

    if (round_trip_ms != 0) {
        const struct link_probe probe = {1, now_us(s) - round_trip_ms * 1000, 0};

        advertisement_encode(
            &(struct advertisement){
                FEATURE_LEVEL_MAX, slice_of(FLORIN_RELEASE), {.known = true}, .probe = probe},
            &frame);
        receive(s, 2, &frame);
    }
    must(rig_append(&s->rig, 2, 1, 1, 1, 0, 0, 1));
    rig_write_all(&s->rig);
    pump(s);
}

/* The leader's frames begin to take 8 s, so nothing comes for that long. */
static const char *late_news_is_old_news(enum mutant mutant)
{
    struct scene s;

    open_scene(&s, mutant);
    hear_leader(&s, 1);
    expect(&s, !gate_is_behind(s.gate, 0), "a follower that hears its leader at once is behind");
    for (unsigned second = 0; second < 8; second++) {
        s.rig.now_ms += 1000;
        pump(&s);
    }
    hear_leader(&s, 0);
    expect(&s, gate_is_behind(s.gate, 0), "a heartbeat that has waited counts as news");
    s.rig.now_ms += 500;
    hear_leader(&s, 8000);
    expect(&s, gate_is_behind(s.gate, 0), "a follower that hears its leader 8 s late is current");
    s.rig.now_ms += 1000;
    hear_leader(&s, 1);
    expect(&s, !gate_is_behind(s.gate, 0), "a follower stays behind after its link has recovered");
    return close_scene(&s);
}

static void answer_forwarded(struct scene *s, uint64_t request)
{
    struct bytes frame = {0};

    forward_result_append(&frame,
                          &(struct forward_result){request, FORWARD_OK, slice_of(FLORIN_RELEASE)});
    must(replica_frame(s->replica, 2, FRAME_FORWARD_RESULT,
                       (struct slice){(const char *)frame.base, frame.len}, &s->rig.fault));
    bytes_release(&frame);
    pump(s);
}

/* The leader answers, over the new connection, what this node had forwarded before its restart. */
static const char *answers_from_before_a_restart_do_not_count(enum mutant mutant)
{
    struct scene s;

    open_scene(&s, mutant);
    hear_leader(&s, 1);
    begin_read(&s);
    const uint64_t earlier = s.request;

    close_scene(&s);
    open_scene_at(&s, mutant, 1000);
    hear_leader(&s, 1);
    struct ticket *t = begin_read(&s);

    expect(&s, earlier != 0 && s.request != 0, "a follower does not forward its read");
    answer_forwarded(&s, earlier);
    expect(&s, !ticket_is_done(t), "a read gets the answer to a read from before the restart");
    answer_forwarded(&s, s.request);
    expect(&s, ticket_is_done(t), "a forwarded read is not answered");
    return close_scene(&s);
}

const struct guard guards_read[] = {
    {"reads_need_a_majority_and_no_entry", reads_need_a_majority_and_no_entry},
    {"reads_need_a_later_probe", reads_need_a_later_probe},
    {"echoes_of_earlier_terms_do_not_count", echoes_of_earlier_terms_do_not_count},
    {"only_voters_confirm_reads", only_voters_confirm_reads},
    {"a_demoted_voter_confirms_no_read", a_demoted_voter_confirms_no_read},
    {"reads_wait_for_the_commit_index", reads_wait_for_the_commit_index},
    {"reads_wait_for_an_entry_of_the_term", reads_wait_for_an_entry_of_the_term},
    {"a_deposed_leader_gets_no_echo", a_deposed_leader_gets_no_echo},
    {"reads_need_a_later_barrier", reads_need_a_later_barrier},
    {"a_lost_probe_is_replaced", a_lost_probe_is_replaced},
    {"a_read_tells_followers_the_commit", a_read_tells_followers_the_commit},
    {"late_news_is_old_news", late_news_is_old_news},
    {"answers_from_before_a_restart_do_not_count", answers_from_before_a_restart_do_not_count},
};
const size_t n_guards_read = sizeof guards_read / sizeof guards_read[0];
