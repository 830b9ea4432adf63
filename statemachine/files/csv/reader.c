/* Reads a CSV file block by block, and returns each row with its cells trimmed and in UTF-8.
 *
 * The encoding is that of the byte order mark, or else the caller's, or else UTF-8. It is never
 * guessed, because the same bytes are Dębski in Windows-1250 and Dêbski in Windows-1252. An invalid
 * byte in any column is an error. So is an encoding that is named for a file in UTF-8, which would
 * turn Jürgen into JÃ¼rgen.
 *
 * A stray quotation mark is tolerated within a line. Once a quoted cell spans lines, the quoting
 * must be exact, and a cell that is never closed is an error. Otherwise one stray mark could
 * swallow the following rows unnoticed.
 *
 * Trimming also applies inside quotation marks, and removes tabs and invisible characters such as
 * the no-break space. So two ids that differ only in such padding are read as the same id. A row
 * with too many columns or bytes ends the reading, and is never cut short. */
#include "statemachine/files/csv/reader.h"

#include <csv.h>
#include <ctype.h>
#include <errno.h>
#include <iconv.h>
#include <inttypes.h>
#include <stddef.h>
#include <stdlib.h>
#include <strings.h>
#include <sys/param.h>

#include "statemachine/base/utf8.h"

enum { BLOCK_BYTES = 32 << 10, UTF8_GROWTH_MAX = 4, WORD_BYTES_MAX = 40 };

struct csv_reader {
    FILE *file;
    off_t offset;
    const char *encoding;
    iconv_t decoder;
    bool has_mark, undecodable;
    bool is_joined; /* it has failed at a part in another encoding */

    size_t at, len;
    uint64_t line;
    char previous;   /* the last byte taken */
    bool after_dash; /* the last bytes taken are a dash and spaces */

    struct csv_parser parser;
    struct csv_row *row;
    int n_fields;
    bool row_done, too_wide;
    size_t text_len;

    /* Not zeroed, because finding a table's header opens several readers. */
    char block[UTF8_GROWTH_MAX * BLOCK_BYTES];
    char text[CSV_ROW_BYTES_MAX + CSV_COLUMNS_MAX]; /* the row's cells */
};

static bool is_open(iconv_t converter)
{
    return (intptr_t)converter != -1;
}

/* Converts as much of *in as possible and advances it. Returns the number of bytes written. */
static size_t convert(iconv_t converter, struct slice *in, char *out, size_t cap)
{
    char *from = (char *)in->base;
    size_t left = cap;

    iconv(converter, &from, &in->len, &out, &left);
    in->base = from;
    return cap - left;
}

/* Sets *encoding if the file has a byte order mark. `given` is the caller's encoding, or NULL. */
static int read_mark(FILE *file, const char *given, const char **encoding, struct fault *fault)
{
    char head[4] = {1, 1, 1, 1};

    if (fseeko(file, 0, SEEK_SET) != 0 || (fread(head, 1, 4, file) < 4 && ferror(file))) {
        return fault_set(fault, "cannot read the file: %s", strerror(errno));
    }
    if (memcmp(head, "PK\3\4", 4) == 0 || memcmp(head, "\xd0\xcf\x11\xe0", 4) == 0 ||
        memcmp(head, "%PDF", 4) == 0 || memcmp(head, "\x1f\x8b", 2) == 0) {
        return fault_set(fault, "the file is a workbook, archive or PDF; save or unpack it as CSV "
                                "(florinctl also reads xlsx)");
    }
    if (memcmp(head, "\xff\xfe\0\0", 4) == 0 || memcmp(head, "\0\0\xfe\xff", 4) == 0) {
        *encoding = "UTF-32";
    } else if (memcmp(head, "\xff\xfe", 2) == 0) {
        *encoding = "UTF-16LE";
    } else if (memcmp(head, "\xfe\xff", 2) == 0) {
        *encoding = "UTF-16BE";
    } else if (memcmp(head, "\xef\xbb\xbf", 3) == 0) {
        *encoding = "UTF-8";
    } else if (given == NULL && memchr(head, 0, 2) != NULL) { /* valid UTF-8, but no text */
        return fault_set(fault, "line 1 is not UTF-8 text; set encoding (--encoding) to the "
                                "file's encoding, such as UTF-16LE, or save the file as CSV UTF-8");
    }
    return 0;
}

static int is_space(unsigned char c)
{
    return c == ' ';
}

struct csv_reader *csv_reader_open(FILE *file, const char *encoding, char separator,
                                   struct fault *fault)
{
    const char *marked = NULL;

    if (read_mark(file, encoding, &marked, fault) != 0) {
        return NULL;
    }
    struct csv_reader *r = malloc(sizeof *r);
    if (r == NULL) {
        fault_set(fault, "out of memory");
        return NULL;
    }
    const char *source = marked != NULL ? marked : encoding != NULL ? encoding : "UTF-8";
    memset(r, 0, offsetof(struct csv_reader, block));
    r->file = file;
    r->encoding = source;
    r->has_mark = marked != NULL;
    r->line = 1;
    r->decoder = iconv_open("UTF-8", source);
    csv_init(&r->parser, CSV_REPALL_NL);
    csv_set_delim(&r->parser, (unsigned char)separator);
    csv_set_space_func(&r->parser, is_space);
    if (!is_open(r->decoder)) {
        fault_set(fault, "unknown encoding '%s'; expected a name such as cp1252 or UTF-16LE",
                  source);
        csv_reader_close(r);
        return NULL;
    }
    return r;
}

void csv_reader_close(struct csv_reader *r)
{
    if (r == NULL) {
        return;
    }
    if (is_open(r->decoder)) {
        iconv_close(r->decoder);
    }
    csv_free(&r->parser);
    free(r);
}

const char *csv_reader_encoding(const struct csv_reader *r)
{
    return r->encoding;
}

/* Finds a word that is UTF-8 and not ASCII. Returns whether the file has one. */
static bool find_utf8_word(FILE *file, char word[static WORD_BYTES_MAX + 1])
{
    size_t len = 0;
    bool is_ascii = true;

    rewind(file);
    for (int c = 0; c != EOF;) {
        c = getc_unlocked(file);
        if (c >= 0x80 || (c != EOF && isalnum(c))) {
            word[MIN(len, WORD_BYTES_MAX)] = (char)c;
            len++;
            is_ascii &= c < 0x80;
        } else if (!is_ascii && len <= WORD_BYTES_MAX && utf8_valid((struct slice){word, len})) {
            word[len] = '\0';
            return true;
        } else {
            len = 0;
            is_ascii = true;
        }
    }
    return false;
}

/* An encoding that suits the invalid line would garble the UTF-8 of a joined file. A few bytes can
 * be UTF-8 by chance, so the user is shown them, and decides. */
static int refuse_bytes(struct csv_reader *r, uint64_t line, struct fault *fault)
{
    char word[WORD_BYTES_MAX + 1];

    r->undecodable = true;
    if (!r->has_mark && strcmp(r->encoding, "UTF-8") == 0 && find_utf8_word(r->file, word)) {
        r->is_joined = true;
        return fault_set(fault,
                         "line %" PRIu64 " is not valid UTF-8, but the file also has '%s'. If that "
                         "is spelled right, the file joins two encodings: save each part as CSV "
                         "UTF-8. Only if it is garbled, set encoding (--encoding)",
                         line, word);
    }
    return fault_set(fault, "line %" PRIu64 " is not valid %s%s", line, r->encoding,
                     r->has_mark ? ", which the file's byte order mark declares; export the file "
                                   "again, and join no files of different encodings"
                                 : "; set encoding (--encoding) to the file's encoding, such as "
                                   "cp1252 (Western Europe) or cp1250 (Central Europe), or save "
                                   "the file as CSV UTF-8");
}

static int refuse_utf16(struct csv_reader *r, uint64_t line, struct fault *fault)
{
    r->undecodable = r->is_joined = true;
    return fault_set(fault,
                     "line %" PRIu64 " is UTF-16 text, but the file is read as %s, as when rows "
                     "are appended with PowerShell; save each part as CSV UTF-8",
                     line, r->encoding);
}

/* In UTF-16, a NUL stands beside each ASCII character. A stray NUL, or NULs as padding, pass. */
static bool looks_like_utf16(struct slice line)
{
    const char *at = memchr(line.base, 0, line.len), *end = line.base + line.len;

    for (; at != NULL && end - at >= 5; at++) {
        if (at[0] == 0 && at[1] != 0 && at[2] == 0 && at[3] != 0 && at[4] == 0) {
            return true;
        }
    }
    return false;
}

/* Reads the next block. Returns 1, 0 at the end of the file, or -1. */
static int refill(struct csv_reader *r, struct fault *fault)
{
    char raw[BLOCK_BYTES];
    bool positioned = fseeko(r->file, r->offset, SEEK_SET) == 0;
    size_t n = fread(raw, 1, BLOCK_BYTES, r->file);

    if (!positioned || ferror(r->file)) {
        return fault_set(fault, "cannot read the file: %s", strerror(errno));
    }
    r->len = n;
    if (n > 0) {
        struct slice rest = {raw, n};

        r->len = convert(r->decoder, &rest, r->block, sizeof r->block);
        n -= rest.len;
        if (n == 0) {
            return looks_like_utf16((struct slice){raw, MIN(rest.len, 8)})
                       ? refuse_utf16(r, r->line, fault)
                       : refuse_bytes(r, r->line, fault);
        }
    }
    r->at = r->offset == 0 && r->len >= 3 && memcmp(r->block, "\xef\xbb\xbf", 3) == 0 ? 3 : 0;
    r->offset += (off_t)n;
    return n > 0;
}

/* The length of the invisible character at one end of `s`, or 0. */
static size_t padding(struct slice s, bool at_end)
{
    static const struct slice invisible[] = {{" ", 1},      {"\t", 1},     {"\0", 1},
                                             {"\x1a", 1},   {"\u00a0", 2}, {"\u200b", 3},
                                             {"\u3000", 3}, {"\ufeff", 3}};

    if (s.len == 0 || (signed char)s.base[at_end ? s.len - 1 : 0] > ' ') {
        return 0;
    }
    for (size_t i = 0; i < sizeof invisible / sizeof invisible[0]; i++) {
        size_t n = invisible[i].len;

        if (s.len >= n && memcmp(s.base + (at_end ? s.len - n : 0), invisible[i].base, n) == 0) {
            return n;
        }
    }
    return 0;
}

static void on_field(void *data, size_t len, void *context)
{
    struct csv_reader *r = context;
    char *out = r->text + r->text_len;
    struct slice cell = {out, len};
    size_t n;

    if (r->n_fields == CSV_COLUMNS_MAX) {
        r->too_wide |= len > 0;
        return;
    }
    memcpy(out, len > 0 ? data : "", len);
    r->undecodable |= !utf8_valid(cell); /* iconv lets code points beyond Unicode pass */
    while ((n = padding(cell, true)) > 0) {
        cell.len -= n;
        r->row->padded_dash |= cell.len > 0 && out[cell.len - 1] == '-';
    }
    out[cell.len] = '\0';
    r->text_len += cell.len + 1;
    while ((n = padding(cell, false)) > 0) {
        cell = (struct slice){cell.base + n, cell.len - n};
    }
    r->row->cells[r->n_fields++] = cell;
    if (cell.len > 0) {
        r->row->n_cells = r->n_fields;
    }
}

static void on_row(int terminator, void *context)
{
    (void)terminator;
    ((struct csv_reader *)context)->row_done = true;
}

/* Takes bytes up to and including the next line end, so that libcsv completes at most one row. */
static struct slice take_line(struct csv_reader *r)
{
    size_t start = r->at;

    while (r->at < r->len) {
        char c = r->block[r->at++];

        r->line += c == '\r' || (c == '\n' && r->previous != '\r');
        /* libcsv drops the spaces around an unquoted cell, so padded_dash has to be found here. */
        if (r->after_dash && (c == '\r' || c == '\n' || c == (char)csv_get_delim(&r->parser))) {
            r->row->padded_dash = true;
        }
        r->after_dash = c == ' ' && (r->previous == '-' || r->after_dash);
        r->previous = c;
        if (c == '\r' || c == '\n') {
            break;
        }
    }
    return (struct slice){r->block + start, r->at - start};
}

static int unbalanced_quote(const struct csv_row *row, struct fault *fault)
{
    return fault_set(fault,
                     "line %" PRIu64 ": a quoted cell is not closed; check the quotation marks",
                     row->line);
}

/* Reads one row, which may be empty. Returns 0 if the file ends with it. */
static int read_row(struct csv_reader *r, struct csv_row *row, struct fault *fault)
{
    const unsigned char strict = CSV_REPALL_NL | CSV_STRICT | CSV_STRICT_FINI;
    size_t size = 0;

    r->row = row;
    r->n_fields = row->n_cells = 0;
    r->text_len = 0;
    r->row_done = row->padded_dash = false;
    row->line = r->line;
    while (!r->row_done) {
        int more = r->at < r->len ? 1 : refill(r, fault);

        if (more < 0) {
            return -1;
        }
        /* A stray quote is tolerated within a line, but must not swallow the following rows. */
        csv_set_opts(&r->parser, r->line > row->line || more == 0 ? strict : CSV_REPALL_NL);
        if (more == 0) {
            row->padded_dash |= r->after_dash;
            return csv_fini(&r->parser, on_field, on_row, r) == 0 ? 0
                                                                  : unbalanced_quote(row, fault);
        }
        struct slice piece = take_line(r);
        if (looks_like_utf16(piece)) {
            return refuse_utf16(r, row->line, fault);
        }
        size += piece.len;
        if (size > CSV_ROW_BYTES_MAX) {
            return fault_set(fault,
                             "line %" PRIu64
                             ": the row exceeds %d bytes; check for an unclosed quotation mark",
                             row->line, CSV_ROW_BYTES_MAX);
        }
        if (csv_parse(&r->parser, piece.base, piece.len, on_field, on_row, r) != piece.len) {
            return unbalanced_quote(row, fault);
        }
    }
    return 1;
}

int csv_reader_next(struct csv_reader *r, struct csv_row *row, struct fault *fault)
{
    int more;

    do {
        more = read_row(r, row, fault);
        if (r->undecodable) {
            return more < 0 ? -1 : refuse_bytes(r, row->line, fault);
        }
        if (r->too_wide) {
            return fault_set(fault, "line %" PRIu64 " has more than %d columns; remove unused ones",
                             row->line, CSV_COLUMNS_MAX);
        }
    } while (more == 1 && row->n_cells == 0);
    row->n_fields = r->n_fields;
    row->lacks_line_end = more == 0;
    return more < 0 ? -1 : row->n_cells > 0;
}

enum text_kind { TEXT_ASCII, TEXT_UTF8, TEXT_OTHER };

static enum text_kind kind_of_text(FILE *file)
{
    constexpr int CHARACTER_BYTES_MAX = 4;
    unsigned char block[BLOCK_BYTES];
    enum text_kind kind = TEXT_ASCII;
    size_t len = 0, n;

    rewind(file);
    while ((n = fread(block + len, 1, sizeof block - len, file)) > 0) {
        size_t at = 0;

        for (len += n; at < len; at += n) {
            n = block[at] < 0x80 ? 1 : utf8_length(block + at, len - at);
            if (n == 0) {
                break;
            }
            kind = n > 1 ? TEXT_UTF8 : kind;
        }
        len -= at;
        if (len >= CHARACTER_BYTES_MAX) {
            return TEXT_OTHER;
        }
        memmove(block, block + at, len);
    }
    for (size_t i = 1; i < len; i++) { /* only the start of one character may be left */
        kind = (block[i] & 0xc0) == 0x80 ? kind : TEXT_OTHER;
    }
    return kind;
}

int csv_check_encoding(FILE *file, const char *encoding, const char **provisional,
                       struct fault *fault)
{
    struct csv_reader *r = csv_reader_open(file, encoding, ',', fault);
    int rc = r != NULL ? 0 : -1;

    *provisional = NULL;
    if (r == NULL || r->has_mark) {
        csv_reader_close(r);
        return rc;
    }
    if (encoding == NULL && kind_of_text(file) == TEXT_OTHER) {
        struct csv_row row;

        for (r->row = &row; (rc = refill(r, fault)) == 1;) {
            while (r->at < r->len) {
                take_line(r);
            }
        }
        *provisional = r->undecodable && !r->is_joined ? "ISO-8859-1" : NULL;
    } else if (encoding != NULL && strcasecmp(encoding, "UTF-8") != 0 &&
               strcasecmp(encoding, "UTF8") != 0 && kind_of_text(file) == TEXT_UTF8) {
        char found[WORD_BYTES_MAX + 1];

        *provisional = "UTF-8";
        rc = fault_set(fault,
                       "the file is valid UTF-8, and has '%s', which %.24s would garble; leave out "
                       "encoding (--encoding), or set it to UTF-8. If that word is misspelled, "
                       "save the file as UTF-8 with a byte order mark",
                       find_utf8_word(file, found) ? found : "...", encoding);
    }
    csv_reader_close(r);
    return rc;
}

bool csv_reader_is_too_wide(const struct csv_reader *r)
{
    return r->too_wide;
}

bool csv_reader_is_undecodable(const struct csv_reader *r)
{
    return r->undecodable;
}
