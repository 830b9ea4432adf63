/* Reads and writes a reader's position in the events; cursor.h has the contract.
 *
 * Events are derived from several sources: the ledger, the audit log, approvals and expired
 * withdrawals. One seq cannot mark a place in all of them, so a cursor has a position in each. No
 * node stores a reader's place, so any node of the shard can continue from a cursor. The cursor
 * does not hold the filter: a reader that widens its filter does not get the events that it has
 * already passed.
 *
 * Parsing checks only the form. The cursor is not signed, and its last number is a check value of
 * the history, by which the query detects a cursor from another shard, or one whose position a
 * restore has lost. */
#include "api/v1/events/cursor.h"

#include <inttypes.h>
#include <stdio.h>

#include "statemachine/base/split.h"

struct slice event_cursor_format(const struct event_cursor *c, char text[static EVENT_CURSOR_MAX])
{
    const struct event_position *p = &c->position;

    snprintf(text, EVENT_CURSOR_MAX,
             "%" PRIu64 "-%" PRIu64 "-%" PRIu64 "-%" PRIu64 "-%" PRIu64 "-%" PRIu64 "-%" PRIu64,
             p->seq, p->action, c->kind, p->approval, p->expired_ms, p->expired_seq, p->check);
    return slice_of(text);
}

bool event_cursor_parse(struct slice text, struct event_cursor *c)
{
    struct event_position *p = &c->position;
    uint64_t *const fields[] = {&p->seq,        &p->action,      &c->kind, &p->approval,
                                &p->expired_ms, &p->expired_seq, &p->check};

    for (size_t i = 0; i < sizeof fields / sizeof *fields; i++) {
        if (slice_number(slice_cut(&text, '-'), fields[i]) != 0) {
            return false;
        }
    }
    return text.len == 0 && c->kind < 32;
}
