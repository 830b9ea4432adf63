#include "statemachine/base/crc32c.h"

#include <assert.h>
#include <isa-l/crc.h>
#include <limits.h>

#ifdef __x86_64__
#include <nmmintrin.h>

#include "statemachine/base/bytes.h"

/* isa-l's vector code has a fixed cost that dominates for keys and most records. */
enum { SHORT_BYTES = 192 };

__attribute__((target("sse4.2"))) static uint32_t short_crc(uint64_t crc, const uint8_t *at,
                                                            size_t len)
{
    for (; len >= 8; at += 8, len -= 8) {
        crc = _mm_crc32_u64(crc, load_le64(at));
    }
    if (len >= 4) {
        crc = _mm_crc32_u32((uint32_t)crc, load_le32(at));
        at += 4;
        len -= 4;
    }
    while (len-- > 0) {
        crc = _mm_crc32_u8((uint32_t)crc, *at++);
    }
    return (uint32_t)crc;
}
#endif

uint32_t crc32c(uint32_t crc, const void *data, size_t len)
{
    assert(len <= INT_MAX);
#ifdef __x86_64__
    if (len <= SHORT_BYTES && __builtin_cpu_supports("sse4.2")) {
        return ~short_crc(~crc, data, len);
    }
#endif
    /* isa-l only reads, whatever its prototype says. */
    return ~crc32_iscsi((unsigned char *)data, (int)len, ~crc);
}
