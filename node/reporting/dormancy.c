/* The condition of the report `dormant`: the player has a balance, and has been idle for some days.
 * statemachine/types/activity.h says what counts as activity.
 *
 * The player's series shows applied bets and deposits, which rules out most active players cheaply.
 * But a series knows neither sessions nor requests that moved no money. So the state machine is
 * asked about the remaining players. */
#include "node/reporting/rows_players.h"

int64_t dormancy_cutoff_ms(const struct player_scan *scan)
{
    return player_scan_end_ms(scan) - (int64_t)scan->query->dormant_days * ZONE_DAY_MS;
}

static bool has_staked_or_deposited(struct database *db, struct series series, int64_t since_ms)
{
    const struct sums latest = series.totals;

    series_rewind(db, &series, since_ms / BUCKET_MS + 1);
    return latest.of[SUM_BETS] > series.totals.of[SUM_BETS] ||
           latest.of[SUM_DEPOSITS] > series.totals.of[SUM_DEPOSITS];
}

bool dormancy_is_possible(const struct player_scan *scan, const struct series *series)
{
    const int64_t cutoff_ms = dormancy_cutoff_ms(scan);

    return series->totals.of[SUM_BALANCE] > 0 &&
           cutoff_ms > database_position(scan->db)->first_ms &&
           !has_staked_or_deposited(scan->db, *series, cutoff_ms);
}

/* A player who was never active counts as idle since the oldest entry. */
bool dormancy_find(const struct player_scan *scan, const struct activity *activity,
                   struct player_finding *finding)
{
    if (activity->session_ms > activity->entry_ms) {
        finding->at_ms = (int64_t)activity->session_ms;
        finding->mark = "session";
    } else {
        finding->at_ms = (int64_t)activity->entry_ms;
        finding->mark =
            activity->entry_type != 0 ? command_type_name(activity->entry_type) : "none";
    }
    return activity->entry_ms != 0 && finding->at_ms < dormancy_cutoff_ms(scan);
}
