/* The decoders of all that travels between shards, and of the repair's cursors. Each input
 * goes to every one of them. */
#include <assert.h>
#include <sodium.h>

#include "api/request/relay.h"
#include "api/v1/shards/cursor.h"
#include "statemachine/types/dialect/secret.h"
#include "statemachine/types/reopening/phase.h"
#include "statemachine/types/reopening/rejection.h"
#include "statemachine/types/shard/claim.h"
#include "statemachine/types/shard/handover.h"
#include "statemachine/types/shard/merge.h"
#include "statemachine/types/shard/holding.h"
#include "statemachine/types/shard/roster.h"
#include "statemachine/types/staff/approval.h"
#include "statemachine/types/staff/effects.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

/* The input survives encryption, but neither a flipped bit nor a repeated frame is accepted. */
static void check_envelope(struct slice input)
{
    const uint8_t key[ENVELOPE_KEY_BYTES] = {1};
    struct envelope sender = {.key = key}, receiver = sender;
    struct bytes frame = {0}, copy = {0};
    enum { CORRUPT, GENUINE, REPEATED };

    envelope_encrypt(&sender, input, &frame);
    for (int step = CORRUPT; step <= REPEATED; step++) {
        struct slice message;

        bytes_clear(&copy);
        bytes_append(&copy, frame.base + 4, frame.len - 4);
        assert(copy.len > 0);
        copy.base[input.len * 7 % copy.len] ^= step == CORRUPT;
        int rc = envelope_decrypt(&receiver, copy.base, copy.len, &message);
        assert(step == GENUINE ? rc == 0 && slice_equal(message, input) : rc == -1);
    }
    bytes_release(&frame);
    bytes_release(&copy);
}

static void check_roster_and_secrets(struct slice input)
{
    struct cursor in = cursor_of(input.base, input.len);
    struct reencryption change;
    struct bytes again = {0};
    struct roster roster;

    if (input.len > 0 && roster_decode(input, &roster) == 0) {
        roster_encode(&roster, &again);
        assert(slice_equal(slice_of_bytes(&again), input));
    }
    if (reencryption_decode(input, &change) == 0) {
        bytes_clear(&again);
        reencryption_encode(&change, &again);
        assert(slice_equal(slice_of_bytes(&again), input));
    }
    assert(stored_secret_take(&in).value.len <= input.len);
    bytes_release(&again);
}

static void check_cursor_text(struct slice text)
{
    char once[CURSOR_TEXT_MAX + 1], twice[CURSOR_TEXT_MAX + 1];
    struct repair_cursor cursor;
    struct position at;

    if (repair_cursor_parse(text, &cursor)) {
        assert(cursor.stage != STAGE_DONE && cursor.at.shard <= SHARDS_MAX + 1);
        assert(repair_cursor_parse(repair_cursor_format(&cursor, once), &cursor));
        assert(slice_is(repair_cursor_format(&cursor, twice), once));
    }
    if (position_parse(text, &at)) {
        assert(at.shard >= SHARD_HOME && position_format(&at, once).len == text.len);
    }
}

/* A mutation of hex is rarely hex, so the input also stands for a cursor's bytes. */
static void check_cursors(struct slice input)
{
    char hex[CURSOR_TEXT_MAX + 3];

    check_cursor_text(input);
    if (input.len > 0 && 2 * input.len < sizeof hex) {
        check_cursor_text(
            slice_of(sodium_bin2hex(hex, sizeof hex, (const uint8_t *)input.base, input.len)));
    }
}

static void check_approval(struct slice input)
{
    struct cursor in = cursor_of(input.base, input.len);
    const struct approval approval = approval_take(&in);
    struct bytes again = {0};
    struct charge charge;
    unsigned shard;

    if (!in.failed && in.left == 0) {
        approval_append(&again, &approval);
        assert(slice_equal(slice_of_bytes(&again), input));
    }
    in = cursor_of(input.base, input.len);
    charge_take(&in, &charge);
    assert(charge.n_amounts <= BALANCES_MAX);
    assert(!approval_id_parse(input, &shard, &(uint64_t){0}) || shard <= SHARDS_MAX);
    bytes_release(&again);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    const struct slice input = {(const char *)data, size};
    struct cursor in = cursor_of(data, size);
    struct bytes again = {0};
    struct rpc_header header;
    struct shard_map map;
    struct exchange x = {0};

    if (shard_map_decode(input, &map) == 0) {
        shard_map_encode(&map, &again);
        assert(slice_equal(slice_of_bytes(&again), input));
    }
    if (rpc_header_decode(input, &header) == 0) {
        bytes_clear(&again);
        rpc_header_encode(&header, &again);
        assert(again.len == size);
    }
    if (relay_decode(input, &x) == 0) {
        assert(strlen(x.method) + strlen(x.path) + x.body.len < size);
    }
    assert(!rpc_endpoint_valid(input) || memchr(data, ',', size) == NULL);
    assert(token_shard(input) >= SHARD_HOME);
    shard_state_take(&in);
    shard_command_valid(&(struct command){COMMAND_CATALOGUE, .payload = input});
    shard_command_valid(&(struct command){COMMAND_PLACE, .payload = input});
    claim_command_valid(&(struct command){COMMAND_CLAIM, .payload = input});
    merge_command_valid(
        &(struct command){COMMAND_MERGE, .player = slice_of("a"), .payload = input});
    in = cursor_of(data, size);
    claim_status_take(&in);
    in = cursor_of(data, size);
    merge_comparison_take(&in);
    if (handover_command_valid(&(struct command){COMMAND_HANDOVER, .payload = input}) &&
        data[0] == HANDOVER_COMMIT) {
        in = cursor_of(data + 1, size - 1);
        const struct handover handover = handover_take(&in);

        bytes_clear(&again);
        handover_append(&again, &handover);
        assert(again.len == size - 1 && memcmp(again.base, data + 1, again.len) == 0);
    }
    in = cursor_of(data, size);
    assert(reopening_take(&in).phase < CLUSTER_PHASES);
    rejection_take(&in);
    phase_command_valid(&(struct command){COMMAND_RESTORE, .payload = input});
    in = cursor_of(data, size);
    assert(holding_take(&in).player.len <= ID_MAX);
    check_approval(input);
    in = cursor_of(data, size);
    for (struct effect_on_funds effect; effect_next(&in, &effect);) {
        assert(id_valid(slice_of(effect.currency)) && effect.scale <= SCALE_MAX);
    }
    check_cursors(input);
    check_envelope(input);
    check_roster_and_secrets(input);
    bytes_release(&again);
    return 0;
}
