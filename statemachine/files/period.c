/* Reads a period from `from`, `to` and `tz`; period.h has the contract.
 *
 * A date is a whole day in the zone `tz`, so from=2026-03-01 and to=2026-03-31 cover all of March,
 * even if the clocks change in that month. A time with an offset of its own ignores `tz`. The
 * callers differ in what a time of day means: a history includes the millisecond of `to`, a
 * reconciliation or an export ends before it, and a report takes only whole days.
 *
 * A wrong period would silently select other entries. So a date such as 03/04/2026, an unknown zone
 * and an empty period are errors, and are never replaced by a default. */
#include "statemachine/files/period.h"

#include "statemachine/files/csv/date.h"

static bool given(const char *text)
{
    return text != NULL && text[0] != '\0';
}

static int read_date(const char *name, const char *text, enum period_times times,
                     struct csv_date *date, struct fault *fault)
{
    if (csv_date_parse_unambiguous(text, date) == 0 &&
        !(date->has_time && times == PERIOD_WHOLE_DAYS)) {
        return 0;
    }
    return fault_set(fault, "%s is '%.64s'; expected a calendar date such as 2026-03-31%s", name,
                     text, times == PERIOD_WHOLE_DAYS ? "" : ", or an RFC 3339 time");
}

static int read_bounds(struct period_texts texts, enum period_times times, struct interval *out,
                       struct fault *fault)
{
    struct csv_date date;

    if (given(texts.from)) {
        if (read_date("from", texts.from, times, &date, fault) != 0) {
            return -1;
        }
        out->from_ms = csv_date_start_ms(date, out->zone);
    }
    if (given(texts.to)) {
        if (read_date("to", texts.to, times, &date, fault) != 0) {
            return -1;
        }
        out->end_ms =
            csv_date_end_ms(date, out->zone) + (date.has_time && times == PERIOD_ENDS_THROUGH);
    }
    if (out->from_ms < out->end_ms) {
        return 0;
    }
    return fault_set(fault, "the period is empty: from (%.64s) is after to (%.64s), or at its end",
                     given(texts.from) ? texts.from : "1970-01-01", texts.to);
}

int period_read(struct period_texts texts, enum period_times times, struct interval *out,
                struct fault *fault)
{
    *out = (struct interval){zone_open(slice_of(given(texts.tz) ? texts.tz : "UTC")), 0, INT64_MAX};
    if (out->zone == NULL) {
        return fault_set(fault,
                         "tz is '%.64s'; expected an IANA time zone such as Europe/Malta or UTC",
                         texts.tz);
    }
    if (read_bounds(texts, times, out, fault) != 0) {
        zone_close(out->zone);
        out->zone = NULL;
        return -1;
    }
    return 0;
}
