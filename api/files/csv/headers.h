/* Judges a table's columns by their headers alone. One thread for each table. */
#ifndef FLORIN_CSV_HEADERS_H
#define FLORIN_CSV_HEADERS_H

#include "api/files/csv/table.h"

enum { CSV_STRICT_LIST_BYTES_MAX = 420 };

enum csv_role { CSV_PLAYER, CSV_CURRENCY, CSV_UNIT, CSV_ROLES };

/* What the header of an unread column says about one role. */
struct csv_hint {
    bool states;           /* as customer_id and scale do */
    bool points;           /* as those do, and also uid and factor */
    bool rules_out;        /* as zip does for the player, and brand_id for the unit */
    bool allows_any_value; /* as holder_id and currency_id do */
    bool numbers_rows;     /* 1, 2, 3 below it are row numbers */
};

struct csv_hint csv_header_hint(struct slice header, enum csv_role role, bool of_rates);

/* True if the extended regular expression matches the header's words, which are in lower case with
 * one space between them. So `^user id$` matches user_id, UserID and "User-Id". */
bool csv_header_matches(struct slice header, const char *pattern);

/* Under the option `strict`, returns -1 with a fault that lists the columns which neither the
 * option `ignore` nor csv_table_use has marked. The list ends with a count if it would exceed
 * `list_bytes_max`, which is at most CSV_STRICT_LIST_BYTES_MAX. Otherwise 0. */
int csv_check_strict(const struct csv_table *t, size_t list_bytes_max, struct fault *fault);

#endif
