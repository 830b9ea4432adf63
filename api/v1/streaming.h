/* What the streams of server-sent events share. Worker threads. Functions that return int return 0,
 * or -1 with the problem set. */
#ifndef FLORIN_STREAMING_H
#define FLORIN_STREAMING_H

#include "api/request/exchange.h"

/* Fails unless the player, if one is given, is on the request's shard. */
[[nodiscard]] int stream_check_player(struct exchange *x, const char *player);

/* Makes `run` produce the response, unless the request is a HEAD. Fails if the node has reached its
 * limit of streams. `run` must call streams_leave when it ends. */
[[nodiscard]] int stream_begin(struct exchange *x,
                               void (*run)(struct exchange *x, const struct sink *sink));

/* Whether the stream may continue. A stream outlives the check of its key, so it must call this
 * regularly. False once the key or the policy that admitted the caller has changed or expired. Also
 * false while this node is behind, because it could then miss such a change. */
bool stream_grant_holds(struct exchange *x);

#endif
