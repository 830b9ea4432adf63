/* What commands will need is looked up while they wait: only when the loop has waited for the disk,
 * where they will look, and beside everything else that the loop does. */
#define _GNU_SOURCE /* pthread_setattr_default_np */
#include "tests/unit/support/machine_fixture.h"

#include <pthread.h>
#include <stdatomic.h>
#include <unistd.h>

#include "node/runtime/binding.h"
#include "node/tasks/prefetch.h"
#include "statemachine/types/dialect/play.h"

enum { ROUNDS = 60, COMMANDS = 20, PATIENCE_MS = 60000 };
enum { ENTRY = 7, MANY = 5000, LOOK_US = 20000 };

/* How often each table was asked for a place; and how often a thread "has waited". */
static atomic_uint asked[TABLE_COUNT];
static atomic_long waited;

static long waits(void)
{
    return atomic_load(&waited);
}

/* The store's own functions, with an ear at the door. */
static struct store real, real_view;
static atomic_int views; /* open now */
static atomic_uint closed;

static atomic_bool disk_hangs, woken;

static void wake(void *context)
{
    (void)context;
    woken = true;
}

static int listening_fetch(void *impl, enum store_table table, struct slice key,
                           struct slice *value, struct fault *fault)
{
    while (disk_hangs) {
        usleep(1000);
    }
    atomic_fetch_add(&asked[table], 1);
    return real_view.fetch(impl, table, key, value, fault);
}

static void listening_close(void *impl)
{
    real_view.close(impl);
    atomic_fetch_sub(&views, 1);
    atomic_fetch_add(&closed, 1);
}

static int listening_view(void *impl, struct store *view, struct fault *fault)
{
    int rc = real.view(impl, view, fault);

    if (rc == 0) {
        atomic_fetch_add(&views, 1);
        view->fetch = listening_fetch;
        view->close = listening_close;
    }
    return rc;
}

static int listen_in(void **state)
{
    struct fixture *f;
    struct store *store;
    unsigned i;

    setup(state);
    f = *state;
    for (i = 0; i < TABLE_COUNT; i++) {
        atomic_store(&asked[i], 0);
    }
    atomic_store(&waited, 0);
    store = &f->machine->state.layers.store;
    real = *store;
    assert_int_equal(real.view(real.impl, &real_view, &f->fault), 0);
    real_view.close(real_view.impl);
    store->view = listening_view;
    resident_free(f->machine->state.layers.resident); /* players would be in memory */
    f->machine->state.layers.resident = NULL;
    /* Two: what the last one wrote is still in memory, and needs no look. */
    if (fixture_checkpoint(f) != 0) {
        return -1;
    }
    apply(f, create(COMMAND_PLAYER_CREATE, "zoe"));
    return fixture_checkpoint(f);
}

static void await(enum store_table table, unsigned n)
{
    int tries;

    for (tries = 0; atomic_load(&asked[table]) < n && tries < PATIENCE_MS; tries++) {
        usleep(1000);
    }
    assert_true(atomic_load(&asked[table]) >= n);
}

/* The next look is some milliseconds after the last one. */
static void want(struct prefetch *p)
{
    while (!prefetch_wanted(p)) {
        atomic_fetch_add(&waited, 1000);
        usleep(1000);
    }
}

/* No view may be left: the machine is closed next. */
static void end(struct prefetch *p)
{
    prefetch_close(p);
    assert_int_equal(atomic_load(&views), 0);
    prefetch_free(p);
}

static void tell(struct prefetch *p, const struct command *c)
{
    struct bytes bytes;

    bytes_init(&bytes);
    command_encode(c, &bytes);
    prefetch_tell(p, ENTRY, (struct slice){(const char *)bytes.base, bytes.len});
    bytes_release(&bytes);
}

static void who_never_waits_wants_nothing(void **state)
{
    struct fixture *f = *state;
    struct prefetch *p = prefetch_new(waits, wake, NULL);
    int i;

    prefetch_open(p, f->machine);
    for (i = 0; i < 30; i++) {
        assert_false(prefetch_wanted(p));
        usleep(1000);
    }
    want(p);
    assert_true(prefetch_wanted(p)); /* for some time */
    prefetch_close(p);
    assert_false(prefetch_wanted(p)); /* another machine has not waited yet */
    prefetch_free(p);
}

/* What a fetched state's first commands need is read with all the rest (recall.h): threads that
 * look for it as well took a processor from everybody. */
static void nothing_is_wanted_while_all_is_read(void **state)
{
    struct fixture *f = *state;
    struct prefetch *p = prefetch_new(waits, wake, NULL);
    bool recalling = false;
    struct binding binding = {.machine = &f->machine, .prefetch = p, .recalling = &recalling};
    struct fsm fsm;

    binding_init(&fsm, &binding);
    prefetch_open(p, f->machine);
    want(p);
    assert_true(fsm.waits(fsm.impl));
    assert_true(fsm.ready(fsm.impl));
    recalling = true;
    assert_false(fsm.waits(fsm.impl));
    assert_false(fsm.ready(fsm.impl));
    end(p);
}

static void a_bet_is_looked_up_where_it_will_look(void **state)
{
    struct fixture *f = *state;
    struct prefetch *p = prefetch_new(waits, wake, NULL);
    struct command c = money(COMMAND_BET, "demo", "b-1", "alice", "EUR", 1);
    int tries;

    c.session = slice_of("s-1");
    prefetch_open(p, f->machine);
    want(p);
    tell(p, &c);
    await(TABLE_PLAYER, 1);
    await(TABLE_BALANCE, 1);
    await(TABLE_SESSION, 1);
    /* The store could not use its old pages again. */
    for (tries = 0; atomic_load(&views) > 0 && tries < PATIENCE_MS; tries++) {
        usleep(1000);
    }
    assert_int_equal(atomic_load(&views), 0);
    prefetch_close(p);
    /* The filter knows its id to be new. */
    assert_true(machine_knows_ids(f->machine));
    assert_int_equal(atomic_load(&asked[TABLE_TRANSACTION]), 0);
    prefetch_free(p);
}

static void what_is_in_memory_is_not_looked_up(void **state)
{
    struct fixture *f = *state;
    struct prefetch *p = prefetch_new(waits, wake, NULL);
    struct command known = money(COMMAND_BET, "demo", "b-1", "zoe", "EUR", 1);
    struct command deposit = money(COMMAND_DEPOSIT, "bank", "d-1", "zoe", "EUR", 5);
    struct command c = money(COMMAND_BET, "demo", "b-2", "alice", "EUR", 1);

    deposit.gateway = slice_of("bank");
    apply(f, deposit);
    prefetch_open(p, f->machine);
    want(p);
    tell(p, &known);
    tell(p, &c);
    await(TABLE_BALANCE, 1);
    prefetch_close(p);
    assert_int_equal(atomic_load(&asked[TABLE_BALANCE]), 1);
    prefetch_free(p);
}

static void crowd_filter(struct fixture *f)
{
    const struct seen_filter *filter = &f->machine->state.layers.seen.whole;

    memset(filter->words, 0xff, filter->n_lines * SEEN_LINE_BYTES);
}

static void an_id_that_the_filter_mistakes_is_looked_up(void **state)
{
    struct fixture *f = *state;
    struct prefetch *p = prefetch_new(waits, wake, NULL);
    struct command c = money(COMMAND_BET, "demo", "b-1", "alice", "EUR", 1);

    crowd_filter(f);
    c.round = slice_of("r-1");
    prefetch_open(p, f->machine);
    want(p);
    tell(p, &c);
    await(TABLE_TRANSACTION, 1);
    await(TABLE_ROUND, 1);
    end(p);
}

static void each_item_of_a_call_is_looked_up(void **state)
{
    struct fixture *f = *state;
    struct prefetch *p = prefetch_new(waits, wake, NULL);
    struct command c = {.type = COMMAND_ATOMIC,
                        .principal = slice_of("demo"),
                        .player = slice_of("bob"),
                        .currency = slice_of("EUR"),
                        .n_items = 2,
                        .items = {{.type = COMMAND_BET, .id = slice_of("a"), .amount = whole(1)},
                                  {.type = COMMAND_WIN, .id = slice_of("b"), .amount = whole(2)}}};

    crowd_filter(f);
    prefetch_open(p, f->machine);
    want(p);
    tell(p, &c);
    await(TABLE_TRANSACTION, 2);
    end(p);
}

static void each_step_of_a_long_play_is_looked_up(void **state)
{
    enum { STEPS = 100 };
    static const uint8_t token[SECRET_HASH_BYTES] = {1};
    struct fixture *f = *state;
    struct prefetch *p = prefetch_new(waits, wake, NULL);
    struct command c = {.type = COMMAND_PLAY,
                        .principal = slice_of("demo"),
                        .player = slice_of("bob"),
                        .currency = slice_of("EUR"),
                        .token_hash = token};
    struct bytes payload = {0};
    char id[32];

    bytes_append_u8(&payload, 0);
    for (int i = 0; i < STEPS; i++) {
        snprintf(id, sizeof id, "step-%d", i);
        play_step_append(&payload,
                         &(struct play_step){COMMAND_BET, .id = slice_of(id),
                                             .reference = slice_of(id), .amount = slice_of("1")});
    }
    c.payload = slice_of_bytes(&payload);
    crowd_filter(f);
    prefetch_open(p, f->machine);
    want(p);
    tell(p, &c);
    await(TABLE_TOKEN, 1);
    await(TABLE_TRANSACTION, STEPS);
    await(TABLE_REFERENCE, STEPS);
    end(p);
    bytes_release(&payload);
}

static void a_win_looks_up_the_bonus_of_its_bet(void **state)
{
    struct fixture *f = *state;
    struct prefetch *p = prefetch_new(waits, wake, NULL);
    struct command key = create(COMMAND_KEY_CREATE, "shop-key");
    struct command grant = money(COMMAND_BONUS_GRANT, "shop", "g-1", "zoe", "EUR", 10);
    struct command bet = money(COMMAND_BET, "demo", "b-1", "zoe", "EUR", 1);
    struct command win = money(COMMAND_WIN, "demo", "w-1", "zoe", "EUR", 1);
    struct bytes terms = {0};

    assert_int_equal(fixture_upgrade(f, 2), 0);
    assert_int_equal(fixture_upgrade(f, 3), 0);
    key.principal = slice_of("shop");
    key.role = ROLE_PLATFORM;
    key.secret_hash = (const uint8_t[SECRET_HASH_BYTES]){1};
    apply(f, key);
    bonus_terms_append(&terms, &(struct bonus_terms){3600, .wagering = 1});
    grant.payload = slice_of_bytes(&terms);
    apply(f, grant);
    bet.round = slice_of("r-1");
    apply(f, bet);
    assert_int_equal(f->outcome.verdict, VERDICT_APPLIED);
    assert_int_equal(fixture_checkpoint(f), 0);
    apply(f, create(COMMAND_PLAYER_CREATE, "yves"));
    assert_int_equal(fixture_checkpoint(f), 0);

    win.bet = slice_of("b-1");
    prefetch_open(p, f->machine);
    want(p);
    tell(p, &win);
    await(TABLE_BONUS, 1 + 2 + 3); /* rows that the wallet, the round and the bet lead to */
    end(p);
    bytes_release(&terms);
}

static void an_entry_waits_for_its_fetch_but_not_for_ever(void **state)
{
    struct fixture *f = *state;
    struct prefetch *p = prefetch_new(waits, wake, NULL);
    struct command c = money(COMMAND_BET, "demo", "b-1", "alice", "EUR", 1);

    prefetch_open(p, f->machine);
    want(p);
    disk_hangs = true;
    tell(p, &c);
    const uint64_t until_us = prefetch_wait_until_us(p, ENTRY, 0);

    assert_int_not_equal(until_us, 0);
    assert_int_equal(prefetch_wait_until_us(p, ENTRY - 1, 0), 0);
    assert_int_equal(prefetch_wait_until_us(p, ENTRY, until_us), 0);
    disk_hangs = false;
    while (!woken) {
        usleep(1000);
    }
    assert_int_equal(prefetch_wait_until_us(p, ENTRY, 0), 0);
    end(p);
}

/* Also where no thread is ever without a command: the store could not use its old pages again. */
static void an_older_state_is_not_kept(void **state)
{
    struct fixture *f = *state;
    struct prefetch *p = prefetch_new(waits, wake, NULL);
    struct command c = money(COMMAND_BET, "demo", "b-1", "alice", "EUR", 1);
    unsigned before;
    int tries;

    prefetch_open(p, f->machine);
    want(p);
    tell(p, &c);
    await(TABLE_PLAYER, 1);
    before = atomic_load(&closed);
    prefetch_renew(p);
    for (tries = 0; atomic_load(&closed) == before && tries < PATIENCE_MS; tries++) {
        tell(p, &c);
        usleep(1000);
    }
    assert_int_not_equal(atomic_load(&closed), before);
    end(p);
}

/* A system that is out of threads has some again later. */
static void it_goes_on_when_there_are_threads_again(void **state)
{
    struct fixture *f = *state;
    struct prefetch *p = prefetch_new(waits, wake, NULL);
    struct command c = money(COMMAND_BET, "demo", "b-1", "alice", "EUR", 1);
    pthread_attr_t usual, greedy;
    int i;

    assert_int_equal(pthread_getattr_default_np(&usual), 0);
    assert_int_equal(pthread_attr_init(&greedy), 0);
    assert_int_equal(pthread_attr_setstacksize(&greedy, (size_t)1 << 50), 0);
    assert_int_equal(pthread_setattr_default_np(&greedy), 0);
    prefetch_open(p, f->machine);
    want(p);
    for (i = 0; i < MANY; i++) {
        tell(p, &c);
    }
    assert_int_equal(pthread_setattr_default_np(&usual), 0);
    atomic_fetch_add(&waited, 1000);
    usleep(LOOK_US);
    want(p);
    tell(p, &c);
    await(TABLE_PLAYER, 1);
    end(p);
    pthread_attr_destroy(&greedy);
    pthread_attr_destroy(&usual);
}

/* Checkpoints exchange the state that the threads look at; an audit finds all of it whole. */
static void it_goes_on_beside_bets_and_checkpoints(void **state)
{
    struct fixture *f = *state;
    struct prefetch *p = prefetch_new(waits, wake, NULL);
    char id[32];
    int i, k;

    prefetch_open(p, f->machine);
    for (i = 0; i < ROUNDS; i++) {
        want(p);
        for (k = 0; k < COMMANDS; k++) {
            struct command c = money(COMMAND_BET, "demo", id, players[k % PLAYERS], "EUR", 0);

            c.amount = (struct decimal){1, 5};
            snprintf(id, sizeof id, "b-%d-%d", i, k);
            c.id = slice_of(id);
            tell(p, &c);
            apply(f, c);
            assert_int_equal(f->outcome.verdict, VERDICT_APPLIED);
        }
        assert_int_equal(fixture_checkpoint(f), 0);
        prefetch_renew(p);
    }
    end(p);
    if (machine_audit(f->machine, &f->fault) != 0) {
        fail_msg("%s", f->fault.text);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(who_never_waits_wants_nothing, listen_in, teardown),
        cmocka_unit_test_setup_teardown(nothing_is_wanted_while_all_is_read, listen_in, teardown),
        cmocka_unit_test_setup_teardown(a_bet_is_looked_up_where_it_will_look, listen_in, teardown),
        cmocka_unit_test_setup_teardown(what_is_in_memory_is_not_looked_up, listen_in, teardown),
        cmocka_unit_test_setup_teardown(an_id_that_the_filter_mistakes_is_looked_up, listen_in,
                                        teardown),
        cmocka_unit_test_setup_teardown(each_item_of_a_call_is_looked_up, listen_in, teardown),
        cmocka_unit_test_setup_teardown(each_step_of_a_long_play_is_looked_up, listen_in, teardown),
        cmocka_unit_test_setup_teardown(an_entry_waits_for_its_fetch_but_not_for_ever, listen_in,
                                        teardown),
        cmocka_unit_test_setup_teardown(a_win_looks_up_the_bonus_of_its_bet, listen_in, teardown),
        cmocka_unit_test_setup_teardown(an_older_state_is_not_kept, listen_in, teardown),
        cmocka_unit_test_setup_teardown(it_goes_on_when_there_are_threads_again, listen_in,
                                        teardown),
        cmocka_unit_test_setup_teardown(it_goes_on_beside_bets_and_checkpoints, listen_in,
                                        teardown),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
