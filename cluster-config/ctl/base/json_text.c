/* Writes a parsed value as compact JSON; json_text.h has the contract. */
#include "cluster-config/ctl/base/json_text.h"

#include <assert.h>
#include <stdio.h>

static void append_escape(struct bytes *out, char c)
{
    static const char named[] = "\"\\\b\f\n\r\t", names[] = "\"\\bfnrt";
    const char *at = memchr(named, c, sizeof named - 1);
    char escape[sizeof "\\u0000"];
    const int len = at != NULL ? snprintf(escape, sizeof escape, "\\%c", names[at - named])
                               : snprintf(escape, sizeof escape, "\\u%04X", (uint8_t)c);

    bytes_append(out, escape, (size_t)len);
}

static bool needs_escape(char c)
{
    return ((uint8_t)c < ' ') | (c == '"') | (c == '\\');
}

static void append_string(struct bytes *out, struct slice text)
{
    uint8_t *at = bytes_room(out, text.len + 2);
    uint8_t escapes = 0;

    /* Hardly any text has an escape. Without a branch, the compiler vectorizes this copy. */
    for (size_t i = 0; i < text.len; i++) {
        at[i + 1] = (uint8_t)text.base[i];
        escapes |= needs_escape(text.base[i]);
    }
    at[0] = '"';
    out->len += escapes == 0 ? 1 + text.len : 1;
    for (size_t i = 0; escapes != 0 && i < text.len; i++) {
        if (needs_escape(text.base[i])) {
            append_escape(out, text.base[i]);
        } else {
            bytes_append_u8(out, (uint8_t)text.base[i]);
        }
    }
    bytes_append_u8(out, '"');
}

static void append_word(struct bytes *out, const char *word)
{
    bytes_append(out, word, strlen(word));
}

/* NOLINTNEXTLINE(misc-no-recursion): the parser bounds the depth */
void json_text_append(struct bytes *out, const struct value *v)
{
    const bool is_map = v->kind == VALUE_MAP;

    switch (v->kind) {
    case VALUE_NULL:
        append_word(out, "null");
        break;
    case VALUE_BOOL:
        append_word(out, v->boolean ? "true" : "false");
        break;
    case VALUE_INTEGER:
        append_word(out, v->integer < 0 ? "-" : "");
        bytes_append_decimal(out, v->integer < 0 ? -(uint64_t)v->integer : (uint64_t)v->integer);
        break;
    case VALUE_REAL:
        bytes_append(out, v->text, v->n);
        break;
    case VALUE_TEXT:
        append_string(out, value_text(v));
        break;
    case VALUE_LIST:
    case VALUE_MAP:
        bytes_append_u8(out, is_map ? '{' : '[');
        for (const struct value *member = v->first; member != NULL; member = member->next) {
            if (member != v->first) {
                bytes_append_u8(out, ',');
            }
            if (is_map) {
                append_string(out, member->key);
                bytes_append_u8(out, ':');
            }
            json_text_append(out, member);
        }
        bytes_append_u8(out, is_map ? '}' : ']');
        break;
    }
}

void json_text_append_with(struct bytes *out, const struct value *object, const char *key,
                           const char *text)
{
    assert(value_is(object, VALUE_MAP) && object->n > 0);
    json_text_append(out, object);
    out->base[out->len - 1] = ',';
    append_string(out, slice_of(key));
    bytes_append_u8(out, ':');
    append_string(out, slice_of(text));
    bytes_append_u8(out, '}');
}
