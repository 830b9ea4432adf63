/* Writes CSV cells (RFC 4180) that a spreadsheet can open safely; csv_cell.h has the contract.
 *
 * Reports and exports contain text that players and providers have chosen, and staff open those
 * files in a spreadsheet. A spreadsheet may run a cell that starts with =, +, - or @ as a formula,
 * even if the cell is quoted, so such text gets an apostrophe. That includes the text -5, which is
 * why an amount must not pass through here.
 *
 * The apostrophe is part of the file, so a program that reads the file must remove it. Nothing else
 * is protected: a spreadsheet may still turn an id such as 007 into a number. */
#include "statemachine/files/csv_cell.h"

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

static bool needs_quotes(struct slice text)
{
    /* Spreadsheets in some locales split on semicolons and tabs. */
    static const bool is_special[UINT8_MAX + 1] = {[','] = true, [';'] = true,  ['\t'] = true,
                                                   ['"'] = true, ['\r'] = true, ['\n'] = true};
    bool found = slice_trimmed(text).len != text.len;

    for (size_t i = 0; i < text.len; i++) {
        found |= is_special[(uint8_t)text.base[i]];
    }
    return found;
}

void csv_cell_append(struct bytes *out, struct slice text)
{
    const bool quoted = needs_quotes(text);

    if (quoted) {
        bytes_append_u8(out, '"');
    }
    if (needs_apostrophe(text)) {
        bytes_append_u8(out, '\'');
    }
    if (!quoted) {
        bytes_append(out, text.base, text.len);
        return;
    }
    for (size_t i = 0; i < text.len; i++) {
        if (text.base[i] == '"') {
            bytes_append_u8(out, '"');
        }
        bytes_append_u8(out, (uint8_t)text.base[i]);
    }
    bytes_append_u8(out, '"');
}
