/* Matches a header's words, and lists a table's unread columns; headers.h has the contract.
 *
 * Exports spell one header in many ways, such as bonus_balance, BonusBalance and "Bonus balance". A
 * header is therefore split into words before a pattern is tried, so that one pattern finds all of
 * these spellings. Only about the first 128 bytes of the words count.
 *
 * A column that is silently left out can hide money or an exclusion, so the user is told which
 * columns are not read. The note names at most ten. The refusal under `strict` names all,
 * because the user must then map or ignore each. */
#include "api/files/csv/headers.h"

#include <assert.h>
#include <ctype.h>
#include <regex.h>

#include "statemachine/base/utf8.h"

enum { WORDS_BYTES_MAX = 128, NAME_BYTES_MAX = 64, NOTED_COLUMNS_MAX = 10 };

static bool is_in_word(unsigned char c)
{
    return c >= 0x80 || isalnum(c);
}

bool csv_header_matches(struct slice header, const char *pattern)
{
    char words[WORDS_BYTES_MAX + 2];
    unsigned char before = ' ';
    size_t len = 0;
    regex_t regex;

    for (size_t i = 0; i < header.len && len < WORDS_BYTES_MAX; i++) {
        const unsigned char c = (unsigned char)header.base[i];
        const bool starts_word = !is_in_word(before) || (islower(before) && isupper(c)) ||
                                 !isdigit(before) != !isdigit(c);

        if (is_in_word(c)) {
            words[len] = ' ';
            len += len > 0 && starts_word;
            words[len++] = (char)tolower(c);
        }
        before = c;
    }
    words[len] = '\0';
    const int error = regcomp(&regex, pattern, REG_EXTENDED | REG_NOSUB);

    assert(error == 0); /* the patterns are constants */
    const bool matches = error == 0 && regexec(&regex, words, 0, NULL, 0) == 0;

    regfree(&regex);
    return matches;
}

static void append(struct bytes *message, const char *text)
{
    bytes_append(message, text, strlen(text));
}

/* With `unread`, appends the unread columns. Otherwise appends the columns that are read although
 * they are ignored. */
static void list_columns(const struct csv_table *t, bool unread, const char *before,
                         const char *after, struct bytes *message)
{
    const bool strict = t->options.strict;
    int n = 0;

    for (int i = 0; i < t->header.n_cells; i++) {
        const struct slice name = t->header.cells[i];
        const bool listed = unread ? !t->ignored[i] : t->used[i] && t->unwanted[i];

        if (!listed || (++n > NOTED_COLUMNS_MAX && !strict)) {
            continue;
        }
        append(message, n == 1 && message->len > 0 ? " " : "");
        append(message, n > 1 ? ", " : before);
        /* A header such as # or a|b is shown by its position, because the option `ignore` can name
         * it in no other way. */
        if (name.len <= NAME_BYTES_MAX && utf8_printable(name) && csv_name_in(name, name.base)) {
            append(message, name.base);
        } else {
            append(message, "column ");
            bytes_append_decimal(message, (uint64_t)i + 1);
        }
    }
    if (n > 0) {
        append(message, n > NOTED_COLUMNS_MAX && !strict ? " and more" : "");
        append(message, after);
    }
}

bool csv_describe_unread(const struct csv_table *t, struct bytes *message)
{
    bytes_clear(message);
    if (t->options.strict) {
        list_columns(t, true,
                     "strict (--strict) needs --map FIELD=COLUMN or --ignore COLUMN for: ", "",
                     message);
    } else {
        list_columns(t, false,
                     "These columns are read despite --ignore: ", ". --strict leaves them out.",
                     message);
        list_columns(t, true, "These columns are not read: ",
                     ". --strict refuses a file until each column is read, mapped (--map "
                     "FIELD=COLUMN) or ignored (--ignore COLUMN).",
                     message);
    }
    if (message->len > 0) {
        bytes_append_u8(message, '\0');
    }
    return message->len > 0;
}
