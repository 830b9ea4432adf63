#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <cmocka.h>

#include "api/v1/reports/output.h"

enum { PLAYERS = 60000, SOURCES = 3, STRIDE = 7919 };

struct report_snapshot {
    long n_offered;
};

/* Offers every player once per source, in scattered order. */
static int read_scattered(struct report_snapshot *snapshot, const struct report_query *query,
                          struct report_table *table, struct fault *fault)
{
    (void)query;
    (void)fault;
    for (long i = 0; i < SOURCES * PLAYERS && !table->stopped; i++, snapshot->n_offered++) {
        long player = i * STRIDE % PLAYERS;
        char name[24];

        snprintf(name, sizeof name, "%06ld", player);
        report_table_add(table, (struct slice[REPORT_KEYS]){[BY_PLAYER] = slice_of(name)}, 2,
                         &(struct sums){.of[SUM_BETS] = (wide_sum)INT64_MAX * player});
    }
    return 0;
}

static int expect_next(void *context, const struct report_row *row)
{
    uint64_t *expected = context, player;

    assert_int_equal(slice_number(report_row_key(row, BY_PLAYER), &player), 0);
    assert_int_equal(player, (*expected)++);
    assert_true(row->sums.of[SUM_BETS] == (wide_sum)INT64_MAX * player * SOURCES);
    return 0;
}

static const char *go_on(const void *run)
{
    (void)run;
    return NULL;
}

static const char *give_up(const void *run)
{
    (void)run;
    return "the client left";
}

static void a_download_reads_once_and_has_every_row_with_its_whole_sum(void **state)
{
    const struct reports backend = {.directory = ".", .read = read_scattered};
    struct report_snapshot snapshot = {0};
    struct report_run run = {&(struct report_request){0}, &backend, &snapshot,
                             .interruption = go_on};
    uint64_t rows = 0;

    (void)state;
    assert_int_equal(report_collect_rows(&run), 0);
    assert_int_equal(report_each_row(&run, expect_next, &rows), 0);
    assert_int_equal(rows, PLAYERS);
    assert_int_equal(snapshot.n_offered, SOURCES * PLAYERS);
    report_close_parts(&run);
}

static void an_interruption_stops_the_read(void **state)
{
    const struct reports backend = {.directory = ".", .read = read_scattered};
    struct report_snapshot snapshot = {0};
    struct report_run run = {&(struct report_request){0}, &backend, &snapshot,
                             .interruption = give_up};

    (void)state;
    assert_int_equal(report_collect_rows(&run), -1);
    assert_string_equal(run.fault.text, "the client left");
    assert_true(snapshot.n_offered < PLAYERS / 10);
}

static void downloads_leave_the_disk_reserve_alone(void **state)
{
    const struct reports backend = {
        .directory = ".", .min_free_bytes = INT64_MAX, .read = read_scattered};
    struct report_request request = {.definition = report_definition("players")};
    struct report_run run = {&request, &backend, &(struct report_snapshot){0},
                             .interruption = go_on};
    FILE *file = tmpfile();

    (void)state;
    request.zone = zone_open(slice_of("UTC"));
    request.query = (struct report_query){REPORT_PLAYERS, .group_by = REPORT_BIT(BY_PLAYER)};
    report_layout_init(&request.layout, request.definition, &request.query);
    assert_int_equal(report_collect_rows(&run), 0);
    assert_int_equal(report_write_xlsx(&run, file), -1);
    assert_non_null(strstr(run.fault.text, "low disk space"));
    zone_close(request.zone);
    report_close_parts(&run);
    fclose(file);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_download_reads_once_and_has_every_row_with_its_whole_sum),
        cmocka_unit_test(an_interruption_stops_the_read),
        cmocka_unit_test(downloads_leave_the_disk_reserve_alone),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
