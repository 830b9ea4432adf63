/* Where a reader of events stands, as the text of `next`, `after` and a stream's ids. Clients keep
 * it across upgrades. Pure; any thread. */
#ifndef FLORIN_EVENTS_CURSOR_H
#define FLORIN_EVENTS_CURSOR_H

#include "statemachine/types/event_feed.h"

enum { EVENT_CURSOR_MAX = 7 * 21 };

struct event_cursor {
    struct event_position position;
    /* One change of a player can give several events. Those of the next change that are of a lower
     * kind than this have been read. */
    uint64_t kind;
};

/* Returns `text`: seven decimal numbers with hyphens between them. */
struct slice event_cursor_format(const struct event_cursor *c, char text[static EVENT_CURSOR_MAX]);
bool event_cursor_parse(struct slice text, struct event_cursor *c);

#endif
