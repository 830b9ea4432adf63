/* The thread that reads players beside a node's loop; here the test is the loop. */
#define _GNU_SOURCE /* pthread_setattr_default_np */
#include "tests/unit/support/machine_fixture.h"
#include "statemachine/fetch.h"

#include <pthread.h>
#include <unistd.h>

#include "node/runtime/node_private.h"
#include "tests/unit/support/replica_host.h"

enum { MANY = 2500, LOOK_US = 100 }; /* more than fit into some parts */

/* What the loop has for the thread. */
void node_wake(void *node)
{
    (void)node;
}

uint64_t node_now_ms(void *node)
{
    (void)node;
    return 0;
}

void node_fatal(void *node, const struct fault *fault)
{
    (void)node;
    fprintf(stderr, "%s\n", fault->text);
    abort();
}

static struct node *open_node(struct fixture *f)
{
    struct machine_options options = {
        .changes_bytes_soft = 1 << 20, .changes_bytes_hard = 1 << 30, .resident_bytes = 4 << 20};
    struct node *n = calloc(1, sizeof *n);
    struct command c = money(COMMAND_DEPOSIT, "bank", "d-zoe", "zoe", "EUR", 100);
    struct store store;
    char name[16];
    int i;

    apply(f, create(COMMAND_PLAYER_CREATE, "zoe"));
    c.gateway = slice_of("bank");
    apply(f, c);
    for (i = 0; i < MANY; i++) {
        snprintf(name, sizeof name, "p%04d", i);
        apply(f, create(COMMAND_PLAYER_CREATE, name));
    }
    assert_int_equal(fixture_checkpoint(f), 0);
    machine_close(f->machine);
    assert_int_equal(store_lmdb_open(&store, f->folder, FIXTURE_MAP_BYTES, &f->fault), 0);
    assert_int_equal(machine_open(&f->machine, store, &options, &f->fault), 0);
    n->machine = f->machine;
    return n;
}

static void close_node(struct node *n)
{
    recall_stop(n);
    free(n);
}

/* She is in the last part. */
static bool holds_zoe(struct fixture *f)
{
    struct command c = money(COMMAND_BET, "demo", "asked", "zoe", "EUR", 1);

    bytes_clear(&f->command);
    command_encode(&c, &f->command);
    return (machine_lacks(f->machine, f->command.base, f->command.len) & FETCH_RECORDS) == 0;
}

/* Turns of the loop until the thread has ended. */
static void turn(struct node *n)
{
    do {
        recall_look(n);
        usleep(LOOK_US);
    } while (n->recall.busy != RECALL_NOTHING);
}

static void test_all_players(void **state)
{
    struct fixture *f = *state;
    struct node *n = open_node(f);

    turn(n);
    assert_true(holds_zoe(f));
    close_node(n);
}

/* At any moment: while a part waits for the loop, too. */
static void test_a_stop(void **state)
{
    struct fixture *f = *state;
    struct node *n = open_node(f);
    int i;

    for (i = 0; i < 50; i++) {
        recall_look(n);
        usleep((unsigned)(i % 10 * LOOK_US));
        if (i % 3 == 0) {
            recall_look(n);
        }
        recall_stop(n);
        assert_int_equal(n->recall.busy, RECALL_NOTHING);
    }
    close_node(n);
}

struct counter {
    struct reporter reporter;
    unsigned successes;
};

static void count(struct reporter *r, enum level level, const char *room, const char *message,
                  const char *fields)
{
    (void)level, (void)room, (void)fields;
    ((struct counter *)r)->successes += strstr(message, "balances were read") != NULL;
}

static void a_stopped_job_logs_no_success(void **state)
{
    struct counter log = {.reporter = {count, .least = LEVEL_DEBUG}};
    struct node *n = open_node(*state);

    n->reporter = &log.reporter;
    recall_look(n);
    recall_stop(n);
    assert_int_equal(log.successes, 0);
    turn(n);
    assert_int_equal(log.successes, 1);
    close_node(n);
}

/* A disk that was short of room for a moment is no reason to do without them for ever. */
static void test_room_again(void **state)
{
    struct fixture *f = *state;
    struct node *n = open_node(f);

    recall_look(n);
    n->room.is_short = true;
    turn(n);
    assert_false(holds_zoe(f));
    n->room.is_short = false;
    turn(n);
    assert_true(holds_zoe(f));
    close_node(n);
}

/* After another state came in: nothing is applied until they are there, or can't be had now. */
static void test_players_first(void **state)
{
    struct fixture *f = *state;
    struct node *n = open_node(f);
    struct host *h = host_new(3);

    n->replica = h->replica;
    recall_first(n);
    assert_true(n->recall.goes_first);
    do {
        recall_look(n);
        assert_true(n->recall.goes_first || holds_zoe(f));
        usleep(LOOK_US);
    } while (n->recall.goes_first);
    recall_stop(n);
    recall_first(n);
    n->room.is_short = true;
    recall_look(n);
    assert_false(n->recall.goes_first);
    close_node(n);
    host_free(h);
}

/* All wait for what a leader applies. */
static void test_a_leader_waits_for_none(void **state)
{
    struct fixture *f = *state;
    struct node *n = open_node(f);
    struct host *h = host_new(1);

    n->replica = h->replica;
    host_write_all(h);
    assert_true(driver_is_leader(replica_driver(h->replica)));
    recall_first(n);
    recall_look(n);
    assert_int_equal(n->recall.busy, RECALL_PLAYERS);
    assert_false(n->recall.goes_first);
    close_node(n);
    host_free(h);
}

static void look_without_threads(struct node *n)
{
    pthread_attr_t usual, greedy;

    assert_int_equal(pthread_getattr_default_np(&usual), 0);
    assert_int_equal(pthread_attr_init(&greedy), 0);
    assert_int_equal(pthread_attr_setstacksize(&greedy, (size_t)1 << 50), 0);
    assert_int_equal(pthread_setattr_default_np(&greedy), 0);
    recall_look(n);
    assert_int_equal(pthread_setattr_default_np(&usual), 0);
    assert_int_equal(n->recall.busy, RECALL_NOTHING);
    pthread_attr_destroy(&greedy);
    pthread_attr_destroy(&usual);
}

/* The node serves all the same, only slower. */
static void test_no_thread(void **state)
{
    struct node *n = open_node(*state);

    look_without_threads(n);
    close_node(n);
}

static void test_the_ids_are_read_once_a_thread_can_start(void **state)
{
    enum { IDS = 150000 }; /* too many to be read when the store is opened */
    struct fixture *f = *state;
    struct command c = money(COMMAND_WIN, "demo", "", "alice", "EUR", 1);
    struct node *n;
    char id[16];

    for (unsigned i = 0; i < IDS; i++) {
        snprintf(id, sizeof id, "w%u", i);
        c.id = slice_of(id);
        assert_int_equal(fixture_apply(f, &c), 0);
    }
    n = open_node(f);
    look_without_threads(n);
    assert_true(machine_is_reading(f->machine));
    turn(n);
    assert_false(machine_is_reading(f->machine));
    close_node(n);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(test_all_players, setup, teardown),
        cmocka_unit_test_setup_teardown(test_a_stop, setup, teardown),
        cmocka_unit_test_setup_teardown(a_stopped_job_logs_no_success, setup, teardown),
        cmocka_unit_test_setup_teardown(test_room_again, setup, teardown),
        cmocka_unit_test_setup_teardown(test_players_first, setup, teardown),
        cmocka_unit_test_setup_teardown(test_a_leader_waits_for_none, setup, teardown),
        cmocka_unit_test_setup_teardown(test_no_thread, setup, teardown),
        cmocka_unit_test_setup_teardown(test_the_ids_are_read_once_a_thread_can_start, setup,
                                        teardown),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
