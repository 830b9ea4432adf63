/* A report's query string. The first byte selects the report. */
#include <assert.h>
#include <stdlib.h>

#include "api/v1/reports/request.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t len);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t len)
{
    static const char *const names[] = {"ggr",           "payments",   "liability", "players",
                                        "trial-balance", "exceptions", "statement", "journal",
                                        "bonuses",       "thresholds", "dormant"};

    if (len == 0) {
        return 0;
    }
    char *query = strndup((const char *)data + 1, len - 1);
    struct api api = {0};
    struct exchange x = {.api = &api, .query = query};
    struct report_request request;

    if (report_request_read(&x, names[data[0] % (sizeof names / sizeof *names)], &request) == 0) {
        assert(request.query.from_day <= request.query.to_day && request.limit > 0);
        assert(report_cursor_key(request.after, BY_PLAYER).len <= request.after.len);
    } else {
        assert(x.problem.status == 400 && x.problem.detail[0] != '\0');
    }
    report_request_release(&request);
    free(query);
    return 0;
}
