/* Warns when a new currency, provider or gateway differs from an existing one only in case.
 *
 * Names are case-sensitive, so "eur" beside "EUR" is a second currency with its own accounts.
 * That is usually a typing error, but it is valid, so it gets only a warning. The search runs
 * after the creation has succeeded, and a failed search therefore never fails the request.
 *
 * The search is a stale read, so the lack of a warning proves nothing. A principal is compared with
 * providers and gateways only, and not with the principals of staff. */
#include "api/v1/similar_name.h"

#include <stdio.h>
#include <strings.h>

#include "api/v1/listing.h"

struct search {
    struct slice name;
    char *found; /* ID_MAX + 1 bytes */
};

static void compare(struct listing *l, const struct listed *listed)
{
    const struct search *search = l->context;
    struct slice other = listed->item.name;

    if (other.len == search->name.len && !slice_equal(other, search->name) &&
        strncasecmp(other.base, search->name.base, other.len) == 0) {
        snprintf(search->found, ID_MAX + 1, "%.*s", (int)other.len, other.base);
    }
}

static bool find_other_spelling(struct exchange *x, enum query_type lookup, struct slice name,
                                char other[static ID_MAX + 1])
{
    bool currency = lookup == QUERY_CURRENCY;
    struct search search = {name, other};
    struct listing l;

    other[0] = '\0';
    listing_init(&l, x, currency ? LIST_CURRENCIES : LIST_PROVIDERS);
    l.consistency = TICKET_STALE_QUERY;
    l.query.list.local = true;
    l.context = &search;
    l.query.limit = LISTING_ITEMS_MAX;
    if (listing_run(&l, compare) != 0 ||
        (!currency && listing_run_kind(&l, LIST_GATEWAYS, compare) != 0)) {
        x->problem = (struct problem){.status = 0}; /* the creation has succeeded */
    }
    return other[0] != '\0';
}

void similar_name_warn(struct exchange *x, enum query_type lookup, struct slice name)
{
    char other[ID_MAX + 1], warning[2 * ID_MAX + 128];

    if (!find_other_spelling(x, lookup, name, other)) {
        return;
    }
    snprintf(warning, sizeof warning,
             "%.*s differs from the existing %s only in case. Names are case-sensitive, so the two "
             "have separate accounts.",
             (int)name.len, name.base, other);
    writer_put_string(&x->w, "warning", warning);
    report(
        x->api->reporter, LEVEL_WARN, "api",
        "two names differ only in case: they have separate accounts",
        "created=%.*s existing=%s remedy=\"if this is a typing error, use only the existing name\"",
        (int)name.len, name.base, other);
}
