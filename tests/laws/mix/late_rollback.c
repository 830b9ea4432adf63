/* A player who gets a stake back and keeps its win is listed for staff, for as long as both stand.
 */
#include "statemachine/types/feed.h"
#include "tests/laws/mix/mix.h"

constexpr int STEPS = 8;

static bool count_listed(void *context, const struct feed_entry *entry)
{
    unsigned *n_listed = context;

    *n_listed += entry->context.follows_win && slice_is(entry->record.original, "b") &&
                 entry->context.is_paid_twice;
    return true;
}

static unsigned listed_since(struct trial *t, uint64_t seq)
{
    unsigned n_listed = 0;
    const struct feed_scan scan = {seq, TRIAL_LINES_MAX, count_listed, .context = &n_listed};

    expect(t, machine_feed(t->run.memory.machine, &scan, &t->run.memory.fault) >= 0,
           "the feed can be read");
    return n_listed;
}

static void kept_win_is_listed(struct trial *t)
{
    bool has_win = true, is_refunded = false;
    unsigned refund = 0;
    struct mix x;

    mix_begin(&x, t);
    const uint64_t seq = machine_sequence(t->run.memory.machine) + 1;

    if (!deliver(t, bet(t, any_route(t), "b", 1, "round own")) ||
        !deliver(t, win(t, any_route(t), "w", one_in(t, 4) ? 0 : any_amount(t), "{round own|}",
                        "bet b"))) {
        return;
    }
    for (unsigned i = 1; i <= STEPS; i++) {
        const struct text id = expand(t, "late%u", i);
        const struct message other = mix_any_message(&x);

        if (one_in(t, 3)) {
            mix_send(&x, &other);
        } else if (one_in(t, 5)) {
            has_win &= !deliver(t, one_in(t, 2) ? staff_void(t, "w")
                                                : rollback(t, any_route(t), id.chars, "w"));
        } else if (is_refunded) {
            is_refunded =
                !deliver(t, undo_rollback(t, id.chars, expand(t, "late%u", refund).chars));
        } else {
            is_refunded = deliver(t, rollback(t, any_route(t), id.chars, "b"));
            refund = i;
        }
        const bool has_both = sometimes(t, is_refunded && has_win, "a win outlasts its stake");

        expect(t, listed_since(t, seq) == has_both, "the rollback is listed while the win stands");
    }
}

const struct law law_late_rollback = {
    "a win without its stake is listed",
    {MUTANT_NONE},
    {PROPERTY_AT(FEATURE_LEVEL_9, kept_win_is_listed)},
};
