/* GET /v1/events and GET /v1/events/stream. */
#ifndef FLORIN_EVENTS_HANDLERS_H
#define FLORIN_EVENTS_HANDLERS_H

#include "api/request/exchange.h"

[[nodiscard]] int handle_events(struct exchange *x);
[[nodiscard]] int handle_event_stream(struct exchange *x);

#endif
