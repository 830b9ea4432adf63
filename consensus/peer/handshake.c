#include "consensus/peer/handshake.h"

#include <assert.h>
#include <sodium.h>
#include <string.h>

#include "statemachine/base/bytes.h"

enum { MAGIC_BYTES = 8, PREFIX_BYTES = MAGIC_BYTES + 2, HAS_GENERATION = 1 };

/* Two magics, so that our own bytes coming back (a port that connected to itself) are not taken
 * for an answer. */
static const char hello_magic[MAGIC_BYTES + 1] = "florin>\n";
static const char challenge_magic[MAGIC_BYTES + 1] = "florin<\n";
static const char proof_domain[] = "florin peer link, version 1";

const char *handshake_result_text(enum handshake_result result)
{
    static const char *const text[HANDSHAKE_RESULTS] = {
        [HANDSHAKE_MORE] = "the handshake goes on",
        [HANDSHAKE_DONE] = "the handshake is done",
        [HANDSHAKE_NOT_A_PEER] = "it does not speak the peer protocol",
        [HANDSHAKE_OTHER_VERSION] = "it speaks another version of the peer protocol",
        [HANDSHAKE_OTHER_CLUSTER] = "it belongs to another cluster: cluster_id differs",
        [HANDSHAKE_OTHER_NODE] = "the node at this address has another node_id than expected",
        [HANDSHAKE_NO_MEMBER] = "it claims an invalid node_id, or this node's own",
        [HANDSHAKE_WRONG_PROOF] =
            "authentication failed: the two nodes have different cluster secrets",
        [HANDSHAKE_SURPLUS] = "it sent unexpected data",
        [HANDSHAKE_OTHER_GENERATION] =
            "it is of another generation: one of the two was restored or recovered",
        [HANDSHAKE_WITHHELD] =
            "it is of an earlier generation, and this node's generation has not committed yet",
    };

    return (unsigned)result < HANDSHAKE_RESULTS ? text[result] : "unknown result";
}

static uint8_t *put(uint8_t *at, const void *data, size_t len)
{
    memcpy(at, data, len);
    return at + len;
}

static uint8_t *put_le(uint8_t *at, uint64_t v, size_t len)
{
    size_t i;

    for (i = 0; i < len; i++) {
        at[i] = (uint8_t)(v >> (8 * i));
    }
    return at + len;
}

static void end_first_message(struct handshake *h, uint8_t *at)
{
    if (h->generation != 0) {
        h->out[PREFIX_BYTES] = HAS_GENERATION;
        at = put_le(at, h->generation, HANDSHAKE_GENERATION_BYTES);
    }
    h->out_len = (size_t)(at - h->out);
}

static void send_hello(struct handshake *h)
{
    uint8_t *at = put(h->out, hello_magic, MAGIC_BYTES);

    randombytes_buf(h->nonce_dialler, sizeof h->nonce_dialler);
    at = put_le(at, HANDSHAKE_VERSION, 2);
    at = put_le(at, 0, 2);
    at = put(at, h->self->cluster, HANDSHAKE_CLUSTER_MAX);
    at = put_le(at, h->self->id, 8);
    at = put_le(at, h->peer, 8);
    at = put(at, h->nonce_dialler, sizeof h->nonce_dialler);
    assert(at == h->out + HANDSHAKE_HELLO_BYTES);
    end_first_message(h, at);
}

static void send_challenge(struct handshake *h)
{
    uint8_t *at = put(h->out, challenge_magic, MAGIC_BYTES);

    randombytes_buf(h->nonce_acceptor, sizeof h->nonce_acceptor);
    at = put_le(at, HANDSHAKE_VERSION, 2);
    at = put_le(at, 0, 2);
    at = put(at, h->nonce_acceptor, sizeof h->nonce_acceptor);
    assert(at == h->out + HANDSHAKE_CHALLENGE_BYTES);
    end_first_message(h, at);
}

/* The proof of one role: every field has a fixed length, so no two transcripts give the same
 * bytes. */
static void proof_of(const struct handshake *h, enum handshake_role role,
                     uint8_t proof[HANDSHAKE_PROOF_BYTES])
{
    uint64_t dialler = h->role == HANDSHAKE_DIALLER ? h->self->id : h->peer;
    uint64_t acceptor = h->role == HANDSHAKE_DIALLER ? h->peer : h->self->id;
    uint64_t own = h->generation, other = h->peer_generation;
    uint8_t said[sizeof proof_domain + 1 + HANDSHAKE_CLUSTER_MAX + 8 + 8 +
                 2 * (HANDSHAKE_NONCE_BYTES + HANDSHAKE_GENERATION_BYTES)];
    uint8_t *at = put(said, proof_domain, sizeof proof_domain);

    at = put_le(at, role, 1);
    at = put(at, h->self->cluster, HANDSHAKE_CLUSTER_MAX);
    at = put_le(at, dialler, 8);
    at = put_le(at, acceptor, 8);
    at = put(at, h->nonce_dialler, HANDSHAKE_NONCE_BYTES);
    at = put(at, h->nonce_acceptor, HANDSHAKE_NONCE_BYTES);
    if (own != 0 || other != 0) {
        at = put_le(at, h->role == HANDSHAKE_DIALLER ? own : other, HANDSHAKE_GENERATION_BYTES);
        at = put_le(at, h->role == HANDSHAKE_DIALLER ? other : own, HANDSHAKE_GENERATION_BYTES);
    }
    crypto_generichash(proof, HANDSHAKE_PROOF_BYTES, said, (size_t)(at - said), h->self->secret,
                       HANDSHAKE_SECRET_BYTES);
}

static void send_proof(struct handshake *h)
{
    proof_of(h, h->role, h->out);
    h->out_len = HANDSHAKE_PROOF_BYTES;
}

static bool proof_holds(const struct handshake *h)
{
    enum handshake_role other =
        h->role == HANDSHAKE_DIALLER ? HANDSHAKE_ACCEPTOR : HANDSHAKE_DIALLER;
    uint8_t expected[HANDSHAKE_PROOF_BYTES];

    proof_of(h, other, expected);
    return sodium_memcmp(expected, h->in, HANDSHAKE_PROOF_BYTES) == 0;
}

/* What was read so far of a message that begins with a magic and a version: garbage is refused at
 * its first wrong byte, not after a time-out. */
static enum handshake_result prefix_check(const struct handshake *h, const char *magic)
{
    size_t len = h->in_len < MAGIC_BYTES ? h->in_len : MAGIC_BYTES;

    if (memcmp(h->in, magic, len) != 0) {
        return HANDSHAKE_NOT_A_PEER;
    }
    if (h->in_len >= PREFIX_BYTES &&
        (h->in[MAGIC_BYTES] | h->in[MAGIC_BYTES + 1] << 8) != HANDSHAKE_VERSION) {
        return HANDSHAKE_OTHER_VERSION;
    }
    return HANDSHAKE_MORE;
}

static bool must_spare_peer(const struct handshake *h)
{
    return h->self->standing != HANDSHAKE_COMMITTED && h->peer_generation < h->generation;
}

static enum handshake_result take_hello(struct handshake *h)
{
    struct cursor c = cursor_of(h->in, h->in_len);
    const uint8_t *cluster, *nonce;
    uint64_t to;
    uint16_t reserved;

    cursor_take(&c, PREFIX_BYTES);
    reserved = cursor_u16(&c);
    cluster = cursor_take(&c, HANDSHAKE_CLUSTER_MAX);
    h->peer = cursor_u64(&c);
    to = cursor_u64(&c);
    nonce = cursor_take(&c, HANDSHAKE_NONCE_BYTES);
    h->peer_generation = c.left > 0 ? cursor_u64(&c) : 0;
    assert(!c.failed && c.left == 0);

    if (reserved != (h->peer_generation != 0)) {
        return HANDSHAKE_NOT_A_PEER;
    }
    if (memcmp(cluster, h->self->cluster, HANDSHAKE_CLUSTER_MAX) != 0) {
        return HANDSHAKE_OTHER_CLUSTER;
    }
    if (to != h->self->id) {
        return HANDSHAKE_OTHER_NODE;
    }
    if (!h->self->is_peer(h->self->context, h->peer)) {
        return HANDSHAKE_NO_MEMBER;
    }
    if (must_spare_peer(h) ||
        (h->self->standing == HANDSHAKE_EMPTY && h->peer_generation > h->generation)) {
        h->generation |= HANDSHAKE_NO_CLAIM;
    }
    memcpy(h->nonce_dialler, nonce, HANDSHAKE_NONCE_BYTES);
    send_challenge(h);
    return HANDSHAKE_MORE;
}

static enum handshake_result take_challenge(struct handshake *h)
{
    struct cursor c = cursor_of(h->in, h->in_len);

    cursor_take(&c, PREFIX_BYTES);
    uint16_t reserved = cursor_u16(&c);

    cursor_copy(&c, h->nonce_acceptor, HANDSHAKE_NONCE_BYTES);
    h->peer_generation = c.left > 0 ? cursor_u64(&c) : 0;
    if (reserved != (h->peer_generation != 0)) {
        return HANDSHAKE_NOT_A_PEER;
    }
    if (must_spare_peer(h)) {
        return HANDSHAKE_WITHHELD;
    }
    send_proof(h);
    return HANDSHAKE_MORE;
}

static enum handshake_result take_proof(struct handshake *h)
{
    if (!proof_holds(h)) {
        return HANDSHAKE_WRONG_PROOF;
    }
    if (h->role == HANDSHAKE_ACCEPTOR) {
        send_proof(h);
    }
    return h->peer_generation == h->generation ? HANDSHAKE_DONE : HANDSHAKE_OTHER_GENERATION;
}

/* Of the message that is coming in, as far as its beginning tells. */
static size_t message_bytes(const struct handshake *h)
{
    bool has_generation = h->in_len >= PREFIX_BYTES + 2 && h->in[PREFIX_BYTES] == HAS_GENERATION &&
                          h->in[PREFIX_BYTES + 1] == 0;

    if (h->step > 0) {
        return HANDSHAKE_PROOF_BYTES;
    }
    return (h->role == HANDSHAKE_ACCEPTOR ? HANDSHAKE_HELLO_BYTES : HANDSHAKE_CHALLENGE_BYTES) +
           (has_generation ? HANDSHAKE_GENERATION_BYTES : 0U);
}

void handshake_begin(struct handshake *h, enum handshake_role role,
                     const struct handshake_self *self, uint64_t peer)
{
    memset(h, 0, sizeof *h);
    h->self = self;
    h->role = role;
    h->peer = peer;
    h->generation = self->generation;
    if (role == HANDSHAKE_DIALLER) {
        send_hello(h);
    }
}

enum handshake_result handshake_feed(struct handshake *h, const void *data, size_t len)
{
    bool acceptor = h->role == HANDSHAKE_ACCEPTOR;
    size_t take = len < sizeof h->in - h->in_len ? len : sizeof h->in - h->in_len;
    enum handshake_result result = HANDSHAKE_MORE;

    assert(h->step < 2);
    h->out_len = 0;
    memcpy(h->in + h->in_len, data, take);
    h->in_len += take;
    if (h->step == 0) {
        result = prefix_check(h, acceptor ? hello_magic : challenge_magic);
    }
    if (result != HANDSHAKE_MORE || h->in_len < message_bytes(h)) {
        return result;
    }
    /* Each message answers the one before, so nothing honest comes right behind it. */
    if (take < len || h->in_len > message_bytes(h)) {
        return HANDSHAKE_SURPLUS;
    }
    if (h->step == 0) {
        result = acceptor ? take_hello(h) : take_challenge(h);
    } else {
        result = take_proof(h);
    }
    h->step++;
    h->in_len = 0;
    return result;
}
