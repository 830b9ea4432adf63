/* The queue of delayed responses: its room, and who owns a connection. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <cmocka.h>

#include <sys/socket.h>
#include <unistd.h>

#include "api/throttle/delays.h"
#include "consensus/os/system_clock.h"

enum { ROOM = 4, DELAY_US = 100000 };

/* Ends the server's side as CivetWeb does, and returns the client's. */
static int respond(struct delays *delays, struct delay delay, bool has_room)
{
    int ends[2];

    assert_int_equal(socketpair(AF_UNIX, SOCK_STREAM, 0, ends), 0);
    assert_int_equal(delays_add(delays, delay, ends[0], slice_of("late")), has_room);
    if (!has_room) {
        assert_int_equal(write(ends[0], "soon", 4), 4);
    }
    shutdown(ends[0], SHUT_WR);
    close(ends[0]);
    return ends[1];
}

static void expect_response(int client, const char *expected)
{
    char text[8] = "";

    assert_int_equal(recv(client, text, sizeof text - 1, MSG_WAITALL), 4);
    assert_string_equal(text, expected);
    close(client);
}

static void a_response_outlives_the_workers_close(void **state)
{
    struct delays *delays = delays_new(ROOM);
    const struct delay delay = {time_steady_us() + DELAY_US, .trusted = true};

    (void)state;
    close(respond(delays, delay, true)); /* a client that has timed out */
    expect_response(respond(delays, delay, true), "late");
    assert_true(time_steady_us() >= delay.end_us);
    expect_response(respond(delays, delay, true), "late");
    delays_stop(delays);
    assert_int_equal(delays_count(delays), 0);
    delays_free(delays);
}

static void half_of_the_room_is_for_the_trusted(void **state)
{
    static const struct {
        bool trusted, has_room;
    } calls[] = {{false, true}, {false, true}, {false, false},
                 {true, true},  {true, true},  {true, false}};
    struct delays *delays = delays_new(ROOM);
    uint64_t end_us = time_steady_us() + 20 * DELAY_US;
    int clients[sizeof calls / sizeof *calls];

    (void)state;
    for (size_t i = 0; i < sizeof calls / sizeof *calls; i++) {
        clients[i] = respond(delays, (struct delay){end_us, calls[i].trusted}, calls[i].has_room);
    }
    delays_stop(delays);
    for (size_t i = 0; i < sizeof calls / sizeof *calls; i++) {
        expect_response(clients[i], calls[i].has_room ? "late" : "soon");
    }
    delays_free(delays);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_response_outlives_the_workers_close),
        cmocka_unit_test(half_of_the_room_is_for_the_trusted),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
