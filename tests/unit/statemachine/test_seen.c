/* The filter of keys that were never put: it may forget nothing, and must be good for something. */
#include <pthread.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <cmocka.h>

#include <limits.h>
#include <sys/stat.h>

#include "statemachine/base/memory_limit.h"
#include "statemachine/store/layers.h"
#include "tests/unit/support/ledger_fixture.h"

enum { STORED = 5000, PUT = 100003 /* a prime */, UNKNOWN = 20000 };

static const uint8_t hash_key[CHANGES_HASH_KEY_BYTES] = {4, 5, 6};
static const atomic_bool never = false;

/* A store that has k000000 to k(n-1) in its table of transactions, of which only the list is read,
 * and fails when told to. */
struct fake {
    unsigned n;
    bool fails;
};

static struct slice key_of(unsigned n, char key[static 16])
{
    return (struct slice){key, (size_t)snprintf(key, 16, "k%06u", n)};
}

static uint64_t hash_of(enum store_table table, unsigned n)
{
    char key[16];

    return changes_hash(hash_key, table, key_of(n, key));
}

static int fake_each(void *impl, enum store_table table,
                     bool (*take)(void *context, struct slice key, struct slice value),
                     void *context, struct fault *fault)
{
    const struct fake *f = impl;
    uint8_t head[CHANGES_HASH_KEY_BYTES + 8] = {0}, le[8];
    uint64_t number = 0;
    unsigned i;

    assert_int_equal(table, TABLE_SEEN);
    if (f->fails) {
        return fault_set(fault, "it fails");
    }
    store_le64(head + CHANGES_HASH_KEY_BYTES, f->n);
    if (!take(context, (struct slice){(const char *)&number, 8},
              (struct slice){(const char *)head, sizeof head})) {
        return 0;
    }
    for (i = 0; i < f->n; i++) {
        number = htobe64(i + 1);
        store_le64(le, hash_of(TABLE_TRANSACTION, i));
        if (!take(context, (struct slice){(const char *)&number, 8},
                  (struct slice){(const char *)le, 5})) {
            return 0;
        }
    }
    return 1;
}

static int fake_commit(void *impl, const struct store_write *writes, size_t n, struct fault *fault)
{
    (void)impl;
    (void)writes;
    (void)n;
    return fault_set(fault, "nobody commits here");
}

static struct store store_of(struct fake *f)
{
    return (struct store){.impl = f, .each = fake_each, .commit = fake_commit};
}

static void knows(const struct seen *s, enum store_table table, unsigned from, unsigned to)
{
    for (; from < to; from++) {
        assert_false(seen_never(s, table, hash_of(table, from)));
    }
}

/* How many of keys that were never put are not known to be so. */
static unsigned mistaken(const struct seen *s, enum store_table table)
{
    unsigned i, n = 0;

    for (i = 0; i < UNKNOWN; i++) {
        n += !seen_never(s, table, hash_of(table, 700000 + i));
    }
    return n;
}

/* The loop puts while another thread reads: neither loses what the other one adds. Until it is
 * whole the filter may say no of nothing. */
static void *put_meanwhile(void *context)
{
    struct seen *s = context;
    unsigned i;

    for (i = STORED; i < STORED + PUT; i++) {
        seen_add(s, TABLE_TRANSACTION, hash_of(TABLE_TRANSACTION, i));
        assert_false(seen_never(s, TABLE_TRANSACTION, hash_of(TABLE_TRANSACTION, 777777)));
    }
    return NULL;
}

static void test_store_is_read(void **state)
{
    struct fake fake = {.n = STORED};
    struct store store = store_of(&fake);
    struct seen s;
    struct fault fault;
    pthread_t loop;

    (void)state;
    seen_init(&s, &store, 0);
    assert_true(seen_may_read(&s));
    assert_int_equal(pthread_create(&loop, NULL, put_meanwhile, &s), 0);
    assert_int_equal(seen_read(&s, &store, 0, &never, &fault), 1);
    assert_int_equal(pthread_join(loop, NULL), 0);
    assert_true(seen_is_reading(&s));
    seen_finish(&s);
    assert_false(seen_is_reading(&s));
    knows(&s, TABLE_TRANSACTION, 0, STORED + PUT);
    assert_true(mistaken(&s, TABLE_TRANSACTION) < UNKNOWN / 100);
    assert_true(seen_never(&s, TABLE_ROUND, hash_of(TABLE_ROUND, 1)));
    assert_false(seen_never(&s, TABLE_PLAYER, hash_of(TABLE_PLAYER, 1))); /* has no filter */
    seen_release(&s);
}

/* A full filter is followed by a larger one, which holds what the store has, what is not there yet,
 * and what is put while it is made: whatever the order of keys, and wherever a checkpoint stands.
 */
static void test_growth(void **state)
{
    struct store store;
    struct layers l;
    struct slice value;
    struct fault fault;
    char folder[256];
    size_t first_lines;
    unsigned i;

    (void)state;
    fixture_folder(folder);
    assert_int_equal(store_lmdb_open(&store, folder, FIXTURE_MAP_BYTES, &fault), 0);
    assert_int_equal(layers_open(&l, store, hash_key, 0, 0, &fault), 0);
    assert_int_equal(seen_read(&l.seen, &store, 0, &never, &fault), 1);
    seen_finish(&l.seen);
    first_lines = l.seen.whole.n_lines;
    for (i = 0; i < PUT; i++) {
        char key[16];

        layers_put(&l, TABLE_TRANSACTION, key_of(i * 7919 % PUT, key), slice_of("v"));
        if (i == PUT / 3 || i == PUT / 2) { /* millions more would take long */
            memset(l.seen.whole.words, 0xff, l.seen.whole.n_lines * SEEN_LINE_BYTES);
        }
        if (i % 7000 == 6000) {
            layers_freeze(&l);
            assert_false(seen_may_read(&l.seen)); /* what is frozen is not in the store */
        } else if (i % 7000 == 6500) {
            assert_int_equal(layers_write(&l, &fault), 0);
        } else if (i % 7000 == 6900) {
            assert_int_equal(layers_thaw(&l, &fault), 0);
        }
        if (i % 7000 == 5000 && seen_may_read(&l.seen)) {
            assert_int_equal(seen_read(&l.seen, &store, 0, &never, &fault), 1);
        } else if (i % 7000 == 5500 && seen_may_read(&l.seen)) {
            seen_finish(&l.seen);
        }
    }
    assert_int_equal(l.seen.whole.n_lines, 16 * first_lines);
    for (i = 0; i < PUT; i++) {
        char key[16];

        assert_int_equal(layers_get(&l, TABLE_TRANSACTION, key_of(i, key), &value, &fault), 1);
    }
    assert_true(mistaken(&l.seen, TABLE_TRANSACTION) < UNKNOWN / 50);
    layers_close(&l);
    store.close(store.impl);
    fixture_remove(folder);
}

static void test_first_size(void **state)
{
    struct fake small = {.n = 0};
    struct store store = store_of(&small);
    struct seen s;

    (void)state;
    seen_init(&s, &store, 0);
    assert_int_equal(s.next.n_lines * 64, 2 << 20);
    seen_release(&s);
    seen_init(&s, &store, 8 << 20);
    assert_int_equal(s.next.n_lines * 64, 8 << 20);
    seen_release(&s);
}

static void test_no_cap(void **state)
{
    struct seen s = {.most_lines = SIZE_MAX};

    (void)state;
    assert_true(seen_resize(&s, (256 << 20) / SEEN_LINE_BYTES));
    seen_finish(&s);
    memset(s.whole.words, 0xff, 1 << 20);
    seen_grow(&s);
    assert_int_equal(s.next.n_lines * SEEN_LINE_BYTES, 384 << 20);
    seen_release(&s);
}

/* Who only reads a store has no use for one. */
static void test_none_for_a_view(void **state)
{
    struct fake fake = {.n = 10};
    struct store store = store_of(&fake);
    struct seen s;

    (void)state;
    store.commit = NULL;
    seen_init(&s, &store, 0);
    assert_false(seen_is_reading(&s) || seen_may_read(&s) || seen_lacks_memory(&s));
    assert_false(seen_never(&s, TABLE_TRANSACTION, hash_of(TABLE_TRANSACTION, 777777)));
    seen_release(&s);
}

/* A reading that was stopped, or failed, can be done again. */
static void test_stop_and_failure(void **state)
{
    const atomic_bool at_once = true;
    struct fake fake = {.n = PUT, .fails = true};
    struct store store = store_of(&fake);
    struct seen s;
    struct fault fault;

    (void)state;
    seen_init(&s, &store, 0);
    assert_int_equal(seen_read(&s, &store, 0, &never, &fault), -1);
    fake.fails = false;
    assert_int_equal(seen_read(&s, &store, 0, &at_once, &fault), 0);
    assert_true(seen_may_read(&s));
    assert_int_equal(seen_read(&s, &store, 0, &never, &fault), 1);
    seen_finish(&s);
    knows(&s, TABLE_TRANSACTION, 0, PUT);
    seen_release(&s);
}

static void set_limit(const char *cgroup, const char *kind, const char *text)
{
    char path[PATH_MAX];

    snprintf(path, sizeof path, "%s/memory.%s", cgroup, kind);
    FILE *file = fopen(path, "w");

    assert_non_null(file);
    fprintf(file, "%s\n", text);
    assert_int_equal(fclose(file), 0);
}

static void test_parent_cgroup(void **state)
{
    char mount[256], slice[300];

    (void)state;
    fixture_folder(mount);
    snprintf(slice, sizeof slice, "%s/slice", mount);
    assert_int_equal(mkdir(slice, 0700), 0);
    set_limit(slice, "max", "max");
    assert_int_equal(memory_limit_of_cgroup(mount, "/slice"), UINT64_MAX);
    set_limit(mount, "max", "8192");
    assert_int_equal(memory_limit_of_cgroup(mount, "/"), 8192);
    assert_int_equal(memory_limit_of_cgroup(mount, "/slice"), 8192);
    set_limit(slice, "max", "4096");
    assert_int_equal(memory_limit_of_cgroup(mount, "/slice"), 4096);
    assert_int_equal(memory_limit_of_cgroup(mount, "/slice/service"), 4096);
    set_limit(slice, "high", "max");
    assert_int_equal(memory_limit_of_cgroup(mount, "/slice"), 4096);
    set_limit(mount, "high", "2048");
    assert_int_equal(memory_limit_of_cgroup(mount, "/slice/service"), 2048);
    fixture_remove(slice);
    fixture_remove(mount);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_store_is_read),    cmocka_unit_test(test_growth),
        cmocka_unit_test(test_first_size),       cmocka_unit_test(test_none_for_a_view),
        cmocka_unit_test(test_stop_and_failure), cmocka_unit_test(test_no_cap),
        cmocka_unit_test(test_parent_cgroup),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
