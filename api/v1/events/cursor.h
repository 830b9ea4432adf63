/* A reader's position in the events, as the text of `next`, `after` and a stream's ids. Clients
 * keep cursors across upgrades, so the format must stay readable. Pure; any thread. */
#ifndef FLORIN_EVENTS_CURSOR_H
#define FLORIN_EVENTS_CURSOR_H

#include "statemachine/types/event_feed.h"

constexpr int EVENT_CURSOR_MAX = 7 * 21;

struct event_cursor {
    struct event_position position;
    /* One change of a player can give several events, and a page can end among them. The reader
     * already has those events of the next such change whose kind is lower than this value. */
    uint64_t kind;
};

/* Returns `text`: seven decimal numbers with hyphens between them. */
struct slice event_cursor_format(const struct event_cursor *c, char text[static EVENT_CURSOR_MAX]);
bool event_cursor_parse(struct slice text, struct event_cursor *c);

#endif
