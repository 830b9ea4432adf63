/* Finds who has frozen a player, and why; facts.h has the contract.
 *
 * Only the audit log has that, so this reads the player's newest events, as the timeline does. */
#include "api/v1/notices/facts.h"

#include <stdio.h>

#include "api/v1/listing.h"
#include "api/v1/staff/timeline.h"

constexpr int EVENTS_READ = 200;

static void note_event(struct listing *l, const struct listed *listed)
{
    const struct action *a = listed->action;
    struct freeze *freeze = l->context;
    struct slice name, value, reason = slice_of("");
    bool freezes = false;

    if (freeze->at_ms != 0 || a->verdict != VERDICT_APPLIED ||
        !(slice_is(a->call, "player_update") || slice_is(a->call, "player_create"))) {
        return;
    }
    for (struct slice detail = a->detail; timeline_next_word(&detail, &name, &value);) {
        freezes |= slice_is(name, "frozen") && slice_is(value, "true");
        reason = slice_is(name, "reason") ? value : reason;
    }
    if (freezes) {
        freeze->at_ms = a->at_ms;
        snprintf(freeze->by, sizeof freeze->by, "%.*s", (int)a->by.principal.len,
                 a->by.principal.base);
        snprintf(freeze->reason, sizeof freeze->reason, "%.*s", (int)reason.len, reason.base);
    }
}

int freeze_read(const struct facts *f, struct freeze *freeze)
{
    struct listing l;

    listing_init(&l, f->x, LIST_ACTIONS);
    l.context = freeze;
    l.stays = l.optional = true;
    l.consistency = f->consistency;
    l.query.id = slice_of(f->player);
    l.query.limit = EVENTS_READ;
    return rights_grant(&f->x->who.rights, SCOPE_READ) ? listing_run(&l, note_event) : 0;
}
