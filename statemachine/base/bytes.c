#include "statemachine/base/bytes.h"

#include <stdckdint.h>
#include <stdlib.h>

#include "statemachine/base/alloc.h"

void bytes_init(struct bytes *b)
{
    *b = (struct bytes){NULL, 0, 0};
}

void bytes_release(struct bytes *b)
{
    free(b->base);
    bytes_init(b);
}

void bytes_reserve(struct bytes *b, size_t extra)
{
    size_t need;
    size_t cap = b->cap == 0 ? 256 : b->cap;

    if (ckd_add(&need, b->len, extra) || need > SIZE_MAX / 4) {
        abort_with("out of memory: a buffer would exceed the address space");
    }
    if (need <= b->cap) {
        return;
    }
    while (cap < need) {
        cap *= 2;
    }
    b->base = xreallocarray(b->base, cap, 1);
    b->cap = cap;
}

int slice_number(struct slice text, uint64_t *out)
{
    uint64_t v = 0;
    size_t i;

    if (text.len == 0) {
        return -1;
    }
    for (i = 0; i < text.len; i++) {
        if (text.base[i] < '0' || text.base[i] > '9' || ckd_mul(&v, v, 10) ||
            ckd_add(&v, v, (uint64_t)(text.base[i] - '0'))) {
            return -1;
        }
    }
    *out = v;
    return 0;
}

void bytes_append_decimal(struct bytes *b, uint64_t v)
{
    char digits[20];
    char *end = digits + sizeof digits;
    char *at = end;

    do {
        *--at = (char)('0' + v % 10);
        v /= 10;
    } while (v > 0);
    bytes_append(b, at, (size_t)(end - at));
}
