/* Once anyone has tried to confirm a withdrawal, the money may have left. */
#include "tests/laws/laws.h"

constexpr int STEPS = 12;

struct payout {
    int64_t minor;
    bool tried;   /* while its hold was open */
    bool waits;   /* a confirmation awaits approval */
    bool refused; /* the gateway's confirmation, at level 5 */
    bool locked;  /* the player's withdrawals */
    bool paid, cancelled;
};

static void confirm(struct trial *t, struct payout *p, bool is_open)
{
    const bool by_gateway = one_in(t, 2);
    const bool paid = submit(
        t, by_gateway
               ? "confirm x bank {|9999} player ann"
               : "do clerk withdrawal_confirm key=c staff=yes original=x player=ann reason=r&");

    expect(t, p->paid || !paid || !p->locked, "a lock stops a confirmation");
    p->paid |= paid;
    p->refused |= by_gateway && !paid && is_open && t->run.level >= FEATURE_LEVEL_5;
    p->waits |= last_verdict(t) == VERDICT_PENDING;
    p->tried |= is_open && (t->run.level >= FEATURE_LEVEL_4 || p->waits);
}

static void cancel(struct trial *t, struct payout *p, bool is_open)
{
    static const char by_staff[] =
        "do office withdrawal_cancel staff=yes original=x player=ann reason=x %s";

    if (t->run.level >= FEATURE_LEVEL_5 && one_in(t, 2)) {
        p->cancelled |= submit(t, by_staff, "");
        expect(t, !is_open || !p->cancelled || !p->refused,
               "after a refused confirmation, others do not simply cancel");
        sometimes(t, is_open && p->refused && !p->waits,
                  "a refused confirmation bars a cancellation");
        p->cancelled |= one_in(t, 2) && submit(t, by_staff, "not_paid=yes");
    } else {
        p->cancelled |= submit(t, "cancel x bank player ann");
    }
    expect(t, !is_open || !p->cancelled || !p->waits,
           "a withdrawal cannot be cancelled while its confirmation waits");
}

static void step(struct trial *t, struct payout *p, bool is_open)
{
    switch (chance_below(&t->chance, 8)) {
    case 0:
        cancel(t, p, is_open);
        break;
    case 1:
        if (one_in(t, 2)) {
            p->paid |= submit(t, "as k approve last");
        } else {
            submit(t, "as k reject last");
        }
        p->waits &=
            t->run.level >= FEATURE_LEVEL_5 && (last_verdict(t) == VERDICT_WITHDRAWALS_LOCKED ||
                                                last_verdict(t) == VERDICT_PLAYER_FROZEN);
        break;
    case 2:
        p->locked = one_in(t, 2);
        submit(t, "update ann withdrawals_locked %s", p->locked ? "yes" : "no");
        break;
    case 3:
        optional(t, "update ann frozen {yes|no}");
        break;
    case 4:
        optional(t, "wait {1|5} hour\nexpire");
        break;
    default:
        confirm(t, p, is_open);
    }
}

void paid_out_stays_held(struct trial *t)
{
    const unsigned amount = any_amount(t);
    struct payout p = {.minor = amount * minor_per_unit(t)};

    upgrade_partly(t);
    submit(t, "key c platform clerk");
    submit(t, "allow c");
    submit(t, "deposit d ann @ %u via bank", amount);
    submit(t, "wait 750 hour"); /* the history's holds end */
    const struct books before = books_now(t);

    if (!submit(t, "withdraw x ann @ %u via bank for 7000", amount)) {
        return;
    }
    if (t->run.level < FEATURE_LEVEL_4) {
        confirm(t, &p, true);
        sometimes(t, p.waits, "a confirmation waits during the upgrade");
        upgrade(t);
    }
    for (unsigned i = 0; i < STEPS; i++) {
        t->n_events++;
        step(t, &p, rise(t, &before, WITHDRAWING) > 0);
        expect(t,
               !p.tried || p.cancelled ||
                   rise(t, &before, WITHDRAWING) - rise(t, &before, NET) == p.minor,
               "a withdrawal that anyone tried to confirm returns only by a cancellation");
    }
    sometimes(t, p.tried && !p.paid && !p.cancelled, "a hold stays after a failed confirmation");
}
