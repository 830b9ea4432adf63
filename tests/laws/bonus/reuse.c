/* A provider that uses one round id for every play and closes it after each. Bonuses come and go,
 * wins go missing or are rolled back, and at level 3 staff settle.
 *
 * The test is that provider, so it knows which stakes earned each win without any notion of legs.
 * From the ledger it takes only how each stake was paid. */
#include <assert.h>
#include <sys/param.h>

#include "statemachine/machine_private.h"
#include "statemachine/features/bonus/bonus.h"
#include "tests/laws/laws.h"

enum { STEPS = 24, STAKES_MAX = 2 };

/* Amounts are in minor units, and a bonus is named by the seq of its grant. */
struct stake {
    unsigned id;
    int64_t minor, bonus_minor; /* zero once it is rolled back */
};

struct game {
    struct stake stakes[STAKES_MAX]; /* a free spin has one of zero */
    unsigned n_stakes;
    uint64_t bonus; /* that paid a stake or gave the spin, or 0 */
    bool is_spin, is_promo;
    unsigned prize;  /* in whole units */
    unsigned win_id; /* 0 while its win is missing */
};

struct casino {
    struct game games[STEPS];
    uint64_t grants[STEPS];
    unsigned n_games, n_grants;
    unsigned grant_id, settle_id;
    unsigned n_settled;  /* the games that preceded that settle */
    uint64_t spins;      /* the bonus whose spins are due; they come before any other game */
    struct books before; /* the first game */
};

static struct state *state_of(struct trial *t)
{
    return &t->run.memory.machine->state;
}

/* Sends an optional line. Returns whether it booked *r. */
static bool book(struct trial *t, struct text line, struct record *r)
{
    uint64_t before = state_of(t)->seq;

    optional(t, "%s", line.chars);
    if (state_of(t)->seq == before || last_verdict(t) != VERDICT_APPLIED) {
        return false;
    }
    int rc = state_record(state_of(t), state_of(t)->seq, r, &t->run.memory.fault);

    assert(rc == 0);
    return true;
}

static uint64_t bonus_of(struct trial *t, const struct record *r)
{
    uint64_t seq = 0;
    int rc = r->bonus.amount_minor == 0 ? 0
                                        : state_find_bonus(state_of(t), r->player, r->bonus.id,
                                                           &seq, &t->run.memory.fault);

    assert(rc == 0);
    return seq;
}

static struct stake stakes_of(const struct game *g)
{
    return (struct stake){.minor = g->stakes[0].minor + g->stakes[1].minor,
                          .bonus_minor = g->stakes[0].bonus_minor + g->stakes[1].bonus_minor};
}

static int64_t bonus_prize(struct trial *t, const struct game *g)
{
    int64_t prize = g->prize * minor_per_unit(t);

    return g->is_spin    ? prize
           : g->is_promo ? 0
                         : prize * stakes_of(g).bonus_minor / stakes_of(g).minor;
}

/* What the provider's account has paid beyond the provider's own books. */
static int64_t advanced(struct trial *t, const struct casino *c)
{
    int64_t minor = -rise(t, &c->before, PROVIDER);

    for (const struct game *g = c->games; g < c->games + c->n_games; g++) {
        minor += stakes_of(g).minor - (g->win_id != 0 ? g->prize * minor_per_unit(t) : 0);
    }
    return minor;
}

/* ---- Events ---- */

static void grant(struct trial *t, struct casino *c)
{
    struct record r;

    optional(t, "forfeit g%u office ann", c->grant_id);
    if (book(t,
             expand(t, "bonus g& office ann @ {$ wagering {1|10} {spend bonus_first|} {cap $|}|"
                       "{0|$} wagering {1|10} cap $ spins game}"),
             &r)) {
        c->grant_id = t->n_events;
        c->grants[c->n_grants++] = r.seq;
        c->spins = r.terms.spins_provider.len > 0 ? r.seq : c->spins;
    }
}

static void settle(struct trial *t, struct casino *c, unsigned amount)
{
    struct record r;

    if (t->run.level >= FEATURE_LEVEL_4) { /* see links/settle.c */
        return;
    }
    optional(t, "{do office void provider=game player=ann original=m%u:settle reason=x||}",
             c->settle_id);
    if (book(t,
             expand(t,
                    "do office settle id=m& provider=game player=ann currency=@ amount=%u "
                    "round=r reason=x",
                    amount),
             &r)) {
        c->settle_id = t->n_events;
        c->n_settled = c->n_games;
        for (const struct game *g = c->games; !r.held && g < c->games + c->n_games; g++) {
            struct game settled = *g;

            settled.prize = amount;
            expect(t, g->is_promo || r.bonus.amount_minor == bonus_prize(t, &settled),
                   "a settle is held unless its split fits every game that it may be for");
        }
        sometimes(t, !r.held && r.bonus.amount_minor > 0, "a settle pays bonus funds at once");
        deliver(t, release(t, expand(t, "m&:settle").chars));
    }
}

/* Only the win of the last game can do without its bet. */
static void pay(struct trial *t, struct casino *c, struct game *g)
{
    const int64_t left = advanced(t, c), prize = g->prize * minor_per_unit(t);
    const char *kind = g->is_spin ? "kind freespin" : g->is_promo ? "kind promo" : "";
    const bool is_later = g >= c->games + c->n_settled;
    struct books before = books_now(t);
    struct record r;

    if (!book(t,
              g == &c->games[c->n_games - 1] && one_in(t, 2)
                  ? expand(t, "win w& game ann @ %u round r %s", g->prize, kind)
                  : expand(t, "win w& game ann @ %u {round r|round q|} bet b%u %s", g->prize,
                           g->stakes[0].id, kind),
              &r)) {
        return;
    }
    g->win_id = t->n_events;
    expect(t,
           r.bonus.amount_minor == bonus_prize(t, g) &&
               (r.bonus.amount_minor == 0 || bonus_of(t, &r) == g->bonus),
           "a win goes to whoever paid for its game");
    expect(t, rise(t, &before, WORTH) - rise(t, &before, HELD_WINS) <= MAX(prize - left, 0),
           "what a settle may have paid is not paid again without a review");
    expect(t, !is_later || rise(t, &before, NET) >= rise(t, &before, HELD_WINS),
           "the win of a later game takes no cash that a settle has paid");
    expect(t, !is_later || advanced(t, c) == left, "the win of a later game replaces no settle");
    sometimes(t, r.held && left > 0 && g->is_spin, "a free spin is held beside a settle");
    sometimes(t, left > 0 && advanced(t, c) < left && g->bonus != 0,
              "a bonus win replaces a settle");
    if (r.held) {
        deliver(t, release(t, expand(t, "w&").chars));
    }
}

/* If the rollback leaves a held settle, staff may release that before they void it. */
static void reverse_win(struct trial *t, struct game *g)
{
    const struct text held = expand(t, "w%u:held:settle", g->win_id);
    struct record r;

    g->win_id = book(t, expand(t, "rollback u& game ann @ of w%u", g->win_id), &r) ? 0 : g->win_id;
    sometimes(t, !one_in(t, 4) && book(t, release(t, held.chars), &r) && r.bonus.amount_minor > 0,
              "a settle that a rollback has left held pays bonus funds");
    deliver(t, staff_void(t, held.chars));
}

/* Sends the win of the settled game again under a new id, and then rolls back the first. Without
 * its bet, it is split like the last game and becomes that game's win. Returns whether it did. */
static bool repeat(struct trial *t, struct casino *c)
{
    struct game *last = &c->games[c->n_games - 1], *g = &c->games[MAX(c->n_settled, 1) - 1];
    struct record r;

    if (g->win_id == 0 || last->is_spin || last->is_promo || advanced(t, c) != 0 ||
        !book(t, expand(t, "win w& game ann @ %u round r", g->prize), &r)) {
        return false;
    }
    last->prize = g->prize;
    last->win_id = t->n_events;
    sometimes(t, c->n_settled > 0 && last->bonus != 0, "a settled win is repeated in bonus play");
    if (r.held) {
        deliver(t, release(t, expand(t, "w&").chars));
    }
    reverse_win(t, g);
    expect(t, advanced(t, c) == 0, "a repeated win and its settle are not both paid");
    return true;
}

static void play(struct trial *t, struct casino *c)
{
    struct game *g = &c->games[c->n_games];
    struct record r;

    *g = (struct game){.is_spin = c->spins != 0 && !one_in(t, 3), .prize = any_amount(t)};
    g->is_promo = !g->is_spin && one_in(t, 12);
    g->bonus = g->is_spin ? c->spins : 0;
    for (unsigned n = g->is_spin || one_in(t, 2) ? 1 : STAKES_MAX; n > 0; n--) {
        t->n_events++;
        if (book(t,
                 expand(t, "play game ann @ round r : bet b& %s",
                        g->is_spin ? "0 kind freespin" : "{1|3|10}"),
                 &r)) {
            g->stakes[g->n_stakes++] =
                (struct stake){t->n_events, r.amount_minor, r.bonus.amount_minor};
            g->bonus = r.bonus.amount_minor != 0 ? bonus_of(t, &r) : g->bonus;
        }
    }
    if (g->n_stakes == 0) {
        return;
    }
    c->n_games++;
    c->spins = g->is_spin ? c->spins : 0;
    submit(t, "close c& game ann r");
    /* Bonus play after a settle is rare, because only level 3 settles here. */
    if ((one_in(t, 4) || (c->n_settled > 0 && g->bonus != 0)) && repeat(t, c)) {
        return;
    }
    if (one_in(t, 3)) {
        settle(t, c, one_in(t, 2) ? g->prize : any_amount(t));
    }
    if (!one_in(t, 3)) {
        pay(t, c, g);
    }
}

/* Sends a missing win, or rolls back a win or a second stake. */
static void revise(struct trial *t, struct casino *c)
{
    unsigned back = chance_below(&t->chance, MIN(c->n_games, 4));
    struct game *g = &c->games[c->n_games - 1 - back];
    struct record r;

    if (g->stakes[1].minor > 0 && one_in(t, 3)) {
        if (book(t, expand(t, "rollback u& game ann @ of b%u", g->stakes[1].id), &r)) {
            g->stakes[1] = (struct stake){0};
        }
    } else if (g->win_id != 0) {
        reverse_win(t, g);
    } else if (one_in(t, 4)) {
        settle(t, c, g->prize);
    } else if (!g->is_spin || g->bonus == c->spins) {
        /* Exception: a late free spin cannot be told from the free rounds of a later stake. */
        pay(t, c, g);
    }
}

/* ---- The property ---- */

static void expect_values(struct trial *t, const struct casino *c)
{
    for (const uint64_t *seq = c->grants; seq < c->grants + c->n_grants; seq++) {
        struct bonus bonus;
        int rc = state_bonus(state_of(t), *seq, &bonus, &t->run.memory.fault);
        int64_t value = bonus.amount_minor;

        assert(rc == 0);
        for (const struct game *g = c->games; g < c->games + c->n_games; g++) {
            if (g->bonus == *seq) {
                value += (g->win_id != 0 ? bonus_prize(t, g) : 0) - stakes_of(g).bonus_minor;
            }
        }
        expect(t, bonus.value_minor == value,
               "a replaced or voided settle leaves no trace in a bonus");
    }
}

void reused_round(struct trial *t)
{
    struct casino c = {0};

    upgrade(t);
    t->has_bonuses = true;
    submit(t, "policy provider game shortfall debt");
    submit(t, "policy provider game settlement {unchecked|checked}");
    optional(t, "forfeit h0 office ann");
    c.before = books_now(t);
    for (unsigned step = 0; step < STEPS; step++) {
        t->n_events++;
        if (one_in(t, 5)) {
            grant(t, &c);
        } else if (one_in(t, 8)) {
            optional(t, "{deposit d& ann @ $ via bank|forfeit g%u office ann}", c.grant_id);
        } else if (one_in(t, 8)) {
            spend(t);
        } else if (c.n_games > 0 && one_in(t, 3)) {
            revise(t, &c);
        } else {
            play(t, &c);
        }
        if (advanced(t, &c) == 0) {
            expect_values(t, &c);
        }
    }
    deliver(t, staff_void(t, expand(t, "m%u:settle", c.settle_id).chars));
    expect(t, advanced(t, &c) == 0, "the provider pays each win once");
    expect_values(t, &c);
}
