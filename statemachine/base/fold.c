#include "statemachine/base/fold.h"

#include <glib.h>

enum { ACCENT_FIRST = 0x300, ACCENT_LAST = 0x36f, DOTLESS_I = 0x131 };

void fold_append(struct bytes *out, struct slice text)
{
    if (text.len == 0 || !g_utf8_validate_len(text.base, text.len, NULL)) {
        return;
    }
    char *decomposed = g_utf8_normalize(text.base, (gssize)text.len, G_NORMALIZE_NFKD);
    char *folded = g_utf8_casefold(decomposed, -1);

    for (const char *at = folded; *at != '\0'; at = g_utf8_next_char(at)) {
        gunichar c = g_utf8_get_char(at);

        if (c == DOTLESS_I) { /* in Turkish, the lower case of I */
            bytes_append_u8(out, 'i');
        } else if (c < ACCENT_FIRST || c > ACCENT_LAST) {
            bytes_append(out, at, (size_t)(g_utf8_next_char(at) - at));
        }
    }
    g_free(folded);
    g_free(decomposed);
}
