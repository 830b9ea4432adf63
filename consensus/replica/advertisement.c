/* Encodes and decodes the frame that tells a peer this node's level, release and health.
 *
 * Raft's own messages say nothing about a peer's release or health. A node needs those to raise the
 * feature level only when every member supports it, to choose a healthy successor, and to show the
 * cluster's status.
 *
 * Nodes of different releases exchange this frame during an upgrade, so it grows only at its end. A
 * missing or malformed optional group never fails the frame: what cannot be decoded reads as
 * unknown or zero, and the peer's level still arrives.
 *
 * The groups have no tags, so the encoder writes an empty URL or a zero `archived_ms` if a later
 * group follows. The encoder writes no empty health or probe. Without known health, the frame ends
 * after the version. Without a probe, the flags and the position are left out, and the peer reads
 * the flags as false. */
#include "consensus/replica/advertisement.h"

#include "consensus/transport.h"
#include "statemachine/base/id.h"

enum { BIT_BOOKS_IN_ORDER = 1, BIT_KEEPS_UP = 2 };

static void encode_position(const struct member_position *at, struct bytes *out)
{
    bytes_append_u64(out, at->checkpoint);
    bytes_append_u64(out, at->committed);
    bytes_append_u64(out, at->first);
    bytes_append_u64(out, at->stored);
    bytes_append_u64(out, at->install.total_bytes);
    bytes_append_u64(out, at->install.received_bytes);
    bytes_append_u64(out, at->install.checked_bytes);
}

static struct member_position decode_position(struct cursor *in)
{
    struct member_position at = {.known = true};

    at.checkpoint = cursor_u64(in);
    at.committed = cursor_u64(in);
    at.first = cursor_u64(in);
    at.stored = cursor_u64(in);
    at.install.total_bytes = cursor_u64(in);
    at.install.received_bytes = cursor_u64(in);
    at.install.checked_bytes = cursor_u64(in);
    return in->failed ? (struct member_position){0} : at;
}

void advertisement_encode(const struct advertisement *a, struct bytes *out)
{
    bytes_append_u8(out, ROOM_LEVEL);
    bytes_append_u8(out, a->max_level);
    bytes_append_u8(out, (uint8_t)a->version.len);
    bytes_append(out, a->version.base, a->version.len);
    if (!a->health.known) {
        return;
    }
    bytes_append_u64(out, a->health.disk_free_bytes);
    bytes_append_u8(out, a->health.n_lags);
    for (uint8_t i = 0; i < a->health.n_lags; i++) {
        bytes_append_u64(out, a->health.lags[i].id);
        bytes_append_u64(out, a->health.lags[i].entries);
    }
    if (a->api_url.len > 0 || a->health.archived_ms != 0 || a->probe.sent_us != 0) {
        bytes_append_u8(out, (uint8_t)a->api_url.len);
        bytes_append(out, a->api_url.base, a->api_url.len);
    }
    if (a->health.archived_ms != 0 || a->probe.sent_us != 0) {
        bytes_append_u64(out, a->health.archived_ms);
    }
    if (a->probe.sent_us != 0) {
        bytes_append_u64(out, a->probe.sent_us);
        bytes_append_u64(out, a->probe.echo_us);
        bytes_append_u64(out, a->probe.held_us);
        bytes_append_u8(out, (a->health.books_in_order ? BIT_BOOKS_IN_ORDER : 0) |
                                 (a->health.keeps_up ? BIT_KEEPS_UP : 0));
        if (a->health.position.known) {
            encode_position(&a->health.position, out);
        }
    }
}

static struct peer_health decode_health(struct cursor *in)
{
    struct peer_health health = {.known = true, .disk_free_bytes = cursor_u64(in)};

    health.n_lags = cursor_u8(in);
    for (uint8_t i = 0; i < health.n_lags && i < STATUS_MEMBERS_MAX; i++) {
        health.lags[i].id = cursor_u64(in);
        health.lags[i].entries = cursor_u64(in);
    }
    return in->failed || health.n_lags > STATUS_MEMBERS_MAX ? (struct peer_health){0} : health;
}

static struct slice decode_url(struct cursor *in)
{
    struct slice url = {.len = cursor_u8(in)};

    url.base = (const char *)cursor_take(in, url.len);
    bool valid = !in->failed && url.len < STATUS_URL_MAX;

    for (size_t i = 0; valid && i < url.len; i++) {
        valid = url.base[i] > ' ' && url.base[i] <= '~';
    }
    in->failed = !valid;
    return valid ? url : slice_of("");
}

static struct link_probe decode_probe(struct cursor *in)
{
    struct link_probe probe = {.sent_us = cursor_u64(in)};

    probe.echo_us = cursor_u64(in);
    probe.held_us = cursor_u64(in);
    return in->failed ? (struct link_probe){0} : probe;
}

bool advertisement_decode(struct slice frame, struct advertisement *a)
{
    struct cursor in = cursor_of(frame.base, frame.len);
    uint8_t kind = cursor_u8(&in);

    a->max_level = cursor_u8(&in);
    a->version.len = cursor_u8(&in);
    a->version.base = (const char *)cursor_take(&in, a->version.len);
    struct cursor optional = in;

    a->health = decode_health(&optional);
    a->api_url = a->health.known ? decode_url(&optional) : slice_of("");
    a->probe = (struct link_probe){0};
    if (a->health.known && !optional.failed) {
        a->health.archived_ms = cursor_u64(&optional);
        a->probe = decode_probe(&optional);
        uint8_t bits = cursor_u8(&optional);

        a->health.books_in_order = (bits & BIT_BOOKS_IN_ORDER) != 0;
        a->health.keeps_up = (bits & BIT_KEEPS_UP) != 0;
        a->health.position = decode_position(&optional);
    }
    return !in.failed && kind == ROOM_LEVEL && a->max_level > 0 &&
           a->version.len < STATUS_VERSION_MAX && id_valid(a->version);
}
