#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#include "statemachine/base/generation.h"

static void ids_that_differ_at_the_end_stay_apart(void **state)
{
    (void)state;
    for (size_t len = 1; len <= SHORT_ID_MAX; len++) {
        char id[SHORT_ID_MAX + 1] = "", other_id[SHORT_ID_MAX + 1] = "";
        char first[SHORT_ID_MAX + 1], second[SHORT_ID_MAX + 1], other[SHORT_ID_MAX + 1];

        memset(id, 'a', len);
        memset(other_id, 'a', len);
        other_id[len - 1] = 'b';
        generation_name(id, 1, first);
        generation_name(id, GENERATION_MAX, second);
        generation_name(other_id, 1, other);

        assert_true(id_valid(slice_of(second)));
        assert_int_equal(generation_of(slice_of(second)), GENERATION_MAX);
        assert_true(generation_is_later(slice_of(first), slice_of(id)));
        assert_true(generation_is_later(slice_of(second), slice_of(first)));
        assert_string_not_equal(first, other);
        assert_false(generation_same_cluster(slice_of(id), slice_of(other_id)));
        assert_false(generation_is_later(slice_of(second), slice_of(other_id)));
        assert_false(generation_is_later(slice_of(second), slice_of(other)));
    }
}

/* Backups and archives hold these names. */
static void names_keep_their_format(void **state)
{
    const char *long_id = "florin-wallet-production-eu-central-1-casino-shard-2";
    char name[SHORT_ID_MAX + 1];

    (void)state;
    assert_string_equal(generation_name("my-florin", 7, name), "my-florin.gen-0000000000007");
    assert_string_equal(generation_name(long_id, 0, name), long_id);
    assert_string_equal(generation_name(long_id, 7, name),
                        "florin-wallet-production-eu-c-a281beaf5b8f8a44.gen-0000000000007");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(ids_that_differ_at_the_end_stay_apart),
        cmocka_unit_test(names_keep_their_format),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
