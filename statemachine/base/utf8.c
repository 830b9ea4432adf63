/* Validates UTF-8; utf8.h has the contract.
 *
 * Text from clients is stored for good, and comes back in JSON, logs and exports. Invalid UTF-8
 * would make such a response unreadable, and a control character could forge a line of a log.
 * Replicas also run these checks when they decode a command, so the result must not depend on a
 * host's locale or Unicode tables.
 *
 * "Printable" therefore excludes only the control characters. Unassigned code points and invisible
 * characters, such as a zero-width space, pass. Empty text passes both checks, and utf8_valid
 * accepts NUL. */
#include "statemachine/base/utf8.h"

size_t utf8_length(const unsigned char *at, size_t left)
{
    unsigned char c = at[0];
    unsigned char least = c == 0xe0 ? 0xa0 : c == 0xf0 ? 0x90 : 0x80;
    unsigned char most = c == 0xed ? 0x9f : c == 0xf4 ? 0x8f : 0xbf;
    size_t len = c < 0x80 ? 1 : c < 0xc2 ? 0 : c < 0xe0 ? 2 : c < 0xf0 ? 3 : c < 0xf5 ? 4 : 0;
    size_t i;

    if (len == 0 || len > left || (len > 1 && (at[1] < least || at[1] > most))) {
        return 0;
    }
    for (i = 2; i < len; i++) {
        if ((at[i] & 0xc0) != 0x80) {
            return 0;
        }
    }
    return len;
}

bool utf8_valid(struct slice text)
{
    size_t len = 1;

    for (size_t i = 0; i < text.len && len > 0; i += len) {
        len = utf8_length((const unsigned char *)text.base + i, text.len - i);
    }
    return len > 0;
}

bool utf8_printable(struct slice text)
{
    const unsigned char *at = (const unsigned char *)text.base;
    size_t len;

    for (size_t i = 0; i < text.len; i += len) {
        len = utf8_length(at + i, text.len - i);
        if (len == 0 || at[i] < 0x20 || at[i] == 0x7f || (at[i] == 0xc2 && at[i + 1] < 0xa0)) {
            return false;
        }
    }
    return true;
}
