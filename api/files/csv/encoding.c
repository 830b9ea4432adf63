/* Judges the cells of a file whose encoding is not declared; encoding.h has the contract.
 *
 * A cell is judged by its runs of non-ASCII bytes. Western European words mostly have such bytes
 * singly or in a few known pairs, whereas Korean, Japanese, Chinese and Cyrillic text has longer
 * runs. Bytes that are more likely Polish, Czech or Turkish letters make a cell doubtful.
 *
 * This is a heuristic, and a short id can pass for UTF-8 or Windows-1252 by chance. The evidence
 * therefore counts the cells for each side, so that csv_id can refuse a non-ASCII id in a file that
 * seems to have another code page. A file can still be misread, and only the option `encoding`
 * rules that out.
 *
 * Nothing here fails a file or converts a cell. The advice lists only a few common encodings, and
 * never chooses one. */
#include "api/files/csv/encoding.h"

#include <iconv.h>
#include <stdio.h>

#include "statemachine/base/utf8.h"

enum { LEGACY_RUN = 4 }; /* non-ASCII bytes in a row, which no Western European word has */

static bool is_one_of(unsigned char c, const char *set)
{
    return c != 0 && strchr(set, c) != NULL;
}

static bool is_ascii_letter(unsigned char c)
{
    return (c | 0x20) >= 'a' && (c | 0x20) <= 'z';
}

/* Whether the byte is a non-ASCII letter in Windows-1252. Eth, thorn and y acute are left out,
 * because their bytes are more often Turkish letters of Windows-1254. */
static bool is_letter(unsigned char c)
{
    return c >= 0xc0 ? !is_one_of(c, "\xd7\xf7\xd0\xdd\xde\xf0\xfd\xfe")
                     : is_one_of(c, "\x9a\x9c\x9e");
}

static bool is_small_letter(unsigned char c)
{
    return is_letter(c) && (c >= 0xdf || c < 0xc0);
}

/* Whether the byte is more likely a letter of Windows-1250, because Western spelling would not put
 * the byte's Windows-1252 letter between these neighbours. */
static bool is_slavic(unsigned char before, unsigned char c, unsigned char after)
{
    bool vowel = is_one_of(after, "aeiouAEIOU"), consonant = is_ascii_letter(after) && !vowel;

    switch (c | 0x20) {
    case 0xe6: /* c acute, not ae, as in Petrovic */
        return (before | 0x20) == 'i' && !is_ascii_letter(after);
    case 0xe8: /* c caron, not e grave, as in Kucera */
        return vowel && (c == 0xc8 || after >= 'a');
    case 0xec: /* e caron, not i grave, as in Nemec */
        return consonant && (c == 0xcc || after >= 'a');
    case 0xf1: /* n acute, not n tilde, as in Kaminski */
        return consonant;
    default:
        return false;
    }
}

/* Whether a single non-ASCII byte is plausible in Windows-1252. `before` and `after` are its
 * neighbours, or 0 at the ends of the cell. */
static bool is_western_single(unsigned char before, unsigned char c, unsigned char after)
{
    bool may_lead = after >= 0x40; /* the two could be one character of Shift JIS or Big5 */

    if (is_one_of(c, "\x8a\x8c\x8e")) { /* capital S caron, OE and Z caron */
        return !may_lead || is_one_of(after, "aeiout");
    }
    if (is_one_of(c, "\x92\x96\xa0\xb4\xb7")) { /* apostrophes, dash, no-break space, dot */
        return !may_lead || (is_ascii_letter(before) && is_ascii_letter(after));
    }
    if (is_one_of(c, "\x80\x97\x99\xa3\xa9\xaa\xae\xb0\xba")) { /* signs such as EUR, TM, degree */
        return !may_lead;
    }
    return is_letter(c) && !is_slavic(before, c, after);
}

/* Whether two adjacent non-ASCII bytes are plausible in Windows-1252. They could also be one
 * Hangul, kanji or hanzi, most of which start with a byte that Windows-1252 reads as a capital or a
 * symbol. So only the pairs that Western words really have are accepted. */
static bool is_western_pair(unsigned char before, const unsigned char *pair, unsigned char after)
{
    bool letters = is_letter(pair[0]) && is_letter(pair[1]);

    if (is_small_letter(pair[0]) && is_small_letter(pair[1])) {
        const char *sociable = "\xe7\xf1\xdf\xe4"; /* c cedilla, n tilde, sharp s, a umlaut */

        return (is_ascii_letter(before) || is_ascii_letter(after)) &&
               (pair[0] == pair[1] || is_one_of(pair[0], sociable) || is_one_of(pair[1], sociable));
    }
    if (before >= 'A' && before <= 'Z') { /* as in CONCEICAO, NUNEZ and GROSSE */
        return letters &&
               (pair[0] == pair[1] || (pair[0] == 0xc7 && is_one_of(pair[1], "\xc3\xd5")) ||
                (is_one_of(pair[0], "\xd6\xda\xdc") && is_one_of(pair[1], "\xd1\xdf")));
    }
    return is_ascii_letter(after) &&
           (memcmp(pair, "\xcd\xf1", 2) == 0 || memcmp(pair, "\xc4\xe4", 2) == 0);
}

struct runs {
    size_t bytes, longest, first; /* of the non-ASCII bytes */
    bool western;
    bool hangul; /* may be CP949 that happens to be valid UTF-8 for rare Latin letters */
};

static struct runs find_runs(struct slice cell)
{
    const unsigned char *at = (const unsigned char *)cell.base;
    struct runs runs = {.western = true};

    for (size_t i = 0, n; i < cell.len; i += n + 1) {
        for (n = 0; i + n < cell.len && at[i + n] >= 0x80; n++) {
        }
        if (n == 0) {
            continue;
        }
        unsigned char before = i > 0 ? at[i - 1] : 0, after = i + n < cell.len ? at[i + n] : 0;

        runs.western &= n == 1 ? is_western_single(before, at[i], after)
                               : n == 2 && is_western_pair(before, at + i, after);
        runs.hangul |= n > 1 && (at[i] == 0xc7 || at[i] == 0xc8) && at[i + 1] > 0xa0;
        if (runs.bytes == 0) {
            runs.first = i;
        }
        runs.bytes += n;
        if (n > runs.longest) {
            runs.longest = n;
        }
    }
    return runs;
}

enum csv_look csv_encoding_look(struct slice cell, struct csv_evidence *e)
{
    struct runs runs = find_runs(cell);

    if (runs.bytes == 0) {
        return CSV_LOOKS_ASCII;
    }
    bool utf8 = utf8_valid(cell);

    if (utf8 && !runs.hangul) {
        e->for_utf8++;
        return CSV_LOOKS_UTF8;
    }
    if (!runs.western && runs.longest > e->sample_run) {
        size_t left = cell.len - runs.first;

        e->sample_run = runs.longest;
        e->sample_len = left < CSV_SAMPLE_MAX ? left : CSV_SAMPLE_MAX;
        memcpy(e->sample, cell.base + runs.first, e->sample_len);
    }
    e->for_legacy += utf8 || runs.longest >= LEGACY_RUN;
    if (utf8) {
        return CSV_LOOKS_UTF8;
    }
    if (runs.longest > 2 || 2 * runs.bytes > cell.len + 1) {
        return CSV_LOOKS_FOREIGN;
    }
    return runs.western ? CSV_LOOKS_WESTERN : CSV_LOOKS_DOUBTFUL;
}

static const struct candidate {
    const char *name;
    /* The first UTF-8 bytes of characters that the encoding's users rarely write, such as hanja. */
    const char *unlikely;
    size_t run_min, run_max;
} candidates[] = {
    {"cp949", "\xe4\xe5\xe6\xe7\xe8\xe9\xee\xef", 1, SIZE_MAX},
    {"cp932", "\xee\xef", 1, SIZE_MAX},
    {"gbk", "\xee", 2, SIZE_MAX},
    {"cp1252", "", 1, 3},
    {"cp1250", "", 1, 3},
    {"cp1254", "", 1, 3},
    {"big5", "\xee", 1, SIZE_MAX},
    {"cp1251", "", 1, SIZE_MAX},
    {"utf-8", "", 2, SIZE_MAX},
};

/* The sample as the candidate reads it; empty if that is unlikely. */
static struct slice read_sample(const struct csv_evidence *e, const struct candidate *c,
                                char out[static 4 * CSV_SAMPLE_MAX])
{
    char *from = (char *)e->sample, *to = out;
    size_t left = e->sample_len, room = 4 * CSV_SAMPLE_MAX;
    iconv_t decoder = iconv_open("UTF-8", c->name);

    if ((intptr_t)decoder == -1) {
        return slice_of("");
    }
    iconv(decoder, &from, &left, &to, &room);
    iconv_close(decoder);
    struct slice text = {out, (size_t)(to - out)};
    bool likely = left <= (e->sample_len == CSV_SAMPLE_MAX) && utf8_printable(text) &&
                  e->sample_run >= c->run_min && e->sample_run <= c->run_max;

    for (size_t i = 0; i < text.len; i++) {
        likely &= !is_one_of((unsigned char)out[i], c->unlikely);
    }
    return likely ? text : slice_of("");
}

const char *csv_encoding_advice(const struct csv_evidence *e, char text[static CSV_ADVICE_MAX])
{
    int len = snprintf(text, CSV_ADVICE_MAX, "set encoding (--encoding)");
    const char *separator = ":";

    for (size_t i = 0; i < sizeof candidates / sizeof *candidates; i++) {
        char buffer[4 * CSV_SAMPLE_MAX];
        struct slice read = read_sample(e, &candidates[i], buffer);
        size_t room = CSV_ADVICE_MAX - (size_t)len;

        if (read.len > 0 && strlen(candidates[i].name) + read.len + sizeof ",  reads ''" <= room) {
            len += snprintf(text + len, room, "%s %s reads '%.*s'", separator, candidates[i].name,
                            (int)read.len, read.base);
            separator = ",";
        }
    }
    return text;
}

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
