/* Counts the players whose protection was refused; unprotected.h has the contract. */
#include "api/metrics/unprotected.h"

#include <inttypes.h>
#include <sys/param.h>

#include "api/metrics/series.h"
#include "statemachine/base/crc32c.h"

constexpr int WINDOW_MS = 3600000;

static_assert(UNPROTECTED_BUCKETS == UINT8_MAX + 1, "a bucket's number is sent as one byte");

static bool is_recent(uint64_t bucket, uint64_t now_ms)
{
    return bucket != 0 && bucket / 2 + WINDOW_MS > now_ms;
}

static bool is_accepted(uint64_t bucket)
{
    return bucket % 2 == 1;
}

void unprotected_note(struct unprotected *set, struct slice player, bool is_refused,
                      uint64_t now_ms)
{
    const uint32_t hash = crc32c(0, player.base, player.len);

    set->buckets[hash % UNPROTECTED_BUCKETS] = 2 * now_ms + !is_refused;
}

void unprotected_add(struct unprotected *sum, const struct unprotected *part)
{
    for (unsigned i = 0; i < UNPROTECTED_BUCKETS; i++) {
        sum->buckets[i] = MAX(sum->buckets[i], part->buckets[i]);
    }
}

unsigned unprotected_count(const struct unprotected *set, uint64_t now_ms)
{
    unsigned n = 0;

    for (unsigned i = 0; i < UNPROTECTED_BUCKETS; i++) {
        n += is_recent(set->buckets[i], now_ms) && !is_accepted(set->buckets[i]);
    }
    return n;
}

void unprotected_write(const struct unprotected *set, const char *principal, uint64_t now_ms,
                       struct bytes *out)
{
    for (unsigned i = 0; i < UNPROTECTED_BUCKETS; i++) {
        const uint64_t bucket = set->buckets[i], at_ms = bucket / 2;

        if (is_recent(bucket, now_ms)) {
            series_line(out,
                        "florin_protection_timestamp_seconds{principal=\"%s\",role=\"platform\","
                        "bucket=\"%u\",result=\"%s\"} %" PRIu64 ".%03" PRIu64,
                        principal, i, is_accepted(bucket) ? "accepted" : "refused", at_ms / 1000,
                        at_ms % 1000);
        }
    }
}

void unprotected_append(const struct unprotected *set, struct bytes *out)
{
    for (unsigned i = 0; i < UNPROTECTED_BUCKETS; i++) {
        if (set->buckets[i] != 0) {
            bytes_append_u64(out, set->buckets[i]);
            bytes_append_u8(out, (uint8_t)i);
        }
    }
    bytes_append_u64(out, 0);
}

void unprotected_take(struct cursor *in, struct unprotected *set)
{
    *set = (struct unprotected){0};
    for (uint64_t bucket; (bucket = cursor_u64(in)) != 0 && !in->failed;) {
        set->buckets[cursor_u8(in)] = bucket;
    }
}
