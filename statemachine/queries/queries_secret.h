/* QUERY_SECRETS; see types/dialect/secret.h. Loop thread. 0, or -1 if the store failed. */
#ifndef FLORIN_QUERIES_SECRET_H
#define FLORIN_QUERIES_SECRET_H

#include "statemachine/machine_private.h"

[[nodiscard]] int query_secrets(struct machine *m, const struct query *q, struct answer *a,
                                struct fault *fault);

#endif
