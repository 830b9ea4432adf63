/* Dates and times as people and spreadsheets write them. Pure; any thread. */
#ifndef FLORIN_CSV_DATE_H
#define FLORIN_CSV_DATE_H

#include "statemachine/base/zone.h"

struct csv_date {
    int64_t ms;    /* Unix time if `absolute`, else a local time (zone.h) */
    bool absolute; /* the text had a UTC offset, or was a Unix timestamp */
    bool has_time;
    int32_t offset_ms; /* the UTC offset that the text had, positive in the east; else 0 */
};

enum csv_date_order { CSV_DMY, CSV_MDY, CSV_YMD };

/* Accepts 2026-03-31, 31/03/2026, 31 Mar 2026, March 31, 2026, 20260331 and the Korean, Japanese
 * and Chinese forms, each with an optional time and offset; Unix seconds or milliseconds; and
 * spreadsheet serial numbers. Years run from 1970 to 9999. `order` decides how 03/04/2026 and
 * 28/01/15 are read. Returns 0 or -1. */
int csv_date_parse(const char *text, enum csv_date_order order, struct csv_date *out);

/* Whether a cell looks like a time of day without a date. The time need not be valid. */
bool csv_date_is_time(const char *text);

/* Replaces the time of day with one such as 14:30, 14.30 or 2:30:00 PM +02:00. Returns 0 or -1. */
int csv_date_set_time(struct csv_date *date, const char *text);

/* Makes a local time absolute by an offset such as +02:00, GMT+2 or CEST. Returns 0 or -1. */
int csv_date_set_offset(struct csv_date *date, const char *text);

/* The first Unix millisecond of the date, with local times read in `zone`. */
int64_t csv_date_start_ms(struct csv_date date, const struct zone *zone);
/* The exclusive end: a date without a time includes its whole day. */
int64_t csv_date_end_ms(struct csv_date date, const struct zone *zone);

/* Parses a date that is valid and the same under CSV_DMY and CSV_MDY, so 31/03/2026 is refused.
 * Returns 0 or -1. */
int csv_date_parse_unambiguous(const char *text, struct csv_date *out);

#endif
