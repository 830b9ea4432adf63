/* Replaces full-width characters; narrow.h has the contract. NFKC would also turn 10² into 102. */
#include "statemachine/files/csv/narrow.h"

const char *csv_narrow(const char *text, char buffer[static CSV_NARROW_MAX])
{
    const unsigned char *at = (const unsigned char *)text;
    size_t len = 0;

    if (strpbrk(text, "\xef\xe3") == NULL || strlen(text) >= CSV_NARROW_MAX) {
        return text;
    }
    while (*at != '\0') {
        bool long_form = at[0] >> 4 == 0xe && at[1] != '\0' && at[2] != '\0';
        int code = long_form ? (at[0] & 0xf) << 12 | (at[1] & 0x3f) << 6 | (at[2] & 0x3f) : 0;
        bool wide = code == 0x3000 || (code >= 0xff01 && code <= 0xff5e);

        buffer[len++] = (char)(!wide ? *at : code == 0x3000 ? ' ' : code - 0xff01 + '!');
        at += wide ? 3 : 1;
    }
    buffer[len] = '\0';
    return buffer;
}
