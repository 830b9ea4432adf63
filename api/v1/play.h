/* POST /v1/plays: a list of bets, wins and rollbacks for one player, applied all or none.
 *
 * The built-in dialects turn a provider's calls into plays. This route gives the same command to a
 * sidecar, which translates a provider's protocol outside Florin. docs/integrating/sidecar.md has
 * the rules of a play. Worker threads. */
#ifndef FLORIN_V1_PLAY_H
#define FLORIN_V1_PLAY_H

#include "api/dialect/call.h"

[[nodiscard]] int handle_play(struct exchange *x);

/* Whether the provider must send the failed request again. */
bool play_asks_retry(const struct exchange *x);

/* The handler's two pure halves, in the form that a dialect's route has. `call` needs no
 * dialect. */
void play_parse(struct call *call, const struct value *body);
void play_render(struct call *call, struct writer *w);

#endif
