#include "statemachine/features/reopening/reopening.h"

#include <stdio.h>

#include "statemachine/features/reopening/resend.h"
#include "statemachine/rules/staff/rules_sign_on.h"
#include "statemachine/features/reopening/state_reopening.h"
#include "statemachine/types/reopening/restoration.h"

static void enter(struct state *s, const struct command *c, enum cluster_phase phase)
{
    struct reopening *r = &s->reopening;

    if (r->phase == CLUSTER_OPEN && phase != CLUSTER_OPEN) {
        *r = (struct reopening){.closings = r->closings + 1};
        r->opened_seq = is_legacy(s, LEGACY_FORFEITS_REPEATED) ? 0 : s->seq;
    }
    if (r->phase != CLUSTER_OPEN && phase == CLUSTER_OPEN) {
        r->opened_seq = s->seq;
    }
    if (phase == CLUSTER_CLOSED) { /* after another restore, staff must give their waivers again */
        r->waived = 0;
    }
    r->phase = phase;
    snprintf(r->cluster, sizeof r->cluster, "%.*s", (int)c->name.len, c->name.base);
    state_put_reopening(s);
}

void rules_restore(struct state *s, const struct command *c, struct decision *d)
{
    struct restoration restoration;

    (void)d;
    if (!restoration_decode(c->payload, &restoration)) {
        EXIT_FAIL(s, "state machine: a restore was not validated");
    }
    enter(s, c,
          restoration.closed || s->reopening.phase != CLUSTER_OPEN ? CLUSTER_CLOSED : CLUSTER_OPEN);
    /* An approval that is pending in the restored state may have been paid or rejected in the lost
     * tail. */
    TRY(state_expire_approvals, s, s->clock_ms);
    rules_end_sign_ons(s);
}

/* Before opening, the sender locks the withdrawals of certain players on the list of waived checks,
 * and says how far it has read that list. Returns whether a player without a lock may have been
 * listed since then. */
static bool has_unchecked_player(const struct state *s, const struct command *c)
{
    constexpr int UNCHECKED_MAX = 1000;
    struct waived listed[UNCHECKED_MAX];
    struct record record;
    struct player p;

    if (c->payload.len != OPENING_CHECKED_BYTES) {
        return false;
    }
    uint64_t from_seq = load_le64((const uint8_t *)c->payload.base + 1);
    int n = TRY(state_list_waived, s, from_seq, listed, UNCHECKED_MAX);

    for (int i = 0; i < n; i++) {
        TRY(state_record, s, listed[i].seq, &record);
        if (record.player.len > 0 && TRY(state_player, s, record.player, &p) &&
            !p.withdrawals_locked) {
            return true;
        }
    }
    return n == UNCHECKED_MAX;
}

/* A cluster that has opened does not return to the resend phase. But a cluster whose nodes are
 * closed only locally also has the phase `open` in its state. r->cluster tells the two cases apart:
 * it names this cluster only if this cluster has decided the phase. */
void rules_open(struct state *s, const struct command *c, struct decision *d)
{
    struct reopening *r = &s->reopening;
    enum opening opening = (uint8_t)c->payload.base[0];
    bool open = r->phase == CLUSTER_OPEN;

    if (phase_after(opening) == CLUSTER_RESEND && open && slice_is(c->name, r->cluster)) {
        d->verdict = VERDICT_ALREADY_OPEN;
    } else if (opening == OPENING_PLAIN && !open && (r->unresolved > 0 || r->overflowed)) {
        d->verdict = VERDICT_UNRESOLVED;
    } else if (!open && has_unchecked_player(s, c)) {
        d->verdict = VERDICT_STALE;
    } else {
        if (opening == OPENING_WAIVE) {
            r->waived = r->listed;
        }
        enter(s, c, phase_after(opening));
    }
}

static bool must_wait(const struct state *s, const struct command *c)
{
    enum traffic traffic = command_traffic(c);
    struct principal caller;

    /* A dry run is about a new transaction, not a lost one, unless it is a preview for staff. */
    if (state_is_resending(s)) {
        return traffic == TRAFFIC_SESSION ||
               (traffic == TRAFFIC_EXTERNAL && c->dry_run && !command_has_preview(c, s->level));
    }
    if (traffic != TRAFFIC_STAFF || c->type == COMMAND_PAYMENT || c->type == COMMAND_IMPORT) {
        /* The principal of a payment or import is its counterparty, and not its caller. */
        return command_waits_while_closed(c);
    }
    /* A gateway uses the same commands for withdrawals as staff do, so the caller's role
     * decides. */
    return TRY(state_principal, s, c->principal, &caller) && caller.role != ROLE_PLATFORM &&
           !c->staff;
}

void rules_while_reopening(rule_fn *rule, struct state *s, const struct command *c,
                           struct decision *d)
{
    if (must_wait(s, c)) {
        d->verdict = VERDICT_CLUSTER_CLOSED;
        return;
    }
    if (c->type == COMMAND_PLAYER_UPDATE) {
        resend_note_player(s, c->player);
    }
    if (c->type == COMMAND_PLAYER_UPDATE && c->same_person_as.len > 0) {
        resend_note_player(s, c->same_person_as);
    }
    if (command_traffic(c) == TRAFFIC_ADMIN) {
        rules_on_shard(rule, s, c, d);
    } else {
        resend_decide(rule, s, c, d);
    }
}
