/* The routes that manage and review staff. Handlers follow api/request/route.h. */
#ifndef FLORIN_V1_STAFF_HANDLERS_H
#define FLORIN_V1_STAFF_HANDLERS_H

#include "api/request/exchange.h"

[[nodiscard]] int handle_activity(struct exchange *x);
[[nodiscard]] int handle_timeline(struct exchange *x);
[[nodiscard]] int handle_note_add(struct exchange *x);
[[nodiscard]] int handle_note_list(struct exchange *x);
[[nodiscard]] int handle_note_erase(struct exchange *x);
[[nodiscard]] int handle_staff_presets(struct exchange *x);

#endif
