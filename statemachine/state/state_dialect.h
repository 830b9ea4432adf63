/* State that the dialects need, from feature level 2. Keys in TABLE_DIALECT are a letter, the
 * length-prefixed principal and an id; the values are encoded by statemachine/types/dialect:
 *
 *   's' principal       settings
 *   'g' provider, id    grant
 *   'u' gateway, id     unallocated payment
 *   'c' gateway, id     capture of a payment (level 3)
 *   'o' gateway, id     a mark: the gateway has reported the outcome of this chargeback (level 3).
 *                       The rules also set marks under derived ids, to remember other facts
 *
 * state_handover.h and state_kept.h list further rows of that table.
 *
 * TABLE_REFERENCE maps a provider, player and reference to the id of a bet. Each such row is
 * written once. The table also holds the early wins of settlement.h.
 *
 * Return values, borrowing and threads are as in state.h. */
#ifndef FLORIN_STATE_DIALECT_H
#define FLORIN_STATE_DIALECT_H

#include "statemachine/state/state.h"
#include "statemachine/types/dialect/payment.h"
#include "statemachine/types/dialect/play.h"
#include "statemachine/types/dialect/settings.h"

/* Builds a key of TABLE_DIALECT. With an empty id, or an empty principal and id, the result is a
 * prefix for a scan. */
struct slice dialect_key(char kind, struct slice principal, struct slice id,
                         char out[static STORE_KEY_MAX]);

[[nodiscard]] int state_dialect(const struct state *s, struct slice principal,
                                struct dialect_settings *settings, struct fault *fault);
void state_put_dialect(struct state *s, struct slice principal,
                       const struct dialect_settings *settings);
struct slice dialect_settings_key(struct slice principal, char out[static STORE_KEY_MAX]);

[[nodiscard]] int state_grant(const struct state *s, struct slice provider, struct slice id,
                              struct grant *grant, struct fault *fault);
void state_put_grant(struct state *s, struct slice provider, struct slice id,
                     const struct grant *grant);

[[nodiscard]] int state_reference(const struct state *s, struct slice provider, struct slice player,
                                  struct slice reference, struct slice *bet, struct fault *fault);
void state_put_reference(struct state *s, struct slice provider, struct slice player,
                         struct slice reference, struct slice bet);

[[nodiscard]] int state_unallocated(const struct state *s, struct slice gateway, struct slice id,
                                    struct unallocated *payment, struct fault *fault);
void state_put_unallocated(struct state *s, const struct unallocated *payment);
/* The key of a payment. With an empty id, or an empty gateway and id, it is a prefix for a scan. */
struct slice unallocated_key(struct slice gateway, struct slice id, char out[static STORE_KEY_MAX]);
[[nodiscard]] int unallocated_decode(struct slice value, struct unallocated *payment,
                                     struct fault *fault);

/* *encoded is for capture_decode, and empty if there is no row. */
[[nodiscard]] int state_capture(const struct state *s, struct slice gateway, struct slice payment,
                                struct slice *encoded, struct fault *fault);
void state_put_capture(struct state *s, struct slice gateway, struct slice payment,
                       const struct capture *capture);

/* Returns 1 if the id has a mark ('o'). */
[[nodiscard]] int state_outcome(const struct state *s, struct slice gateway, struct slice id,
                                struct fault *fault);
void state_put_outcome(struct state *s, struct slice gateway, struct slice id);
/* Whether the gateway's event has taken back a deposit by staff: 1, 0 or -1. */
[[nodiscard]] int state_is_replaced(const struct state *s, struct slice gateway,
                                    struct slice deposit, struct fault *fault);

#endif
