#include "statemachine/types/reopening/restoration.h"

enum { FLAG_CLOSED = 1, FLAG_DRILL = 2 };

bool restoration_has_digest(const struct restoration *r)
{
    static const uint8_t none[HASH_BYTES];

    return memcmp(r->digest, none, sizeof none) != 0;
}

void restoration_encode(const struct restoration *r, struct bytes *out)
{
    bytes_append_u8(out, (uint8_t)((r->closed ? FLAG_CLOSED : 0) | (r->drill ? FLAG_DRILL : 0)));
    bytes_append_u64(out, r->seq);
    bytes_append(out, r->digest, sizeof r->digest);
    bytes_append(out, r->source, strlen(r->source));
}

bool restoration_decode(struct slice bytes, struct restoration *r)
{
    enum { FIXED_BYTES = 1 + 8 + HASH_BYTES };
    struct cursor in = cursor_of(bytes.base, bytes.len);
    struct slice source;
    unsigned flags;

    *r = (struct restoration){0};
    if (bytes.len <= FIXED_BYTES) {
        return false;
    }
    flags = cursor_u8(&in);
    source = (struct slice){bytes.base + FIXED_BYTES, bytes.len - FIXED_BYTES};
    if (flags > (FLAG_CLOSED | FLAG_DRILL) || !id_valid(source)) {
        return false;
    }
    r->closed = (flags & FLAG_CLOSED) != 0;
    r->drill = (flags & FLAG_DRILL) != 0;
    r->seq = cursor_u64(&in);
    cursor_copy(&in, r->digest, sizeof r->digest);
    memcpy(r->source, source.base, source.len);
    return true;
}
