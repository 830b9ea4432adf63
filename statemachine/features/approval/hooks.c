/* The hooks (rules/hooks.h) by which a pending approval affects a withdrawal. If the confirmation
 * of a withdrawal awaits a second person, the money may already have been paid out, so the
 * withdrawal's hold must not expire meanwhile. */
#include "statemachine/rules/hooks.h"

#include "statemachine/features/approval/approval.h"

bool hook_confirmation_waits(const struct state *s, struct slice player, struct slice id)
{
    struct approval a;

    return !is_legacy(s, LEGACY_EXPIRING_PAYOUTS) &&
           TRY(state_waiting_confirmation, s, player, id, &a);
}

void hook_keep_waiting_holds(struct state *s)
{
    struct approval_queue queue;
    struct command operation;
    struct approval a;

    TRY(state_approval_queue, s, &queue);
    for (unsigned i = 0; i < queue.n; i++) {
        TRY(state_approval, s, queue.numbers[i], &a);
        if (approval_status_at(&a, s->clock_ms) == APPROVAL_PENDING) {
            exit_check(
                s, command_decode(a.operation.base, a.operation.len, &operation, s->exit->fault));
            rules_keep_hold(s, &operation, VERDICT_PENDING);
        }
    }
}
