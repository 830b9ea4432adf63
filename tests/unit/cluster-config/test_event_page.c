/* The publisher's reader of a page of events. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>
#include <cmocka.h>

#include "cluster-config/publisher/page.h"

#define FIRST                                                                                      \
    "{\"id\":\"evt_1\",\"type\":\"transaction.bet\",\"timestamp\":\"2026-03-01T09:30:00.000Z\","   \
    "\"data\":{\"id\":\"}]\\\"\",\"type\":\"bet\",\"next\":\"no\",\"more\":false,\"events\":[{}]}" \
    "}"
#define SECOND "{ \"data\": {\"seq\": 18446744073709551615}, \"type\": \"t\", \"id\": \"evt_2\" }"

static void events_keep_their_bytes(void **state)
{
    struct event_page page;

    (void)state;
    assert_true(event_page_parse(slice_of("{\"more\":true,\"next\":\"1-2\",\"events\":[" FIRST
                                          ", " SECOND "],\"later\":[{\"id\":\"x\"}]}"),
                                 &page));
    assert_int_equal(page.n, 2);
    assert_true(slice_is(page.events[0].json, FIRST));
    assert_true(slice_is(page.events[1].json, SECOND));
    assert_string_equal(page.events[0].id, "evt_1");
    assert_string_equal(page.events[0].type, "transaction.bet");
    assert_string_equal(page.events[0].timestamp, "2026-03-01T09:30:00.000Z");
    assert_string_equal(page.events[1].id, "evt_2");
    assert_string_equal(page.next, "1-2");
    assert_true(page.more);
}

static void other_texts_give_no_events(void **state)
{
    static const char *const texts[] = {
        "",
        "<html>",
        "{\"next\":\"1\"}",
        "{\"events\":[" FIRST "]}",
        "{\"next\":\"1\",\"events\":[" FIRST,
        "{\"next\":\"1\",\"events\":[[]]}",
        "{\"next\":\"1\",\"events\":[{\"id\":\"a\\r\\nb\",\"type\":\"t\"}]}",
    };
    struct event_page page;

    (void)state;
    for (size_t i = 0; i < sizeof texts / sizeof *texts; i++) {
        assert_false(event_page_parse(slice_of(texts[i]), &page));
        assert_int_equal(page.n, 0);
    }
}

static void a_page_has_a_limit(void **state)
{
    struct event_page page;
    struct bytes text = {0};

    (void)state;
    for (size_t n = PAGE_EVENTS_MAX; n <= PAGE_EVENTS_MAX + 1; n++) {
        static const char head[] = "{\"next\":\"1\",\"events\":[" SECOND, more[] = "," SECOND;

        bytes_clear(&text);
        bytes_append(&text, head, sizeof head - 1);
        for (size_t i = 1; i < n; i++) {
            bytes_append(&text, more, sizeof more - 1);
        }
        bytes_append(&text, "]}", 2);
        assert_int_equal(event_page_parse(slice_of_bytes(&text), &page), n == PAGE_EVENTS_MAX);
    }
    bytes_release(&text);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(events_keep_their_bytes),
        cmocka_unit_test(other_texts_give_no_events),
        cmocka_unit_test(a_page_has_a_limit),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
