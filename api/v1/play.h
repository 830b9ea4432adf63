/* POST /v1/plays: the dialects' command, for a translator that runs outside Florin. Worker threads.
 */
#ifndef FLORIN_V1_PLAY_H
#define FLORIN_V1_PLAY_H

#include "api/dialect/call.h"

int handle_play(struct exchange *x);

/* Whether the provider must send the failed request again. */
bool play_asks_retry(const struct exchange *x);

/* The handler's two pure halves, as a dialect's route has them. The call needs no dialect. */
void play_parse(struct call *call, const struct value *body);
void play_render(struct call *call, struct writer *w);

#endif
