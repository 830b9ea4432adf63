/* Scripts of handovers, elections, distant followers and reconnects. Node 1 is on the rig; nodes 2
 * and 3 are voters, and node 4 is a standby. The election timeout is 1 s. */
#include <stdlib.h>

#include "consensus/peer/peer_private.h"
#include "consensus/raft/driver_private.h"
#include "consensus/raft/message.h"
#include "tests/sim/guards.h"
#include "tests/sim/rig.h"

enum { INFLIGHT = 32, INFLIGHT_BYTES = 4096, LARGE_BYTES = 1024 };

struct scene {
    struct rig rig;
    unsigned troubles[5]; /* that each peer reports */
    const char *wrong;    /* the first finding */
};

static void expect(struct scene *s, bool holds, const char *otherwise)
{
    s->wrong = s->wrong == NULL && !holds ? otherwise : s->wrong;
}

static void must(int rv)
{
    if (rv != 0) {
        abort();
    }
}

static unsigned reported(void *impl, uint64_t peer)
{
    return ((struct scene *)impl)->troubles[peer];
}

static void open_prepared(struct scene *s)
{
    struct driver_options options = rig_prepare(&s->rig);

    options.inflight_bytes = INFLIGHT_BYTES;
    options.reports = (struct peer_reports){s, reported};
    must(driver_open(&s->rig.driver, &options, s->rig.log, s->rig.now_ms, &s->rig.fault));
}

static void open_follower(struct scene *s, enum mutant mutant)
{
    *s = (struct scene){0};
    rig_init(&s->rig, 1, 4, mutant);
    open_prepared(s);
}

static const char *close_scene(struct scene *s)
{
    rig_release(&s->rig);
    return s->wrong;
}

static uint64_t last_index(const struct scene *s)
{
    return driver_last_index(s->rig.driver);
}

/* Only the messages of the last entry are kept. */
static void propose(struct scene *s, unsigned n, size_t bytes)
{
    static const char payload[LARGE_BYTES];
    uint64_t index;

    while (n-- > 0) {
        rig_forget_sent(&s->rig);
        must(driver_propose(s->rig.driver, s->rig.now_ms, LOG_COMMAND,
                            (struct slice){payload, bytes}, &index, &s->rig.fault));
    }
}

/* Every member has entry 2, which is of this leader's term. */
static void open_leader(struct scene *s, enum mutant mutant)
{
    open_follower(s, mutant);
    rig_elect(&s->rig);
    propose(s, 1, 8);
    rig_write_all(&s->rig);
    for (uint64_t peer = 2; peer <= 4; peer++) {
        rig_answer(&s->rig, peer, 0, last_index(s));
    }
}

/* Node 2 leads term 1, and tells this node to take over. */
static void open_successor(struct scene *s, enum mutant mutant)
{
    const struct raft_message go = {
        .type = RAFT_TIMEOUT_NOW,
        .timeout_now = {.term = 1, .last_log_index = 1, .last_log_term = 1}};

    open_follower(s, mutant);
    must(rig_append(&s->rig, 2, 1, 1, 1, 0, 0, 1));
    rig_write_all(&s->rig);
    must(rig_receive(&s->rig, 2, &go));
    expect(s, driver_term(s->rig.driver) == 2, "TimeoutNow starts no election");
}

/* ---- successors ---- */

static const char *successors_answer_and_keep_up(enum mutant mutant)
{
    struct scene s;

    open_leader(&s, mutant);
    s.troubles[2] = TROUBLE_NO_ROOM;
    expect(&s, driver_successor(s.rig.driver, 0) == 3, "a voter without room is preferred");
    s.troubles[3] = TROUBLE_NOT_APPLYING;
    expect(&s, driver_successor(s.rig.driver, 0) == 2, "a stalled voter is preferred");
    expect(&s, driver_successor(s.rig.driver, TROUBLE_NO_ROOM | TROUBLE_NOT_APPLYING) == 0,
           "an excluded voter or a standby is chosen");
    must(rig_pass(&s.rig, 600));
    rig_answer(&s.rig, 3, 0, last_index(&s));
    expect(&s, driver_successor(s.rig.driver, 0) == 3, "a silent voter is preferred");
    return close_scene(&s);
}

static const char *transfers_wait_for_the_whole_log(enum mutant mutant)
{
    struct scene s;
    struct raft_message m;
    bool accepted;

    open_leader(&s, mutant);
    propose(&s, 2, 8);
    must(driver_transfer(s.rig.driver, s.rig.now_ms, 2, &accepted, &s.rig.fault));
    rig_answer(&s.rig, 2, 0, last_index(&s) - 1);
    expect(&s, !rig_last(&s.rig, RAFT_TIMEOUT_NOW, &m),
           "the target gets a TimeoutNow that it ignores");
    rig_answer(&s.rig, 2, 0, last_index(&s));
    expect(&s, rig_last(&s.rig, RAFT_TIMEOUT_NOW, &m), "a target with the whole log is not told");
    return close_scene(&s);
}

/* For an election timeout only `peer` answers. Returns the target of the transfer after that. */
static uint64_t target_after_timeout(struct scene *s, uint64_t peer)
{
    for (unsigned i = 0; i < 11; i++) {
        rig_forget_sent(&s->rig);
        rig_answer(&s->rig, peer, 0, last_index(s));
        must(rig_pass(&s->rig, 100));
    }
    return driver_transferee(s->rig.driver);
}

static const char *a_transfer_to_anybody_tries_a_second_voter(enum mutant mutant)
{
    struct scene s;
    bool accepted;

    open_leader(&s, mutant);
    must(driver_transfer(s.rig.driver, s.rig.now_ms, 0, &accepted, &s.rig.fault));
    expect(&s, driver_transferee(s.rig.driver) == 2, "the first of equal voters is not chosen");
    expect(&s, target_after_timeout(&s, 3) == 3, "a transfer ends although a voter is healthy");
    expect(&s, target_after_timeout(&s, 2) == 0, "commands wait for a third try");
    must(driver_transfer(s.rig.driver, s.rig.now_ms, 2, &accepted, &s.rig.fault));
    expect(&s, accepted && target_after_timeout(&s, 3) == 0, "a named target is replaced");
    return close_scene(&s);
}

/* The leader's disk hangs. Node 2 stores everything, and node 3 catches up on older entries. */
static bool hands_over_beside(struct scene *s, bool advances)
{
    uint64_t trailing = last_index(s);

    propose(s, 100, 8);
    rig_write_all(&s->rig);
    propose(s, 1, 8);
    for (unsigned i = 0; i < 60 && !driver_transferring(s->rig.driver); i++) {
        rig_forget_sent(&s->rig);
        rig_answer(&s->rig, 2, 0, last_index(s));
        rig_answer(&s->rig, 3, 0, trailing += advances);
        must(rig_pass(&s->rig, 100));
    }
    return driver_transferee(s->rig.driver) == 2;
}

static const char *a_hung_leader_counts_on_trailing_voters(enum mutant mutant)
{
    struct scene s;

    open_leader(&s, mutant);
    expect(&s, hands_over_beside(&s, true), "a hung leader stays, although two disks work");
    return close_scene(&s);
}

static const char *a_hung_leader_stays_beside_a_hung_voter(enum mutant mutant)
{
    struct scene s;

    open_leader(&s, mutant);
    expect(&s, !hands_over_beside(&s, false), "a leader hands over to a minority");
    return close_scene(&s);
}

/* ---- candidates ---- */

static const char *elections_wait_for_the_vote(enum mutant mutant)
{
    struct scene s;
    struct raft_message m;

    open_successor(&s, mutant);
    must(rig_pass(&s.rig, 2500));
    must(rig_pass(&s.rig, 900));
    rig_write_all(&s.rig);
    must(rig_pass(&s.rig, 900));
    expect(&s, rig_last(&s.rig, RAFT_REQUEST_VOTE, &m) && !m.request_vote.pre_vote,
           "a candidate gives up before anybody could answer");
    expect(&s, driver_term(s.rig.driver) == 2, "a slow disk begins one term after another");
    return close_scene(&s);
}

static const char *lost_elections_return_to_the_pre_vote(enum mutant mutant)
{
    struct scene s;
    struct raft_message m;

    open_successor(&s, mutant);
    rig_write_all(&s.rig);
    must(rig_pass(&s.rig, 2500));
    rig_write_all(&s.rig);
    expect(&s,
           rig_last(&s.rig, RAFT_REQUEST_VOTE, &m) && m.request_vote.pre_vote &&
               !m.request_vote.disrupt_leader && driver_term(s.rig.driver) == 2,
           "a successor that hears nobody deposes the next leader");
    return close_scene(&s);
}

static void grant(struct scene *s, const struct raft_request_vote *asked)
{
    const struct raft_message m = {.type = RAFT_REQUEST_VOTE_RESULT,
                                   .request_vote_result = {.term = asked->term,
                                                           .vote_granted = true,
                                                           .pre_vote = asked->pre_vote}};

    must(rig_receive(&s->rig, 2, &m));
}

/* Node 2's votes wait for its disk, and miss the short timeouts. The third timeout is lengthened.
 */
static const char *a_lengthened_election_counts_its_votes(enum mutant mutant)
{
    struct scene s;
    struct raft_message m;

    open_follower(&s, mutant);
    must(rig_pass(&s.rig, 450));
    for (unsigned election = 0; election < 3; election++) {
        must(!rig_last(&s.rig, RAFT_REQUEST_VOTE, &m));
        grant(&s, &m.request_vote); /* the pre-vote, if there is one */
        rig_write_all(&s.rig);
        must(rig_pass(&s.rig, 450));
        rig_write_all(&s.rig);
    }
    must(!rig_last(&s.rig, RAFT_REQUEST_VOTE, &m));
    grant(&s, &m.request_vote);
    expect(&s, driver_is_leader(s.rig.driver), "a vote that comes in time is ignored");
    return close_scene(&s);
}

/* Node 2 leads `term` for so long. Its heartbeats name the end of this node's log, which has only
 * entries of term 1. */
static void hear_leader(struct scene *s, uint64_t term, uint64_t commit, unsigned ms)
{
    for (unsigned passed_ms = 0; passed_ms < ms; passed_ms += 100) {
        rig_forget_sent(&s->rig);
        must(rig_append(&s->rig, 2, term, last_index(s), 1, 0, 0, commit));
        rig_write_all(&s->rig);
        must(rig_pass(&s->rig, 100));
    }
}

/* Whether this node begins a term when `peer`, whose log ends at `last`, asks for a pre-vote. */
static bool takes_over_for(struct scene *s, uint64_t peer, uint64_t last)
{
    const uint64_t term = driver_term(s->rig.driver);
    const struct raft_message m = {.type = RAFT_REQUEST_VOTE,
                                   .request_vote = {.version = 2,
                                                    .term = term + 1,
                                                    .candidate_id = peer,
                                                    .last_log_index = last,
                                                    .last_log_term = 1,
                                                    .pre_vote = true}};

    must(rig_receive(&s->rig, peer, &m));
    rig_write_all(&s->rig);
    return driver_term(s->rig.driver) > term;
}

static const char *a_stuck_leader_is_replaced_for_a_candidate(enum mutant mutant)
{
    struct scene s;
    struct raft_message m;

    open_follower(&s, mutant);
    must(rig_append(&s.rig, 2, 1, 1, 1, 29, 1, 1));
    hear_leader(&s, 1, 30, 5000);
    must(driver_checkpointed(s.rig.driver, 30, slice_of("state"), &s.rig.fault));
    rig_write_all(&s.rig);
    expect(&s, !takes_over_for(&s, 3, 30), "an idle leader is replaced");
    must(rig_append(&s.rig, 2, 1, 30, 1, 2, 1, 30));
    hear_leader(&s, 1, 30, 3000);
    expect(&s, !takes_over_for(&s, 3, 30), "a leader is replaced after a short wait");
    hear_leader(&s, 1, 31, 3000);
    expect(&s, !takes_over_for(&s, 3, 30), "a leader that commits slowly is replaced");
    hear_leader(&s, 1, 31, 2000);
    expect(&s, !takes_over_for(&s, 4, 30), "a leader is replaced for a standby");
    expect(&s, !takes_over_for(&s, 3, 1), "a leader is replaced for a voter that needs a copy");
    expect(&s, takes_over_for(&s, 3, 30), "a voter follows a leader that cannot commit");
    expect(&s, rig_last(&s.rig, RAFT_REQUEST_VOTE, &m) && m.request_vote.disrupt_leader,
           "the leader's other followers would refuse their votes");
    return close_scene(&s);
}

/* This node's entries after the first are of an earlier leader, and the idle leader lacks them. */
static const char *an_old_tail_shows_no_stuck_leader(enum mutant mutant)
{
    struct scene s;

    open_follower(&s, mutant);
    must(rig_append(&s.rig, 3, 1, 1, 1, 5, 1, 1));
    rig_write_all(&s.rig);
    for (unsigned beat = 0; beat < 50; beat++) {
        rig_forget_sent(&s.rig);
        must(rig_append(&s.rig, 2, 2, 1, 1, 0, 0, 1));
        rig_write_all(&s.rig);
        must(rig_pass(&s.rig, 100));
    }
    expect(&s, driver_stored_ahead_ms(s.rig.driver) == 0 && !takes_over_for(&s, 3, 6),
           "entries of an earlier term pass for ones that the leader cannot commit");
    return close_scene(&s);
}

/* The leader of term 2 can commit nothing until this node has an entry of that term. */
static const char *a_leader_that_waits_for_this_node_stays(enum mutant mutant)
{
    struct scene s;

    open_follower(&s, mutant);
    must(rig_append(&s.rig, 2, 2, 1, 1, 5, 1, 0));
    hear_leader(&s, 2, 0, 5000);
    expect(&s, !takes_over_for(&s, 3, 6), "a follower that is catching up takes over");
    must(rig_append(&s.rig, 2, 2, 6, 1, 1, 2, 0));
    rig_write_all(&s.rig);
    must(rig_append(&s.rig, 2, 2, 7, 2, 0, 0, 0));
    expect(&s, !takes_over_for(&s, 3, 6), "a follower takes over as soon as it has caught up");
    s.rig.now_ms += 5000; /* its main loop was away */
    must(rig_append(&s.rig, 2, 2, 7, 2, 0, 0, 0));
    expect(&s, !takes_over_for(&s, 3, 6), "one late heartbeat shows a stuck leader");
    return close_scene(&s);
}

/* ---- distant followers ---- */

/* The last entry in the kept messages to the standby; 0: they have none. */
static uint64_t sent_to_standby(struct scene *s)
{
    uint64_t last = 0;

    for (const struct rig_frame *f = s->rig.sent; f < s->rig.sent + s->rig.n_sent; f++) {
        struct raft_message m;

        must(message_decode(f->data, f->len, &m, &s->rig.fault));
        if (f->peer == 4 && m.type == RAFT_APPEND_ENTRIES && m.append_entries.n_entries > 0) {
            last = m.append_entries.prev_log_index + m.append_entries.n_entries;
        }
        message_release(&m);
    }
    return last;
}

static const char *entries_on_their_way_are_bounded_in_bytes(enum mutant mutant)
{
    struct scene s;

    open_leader(&s, mutant);
    propose(&s, 4 * INFLIGHT, 8);
    expect(&s, sent_to_standby(&s) == last_index(&s), "small entries wait for a round trip");
    rig_answer(&s.rig, 4, 0, last_index(&s));
    propose(&s, INFLIGHT + 1, LARGE_BYTES);
    expect(&s, sent_to_standby(&s) == 0, "large entries are sent without bound");
    return close_scene(&s);
}

/* The standby's disk hangs. It answers once it gets the same entries again. */
static const char *a_hung_follower_gets_few_entries(enum mutant mutant)
{
    struct scene s;

    open_leader(&s, mutant);
    const uint64_t stored = last_index(&s);

    propose(&s, 4 * INFLIGHT, 8);
    rig_write_all(&s.rig);
    for (unsigned i = 0; i < 10; i++) {
        rig_answer(&s.rig, 2, 0, last_index(&s));
        if (i >= 8) {
            rig_answer(&s.rig, 4, 0, stored);
        }
        rig_forget_sent(&s.rig);
        must(rig_pass(&s.rig, 100));
    }
    expect(&s, sent_to_standby(&s) == stored + INFLIGHT, "each heartbeat repeats the whole window");
    rig_answer(&s.rig, 4, 0, stored + 1);
    expect(&s, sent_to_standby(&s) == last_index(&s), "a follower that has recovered gets few");
    return close_scene(&s);
}

static const char *a_distant_standby_has_caught_up(enum mutant mutant)
{
    struct scene s;

    open_leader(&s, mutant);
    propose(&s, 4 * INFLIGHT, 8);
    must(rig_pass(&s.rig, 250));
    expect(&s, driver_caught_up(s.rig.driver, 4), "a lag of one round trip forbids a promotion");
    must(rig_pass(&s.rig, 350));
    expect(&s, !driver_caught_up(s.rig.driver, 4), "a standby that trails may be promoted");
    return close_scene(&s);
}

/* ---- what a new leader has inherited ---- */

static const char *old_entries_bound_no_commit(enum mutant mutant)
{
    struct scene s;
    struct commit_news news = {0};

    open_follower(&s, mutant);
    must(rig_append(&s.rig, 2, 3, 1, 1, 4, 1, 2));
    expect(&s, driver_commit_news(s.rig.driver, &news) && news.bound == UINT64_MAX,
           "a message of old entries passes for the end of the leader's log");
    must(rig_append(&s.rig, 2, 3, 5, 1, 1, 3, 2));
    expect(&s, driver_commit_news(s.rig.driver, &news) && news.bound == 6,
           "the leader's own entry gives no bound");
    must(rig_append(&s.rig, 3, 4, 6, 3, 0, 0, 6));
    expect(&s, driver_commit_news(s.rig.driver, &news) && news.bound == 6,
           "an idle leader without an entry of its term gives no bound");
    return close_scene(&s);
}

/* After a restart, the leader knows only entry 1 to be committed, and probes node 2 there. */
static const char *an_incomplete_commit_index_is_not_claimed(enum mutant mutant)
{
    struct scene s = {0};
    struct raft_message m;

    rig_init(&s.rig, 1, 4, mutant);
    rig_entries(&s.rig, (const uint64_t[]){1, 1}, 2, 0);
    rig_term(&s.rig, 1);
    open_prepared(&s);
    rig_elect(&s.rig);
    rig_forget_sent(&s.rig);
    rig_answer(&s.rig, 2, 3, driver_leader_commit(s.rig.driver));
    must(!rig_last(&s.rig, RAFT_APPEND_ENTRIES, &m));
    expect(&s, m.append_entries.prev_log_index == 1 && m.append_entries.leader_commit == 0,
           "a new leader's message passes for a heartbeat at a complete commit index");
    message_release(&m);
    return close_scene(&s);
}

/* ---- connections ---- */

static const char *only_a_series_of_reconnects_shows_twins(enum mutant mutant)
{
    struct peer_links links = {0};
    struct peer_inbound older = {.deadline_ms = 5000}, newer = {.links = &links};

#ifdef FLORIN_MUTANTS
    links.options.mutant = mutant;
#else
    (void)mutant;
#endif
    for (unsigned turn = 1; turn < PEER_TWIN_TURNS; turn++) {
        if (peer_inbound_replaces(&newer, &older, 100)) {
            return "a quick reconnect passes for a second process";
        }
        older.replaced = newer.replaced;
    }
    if (peer_inbound_replaces(&newer, &older, 5000)) {
        return "a connection that has lasted does not end the series";
    }
    return peer_inbound_replaces(&newer, &older, 100) ? NULL : "twins go unnoticed";
}

const struct guard guards_lead[] = {
    {"successors_answer_and_keep_up", successors_answer_and_keep_up},
    {"transfers_wait_for_the_whole_log", transfers_wait_for_the_whole_log},
    {"a_transfer_to_anybody_tries_a_second_voter", a_transfer_to_anybody_tries_a_second_voter},
    {"a_hung_leader_counts_on_trailing_voters", a_hung_leader_counts_on_trailing_voters},
    {"a_hung_leader_stays_beside_a_hung_voter", a_hung_leader_stays_beside_a_hung_voter},
    {"elections_wait_for_the_vote", elections_wait_for_the_vote},
    {"lost_elections_return_to_the_pre_vote", lost_elections_return_to_the_pre_vote},
    {"a_lengthened_election_counts_its_votes", a_lengthened_election_counts_its_votes},
    {"a_stuck_leader_is_replaced_for_a_candidate", a_stuck_leader_is_replaced_for_a_candidate},
    {"an_old_tail_shows_no_stuck_leader", an_old_tail_shows_no_stuck_leader},
    {"a_leader_that_waits_for_this_node_stays", a_leader_that_waits_for_this_node_stays},
    {"entries_on_their_way_are_bounded_in_bytes", entries_on_their_way_are_bounded_in_bytes},
    {"a_hung_follower_gets_few_entries", a_hung_follower_gets_few_entries},
    {"a_distant_standby_has_caught_up", a_distant_standby_has_caught_up},
    {"old_entries_bound_no_commit", old_entries_bound_no_commit},
    {"an_incomplete_commit_index_is_not_claimed", an_incomplete_commit_index_is_not_claimed},
    {"only_a_series_of_reconnects_shows_twins", only_a_series_of_reconnects_shows_twins},
};
const size_t n_guards_lead = sizeof guards_lead / sizeof guards_lead[0];
