/* Whether staff have checked a player since the player met a report's condition. Checks are notes,
 * which only the state machine has, so it is asked once for each row. */
#include <unistd.h>

#include "api/backend/ask.h"
#include "node/reporting/rows_players.h"
#include "statemachine/types/staff/note.h"

static const struct asker asker = {.name = "reporting", .timeout_ms = 2000, .exempt = true};

/* A report waits for the ledger's head, which a check does not move. It is an audit event. */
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

/* A player who has left this shard has no check here. 0 or -1. */
static int read_notebook(const struct player_scan *scan, struct slice player, struct notebook *book)
{
    const struct query query = {QUERY_NOTES, .player = player};
    struct problem problem;
    struct gate_view view;
    struct answer answer;
    struct ticket *held;

    *book = (struct notebook){0};
    gate_view(scan->source->gate, &view);
    if (view.feature_level < FEATURE_LEVEL_5) {
        return 0;
    }
    if (ask_query(scan->source->gate, TICKET_STALE_QUERY, &query, &asker, &held, &answer,
                  &problem) != 0) {
        return fault_set(scan->fault, "cannot read a player's notes: %s", problem.code);
    }
    if (answer.verdict == VERDICT_APPLIED) {
        struct cursor in = cursor_of(answer.payload.base, answer.payload.len);

        *book = notebook_take(&in);
    }
    ticket_release(held);
    return 0;
}

/* The time of a threshold's hit is only known to its bucket. A check within that bucket counts if
 * it follows all of the player's entries there. 1, 0 or -1. */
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

int check_find(const struct player_scan *scan, struct slice player, struct player_finding *finding)
{
    const struct report_query *query = scan->query;
    int64_t hit_ms = query->type == REPORT_THRESHOLDS
                         ? finding->hit_ms
                         : finding->at_ms + (int64_t)query->dormant_days * ZONE_DAY_MS;
    struct notebook book;

    if (read_notebook(scan, player, &book) != 0) {
        return -1;
    }
    int checked = book.checked_at_ms != 0 && (int64_t)book.checked_at_ms >= hit_ms;

    if (checked && query->type == REPORT_THRESHOLDS) {
        checked = follows_bucket(scan, player, hit_ms, &book);
    }
    finding->checked_at_ms = checked == 1 ? book.checked_at_ms : 0;
    return checked < 0 ? -1 : !(checked && query->unchecked);
}
