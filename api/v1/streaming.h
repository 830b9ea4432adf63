/* What the streams of server-sent events share. Worker threads. Functions that return int return 0,
 * or -1 with the problem set. */
#ifndef FLORIN_STREAMING_H
#define FLORIN_STREAMING_H

#include "api/request/exchange.h"

/* Fails unless the player, if one is given, is on the request's shard. */
int stream_check_player(struct exchange *x, const char *player);

/* Makes `run` the response. It must end with streams_leave. */
int stream_begin(struct exchange *x, void (*run)(struct exchange *x, const struct sink *sink));

/* A stream ends when the key or the policy that admitted its caller changes or expires, and when
 * this node is behind and so cannot tell. */
bool stream_grant_holds(struct exchange *x);

#endif
