/* Matches the words of a header. Pure; any thread. */
#ifndef FLORIN_CSV_HEADERS_H
#define FLORIN_CSV_HEADERS_H

#include "statemachine/files/csv/table.h"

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

#endif
