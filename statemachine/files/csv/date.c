#include "statemachine/files/csv/date.h"

#include <ctype.h>
#include <strings.h>

enum { SERIAL_OF_1970 = 25569, DAYS_BEFORE_1970 = 719162, MINUTE_MS = 60000 };

/* A run of digits, or a month's name if `digits` is 0. */
struct part {
    int64_t value;
    int digits;
};

static struct part read_number(const char **at, int digits_max)
{
    struct part p = {0, 0};

    for (; isdigit((unsigned char)**at) && p.digits < digits_max; ++*at, p.digits++) {
        p.value = p.value * 10 + (**at - '0');
    }
    return p;
}

static bool skip(const char **at, const char *word)
{
    bool found = strncasecmp(*at, word, strlen(word)) == 0;

    *at += found ? strlen(word) : 0;
    return found;
}

/* Reads a name, or three or more of its first letters. Returns its position from 1, or 0. */
static int read_name(const char **at, const char *const *names)
{
    size_t len = 0;

    while (isalpha((unsigned char)(*at)[len])) {
        len++;
    }
    for (int i = 0; len >= 3 && names[i] != NULL; i++) {
        if (strncasecmp(*at, names[i], len) == 0) {
            *at += len;
            return i + 1;
        }
    }
    return 0;
}

/* Reads an optional fraction such as ".25" and returns that share of `whole`, rounded down. */
static int64_t read_fraction(const char **at, int64_t whole)
{
    if (!skip(at, ".") && !skip(at, ",")) {
        return 0;
    }
    struct part p = read_number(at, 10);
    *at += strspn(*at, "0123456789");
    for (whole *= p.value; p.digits > 0; p.digits--) {
        whole /= 10;
    }
    return whole;
}

/* Days since 1970-01-01, or -1 if there is no such date. */
static int64_t day_number(int64_t year, int64_t month, int64_t day)
{
    bool leap = year % 4 == 0 && (year % 100 != 0 || year % 400 == 0);
    const int lengths[] = {31, 28 + leap, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31};

    if (year < 1970 || month < 1 || month > 12 || day < 1 || day > lengths[month - 1]) {
        return -1;
    }
    while (--month > 0) {
        day += lengths[month - 1];
    }
    year--;
    return year * 365 + year / 4 - year / 100 + year / 400 + day - 1 - DAYS_BEFORE_1970;
}

static int64_t read_day(const char **at, bool month_first)
{
    static const char *const weekdays[] = {"monday", "tuesday",  "wednesday", "thursday",
                                           "friday", "saturday", "sunday",    NULL};
    static const char *const months[] = {"january",  "february", "march",  "april",     "may",
                                         "june",     "july",     "august", "september", "october",
                                         "november", "december", NULL};
    struct part p[3] = {{0}};
    char separator = 0;

    read_name(at, weekdays);
    for (int i = 0; i < 3; i++) {
        separator = **at;
        *at += strspn(*at, " ,./-");
        p[i] = read_number(at, p[0].digits == 4 ? 2 : 4);
        if (p[i].digits == 0) {
            p[i].value = read_name(at, months);
        } else if (p[i].digits <= 2) {
            (void)(skip(at, "st") || skip(at, "nd") || skip(at, "rd") || skip(at, "th"));
        }
    }
    if (p[0].digits == 4) {
        return p[2].digits > (isdigit((unsigned char)separator) ? 1 : 0)
                   ? day_number(p[0].value, p[1].value, p[2].value)
                   : -1;
    }
    bool named = p[0].digits == 0 || p[1].digits == 0;
    if (named) {
        month_first = p[0].digits == 0;
    }
    if (p[2].digits == 2 && (named || separator != '-')) { /* 26-03-04 may start with the year */
        p[2].value += 2000;
    }
    return day_number(p[2].value, p[!month_first].value, p[month_first].value);
}

/* Milliseconds since midnight, or -1. */
static int64_t read_time(const char **at)
{
    int64_t hour = read_number(at, 2).value;
    skip(at, ":");
    struct part minute = read_number(at, 2);
    skip(at, ":");
    struct part second = read_number(at, 2);
    int64_t ms = second.digits > 0 ? read_fraction(at, 1000) : 0;

    if (!skip(at, " ")) {
        skip(at, "\u202f");
    }
    bool pm = skip(at, "pm");
    if (pm || skip(at, "am")) {
        hour = hour > 12 ? 24 : hour % 12 + (pm ? 12 : 0);
    }
    if (hour > 23 || minute.digits != 2 || minute.value > 59 || second.value > 60) {
        return -1;
    }
    return (hour * 60 + minute.value) * MINUTE_MS + second.value * 1000 + ms;
}

static bool read_offset(const char **at, struct csv_date *out)
{
    /* Abbreviations such as CST, IST and BST each name several zones. */
    static const struct {
        const char *name;
        int64_t hours;
    } zones[] = {{"cet", 1},   {"cest", 2}, {"eet", 2},  {"eest", 3}, {"west", 1},
                 {"pst", -8},  {"pdt", -7}, {"mdt", -6}, {"edt", -4}, {"aest", 10},
                 {"aedt", 11}, {"jst", 9},  {"kst", 9},  {"sgt", 8},  {"hkt", 8}};

    skip(at, " ");
    for (size_t i = 0; i < sizeof zones / sizeof zones[0]; i++) {
        if (skip(at, zones[i].name)) {
            out->absolute = true;
            out->ms -= zones[i].hours * 60 * MINUTE_MS;
            return true;
        }
    }
    out->absolute = skip(at, "z") || skip(at, "utc") || skip(at, "gmt");
    bool west = skip(at, "-");
    if (!west && !skip(at, "+")) {
        return true;
    }
    struct part hours = read_number(at, 2);
    skip(at, ":");
    int64_t minutes = read_number(at, 2).value;
    skip(at, " utc");
    out->absolute = true;
    out->ms += (hours.value * 60 + minutes) * (west ? MINUTE_MS : -MINUTE_MS);
    return hours.digits > 0 && hours.value < 24 && minutes < 60;
}

/* A date that is a single number; its length tells its unit. */
static bool read_timestamp(const char *text, struct csv_date *out)
{
    struct part p = read_number(&text, 14);

    if (p.digits == 5 && p.value >= SERIAL_OF_1970) {
        *out = (struct csv_date){(p.value - SERIAL_OF_1970) * ZONE_DAY_MS, false, *text != '\0'};
        out->ms += (read_fraction(&text, ZONE_DAY_MS) + 500) / 1000 * 1000;
    } else if (p.digits == 10) {
        *out = (struct csv_date){p.value * 1000 + read_fraction(&text, 1000), true, true};
    } else if (p.digits == 13) {
        *out = (struct csv_date){p.value, true, true};
    } else {
        return false;
    }
    return *text == '\0';
}

int csv_date_parse(const char *text, bool month_first, struct csv_date *out)
{
    if (read_timestamp(text, out)) {
        return 0;
    }
    int64_t day = read_day(&text, month_first);
    skip(&text, " at ");
    text += strspn(text, " ,.Tt");
    *out = (struct csv_date){.ms = day * ZONE_DAY_MS};
    return day >= 0 && (*text == '\0' || csv_date_set_time(out, text) == 0) ? 0 : -1;
}

int csv_date_set_time(struct csv_date *date, const char *text)
{
    int64_t ms = read_time(&text);

    date->has_time = true;
    date->ms += ms - date->ms % ZONE_DAY_MS;
    return ms >= 0 && read_offset(&text, date) && *text == '\0' ? 0 : -1;
}

int csv_date_set_offset(struct csv_date *date, const char *text)
{
    struct csv_date shifted = *date;

    if (!read_offset(&text, &shifted) || !shifted.absolute || *text != '\0') {
        return -1;
    }
    *date = shifted;
    return 0;
}

int64_t csv_date_start_ms(struct csv_date date, const struct zone *zone)
{
    return date.absolute ? date.ms : zone_local_to_unix_ms(zone, date.ms);
}

int64_t csv_date_end_ms(struct csv_date date, const struct zone *zone)
{
    date.ms += date.has_time ? 0 : ZONE_DAY_MS;
    return csv_date_start_ms(date, zone);
}

int csv_date_parse_unambiguous(const char *text, struct csv_date *out)
{
    struct csv_date swapped;

    return csv_date_parse(text, false, out) == 0 && csv_date_parse(text, true, &swapped) == 0 &&
                   out->ms == swapped.ms
               ? 0
               : -1;
}
