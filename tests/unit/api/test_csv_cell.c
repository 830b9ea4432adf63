#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#include "statemachine/files/csv_cell.h"

static void text_stays_text(void **state)
{
    static const char *const cases[][2] = {
        {"", ""},
        {"a-b", "a-b"},
        {"=1+1", "'=1+1"},
        {"-2", "'-2"},
        {"@a", "'@a"},
        {"'a", "''a"},
        {" +1", "\"' +1\""},
        {"a;b", "\"a;b\""},
        {"a,\"b\"\n", "\"a,\"\"b\"\"\n\""},
    };

    (void)state;
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct bytes out = {0};

        csv_cell_append(&out, slice_of(cases[i][0]));
        bytes_append_u8(&out, 0);
        assert_string_equal((const char *)out.base, cases[i][1]);
        bytes_release(&out);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(text_stays_text)};

    return cmocka_run_group_tests(tests, NULL, NULL);
}
