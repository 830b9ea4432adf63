/* The URL encoding of form bodies and query strings; urlencoded.h has the contract.
 *
 * Some providers post forms, and sign a text that PHP builds from the fields. Florin must build the
 * same text byte for byte, so the fields keep their order, and the encoding is PHP's: a space
 * becomes +, hex digits are capitals, and only letters, digits, -, _ and . stay as they are.
 *
 * The decoder does not guess. A repeated name, or a percent sign without two hex digits, fails the
 * whole form. Empty fields between two & are skipped, and a field without = has an empty value. */
#include "api/codec/urlencoded.h"

#include <ctype.h>
#include <sodium.h>

#include "statemachine/base/split.h"

int urlencoded_decode(struct slice text, char plus, char *out, size_t most)
{
    size_t len = 0;

    for (size_t i = 0; i < text.len; i++, len++) {
        if (len == most) {
            return -1;
        }
        if (text.base[i] == '+') {
            out[len] = plus;
        } else if (text.base[i] != '%') {
            out[len] = text.base[i];
        } else if (text.len - i > 2 && sodium_hex2bin((uint8_t *)&out[len], 1, &text.base[i + 1], 2,
                                                      NULL, NULL, NULL) == 0) {
            i += 2;
        } else {
            return -1;
        }
    }
    out[len] = '\0';
    return (int)len;
}

/* The result borrows from `scratch`. An invalid escape fails the builder. */
static struct slice decode(struct builder *b, struct slice text, struct bytes *scratch)
{
    char *out = (char *)bytes_room(scratch, text.len + 1);
    const int len = urlencoded_decode(text, ' ', out, text.len);

    if (len < 0) {
        builder_fail(b, "a percent sign must be followed by two hex digits");
    }
    return (struct slice){out, len < 0 ? 0 : (size_t)len};
}

int urlencoded_parse(struct slice form, struct tree *tree, struct problem *problem)
{
    struct builder b;
    struct bytes scratch;

    bytes_init(&scratch);
    builder_init(&b, tree, form);
    builder_open(&b, VALUE_MAP);
    while (form.len > 0 && b.wrong == NULL) {
        struct slice field = slice_cut(&form, '&');

        if (field.len > 0 && tree->root->n == URLENCODED_FIELDS_MAX) {
            builder_fail(&b, "it has more than 8192 fields");
        } else if (field.len > 0) {
            builder_key(&b, decode(&b, slice_cut(&field, '='), &scratch));
            builder_text(&b, decode(&b, field, &scratch));
        }
    }
    bytes_release(&scratch);
    if (builder_close(&b) != 0) {
        tree_release(tree);
        return problem_set(problem, PROBLEM_MALFORMED, "The form is invalid: %s.", b.wrong);
    }
    return 0;
}

void urlencoded_append(struct bytes *out, struct slice text)
{
    static const char hex[] = "0123456789ABCDEF";

    for (size_t i = 0; i < text.len; i++) {
        uint8_t c = (uint8_t)text.base[i];

        if ((c < 0x80 && isalnum(c)) || c == '-' || c == '_' || c == '.') {
            bytes_append_u8(out, c);
        } else if (c == ' ') {
            bytes_append_u8(out, '+');
        } else {
            bytes_append(out, (const char[]){'%', hex[c >> 4], hex[c & 15]}, 3);
        }
    }
}
