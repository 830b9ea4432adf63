/* A response of GET /v1/events. The events are passed on as the node wrote them, because building
 * and printing a JSON tree would take most of the publisher's time. Pure; any thread. */
#ifndef FLORIN_CTL_PUBLISH_PAGE_H
#define FLORIN_CTL_PUBLISH_PAGE_H

#include "statemachine/base/bytes.h"

enum { PAGE_EVENTS_MAX = 1000, PAGE_WORD_MAX = 64, PAGE_CURSOR_MAX = 256 };

struct page_event {
    struct slice json; /* borrows from the response */
    char id[PAGE_WORD_MAX], type[PAGE_WORD_MAX], timestamp[PAGE_WORD_MAX];
};

struct event_page {
    struct page_event events[PAGE_EVENTS_MAX];
    size_t n;
    char next[PAGE_CURSOR_MAX];
    bool more;
};

/* False, with no events, if the text is not a page, has too many events, or lacks a usable cursor,
 * id or type. An unusable timestamp is left empty. */
bool event_page_parse(struct slice text, struct event_page *page);

#endif
