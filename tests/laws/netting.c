/* Law 2: shortfall and debt repayment see the net of a void or a rollback list, so the order of its
 * items does not matter. */
#include "tests/laws/laws.h"

enum { BETS_MAX = 3, ORDERS = 3 };

/* The applied transactions of round r in one currency. */
struct played {
    struct text ids[3 * BETS_MAX];
    unsigned n;
    unsigned staked, won; /* whole units */
};

static struct played play_round(struct trial *t, bool with_refunds)
{
    struct played p = {.n = 0};

    for (unsigned i = 1 + chance_below(&t->chance, BETS_MAX); i > 0; i--) {
        struct text b = expand(t, "b%u@", i), w = expand(t, "w%u@", i), u = expand(t, "u%u@", i);
        unsigned stake = any_amount(t), prize = any_amount(t);
        struct text of_bet = {""};

        if (deliver(t, bet(t, any_route(t), b.chars, stake, "round r"))) {
            p.ids[p.n++] = b;
            p.staked += stake;
            of_bet = expand(t, "{bet %s|}", b.chars);
        }
        history(t, 2);
        if (deliver(t, win(t, any_route(t), w.chars, prize, "round r", of_bet.chars))) {
            p.ids[p.n++] = w;
            p.won += prize;
            optional(t, "{%s|}", release(t, w.chars).chars);
        }
        if (with_refunds && one_in(t, 2) && deliver(t, rollback(t, PLAY, u.chars, b.chars))) {
            p.ids[p.n++] = u;
        }
    }
    if (!one_in(t, 4)) {
        spend(t);
    }
    history(t, 2);
    shuffle(t, p.ids, p.n);
    return p;
}

/* Exception: atomic items keep their order, and under `once` a win must go before its bet. */
static enum route any_list_route(struct trial *t)
{
    return one_in(t, 2) && policy_of(t, "game").settlement != SETTLEMENT_ONCE ? ATOMIC : PLAY;
}

/* Exception: under `clamp`, the order of atomic items decides which one the house covers, and that
 * part of an item stays in the limit usage. */
static unsigned order_free(const struct books *before, const struct books *after)
{
    bool clamped = before->of[SHORTFALL] != after->of[SHORTFALL] ||
                   before->other[SHORTFALL] != after->other[SHORTFALL];

    return clamped ? EVERYTHING & ~(USAGE(STAKED) | USAGE(LOST)) : EVERYTHING;
}

/* Exception: a new split counts towards the loss limit in the period of its stake, which may be
 * over while that of a win is not. Returns the figures that then depend on the order. */
static unsigned split_across_periods(struct trial *t, uint64_t began_ms, uint64_t seq)
{
    return t->run.memory.time_ms > began_ms && bonus_named_since(t, seq) ? USAGE(LOST) : 0;
}

static void list_in_any_order(struct trial *t)
{
    bool with_refunds = one_in(t, 3);
    uint64_t began_ms = t->run.memory.time_ms, seq = machine_sequence(t->run.memory.machine);
    struct played p = play_round(t, with_refunds);

    if (p.n < 2) {
        return;
    }
    upgrade(t);
    unsigned n = 2 + chance_below(&t->chance, p.n - 1), start = t->n_lines;
    struct books before = books_now(t);
    bool accepted = deliver(t, rollback_list(t, PLAY, p.ids, n));
    struct books first = books_now(t);
    unsigned uncounted = split_across_periods(t, began_ms, seq);

    sometimes(t, rise(t, &before, SHORTFALL) < 0, "a list that the house covers");
    sometimes(t, rise(t, &before, DEBT) > 0, "a list that leaves debt");
    if (sometimes(t, !accepted, "a rejected list")) {
        expect_books(t, &before, EVERYTHING);
    }
    for (unsigned i = 1; i < ORDERS; i++) {
        enum route route = with_refunds ? PLAY : any_list_route(t);

        rewind_to(t, start);
        shuffle(t, p.ids, n);
        expect(t, deliver(t, rollback_list(t, route, p.ids, n)) == accepted,
               "every order is accepted, or none");
        expect_books(t, &first,
                     route == ATOMIC ? order_free(&before, &first) & ~uncounted : EVERYTHING);
    }
}

/* What bonuses pay of the net when the player has plenty of cash. */
static int64_t paid_by_bonuses(struct trial *t, struct text line)
{
    unsigned start = t->n_lines;

    submit(t, "do office correction id=rich player=ann currency=@ amount=9000 reason=x");
    struct books rich = books_now(t);

    deliver(t, line);
    int64_t minor = rise(t, &rich, NET) - rise(t, &rich, WORTH);

    rewind_to(t, start);
    return minor;
}

/* Sorting the items would make their order irrelevant, but would not net them. */
static void only_the_net_can_be_short(struct trial *t)
{
    struct played p = play_round(t, false);

    if (p.n == 0) {
        return;
    }
    upgrade(t);
    struct books before = books_now(t);
    struct text line =
        one_in(t, 3) ? round_void(t) : rollback_list(t, any_list_route(t), p.ids, p.n);
    int64_t net_minor = ((int64_t)p.won - p.staked) * minor_per_unit(t) -
                        (t->has_bonuses ? paid_by_bonuses(t, line) : 0);
    int64_t short_minor = net_minor > before.of[AVAILABLE] ? net_minor - before.of[AVAILABLE] : 0;
    bool accepted = deliver(t, line);

    sometimes(t, short_minor == 0 && p.won > 0 && before.of[DEBT] > 0,
              "returned stakes cover the wins of a player in debt");
    expect(t, accepted || short_minor > 0, "a net that the player can pay is accepted");
    expect(t, rise(t, &before, DEBT) - rise(t, &before, SHORTFALL) <= short_minor,
           "new debt and shortfall are at most the part of the net that was not available");
    expect(t,
           rise(t, &before, SHORTFALL) == 0 ||
               (books_now(t).of[AVAILABLE] == 0 && rise(t, &before, DEBT) >= 0),
           "the house's money neither stays with the player nor repays debt");
}

static void void_equals_lists(struct trial *t)
{
    uint64_t began_ms = t->run.memory.time_ms, seq = machine_sequence(t->run.memory.machine);
    struct played rounds[2];
    bool accepted = true;

    for (unsigned i = 0; i < COUNT_OF(rounds); i++, swap_currencies(t)) {
        rounds[i] = play_round(t, false);
    }
    if (rounds[0].n == 0 || rounds[1].n == 0) {
        return;
    }
    upgrade(t);
    unsigned start = t->n_lines;
    struct books before = books_now(t);

    for (unsigned i = 0; i < COUNT_OF(rounds); i++, swap_currencies(t)) {
        accepted &= deliver(t, rollback_list(t, PLAY, rounds[i].ids, rounds[i].n));
    }
    struct books after = books_now(t);

    rewind_to(t, start);
    expect(t, deliver(t, round_void(t)) == accepted,
           "a void is accepted exactly if the list of each currency is");
    bool wins_first = policy_of(t, "game").settlement == SETTLEMENT_ONCE; /* only in a list */

    expect_books(t, accepted ? &after : &before,
                 wins_first ? order_free(&before, &after) & ~split_across_periods(t, began_ms, seq)
                            : EVERYTHING);
}

const struct law law_netting = {
    "an operation is netted first",
    {MUTANT_SKIP_NETTING},
    {PROPERTY(list_in_any_order), PROPERTY(only_the_net_can_be_short), PROPERTY(void_equals_lists),
     PROPERTY(list_after_settle)},
};
