/* The data type that says where a restored or recovered cluster came from.
 *
 * A restored cluster may have lost its last transactions, and an auditor must be able to see where
 * its ledger was cut. A restoration is the payload of COMMAND_RESTORE (phase.h), which tells every
 * replica where the cut is, and whether to start closed. The node also keeps it in a file beside
 * its log (node/datadir/restored.h).
 *
 * Decoding refuses an unknown flag, so that a node cannot start while ignoring how it was asked to
 * start. Decoding also needs a `source`, so "not restored" has no encoding.
 *
 * COMMAND_RESTORE needs feature level 3. A cluster that is restored at a lower level has only the
 * node's file. And `closed` can only close a cluster: a state that was not open when it was backed
 * up starts closed even without that flag. */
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
    struct cursor in = cursor_of(bytes.base, bytes.len);
    unsigned flags = cursor_u8(&in);

    *r = (struct restoration){.closed = (flags & FLAG_CLOSED) != 0,
                              .drill = (flags & FLAG_DRILL) != 0};
    r->seq = cursor_u64(&in);
    cursor_copy(&in, r->digest, sizeof r->digest);
    size_t len = in.left;

    if (in.failed || flags > (FLAG_CLOSED | FLAG_DRILL) || len > SHORT_ID_MAX) {
        return false;
    }
    cursor_copy(&in, r->source, len);
    return id_valid((struct slice){r->source, len});
}
