/* Reduces text to the form in which a search compares it; fold.h has the contract.
 *
 * Staff often type a player's name without its accents, or in another case. The search therefore
 * folds both the stored text and the query, and compares the results. Folding loses information, so
 * two different names can fold to the same text, and a folded text must never serve as an id.
 * Scripts other than Latin are not transliterated: a Greek name is not found by its Latin
 * spelling. */
#include "statemachine/base/fold.h"

#include <glib.h>
#include <iconv.h>
#include <locale.h>

/* Spacing modifiers, such as the apostrophe of Hawaiian, and then the combining accents. */
enum { MARK_FIRST = 0x2b9, MARK_LAST = 0x36f, ASCII_MAX = 4 };

static bool is_mark(gunichar c)
{
    return c >= MARK_FIRST && c <= MARK_LAST;
}

/* Writes the C library's ASCII spelling of one character, and returns its length, or 0 if there is
 * none. iconv takes its table from the thread's locale, so the thread uses C.UTF-8 during the call.
 * GLib's own table is not used, because it lacks "đ" and writes "ø" as "oe". */
static size_t transliterate(struct slice character, char ascii[static ASCII_MAX])
{
    locale_t table = newlocale(LC_CTYPE_MASK, "C.UTF-8", (locale_t)0);

    if (table == (locale_t)0) {
        return 0;
    }
    locale_t own = uselocale(table);
    iconv_t converter = iconv_open("ASCII//TRANSLIT", "UTF-8");
    char *from = (char *)character.base, *to = ascii;
    size_t room = ASCII_MAX;

    if ((intptr_t)converter != -1) {
        iconv(converter, &from, &character.len, &to, &room);
        iconv_close(converter);
    }
    uselocale(own);
    freelocale(table);
    return character.len > 0 || to == ascii || ascii[0] == '?' ? 0 : (size_t)(to - ascii);
}

bool fold_can_transliterate(void)
{
    char ascii[ASCII_MAX];

    return transliterate(slice_of("ł"), ascii) > 0;
}

static void append_character(struct bytes *out, const char *at)
{
    struct slice character = {at, (size_t)(g_utf8_next_char(at) - at)};
    gunichar c = g_utf8_get_char(at);
    char ascii[ASCII_MAX];

    if (character.len > 1 &&
        (g_unichar_get_script(c) == G_UNICODE_SCRIPT_LATIN || g_unichar_ispunct(c))) {
        size_t len = transliterate(character, ascii);

        if (len > 0) {
            character = (struct slice){ascii, len};
        }
    }
    for (size_t i = 0; i < character.len; i++) {
        if (character.base[i] != '\'' && character.base[i] != '`') {
            bytes_append_u8(out, (uint8_t)g_ascii_tolower(character.base[i]));
        }
    }
}

void fold_append(struct bytes *out, struct slice text)
{
    if (text.len == 0 || !g_utf8_validate_len(text.base, text.len, NULL)) {
        return;
    }
    char *decomposed = g_utf8_normalize(text.base, (gssize)text.len, G_NORMALIZE_NFKD);
    char *folded = g_utf8_casefold(decomposed, -1);

    for (const char *at = folded; *at != '\0'; at = g_utf8_next_char(at)) {
        /* An accent that is typed as an apostrophe decomposes into a space and a mark. */
        if (!is_mark(g_utf8_get_char(*at == ' ' ? at + 1 : at))) {
            append_character(out, at);
        }
    }
    g_free(folded);
    g_free(decomposed);
}
