/* The guards: what the core trusts and must not. Each was found by breaking the core in the
 * simulator, and each has a script or seed in tests/sim that fails without it. */
#include "consensus/raft/driver_private.h"

#include <inttypes.h>
#include <sys/param.h>

#include "consensus/raft/history.h"
#include "consensus/raft/message.h"

enum { REFUSED_SAY_EVERY_MS = 1000, FORGETFUL_MS = 2000 };

/* A cluster that holds an election a millisecond needs 17 minutes for this many terms. */
static const uint64_t TERM_JUMP_MAX = 1000000;

void driver_refused(struct driver *d, uint64_t peer, const char *why)
{
    d->refused++;
    if (d->now_ms - d->refused_said_ms >= REFUSED_SAY_EVERY_MS || d->refused == 1) {
        d->refused_said_ms = d->now_ms;
        report(d->options.reporter, LEVEL_WARN, "consensus",
               "dropped a Raft message that is invalid or from a non-member",
               "peer=%llu refused=%llu why=\"%s\" remedy=\"none during a membership change; "
               "otherwise compare the peer's version and membership in florinctl cluster status\"",
               (unsigned long long)peer, (unsigned long long)d->refused, why);
    }
}

static const struct raft_server *member(const struct driver *d, uint64_t id)
{
    unsigned i;

    for (i = 0; i < d->raft.configuration.n; i++) {
        if (d->raft.configuration.servers[i].id == id) {
            return &d->raft.configuration.servers[i];
        }
    }
    return NULL;
}

static uint64_t term_of(const struct raft_message *m)
{
    switch (m->type) {
    case RAFT_APPEND_ENTRIES:
        return m->append_entries.term;
    case RAFT_APPEND_ENTRIES_RESULT:
        return m->append_entries_result.term;
    case RAFT_REQUEST_VOTE:
        return m->request_vote.term;
    case RAFT_REQUEST_VOTE_RESULT:
        return m->request_vote_result.term;
    case RAFT_INSTALL_SNAPSHOT:
        return m->install_snapshot.term;
    case RAFT_TIMEOUT_NOW:
        return m->timeout_now.term;
    }
    return 0;
}

/* A vote that comes when nobody runs for office is late: no fault of its sender, and nothing to the
 * core, which would look at a candidate's fields to find out what to do with it. Those share memory
 * with a follower's and a leader's, so it would decide by the bytes of a pointer. */
static bool late_vote(const struct driver *d, const struct raft_message *m)
{
    return m->type == RAFT_REQUEST_VOTE_RESULT && d->raft.state != RAFT_CANDIDATE;
}

/* A refusal of an entry that the same follower has acknowledged since: the two came in another
 * order than they were sent. A probing core would believe it, set the follower's next entry to one
 * that it has, count its own entries under way as minus one, and never send it an entry again. */
static bool late_refusal(const struct driver *d, uint64_t peer, const struct raft_message *m)
{
    const struct raft_append_entries_result *result = &m->append_entries_result;
    raft_index match;

    return m->type == RAFT_APPEND_ENTRIES_RESULT && result->rejected > 0 &&
           result->term == d->raft.current_term && raft_match_index(&d->raft, peer, &match) == 0 &&
           result->rejected <= match && !MUTANT(&d->options, MUTANT_LATE_REFUSAL);
}

/* A late refusal is followed by an answer that is none. When only refusals come, the follower has
 * lost what it acknowledged. */
static void note_answer(struct driver *d, uint64_t peer, const struct raft_message *m)
{
    struct forgetful *f = &d->forgetful;
    raft_index had;

    if (m->type != RAFT_APPEND_ENTRIES_RESULT) {
        return;
    }
    if (m->append_entries_result.rejected == 0) {
        f->peer = f->peer == peer ? 0 : f->peer;
        return;
    }
    if (!late_refusal(d, peer, m) || raft_match_index(&d->raft, peer, &had) != 0) {
        return;
    }
    had = had < d->commit ? had : d->commit; /* the rest may have been cut off since */
    if (m->append_entries_result.last_log_index >= had) {
        return;
    }
    if (f->peer == 0 || d->now_ms - f->last_ms >= FORGETFUL_MS) {
        *f = (struct forgetful){.peer = peer, .since_ms = d->now_ms};
    }
    if (f->peer == peer) {
        f->index = had;
        f->last_ms = d->now_ms;
    }
}

uint64_t driver_forgetful(const struct driver *d, uint64_t *index)
{
    const struct forgetful *f = &d->forgetful;

    *index = f->index;
    return f->last_ms - f->since_ms >= FORGETFUL_MS ? f->peer : 0;
}

/* Entries from the very first one on, for a log that was cut behind it: they were sent long ago,
 * for no leader begins there for somebody who has a snapshot. The core looks for the entry before
 * them and finds that there is none to look for; then it takes them for new ones, counts its whole
 * log as theirs and reads beyond the end of the message. */
static bool from_before_the_log(const struct driver *d, const struct raft_message *m)
{
    return m->type == RAFT_APPEND_ENTRIES && m->append_entries.prev_log_index == 0 &&
           m->append_entries.n_entries > 0 && d->raft.trail.offset > 0 &&
           !MUTANT(&d->options, MUTANT_FIRST_AGAIN);
}

/* The core files an uncommitted configuration under the index of its batch's first entry, so a
 * configuration may only stand first. Our senders split batches that way (driver_send.c). */
static bool change_inside(const struct raft_append_entries *m)
{
    unsigned i;

    for (i = 1; i < m->n_entries; i++) {
        if (m->entries[i].type == RAFT_CHANGE) {
            return true;
        }
    }
    return false;
}

static const char *reason(struct driver *d, uint64_t peer, const struct raft_message *m)
{
    bool from_leader = m->type == RAFT_APPEND_ENTRIES || m->type == RAFT_INSTALL_SNAPSHOT;
    bool result = m->type == RAFT_APPEND_ENTRIES_RESULT || m->type == RAFT_REQUEST_VOTE_RESULT;
    uint64_t term = term_of(m);

    /* Only members are asked, so only members answer. Requests are another matter: a node that was
     * away may have only heard of the member that leads now (roster.h), and must follow it. */
    if (!driver_knows(d, peer) && !MUTANT(&d->options, MUTANT_SENDER_MEMBER)) {
        return "the sender is not a known member, and has no newer membership";
    }
    if (result && member(d, peer) == NULL && !MUTANT(&d->options, MUTANT_SENDER_MEMBER)) {
        return "a response from a non-member";
    }
    if (term > d->raft.current_term + TERM_JUMP_MAX && !MUTANT(&d->options, MUTANT_TERM_JUMP)) {
        return "its term is implausibly far ahead";
    }
    if (from_leader && d->raft.state == RAFT_LEADER && term == d->raft.current_term) {
        return "it claims to lead the term that this node leads";
    }
    if (m->type == RAFT_REQUEST_VOTE && m->request_vote.candidate_id != peer) {
        return "it requests a vote for another node";
    }
    if (m->type == RAFT_APPEND_ENTRIES && change_inside(&m->append_entries) &&
        !MUTANT(&d->options, MUTANT_CHANGE_IN_BATCH)) {
        return "a configuration in the middle of a batch";
    }
    return NULL;
}

bool driver_guard(struct driver *d, uint64_t peer, const struct raft_message *m)
{
    const char *why = reason(d, peer, m);

    note_answer(d, peer, m);
    d->answers_stale = term_of(m) < d->raft.current_term;
    if (why == NULL && (late_vote(d, m) || late_refusal(d, peer, m) || from_before_the_log(d, m))) {
        return false;
    }
    if (why != NULL) {
        driver_refused(d, peer, why);
    }
    return why == NULL;
}

/* The last entry of the leader that the message names, of those up to `limit` if there is one. */
static struct log_entry named_entry(const struct raft_message *m, uint64_t limit)
{
    const struct raft_append_entries *a = &m->append_entries;

    if (m->type == RAFT_INSTALL_SNAPSHOT) {
        return (struct log_entry){.index = m->install_snapshot.last_index,
                                  .term = m->install_snapshot.last_term};
    }
    const uint64_t n = MIN(a->n_entries, limit - MIN(limit, a->prev_log_index));

    return (struct log_entry){.index = a->prev_log_index + n,
                              .term = n == 0 ? a->prev_log_term : a->entries[n - 1].term};
}

/* Every leader has all committed entries, unless a voter's disk has lost some. Logs that agree in
 * one entry agree before it, and terms only rise along a log. */
int driver_guard_history(struct driver *d, const struct raft_message *m, struct fault *fault)
{
    if ((m->type != RAFT_APPEND_ENTRIES && m->type != RAFT_INSTALL_SNAPSHOT) ||
        term_of(m) < d->raft.current_term || d->install == INSTALL_WRITING) {
        return 0;
    }
    const uint64_t committed = MAX(driver_applicable(d), d->start_commit);
    const struct log_entry theirs = named_entry(m, committed);
    struct log_entry ours = {.index = d->snapshot.index, .term = d->snapshot.term};
    const uint64_t index = MAX(theirs.index, d->first_index);

    if (theirs.index > committed) {
        return 0;
    }
    if (index <= committed && driver_entry(d, index, &ours, fault) != 0) {
        return driver_hold_drop_damaged(d, index, fault) ? 0 : -1;
    }
    if (ours.index == theirs.index ? ours.term == theirs.term : ours.term >= theirs.term) {
        return 0;
    }
    fault_set(fault,
              "the leader lacks committed entries: its entry %" PRIu64 " has term %" PRIu64
              ", and entry %" PRIu64 " was committed here with term %" PRIu64
              ". This node may have the only intact ledger. Keep every data directory, and "
              "see " HISTORY_RUNBOOK,
              theirs.index, theirs.term, ours.index, ours.term);
    return HISTORY_LOST_BY_LEADER;
}

/* The core gives no vote when its own log does not make it a voter. But that log may not have heard
 * of the promotion that the candidate counts on, and when the candidate can't win without this
 * vote, nobody ever leads again. Raft has every server vote, by the same rules: once a term, for a
 * log that is not behind its own; whether the vote counts is the candidate's matter. */
static int entitled(struct driver *d, uint64_t peer, bool *granted, struct fault *fault)
{
    const struct raft_request_vote *asked = d->asked;
    const struct raft_server *self = member(d, d->options.id);
    uint64_t last = cache_last(d->cache);
    struct log_entry e = {.term = d->snapshot.term};

    *granted = false;
    if (asked == NULL || asked->candidate_id != peer || d->raft.state != RAFT_FOLLOWER ||
        (self != NULL && self->role == RAFT_VOTER) || asked->term < d->raft.current_term ||
        (d->raft.follower_state.current_leader.id != 0 && !asked->disrupt_leader) ||
        d->install != INSTALL_NONE || d->raft.snapshot.installing ||
        (!asked->pre_vote && d->raft.voted_for != 0 && d->raft.voted_for != peer) ||
        MUTANT(&d->options, MUTANT_MUTE_STANDBYS)) {
        return 0;
    }
    if (last > d->snapshot.index && driver_entry(d, last, &e, fault) != 0) {
        return -1;
    }
    *granted = asked->last_log_term > e.term ||
               (asked->last_log_term == e.term && asked->last_log_index >= last);
    return 0;
}

static int maybe_grant(struct driver *d, uint64_t peer, struct raft_request_vote_result *result,
                       struct fault *fault)
{
    bool granted;

    if (entitled(d, peer, &granted, fault) != 0) {
        return -1;
    }
    if (granted && !result->pre_vote) {
        d->raft.voted_for = peer;
        driver_take_vote(d); /* the answer waits until it is durable */
    }
    result->vote_granted = granted;
    return 0;
}

/* The core sends TimeoutNow once, at the target's first acknowledgement, and the target ignores it
 * while later entries are unwritten. Once the flag is cleared, the core tries again at the next. */
bool driver_postpone(struct driver *d, const struct raft_message *m)
{
    raft_index match;

    if (m->type != RAFT_TIMEOUT_NOW || raft_match_index(&d->raft, m->server_id, &match) != 0 ||
        match >= m->timeout_now.last_log_index || MUTANT(&d->options, MUTANT_TRANSFER_EARLY)) {
        return false;
    }
    d->raft.leader_state.transferring = false;
    return true;
}

int driver_guard_outgoing(struct driver *d, struct raft_message *m, struct fault *fault)
{
    struct raft_request_vote_result *result = &m->request_vote_result;

    if (m->type == RAFT_REQUEST_VOTE_RESULT && !result->vote_granted &&
        maybe_grant(d, m->server_id, result, fault) != 0) {
        return -1;
    }

    /* The core echoes the candidate's own term in a refused pre-vote. A candidate with a longer log
     * and an older term would then never learn of ours, never step up, and refuse everybody: a
     * cluster without a leader for ever. */
    if (m->type == RAFT_REQUEST_VOTE_RESULT && result->pre_vote && !result->vote_granted &&
        result->term < d->raft.current_term && !MUTANT(&d->options, MUTANT_PRE_VOTE_TERM)) {
        result->term = d->raft.current_term;
    }

    /* Its answer to a leader of an older term carries a log index that it never set. The leader
     * must get our term from it, and may lead again when it comes, so the index must be harmless.
     */
    if (m->type == RAFT_APPEND_ENTRIES_RESULT && d->answers_stale) {
        struct raft_append_entries_result *answer = &m->append_entries_result;
        answer->last_log_index = answer->rejected == 0 ? 0 : answer->rejected - 1;
    }
    return 0;
}
