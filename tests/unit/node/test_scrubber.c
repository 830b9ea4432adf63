/* The background scrub: when it runs, that it continues after a restart, and that it holds no
 * snapshot between its parts. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <cmocka.h>

#include "node/tasks/scrubber.h"
#include "statemachine/store/lmdb/store_lmdb.h"
#include "tests/unit/support/ledger_fixture.h"

enum { RECORDS = 1750, RECORD_BYTES = 3000, PARTS = 3, MAP_BYTES = 64 << 20, DAY_MS = 86400000 };

struct world {
    char folder[256];
    struct store store;
    struct machine *machine;
    struct scrubber scrubber;
    uint64_t now_ms;
};

static void ignore(void *context)
{
    (void)context;
}

static void open_scrubber(struct world *w)
{
    const struct scrubber_options options = {.interval_ms = DAY_MS, .wake = ignore};

    scrubber_open(&w->scrubber, &options, w->machine, w->folder);
}

/* 7 MB in a table that the machine does not read when it opens. */
static int setup(void **state)
{
    static const char value[RECORD_BYTES];
    static struct store_write writes[RECORDS];
    static char keys[RECORDS][8];
    const struct machine_options options = {.changes_bytes_hard = 1};
    struct world *w = calloc(1, sizeof *w);
    struct fault fault;

    for (unsigned i = 0; i < RECORDS; i++) {
        snprintf(keys[i], sizeof keys[i], "%07u", i);
        writes[i] = (struct store_write){TABLE_PASSWORD, slice_of(keys[i]), {value, sizeof value}};
    }
    fixture_folder(w->folder);
    assert_int_equal(store_lmdb_open(&w->store, w->folder, MAP_BYTES, &fault), 0);
    assert_int_equal(w->store.commit(w->store.impl, writes, RECORDS, &fault), 0);
    assert_int_equal(w->store.renew(w->store.impl, &fault), 0);
    assert_int_equal(machine_open(&w->machine, w->store, &options, &fault), 0);
    w->now_ms = DAY_MS;
    open_scrubber(w);
    *state = w;
    return 0;
}

static int teardown(void **state)
{
    struct world *w = *state;

    scrubber_close(&w->scrubber);
    machine_close(w->machine);
    fixture_remove(w->folder);
    free(w);
    return 0;
}

/* Whether a part was read. */
static bool advance(struct world *w, uint64_t ms)
{
    w->now_ms += ms;
    scrubber_look(&w->scrubber, w->now_ms, w->now_ms);
    const bool began = w->scrubber.part.busy;

    while (w->scrubber.part.busy) {
        usleep(1000);
        scrubber_look(&w->scrubber, w->now_ms, w->now_ms);
    }
    return began;
}

static struct status_scrub status(const struct world *w)
{
    return scrubber_status(&w->scrubber, w->now_ms);
}

static int count_reader(const char *line, void *context)
{
    *(int *)context += strstr(line, "pid") == NULL && strstr(line, " -") == NULL;
    return 0;
}

static int snapshots(const struct world *w)
{
    const struct store_lmdb *s = w->store.impl;
    int n = 0;

    mdb_reader_list(s->env, count_reader, &n);
    return n;
}

static void test_pace(void **state)
{
    struct world *w = *state;
    const int before = snapshots(w);

    for (unsigned part = 1; part <= PARTS; part++) {
        assert_true(advance(w, 1));
        assert_int_equal(status(w).running, part < PARTS);
        assert_int_equal(snapshots(w), before);
        assert_false(advance(w, 999));
    }
    assert_int_equal(status(w).ended_ms, w->now_ms - 999);
    assert_false(advance(w, DAY_MS - PARTS * 1000));
    assert_true(advance(w, 1));
    assert_false(status(w).late);
    w->now_ms += 2 * (uint64_t)DAY_MS + 1;
    assert_true(status(w).late);
}

static void test_restarts(void **state)
{
    struct world *w = *state;

    for (unsigned part = 1; part <= PARTS; part++) {
        assert_true(advance(w, 1));
        scrubber_close(&w->scrubber);
        open_scrubber(w);
        assert_int_equal(status(w).running, part < PARTS);
    }
    assert_int_equal(status(w).ended_ms, w->now_ms);
    assert_false(advance(w, 1000));

    assert_int_equal(truncate(w->scrubber.path, 20), 0);
    open_scrubber(w);
    assert_int_equal(status(w).ended_ms, 0);
    assert_true(advance(w, 1));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(test_pace, setup, teardown),
        cmocka_unit_test_setup_teardown(test_restarts, setup, teardown),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
