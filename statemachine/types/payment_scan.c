/* Writes and reads the `id` of a query for payments; payment_scan.h has the contract. */
#include "statemachine/types/payment_scan.h"

#include <assert.h>
#include <inttypes.h>
#include <stdckdint.h>
#include <stdio.h>

#include "statemachine/base/split.h"

struct slice payment_scan_format(const struct payment_scan *scan,
                                 char text[static PAYMENT_SCAN_TEXT_MAX + 1])
{
    int len = snprintf(text, PAYMENT_SCAN_TEXT_MAX + 1, "%" PRIu64, scan->oldest_seq);

    for (unsigned type = 0; type <= UINT8_MAX; type++) {
        if (scan->types[type] && type_is_payment(type)) {
            char part[sizeof ":4294967295"];
            const int n = snprintf(part, sizeof part, ":%u", type);

            assert(len + n <= PAYMENT_SCAN_TEXT_MAX);
            memcpy(text + len, part, (size_t)n);
            len += n;
        }
    }
    return (struct slice){text, (size_t)len};
}

/* Takes the digits up to the next colon. Returns 0 if they are no number. */
static uint64_t take_number(struct slice *text)
{
    const struct slice digits = slice_cut(text, ':');
    uint64_t number = 0;

    for (size_t i = 0; i < digits.len; i++) {
        const unsigned digit = (unsigned)(digits.base[i] - '0');

        if (digit > 9 || ckd_mul(&number, number, 10) || ckd_add(&number, number, digit)) {
            return 0;
        }
    }
    return number;
}

struct payment_scan payment_scan_parse(struct slice text)
{
    struct payment_scan scan = {.oldest_seq = text.len > 0 ? take_number(&text) : 0};

    memset(scan.types, scan.oldest_seq == 0, sizeof scan.types);
    while (text.len > 0) {
        scan.types[(uint8_t)take_number(&text)] = true;
    }
    return scan;
}
