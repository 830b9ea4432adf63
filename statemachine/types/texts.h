/* Short texts in bytes: u8 length and characters; and what is made of them in several places. */
#ifndef FLORIN_TEXTS_H
#define FLORIN_TEXTS_H

#include "statemachine/types/query.h"

void text_append(struct bytes *out, struct slice text); /* at most 255 bytes */

/* Does not validate the text. */
static inline struct slice text_take(struct cursor *in)
{
    size_t len = cursor_u8(in);
    const uint8_t *at = cursor_take(in, len);

    return (struct slice){(const char *)at, at == NULL ? 0 : len};
}

struct slice text_take_id(struct cursor *in);      /* an id, or nothing; else in->failed */
struct slice text_take_long_id(struct cursor *in); /* likewise, by long_id_valid */

/* A session, as outcome.h says. 0, or -1: cut short or holding an invalid name. */
void session_info_append(const struct session_info *s, struct bytes *out);
int session_info_take(struct cursor *in, struct session_info *s);

#endif
