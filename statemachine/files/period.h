/* Reads `from`, `to` and `tz`, so that the same dates select the same entries in a history, a
 * report, a reconciliation and an export. Any thread; never used by apply. */
#ifndef FLORIN_FILES_PERIOD_H
#define FLORIN_FILES_PERIOD_H

#include "statemachine/base/report.h"
#include "statemachine/base/zone.h"

/* NULL or empty: the period is open at that end, or the zone is UTC. */
struct period_texts {
    const char *from, *to, *tz;
};

/* What a time of day in `to` means. A date without a time always includes its whole day. */
enum period_times {
    PERIOD_WHOLE_DAYS,   /* a time of day is an error, also in `from` */
    PERIOD_ENDS_BEFORE,  /* the period ends just before that time */
    PERIOD_ENDS_THROUGH, /* the period includes that millisecond */
};

struct interval {
    struct zone *zone;       /* the caller closes it */
    int64_t from_ms, end_ms; /* Unix ms, from_ms <= time < end_ms; 0 and INT64_MAX if open */
};

/* Takes the forms of csv/date.h that do not depend on the order of day and month.
 * Returns 0 with an interval that is not empty, or -1 with a NULL zone. */
[[nodiscard]] int period_read(struct period_texts texts, enum period_times times,
                              struct interval *out, struct fault *fault);

#endif
