/* The search for players in this node's read model (reports.h). Any worker thread. */
#ifndef FLORIN_PLAYER_FINDER_H
#define FLORIN_PLAYER_FINDER_H

#include "statemachine/base/bytes.h"

struct reports;

struct player_query {
    struct slice text;
    size_t limit;
    /* The search waits until the audit log is indexed up to the event `action`. After timeout_ms it
     * uses what has been indexed. */
    uint64_t action;
    unsigned timeout_ms;
};

/* Appends the ids of matching players with text_append. First come the players whose id or a
 * metadata value equals the text, in any letter case, and then those in which it contains the text:
 * at most `limit` of each kind. Returns false if some may be missing, or if `reports` is NULL. */
bool reports_find_players(const struct reports *reports, const struct player_query *query,
                          struct bytes *players);

#endif
