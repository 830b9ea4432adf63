/* Reads every key, page by page. On the request's thread. */
#ifndef FLORIN_V1_ALL_KEYS_H
#define FLORIN_V1_ALL_KEYS_H

#include "api/request/submit.h"

/* Each page is a linearizable read. A key's texts are borrowed for the call of `visit`. Returns 0,
 * or -1 with the problem. */
[[nodiscard]] int all_keys_visit(struct exchange *x,
                                 void (*visit)(void *context, const struct key_info *key),
                                 void *context);

#endif
