/* The `next` of the list of payments, as text. Pure; any thread. */
#ifndef FLORIN_PAYMENT_CURSOR_H
#define FLORIN_PAYMENT_CURSOR_H

#include "statemachine/base/bytes.h"
#include "statemachine/types/shard/shard.h"

struct payment_cursor {
    uint64_t fingerprint; /* of the period, and of the history that the first page saw */
    unsigned n_shards;    /* at the first page */
    struct payment_position {
        uint64_t top;  /* the period's last seq at the first page; 0 if no record is that old */
        uint64_t next; /* the newest seq that is still to be examined; at most `top` */
    } shards[SHARDS_MAX + 1];
};

/* Appends FINGERPRINT-TOP.NEXT, with one -TOP.NEXT for each shard, all in decimal. */
void payment_cursor_format(const struct payment_cursor *c, struct bytes *out);

/* Returns 0, or -1 if the text is no cursor. */
int payment_cursor_parse(struct slice text, struct payment_cursor *c);

#endif
