/* The search for players in this node's read model (reports.h). Any worker thread. */
#ifndef FLORIN_PLAYER_FINDER_H
#define FLORIN_PLAYER_FINDER_H

#include "statemachine/base/bytes.h"

struct reports;

struct player_query {
    struct slice text;
    size_t limit;
    uint64_t action;     /* the search waits until the audit log is indexed up to this number, */
    unsigned timeout_ms; /* and after this time uses what there is */
};

/* Appends, as texts, the players whose id or metadata value equals the text in any letter case, and
 * then those where it contains the text: at most `limit` of each. False if some may be missing, or
 * if `reports` is NULL. */
bool reports_find_players(const struct reports *reports, const struct player_query *query,
                          struct bytes *players);

#endif
