/* Escapes text for a terminal. A backslash stays as it is, so escaping twice changes nothing, and
 * escaped JSON has the same value as before. */
#include "cluster-config/ctl/base/escape.h"

#include <glib.h>
#include <assert.h>

#include "statemachine/base/utf8.h"

enum { ESCAPED_MAX = 12, PIECE_BYTES = 4096 };

/* Unicode's controls, its separators of lines and paragraphs, and its property Bidi_Control. */
static bool needs_escape(unsigned code)
{
    return code < 0x20 || (code >= 0x7f && code <= 0x9f) || code == 0x61c || code == 0x200e ||
           code == 0x200f || (code >= 0x2028 && code <= 0x202e) ||
           (code >= 0x2066 && code <= 0x2069);
}

/* Escapes the first of `left` bytes' characters, and returns that character's length. */
static size_t escape_character(const unsigned char *at, size_t left, char out[static ESCAPED_MAX])
{
    const size_t len = utf8_length(at, left);

    if (len == 0) {
        snprintf(out, ESCAPED_MAX, "\\x%02x", at[0]);
        return 1;
    }
    const unsigned code = g_utf8_get_char((const char *)at);

    if (code == '\n') {
        snprintf(out, ESCAPED_MAX, "\\n");
    } else if (needs_escape(code)) {
        snprintf(out, ESCAPED_MAX, "\\u%04x", code);
    } else {
        memcpy(out, at, len);
        out[len] = '\0';
    }
    return len;
}

size_t escape_text(struct slice text, char *out, size_t size)
{
    size_t taken = 0, written = 0;

    assert(size > 0);
    out[0] = '\0';
    while (taken < text.len) {
        char escaped[ESCAPED_MAX];
        const size_t len =
            escape_character((const unsigned char *)text.base + taken, text.len - taken, escaped);
        const size_t escaped_len = strlen(escaped);

        if (written + escaped_len >= size) {
            break;
        }
        memcpy(out + written, escaped, escaped_len + 1);
        written += escaped_len;
        taken += len;
    }
    return taken;
}

/* An ordinary line is one write, so the lines of two threads do not mix. */
void escape_print_line(FILE *to, const char *prefix, struct slice text)
{
    do {
        char piece[PIECE_BYTES];
        const size_t taken = escape_text(text, piece, sizeof piece);

        text = (struct slice){text.base + taken, text.len - taken};
        fprintf(to, "%s%s%s", prefix, piece, text.len == 0 ? "\n" : "");
        prefix = "";
    } while (text.len > 0);
}
