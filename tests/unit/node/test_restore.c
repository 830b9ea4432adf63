/* A replayed state has no digest, so each copy of it is scrubbed. */
#include "tests/unit/support/machine_fixture.h"

#include "node/datadir/restore.h"
#include "node/os/folders.h"

static void a_damaged_copy_is_refused(void **state)
{
    struct fixture *f = *state;
    struct florin_config configs[2] = {0};
    char folder[256], path[300];
    struct point point = {.machine = f->machine, .replay.machine = f->machine, .path = path};
    const struct restore_options options = {.verify_later = true};

    fixture_folder(folder);
    for (int i = 0; i < 2; i++) {
        snprintf(configs[i].data_dir, sizeof configs[i].data_dir, "%.200s/%d", folder, i);
    }
    snprintf(path, sizeof path, "%s/data.mdb", folder);
    assert_int_equal(file_copy("/proc/self/exe", path, 16384, &f->fault), 0);
    assert_int_equal(node_restore_stage(&point, configs, 2, &options, &f->fault), -1);
    assert_non_null(strstr(f->fault.text, "0/restoring/data.mdb is damaged"));
    assert_int_equal(folder_remove(folder, &f->fault), 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(a_damaged_copy_is_refused, setup, teardown),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
