/* A settle and the wins of its round or bet pay the larger of the two, and touch nothing else.
 *
 * The test is the provider, and knows which bet each win is for. Its few amounts often coincide. */
#include <sys/param.h>

#include "statemachine/machine_private.h"
#include "tests/laws/laws.h"

enum { STEPS = 24, ROUNDS = 3, MAX_WIN = 120 };

/* Amounts are in whole units. Bet N is bN, and so on. */
struct table_round {
    unsigned first_bet, last_bet; /* the last one stands unless there is none */
    unsigned settle, settle_bet;  /* of the settle that stands; or 0 */
    unsigned settled, replacing;  /* its amount, and the sum of the wins that it is for */
    bool is_final;
    bool was_final; /* its newest settle, which may be voided */
};

struct casino {
    struct table_round rounds[ROUNDS];
    struct {
        unsigned id, round, amount, settle; /* amount: 0 once it is rolled back */
        unsigned named_bet, named_round;    /* 0 and ROUNDS if it names none that exists */
    } wins[STEPS];
    unsigned n_wins;
    int64_t paid; /* what the provider should have paid, less stakes */
    bool is_reviewed;
};

static unsigned unreplaced(const struct table_round *r)
{
    return r->settle != 0 && r->settled > r->replacing ? r->settled - r->replacing : 0;
}

static bool is_open(const struct table_round *r)
{
    return unreplaced(r) > 0 && !r->is_final;
}

static bool was_held(const struct trial *t)
{
    const struct outcome *o = &t->run.memory.outcome;

    return o->has_record && o->record.held;
}

static void place_bet(struct trial *t, struct casino *c, unsigned round)
{
    struct table_round *r = &c->rounds[round];

    if (submit(t, "bet b& game ann @ 1 round r%u", round)) {
        r->first_bet = r->first_bet != 0 ? r->first_bet : t->n_events;
        r->last_bet = t->n_events;
        c->paid--;
    }
}

/* What a settle's total_win must include. */
static unsigned paid_for(const struct casino *c, unsigned round, unsigned bet)
{
    unsigned paid = 0;

    for (unsigned i = 0; i < c->n_wins; i++) {
        const unsigned named_bet = c->wins[i].named_bet;
        const bool is_in_round = c->wins[i].named_round == round;
        const bool counts = named_bet == 0 ? is_in_round
                            : bet != 0     ? named_bet == bet
                                           : is_in_round || c->wins[i].round == round;

        paid += counts ? c->wins[i].amount : 0;
    }
    return paid;
}

static unsigned round_of_outcome(struct trial *t)
{
    unsigned round = 0;

    while (round < ROUNDS &&
           !slice_is(t->run.memory.outcome.record.round, expand(t, "r%u", round).chars)) {
        round++;
    }
    return round;
}

static void settle(struct trial *t, struct casino *c, unsigned round)
{
    struct table_round *r = &c->rounds[round];
    const unsigned amount = any_amount(t);
    const unsigned named = one_in(t, 2) ? 0 : one_in(t, 2) ? r->first_bet : r->last_bet;

    /* A win of zero shows staff the round's newest seq. */
    if (r->settle != 0 || !submit(t, "win z& game ann @ 0 round r%u kind promo", round)) {
        return;
    }
    expect(t,
           submit(t,
                  "do office settle id=m& provider=game player=ann currency=@ amount=%u round=r%u "
                  "reason=x if_seq=%llu %s %s",
                  amount, round, (unsigned long long)machine_sequence(t->run.memory.machine),
                  named != 0 ? expand(t, "bet=b%u", named).chars : "",
                  t->run.level >= FEATURE_LEVEL_10
                      ? expand(t, "total_win=%u", amount + paid_for(c, round, named)).chars
                      : ""),
           "a round without a settle can be settled");
    expect(t, t->run.level < FEATURE_LEVEL_4 || was_held(t) == (amount > MAX_WIN),
           "only max_win holds a settle");
    *r = (struct table_round){r->first_bet, r->last_bet, t->n_events, named, .settled = amount};
    c->paid += amount;
}

static void send_win(struct trial *t, struct casino *c, unsigned round)
{
    struct table_round *r = &c->rounds[round];
    const unsigned amount = any_amount(t), stake = one_in(t, 2) ? r->first_bet : r->last_bet;
    const bool is_promo = one_in(t, 8), is_unknown = one_in(t, 8);
    const bool names_no_bet = stake == r->last_bet && one_in(t, 2);
    const bool is_for_round =
        r->settle_bet == 0 || (names_no_bet && t->run.level >= FEATURE_LEVEL_5);
    const bool is_settled = is_for_round ? stake < r->settle : stake == r->settle_bet;
    const bool is_recent = t->run.level >= FEATURE_LEVEL_6;
    const bool is_unclear = is_unknown || names_no_bet;
    const bool replaces =
        !is_promo && ((is_settled && !is_unknown && !r->is_final && !c->is_reviewed) ||
                      (is_recent && is_unclear && r->settle != 0 && unreplaced(r) == 0));
    const struct text names = is_unknown ? expand(t, "round r%u bet lost", round)
                              : names_no_bet
                                  ? expand(t, "round r%u", round)
                                  : expand(t, "bet b%u {round r%u|round r{0|1}|}", stake, round);
    const unsigned replaced = replaces ? MIN(amount, unreplaced(r)) : 0;
    bool in_review =
        is_recent && !replaces && r->settle != 0 && (is_settled || is_promo || is_unclear);

    for (unsigned i = 0; i < ROUNDS; i++) {
        in_review |= c->is_reviewed && is_open(&c->rounds[i]);
    }
    if (!submit(t, "win w& game ann @ %u %s %s", amount, names.chars,
                is_promo ? "kind promo" : "")) {
        return;
    }
    /* Exception: from level 10, a win for an unknown bet is held during a bonus. */
    const bool awaits_bet = is_unknown && t->has_bonuses && t->run.level >= FEATURE_LEVEL_10;

    /* A prize is also held by the settle of the round that it names beside its bet. */
    expect(t,
           !was_held(t) || in_review || amount > MAX_WIN || (is_recent && is_promo) || awaits_bet,
           "only max_win, review_settles and a doubt about its round hold a win");
    expect(t, was_held(t) || !in_review, "a win that may be a settled one is held");
    expect(t,
           (record_final_settle(&t->run.memory.outcome.record).len > 0) ==
               (t->run.level == FEATURE_LEVEL_5 && r->is_final && is_settled && !is_promo &&
                !is_unknown),
           "exactly the win of a final settle names it");
    sometimes(t, replaced > 0 && replaced < amount, "a win exceeds its settle");
    sometimes(t, !is_settled && is_open(r), "a win is for another bet than its round's settle");
    c->wins[c->n_wins].id = t->n_events;
    c->wins[c->n_wins].round = round;
    c->wins[c->n_wins].named_bet = is_unclear ? 0 : stake;
    c->wins[c->n_wins].named_round = round_of_outcome(t);
    c->wins[c->n_wins].amount = amount;
    c->wins[c->n_wins++].settle = replaces ? r->settle : 0;
    r->replacing += replaces ? amount : 0;
    c->paid += amount - replaced;
}

static void reverse_win(struct trial *t, struct casino *c, unsigned i)
{
    struct table_round *r = &c->rounds[c->wins[i].round];
    const unsigned before = unreplaced(r);

    expect(t, submit(t, "rollback u& game ann @ of w%u", c->wins[i].id), "a win can be reversed");
    r->replacing -= r->settle != 0 && c->wins[i].settle == r->settle ? c->wins[i].amount : 0;
    c->paid -= c->wins[i].amount - (unreplaced(r) - before);
    c->wins[i].amount = 0;
    sometimes(t, unreplaced(r) > before, "a rollback restores a settle");
}

static void end_settle(struct trial *t, struct casino *c, unsigned round)
{
    struct table_round *r = &c->rounds[round];

    if (r->settle != 0 && one_in(t, 3)) {
        expect(t, deliver(t, staff_void(t, expand(t, "m%u:settle", r->settle).chars)),
               "a settle can be voided, final or not");
        c->paid -= unreplaced(r);
        *r = (struct table_round){r->first_bet, r->last_bet, .was_final = r->is_final};
        return;
    }
    const struct books before = books_now(t);

    r->is_final |= r->settle != 0 && r->replacing == 0;
    expect(t,
           submit(t, "do office settle_final provider=game player=ann round=r%u reason=x", round) ==
               (r->is_final || r->was_final),
           "exactly a settle that no win has replaced can become final");
    expect_books(t, &before, EVERYTHING);
}

static void step(struct trial *t, struct casino *c)
{
    const unsigned round = chance_below(&t->chance, ROUNDS), kind = chance_below(&t->chance, 10);

    if (c->rounds[round].last_bet == 0 || kind == 0) {
        place_bet(t, c, round);
    } else if (kind < 4) {
        settle(t, c, round);
    } else if (t->run.level < FEATURE_LEVEL_4) {
        upgrade(t); /* with the settles of level 3 */
    } else if (kind < 8) {
        send_win(t, c, round);
    } else if (kind == 8 && c->n_wins > 0) {
        reverse_win(t, c, chance_below(&t->chance, c->n_wins));
    } else {
        end_settle(t, c, round);
    }
}

void settle_or_win(struct trial *t)
{
    struct casino c = {.is_reviewed = one_in(t, 4)};

    upgrade_partly(t);
    submit(t, "policy provider game review_settles %s", c.is_reviewed ? "yes" : "no");
    submit(t, "policy provider game shortfall debt");
    submit(t, "policy provider game settlement unchecked");
    submit(t, "policy provider game max_win @:%u", MAX_WIN);
    const struct books before = books_now(t);

    for (unsigned i = 0; i < STEPS; i++) {
        t->n_events++;
        step(t, &c);
        expect(t, -rise(t, &before, PROVIDER) == c.paid * minor_per_unit(t),
               "each round pays the larger of its settle and the wins that it is for");
    }
}
