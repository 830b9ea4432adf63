/* Whose fault it is when a copy of the state turns out to be no good. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <cmocka.h>

#include <fcntl.h>
#include <unistd.h>

#include "node/runtime/install_read.h"
#include "tests/unit/support/runs_scene.h"

static const atomic_bool never = false;

static struct copy_total total_of(const struct world *w, enum copy_sum_kind kind)
{
    struct copy_total total = {.kind = kind};
    struct copy_sum sum;
    FILE *f = fopen(w->path, "r");
    int c;

    assert_non_null(f);
    copy_sum_begin(&sum, kind);
    while ((c = fgetc(f)) != EOF) {
        copy_sum_add(&sum, &(uint8_t){(uint8_t)c}, 1);
    }
    fclose(f);
    copy_sum_end(&sum, total.sum);
    return total;
}

static void make_copy(struct world *w)
{
    open_store(w);
    commit_on(w, COMMITS);
    w->store.close(w->store.impl);
}

/* Where the state's first page says what it is. */
static void damage(const struct world *w)
{
    int fd = open(w->path, O_WRONLY);

    assert_true(fd >= 0);
    assert_int_equal(pwrite(fd, "damage", 6, 16), 6);
    close(fd);
}

static void expect(struct world *w, const struct copy_total *total, int result, const char *why)
{
    _Atomic uint64_t checked_bytes = 0;

    assert_int_equal(install_read(w->path, total, &never, &checked_bytes, &w->fault), result);
    assert_true(result != READ_WHOLE || checked_bytes > 0);
    if (why != NULL && strstr(w->fault.text, why) == NULL) {
        fail_msg("%s", w->fault.text);
    }
}

static void test_whole(void **state)
{
    struct world *w = *state;
    struct copy_total total;

    make_copy(w);
    total = total_of(w, COPY_SUM_CRC64);
    expect(w, &total, READ_WHOLE, NULL);
}

static void test_the_sender_is_blamed_for_what_it_sent(void **state)
{
    struct world *w = *state;
    struct copy_total total;

    make_copy(w);
    damage(w);
    total = total_of(w, COPY_SUM_CRC64);
    expect(w, &total, READ_DAMAGED_THERE, "is damaged");
    total = total_of(w, COPY_SUM_BLAKE2B);
    expect(w, &total, READ_DAMAGED_THERE, "is damaged");
}

static void test_nobody_else_is_blamed_for_this_disk(void **state)
{
    struct world *w = *state;
    struct copy_total total;

    make_copy(w);
    total = total_of(w, COPY_SUM_CRC64);
    damage(w);
    expect(w, &total, READ_DAMAGED_HERE, "differs from what was received");
}

static void test_what_cannot_be_read_is_not_damaged(void **state)
{
    const uint8_t later[] = {FORMAT_WITH_BLOCKS + 1, TABLE_COUNT};
    struct world *w = *state;
    struct copy_total total;

    make_copy(w);
    write_record(w, "florin", later, sizeof later);
    total = total_of(w, COPY_SUM_CRC64);
    expect(w, &total, READ_UNUSABLE, "newer format");
    assert_int_equal(unlink(w->path), 0);
    expect(w, &total, READ_UNUSABLE, "can't be opened");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(test_whole, setup, teardown),
        cmocka_unit_test_setup_teardown(test_the_sender_is_blamed_for_what_it_sent, setup,
                                        teardown),
        cmocka_unit_test_setup_teardown(test_nobody_else_is_blamed_for_this_disk, setup, teardown),
        cmocka_unit_test_setup_teardown(test_what_cannot_be_read_is_not_damaged, setup, teardown),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
