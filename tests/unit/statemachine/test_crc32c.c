#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#include "statemachine/base/crc32c.h"

static uint32_t bit_by_bit(uint32_t crc, const uint8_t *at, size_t len)
{
    crc = ~crc;
    for (size_t i = 0; i < 8 * len; i++) {
        crc ^= i % 8 == 0 ? at[i / 8] : 0;
        crc = crc >> 1 ^ (crc & 1 ? 0x82f63b78 : 0);
    }
    return ~crc;
}

/* Short and long inputs take different code. */
static void every_length_and_alignment_matches_the_definition(void **state)
{
    uint8_t data[408];

    (void)state;
    assert_int_equal(crc32c(0, "123456789", 9), 0xe3069283);
    for (size_t i = 0; i < sizeof data; i++) {
        data[i] = (uint8_t)(i * i * 31 + i);
    }
    for (size_t len = 0; len <= sizeof data - 8; len++) {
        for (uint32_t offset = 0; offset < 8; offset++) {
            uint32_t before = offset * 0x9e3779b9;

            assert_int_equal(crc32c(before, data + offset, len),
                             bit_by_bit(before, data + offset, len));
        }
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(every_length_and_alignment_matches_the_definition),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
