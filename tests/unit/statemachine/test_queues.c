/* A queue's list gives the same items with its partial index as without, whenever that was read. */
#include "tests/unit/support/machine_fixture.h"

enum { SEEDS = 12, STEPS = 400, GUESTS = 6, HOUR_MS = 3600000 };

static const struct {
    enum list_kind kind;
    enum item_state state;
} lists[] = {
    [QUEUE_WITHDRAWALS] = {LIST_WITHDRAWALS, ITEM_PENDING},
    [QUEUE_HELD_WINS] = {LIST_HELD_WINS, ITEM_HELD},
    [QUEUE_CLOSED_ACCOUNTS] = {LIST_PLAYERS, ITEM_CLOSED_WITH_FUNDS},
};

static unsigned pick(unsigned *seed, unsigned below)
{
    return (unsigned)rand_r(seed) % below;
}

static struct partial_index *partial_index_of(struct fixture *f, enum queue queue)
{
    return &f->machine->state.partial_indexes[queue];
}

static struct command by_staff(struct command c)
{
    const struct slice name = slice_of("olga");

    c.n_by = 1;
    c.by[0] = (typeof(c.by[0])){name, name, name, name, ROLE_OPERATOR, 1};
    return c;
}

/* Wins above 1 EUR are held. */
static void open_casino(struct fixture *f)
{
    fixture_open(f, 1);
    f->time_ms = UINT64_C(1000) * MS_PER_DAY;
    assert_int_equal(fixture_upgrade(f, FEATURE_LEVEL_7), 0);
    assert_int_equal(fixture_world(f, players, PLAYERS), 0);
    apply(f, (struct command){COMMAND_PRINCIPAL_UPDATE, .name = slice_of("demo"),
                              .role = ROLE_PROVIDER, .sets = SET_MAX_WINS, .n_max_wins = 1,
                              .max_wins = {{.currency = slice_of("EUR"), .amount = whole(1)}}});
    assert_int_equal(f->outcome.verdict, VERDICT_APPLIED);
}

static void read_queues(struct fixture *f)
{
    const atomic_bool never = false;

    assert_int_equal(machine_read_queues(f->machine, &never, &f->fault), 1);
}

static struct command withdrawal(const char *id, const char *player, unsigned hours)
{
    struct command c = money(COMMAND_WITHDRAW, "bank", id, player, "EUR", 1);

    c.gateway = slice_of("bank");
    c.expires_s = 3600 * hours;
    return c;
}

static struct command cancellation(const char *id)
{
    return (struct command){COMMAND_WITHDRAW_CANCEL, .principal = slice_of("bank"),
                            .original = slice_of(id)};
}

/* Guests have no money but their wins, so their accounts can often be closed. */
static void play(struct fixture *f, unsigned *seed, unsigned step)
{
    char id[16], earlier[16], guest[16];
    const unsigned kind = pick(seed, 8);
    const unsigned back = step - pick(seed, step < 12 ? step + 1 : 12);

    snprintf(id, sizeof id, "c%u", step);
    snprintf(earlier, sizeof earlier, "c%u", back);
    snprintf(guest, sizeof guest, "g%u", (kind == 4 ? back : step) % GUESTS + step / 40 * GUESTS);
    struct command c = money(COMMAND_WIN, "demo", id, guest, "EUR", 1 + pick(seed, 2));

    apply(f, create(COMMAND_PLAYER_CREATE, guest));
    if (kind <= 1) {
        c = withdrawal(id, players[pick(seed, PLAYERS)], 1 + pick(seed, 48));
    } else if (kind == 2) {
        c = cancellation(earlier);
    } else if (kind == 4) {
        c.type = COMMAND_ROLLBACK;
        c.original = slice_of(earlier);
        c.amount = whole(0);
    } else if (kind >= 6) {
        c = (struct command){COMMAND_PLAYER_UPDATE, .player = slice_of(guest), .sets = SET_STATUS,
                             .status = pick(seed, 4) > 0 ? PLAYER_CLOSED : PLAYER_ACTIVE};
    }
    apply(f, c);
}

/* Asked by a clock that is ahead of the ledger's. Returns the number of items. */
static unsigned read_list(struct fixture *f, enum queue queue, uint64_t ahead_ms, struct bytes *all)
{
    struct query q = {QUERY_LIST, .limit = 3, .list = {lists[queue].kind, lists[queue].state}};
    struct bytes in = {0}, out = {0};
    struct list_item item;
    struct answer a;
    unsigned n = 0;
    bool broken;

    do {
        bytes_clear(&in);
        query_encode(&q, &in);
        bytes_clear(&out);
        assert_int_equal(machine_query_at(f->machine, f->time_ms + ahead_ms, in.base, in.len, &out,
                                          &broken, &f->fault),
                         0);
        assert_int_equal(answer_decode(out.base, out.len, &a, &f->fault), 0);
        struct list_step step = list_step_of(a.payload);

        for (; list_step_next(&step, &item) == 1; n++) {
            list_item_append(&item, all);
        }
        q.list.cursor = step.cursor;
    } while (q.list.cursor.len > 0);
    bytes_release(&in);
    bytes_release(&out);
    return n;
}

static unsigned compare(struct fixture *f, enum queue queue, uint64_t ahead_ms)
{
    struct bytes with = {0}, without = {0};
    const unsigned n = read_list(f, queue, ahead_ms, &with);

    partial_index_of(f, queue)->is_whole = false;
    assert_int_equal(read_list(f, queue, ahead_ms, &without), n);
    partial_index_of(f, queue)->is_whole = true;
    assert_true(slice_equal(slice_of_bytes(&with), slice_of_bytes(&without)));
    bytes_release(&with);
    bytes_release(&without);
    return n;
}

static void upset(struct fixture *f, unsigned *seed)
{
    const unsigned kind = pick(seed, 100);

    if (kind < 10) {
        assert_int_equal(fixture_checkpoint(f), 0);
    } else if (kind < 12) {
        assert_int_equal(fixture_checkpoint(f), 0);
        assert_int_equal(fixture_reopen(f), 0);
    } else if (kind < 14) {
        f->time_ms -= 20 * HOUR_MS;
        apply(f, by_staff((struct command){COMMAND_CLOCK_RESET, .origin = f->index,
                                           .until_ms = f->time_ms}));
        assert_int_equal(machine_clock_ms(f->machine), f->time_ms);
    } else if (kind < 30) {
        read_queues(f);
    } else if (kind < 45) {
        machine_end_read_queues(f->machine);
    } else if (kind < 60) {
        assert_int_equal(machine_tidy_queues(f->machine, &f->fault), 0);
    } else {
        f->time_ms += HOUR_MS;
    }
}

static void a_partial_index_hides_no_item(void **state)
{
    unsigned seen[QUEUES] = {0};

    (void)state;
    for (unsigned first = 1; first <= SEEDS; first++) {
        unsigned seed = first;
        struct fixture f;

        open_casino(&f);
        for (unsigned step = 0; step < STEPS; step++) {
            const enum queue queue = QUEUE_WITHDRAWALS + pick(&seed, 3);

            play(&f, &seed, step);
            upset(&f, &seed);
            if (partial_index_of(&f, queue)->is_whole) {
                seen[queue] += compare(&f, queue, pick(&seed, 2) * 10 * HOUR_MS) > 0;
            }
        }
        fixture_close(&f);
    }
    for (enum queue queue = QUEUE_WITHDRAWALS; queue <= QUEUE_CLOSED_ACCOUNTS; queue++) {
        assert_true(seen[queue] > 100);
    }
}

static void ended_items_leave_without_a_list(void **state)
{
    struct fixture f;
    char id[16];

    (void)state;
    open_casino(&f);
    for (unsigned i = 0; i < 1000; i++) {
        snprintf(id, sizeof id, "w%u", i);
        apply(&f, withdrawal(id, players[i / 100 % PLAYERS], 1));
        assert_int_equal(f.outcome.verdict, VERDICT_APPLIED);
        assert_int_equal(machine_tidy_queues(f.machine, &f.fault), 0);
        if (i % 100 != 0) {
            apply(&f, cancellation(id));
        }
        assert_true(partial_index_count(partial_index_of(&f, QUEUE_WITHDRAWALS)) <= 30);
    }
    fixture_close(&f);
}

static void a_full_partial_index_waits_for_a_later_checkpoint(void **state)
{
    struct fixture f;

    (void)state;
    open_casino(&f);
    assert_int_equal(fixture_checkpoint(&f), 0);
    read_queues(&f);
    machine_end_read_queues(f.machine);
    assert_false(machine_may_read_queues(f.machine));
    apply(&f, money(COMMAND_WIN, "demo", "first", "alice", "EUR", 2));
    for (uint32_t i = 0; i < PARTIAL_INDEX_MAX; i++) { /* keys without a row */
        const uint32_t key[] = {UINT32_MAX, htobe32(i)};

        state_partial_index(&f.machine->state, QUEUE_HELD_WINS,
                            (struct slice){(const char *)key, sizeof key});
    }
    read_queues(&f);
    machine_end_read_queues(f.machine);
    assert_true(machine_may_read_queues(f.machine));

    apply(&f, money(COMMAND_WIN, "demo", "second", "alice", "EUR", 2));
    assert_int_equal(fixture_checkpoint(&f), 0);
    read_queues(&f);
    machine_end_read_queues(f.machine);
    assert_false(machine_may_read_queues(f.machine));
    assert_int_equal(compare(&f, QUEUE_HELD_WINS, 0), 2);
    assert_int_equal(machine_tidy_queues(f.machine, &f.fault), 0);
    assert_int_equal(partial_index_count(partial_index_of(&f, QUEUE_HELD_WINS)), 2);
    fixture_close(&f);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_partial_index_hides_no_item),
        cmocka_unit_test(ended_items_leave_without_a_list),
        cmocka_unit_test(a_full_partial_index_waits_for_a_later_checkpoint),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
