/* When the report indexer copies, and offers to rest. The offers are counted, and it never sleeps;
 * test_pace.c checks how long a rest is. */
#include "tests/unit/support/machine_fixture.h"

#include "consensus/gate/gate.h"
#include "node/os/folders.h"
#include "node/reporting/database/database.h"
#include "node/reporting/feed_source.h"
#include "node/reporting/read_model.h"

enum { PLAYERS_ADDED = 300, PATIENCE_MS = 600000 };

static struct pressure pressure;
static const struct reports *reports;
static atomic_uint_fast64_t last_seq; /* 0 while offers do not count */
static atomic_uint offers_reading, offers_writing;

/* The linker calls this in place of pace_yield. */
void count_offer(struct work_pace *pace) __asm__("__wrap_pace_yield");

void count_offer(struct work_pace *pace)
{
    if (last_seq == 0 || pace->pressure != &pressure) {
        return;
    }
    if (reports->status(reports->impl).seq < last_seq) {
        offers_reading++;
    } else {
        offers_writing++;
    }
}

/* Returns the last committed entry, or 0 if `seq` is not committed in time. */
static uint64_t ask_for(uint64_t seq, unsigned timeout_ms)
{
    struct report_snapshot *snapshot;
    struct fault fault;
    enum reports_result result =
        reports->open(reports->impl, &seq, timeout_ms, false, &snapshot, &fault);

    if (result == REPORTS_BEHIND) {
        return 0;
    }
    assert_int_equal(result, REPORTS_OK);
    reports->close(snapshot);
    return seq;
}

/* Indexes the ledger after a request has asked for `wanted_seq`. */
static void index_ledger(struct fixture *f, uint64_t wanted_seq)
{
    char directory[256];
    struct gate *gate = gate_new(&(struct gate_options){0});

    fixture_folder(directory);
    struct read_model *model = read_model_start(&(struct read_model_options){
        .directory = directory, .gate = gate, .machine = f->machine, .pressure = &pressure});

    reports = read_model_backend(model);
    ask_for(0, PATIENCE_MS);
    ask_for(wanted_seq, 0);
    offers_reading = offers_writing = 0;
    last_seq = machine_sequence(f->machine);
    gate_publish(gate, &(struct gate_view){.applied_seq = last_seq});
    while (ask_for(0, PATIENCE_MS) < last_seq) {
        usleep(1000);
    }
    read_model_stop(model);
    read_model_free(model);
    last_seq = 0;
    gate_free(gate);
    database_remove(directory);
    fixture_remove(directory);
}

static int setup_ledger(void **state)
{
    char name[16];

    assert_int_equal(setup(state), 0);
    for (unsigned i = 0; i < PLAYERS_ADDED; i++) {
        snprintf(name, sizeof name, "p%u", i);
        struct command deposit = money(COMMAND_DEPOSIT, "bank", name, name, "EUR", 1);

        deposit.gateway = deposit.principal;
        apply(*state, create(COMMAND_PLAYER_CREATE, name));
        apply(*state, deposit);
    }
    return fixture_checkpoint(*state);
}

static void it_yields_while_it_reads_and_while_it_writes(void **state)
{
    index_ledger(*state, 0);
    assert_true(offers_reading >= PLAYERS_ADDED / 16);
    assert_true(offers_writing > 0);
}

static void it_does_not_yield_while_a_request_waits_for_this_batch(void **state)
{
    struct fixture *f = *state;

    index_ledger(f, machine_sequence(f->machine));
    assert_int_equal(offers_reading + offers_writing, 0);
}

static void a_request_does_not_hurry_a_long_rebuild(void **state)
{
    index_ledger(*state, 100000000);
    assert_true(offers_reading > 0);
}

static atomic_uint n_downloads;

bool answer_head(void) __asm__("__wrap_feed_source_head");
int count_download(void) __asm__("__wrap_read_model_download");

bool answer_head(void)
{
    return true;
}

int count_download(void)
{
    n_downloads++;
    return 0;
}

static void it_asks_for_a_copy_once_it_lacks_most_of_a_large_ledger(void **state)
{
    struct fixture *f = *state;
    struct gate *gate = gate_new(&(struct gate_options){0});
    uint64_t seq = machine_sequence(f->machine);
    char directory[256];

    fixture_folder(directory);
    gate_close(gate);
    gate_publish(gate, &(struct gate_view){.applied_seq = seq});
    struct read_model *model = read_model_start(&(struct read_model_options){
        .directory = directory, .gate = gate, .machine = f->machine, .pressure = &pressure});

    reports = read_model_backend(model);
    assert_int_equal(ask_for(seq, PATIENCE_MS), seq);
    assert_int_equal(n_downloads, 0);
    gate_publish(gate, &(struct gate_view){.applied_seq = 2 * seq + 1000000});
    for (int ms = 0; n_downloads == 0 && ms < PATIENCE_MS; ms++) {
        usleep(1000);
    }
    assert_true(n_downloads > 0);
    assert_int_equal(ask_for(seq, 0), seq); /* nobody had one, so it keeps its own */
    read_model_stop(model);
    read_model_free(model);
    gate_free(gate);
    assert_int_equal(folder_remove(directory, &f->fault), 0);
}

int scan_without_a_loop(struct feed_source *source, const struct feed_scan *scan,
                        struct fault *fault) __asm__("__wrap_feed_source_scan");

/* No main loop runs here, so the entries beyond the checkpoint never arrive. */
int scan_without_a_loop(struct feed_source *source, const struct feed_scan *scan,
                        struct fault *fault)
{
    return feed_source_scan_checkpoint(source, scan, fault);
}

static atomic_uint n_thread_starts, n_progress_lines;

static void count_line(struct reporter *reporter, enum level level, const char *room,
                       const char *message, const char *fields)
{
    (void)reporter;
    (void)level;
    (void)room;
    (void)fields;
    n_thread_starts += strcmp(message, "reading the ledger on more threads") == 0;
    n_progress_lines += strcmp(message, "indexing the ledger") == 0;
}

static bool counts_one(const atomic_uint *counter)
{
    for (int ms = 0; *counter == 0 && ms < PATIENCE_MS; ms++) {
        usleep(1000);
    }
    return *counter > 0;
}

/* Frees the model once it has tried to read a page while far behind. */
static void stop_after_a_page(struct read_model *model)
{
    assert_true(counts_one(&n_progress_lines));
    read_model_stop(model);
    read_model_free(model);
    n_progress_lines = 0;
}

static void only_a_database_that_opens_far_behind_gets_threads(void **state)
{
    struct fixture *f = *state;
    struct gate *gate = gate_new(&(struct gate_options){0});
    struct reporter reporter = {.line = count_line};
    const uint64_t seq = machine_sequence(f->machine);
    char directory[256];
    const struct read_model_options options = {
        .directory = directory, .gate = gate, .machine = f->machine, .reporter = &reporter};

    fixture_folder(directory);
    gate_close(gate);
    gate_publish(gate, &(struct gate_view){.applied_seq = seq});
    struct read_model *model = read_model_start(&options);

    reports = read_model_backend(model);
    assert_int_equal(ask_for(seq, PATIENCE_MS), seq);
    gate_publish(gate, &(struct gate_view){.applied_seq = seq + 2000000});
    stop_after_a_page(model);
    assert_int_equal(n_thread_starts, 0);
    stop_after_a_page(read_model_start(&options));
    assert_int_equal(n_thread_starts, 1);
    gate_free(gate);
    assert_int_equal(folder_remove(directory, &f->fault), 0);
}

/* Threads that found no usable checkpoint would end for good. Here the store is detached. */
static void the_threads_wait_for_a_usable_checkpoint(void **state)
{
    struct fixture *f = *state;
    struct gate *gate = gate_new(&(struct gate_options){0});
    struct reporter reporter = {.line = count_line};
    char directory[256];

    n_thread_starts = 0;
    fixture_folder(directory);
    gate_close(gate);
    struct read_model *model = read_model_start(&(struct read_model_options){
        .directory = directory, .gate = gate, .machine = f->machine, .reporter = &reporter});

    reports = read_model_backend(model);
    ask_for(0, PATIENCE_MS);
    read_model_attach(model, NULL);
    gate_publish(gate, &(struct gate_view){.applied_seq = 2000000});
    assert_true(counts_one(&n_progress_lines));
    assert_int_equal(n_thread_starts, 0);
    read_model_attach(model, f->machine);
    assert_true(counts_one(&n_thread_starts));
    stop_after_a_page(model);
    gate_free(gate);
    assert_int_equal(folder_remove(directory, &f->fault), 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(it_yields_while_it_reads_and_while_it_writes),
        cmocka_unit_test(it_does_not_yield_while_a_request_waits_for_this_batch),
        cmocka_unit_test(a_request_does_not_hurry_a_long_rebuild),
        cmocka_unit_test(it_asks_for_a_copy_once_it_lacks_most_of_a_large_ledger),
        cmocka_unit_test(only_a_database_that_opens_far_behind_gets_threads),
        cmocka_unit_test(the_threads_wait_for_a_usable_checkpoint),
    };

    return cmocka_run_group_tests(tests, setup_ledger, teardown);
}
