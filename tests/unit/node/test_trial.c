/* A trial whose child process ends for a reason that lies outside the log. */
#include "tests/unit/support/machine_fixture.h"

#include <signal.h>
#include <sys/stat.h>

#include "node/datadir/trial.h"
#include "node/os/folders.h"

enum { ENTRIES = 200, FATAL_INDEX = 100, ENTRY_BYTES = 1024 };

/* The wrapped functions get no context. Only a child process sets `has_caches`. */
static struct {
    int signal; /* ends a child at FATAL_INDEX */
    bool spares_without_caches, has_caches;
} fate;

/* The linker calls these two in place of replay_caches_load and machine_end_entry. */
void note_caches(void) __asm__("__wrap_replay_caches_load");
int end_entry_or_die(struct machine *m, uint64_t index, uint64_t term,
                     struct fault *fault) __asm__("__wrap_machine_end_entry");
int end_entry(struct machine *m, uint64_t index, uint64_t term,
              struct fault *fault) __asm__("__real_machine_end_entry");

void note_caches(void)
{
    fate.has_caches = true;
}

int end_entry_or_die(struct machine *m, uint64_t index, uint64_t term, struct fault *fault)
{
    if (index == FATAL_INDEX && (fate.has_caches || !fate.spares_without_caches)) {
        raise(fate.signal);
    }
    return end_entry(m, index, term, fault);
}

/* Tries a log of ENTRIES barriers on an empty state. */
static int examine(struct fixture *f, struct trial_findings *found)
{
    static const uint8_t payload[ENTRY_BYTES];
    const struct log_identity identity = {"trial", 1};
    struct log_entry entry = {0, 1, LOG_BARRIER, payload, sizeof payload};
    char folder[sizeof f->folder + sizeof "/raft"];
    struct disk disk;
    struct log *log;

    snprintf(folder, sizeof folder, "%s/raft", f->folder);
    assert_int_equal(mkdir(folder, 0700), 0);
    assert_int_equal(disk_posix_open(&disk, folder), 0);
    assert_int_equal(log_format(&disk, &identity, NULL, &f->fault), 0);
    assert_int_equal(log_open(&log, &disk, &identity, NULL, NULL, &f->fault), 0);
    for (entry.index = 1; entry.index <= ENTRIES; entry.index++) {
        assert_int_equal(log_append(log, &entry, 1, &f->fault), 0);
    }
    assert_int_equal(log_sync(log, &f->fault), 0);
    const int rc = trial_examine(f->machine, log, ENTRIES, found, &f->fault);
    struct fault removal;

    log_close(log);
    disk.release(disk.impl);
    assert_int_equal(folder_remove(folder, &removal), 0);
    return rc;
}

static int setup_empty(void **state)
{
    *state = malloc(sizeof(struct fixture));
    fixture_open(*state, 1);
    return 0;
}

static void a_crash_with_the_caches_does_not_count_against_the_log(void **state)
{
    struct trial_findings found;

    fate.signal = SIGABRT;
    fate.spares_without_caches = true;
    assert_int_equal(examine(*state, &found), 0);
    assert_true(found.applies);
}

static void a_crash_without_the_caches_is_a_finding(void **state)
{
    struct trial_findings found;

    fate.signal = SIGABRT;
    fate.spares_without_caches = false;
    assert_int_equal(examine(*state, &found), 0);
    assert_false(found.applies);
}

static void a_killed_replay_is_an_error(void **state)
{
    struct fixture *f = *state;
    struct trial_findings found;

    fate.signal = SIGKILL;
    fate.spares_without_caches = false;
    assert_int_equal(examine(f, &found), -1);
    assert_non_null(strstr(f->fault.text, "was killed at entry 100"));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(a_crash_with_the_caches_does_not_count_against_the_log,
                                        setup_empty, teardown),
        cmocka_unit_test_setup_teardown(a_crash_without_the_caches_is_a_finding, setup_empty,
                                        teardown),
        cmocka_unit_test_setup_teardown(a_killed_replay_is_an_error, setup_empty, teardown),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
