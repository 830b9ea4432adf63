/* Serves an operator's request to transfer the leadership.
 *
 * A transfer to an unfit voter does harm although it fails. A voter that is behind takes over and
 * hands straight back, and a distant one starts its election after the leader has given up. Bets
 * wait in both cases. So such a target is refused if another voter is fit.
 *
 * The request first waits for the target to become fit, because a node says only once a second that
 * it keeps up, and a script may name a node that it has just started. Bets go on during that wait.
 * The other voters get the same time. If none of them was ever fit, the transfer is tried, unless
 * the target is silent and so cannot take over.
 */
#include "consensus/replica/replica_private.h"

#include <assert.h>
#include <sys/param.h>

enum { PATIENCE_MS = 2500, ANSWER_MS = 400 };

static uint64_t transfer_target(const struct work *w)
{
    struct slice in = work_in(w);
    struct cursor c = cursor_of(in.base, in.len);

    return cursor_u64(&c);
}

bool replica_handed_over(const struct work *w, uint64_t leader)
{
    return w->kind == TICKET_TRANSFER && w->sent_to != 0 && w->sent_to != leader &&
           transfer_target(w) == 0;
}

static void refuse(struct replica *r, struct work *w, enum transfer_refusal reason)
{
    bytes_clear(work_out(w));
    bytes_append_u8(work_out(w), (uint8_t)reason);
    work_finish(r, w, RESULT_REFUSED);
}

/* A release that sends no probes cannot say that it keeps up, so that is not held against it. */
static enum transfer_refusal unfitness(const struct replica *r, uint64_t voter)
{
    const unsigned troubles = driver_troubles(r->driver, voter);
    const struct peer_word *word = replica_word(r, voter);
    const bool sends_probes = word != NULL && word->probe_sent_us != 0;

    if ((troubles & (TROUBLE_DISCONNECTED | TROUBLE_SILENT)) != 0) {
        return TRANSFER_SILENT;
    }
    if (sends_probes && word->round_trip_us / 1000 > r->options.driver.election_timeout_ms / 2) {
        return TRANSFER_DISTANT;
    }
    if ((troubles & TROUBLE_TRAILS) != 0) {
        return TRANSFER_TRAILS;
    }
    return sends_probes && (troubles & TROUBLE_NOT_APPLYING) != 0 ? TRANSFER_BEHIND
                                                                  : TRANSFER_NO_REASON;
}

/* Also notes in `w` when it sees a fit voter. */
static enum transfer_refusal objection_to(const struct replica *r, struct work *w)
{
    const uint64_t target = transfer_target(w);
    struct cluster_status s = {0};
    bool is_voter = false;

    driver_status(r->driver, &s);
    for (uint32_t i = 0; i < s.n_members; i++) {
        const uint64_t id = s.members[i].id;

        if (s.members[i].role == MEMBER_VOTER && id != s.node_id) {
            is_voter = is_voter || id == target;
            w->saw_fit_voter = w->saw_fit_voter || unfitness(r, id) == TRANSFER_NO_REASON;
        }
    }
    return is_voter ? unfitness(r, target) : TRANSFER_NO_VOTER;
}

/* The wait ends before the request's deadline, so that the caller still gets the cause. */
static bool may_wait(struct work *w, uint64_t now_ms)
{
    if (w->patient_until_ms == 0) {
        const uint64_t left_ms = w->deadline_ms - MIN(w->deadline_ms, now_ms);

        w->patient_until_ms = now_ms + MIN(PATIENCE_MS, left_ms - MIN(ANSWER_MS, left_ms / 2));
    }
    return now_ms < w->patient_until_ms;
}

/* A request may wait for the leader's own handover, or for a transfer to the same target, and then
 * goes to the next leader. It must neither undo another operator's transfer nor delay a stop. */
static bool may_follow_transfer(const struct replica *r, uint64_t target)
{
    return target != 0 && !r->stopping &&
           (r->transfer == NULL || transfer_target(r->transfer) == target);
}

static int begin_transfer(struct replica *r, struct work *w, struct fault *fault)
{
    const uint64_t target = transfer_target(w), self = r->options.driver.id;
    const uint64_t now_ms = replica_now_ms(r);
    bool accepted = false;

    if ((r->transfer == NULL && target == self) || replica_handed_over(w, self)) {
        work_finish(r, w, RESULT_OK); /* asked to hand over to ourselves: done */
        return 0;
    }
    if (r->transfer != NULL || driver_transferring(r->driver)) {
        if (!may_follow_transfer(r, target) || !may_wait(w, now_ms)) {
            refuse(r, w, TRANSFER_BUSY);
        }
        return 0;
    }
    const enum transfer_refusal objection = target == 0 ? TRANSFER_NO_REASON : objection_to(r, w);

    if (objection == TRANSFER_NO_VOTER) {
        refuse(r, w, objection);
        return 0;
    }
    if (objection != TRANSFER_NO_REASON && may_wait(w, now_ms)) {
        return 0;
    }
    if (objection == TRANSFER_SILENT || (objection != TRANSFER_NO_REASON && w->saw_fit_voter)) {
        refuse(r, w, objection);
        return 0;
    }
    if (!work_enter(r, w)) {
        return 0; /* the caller has been told that nothing was done */
    }
    if (driver_transfer(r->driver, now_ms, target, &accepted, fault) != 0) {
        return -1;
    }
    if (!accepted) {
        refuse(r, w, TRANSFER_NO_VOTER);
        return 0;
    }
    report(r->options.driver.reporter, LEVEL_INFO, "consensus", "handing leadership over, as asked",
           "to=%llu request=%s", (unsigned long long)target, work_name(w));
    assert(r->transfer == NULL);
    r->transfer = w;
    work_move(r, w, WORK_READING);
    w->wait_index = UINT64_MAX;
    return 0;
}

/* A transfer ends when leadership is lost (work_restart never sees it) or when the core gives up.
 */
int replica_serve_transfers(struct replica *r, struct fault *fault)
{
    struct work *w = r->places[WORK_WAITING].first;

    if (r->transfer != NULL && !driver_transferring(r->driver)) {
        refuse(r, r->transfer, TRANSFER_TIMED_OUT);
    }
    while (w != NULL) {
        struct work *next = w->next;

        if (w->kind == TICKET_TRANSFER && begin_transfer(r, w, fault) != 0) {
            return -1;
        }
        w = next;
    }
    return 0;
}
