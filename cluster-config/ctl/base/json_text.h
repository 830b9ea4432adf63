/* Writes a parsed value (api/codec/value.h) as compact JSON, with the members in their order.
 *
 * The escapes are jansson's, and not those of the API's writer: a line feed is \n, not \u000a.
 * Users compare exported files by their checksums, so the form must not change. Pure; any thread.
 */
#ifndef FLORIN_CTL_JSON_TEXT_H
#define FLORIN_CTL_JSON_TEXT_H

#include "api/codec/value.h"

void json_text_append(struct bytes *out, const struct value *v);

/* Appends an object with one more member at its end. The object must have a member already. */
void json_text_append_with(struct bytes *out, const struct value *object, const char *key,
                           const char *text);

#endif
