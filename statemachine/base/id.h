/* The syntax of identifiers. Pure; any thread. */
#ifndef FLORIN_ID_H
#define FLORIN_ID_H

#include "statemachine/base/bytes.h"

enum {
    SHORT_ID_MAX = 64, /* characters of an id that passes id_valid */
    ID_MAX = 128,      /* bytes of an id that passes long_id_valid */
};

/* The two rules, for error messages. */
#define SHORT_ID_RULE "1 to 64 characters of A-Z a-z 0-9 . _ : -"
#define LONG_ID_RULE  "1 to 128 bytes of UTF-8 without control characters or surrounding spaces"

/* SHORT_ID_RULE: names of principals, keys, currencies, sessions and clusters. */
bool id_valid(struct slice id);

/* LONG_ID_RULE: ids of transactions, players, rounds and games. An id that does not also pass
 * id_valid needs feature level 2. Ids are compared as bytes, without Unicode normalization. */
bool long_id_valid(struct slice id);

/* Whether the id is "." or "..", which browsers and most HTTP clients remove from a URL's path. */
static inline bool id_is_dot_segment(struct slice id)
{
    return slice_is(id, ".") || slice_is(id, "..");
}

/* Whether an id that is valid or absent needs feature level 2. */
static inline bool id_is_long(struct slice id)
{
    return id.len > 0 && !id_valid(id);
}

#endif
