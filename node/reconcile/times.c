/* The time of a statement's row, and the zone in which it is written. */
#include "node/reconcile/statement.h"

#include <strings.h>

/* Whether a column's name ends with UTC, as in created_utc or "Date (UTC)". */
static bool names_utc(struct slice name)
{
    name.len -= name.len > 0 && name.base[name.len - 1] == ')';
    return name.len >= 3 && strncasecmp(name.base + name.len - 3, "utc", 3) == 0;
}

bool statement_guesses_zone(const struct statement *s)
{
    return s->guessed_zone && !s->settings.tz_given &&
           csv_name_in(s->table.header.cells[s->columns[COLUMN_TIME]], "created");
}

/* tzdata's zone of this name, or NULL. Opening one reads directories, so the results are kept. */
static const struct zone *zone_named(struct statement *s, struct slice name)
{
    size_t i = 0;

    if (name.len > ZONE_NAME_MAX) {
        return NULL;
    }
    while (i < s->n_zones && !slice_is(name, s->zones[i].name)) {
        i++;
    }
    if (i == s->n_zones) {
        i = s->n_zones < STATEMENT_ZONES_MAX ? s->n_zones++ : i - 1;
        zone_close(s->zones[i].zone);
        snprintf(s->zones[i].name, sizeof s->zones[i].name, "%.*s", (int)name.len, name.base);
        s->zones[i].zone = zone_open(name);
    }
    return s->zones[i].zone;
}

/* The start of the day that lies `days` after the day of `ms`. Without a zone, the days are those
 * of a fixed UTC offset. */
static int64_t day_start_ms(const struct zone *zone, int64_t offset_ms, int64_t ms, int days)
{
    return zone != NULL ? zone_day_start_ms(zone, zone_day(zone, ms) + days)
                        : ((ms + offset_ms) / ZONE_DAY_MS + days) * ZONE_DAY_MS - offset_ms;
}

/* Extends the time that the statement covers to a row's date, and returns that date as Unix time.
 * `zone` is that of a date without an offset. */
static int64_t cover(struct statement *s, struct csv_date date, const struct zone *zone)
{
    const int64_t ms = csv_date_start_ms(date, zone);

    if (s->settings.tz_given) {
        zone = s->settings.zone;
    } else if (date.absolute) {
        zone = NULL;
    }
    if (ms < s->first_ms) {
        s->first_ms = ms;
        s->days_from_ms = day_start_ms(zone, date.offset_ms, ms, 0);
    }
    if (ms >= s->last_ms) {
        s->last_ms = ms;
        s->days_to_ms = day_start_ms(zone, date.offset_ms, ms, 1);
    }
    return ms;
}

/* Converts a row's time. Its zone is the first of these that exists: an offset in the time itself,
 * the row's zone column, file_tz, and tz. If the time's column is named for UTC, the zone column is
 * ignored, and UTC takes the place of tz. */
static int to_unix_ms(struct statement *s, struct csv_date date, int64_t *out, struct fault *fault)
{
    bool utc = names_utc(s->table.header.cells[s->columns[COLUMN_TIME]]);
    bool given = s->settings.file_tz_given;
    struct slice name = csv_text(&s->table, utc ? CSV_NO_COLUMN : s->columns[COLUMN_ZONE]);
    const struct zone *zone = NULL;

    date.absolute |= utc && !given;
    if (!date.absolute && name.len > 0 && (zone = zone_named(s, name)) == NULL) {
        (void)csv_date_set_offset(&date, name.base);
    }
    *out = cover(s, date, zone != NULL ? zone : s->settings.file_zone);
    if (date.absolute || zone != NULL || given) {
        return 0;
    }
    s->guessed_zone = true;
    /* An abbreviation such as BST can mean several zones. It is accepted only if tz goes by that
     * abbreviation at that time. */
    if (name.len > 0 && !csv_name_in(name, zone_abbreviation(s->settings.file_zone, *out))) {
        return csv_cell_error(&s->table, s->columns[COLUMN_ZONE], fault,
                              "is unknown or names several time zones; set file_tz (--file-tz), "
                              "for example to Europe/London");
    }
    return 0;
}

static int64_t day_as_written(struct csv_date date)
{
    return (date.ms + date.offset_ms) / ZONE_DAY_MS;
}

/* A date beside a whole time, or beside none, is not compared. It counts as unread unless it only
 * repeats the day of `time`, which may be NULL. */
static void note_date(struct statement *s, const struct csv_date *time)
{
    const int column = s->date_column;
    struct fault invalid;
    struct csv_date date;

    for (enum column c = 0; c < COLUMNS; c++) {
        if (s->columns[c] == column) {
            return;
        }
    }
    if (csv_text(&s->table, column).len > 0 &&
        (time == NULL || csv_date(&s->table, column, &date, &invalid) != 0 ||
         day_as_written(date) != day_as_written(*time))) {
        csv_unread_add_cell(&s->unread, &s->table, column);
    }
}

int statement_read_time(struct statement *s, struct item *item, struct fault *fault)
{
    struct slice value = csv_text(&s->table, s->columns[COLUMN_TIME]);
    /* A workbook stores 6:00 as 0.25, which must not pass for 0:25. */
    bool day_fraction = s->table.options.spreadsheet && strncmp(value.base, "0.", 2) == 0;
    bool split = s->date_column != CSV_NO_COLUMN && s->date_column != s->columns[COLUMN_TIME] &&
                 !day_fraction && csv_date_is_time(value.base);
    struct csv_date date;

    if (value.len == 0) {
        note_date(s, NULL);
        return 0;
    }
    if (csv_date(&s->table, split ? s->date_column : s->columns[COLUMN_TIME], &date, fault) != 0) {
        return -1;
    }
    if (split && csv_date_set_time(&date, value.base) != 0) {
        return csv_cell_error(&s->table, s->columns[COLUMN_TIME], fault,
                              "is not a time such as 14:30:00");
    }
    if (!split) {
        note_date(s, &date);
    }
    return to_unix_ms(s, date, &item->time_ms, fault);
}
