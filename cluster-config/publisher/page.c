/* Parses a response of GET /v1/events; page.h has the contract.
 *
 * A streaming parser finds where each event begins and ends, and copies only the fields that the
 * publisher itself needs. The id and the type go into HTTP headers and AMQP properties, so a value
 * that is too long, or is not visible ASCII, counts as missing.
 *
 * A page is accepted whole or not at all. If one event lacks its id or type, the whole page is
 * refused, because the publisher would otherwise save a cursor beyond an event that it never
 * delivered. */
#include "cluster-config/publisher/page.h"

#include <yajl/yajl_parse.h>

#include "statemachine/base/alloc.h"

/* How many objects and arrays enclose a member. */
enum { DEPTH_PAGE = 1, DEPTH_EVENT = 3 };

struct parser {
    yajl_handle yajl;
    const char *text;
    struct event_page *page;
    unsigned depth;
    char page_key[PAGE_WORD_MAX], event_key[PAGE_WORD_MAX];
    bool in_events, has_events;
};

/* Leaves `out` empty if the text does not fit, or could not stand in a header. */
static void copy_word(char *out, size_t size, const unsigned char *text, size_t len)
{
    size_t i = 0;

    for (; i < len && i + 1 < size && text[i] > ' ' && text[i] <= '~'; i++) {
        out[i] = (char)text[i];
    }
    out[i == len ? i : 0] = '\0';
}

static const char *position(const struct parser *p)
{
    return p->text + yajl_get_bytes_consumed(p->yajl);
}

static bool is_at_event(const struct parser *p)
{
    return p->in_events && p->depth == DEPTH_EVENT;
}

static int on_key(void *context, const unsigned char *text, size_t len)
{
    struct parser *p = context;

    if (p->depth == DEPTH_PAGE || is_at_event(p)) {
        copy_word(p->depth == DEPTH_PAGE ? p->page_key : p->event_key, PAGE_WORD_MAX, text, len);
    }
    return 1;
}

static int on_string(void *context, const unsigned char *text, size_t len)
{
    struct parser *p = context;

    if (p->depth == DEPTH_PAGE && strcmp(p->page_key, "next") == 0) {
        copy_word(p->page->next, sizeof p->page->next, text, len);
    } else if (is_at_event(p)) {
        struct page_event *event = &p->page->events[p->page->n];
        char *word = strcmp(p->event_key, "id") == 0          ? event->id
                     : strcmp(p->event_key, "type") == 0      ? event->type
                     : strcmp(p->event_key, "timestamp") == 0 ? event->timestamp
                                                              : NULL;

        if (word != NULL) {
            copy_word(word, PAGE_WORD_MAX, text, len);
        }
    }
    return 1;
}

static int on_boolean(void *context, int value)
{
    struct parser *p = context;

    if (p->depth == DEPTH_PAGE && strcmp(p->page_key, "more") == 0) {
        p->page->more = value != 0;
    }
    return 1;
}

static int on_start_map(void *context)
{
    struct parser *p = context;

    p->depth++;
    if (!is_at_event(p)) {
        return 1;
    }
    if (p->page->n == PAGE_EVENTS_MAX) {
        return 0;
    }
    p->page->events[p->page->n] = (struct page_event){.json.base = position(p) - 1};
    return 1;
}

static int on_end_map(void *context)
{
    struct parser *p = context;
    bool ends_event = is_at_event(p);

    p->depth--;
    if (!ends_event) {
        return 1;
    }
    struct page_event *event = &p->page->events[p->page->n++];

    event->json.len = (size_t)(position(p) - event->json.base);
    return event->id[0] != '\0' && event->type[0] != '\0';
}

static int on_start_array(void *context)
{
    struct parser *p = context;

    if (p->depth++ == DEPTH_PAGE && strcmp(p->page_key, "events") == 0) {
        p->in_events = p->has_events = true;
    }
    return !is_at_event(p);
}

static int on_end_array(void *context)
{
    struct parser *p = context;

    if (--p->depth == DEPTH_PAGE) {
        p->in_events = false;
    }
    return 1;
}

bool event_page_parse(struct slice text, struct event_page *page)
{
    static const yajl_callbacks callbacks = {.yajl_boolean = on_boolean,
                                             .yajl_string = on_string,
                                             .yajl_start_map = on_start_map,
                                             .yajl_map_key = on_key,
                                             .yajl_end_map = on_end_map,
                                             .yajl_start_array = on_start_array,
                                             .yajl_end_array = on_end_array};
    struct parser p = {.text = text.base, .page = page};

    page->n = 0;
    page->next[0] = '\0';
    page->more = false;
    p.yajl = xcheck(yajl_alloc(&callbacks, NULL, &p));
    bool valid = text.len > 0 &&
                 yajl_parse(p.yajl, (const unsigned char *)text.base, text.len) == yajl_status_ok &&
                 yajl_complete_parse(p.yajl) == yajl_status_ok && p.has_events &&
                 page->next[0] != '\0';

    yajl_free(p.yajl);
    if (!valid) {
        page->n = 0;
    }
    return valid;
}
