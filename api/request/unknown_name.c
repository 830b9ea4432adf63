/* Words the problem `unknown_field`, as in "unknown field: ammount; accepted: id, amount". */
#include "api/request/unknown_name.h"

#include <stdio.h>
#include <string.h>

constexpr int QUOTE_MAX = 64;

int unknown_name(struct problem *problem, const char *kind, struct slice name,
                 const char *const *accepted, size_t n_accepted)
{
    static const char more[] = ", and more in /openapi.yaml";
    char *const detail = problem->detail;

    problem_set(problem, PROBLEM_UNKNOWN_FIELD, "unknown %s: %.*s; accepted: %s", kind,
                (int)(name.len < QUOTE_MAX ? name.len : QUOTE_MAX), name.base,
                n_accepted == 0 ? "none" : accepted[0]);
    for (size_t i = 1; i < n_accepted; i++) {
        const size_t len = strlen(detail), left = sizeof problem->detail - len;
        const size_t reserve = i + 1 < n_accepted ? sizeof more : 1;

        if (strlen(", ") + strlen(accepted[i]) + reserve > left) {
            snprintf(detail + len, left, "%s", more);
            break;
        }
        snprintf(detail + len, left, ", %s", accepted[i]);
    }
    return -1;
}
