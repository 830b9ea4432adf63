/* Lets an auditor find the audit events of one person, or about one subject such as a player,
 * without reading the whole audit log. The events come newest first from one shard, and must match
 * all filters. `next` is an event's number, as without filters, so events that are added meanwhile
 * do not shift the pages.
 *
 * The search does not cover the ledger's entries, so it does not show all that a person did; the
 * activity report (activity.c) has both. An event has only one subject, but an event about a key is
 * also found by the key's owner. The subject of a decision
 * on an approval is the approval, so a search for the player does not find that decision.
 *
 * A search shares the main loop with bets, so a page examines only a bounded number of events
 * (listing.h). It can thus be short or empty and still have a `next`. The CSV file has all matches
 * from the page's start on, or fails at the limits of download.h. */
#include "api/v1/staff/audit_search.h"

#include <inttypes.h>
#include <stdio.h>

#include "api/codec/time.h"
#include "api/v1/render.h"
#include "api/v1/staff/download.h"

static const char *const columns[] = {"number", "at",      "principal", "role",   "key",    "from",
                                      "call",   "subject", "outcome",   "detail", "request"};
constexpr int COLUMNS = sizeof columns / sizeof *columns;

static void write_csv(struct listing *l, const struct listed *listed)
{
    const struct action *a = listed->action;
    char number[24], at[TIME_TEXT_MAX];

    snprintf(number, sizeof number, "%" PRIu64, a->number);
    time_render(a->at_ms, at);
    const struct slice cells[COLUMNS] = {
        slice_of(number), slice_of(at), a->by.principal, slice_of(role_name(a->by.role)), a->by.key,
        a->by.address,    a->call,      a->subject,      slice_of(action_outcome(a)),     a->detail,
        a->by.request};

    download_row(l->x, cells, COLUMNS);
}

static void write_json(struct listing *l, const struct listed *listed)
{
    writer_open_map(&l->x->w);
    render_action(&l->x->w, listed->action);
    writer_close_map(&l->x->w);
}

int audit_search_respond(struct exchange *x, const struct audit_search *search,
                         enum ticket_kind consistency, const struct query *page)
{
    struct listing l;
    uint8_t *number = (uint8_t *)l.cursor + 8; /* the cursor's action number; see LIST_ACTIONS */

    listing_init(&l, x, LIST_ACTIONS);
    l.consistency = consistency;
    l.query.limit = page->limit;
    l.query.principal = slice_of(search->principal);
    l.query.id = slice_of(search->subject);
    l.query.list.prefix = slice_of(search->call);
    l.query.list.from_ms = search->since_ms;
    l.query.list.to_ms = search->until_ms;
    store_le64(number, page->seq - 1); /* a seq of 0 wraps, and so starts at the newest */
    l.cursor_len = 16;
    if (search->csv) {
        return download_list(&l, "audit.csv", search->bom, columns, COLUMNS, write_csv);
    }
    writer_open_map(&x->w);
    if (listing_write(&l, "actions", write_json) != 0) {
        return -1;
    }
    writer_key(&x->w, "next");
    if (l.cursor_len > 0) {
        writer_u64(&x->w, load_le64(number) + 1);
    } else {
        writer_null(&x->w);
    }
    writer_close_map(&x->w);
    return 0;
}
