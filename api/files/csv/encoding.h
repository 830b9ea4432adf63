/* Judges the cells of a file whose encoding is not declared. Pure; any thread.
 *
 * A wrong guess would silently change a player's id, and ids are too short for statistical
 * detection. So only two encodings are ever assumed for an id: UTF-8, and Windows-1252 for text
 * that is spelled like a Western European word. For any other id, the user is shown how a sample of
 * the file reads in some likely encodings, and has to name the encoding. Other text can pass
 * unnoticed: the reader takes a doubtful cell as Windows-1252, and replaces the non-ASCII bytes of
 * a foreign cell with '?'. */
#ifndef FLORIN_CSV_ENCODING_H
#define FLORIN_CSV_ENCODING_H

#include "statemachine/base/bytes.h"

enum csv_look {
    CSV_LOOKS_ASCII,
    CSV_LOOKS_UTF8,
    CSV_LOOKS_WESTERN,  /* not UTF-8, and a plausible word in Windows-1252 */
    CSV_LOOKS_DOUBTFUL, /* readable as Windows-1252, but as likely to be something else */
    CSV_LOOKS_FOREIGN,  /* neither */
};

enum { CSV_SAMPLE_MAX = 12, CSV_ADVICE_MAX = 176 };

/* What the cells that have been read say about their file's encoding. Starts zeroed. */
struct csv_evidence {
    uint64_t for_utf8, for_legacy; /* counts of cells; legacy is any code page but Windows-1252 */
    /* The raw bytes that the advice shows. They come from a cell that is not spelled like a
     * Western word, and `sample_run` is the length of its longest run of non-ASCII bytes. */
    char sample[CSV_SAMPLE_MAX];
    size_t sample_len, sample_run;
};

/* Classifies a cell's raw bytes, and adds them to the evidence. */
enum csv_look csv_encoding_look(struct slice cell, struct csv_evidence *evidence);

/* Writes "set encoding (--encoding): cp949 reads '...', ...". Returns `text`. */
const char *csv_encoding_advice(const struct csv_evidence *evidence,
                                char text[static CSV_ADVICE_MAX]);

enum { CSV_NARROW_MAX = 128 };

/* UTF-8 `text` with its full-width ASCII characters and ideographic spaces replaced by ASCII.
 * Returns `buffer` or `text`. A text of CSV_NARROW_MAX bytes or more is left as it is. */
const char *csv_narrow(const char *text, char buffer[static CSV_NARROW_MAX]);

#endif
