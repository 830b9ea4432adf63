/* Counts the players whose latest self-exclusion, block or limit was refused in the last hour.
 * Those players can still bet, so a few of them are enough for a page.
 *
 * A player's hash selects one of 256 buckets, which keeps its latest request. So the sets of
 * several nodes merge without a player's id: a player who is refused on three nodes counts once,
 * and a later success on any node ends that count. Players who share a bucket count as one.
 *
 * All zeros is an empty set. Times are Unix time. The functions are pure. */
#ifndef FLORIN_METRICS_UNPROTECTED_H
#define FLORIN_METRICS_UNPROTECTED_H

#include "statemachine/base/bytes.h"

constexpr int UNPROTECTED_BUCKETS = 256;

struct unprotected {
    /* The millisecond of a bucket's latest request, doubled, plus one if that was accepted. */
    uint64_t buckets[UNPROTECTED_BUCKETS];
};

void unprotected_note(struct unprotected *set, struct slice player, bool is_refused,
                      uint64_t now_ms);
void unprotected_add(struct unprotected *sum, const struct unprotected *part);
unsigned unprotected_count(const struct unprotected *set, uint64_t now_ms);

/* Appends the series of florin_protection_timestamp_seconds, without their header. */
void unprotected_write(const struct unprotected *set, const char *principal, uint64_t now_ms,
                       struct bytes *out);

/* The form in which nodes send each other a set. Malformed input sets in->failed. */
void unprotected_append(const struct unprotected *set, struct bytes *out);
void unprotected_take(struct cursor *in, struct unprotected *set);

#endif
