/* A provider whose wins come late, never, or under other names, and staff who settle them.
 *
 * The test is that provider, so it knows what the player has won. Florin cannot always know, and
 * may hold money for review. What is available must never be more than the player has won, and the
 * balance never less.
 *
 * Under `review_settles`, the provider also adds wins to those of other plays, and staff settle
 * plays that are not over. */
#include <assert.h>
#include <sys/param.h>

#include "statemachine/machine_private.h"
#include "statemachine/rules/staff/round_guard.h"
#include "tests/laws/laws.h"

enum { STEPS = 16, BETS_MAX = 2 * STEPS };

struct stake {
    unsigned id, play;
    struct text round;
    unsigned prize;                       /* in whole units */
    unsigned win_id, settle_id;           /* 0 until there is one */
    unsigned reversed_id;                 /* the last win that was rolled back */
    bool is_misnamed, is_split, is_joint; /* its win */
};

struct casino {
    struct stake stakes[BETS_MAX];
    unsigned reversed_ids[STEPS]; /* of wins */
    unsigned n_stakes, n_plays, n_reversed;
    int64_t staked_minor, promos_minor;
    bool is_reviewed; /* the provider has review_settles */
    struct books before;
};

static bool book(struct trial *t, struct text line)
{
    return deliver(t, line) && last_verdict(t) == VERDICT_APPLIED;
}

static struct stake *any_stake(struct trial *t, struct casino *c)
{
    return &c->stakes[chance_below(&t->chance, c->n_stakes)];
}

static bool in_one_round(const struct stake *a, const struct stake *b)
{
    return strcmp(a->round.chars, b->round.chars) == 0;
}

/* One or two bets, in a new round or in the one that the provider reuses. */
static void play(struct trial *t, struct casino *c)
{
    const struct text round = expand(t, "{r|r&}");

    c->n_plays++;
    for (unsigned n = one_in(t, 3) ? 2 : 1; n > 0; n--) {
        t->n_events++;
        if (book(t, expand(t, "play game ann @ round %s : bet b& 1", round.chars))) {
            c->stakes[c->n_stakes++] =
                (struct stake){t->n_events, c->n_plays, round, .prize = any_amount(t)};
            c->staked_minor += minor_per_unit(t);
        }
    }
    book(t, expand(t, "close c& game ann %s", round.chars));
}

/* A win without a bet is for the last play of its round. */
static struct text true_names(struct trial *t, const struct casino *c, const struct stake *s)
{
    bool is_last = true;

    for (const struct stake *later = s; later < c->stakes + c->n_stakes; later++) {
        is_last &= later->play == s->play || !in_one_round(later, s);
    }
    return (is_last || c->is_reviewed) && one_in(t, 2)
               ? expand(t, "round %s", s->round.chars)
               : expand(t, "bet b%u {round %s|}", s->id, s->round.chars);
}

/* A win that staff have settled may come under any other play. Others would then count as that
 * play's result, so they get a round of their own. */
static struct text false_names(struct trial *t, struct casino *c, const struct stake *s)
{
    const struct stake *other = any_stake(t, c);

    if (s->settle_id != 0 && one_in(t, 2)) {
        return true_names(t, c, other);
    }
    if (one_in(t, 2) && book(t, expand(t, "play game ann @ round z& : bet z& 0"))) {
        return expand(t, "{round z&|bet z&}");
    }
    return expand(t, "{kind promo|kind promo round %s|bet z&x round %s|}", s->round.chars,
                  s->round.chars);
}

static bool send_win(struct trial *t, struct casino *c, struct stake *s, bool may_misname)
{
    const bool is_misnamed = may_misname && one_in(t, s->settle_id != 0 ? 2 : 6);
    const struct text names = is_misnamed ? false_names(t, c, s) : true_names(t, c, s);
    const unsigned part = is_misnamed || !one_in(t, 4) ? 0 : chance_below(&t->chance, s->prize);

    if (!book(t, expand(t, "win w& game ann @ %u %s", s->prize - part, names.chars))) {
        return false;
    }
    s->is_split = part > 0 && book(t, expand(t, "win w&p game ann @ %u %s", part, names.chars));
    s->win_id = t->n_events;
    s->is_misnamed = is_misnamed;
    sometimes(t, is_misnamed && s->settle_id != 0, "a settled win comes under other names");
    return true;
}

/* The provider adds the prize of another stake to this one's win. */
static void send_joint_win(struct trial *t, struct casino *c, struct stake *s)
{
    struct stake *other = any_stake(t, c);

    if (other != s && other->win_id == 0 &&
        book(t, expand(t, "win w& game ann @ %u %s", s->prize + other->prize,
                       true_names(t, c, s).chars))) {
        s->win_id = other->win_id = t->n_events;
        s->is_joint = other->is_joint = other->is_misnamed = true;
        sometimes(t, other->settle_id != 0, "a settled win is added to the win of another play");
    }
}

/* The provider rolls back a settled win that it still owes. It may first send it under a new id. */
static void reverse_win(struct trial *t, struct casino *c, struct stake *s)
{
    const unsigned first = s->win_id;

    if (one_in(t, 2)) {
        submit(t, "win p& game ann @ 1 kind promo");
        c->promos_minor += minor_per_unit(t);
        s->win_id = 0;
    } else if (!send_win(t, c, s, true)) {
        return;
    }
    c->reversed_ids[c->n_reversed++] = s->reversed_id = first;
    expect(t, deliver(t, expand(t, "rollback u& game ann @ of w%u", first)),
           "a win can be rolled back");
}

struct guarded {
    const struct command *command;
    uint64_t seq;
};

static void find_guard(struct state *s, void *context)
{
    struct guarded *g = context;

    round_guard_seq(s, g->command, &g->seq);
}

static unsigned long long last_seq(struct trial *t, const struct stake *s)
{
    const struct command close = {.type = COMMAND_ROUND_CLOSE,
                                  .provider = slice_of("game"),
                                  .player = slice_of("ann"),
                                  .round = slice_of(s->round.chars)};
    struct guarded guarded = {.command = &close};
    int rc = exit_catch(&t->run.memory.machine->state, find_guard, &guarded, &t->run.memory.fault);

    assert(rc == 0);
    return guarded.seq;
}

/* Staff miss a win that came under other names. They may leave out the bet, unless another bet of
 * the same play still awaits its win. */
static void settle(struct trial *t, struct casino *c, struct stake *s)
{
    bool needs_bet = false;

    for (const struct stake *other = c->stakes; other < c->stakes + c->n_stakes; other++) {
        needs_bet |= other != s && other->play == s->play && other->win_id == 0;
    }
    if (book(t, expand(t,
                       "do office settle id=m& provider=game player=ann currency=@ amount=%u "
                       "round=%s reason=x if_seq=%llu %s",
                       s->prize, s->round.chars, last_seq(t, s),
                       (needs_bet && !c->is_reviewed) || one_in(t, 2)
                           ? expand(t, "bet=b%u", s->id).chars
                           : ""))) {
        s->settle_id = t->n_events;
        sometimes(t, s->win_id != 0, "staff settle a win that has come under other names");
    }
}

/* Staff release only what the provider's game log shows to be owed. */
static void review(struct trial *t, const struct stake *s)
{
    if (s->settle_id == 0 && !s->is_joint) {
        book(t, release(t, expand(t, "w%u", s->win_id).chars));
    } else if (s->win_id == 0) {
        book(t, release(t, expand(t, "m%u:settle", s->settle_id).chars));
        sometimes(t, book(t, release(t, expand(t, "w%u:held:settle", s->reversed_id).chars)),
                  "staff release a settle that a rollback has left held");
    }
}

static int64_t won_minor(struct trial *t, const struct casino *c)
{
    int64_t minor = c->promos_minor;

    for (const struct stake *s = c->stakes; s < c->stakes + c->n_stakes; s++) {
        minor += s->win_id != 0 || s->settle_id != 0 ? s->prize * minor_per_unit(t) : 0;
    }
    return minor;
}

static int64_t paid_minor(struct trial *t, const struct casino *c)
{
    return c->staked_minor - rise(t, &c->before, PROVIDER);
}

static void step(struct trial *t, struct casino *c)
{
    if (c->n_stakes == 0 || one_in(t, 4)) {
        play(t, c);
        return;
    }
    struct stake *s = any_stake(t, c);
    unsigned promo = any_amount(t);

    if (one_in(t, 10)) {
        if (book(t,
                 expand(t, "win p& game ann @ %u kind promo {round %s|}", promo, s->round.chars))) {
            c->promos_minor += promo * minor_per_unit(t);
        }
    } else if (one_in(t, 4)) {
        review(t, s);
    } else if (s->settle_id == 0 && (s->win_id == 0 ? one_in(t, 2) : s->is_misnamed)) {
        settle(t, c, s);
    } else if (s->win_id == 0 && c->is_reviewed && one_in(t, 2)) {
        send_joint_win(t, c, s);
    } else if (s->win_id == 0) {
        send_win(t, c, s, true);
    } else if (s->settle_id != 0 && !s->is_misnamed && !s->is_split && !s->is_joint) {
        reverse_win(t, c, s);
    }
}

void missing_wins(struct trial *t)
{
    struct casino c = {.is_reviewed = one_in(t, 3)};

    upgrade(t);
    submit(t, "policy provider game review_settles %s", c.is_reviewed ? "yes" : "no");
    submit(t, "policy provider game shortfall debt");
    submit(t, "policy provider game settlement unchecked");
    c.before = books_now(t);
    for (unsigned i = 0; i < STEPS; i++) {
        t->n_events++;
        step(t, &c);
        expect(t, paid_minor(t, &c) - rise(t, &c.before, HELD_WINS) <= won_minor(t, &c),
               "no win is available twice");
        expect(t, paid_minor(t, &c) >= won_minor(t, &c), "no other win uses up a settle");
    }
    for (struct stake *s = c.stakes; s < c.stakes + c.n_stakes; s++) {
        t->n_events++;
        if (s->settle_id != 0 && (s->win_id != 0 || send_win(t, &c, s, false))) {
            expect(t, deliver(t, staff_void(t, expand(t, "m%u:settle", s->settle_id).chars)),
                   "a settle can be voided");
        }
    }
    for (unsigned i = 0; i < c.n_reversed; i++) {
        t->n_events++;
        sometimes(t, book(t, staff_void(t, expand(t, "w%u:held:settle", c.reversed_ids[i]).chars)),
                  "a rollback leaves a held settle");
    }
    expect(t, paid_minor(t, &c) == won_minor(t, &c), "the provider pays each win once");
}
