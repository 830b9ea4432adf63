/* Reads the options --month, --from and --to; period.h has the contract.
 *
 * Reports, exports, reconciliations and rates share these options, so that a month means the same
 * days in each. --month 2028-02 stands for --from 2028-02-01 --to 2028-02-29. It cannot be combined
 * with either option, because one of the two periods would have to be ignored.
 *
 * --from and --to are passed on unchecked, because the commands accept different forms, such as a
 * date or a seq. The caller also decides the time zone of the days. */
#include "cluster-config/ctl/cli/period.h"

#include <time.h>

int ctl_period_read(const struct ctl *ctl, struct ctl_period *period)
{
    const char *text = ctl_option(ctl, "month");
    uint64_t year, month;

    *period = (struct ctl_period){.from = ctl_option(ctl, "from"), .to = ctl_option(ctl, "to")};
    if (text == NULL) {
        return CTL_OK;
    }
    if (period->from != NULL || period->to != NULL) {
        return ctl_fail(CTL_USAGE, "give either --month, or --from and --to");
    }
    if (strcspn(text, "-") != 4 || text[4] != '-' ||
        slice_number((struct slice){text, 4}, &year) != 0 ||
        slice_number(slice_of(text + 5), &month) != 0 || month < 1 || month > 12) {
        return ctl_fail(CTL_USAGE, "--month is \"%s\"; expected YYYY-MM", text);
    }
    struct tm last_day = {.tm_year = (int)year - 1900, .tm_mon = (int)month, .tm_mday = 0};

    timegm(&last_day); /* normalizes day 0 of the next month */
    strftime(period->first_day, sizeof period->first_day, "%Y-%m-01", &last_day);
    strftime(period->last_day, sizeof period->last_day, "%Y-%m-%d", &last_day);
    period->from = period->first_day;
    period->to = period->last_day;
    return CTL_OK;
}
