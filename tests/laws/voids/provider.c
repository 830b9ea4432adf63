/* Sends an honest provider's requests, and keeps its books; provider.h has the contract. */
#include "tests/laws/voids/provider.h"

#include <assert.h>

static const struct dialect dialects[] = {
    {"unchecked", "", NATIVE, .names_bets = true, .reverses_wins = true},
    {"unchecked", "", NATIVE, .reverses_wins = true},
    {"unchecked", "", ATOMIC, .names_bets = true, .reverses_wins = true},
    {"unchecked", "", ATOMIC, .reverses_wins = true},
    /* /v1/plays, Beexar, Slotegrator, Hub88, QTech, and Evolution with both of its settlements. */
    {"unchecked", "", PLAY, .names_bets = true, .reverses_wins = true},
    {"unchecked", "first_balance", PLAY, .reverses_wins = true},
    {"unchecked", "closes_empty_round reverses_rollbacks", PLAY, .reverses_wins = true,
     .reverses_rollbacks = true},
    {"checked", "", PLAY, .names_bets = true, .reverses_wins = true},
    {"checked", "first_balance reverses_bets_only", PLAY, .names_bets = true},
    {"once", "closes_empty_round reverses_bets_only", PLAY, .names_bets = true,
     .has_references = true},
    {"once", "closes_empty_round reverses_bets_only settles_round", PLAY, .names_bets = true,
     .has_references = true, .has_one_win = true},
};

/* ---- Requests ---- */

struct request {
    struct provider *provider;
    unsigned play, first_booking, n_items;
    unsigned bet; /* of its last item */
    struct text items;
    int64_t units; /* what its bookings give the player */
    bool has_bet, has_adjustment, has_rollback, closes;
};

static struct request request_for(struct provider *p, unsigned play)
{
    p->n_requests++;
    return (struct request){p, play, .first_booking = p->n_bookings, .bet = BOOKINGS_MAX};
}

static void add_item(struct request *r, struct text item)
{
    r->items = expand(r->provider->trial, "%s%s%s", r->items.chars, r->n_items++ > 0 ? " ; " : "",
                      item.chars);
}

static unsigned book(struct request *r, enum command_type type, int64_t units, unsigned bet)
{
    struct provider *p = r->provider;

    assert(p->n_bookings < BOOKINGS_MAX);
    r->units += units;
    r->bet = bet;
    p->bookings[p->n_bookings] =
        (struct booking){type, units, r->play, p->n_requests, bet, .stands = true};
    return p->n_bookings++;
}

static unsigned add_bet(struct request *r)
{
    struct trial *t = r->provider->trial;
    const unsigned units = 1 + any_amount(t) / 4;
    const unsigned n = book(r, COMMAND_BET, -(int64_t)units, r->provider->n_bookings);

    r->has_bet = true;
    add_item(r, r->provider->dialect.has_references ? expand(t, "bet t%u %u ref f%u", n, units, n)
                                                    : expand(t, "bet t%u %u", n, units));
    return n;
}

static void add_win(struct request *r, unsigned bet, unsigned units, const char *kind)
{
    const struct dialect *d = &r->provider->dialect;
    struct trial *t = r->provider->trial;
    const unsigned n = book(r, COMMAND_WIN, units, bet);
    const struct text name = expand(t, d->has_references ? "ref f%u" : "bet t%u", bet);

    add_item(r, expand(t, "win t%u %u %s %s", n, units, d->names_bets ? name.chars : "", kind));
}

static void add_adjustment(struct request *r, int64_t units)
{
    r->has_adjustment = true;
    add_item(r, expand(r->provider->trial, "adjust t%u %lld",
                       book(r, COMMAND_ADJUST, units, r->bet), (long long)units));
}

/* The provider returns the adjustments of the request that it corrects. */
static void add_rollback(struct request *r, unsigned n)
{
    struct provider *p = r->provider;
    struct booking *original = &p->bookings[n];

    r->has_rollback = true;
    r->bet = original->bet;
    original->stands = false;
    original->undone_by = p->n_requests;
    add_item(r, expand(p->trial, "rollback u%u-%u of t%u", p->n_requests, n, n));
    for (struct booking *b = p->bookings; b < p->bookings + r->first_booking; b++) {
        if (b->type == COMMAND_ADJUST && b->request == original->request && b->undone_by == 0) {
            b->undone_by = p->n_requests;
            add_adjustment(r, -b->units);
            p->bookings[p->n_bookings - 1].undone_by = p->n_requests;
        }
    }
}

/* A win that names its bet may name no round, or a round of its own. */
static struct text round_of(const struct request *r)
{
    const struct provider *p = r->provider;
    const bool names_bet = p->dialect.names_bets && !r->has_bet && !r->closes &&
                           r->first_booking < p->n_bookings &&
                           p->bookings[r->first_booking].type == COMMAND_WIN;

    if (!p->has_rounds || (names_bet && p->dialect.route != PLAY && one_in(p->trial, 3))) {
        return expand(p->trial, "%s", "");
    }
    return names_bet && p->renames_rounds
               ? expand(p->trial, "round q%u", p->n_requests)
               : expand(p->trial, "round %s", p->plays[r->play].round.chars);
}

static struct text line_of(const struct request *r)
{
    const struct provider *p = r->provider;
    const struct text round = round_of(r);
    char type[16], id[16], rest[TEXT_BYTES];

    if (p->dialect.route == NATIVE && r->n_items == 1 && !r->has_adjustment && !r->closes &&
        sscanf(r->items.chars, "%15s %15s %511[^\n]", type, id, rest) == 3) {
        return expand(p->trial, "%s %s plain ann @ %s %s", type, id, rest,
                      r->has_rollback ? "" : round.chars);
    }
    return expand(p->trial, "%s plain ann @ %s %s %s : %s",
                  p->dialect.route == PLAY ? "play" : "together", round.chars,
                  r->closes ? "close round" : "", p->dialect.flags, r->items.chars);
}

/* A request that takes a stake, or charges more than it pays, has not taken place if the wallet
 * rejects it, and nor has a rollback that must return a fee. Any other has, whatever the wallet
 * answers: a win with a fee too, except at level 10, which refuses some of those. */
static bool send(struct request *r)
{
    struct provider *p = r->provider;
    const bool takes =
        r->has_bet || r->units < 0 || (r->has_adjustment && p->trial->run.level < FEATURE_LEVEL_11);
    const bool has_taken_place = deliver(p->trial, line_of(r)) ||
                                 (!takes && last_verdict(p->trial) != VERDICT_NOT_REVERSIBLE);

    for (struct booking *b = p->bookings; b < p->bookings + p->n_bookings; b++) {
        b->line = b->request == p->n_requests ? p->trial->n_lines : b->line;
        if (!has_taken_place && (b->request == p->n_requests || b->undone_by == p->n_requests)) {
            b->stands = b->request != p->n_requests;
            b->undone_by = b->stands ? 0 : p->n_requests;
        }
    }
    return has_taken_place;
}

/* ---- Plays ---- */

static bool is_standing(const struct booking *b, unsigned play, enum command_type type)
{
    return b->play == play && b->type == type && b->stands;
}

/* The number of any such booking, or -1. */
static int any_standing(struct provider *p, unsigned play, enum command_type type)
{
    int chosen = -1;

    for (unsigned i = 0, n = 0; i < p->n_bookings; i++) {
        if (is_standing(&p->bookings[i], play, type) && one_in(p->trial, ++n)) {
            chosen = (int)i;
        }
    }
    return chosen;
}

/* A tax on a win, or a promotion beside it. */
static void add_any_adjustment(struct request *r, unsigned won)
{
    struct trial *t = r->provider->trial;

    if (r->provider->adjusts && won > 1 && one_in(t, 2)) {
        add_adjustment(r, one_in(t, 4) ? 3 : -(int64_t)(1 + chance_below(&t->chance, won - 1)));
    }
}

static void pay(struct provider *p, unsigned play, unsigned bet, bool is_last)
{
    struct trial *t = p->trial;
    const unsigned won = one_in(t, 3) ? 0 : any_amount(t);

    if (won > 0 || p->reports_losses) {
        struct request r = request_for(p, play);

        add_win(&r, bet, won, "");
        add_any_adjustment(&r, won);
        r.closes = is_last && p->has_rounds && one_in(t, 3) &&
                   (p->dialect.route == PLAY || !p->reuses_rounds);
        send(&r);
    }
}

static void end_play(struct provider *p, unsigned play)
{
    struct real_play *real = &p->plays[play];
    const unsigned n = p->n_bookings;
    const int any_bet = any_standing(p, play, COMMAND_BET);

    real->is_over = true;
    if (any_bet < 0) {
        return;
    }
    for (unsigned i = 0; i < n && p->dialect.names_bets && !p->dialect.has_one_win; i++) {
        if (i != (unsigned)any_bet && is_standing(&p->bookings[i], play, COMMAND_BET)) {
            pay(p, play, i, false);
        }
    }
    pay(p, play, (unsigned)any_bet, true);
    if (p->has_rounds && !p->reuses_rounds && p->dialect.route != PLAY && one_in(p->trial, 2) &&
        submit(p->trial, "close c%u plain ann %s", play, real->round.chars) && p->n_bookings == n) {
        real->closed_line = p->trial->n_lines;
    }
}

static void stake(struct provider *p, unsigned play, bool is_first)
{
    struct trial *t = p->trial;
    struct request r = request_for(p, play);
    const unsigned bet = add_bet(&r);

    if (is_first && !p->dialect.has_references && one_in(t, 5)) {
        const unsigned won = any_amount(t);

        add_win(&r, bet, won, "");
        add_any_adjustment(&r, won);
        p->plays[play].is_over = true;
    } else if (p->adjusts && one_in(t, 6)) {
        add_adjustment(&r, -2);
    }
    send(&r);
}

static void begin_play(struct provider *p)
{
    const unsigned play = p->n_plays++;

    if (play > 0 && p->reuses_rounds && !p->plays[play - 1].is_over) {
        end_play(p, play - 1);
    }
    p->plays[play].round = expand(p->trial, "r%u", p->reuses_rounds ? 0 : play);
    stake(p, play, true);
}

static void cancel_bet(struct provider *p, unsigned play)
{
    const int bet = any_standing(p, play, COMMAND_BET);

    if (bet < 0) {
        return;
    }
    struct request r = request_for(p, play);

    add_rollback(&r, (unsigned)bet);
    if (send(&r) && p->dialect.reverses_rollbacks && one_in(p->trial, 3) &&
        submit(p->trial, "play plain ann @ %s : rollback x%u of u%u-%d", p->dialect.flags,
               p->n_requests, p->n_requests, bet)) {
        p->bookings[bet].stands = true;
        p->bookings[bet].undone_by = 0;
    }
}

/* A win is rolled back and booked anew, in one request or in two. */
static void rebook(struct provider *p, unsigned play)
{
    const int old = any_standing(p, play, COMMAND_WIN);

    if (old < 0) {
        return;
    }
    const struct booking was = p->bookings[old];
    const unsigned won = one_in(p->trial, 2) ? (unsigned)was.units : any_amount(p->trial);
    struct request r = request_for(p, play);

    add_rollback(&r, (unsigned)old);
    if (one_in(p->trial, 2)) {
        if (!send(&r)) {
            return;
        }
        r = request_for(p, play);
    }
    add_win(&r, was.bet, won, "");
    if (!r.has_rollback) {
        add_any_adjustment(&r, won);
    }
    send(&r);
}

/* Wins go first, because some policies keep a bet that has a win. */
static void cancel_play(struct provider *p, unsigned play)
{
    const bool is_together = one_in(p->trial, 2);
    struct request r = request_for(p, play);

    for (unsigned turn = 0; turn < 2; turn++) {
        for (int n; (n = any_standing(p, play, turn == 0 ? COMMAND_WIN : COMMAND_BET)) >= 0;) {
            add_rollback(&r, (unsigned)n);
            if (!is_together && !send(&r)) {
                return;
            }
            r = is_together ? r : request_for(p, play);
        }
    }
    if (r.n_items > 0) {
        send(&r);
    }
}

/* Only a shared identifier can say which play a further payment is for. */
static void pay_more(struct provider *p, unsigned play)
{
    const int bet = any_standing(p, play, COMMAND_BET);
    const bool round_tells = p->has_rounds && (!p->reuses_rounds || play == p->n_plays - 1);
    struct request r = request_for(p, play);

    if (bet >= 0 && p->adjusts && round_tells && one_in(p->trial, 2)) {
        add_adjustment(&r, one_in(p->trial, 2) ? 4 : -4);
    } else if (bet >= 0 && !p->dialect.has_references && (p->dialect.names_bets || round_tells)) {
        add_win(&r, (unsigned)bet, any_amount(p->trial), "{kind jackpot|}");
    }
    if (r.n_items > 0) {
        send(&r);
    }
}

void provider_begin(struct provider *p, struct trial *t)
{
    const struct dialect d = dialects[chance_below(&t->chance, COUNT_OF(dialects))];

    *p = (struct provider){t, d, .has_rounds = d.route == PLAY || !d.names_bets || !one_in(t, 4)};
    p->reuses_rounds = p->has_rounds && !d.has_one_win && one_in(t, 3);
    p->adjusts = d.route != PLAY && !one_in(t, 3);
    p->reports_losses = !one_in(t, 3);
    p->renames_rounds = !d.has_one_win && one_in(t, 5);
    submit(t, "provider plain ids {provider|player}");
    submit(t, "policy provider plain settlement %s {max_win @:55|||}", d.settlement);
}

void provider_step(struct provider *p)
{
    struct trial *t = p->trial;

    if (p->n_plays == 0 || (p->n_plays < PLAYS_MAX && one_in(t, 4))) {
        begin_play(p);
        return;
    }
    const unsigned play = one_in(t, 2) ? p->n_plays - 1 : chance_below(&t->chance, p->n_plays);
    const unsigned choice = chance_below(&t->chance, 6);

    if (!p->plays[play].is_over) {
        if (choice < 2 && p->has_rounds) {
            stake(p, play, false);
        } else {
            (choice == 2 ? cancel_bet : end_play)(p, play);
        }
    } else if (choice < 2) {
        pay_more(p, play);
    } else if (p->dialect.reverses_wins) {
        (choice == 2 ? cancel_play : rebook)(p, play);
    }
}

void provider_finish(struct provider *p)
{
    for (unsigned play = 0; play < p->n_plays; play++) {
        if (!p->plays[play].is_over) {
            end_play(p, play);
        }
    }
}
