/* Scanning the log, and retaining it for a reader. */
#include "tests/unit/support/log_fixture.h"

enum { ENTRIES = 200, LEN = 512 };

static void append(struct fixture *f, uint64_t first, uint64_t last, uint64_t term)
{
    struct fault fault;

    for (; first <= last; first++) {
        must(fixture_append(f->log, first, term, LEN, &fault));
    }
    must(log_sync(f->log, &fault));
}

struct reader {
    struct log *log;
    uint64_t next;
    uint64_t cut_at; /* compacts the log on reaching this entry */
};

static void compact(struct log *log, uint64_t index)
{
    const struct log_snapshot snapshot = {.index = index, .term = 1, .configuration_index = 1};
    struct fault fault;

    must(log_set_snapshot(log, &snapshot, &fault));
    must(log_cut_before(log, index, &fault));
}

static bool compare(void *context, const struct log_entry *entry)
{
    struct reader *r = context;
    struct log_entry expected;
    struct bytes data = {0};
    struct fault fault;

    assert_int_equal(entry->index, r->next++);
    if (entry->index == r->cut_at) {
        compact(r->log, ENTRIES);
    }
    if (r->cut_at == 0) {
        must(log_read(r->log, entry->index, &expected, &data, &fault));
        assert_int_equal(entry->term, expected.term);
        assert_memory_equal(entry->data, expected.data, LEN);
    }
    bytes_release(&data);
    return true;
}

static void a_scan_skips_superseded_entries(void **state)
{
    struct fixture *f = fixture_new();
    struct fault fault;

    (void)state;
    for (uint64_t term = 1; term <= 20; term++) {
        append(f, 10 * term - 9, 10 * term + 3, term);
    }
    for (uint64_t first = 1; first <= ENTRIES; first += 7) {
        struct reader r = {f->log, .next = first};

        must(log_scan(f->log, first, ENTRIES, compare, &r, &fault));
        assert_int_equal(r.next, ENTRIES + 1);
    }
    fixture_free(f);
}

static void a_scan_survives_the_removal_of_its_segment(void **state)
{
    struct fixture *f = fixture_new();
    struct reader r = {f->log, .next = 1, .cut_at = 2};
    struct fault fault;

    (void)state;
    append(f, 1, ENTRIES, 1);
    assert_int_equal(log_scan(f->log, 1, ENTRIES, compare, &r, &fault), LOG_SCAN_MISSING);
    assert_in_range(r.next, 3, log_first_index(f->log) - 1);
    fixture_free(f);
}

static void retained_segments_stay_within_their_limit(void **state)
{
    struct fixture *f = fixture_new();
    struct fault fault;

    (void)state;
    append(f, 1, ENTRIES, 1);
    log_retain(f->log, 100, UINT64_MAX);
    compact(f->log, ENTRIES);
    assert_in_range(log_first_index(f->log), 2, 100);

    uint64_t held = log_backlog(f->log).bytes;

    log_retain(f->log, 100, held);
    assert_false(log_backlog(f->log).removable);
    log_retain(f->log, 100, held - 1);
    assert_true(log_backlog(f->log).removable);
    must(log_cut_before(f->log, 0, &fault));
    assert_int_equal(log_backlog(f->log).bytes, 0);
    fixture_expect(f->log, ENTRIES, 1, LEN);
    fixture_free(f);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_scan_skips_superseded_entries),
        cmocka_unit_test(a_scan_survives_the_removal_of_its_segment),
        cmocka_unit_test(retained_segments_stay_within_their_limit),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
