/* Converts ids and amounts as providers write them; text.h has the contract.
 *
 * A dialect test checks the server's amounts, so it converts them with code of its own, and never
 * through floating point. provider_decimal is exact. provider_decimal_parse drops the digits beyond
 * the fifth decimal place, and accepts no sign or exponent, so it cannot read back a negative
 * amount.
 *
 * Ids are random, so that a run is never taken for the retry of an earlier run's transactions. */
#include "cluster-config/ctl/provider/text.h"

#include <inttypes.h>
#include <sodium.h>
#include <stdckdint.h>

#include "cluster-config/ctl/provider/client.h"

struct provider_text provider_uuid(void)
{
    struct provider_text uuid = {"xxxxxxxx-xxxx-4xxx-8xxx-xxxxxxxxxxxx"};
    uint8_t noise[sizeof uuid.text];

    randombytes_buf(noise, sizeof noise);
    for (size_t i = 0; i < sizeof noise; i++) {
        if (uuid.text[i] == 'x') {
            uuid.text[i] = "0123456789abcdef"[noise[i] % 16];
        }
    }
    return uuid;
}

struct provider_text provider_decimal(int64_t amount)
{
    struct provider_text out;
    int len =
        snprintf(out.text, sizeof out.text, "%s%jd.%0*jd", amount < 0 ? "-" : "",
                 imaxabs(amount / PROVIDER_UNIT), PROVIDER_SCALE, imaxabs(amount % PROVIDER_UNIT));

    while (out.text[len - 1] == '0') {
        len--;
    }
    out.text[out.text[len - 1] == '.' ? len - 1 : len] = '\0';
    return out;
}

bool provider_decimal_parse(struct slice text, int64_t *amount)
{
    int64_t sum = 0, weight = PROVIDER_UNIT;
    bool in_fraction = false;

    for (size_t i = 0; i < text.len; i++) {
        char c = text.base[i];

        if (c == '.' && !in_fraction && i > 0 && i + 1 < text.len) {
            in_fraction = true;
            continue;
        }
        if (in_fraction) {
            weight /= 10;
        } else if (ckd_mul(&sum, sum, 10)) {
            return false;
        }
        if (c < '0' || c > '9' || ckd_add(&sum, sum, (c - '0') * weight)) {
            return false;
        }
    }
    *amount = sum;
    return text.len > 0;
}
