/* Law 1 after a merge, where the player can repay the owner's win but not staff's decision too. */
#include "statemachine/legacy/merge/state_merge.h"
#include "statemachine/machine_private.h"
#include "tests/laws/merge/split.h"

#define ROLLBACK "rollback u third ann @ of x"

static bool blocked_undo_is(struct split *s, const char *id)
{
    struct fixture *f = &s->copies[OWNER]->run.memory;
    struct merge_status status;

    return state_merge_status(&f->machine->state, slice_of("ann"), &status, &f->fault) == 1 &&
           slice_equal(status.blocked, slice_of(id));
}

static bool applies(struct split *s, enum copy copy, struct text line)
{
    return send_to(s, copy, line) == VERDICT_APPLIED;
}

/* The owner has paid a win of 5, staff add the stray's other 2, and the player keeps only 6. */
static bool spend_decided_win(struct split *s)
{
    struct trial *t = s->t;
    const int64_t unit = minor_per_unit(t);

    if (!open_alike(s) || !applies(s, OWNER, expand(t, "win x third ann @ 5")) ||
        !applies(s, STRAY, expand(t, "win x third ann @ 7"))) {
        return false;
    }
    merge(s);
    send_decision(s, 2 * unit);
    const long long stake = books_now(s->copies[OWNER]).of[AVAILABLE] / unit - 6;

    return stake > 0 && applies(s, OWNER, expand(t, "bet y third ann @ %lld", stake)) &&
           applies(s, OWNER, expand(t, "policy provider third shortfall reject"));
}

void blocked_undo(struct trial *t)
{
    struct split s = {.t = t};

    if (t->plan->level < FEATURE_LEVEL_3) {
        return;
    }
    if (sometimes(t, spend_decided_win(&s), "the player has spent a decided win")) {
        struct trial *owner = s.copies[OWNER];
        struct books before = books_now(owner);

        expect(t,
               send_to(&s, OWNER, expand(t, ROLLBACK)) == VERDICT_DECIDED &&
                   rise(owner, &before, NET) == 0 && blocked_undo_is(&s, "x"),
               "the rollback takes nothing, and the merge's status names the win");
        const struct text remedy =
            expand(t, "{win z third ann @ 1|policy provider third shortfall debt}");

        if (sometimes(t, applies(&s, OWNER, remedy), "the player can repay, or may owe")) {
            before = books_now(owner);
            expect(t,
                   applies(&s, OWNER, expand(t, ROLLBACK)) &&
                       rise(owner, &before, NET) == -7 * minor_per_unit(t) &&
                       blocked_undo_is(&s, ""),
                   "a retry takes the whole win, and clears the status");
        }
    }
    close_copies(&s);
}
