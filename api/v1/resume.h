/* Checks that the position at which a reader resumes is part of this cluster's history. After a
 * restore, the position may be beyond the end, or may name a different record. A reader that
 * continued there would silently miss records, so it gets history_changed instead, provided that it
 * sends the hash of its last record.
 *
 * Both functions return 0, or -1 with the problem. A position is rejected as missing only after a
 * linearizable read, so a lagging node never rejects a valid position. Worker threads. */
#ifndef FLORIN_RESUME_H
#define FLORIN_RESUME_H

#include "api/request/parameters.h"

/* `last` is the seq of the last record that the reader has. `hash` is compared only if given. */
[[nodiscard]] int resume_check_ledger(struct exchange *x, uint64_t last,
                                      const struct parameter_hash *hash);

/* For the parameters `from` and `prev_hash`. `type` is QUERY_LEDGER or QUERY_ACTIONS. Without the
 * hash every `from` is accepted, because a client may wait for a future record. */
[[nodiscard]] int resume_check_from(struct exchange *x, enum query_type type, uint64_t from,
                                    const struct parameter_hash *prev_hash);

#endif
