/* Has a node of another shard run a whole request, as for a route that needs that node's files or
 * membership. The request travels with its authenticated caller and the client's address.
 *
 * The first data frame of the response is a u16 status and the HTTP response as the client is to
 * receive it. Further frames continue a streamed body. Worker threads. */
#ifndef FLORIN_RELAY_H
#define FLORIN_RELAY_H

#include "api/request/shard_choice.h"

/* Passes the data frames to `receive`. 0, or -1 with the call's problem. */
[[nodiscard]] int relay_send(const struct exchange *x, const struct shard_call *call,
                             unsigned shard, bool (*receive)(void *context, struct slice data),
                             void *context);

/* Relays the request to x->shard, and copies the response to the client. Returns 0 once any of the
 * response has been copied, and otherwise -1 with the problem. */
[[nodiscard]] int relay_to_client(struct exchange *x);

void relay_encode(const struct exchange *x, struct bytes *out);
/* Fills an initialized exchange, which then borrows from `encoded`. -1 if it is malformed. */
[[nodiscard]] int relay_decode(struct slice encoded, struct exchange *x);

#endif
