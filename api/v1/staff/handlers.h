/* The routes that manage and review staff. Handlers follow api/request/route.h. */
#ifndef FLORIN_V1_STAFF_HANDLERS_H
#define FLORIN_V1_STAFF_HANDLERS_H

#include "api/request/exchange.h"

int handle_activity(struct exchange *x);
int handle_timeline(struct exchange *x);
int handle_note_add(struct exchange *x);
int handle_note_list(struct exchange *x);
int handle_note_erase(struct exchange *x);
int handle_staff_presets(struct exchange *x);

#endif
