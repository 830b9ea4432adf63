/* The condition of the report `dormant`: the player has a balance, and has been idle for some days.
 * Activity is a bet, deposit or withdrawal request, even a rejected one, or the opening of a
 * session.
 *
 * The player's series shows applied bets and deposits, which rules out most active players cheaply.
 * But a series knows neither sessions nor requests that moved no money. So for each remaining
 * player, the state machine is asked for the history and the sessions, in short steps. */
#include "api/backend/ask.h"
#include "node/reporting/rows_players.h"

enum { FIRST_STEP_ITEMS = 4, STEP_ITEMS = 64 }; /* bets wait while the main loop reads these */

static const struct asker asker = {.name = "reporting", .timeout_ms = 2000, .exempt = true};

struct search {
    const struct player_scan *scan;
    int64_t end_ms;
    uint64_t seq; /* of the last entry visited */
    struct player_finding *finding;
};

/* Is called with each item of a list, newest first. Returns 1 to end the list, 0 to continue, or
 * -1. */
typedef int item_visitor(struct search *search, struct slice body);

/* Stops at the newest activity. If there is none, the finding is left with the player's oldest
 * entry, since which the player counts as idle. */
static int visit_entry(struct search *search, struct slice body)
{
    struct record r;

    if (record_unseal_stored(body.base, body.len, &r, search->scan->fault) != 0) {
        return -1;
    }
    bool active = !r.imported && (r.type == COMMAND_BET || r.type == COMMAND_DEPOSIT ||
                                  r.type == COMMAND_WITHDRAW);

    search->seq = r.seq;
    search->finding->at_ms = (int64_t)r.at_ms;
    search->finding->mark = active ? command_type_name(r.type) : "none";
    return active;
}

static int visit_session(struct search *search, struct slice body)
{
    struct answer answer;

    if (answer_decode(body.base, body.len, &answer, search->scan->fault) != 0) {
        return -1;
    }
    int64_t opened_ms = (int64_t)answer.session.opened_at_ms;

    if (opened_ms >= search->end_ms) {
        return 0;
    }
    if (opened_ms > search->finding->at_ms) {
        *search->finding = (struct player_finding){opened_ms, .mark = "session"};
    }
    return 1;
}

/* Returns as a visitor does. */
static int visit_step(struct search *search, struct list_step step, item_visitor *visit)
{
    struct list_item item;
    int rc;

    if (step.unindexed != 0) {
        return fault_set(search->scan->fault, "this report needs the history index, which is "
                                              "built after `florinctl cluster upgrade`");
    }
    while ((rc = list_step_next(&step, &item)) == 1) {
        if ((rc = visit(search, item.body)) != 0) {
            return rc;
        }
    }
    return rc < 0 ? fault_set(search->scan->fault, "a player's history is malformed")
                  : step.cursor.len == 0;
}

/* Returns 1, 0 if the player has left this shard, or -1. */
static int walk(struct search *search, struct slice player, struct list_filter list,
                item_visitor *visit)
{
    struct query query = {
        .type = QUERY_LIST, .player = player, .limit = FIRST_STEP_ITEMS, .list = list};
    char cursor[LIST_CURSOR_MAX];
    int rc = 0;

    query.list.local = true;
    for (; rc == 0 && database_proceeds(search->scan->db); query.limit = STEP_ITEMS) {
        struct problem problem;
        struct answer answer;
        struct ticket *held;

        if (ask_query(search->scan->source->gate, TICKET_STALE_QUERY, &query, &asker, &held,
                      &answer, &problem) != 0) {
            return fault_set(search->scan->fault, "cannot read a player's history: %s",
                             problem.code);
        }
        if (answer.verdict != VERDICT_APPLIED) {
            ticket_release(held);
            return answer.verdict == VERDICT_UNKNOWN_PLAYER || answer.verdict == VERDICT_WRONG_SHARD
                       ? 0
                       : fault_set(search->scan->fault, "cannot read a player's history: %s",
                                   verdict_code(answer.verdict));
        }
        const struct list_step step = list_step_of(answer.payload);

        rc = visit_step(search, step, visit);
        if (rc == 0) {
            query.list.cursor = (struct slice){cursor, MIN(step.cursor.len, sizeof cursor)};
            memcpy(cursor, step.cursor.base, query.list.cursor.len);
        }
        ticket_release(held);
    }
    return rc;
}

/* After a clock reset, an entry may count at an earlier time than its record has, and only the feed
 * knows that time. Corrects the finding's time. Returns 1 or -1. */
static int redate(struct search *search)
{
    struct bytes buffer = {0};
    struct feed_entry entry;
    int rc =
        feed_source_get(search->scan->source, search->seq, &buffer, &entry, search->scan->fault);

    if (rc == 1) {
        search->finding->at_ms = (int64_t)entry.context.effective_ms;
    }
    bytes_release(&buffer);
    return rc != 0 ? rc : fault_set(search->scan->fault, "a player's entry was not read in time");
}

static bool has_staked_or_deposited(struct database *db, struct series series, int64_t since_ms)
{
    const struct sums latest = series.totals;

    series_rewind(db, &series, since_ms / BUCKET_MS + 1);
    return latest.of[SUM_BETS] > series.totals.of[SUM_BETS] ||
           latest.of[SUM_DEPOSITS] > series.totals.of[SUM_DEPOSITS];
}

int dormancy_find(const struct player_scan *scan, struct series series,
                  struct player_finding *finding)
{
    struct search search = {scan, player_scan_end_ms(scan), .finding = finding};
    int64_t cutoff_ms = search.end_ms - (int64_t)scan->query->dormant_days * ZONE_DAY_MS;
    const struct list_filter history = {LIST_HISTORY, .to_ms = (uint64_t)search.end_ms - 1};

    if (series.totals.of[SUM_BALANCE] <= 0 || cutoff_ms <= database_position(scan->db)->first_ms ||
        has_staked_or_deposited(scan->db, series, cutoff_ms)) {
        return 0;
    }
    int rc = walk(&search, series.key.name, history, visit_entry);

    if (rc != 1 || search.seq == 0) {
        return MIN(rc, 0);
    }
    if (database_position(scan->db)->clock_epoch != 0 && redate(&search) < 0) {
        return -1;
    }
    if (finding->at_ms < cutoff_ms) {
        rc = walk(&search, series.key.name, (struct list_filter){.kind = LIST_SESSIONS},
                  visit_session);
    }
    return rc == 1 ? finding->at_ms < cutoff_ms : rc;
}
