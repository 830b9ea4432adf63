/* The corrections that merge a duplicate player: they empty each stray, and give the owner the
 * effect of the transactions that only strays have. A transaction on several copies counts once.
 *
 * They are derived from the copies' histories, earlier corrections included. A merge can therefore
 * be repeated after a crash, a late transaction or another restore. Conventions are those of
 * shards.h. */
#ifndef FLORIN_V1_SHARD_TRANSFERS_H
#define FLORIN_V1_SHARD_TRANSFERS_H

#include "api/v1/shards/duplicates.h"

struct transfer {
    unsigned shard;
    char id[ID_MAX + 1]; /* two merges that saw the same history choose the same */
    char currency[CURRENCY_CODE_MAX + 1];
    uint8_t scale;
    wide_sum amount_minor; /* to the player; not zero */
};

/* Appends the outstanding ones to *out as an array of struct transfer, the owner's last. */
int transfers_plan(const struct shard_call *call, const struct duplicate *d, struct bytes *out);

static inline size_t transfers_count(const struct bytes *plan)
{
    return plan->len / sizeof(struct transfer);
}

static inline const struct transfer *transfers_at(const struct bytes *plan, size_t i)
{
    return (const struct transfer *)(const void *)plan->base + i;
}

#endif
