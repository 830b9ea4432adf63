/* The order in which threads get their turns. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <cmocka.h>

#include <sched.h>

#include "api/throttle/turns.h"

enum { PATIENCE_MS = 60000, ROUNDS = 20 };

struct rig {
    struct turns turns;
    bool served; /* guarded by the only turn */
};

static void *wait_for_turn(void *context)
{
    struct rig *r = context;

    if (turns_take(&r->turns, PATIENCE_MS) == 0) {
        r->served = true;
        turns_end(&r->turns);
    }
    return NULL;
}

static bool has_waiter(struct turns *t)
{
    pthread_mutex_lock(&t->lock);
    const bool waits = t->waiting > 0;

    pthread_mutex_unlock(&t->lock);
    return waits;
}

/* A download of payments asks for its next turn at once, and must not keep another list waiting. */
static void whoever_asks_again_goes_behind_a_waiter(void **state)
{
    struct rig r;
    pthread_t waiter;

    (void)state;
    turns_init(&r.turns, 1);
    assert_int_equal(turns_take(&r.turns, 0), 0);
    for (int round = 0; round < ROUNDS; round++) {
        r.served = false;
        pthread_create(&waiter, NULL, wait_for_turn, &r);
        while (!has_waiter(&r.turns)) {
            sched_yield();
        }
        turns_end(&r.turns);
        assert_int_equal(turns_take(&r.turns, PATIENCE_MS), 0);
        assert_true(r.served);
        pthread_join(waiter, NULL);
    }
    turns_release(&r.turns);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(whoever_asks_again_goes_behind_a_waiter),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
