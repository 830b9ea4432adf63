/* Finds whether staff have checked a player since the player reached a threshold or became dormant.
 * An earlier check does not count: a check in March does not cover a threshold that is reached in
 * May.
 *
 * A check is a note on the player, and the player's notebook has the time of the latest one. */
#include <unistd.h>

#include "api/backend/ask.h"
#include "node/reporting/rows_players.h"
#include "statemachine/types/staff/note.h"

static const struct asker asker = {.name = "reporting", .timeout_ms = 2000, .exempt = true};

/* A report waits for the ledger's head, but a check is an audit event and does not move that head.
 * So this waits until the node has applied the cluster's newest audit event too. */
int checks_await(const struct player_scan *scan)
{
    const struct query query = {QUERY_ACTIONS_BEFORE, .limit = 1};
    struct problem problem;
    struct answer answer;
    struct action newest;
    struct ticket *held;

    if (scan->query->stale) {
        return 0;
    }
    if (ask_query(scan->source->gate, TICKET_QUERY, &query, &asker, &held, &answer, &problem) !=
        0) {
        return fault_set(scan->fault, "cannot read the audit log: %s", problem.code);
    }
    int rc = answer_next_action(&answer, &newest, scan->fault);

    ticket_release(held);
    for (unsigned ms = 0; rc == 1 && scan->source->last_action < newest.number; ms++) {
        if (ms == asker.timeout_ms) {
            return fault_set(scan->fault, "this node is behind the leader");
        }
        usleep(1000);
    }
    return MIN(rc, 0);
}

/* The time at which a threshold was reached is known only to the bucket. A check within that bucket
 * counts only if it follows all of the player's entries there. Returns 1 if the check counts, 0 if
 * not, or -1. */
static int follows_bucket(const struct player_scan *scan, struct slice player, int64_t start_ms,
                          const struct notebook *book)
{
    struct feed_history history = {player, .from_ms = (uint64_t)start_ms,
                                   .to_ms = (uint64_t)start_ms + BUCKET_MS - 1};
    struct bytes newest = {0};

    if (book->checked_at_ms > history.to_ms) {
        return 1;
    }
    int rc = feed_source_history(scan->source, &history, 1, &newest, scan->fault);
    bool follows = newest.len == 0 || load_le64(newest.base) <= book->checked_seq;

    bytes_release(&newest);
    return rc < 0 ? -1 : follows;
}

int check_find(const struct player_scan *scan, struct slice player, const struct notebook *book,
               struct player_finding *finding)
{
    const struct report_query *query = scan->query;
    int64_t hit_ms = query->type == REPORT_THRESHOLDS
                         ? finding->hit_ms
                         : finding->at_ms + (int64_t)query->dormant_days * ZONE_DAY_MS;
    int checked = book->checked_at_ms != 0 && (int64_t)book->checked_at_ms >= hit_ms;

    if (checked && query->type == REPORT_THRESHOLDS) {
        checked = follows_bucket(scan, player, hit_ms, book);
    }
    finding->checked_at_ms = checked == 1 ? book->checked_at_ms : 0;
    return checked < 0 ? -1 : !(checked && query->unchecked);
}
