/* Matches a header's words; headers.h has the contract.
 *
 * Exports spell one header in many ways, such as bonus_balance, BonusBalance and "Bonus balance". A
 * header is therefore split into words before a pattern is tried, so that one pattern finds all of
 * these spellings. Only about the first 128 bytes of the words count. */
#include "statemachine/files/csv/headers.h"

#include <assert.h>
#include <ctype.h>
#include <regex.h>

constexpr int WORDS_BYTES_MAX = 128;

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
