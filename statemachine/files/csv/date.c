/* Parses the dates and times in statements and import files. The header lists the forms.
 *
 * A wrong date would move a transaction into another period, so the parser does not guess. The
 * caller chooses the order of day and month, which matters only if the text has neither a month's
 * name nor a leading year of four digits. A date that does not exist, such as 31 April, is refused.
 * So are CST, IST and BST, which each name several zones. A time without an offset stays a local
 * time until the caller supplies a zone.
 *
 * A few readings are fixed. A year of two digits is 20YY, but a date such as 26-03-04, which may
 * start with its year, is accepted only under CSV_YMD. A single number is judged by its digits:
 * five are a spreadsheet's serial day, eight are YYYYMMDD, ten are Unix seconds, and thirteen are
 * Unix milliseconds. A local time that occurs twice is taken as its first occurrence, and one that
 * the clocks skipped as the end of the gap.
 *
 * A date with a two-digit year and with spaces or a final dot, such as `28. 1. 15.`, always needs
 * the caller's order. A range, such as `Jun-Dec 2031` or `Jun 10-12`, is refused, and so is a
 * four-digit year of the Thai calendar, such as 2571. */
#include "statemachine/files/csv/date.h"

#include <ctype.h>
#include <strings.h>

#include "statemachine/files/csv/narrow.h"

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

/* Skips spaces and one of `words`, or nothing. */
static bool skip_word(const char **at, const char *const *words)
{
    const char *next = *at + strspn(*at, " ");

    for (; (*next & 0x80) != 0 && *words != NULL; words++) {
        if (skip(&next, *words)) {
            *at = next + strspn(next, " ");
            return true;
        }
    }
    return false;
}

#define WORDS(...) ((const char *const[]){__VA_ARGS__, NULL})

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

/* Skips a Korean, Japanese or Chinese weekday, as in (수), 수요일, (水), 水曜日 or 星期三. */
static void skip_weekday(const char **at)
{
    const char *next = *at + strspn(*at, " .(");

    skip_word(&next, WORDS("星期", "周", "週"));
    if (skip_word(&next, WORDS("월", "화", "수", "목", "금", "토", "일", "月", "火", "水", "木",
                               "金", "土", "日", "一", "二", "三", "四", "五", "六", "天"))) {
        skip_word(&next, WORDS("요일", "曜日"));
        skip(&next, ")");
        *at = next;
    }
}

/* 2027년 12월 1일, 2027年12月1日 or 令和9年12月1日. Leaves *at unchanged for any other form. */
static int64_t read_marked_day(const char **at, enum csv_date_order order)
{
    const char *next = *at;
    bool reiwa = skip(&next, "令和");
    struct part year = read_number(&next, 4);

    if (!skip_word(&next, WORDS("년", "年"))) {
        return -1;
    }
    int64_t month = read_number(&next, 2).value;
    bool marked = skip_word(&next, WORDS("월", "月"));
    int64_t day = read_number(&next, 2).value;

    *at = next;
    if (!marked || !skip_word(at, WORDS("일", "日", "号", "號"))) {
        return -1;
    }
    /* A year of two digits may be the year of an era, so it is read as 20YY only under CSV_YMD. */
    year.value += reiwa ? 2018 : year.digits == 2 && order == CSV_YMD ? 2000 : 0;
    return year.value <= 9999 ? day_number(year.value, month, day) : -1;
}

/* Whether three parts are a range, such as Jun-Dec 2031 or Jun 10-12, and not one day. `marks` has
 * the character that precedes each part. */
static bool is_range(const struct part p[static 3], const char marks[static 3])
{
    const bool of_days = marks[1] != '-' && marks[2] == '-' && p[2].digits <= 2;

    return p[0].digits == 0 && (p[1].digits == 0 || of_days);
}

static int64_t read_day(const char **at, enum csv_date_order order)
{
    static const char *const weekdays[] = {"monday", "tuesday",  "wednesday", "thursday",
                                           "friday", "saturday", "sunday",    NULL};
    static const char *const months[] = {"january",  "february", "march",  "april",     "may",
                                         "june",     "july",     "august", "september", "october",
                                         "november", "december", NULL};
    struct part p[3] = {{0}};
    char marks[3];
    bool month_first = order == CSV_MDY;

    read_name(at, weekdays);
    for (int i = 0; i < 3; i++) {
        marks[i] = **at;
        *at += strspn(*at, " ,./-");
        p[i] = read_number(at, p[0].digits == 4 ? 2 : 4);
        if (p[i].digits == 0) {
            p[i].value = read_name(at, months);
        } else if (p[i].digits <= 2) {
            (void)(skip(at, "st") || skip(at, "nd") || skip(at, "rd") || skip(at, "th"));
        }
    }
    if (p[2].digits == 0 || is_range(p, marks)) {
        return -1;
    }
    if (p[0].digits == 4) {
        return p[2].digits > (isdigit((unsigned char)marks[2]) ? 1 : 0)
                   ? day_number(p[0].value, p[1].value, p[2].value)
                   : -1;
    }
    bool named = p[0].digits == 0 || p[1].digits == 0;
    if (named) {
        month_first = p[0].digits == 0;
    } else if (order == CSV_YMD) {
        return p[0].digits == 2 && p[2].digits <= 2
                   ? day_number(2000 + p[0].value, p[1].value, p[2].value)
                   : -1;
    }
    if (p[2].digits == 2 && (named || marks[2] != '-')) { /* 26-03-04 may start with the year */
        p[2].value += 2000;
    }
    return day_number(p[2].value, p[!month_first].value, p[month_first].value);
}

enum half_day { HOURS_24, AM, PM };

static enum half_day read_half_day(const char **at)
{
    if (skip(at, "am") || skip_word(at, WORDS("오전", "午前", "上午"))) {
        return AM;
    }
    return skip(at, "pm") || skip_word(at, WORDS("오후", "午後", "下午")) ? PM : HOURS_24;
}

/* Milliseconds since midnight, or -1. */
static int64_t read_time(const char **at)
{
    (void)(skip(at, "klo ") || skip(at, "kl. ")); /* "at" in the Nordic languages */
    enum half_day half = read_half_day(at);

    *at += half != HOURS_24 && **at == ' ';
    struct part hours = read_number(at, 2);
    bool dotted = skip(at, ".");
    bool marked = !dotted && !skip(at, ":") && skip_word(at, WORDS("시", "時", "时", "点", "點"));
    struct part minute = read_number(at, 2);

    if (marked && (minute.digits == 0 || skip_word(at, WORDS("분", "分")))) {
        minute.digits = 2;
    }
    skip(at, dotted ? "." : ":");
    struct part second = read_number(at, 2);
    int64_t ms = second.digits > 0 ? read_fraction(at, 1000) : 0, hour = hours.value;

    skip_word(at, WORDS("초", "秒"));
    if (!skip(at, " ")) {
        skip(at, "\u202f");
    }
    if (half == HOURS_24) {
        half = read_half_day(at);
    }
    if (half != HOURS_24) {
        hour = hour > 12 ? 24 : hour % 12 + (half == PM ? 12 : 0);
    }
    if (hours.digits == 0 || hour > 23 || minute.digits != 2 || minute.value > 59 ||
        second.value > 60) {
        return -1;
    }
    return (hour * 60 + minute.value) * MINUTE_MS + second.value * 1000 + ms;
}

static bool read_offset(const char **at, struct csv_date *out)
{
    /* Abbreviations such as CST, IST and BST are left out, because each names several zones. */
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
            out->offset_ms = (int32_t)(zones[i].hours * 60 * MINUTE_MS);
            out->ms -= out->offset_ms;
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
    out->offset_ms = (int32_t)(hours.value * 60 + minutes) * (west ? -MINUTE_MS : MINUTE_MS);
    out->ms -= out->offset_ms;
    return hours.digits > 0 && hours.value < 24 && minutes < 60;
}

/* Reads a date that is a single number. Five digits are a spreadsheet's serial day, ten are Unix
 * seconds, and thirteen are Unix milliseconds. */
static bool read_timestamp(const char *text, struct csv_date *out)
{
    struct part p = read_number(&text, 14);

    if (p.digits == 5 && p.value >= SERIAL_OF_1970) {
        *out =
            (struct csv_date){(p.value - SERIAL_OF_1970) * ZONE_DAY_MS, .has_time = *text != '\0'};
        out->ms += (read_fraction(&text, ZONE_DAY_MS) + 500) / 1000 * 1000;
    } else if (p.digits == 10) {
        *out = (struct csv_date){p.value * 1000 + read_fraction(&text, 1000), .absolute = true,
                                 .has_time = true};
    } else if (p.digits == 13) {
        *out = (struct csv_date){p.value, .absolute = true, .has_time = true};
    } else {
        return false;
    }
    return *text == '\0';
}

int csv_date_parse(const char *text, enum csv_date_order order, struct csv_date *out)
{
    char narrow[CSV_NARROW_MAX];
    const char *start = text = csv_narrow(text, narrow);

    if (read_timestamp(text, out)) {
        return 0;
    }
    int64_t day = read_marked_day(&text, order);

    if (text == start) {
        day = read_day(&text, order);
    }
    skip_weekday(&text);
    skip(&text, " at ");
    text += strspn(text, " ,.Tt");
    *out = (struct csv_date){.ms = day * ZONE_DAY_MS};
    return day >= 0 && (*text == '\0' || csv_date_set_time(out, text) == 0) ? 0 : -1;
}

bool csv_date_is_time(const char *text)
{
    bool numeric = text[strspn(text, "0123456789 +-.,")] == '\0';
    /* 14.30 or 14.30.15, but not the date 14.10.2026 */
    bool dotted = strcspn(text, ".") <= 2 && strlen(text) <= strlen("14.30.15");

    return strcspn(text, ":") <= 2 ||
           ((!numeric || dotted) && csv_date_set_time(&(struct csv_date){0}, text) == 0);
}

int csv_date_set_time(struct csv_date *date, const char *text)
{
    char narrow[CSV_NARROW_MAX];

    text = csv_narrow(text, narrow);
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

    return csv_date_parse(text, CSV_DMY, out) == 0 &&
                   csv_date_parse(text, CSV_MDY, &swapped) == 0 && out->ms == swapped.ms
               ? 0
               : -1;
}
