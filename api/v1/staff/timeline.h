/* Reads the detail of an audit event about a player. Pure; any thread. */
#ifndef FLORIN_TIMELINE_H
#define FLORIN_TIMELINE_H

#include "api/codec/writer.h"

/* Takes the next NAME=VALUE off the detail. False at its end. */
bool timeline_next_word(struct slice *detail, struct slice *name, struct slice *value);

/* Writes the response's member for one word, if the word has a member. timeline_put_limits writes
 * the limits. */
void timeline_put_change(struct writer *w, struct slice name, struct slice value);

/* Writes the member `limits`, unless the detail has none. With `as_applied`, a limit that is
 * cooling off has its present amount, and the requested one under `pending`. */
void timeline_put_limits(struct writer *w, struct slice detail, bool as_applied);

struct listing;

/* Selects the shard of the player l->query.id. 0, or -1 with 404 if there is no such player. */
int timeline_find_player(struct listing *l);

#endif
