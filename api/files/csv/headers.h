/* The words of a header, and the list of a table's unread columns. One thread for each table. */
#ifndef FLORIN_CSV_HEADERS_H
#define FLORIN_CSV_HEADERS_H

#include "api/files/csv/table.h"

/* A pattern for csv_header_matches that finds one of `words`. A header in capitals does not show
 * where its words end, so the word may be run together with those of CSV_USUAL. `win` is thus found
 * in TOTALWIN but not in WINDOW, and `state` is not found in REALESTATE. */
#define CSV_WORD(words) "(^| )" CSV_USUAL "(" words ")" CSV_USUAL "( |$)"
#define CSV_USUAL                                                                                  \
    "(is|has|was|in|at|on|by|total|net|gross|sum|amount|amt|value|balance|cash|real|bonus|money|"  \
    "eur|usd|gbp|cents?|bet|stake|game|casino|ticket|jackpot|player|user|provider|psp|payment|"    \
    "txn?|trx|transaction|final|last|code|id|flag|type|text|msg|message|date|time|count)*"

/* True if the extended regular expression matches the header's words, which are in lower case with
 * one space between them. So `^user id 2$` matches user_id_2, UserID2 and "User-Id (2)". */
bool csv_header_matches(struct slice header, const char *pattern);

/* Describes the unread columns: those that neither the option `ignore` nor csv_table_use has
 * marked. Replaces *message with a NUL-terminated text, and returns false if there is nothing to
 * say.
 *
 * Under the option `strict`, the text is a refusal that lists all unread columns. Otherwise the
 * text is a note of under 2 KiB, which also lists the columns that are read although they are
 * ignored. */
bool csv_describe_unread(const struct csv_table *t, struct bytes *message);

#endif
