/* Finds the game provider that a request is to call, and reports a failed call. Worker threads.
 * Functions that return int return 0, or -1 with x->problem. */
#ifndef FLORIN_V1_LAUNCH_CALLEE_H
#define FLORIN_V1_LAUNCH_CALLEE_H

#include "api/launch/upstream.h"

/* Finds a provider that this node may call: it has a launcher and a launch_url, it is not disabled,
 * and this cluster is no drill copy. After 0, the caller releases *endpoint. */
[[nodiscard]] int callee_find(struct exchange *x, struct slice name, struct endpoint **endpoint);

/* The timeout of one call: the provider's launch_timeout_ms, or x->timeout_ms if that is shorter
 * and the client has sent Florin-Timeout-Ms. */
unsigned callee_timeout_ms(const struct exchange *x, const struct endpoint *endpoint);

/* Sets the problem provider_error, and returns -1. */
int callee_failed(struct exchange *x, const struct endpoint *endpoint, const struct fault *fault);

#endif
