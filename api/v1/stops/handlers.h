/* The routes of currencies with their ceilings, of stops, and of the providers' losses. Handlers
 * follow api/request/route.h. */
#ifndef FLORIN_V1_STOPS_HANDLERS_H
#define FLORIN_V1_STOPS_HANDLERS_H

#include "api/request/exchange.h"

[[nodiscard]] int handle_currency(struct exchange *x);
[[nodiscard]] int handle_currency_create(struct exchange *x);
[[nodiscard]] int handle_currency_update(struct exchange *x);
[[nodiscard]] int handle_stop_set(struct exchange *x);
[[nodiscard]] int handle_stop_lift(struct exchange *x);
[[nodiscard]] int handle_stop_list(struct exchange *x);
[[nodiscard]] int handle_loss_list(struct exchange *x);

#endif
