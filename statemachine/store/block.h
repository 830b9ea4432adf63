/* A block is a series of consecutive rows of one table, compressed into one value of the store.
 * Blocks shrink the tables that grow with the ledger.
 *
 * The packing knows nothing about a row's meaning. It shortens repeated bytes, zeros, and
 * hexadecimal text such as UUIDs. Every row expands to exactly the bytes that were added, so hashes
 * and digests do not depend on the packing. A row can refer to the earlier rows of its block, so a
 * block is always read from its start.
 *
 * A writer or reader belongs to one thread, owns no other memory, and is too large for a stack.
 *
 * Each row expands to a u16 key length, the key and the value, and a block to at most 16 KiB. A row
 * is a series of operations. An operation's first byte has its kind in the top three bits, and n -
 * 1 in the others. The kinds are:
 * - 0, then n bytes: those bytes.
 * - 1: n zeros.
 * - 2, then n bytes: 2n lower-case hex digits.
 * - 3, then 12 bytes: -xxxx-xxxx-xxxx-xxxxxxxxxxxx, the end of a UUID.
 * - 4, then a u16 distance of at least n: n bytes from that far back in the expanded block.
 * - 5: the same with the row's last distance, which is at first the previous row's length.
 * - 6, with n = 1: the end of the row. */
#ifndef FLORIN_BLOCK_H
#define FLORIN_BLOCK_H

#include "statemachine/store/store.h"

/* In bytes. */
enum {
    BLOCK_ROW_MAX = 4096,   /* of a key and its value; a longer row is not packed */
    BLOCK_TEXT_MAX = 16384, /* of all rows of a block, expanded */
    BLOCK_ROOM_MAX = 2048,
    BLOCK_SLACK = 64, /* behind a buffer, so that a short copy can have a fixed length */
};

constexpr int BLOCK_PLACES_BITS = 12;

struct block_writer {
    size_t room;
    bool searches;
    struct slice key;                        /* of the last row; empty if there is no row */
    size_t len, text_len, row_at;            /* row_at: where the last row begins in `text` */
    uint16_t places[1 << BLOCK_PLACES_BITS]; /* where bytes with this hash were last seen */
    uint8_t packed[BLOCK_ROOM_MAX + 2 * BLOCK_ROW_MAX + BLOCK_SLACK];
    uint8_t text[BLOCK_TEXT_MAX + BLOCK_SLACK];
};

/* Begins an empty block. `room`, at most BLOCK_ROOM_MAX, limits the bytes of the packed block and
 * of its last key together, because the block is stored under that key. With `searches`, the writer
 * finds repeats anywhere in the block, which takes more time. Without it, the writer finds only
 * repeats at the same offset in the previous row. */
void block_begin(struct block_writer *w, size_t room, bool searches);

/* Copies a row into the block. The row has at most BLOCK_ROW_MAX bytes, and its key is not empty.
 * Returns false, and leaves the block unchanged, if the row does not fit. The first row always
 * fits, even if it exceeds `room`. */
bool block_add(struct block_writer *w, struct slice key, struct slice value);

static inline struct slice block_packed(const struct block_writer *w)
{
    return (struct slice){(const char *)w->packed, w->len};
}

struct block_reader {
    struct slice key, value; /* the current row; valid until block_open */
    struct cursor in;
    size_t text_len, row_at;
    uint8_t text[BLOCK_TEXT_MAX + BLOCK_SLACK];
};

/* Starts to read a block, and borrows `packed`. Any bytes are safe, because block_next checks
 * them. */
void block_open(struct block_reader *r, struct slice packed);

/* Expands the next row: 1, 0 at the end, or -1 if the block is malformed. */
int block_next(struct block_reader *r);

#endif
