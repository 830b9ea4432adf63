/* The last line of a process that dies while it applies a command. */
#include "tests/unit/support/machine_fixture.h"

#include <sys/resource.h>
#include <sys/wait.h>

#include "node/runtime/binding.h"

/* Applies two bets of entry 12 in a child. The signal comes in the second, or after it. */
static void die(struct fixture *f, int signal_number, bool within, char line[static 512])
{
    int pipe_ends[2], status;

    assert_int_equal(pipe(pipe_ends), 0);
    if (fork() == 0) {
        struct binding binding = {.machine = &f->machine};
        struct command bet = money(COMMAND_BET, "demo", "b1", "alice", "EUR", 1);
        struct bytes outcome = {0};
        struct fsm fsm;

        setrlimit(RLIMIT_CORE, &(struct rlimit){0});
        dup2(pipe_ends[1], STDERR_FILENO);
        binding_init(&fsm, &binding);
        crash_install();
        crash_watch_begin(&binding.crash);
        bytes_clear(&f->command);
        command_encode(&bet, &f->command);
        fsm.apply(fsm.impl, 12, 1, slice_of_bytes(&f->command), NULL, &f->fault);
        if (within) { /* writing the outcome there is a segmentation fault */
            outcome = (struct bytes){.base = (uint8_t *)8, .cap = 4096};
        }
        fsm.apply(fsm.impl, 12, 1, slice_of_bytes(&f->command), &outcome, &f->fault);
        if (signal_number == SIGABRT) {
            binding.crash.applying.command = slice_of_bytes(&f->command);
        }
        raise(signal_number == SIGABRT ? SIGABRT : SIGFPE);
        _exit(0);
    }
    close(pipe_ends[1]);
    memset(line, 0, 512);
    assert_true(read(pipe_ends[0], line, 511) >= 0);
    close(pipe_ends[0]);
    wait(&status);
    assert_true(WIFSIGNALED(status));
    assert_int_equal(WTERMSIG(status), signal_number);
}

static void a_crash_names_the_command(void **state)
{
    char line[512];

    die(*state, SIGSEGV, true, line);
    assert_non_null(strstr(line, "level=fatal room=node msg=\"stopped at command 12:2 (bet): "));
    die(*state, SIGABRT, false, line);
    assert_non_null(strstr(line, "stopped at command 12:2 (bet): "));
}

static void a_crash_between_commands_names_none(void **state)
{
    char line[512];

    die(*state, SIGFPE, false, line);
    if (strncmp(line, "qemu: ", 6) != 0) { /* the emulator's own line comes last */
        assert_string_equal(line, "");
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(a_crash_names_the_command, setup, teardown),
        cmocka_unit_test_setup_teardown(a_crash_between_commands_names_none, setup, teardown),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
