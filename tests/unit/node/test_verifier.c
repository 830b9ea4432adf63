/* The postponed verification keeps its mark when it is stopped, and waits for space. */
#include "tests/unit/support/machine_fixture.h"

#include "node/datadir/unverified.h"
#include "node/tasks/verifier.h"

enum { DAY_MS = 86400000, FREE_BYTES = 1000 };

static int (*real_run)(void *context, const atomic_bool *stop, struct fault *fault);

static int run_once_stopped(void *context, const atomic_bool *stop, struct fault *fault)
{
    while (!*stop) {
        usleep(1000);
    }
    return real_run(context, stop, fault);
}

static void look_until_idle(struct verifier *v, uint64_t now_ms, uint64_t free_bytes)
{
    do {
        usleep(1000);
        verifier_look(v, now_ms, free_bytes);
    } while (v->attempt.busy);
}

static void it_waits_for_space(void **state)
{
    struct fixture *f = *state;
    struct verifier v;
    struct fault cause;
    char folder[256], id[20];
    uint64_t index;

    for (unsigned i = 0; i < 500; i++) {
        snprintf(id, sizeof id, "w%u", i);
        const struct command c = money(COMMAND_WIN, "demo", id, "alice", "EUR", 1);

        assert_int_equal(fixture_apply(f, &c), 0);
    }
    assert_true(machine_checkpoint_begin(f->machine));
    assert_int_equal(machine_checkpoint_write(f->machine, &cause), 0);
    assert_int_equal(machine_checkpoint_end(f->machine, &index, &cause), 0);
    fixture_folder(folder);
    assert_int_equal(unverified_mark(folder, &cause), 0);
    verifier_open(&v, &(struct verifier_options){.machine = f->machine, .data_dir = folder});
    real_run = v.attempt.run;
    v.attempt.run = run_once_stopped;
    verifier_look(&v, 0, FREE_BYTES);
    assert_int_equal(v.percent, 1);
    verifier_look(&v, 0, FREE_BYTES / 2);
    assert_false(v.attempt.stop);
    look_until_idle(&v, 0, FREE_BYTES / 2 - 1);
    assert_int_equal(v.percent, 0);

    v.attempt.run = real_run;
    look_until_idle(&v, DAY_MS, FREE_BYTES);
    assert_int_equal(v.books, BOOKS_UNVERIFIED);
    assert_true(unverified_read(folder, &cause));
    assert_string_equal(cause.text, "");

    look_until_idle(&v, DAY_MS, FREE_BYTES + 1);
    assert_int_equal(v.books, BOOKS_IN_ORDER);
    assert_false(unverified_read(folder, &cause));
    verifier_close(&v);
    fixture_remove(folder);
}

static int (*real_view)(void *impl, struct store *view, struct fault *fault);
static int (*real_seek)(void *impl, enum store_table table, struct slice key, struct slice *found,
                        struct slice *value, struct fault *fault);

/* Only the audit reads all balances. */
static int seek_without_memory(void *impl, enum store_table table, struct slice key,
                               struct slice *found, struct slice *value, struct fault *fault)
{
    return table == TABLE_BALANCE ? fault_set(fault, "store state: read: Cannot allocate memory")
                                  : real_seek(impl, table, key, found, value, fault);
}

static int view_without_memory(void *impl, struct store *view, struct fault *fault)
{
    int rv = real_view(impl, view, fault);

    real_seek = view->seek;
    view->seek = seek_without_memory;
    return rv;
}

static void a_failed_read_is_tried_again(void **state)
{
    struct fixture *f = *state;
    struct store *store = &f->machine->state.layers.store;
    struct verifier v;
    struct fault cause;
    char folder[256];

    fixture_folder(folder);
    assert_int_equal(unverified_mark(folder, &cause), 0);
    verifier_open(&v, &(struct verifier_options){.machine = f->machine, .data_dir = folder});
    real_view = store->view;
    store->view = view_without_memory;
    look_until_idle(&v, 0, FREE_BYTES);
    assert_int_equal(v.books, BOOKS_UNVERIFIED);

    store->view = real_view;
    look_until_idle(&v, DAY_MS, FREE_BYTES);
    assert_int_equal(v.books, BOOKS_IN_ORDER);
    verifier_close(&v);
    fixture_remove(folder);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(it_waits_for_space, setup, teardown),
        cmocka_unit_test_setup_teardown(a_failed_read_is_tried_again, setup, teardown),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
