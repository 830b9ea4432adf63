/* The commands that other shards would send. Pure. Each function completes an initialized command,
 * whose payload then borrows from *payload. */
#ifndef FLORIN_MODEL_SHARD_COMMANDS_H
#define FLORIN_MODEL_SHARD_COMMANDS_H

#include "statemachine/types/shard/claim.h"
#include "statemachine/types/shard/merge.h"

enum { PEER = 2, LAST_SHARD = 3, FIRST_EPOCH = 1 };

/* Makes a machine this shard. All but the home shard must be empty. */
static inline void write_join(struct command *c, struct bytes *payload, unsigned shard)
{
    static const char *const names[] = {"", SHARD_HOME_NAME, "s2", "s3"};
    struct shard_map map = {FIRST_EPOCH, .revision = 1, .count = LAST_SHARD};
    struct slice any = slice_of("any");

    for (unsigned i = SHARD_HOME; i <= LAST_SHARD; i++) {
        map.shards[i] = (struct shard){slice_of(names[i]), any, any, 1};
    }
    bytes_clear(payload);
    shard_map_encode(&map, payload);
    c->type = shard == SHARD_HOME ? COMMAND_SHARD_UPDATE : COMMAND_SHARD_JOIN;
    c->name = map.shards[shard].name;
    c->n_by = shard == SHARD_HOME;
    c->by[0] = (struct actor){any, any, any, any, .role = ROLE_OPERATOR};
    c->payload = slice_of_bytes(payload);
}

static inline void write_claim(struct command *c, struct bytes *payload, uint32_t epoch,
                               unsigned shard, struct claimed_id id)
{
    bytes_clear(payload);
    claim_page_append(payload, &(struct claim_page){epoch, .shard = shard});
    claim_append(payload, &id);
    c->type = COMMAND_CLAIM;
    c->payload = slice_of_bytes(payload);
}

static inline void write_reserve(struct command *c, struct bytes *payload, struct slice gateway,
                                 struct slice id, unsigned holder)
{
    bytes_clear(payload);
    bytes_append_u8(payload, HANDOVER_RESERVE);
    bytes_append_u8(payload, (uint8_t)holder);
    c->type = COMMAND_HANDOVER;
    c->principal = gateway;
    c->id = id;
    c->payload = slice_of_bytes(payload);
}

static inline void write_commit(struct command *c, struct bytes *payload, const struct handover *h)
{
    bytes_clear(payload);
    bytes_append_u8(payload, HANDOVER_COMMIT);
    handover_append(payload, h);
    c->type = COMMAND_HANDOVER;
    c->payload = slice_of_bytes(payload);
}

static inline void write_merge(struct command *c, struct bytes *payload, struct slice player,
                               enum merge_step step, struct slice data)
{
    bytes_clear(payload);
    bytes_append_u8(payload, (uint8_t)step);
    bytes_append(payload, data.base, data.len);
    c->type = COMMAND_MERGE;
    c->player = player;
    c->payload = slice_of_bytes(payload);
}

/* The applied record that a stray would have of a bet, win or rollback, without its postings. It is
 * late enough to count in the current limit periods. */
static inline struct record stray_record(const struct command *c, int64_t minor, uint8_t scale)
{
    const struct account player = {ACCOUNT_PLAYER, c->player};
    const struct account provider = {ACCOUNT_PROVIDER, c->principal};

    return (struct record){.seq = 1,
                           .at_ms = UINT64_C(200000000000000),
                           .type = c->type,
                           .scale = scale,
                           .amount_minor = minor,
                           .requested_minor = minor,
                           .principal = c->principal,
                           .id = c->id,
                           .player = c->player,
                           .currency = c->currency,
                           .round = c->round,
                           .debit = c->type == COMMAND_WIN ? provider : player,
                           .credit = c->type == COMMAND_WIN ? player : provider};
}

static inline void write_adoption(struct command *c, struct bytes *payload,
                                  const struct record *records, unsigned n)
{
    struct bytes sealed = {0};

    write_merge(c, payload, records->player, MERGE_ADOPT, slice_of(""));
    for (unsigned i = 0; i < n; i++) {
        bytes_clear(&sealed);
        record_seal(&records[i], &sealed);
        merge_item_append(
            payload, &(struct merge_item){MERGE_RECORD, .record.sealed = slice_of_bytes(&sealed)});
    }
    c->payload = slice_of_bytes(payload);
    bytes_release(&sealed);
}

#endif
