/* Changes a player's status; status.h has the contract.
 *
 * A self-exclusion protects players from their own later wish to play, so no update can lift it
 * early, whoever sends it. An exclusion that is set without an end is permanent. The terms of
 * return say whether the player must ask to return, and how long the player must then wait. The
 * request is an update to the status active. A break is a self-exclusion that adds no such terms.
 *
 * One restriction must not become a way out of another. A repeated request to return does not
 * restart the wait, and an extension never shortens that wait. A blocked player who takes a
 * self-exclusion of one day is still blocked after that day. That needs SET_KEEPS_BLOCK, which the
 * API sets on every self-exclusion that has an end. */
#include "statemachine/features/protection/status.h"

#include <sys/param.h>

#include "statemachine/legacy/legacy.h"

bool status_queues_block(const struct state *s, const struct player *p, const struct command *c)
{
    if ((c->sets & SET_STATUS) == 0 || c->status != PLAYER_BLOCKED) {
        return false;
    }
    if (is_legacy(s, LEGACY_REFUSES_BLOCKS)) {
        return (c->sets & SET_KEEPS_BLOCK) != 0; /* set by rules_player_tighten */
    }
    return player_status_if_open(p, s->clock_ms) == PLAYER_SELF_EXCLUDED;
}

/* If a block is waiting already, the later end stands. */
static void queue_block(struct player *p, uint64_t until_ms)
{
    if (!p->blocked || status_ends_later(until_ms, p->blocked_until_ms)) {
        p->blocked_until_ms = until_ms;
    }
    p->blocked = true;
}

/* The earliest end of a running self-exclusion. */
static uint64_t earliest_return_ms(const struct player *p, const struct exclusion *e,
                                   uint64_t clock_ms)
{
    if (p->until_ms != 0) {
        return p->until_ms;
    }
    return e->on_request ? MAX(e->until_ms, clock_ms) + 1000 * (uint64_t)e->return_wait_s
                         : UINT64_MAX;
}

bool status_block_follows(const struct state *s, const struct player *p, const struct exclusion *e)
{
    if (is_legacy(s, LEGACY_REFUSES_BLOCKS) || !p->blocked ||
        player_status_at(p, s->clock_ms) != PLAYER_SELF_EXCLUDED) {
        return false;
    }
    return status_ends_later(p->blocked_until_ms, earliest_return_ms(p, e, s->clock_ms));
}

bool status_is_forbidden(const struct state *s, const struct player *p, const struct exclusion *e,
                         const struct command *c)
{
    const uint64_t clock_ms = s->clock_ms;

    if ((c->sets & SET_STATUS) == 0 || c->status == PLAYER_CLOSED || status_queues_block(s, p, c) ||
        player_status_if_open(p, clock_ms) != PLAYER_SELF_EXCLUDED) {
        return false;
    }
    if (c->sets & SET_LAPSES) {
        return is_legacy(s, LEGACY_FIXED_BREAKS) ||
               c->until_ms <= earliest_return_ms(p, e, clock_ms);
    }
    uint64_t until_ms = e->on_request ? e->until_ms : p->until_ms;

    if (c->status != PLAYER_SELF_EXCLUDED) {
        return !(c->status == PLAYER_ACTIVE && e->on_request && until_ms <= clock_ms);
    }
    return c->until_ms != 0 && (until_ms == 0 || c->until_ms < until_ms);
}

/* With SET_KEEPS_BLOCK, a block is remembered and resumes after the new status. A blocked player
 * who takes a self-exclusion of one day is thus still blocked after that day. */
static void set_status(struct player *p, const struct command *c, uint64_t clock_ms)
{
    enum player_status before = player_status_if_open(p, clock_ms);

    if ((c->sets & SET_KEEPS_BLOCK) == 0 || before == PLAYER_ACTIVE) {
        p->blocked = false;
        p->blocked_until_ms = 0;
    } else if (before == PLAYER_BLOCKED) {
        p->blocked_until_ms = player_until_at(p, clock_ms);
        p->blocked = true;
    } /* else a block that follows the exclusion also follows its extension */
    p->status = c->status;
    p->until_ms = c->until_ms;
}

void status_change(const struct state *s, struct player *p, struct exclusion *e,
                   const struct command *c, struct terms terms)
{
    const uint64_t clock_ms = s->clock_ms;
    const bool is_break = (c->sets & SET_LAPSES) != 0;
    bool running = player_returns_on_request(p, e, clock_ms);

    if (status_queues_block(s, p, c)) {
        queue_block(p, c->until_ms);
        return;
    }
    if (running && c->status == PLAYER_ACTIVE) {
        if (p->until_ms == 0) { /* a repeated request does not restart the wait */
            p->until_ms = clock_ms + 1000 * (uint64_t)e->return_wait_s;
        }
        return;
    }
    /* A break adds no terms of return. But if the player has yet to request a return from a running
     * exclusion, that request is still needed after the break. */
    const bool on_request =
        is_break ? running && p->until_ms == 0 : running || terms.return_on_request;

    p->is_break = is_break && !is_legacy(s, LEGACY_FIXED_BREAKS) &&
                  (p->is_break || player_status_if_open(p, clock_ms) != PLAYER_SELF_EXCLUDED);
    set_status(p, c, clock_ms);
    e->on_request = c->status == PLAYER_SELF_EXCLUDED && c->until_ms != 0 && on_request;
    if (e->on_request) {
        e->until_ms = c->until_ms;
        e->return_wait_s = MAX(running ? e->return_wait_s : 0, is_break ? 0 : terms.return_wait_s);
        p->until_ms = 0;
    }
}
