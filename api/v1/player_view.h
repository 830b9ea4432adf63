/* Writes players and their rule sets from the answers to queries. Pure; any thread. */
#ifndef FLORIN_PLAYER_VIEW_H
#define FLORIN_PLAYER_VIEW_H

#include "api/codec/writer.h"
#include "statemachine/types/query.h"

void render_player(struct writer *w, struct slice player, const struct answer *a);
/* Without the limits and linked accounts, for lists. */
void render_player_summary(struct writer *w, struct slice player, const struct answer *a);
/* Writes `status` and `until`, and the terms of a self-exclusion that does not end by itself. */
void render_player_status(struct writer *w, const struct answer *a);

/* Writes a whole object. `row` is the payload of the answer to QUERY_RULE_SET. */
void render_rule_set(struct writer *w, struct slice id, struct slice row);

#endif
