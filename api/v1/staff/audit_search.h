/* The filters and the download of GET /v1/audit. Worker threads. */
#ifndef FLORIN_V1_AUDIT_SEARCH_H
#define FLORIN_V1_AUDIT_SEARCH_H

#include "api/request/exchange.h"

/* Empty or zero members match everything. */
struct audit_search {
    char principal[ID_MAX + 1], subject[ID_MAX + 1];
    char call[ID_MAX + 1];       /* a prefix */
    uint64_t since_ms, until_ms; /* both inclusive */
    bool csv, bom;
};

static inline bool audit_search_is_set(const struct audit_search *s)
{
    return s->principal[0] != '\0' || s->subject[0] != '\0' || s->call[0] != '\0' ||
           s->since_ms != 0 || s->until_ms != 0 || s->csv;
}

/* Responds with the matching audit events. `page` is a QUERY_ACTIONS_BEFORE, whose seq and limit
 * select the page. Returns 0, or -1 with the problem. */
[[nodiscard]] int audit_search_respond(struct exchange *x, const struct audit_search *search,
                                       enum ticket_kind consistency, const struct query *page);

#endif
