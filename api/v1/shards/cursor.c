/* Reads and writes the cursors of the walks over all shards; cursor.h has the contract.
 *
 * Because the client holds the state, any node can continue a walk, also after a restart. A cursor
 * comes back as untrusted input and is not signed. Parsing therefore bounds every length and shard
 * number. It cannot tell whether the earlier stages were really run, so a client that edits a
 * cursor can skip a part of a walk.
 *
 * Nodes of different releases may continue each other's walks, so the stages of level 4 have later
 * numbers, and only those stages carry a finding. */
#include "api/v1/shards/cursor.h"

#include <sodium.h>

#include "statemachine/types/texts.h"

/* Appends the position to *head, writes the result to `text` as hex, and releases *head. */
static struct slice format(struct bytes *head, const struct position *at,
                           char text[static CURSOR_TEXT_MAX + 1])
{
    bytes_append_u8(head, (uint8_t)at->shard);
    bytes_append_u64(head, at->number);
    text_append(head, slice_of(at->principal));
    text_append(head, slice_of(at->after));
    sodium_bin2hex(text, CURSOR_TEXT_MAX + 1, head->base, head->len);
    bytes_release(head);
    return slice_of(text);
}

static struct cursor decode(struct slice text, uint8_t raw[static CURSOR_TEXT_MAX / 2])
{
    size_t len = 0;
    int rc = sodium_hex2bin(raw, CURSOR_TEXT_MAX / 2, text.base, text.len, NULL, &len, NULL);

    return cursor_of(raw, rc == 0 ? len : 0);
}

/* Fails unless the position is the last thing in the input. */
static bool take_position(struct cursor *in, struct position *at)
{
    *at = (struct position){.shard = cursor_u8(in)};
    at->number = cursor_u64(in);
    struct slice principal = text_take_id(in);
    struct slice after = text_take_long_id(in);

    if (in->failed || in->left > 0 || at->shard > SHARDS_MAX + 1) {
        return false;
    }
    memcpy(at->principal, principal.base, principal.len);
    memcpy(at->after, after.base, after.len);
    return true;
}

struct slice position_format(const struct position *at, char text[static CURSOR_TEXT_MAX + 1])
{
    return format(&(struct bytes){0}, at, text);
}

/* QUERY_SWEEP needs both names of a grant, or neither. */
static bool is_walkable(const struct position *at)
{
    return at->shard >= SHARD_HOME && (at->principal[0] == '\0') == (at->after[0] == '\0');
}

bool position_parse(struct slice text, struct position *at)
{
    uint8_t raw[CURSOR_TEXT_MAX / 2];
    struct cursor in = decode(text, raw);

    return take_position(&in, at) && is_walkable(at);
}

struct slice repair_cursor_format(const struct repair_cursor *c,
                                  char text[static CURSOR_TEXT_MAX + 1])
{
    struct bytes head = {0};

    bytes_append_u8(&head, (uint8_t)c->stage);
    bytes_append_u32(&head, c->epoch);
    bytes_append(&head, c->fingerprint, sizeof c->fingerprint);
    bytes_append_u8(&head, c->home_unreachable);
    if (c->stage > STAGE_DONE) {
        bytes_append_u8(&head, (uint8_t)c->finding.shard);
        bytes_append_u8(&head, c->finding.is_player);
        bytes_append_u64(&head, c->finding.first_seq);
        text_append(&head, slice_of(c->finding.id));
    }
    return format(&head, &c->at, text);
}

static void take_finding(struct cursor *in, struct finding *f)
{
    *f = (struct finding){.shard = cursor_u8(in)};
    f->is_player = cursor_u8(in) != 0;
    f->first_seq = cursor_u64(in);
    struct slice id = text_take_long_id(in);

    in->failed |= f->shard > SHARDS_MAX;
    if (!in->failed) {
        memcpy(f->id, id.base, id.len);
    }
}

bool repair_cursor_parse(struct slice text, struct repair_cursor *c)
{
    uint8_t raw[CURSOR_TEXT_MAX / 2];
    struct cursor in = decode(text, raw);

    c->stage = cursor_u8(&in);
    c->epoch = cursor_u32(&in);
    cursor_copy(&in, c->fingerprint, sizeof c->fingerprint);
    c->home_unreachable = cursor_u8(&in) != 0;
    if (c->stage > STAGE_DONE) {
        take_finding(&in, &c->finding);
    }
    if (!take_position(&in, &c->at)) {
        return false;
    }
    switch (c->stage) {
    case STAGE_PLAYERS:
        return c->at.shard > SHARD_HOME;
    case STAGE_CHECK_PLAYERS:
        return c->at.shard >= SHARD_HOME;
    case STAGE_CHECK_IDS:
    case STAGE_PAYMENTS:
    case STAGE_CONFLICTS:
        return is_walkable(&c->at);
    default:
        return c->stage < STAGE_DONE || c->stage == STAGE_CHECKED;
    }
}
