/* The reports that list the players who meet a condition: `thresholds` and `dormant`. Both start
 * from the players' series, so they add nothing to indexing. Threads and errors are as in rows.h.
 */
#ifndef FLORIN_REPORTING_ROWS_PLAYERS_H
#define FLORIN_REPORTING_ROWS_PLAYERS_H

#include <sys/param.h>

#include "node/reporting/rows.h"
#include "statemachine/types/activity.h"

/* Pointers are borrowed. */
struct player_scan {
    struct database *db;
    struct feed_source *source;
    const struct report_query *query;
    struct report_table *table;
    const atomic_bool *stopping; /* ends the scan with a fault */
    struct fault *fault;
};

/* What a row says beyond the player's id, currency, segment and balance. */
struct player_finding {
    int64_t at_ms;    /* DETAIL_TIME */
    const char *mark; /* DETAIL_MARK; static */
    int64_t hit_ms;   /* the start of the last bucket in which a sum rose to the threshold */
    wide_sum sum_minor, latest_minor;
    uint64_t checked_at_ms;    /* DETAIL_CHECK; 0: unchecked */
    const char *not_converted; /* DETAIL_NOT_CONVERTED, or NULL; valid until the next player */
};

/* The first millisecond after the report's period, or after the present. */
static inline int64_t player_scan_end_ms(const struct player_scan *scan)
{
    const struct report_query *query = scan->query;

    return MIN(zone_day_start_ms(query->zone, query->to_day + 1), query->now_ms + 1);
}

/* Returns 0 or -1. */
int rows_of_players(const struct player_scan *scan);

/* The conditions of the two reports. The series has the player's totals at the end of the period.
 *
 * threshold_find returns 1 with a finding, 0 if the player is not listed, or -1. In a converted
 * report, it replaces the currency and balance in *at_end with those for the row. */
int threshold_find(const struct player_scan *scan, struct series *at_end,
                   struct player_finding *finding);
/* A player is dormant if both of these are true. The second sets the finding. */
bool dormancy_is_possible(const struct player_scan *scan, const struct series *series);
bool dormancy_find(const struct player_scan *scan, const struct activity *activity,
                   struct player_finding *finding);
/* A player with activity at this time or later is not dormant. */
int64_t dormancy_cutoff_ms(const struct player_scan *scan);

/* A player can be listed only with a change in the returned bucket or a later one. */
int64_t threshold_oldest_bucket(const struct player_scan *scan);

/* Unless the query is `stale`, waits until this node has the checks of players that the cluster has
 * acknowledged (checks.c). Returns 0 or -1. */
int checks_await(const struct player_scan *scan);
/* Sets the finding's checked_at_ms. Returns 1, 0 if the report wants only unchecked players and
 * this player is checked, or -1. */
int check_find(const struct player_scan *scan, struct slice player, const struct notebook *book,
               struct player_finding *finding);

#endif
