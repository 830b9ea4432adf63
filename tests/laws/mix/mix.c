#include "tests/laws/mix/mix.h"

#include <assert.h>

#include "statemachine/machine_private.h"
#include "statemachine/rules/hooks_bonus.h"

static bool has(const struct mix *x, enum feature feature)
{
    return (x->drawn & 1U << feature) != 0;
}

static void add_id(struct mix_ids *ids, unsigned number)
{
    assert(ids->n < MIX_IDS_MAX);
    ids->of[ids->n++] = number;
}

static unsigned any_id(struct trial *t, const struct mix_ids *ids)
{
    return ids->n > 0 ? ids->of[chance_below(&t->chance, ids->n)] : 0;
}

/* ---- What is in force ---- */

struct purse mix_purse(const struct mix *x)
{
    struct fixture *f = &x->trial->run.memory;
    struct purse purse;
    int rc = state_purse(&f->machine->state, slice_of("ann"), slice_of(x->trial->currency), &purse,
                         &f->fault);

    assert(rc >= 0);
    return purse;
}

struct entry_ref mix_find(struct trial *t, unsigned number)
{
    struct fixture *f = &t->run.memory;
    const struct text id = expand(t, "t%u", number);
    struct entry_ref entry;
    struct id_space ids;
    bool found = state_id_space(&f->machine->state, slice_of("game"), slice_of("ann"), &ids,
                                &f->fault) == 0 &&
                 state_entry(&f->machine->state, ids, slice_of(id.chars), &entry, &f->fault) == 1;

    assert(found);
    return entry;
}

bool mix_has_active_bonus(const struct mix *x)
{
    const struct purse purse = mix_purse(x);

    return purse_has_live_bonus(&x->trial->run.memory.machine->state, &purse);
}

/* Reads the state where it can, because a drawn feature may have been refused or have ended. */
static unsigned features_in_force(const struct mix *x, enum route route)
{
    struct trial *t = x->trial;
    struct fixture *f = &t->run.memory;
    const struct policy policy = policy_of(t, "game");
    struct player ann;
    int rc = state_player(&f->machine->state, slice_of("ann"), &ann, &f->fault);

    assert(rc == 1);
    const bool is_on[FEATURES] = {
        [FEATURE_CLAMP] = policy.shortfall == SHORTFALL_CLAMP,
        [FEATURE_REJECT] = policy.shortfall == SHORTFALL_REJECT,
        [FEATURE_LEND] = policy.shortfall == SHORTFALL_DEBT,
        [FEATURE_UNCHECKED] = policy.settlement == SETTLEMENT_UNCHECKED,
        [FEATURE_CHECKED] = policy.settlement == SETTLEMENT_CHECKED,
        [FEATURE_ONCE] = policy.settlement == SETTLEMENT_ONCE,
        [FEATURE_NATIVE] = route == NATIVE,
        [FEATURE_PLAY] = route == PLAY,
        [FEATURE_ATOMIC] = route == ATOMIC,
        [FEATURE_MAX_WIN] = has(x, FEATURE_MAX_WIN),
        [FEATURE_REVIEW] = policy.review_settles,
        [FEATURE_SETTLE] = has(x, FEATURE_SETTLE),
        [FEATURE_LIMITS] = ann.has_limits,
        [FEATURE_BONUS] = mix_has_active_bonus(x),
        [FEATURE_DEBT] = books_now(t).of[DEBT] > 0,
        [FEATURE_IMPORT] = has(x, FEATURE_IMPORT),
        [FEATURE_LINKED] = has(x, FEATURE_LINKED),
        [FEATURE_NEW_PERIOD] = x->has_waited,
    };
    unsigned features = 0;

    for (enum feature i = 0; i < FEATURES; i++) {
        features |= (unsigned)is_on[i] << i;
    }
    return features;
}

bool mix_send(struct mix *x, const struct message *message)
{
    const unsigned features = message->route != ROUTES ? features_in_force(x, message->route) : 0;

    if (!deliver(x->trial, message->line)) {
        return false;
    }
    if (last_verdict(x->trial) == VERDICT_APPLIED) {
        stats_features(x->trial->stats, features);
    }
    x->has_waited = message->waits || (x->has_waited && message->route == ROUTES);
    for (unsigned i = 0; i < message->bets.n; i++) {
        add_id(&x->bets, message->bets.of[i]);
    }
    for (unsigned i = 0; i < message->credits.n; i++) {
        add_id(&x->credits, message->credits.of[i]);
    }
    return true;
}

/* ---- Messages ---- */

unsigned mix_any_credit(struct mix *x)
{
    return any_id(x->trial, &x->credits);
}

unsigned mix_any_bet(struct mix *x)
{
    return any_id(x->trial, &x->bets);
}

static struct text any_names(struct mix *x)
{
    const struct text bet =
        x->bets.n > 0 ? expand(x->trial, "{bet t%u|}", mix_any_bet(x)) : (struct text){""};

    return expand(x->trial, "%s{||| kind {jackpot|promo|freespin}}", bet.chars);
}

/* Returns what follows the item's id. */
static struct text any_item(struct mix *x, struct message *m, bool is_next, const char **type)
{
    struct trial *t = x->trial;
    /* Providers mostly send a rollback together with a win. */
    const bool corrects = is_next && m->reverses != (m->credits.n > 0) && !one_in(t, 3);
    const unsigned choice =
        corrects ? (m->reverses ? 5 : 0) : chance_below(&t->chance, m->route == ATOMIC ? 10 : 9);
    const struct mix_ids *originals = m->credits.n > 0 && one_in(t, 6) ? &m->credits
                                      : one_in(t, 4)                   ? &x->bets
                                                                       : &x->credits;

    if (choice < 4 && originals->n > 0) {
        *type = "rollback";
        m->reverses = true;
        return expand(t, "of t%u", any_id(t, originals));
    }
    if (choice == 4) {
        *type = "bet";
        m->stakes = m->stakes_in_round = true;
        add_id(&m->bets, x->n_ids);
        return expand(t, "$");
    }
    *type = choice == 9 ? "adjust" : "win";
    if (choice == 9 && one_in(t, 2)) {
        m->stakes = m->has_fee = true;
        return expand(t, "-{1|10|40}");
    }
    add_id(&m->credits, x->n_ids);
    return expand(t, "$ %s", choice == 9 ? "" : any_names(x).chars);
}

static struct message any_transaction(struct mix *x)
{
    struct trial *t = x->trial;
    struct message m = {.route = any_route(t)};
    const unsigned n =
        m.route == NATIVE || one_in(t, 6) ? 1 : 2 + chance_below(&t->chance, MIX_ITEMS_MAX - 1);

    m.line = expand(t, "%s game ann @ round r", m.route == PLAY ? "play" : "together");
    for (unsigned i = 0; i < n; i++) {
        const unsigned id = ++x->n_ids;
        const char *type;
        const struct text rest = any_item(x, &m, i == 1, &type);

        m.line = m.route == NATIVE ? expand(t, "%s t%u game ann @ %s %s", type, id, rest.chars,
                                            m.reverses ? "" : "round r")
                                   : expand(t, "%s %c %s t%u %s", m.line.chars, i == 0 ? ':' : ';',
                                            type, id, rest.chars);
    }
    return m;
}

struct message mix_wait(struct mix *x)
{
    const bool waits = has(x, FEATURE_NEW_PERIOD);

    return (struct message){expand(x->trial, waits ? "wait {24|24|170|750} hour" : "wait 0 hour"),
                            ROUTES, .waits = waits};
}

/* The player stakes or withdraws all or most of what is available. */
static struct message any_spending(struct mix *x)
{
    struct trial *t = x->trial;
    const int64_t units =
        books_now(t).of[AVAILABLE] / minor_per_unit(t) - (one_in(t, 3) ? any_amount(t) : 0);
    const long long amount = units > 0 ? units : 1;
    const unsigned id = ++x->n_ids;

    return (struct message){
        one_in(t, 2) ? expand(t, "bet t%u other ann @ %lld", id, amount)
                     : expand(t, "withdraw t%u ann @ %lld via bank {for 1800||}", id, amount),
        ROUTES, .stakes = true};
}

struct message mix_any_message(struct mix *x)
{
    struct trial *t = x->trial;
    const struct text credit = expand(t, "t%u", any_id(t, &x->credits));

    switch (chance_below(&t->chance, 16)) {
    case 0:
    case 1:
    case 2:
        return any_spending(x);
    case 3:
    case 4:
    case 8:
        return mix_wait(x);
    case 5:
        return (struct message){release(t, credit.chars), ROUTES, .releases = true};
    case 6:
        return (struct message){one_in(t, 4) ? round_void(t) : staff_void(t, credit.chars), ROUTES,
                                .reverses = true};
    case 7: /* each of these may end a bonus */
        return (struct message){expand(t, "{break bea for 9000|forfeit m office ann}"), ROUTES,
                                .stakes = true};
    default:
        return any_transaction(x);
    }
}

void mix_release_all(struct mix *x)
{
    for (unsigned i = 0; i < x->credits.n && books_now(x->trial).of[HELD_WINS] > 0; i++) {
        deliver(x->trial, release(x->trial, expand(x->trial, "t%u", x->credits.of[i]).chars));
    }
    if (has(x, FEATURE_SETTLE)) {
        deliver(x->trial, release(x->trial, "s:settle"));
    }
}

/* ---- The beginning ---- */

/* A feature that the rules refuse counts as not drawn. */
static void turn_on(struct mix *x, enum feature feature, struct text line)
{
    if (has(x, feature) && !deliver(x->trial, line)) {
        x->drawn &= ~(1U << feature);
    }
}

static void set_policies(struct mix *x)
{
    struct trial *t = x->trial;

    submit(t, "policy provider game shortfall {clamp|reject|debt}");
    submit(t, "policy provider game settlement {unchecked|checked|once}");
    submit(t, "policy provider game max_win @:%s",
           has(x, FEATURE_MAX_WIN) ? "{5|25|55}" : "100000");
    submit(t, "policy provider game review_settles %s", has(x, FEATURE_REVIEW) ? "yes" : "no");
    turn_on(x, FEATURE_LIMITS,
            expand(t, "limit ann {loss|loss|stake} {day|week|month} @ {50|400}"));
    turn_on(x, FEATURE_LINKED, expand(t, "linked-player bea ann"));
}

static void begin_round(struct mix *x)
{
    struct trial *t = x->trial;
    const unsigned stake = any_amount(t);
    struct message m = {.route = any_route(t), .bets = {{1}, 1}};

    x->n_ids = 2;
    x->first_amount = one_in(t, 6) ? 0 : any_amount(t); /* many providers report a loss so */
    turn_on(x, FEATURE_IMPORT, expand(t, "moved bet t1 game ann @ %u round r", stake));
    if (has(x, FEATURE_IMPORT)) {
        add_id(&x->bets, 1);
        x->first_names = any_names(x);
        x->has_first_win = submit(t, "moved win t2 game ann @ %u round r %s {ago 90000|}",
                                  x->first_amount, x->first_names.chars);
        add_id(&x->credits, 2);
    }
    if (has(x, FEATURE_BONUS)) {
        deliver(t, any_grant(t, "m"));
    }
    if (!has(x, FEATURE_IMPORT)) {
        m.line = bet(t, m.route, "t1", stake, "round r");
        mix_send(x, &m);
    }
}

/* Under review_settles the settle is in another round, where only that policy holds r's wins. */
static void add_settle(struct mix *x)
{
    struct trial *t = x->trial;
    const char *round = has(x, FEATURE_REVIEW) || one_in(t, 4) ? "q" : "r";

    if (has(x, FEATURE_SETTLE) && round[0] == 'q') {
        submit(t, "bet q game ann @ 1 round q");
    }
    turn_on(x, FEATURE_SETTLE,
            expand(t,
                   "do office settle id=s provider=game player=ann round=%s currency=@ amount=$ "
                   "reason=x",
                   round));
}

static void book_first_win(struct mix *x)
{
    struct trial *t = x->trial;
    struct message m = {.route = any_route(t), .credits = {{2}, 1}};

    x->first_names = any_names(x);
    m.line =
        m.route == NATIVE
            ? expand(t, "win t2 game ann @ %u round r %s", x->first_amount, x->first_names.chars)
            : expand(t, "%s game ann @ round r : win t2 %u %s",
                     m.route == PLAY ? "play" : "together", x->first_amount, x->first_names.chars);
    x->has_first_win = mix_send(x, &m);
}

void mix_begin(struct mix *x, struct trial *t)
{
    *x = (struct mix){.trial = t};
    for (enum feature feature = FEATURE_MAX_WIN; feature < FEATURES; feature++) {
        /* The laws are about holds, and an imported win is never written off. */
        const unsigned quarters = feature == FEATURE_MAX_WIN  ? 3
                                  : feature == FEATURE_IMPORT ? 1
                                                              : 2;

        x->drawn |= (unsigned)chance_in(&t->chance, quarters, 4) << feature;
    }
    upgrade_up_to(t, one_in(t, 4) ? FEATURE_LEVEL_6 : FEATURE_LEVEL_MAX);
    set_policies(x);
    optional(t, "{deposit m1 ann @ 200 via bank|}");
    begin_round(x);
    add_settle(x);
    if (!has(x, FEATURE_IMPORT)) {
        book_first_win(x);
    }
    if (!one_in(t, 4)) {
        mix_release_all(x);
    }
    if (!one_in(t, 5)) {
        const struct message spending = any_spending(x);

        mix_send(x, &spending);
    }
    if (has(x, FEATURE_DEBT)) {
        t->n_events++;
        run_into_debt(t);
    }
    upgrade(t);
    if (one_in(t, 2)) {
        const struct message wait = mix_wait(x);

        mix_send(x, &wait);
    }
}
