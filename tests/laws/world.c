#include "tests/laws/world.h"

/* From UTC+14 to UTC-11. Zones with daylight saving time take too long to compile. */
#define MOVE "update ann zone {Pacific/{Kiritimati|Pago_Pago}|Asia/{Seoul|Kolkata}|America/Phoenix}"

static const char *const events[] = {
    "deposit h& ann @ $ via bank",
    "payment psp received h& @ $ {player ann|}",
    "do office correction id=h& player=ann currency=@ amount={-|}$ reason=x",
    "bet h& other ann @ $",
    "win h& other ann @ $",
    "play game ann @ round h& : bet h& $ ; win h&w $ bet h&",
    "together game ann @ : adjust h& {-|}$",
    "win h& other ann @ 500\n{do office win_release provider=other original=h&|}",
    "withdraw h& ann @ $ via bank {for 1800|}\n{wait 1 hour|confirm h& bank player ann||}",
    "wait {1|5|11|24|170|750} hour",
    "wait {1|5|11|24} hour",
    MOVE,
    "policy provider game shortfall {clamp|reject|debt}",
    "policy provider game max_win @:{25|55|1000}",
    "session h& ann game ttl {1800|2000000}",
};

static const char *const restrictions[] = {
    "limit ann {deposit|stake|loss} {day|week|month} @ $",
    "limit ann {stake|loss} {day|week|month} @ {100|200|400}",
    "state ann {blocked|self_excluded} for 9000",
    "{state ann closed|update ann frozen yes}",
    "{update ann|policy provider game|policy gateway psp} currencies {EUR|JPY}",
    "policy provider game require_session yes",
};

void restrict_player(struct trial *t)
{
    if (t->run.level >= FEATURE_LEVEL_6 && one_in(t, 8)) {
        optional(t, "linked-player twin ann\nbreak {ann|twin} for 9000");
        return;
    }
    optional(t, "%s", restrictions[chance_below(&t->chance, COUNT_OF(restrictions))]);
}

int64_t minor_per_unit(const struct trial *t)
{
    return strcmp(t->currency, "EUR") == 0 ? 100 : 1;
}

void spend(struct trial *t)
{
    int64_t units = books_now(t).of[AVAILABLE] / minor_per_unit(t);

    t->n_events++;
    units -= one_in(t, 2) ? any_amount(t) : 0;
    optional(t, "bet h& other ann @ %lld", (long long)(units > 0 ? units : 1));
}

/* A withdrawal that expires leaves money beside the debt. */
void run_into_debt(struct trial *t)
{
    unsigned id = t->n_events;

    optional(t, "deposit h& ann @ $ via bank\n{withdraw h&w ann @ $ via bank for 1800||}");
    spend(t);
    optional(t, "do bank chargeback id=h&c player=ann currency=@ gateway=bank original=h%u", id);
    optional(t, "{wait 1 hour||}");
}

void swap_currencies(struct trial *t)
{
    const char *currency = t->currency;

    t->currency = t->other_currency;
    t->other_currency = currency;
}

#define WEIGHTS "weights w 50 game:100 game/dice:10 game/cards:0"

unsigned weight_of(struct slice provider, struct slice game)
{
    if (!slice_is(provider, "game")) {
        return 50;
    }
    return slice_is(game, "dice") ? 10 : slice_is(game, "cards") ? 0 : 100;
}

struct text any_grant(struct trial *t, const char *id)
{
    t->has_bonuses = true;
    if (!t->has_weights && t->run.level >= FEATURE_LEVEL_3) {
        t->has_weights = submit(t, WEIGHTS);
    }
    return expand(
        t,
        "bonus %s office ann @ {$ wagering {0|1|1|1|2|10} {cap $|}|$ wagering 3|"
        "{0|$} wagering {1|5} cap $ spins game {game slots||} %s} for {7200|31000000|31000000} "
        "{spend bonus_first|} {counts all||} {on_withdrawal keep|} {max_bet $||} "
        "{weights w||}",
        id,
        t->run.level >= FEATURE_LEVEL_5   ? "{reference s{1|2}|} {late_spins review|}"
        : t->run.level >= FEATURE_LEVEL_4 ? "{reference s{1|2}|}"
                                          : "");
}

const char *any_spins(const struct trial *t)
{
    return t->run.level >= FEATURE_LEVEL_4 ? "{spins s{1|2}|}" : "";
}

static void bonus_event(struct trial *t)
{
    unsigned earlier = chance_below(&t->chance, t->n_events);

    optional(t,
             "{%s|forfeit h%u office ann|win h& game ann @ $ kind freespin {game slots|} %s|"
             "bet h& other ann @ $ round h&\n{win h&w other ann @ $ round h&|}}",
             any_grant(t, "h&").chars, earlier, any_spins(t));
}

static void any_event(struct trial *t)
{
    t->n_events++;
    if (t->has_bonuses && t->run.level >= FEATURE_LEVEL_3 && one_in(t, 4)) {
        bonus_event(t);
    } else if (one_in(t, 10)) {
        run_into_debt(t);
    } else if (one_in(t, 12)) {
        spend(t);
    } else if (one_in(t, 16)) {
        restrict_player(t);
    } else {
        optional(t, "%s", events[chance_below(&t->chance, COUNT_OF(events))]);
    }
}

void history(struct trial *t, unsigned most)
{
    for (unsigned n = chance_below(&t->chance, most + 1); n > 0; n--) {
        if (one_in(t, 16)) {
            upgrade_partly(t);
        }
        if (one_in(t, 8)) {
            swap_currencies(t);
            any_event(t);
            swap_currencies(t);
        } else {
            any_event(t);
        }
    }
}

void world_create(struct trial *t)
{
    static const char *const cast[] = {
        "currency EUR 2",        "currency JPY 0", "provider game ids {provider|player}",
        "provider other",        "gateway psp",    "gateway bank ids {provider|player}",
        "key k platform office", "player ann",
    };

    t->currency = "EUR";
    t->other_currency = "JPY";
    if (one_in(t, 2)) {
        swap_currencies(t);
    }
    t->has_bonuses = one_in(t, 3) && t->plan->level >= FEATURE_LEVEL_3;
    if (one_in(t, 4) || (t->has_bonuses && one_in(t, 2))) {
        upgrade_partly(t);
    }
    for (unsigned i = 0; i < COUNT_OF(cast); i++) {
        submit(t, "%s", cast[i]);
    }
    /* Some hour of 2031, often near the end of June, when a week ends too. */
    submit(t, "wait %u hour", 539000 + chance_below(&t->chance, one_in(t, 2) ? 80 : 4000));
    optional(t, "policy provider game shortfall {clamp|reject|debt}\n"
                "policy provider game settlement {unchecked|checked|once}\n"
                "{policy provider game max_win @:55||}\n"
                "policy provider other max_win @:400\n"
                "{policy gateway psp shared_ids yes|}\n"
                "{session s ann game ttl 2000000\n{policy provider game require_session yes|}|}");
    optional(t, "{" MOVE "||}\n"
                "deposit h-eur ann EUR {50|200|400} via bank\n"
                "{deposit h-jpy ann JPY {200|400} via bank|win h-jpy other ann JPY 200|}");
    history(t, 10);
    if (t->has_bonuses && !one_in(t, 4)) {
        upgrade_partly(t);
        optional(t, "%s", any_grant(t, "h0").chars);
    }
}

/* ---- Commands ---- */

enum route any_route(struct trial *t)
{
    return chance_below(&t->chance, ROUTES);
}

static struct text step(struct trial *t, enum route route, const char *type, const char *id,
                        const char *round, struct text rest)
{
    if (route == NATIVE) {
        return expand(t, "%s %s game ann @ %s %s", type, id, rest.chars, round);
    }
    return expand(t, "%s %s : %s %s %s",
                  route == ATOMIC ? "together game ann @"
                                  : "play game ann @{| first_balance| closes_empty_round}",
                  round, type, id, rest.chars);
}

struct text bet(struct trial *t, enum route route, const char *id, unsigned amount,
                const char *round)
{
    return step(t, route, "bet", id, round, expand(t, "%u", amount));
}

struct text win(struct trial *t, enum route route, const char *id, unsigned amount,
                const char *round, const char *options)
{
    return step(t, route, "win", id, round,
                expand(t, "%u %s{|| kind {jackpot|promo|freespin}}", amount, options));
}

struct text rollback(struct trial *t, enum route route, const char *id, const char *original)
{
    return step(t, route, "rollback", id, "", expand(t, "of %s", original));
}

struct text undo_rollback(struct trial *t, const char *id, const char *original)
{
    return expand(t, "play game ann @ reverses_rollbacks : rollback %s of %s", id, original);
}

struct text rollback_list(struct trial *t, enum route route, const struct text *originals,
                          unsigned n)
{
    struct text line =
        expand(t, route == ATOMIC ? "together game ann @" : "play game ann @ reverses_rollbacks");

    for (unsigned i = 0; i < n; i++) {
        line = expand(t, "%s %c rollback un-%s of %s", line.chars, i == 0 ? ':' : ';',
                      originals[i].chars, originals[i].chars);
    }
    return line;
}

struct text staff_void(struct trial *t, const char *original)
{
    return expand(t, "do office void provider=game player=ann original=%s reason=x", original);
}

const char *as_another_win(const struct trial *t)
{
    return t->run.level >= FEATURE_LEVEL_10 ? "another_win=yes" : "";
}

struct text release(struct trial *t, const char *original)
{
    return expand(t, "do office win_release provider=game player=ann original=%s %s", original,
                  as_another_win(t));
}

struct text round_void(struct trial *t)
{
    return expand(t, "do office round_void id=v provider=game player=ann round=r reason=x");
}
