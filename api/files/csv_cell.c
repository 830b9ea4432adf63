#include "api/files/csv_cell.h"

static bool is_one_of(char c, const char *set)
{
    return c != '\0' && strchr(set, c) != NULL;
}

static bool needs_apostrophe(struct slice text)
{
    struct slice trimmed = slice_trimmed(text);

    return (text.len > 0 && is_one_of(text.base[0], "'\t")) ||
           (trimmed.len > 0 && is_one_of(trimmed.base[0], "=+-@\r\n"));
}

void csv_cell_append(struct bytes *out, struct slice text)
{
    bool quoted = slice_trimmed(text).len != text.len;

    /* Spreadsheets in some locales split on semicolons and tabs. */
    for (size_t i = 0; i < text.len && !quoted; i++) {
        quoted = is_one_of(text.base[i], ",;\t\"\r\n");
    }
    if (quoted) {
        bytes_append_u8(out, '"');
    }
    if (needs_apostrophe(text)) {
        bytes_append_u8(out, '\'');
    }
    for (size_t i = 0; i < text.len; i++) {
        if (text.base[i] == '"') {
            bytes_append_u8(out, '"');
        }
        bytes_append_u8(out, (uint8_t)text.base[i]);
    }
    if (quoted) {
        bytes_append_u8(out, '"');
    }
}
