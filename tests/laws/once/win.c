/* A player can never spend both a settle and the win that it stood for, if that win comes in the
 * same round and names no other known bet.
 *
 * The test is the provider, and knows what each bet has won. It loses wins, sends them late, and
 * rolls them back and sends them again in either order. Staff learn the truth from its game log,
 * and do what the console offers. */
#include "statemachine/machine_private.h"
#include "tests/laws/laws.h"

enum { STEPS = 40, ROUNDS = 2, PLAYS_MAX = 8, CREDITS_MAX = STEPS + PLAYS_MAX };

/* How the provider says what a credit is for. */
enum naming {
    BY_BET,         /* the native API, Hub88, QTech */
    BY_ROUND,       /* Slotegrator, Beexar */
    GAME_WISE,      /* Evolution: one credit for all bets of the round, which names any of them */
    BY_UNKNOWN_BET, /* an id that Florin has not seen */
    AS_PRIZE,
    AS_ADJUSTMENT,
    NAMINGS,
};

/* Bet N is bN, and credit N is wN. Amounts are in whole units. */
struct provider {
    enum naming naming; /* of most credits */
    struct play {
        unsigned round, won;
        unsigned n_standing; /* credits for it that are not rolled back */
    } plays[PLAYS_MAX];
    struct credit {
        unsigned play;
        bool stands;
        bool is_adjustment; /* which cannot be rolled back */
    } credits[CREDITS_MAX];
    unsigned n_plays, n_credits;
    unsigned last_play[ROUNDS];
    bool is_played[ROUNDS];
    int64_t staked, adjusted;
    struct books before;
};

static const struct state *state_of(const struct trial *t)
{
    return &t->run.memory.machine->state;
}

/* What the player can spend, or has spent, of the provider's wins and the settles. */
static int64_t received_minor(struct trial *t, const struct provider *p)
{
    return (p->staked + p->adjusted) * minor_per_unit(t) - rise(t, &p->before, PROVIDER) -
           rise(t, &p->before, HELD_WINS);
}

/* A win that the provider itself has sent twice counts twice, until it rolls one back. */
static int64_t owed_minor(const struct trial *t, const struct provider *p)
{
    int64_t units = 0;

    for (const struct play *play = p->plays; play < p->plays + p->n_plays; play++) {
        units += (int64_t)play->won * (play->n_standing > 1 ? play->n_standing : 1);
    }
    return units * minor_per_unit(t);
}

/* The play that the round's standing settle is for, or PLAYS_MAX. Its id is mPLAY-EVENT. */
static unsigned settled_play(struct trial *t, unsigned round)
{
    const struct text name = expand(t, "r%u", round);
    struct record settle;
    struct fault fault;
    struct round row;

    if (state_round(state_of(t), slice_of("game"), slice_of("ann"), slice_of(name.chars), &row,
                    &fault) != 1 ||
        row.provisional.amount_minor == 0 ||
        state_record(state_of(t), row.provisional.seq, &settle, &fault) != 0) {
        return PLAYS_MAX;
    }
    return (unsigned)(settle.id.base[1] - '0');
}

/* ---- The provider ---- */

static void place_bet(struct trial *t, struct provider *p)
{
    const unsigned round = chance_below(&t->chance, ROUNDS), stake = chance_below(&t->chance, 2);
    const bool can_win = p->naming != GAME_WISE || !p->is_played[round];

    if (p->n_plays < PLAYS_MAX &&
        submit(t, "play game ann @ round r%u : bet b%u %u", round, p->n_plays, stake)) {
        p->plays[p->n_plays] =
            (struct play){round, .won = can_win && !one_in(t, 4) ? any_amount(t) : 0};
        p->last_play[round] = p->n_plays++;
        p->is_played[round] = true;
        p->staked += stake;
    }
}

/* Any provider may send money by hand, as a prize or an adjustment. */
static enum naming any_naming(struct trial *t, const struct provider *p)
{
    return !one_in(t, 3) ? p->naming : one_in(t, 2) ? AS_PRIZE : AS_ADJUSTMENT;
}

static struct text credit_line(struct trial *t, const struct provider *p, unsigned number,
                               enum naming naming)
{
    const struct play *play = &p->plays[number];
    const struct text id = expand(t, "w%u", p->n_credits),
                      round = expand(t, "round r%u", play->round);
    const struct text options = naming == BY_BET           ? expand(t, "bet b%u", number)
                                : naming == BY_UNKNOWN_BET ? expand(t, "bet lost%u", number)
                                : naming == AS_PRIZE       ? expand(t, "kind promo")
                                                           : expand(t, "{kind jackpot||}");

    if (naming == GAME_WISE) {
        return expand(t, "play game ann @ %s settles_round : win %s %u bet b%u", round.chars,
                      id.chars, play->won, one_in(t, 2) ? number : p->last_play[play->round]);
    }
    if (naming == AS_ADJUSTMENT) {
        return expand(t, "together game ann @ %s : adjust %s %u", round.chars, id.chars, play->won);
    }
    return one_in(t, 2) ? expand(t, "win %s game ann @ %u %s %s", id.chars, play->won,
                                 options.chars, round.chars)
                        : expand(t, "{together|play} game ann @ %s : win %s %u %s", round.chars,
                                 id.chars, play->won, options.chars);
}

static void send_credit(struct trial *t, struct provider *p, unsigned number)
{
    struct play *play = &p->plays[number];
    const enum naming naming = any_naming(t, p);
    const struct text line = credit_line(t, p, number, naming);
    const int64_t held_minor = rise(t, &p->before, HELD_WINS);
    const bool is_settled = settled_play(t, play->round) == number;

    if (play->won == 0 || !deliver(t, line)) {
        return;
    }
    if (one_in(t, 4)) {
        deliver(t, line); /* a retry */
    }
    sometimes(t, is_settled && rise(t, &p->before, HELD_WINS) > held_minor,
              "a settled win is held");
    sometimes(t, is_settled && play->n_standing > 0, "a resent win overtakes its rollback");
    sometimes(t, is_settled && play->n_standing > 0 && naming != p->naming,
              "a win is resent as a prize or an adjustment");
    p->credits[p->n_credits++] = (struct credit){number, true, naming == AS_ADJUSTMENT};
    p->adjusted += naming == AS_ADJUSTMENT ? play->won : 0;
    play->n_standing++;
}

/* The win is still owed afterwards. */
static void roll_back(struct trial *t, struct provider *p, unsigned number)
{
    struct credit *credit = &p->credits[number];

    if (!credit->stands || credit->is_adjustment) {
        return;
    }
    if (one_in(t, 2)) {
        send_credit(t, p, credit->play);
    }
    if (submit(t, "rollback u& game ann @ of w%u", number)) {
        credit->stands = false;
        p->plays[credit->play].n_standing--;
    }
}

/* ---- Staff ---- */

/* The clerk needs an approval for everything. */
static const char *any_person(struct trial *t, const char *operation, struct text *line)
{
    *line = one_in(t, 3) ? expand(t, "do clerk %s key=c", operation)
                         : expand(t, "do office %s", operation);
    return line->chars;
}

static void settle(struct trial *t, const struct provider *p, unsigned number)
{
    const struct play *play = &p->plays[number];
    struct text who;

    /* A win of zero shows staff the round's newest seq. */
    if (play->won == 0 || play->n_standing > 0 ||
        !submit(t, "win z& game ann @ 0 round r%u kind promo", play->round)) {
        return;
    }
    submit(t,
           "%s id=m%u-& provider=game player=ann currency=@ amount=%u round=r%u reason=x "
           "if_seq=%llu {bet=b%u|}",
           any_person(t, "settle", &who), number, play->won, play->round,
           (unsigned long long)machine_sequence(t->run.memory.machine), number);
    optional(t, "do office win_release provider=game player=ann original=m%u-&:settle", number);
    if (one_in(t, 3)) {
        submit(t, "do office settle_final provider=game player=ann round=r%u reason=x",
               play->round);
    }
}

/* Below level 6 no step says that a held win is the missing one, so it stays held. */
static void resolve(struct trial *t, const struct provider *p, unsigned number, bool alone)
{
    const unsigned play = p->credits[number].play, settled = settled_play(t, p->plays[play].round);
    const struct books before = books_now(t);
    const struct record *release = &t->run.memory.outcome.record;
    struct text who = {"do office win_release"};

    if (settled == play && t->run.level < FEATURE_LEVEL_6) {
        return;
    }
    if (!submit(t, "%s provider=game player=ann original=w%u reason=r& %s",
                alone ? who.chars : any_person(t, "win_release", &who), number,
                settled == play ? "missing_win=yes" : as_another_win(t)) ||
        t->run.memory.outcome.replayed) {
        return;
    }
    expect(t, rise(t, &before, SHORTFALL) == 0, "the house pays nothing for a release");
    sometimes(t, record_is(release, CATEGORY_MISSING_WIN), "a held win is the missing one");
    sometimes(t, record_is(release, CATEGORY_ANOTHER_WIN), "a held win is another one");
    sometimes(t, settled == play && before.of[AVAILABLE] == 0, "a spent settle meets its win");
}

static void step(struct trial *t, struct provider *p)
{
    const unsigned kind = chance_below(&t->chance, 16);
    const unsigned play = p->n_plays > 0 ? chance_below(&t->chance, p->n_plays) : 0;
    const unsigned credit = p->n_credits > 0 ? chance_below(&t->chance, p->n_credits) : 0;

    if (p->n_plays == 0 || kind < 2) {
        place_bet(t, p);
    } else if (kind < 6) {
        settle(t, p, play);
    } else if (t->run.level < t->plan->level) {
        upgrade(t); /* with the settles of level 5 */
    } else if (kind < 9 && p->plays[play].n_standing == 0) {
        send_credit(t, p, play);
    } else if (kind == 9) {
        spend(t);
    } else if (kind == 10 || p->n_credits == 0) {
        optional(t, "{as k approve last|as k approve last|update ann withdrawals_locked {yes|no}}");
    } else if (kind < 13) {
        roll_back(t, p, credit);
    } else {
        resolve(t, p, credit, false);
    }
}

/* Every win arrives, and staff work through the held ones. */
static void finish(struct trial *t, struct provider *p)
{
    bool is_complete = true;

    upgrade(t);
    submit(t, "as k reject last");
    for (unsigned i = 0; i < p->n_plays; i++) {
        if (p->plays[i].n_standing == 0) {
            send_credit(t, p, i);
        }
        is_complete &= p->plays[i].won == 0 || p->plays[i].n_standing > 0;
    }
    for (unsigned i = 0; i < p->n_credits; i++) {
        t->n_events++;
        resolve(t, p, i, true);
    }
    expect(t, received_minor(t, p) <= owed_minor(t, p), "a settled win is paid once");
    expect(t,
           !is_complete || t->run.level < FEATURE_LEVEL_6 ||
               received_minor(t, p) == owed_minor(t, p),
           "in the end the player has every win");
}

static void settled_win_pays_once(struct trial *t)
{
    struct provider p = {.naming = chance_below(&t->chance, NAMINGS)};

    upgrade_up_to(t, FEATURE_LEVEL_5);
    submit(t, "key c platform clerk");
    submit(t, "allow c");
    submit(t, "policy provider game settlement unchecked");
    optional(t, "{policy provider game review_settles yes|||}");
    p.before = books_now(t);
    for (unsigned i = 0; i < STEPS; i++) {
        t->n_events++;
        step(t, &p);
        expect(t, received_minor(t, &p) <= owed_minor(t, &p), "a settled win is paid once");
    }
    finish(t, &p);
}

const struct law law_win_once = {
    "a missing win is paid once",
    {MUTANT_PASS_SETTLE},
    {PROPERTY_AT(FEATURE_LEVEL_6, settled_win_pays_once)},
};
