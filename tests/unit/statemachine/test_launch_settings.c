/* Launch settings extend the dialect settings of release 0.2.0 without changing their bytes. */
#include "tests/unit/support/codec_fixture.h"

#include "statemachine/base/feature_level.h"
#include "statemachine/types/dialect/settings.h"
#include "statemachine/types/level.h"

static struct dialect_change launch_change(void)
{
    return (struct dialect_change){
        .to = {slice_of("d"), .launch.texts[LAUNCH_URL] = slice_of("url"),
               .launch.numbers[LAUNCH_REFRESH_S] = 9},
        .launch_mask = 1 << LAUNCH_URL | 1 << LAUNCH_PROXY | 1 << (LAUNCH_TEXTS + LAUNCH_REFRESH_S),
    };
}

static void settings_without_launch_keep_their_encoding(void **state)
{
    static const uint8_t released[] = {1,   'd', 0, 0,   0, 0, 0, 0, 0, 0, 0, 1, 0,
                                       'k', 1,   0, 'p', 0, 0, 0, 0, 0, 0, 0, 0};
    struct bytes out = {0};

    (void)state;
    dialect_settings_append(&out, &(struct dialect_settings){slice_of("d"), .key = slice_of("k"),
                                                             .previous_key = slice_of("p")});
    assert_int_equal(out.len, sizeof released);
    assert_memory_equal(out.base, released, sizeof released);
    assert_false(dialect_settings_have_launch(slice_of_bytes(&out)));

    const struct dialect_change change = launch_change();

    bytes_clear(&out);
    dialect_settings_append(&out, &change.to);
    assert_true(dialect_settings_have_launch(slice_of_bytes(&out)));
    bytes_release(&out);
}

/* 0 if the change does not decode. */
static unsigned level_of(struct dialect_change change)
{
    struct command c = {COMMAND_PRINCIPAL_UPDATE, .name = slice_of("p")};
    struct bytes payload = {0};

    dialect_change_encode(&change, &payload);
    c.payload = slice_of_bytes(&payload);
    unsigned level = dialect_change_decode(c.payload, &change) == 0 ? command_level(&c) : 0;

    bytes_release(&payload);
    return level;
}

static void whatever_release_2_cannot_decode_needs_level_3(void **state)
{
    struct dialect_change unmasked = launch_change();

    (void)state;
    unmasked.launch_mask = 0;
    assert_int_equal(level_of((struct dialect_change){.to.name = slice_of("d")}), FEATURE_LEVEL_2);
    assert_int_equal(level_of(launch_change()), FEATURE_LEVEL_3);
    assert_int_equal(level_of((struct dialect_change){.to.name = slice_of("d"), .launch_mask = 1}),
                     FEATURE_LEVEL_3);
    assert_int_equal(level_of(unmasked), 0);
}

static void a_change_replaces_only_what_it_names(void **state)
{
    struct dialect_settings settings = {.launch.numbers[LAUNCH_TIMEOUT_MS] = 500};
    const struct dialect_change change = launch_change();

    (void)state;
    settings.launch.texts[LAUNCH_PROXY] = settings.launch.texts[LAUNCH_SECRET] = slice_of("old");
    dialect_settings_apply(&settings, &change, 0, false);
    assert_true(slice_is(settings.launch.texts[LAUNCH_URL], "url"));
    assert_true(slice_is(settings.launch.texts[LAUNCH_PROXY], ""));
    assert_true(slice_is(settings.launch.texts[LAUNCH_SECRET], "old"));
    assert_int_equal(settings.launch.numbers[LAUNCH_TIMEOUT_MS], 500);
    assert_int_equal(settings.launch.numbers[LAUNCH_REFRESH_S], 9);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(settings_without_launch_keep_their_encoding),
        cmocka_unit_test(whatever_release_2_cannot_decode_needs_level_3),
        cmocka_unit_test(a_change_replaces_only_what_it_names),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
