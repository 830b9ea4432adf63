/* The order and equality of keys. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <cmocka.h>

#include "statemachine/store/changes.h"

static void put(struct changes *set, const char *bytes, size_t len)
{
    static const uint8_t hash_key[CHANGES_HASH_KEY_BYTES] = {1};
    const struct slice key = {bytes, len};

    changes_put(set, TABLE_TRANSACTION, key, changes_hash(hash_key, TABLE_TRANSACTION, key), key);
}

/* As many strictly ascending entries as were put are all of them. */
static void expect_sorted_and_free(struct changes *set)
{
    size_t n;
    struct store_write *writes = changes_sorted(set, &n);

    assert_int_equal(n, changes_count(set));
    for (size_t i = 0; i < n; i++) {
        assert_int_equal(writes[i].table, TABLE_TRANSACTION);
        assert_int_equal(key_compare(writes[i].key, writes[i].value), 0);
        assert_true(i == 0 || key_compare(writes[i - 1].key, writes[i].key) < 0);
    }
    free(writes);
    changes_free(set);
}

static void test_random_keys_with_shared_prefixes(void **state)
{
    (void)state;
    for (unsigned run = 0; run < 200; run++) {
        struct changes *set = changes_new();
        unsigned seed = run;
        int alphabet = 2 << run % 8, len_max = 1 + rand_r(&seed) % 64;
        char key[64] = {0};

        for (int n = 1 + rand_r(&seed) % 2000; n > 0; n--) {
            int len = 1 + rand_r(&seed) % len_max;

            for (int i = rand_r(&seed) % len; i < len; i++) {
                key[i] = (char)(rand_r(&seed) % alphabet - 1); /* includes 0xff and 0 */
            }
            put(set, key, (size_t)len);
        }
        expect_sorted_and_free(set);
    }
}

/* The first kind is indistinguishable from padding, and the second recurses deepest. */
static void test_keys_of_zeros_and_keys_that_differ_last(void **state)
{
    struct changes *set = changes_new();
    char key[STORE_KEY_MAX] = {0};

    (void)state;
    for (size_t len = sizeof key; len > 0; len--) {
        put(set, key, len);
        key[len - 1] = 1;
        put(set, key, len);
    }
    assert_int_equal(changes_count(set), 2 * sizeof key);
    expect_sorted_and_free(set);
}

static void test_slice_equal_compares_every_byte_and_no_more(void **state)
{
    const char zeros[40] = {0};

    (void)state;
    for (size_t len = 0; len < sizeof zeros; len++) {
        for (size_t differing = 0; differing <= len; differing++) {
            char other[sizeof zeros] = {0};

            other[differing] = 1;
            assert_int_equal(slice_equal((struct slice){zeros, len}, (struct slice){other, len}),
                             differing == len);
        }
        assert_false(slice_equal((struct slice){zeros, len}, (struct slice){zeros, len + 1}));
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_random_keys_with_shared_prefixes),
        cmocka_unit_test(test_keys_of_zeros_and_keys_that_differ_last),
        cmocka_unit_test(test_slice_equal_compares_every_byte_and_no_more),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
