/* An episode's upgrades, and the fields that level 2 adds to the older commands. */
#include "tests/model/generate.h"

#include <stdio.h>
#include <stdlib.h>

#include "statemachine/types/level.h"
#include "statemachine/types/zone_rules.h"

enum {
    EARLY_STEPS = 10, /* level 2 commands start this long before the upgrade */
    SET_UP_STEPS = 8,
};

static struct slice platform(struct generator *g)
{
    return slice_of(g->level_2 && generator_percent(g, 20) ? "cashier" : "shop");
}

struct slice generator_reporter(struct generator *g, struct slice gateway)
{
    return generator_percent(g, 50) ? gateway : platform(g);
}

static struct slice metadata(struct generator *g)
{
    return (struct slice){generator_percent(g, 50) ? "table\0one" : "table\0two",
                          sizeof "table\0one"};
}

void generator_by_staff(struct generator *g, struct command *c)
{
    c->principal = platform(g);
    c->key = slice_of("key");
    c->reason = slice_of("ticket");
}

/* Adds `field` to the update with the given probability; true if it did. */
static bool sets(struct generator *g, struct command *c, enum update_field field, unsigned percent)
{
    c->sets |= generator_percent(g, percent) ? field : 0;
    return (c->sets & field) != 0;
}

static void extend_policy(struct generator *g, struct command *c)
{
    if (c->role == ROLE_GATEWAY) {
        c->shared_ids = sets(g, c, SET_SHARED_IDS, 50) && generator_percent(g, 50);
        return;
    }
    c->require_session =
        sets(g, c, SET_REQUIRE_SESSION, 50) && g->session_commands > 0 && generator_percent(g, 50);
    c->deny_adjust = sets(g, c, SET_DENY_ADJUST, 50) && generator_percent(g, 30);
    c->review_settles =
        g->model.level_3 && sets(g, c, SET_REVIEW_SETTLES, 50) && generator_percent(g, 25);
    c->silent_losses =
        g->model.level_7 && sets(g, c, SET_SILENT_LOSSES, 30) && generator_percent(g, 50);
    if (sets(g, c, SET_SETTLEMENT, 80)) {
        c->settlement = chance_below(&g->chance, 3);
    }
    if (sets(g, c, SET_SHORTFALL, 60) && generator_percent(g, 60)) {
        c->shortfall = SHORTFALL_DEBT;
    }
    if (sets(g, c, SET_MAX_WINS, 50) && generator_percent(g, 70)) {
        c->max_wins[c->n_max_wins++] = (struct limit_change){.currency = generator_currency(g)};
        c->max_wins[0].amount = generator_amount(g);
    }
}

static void set_zone(struct generator *g, struct command *c)
{
    static const char *const zones[] = {"Asia/Seoul", "Europe/Berlin", "America/Santiago",
                                        "Pacific/Kiritimati", "Pacific/Pago_Pago"};
    struct compiled_zone zone;

    c->time_zone = slice_of(zones[chance_below(&g->chance, sizeof zones / sizeof *zones)]);
    if (zone_rules_compile(c->time_zone, &zone) != 0) {
        fprintf(stderr, "model: unknown time zone %s; install tzdata\n", c->time_zone.base);
        exit(1);
    }
    c->zone_rules = generator_bytes(g, zone.rules, zone.rules_len);
}

static void extend_player(struct generator *g, struct command *c)
{
    if ((c->sets & SET_STATUS) == 0 && sets(g, c, SET_STATUS, 15)) {
        c->status = PLAYER_CLOSED;
    }
    if (c->until_ms != 0 && generator_percent(g, 5)) {
        c->until_ms = g->time_ms;
    }
    c->frozen = sets(g, c, SET_FROZEN, 40) && generator_percent(g, 20);
    if (sets(g, c, SET_CURRENCIES, 20) && generator_percent(g, 40)) {
        c->currencies[c->n_currencies++] = generator_currency(g);
    }
    if ((c->sets & SET_METADATA) == 0 && sets(g, c, SET_METADATA, 15) && generator_percent(g, 80)) {
        c->metadata = metadata(g);
    }
    if (sets(g, c, SET_TIME_ZONE, 15)) {
        set_zone(g, c);
    }
}

void generator_pressure(struct generator *g, struct command *c)
{
    struct limit_change limit = {.currency = generator_currency(g)};

    if (c->type == COMMAND_PLAYER_UPDATE) {
        c->player = generator_player(g);
        if (sets(g, c, SET_TIME_ZONE, 60)) {
            set_zone(g, c);
            return;
        }
        limit.kind = generator_percent(g, 70) ? LIMIT_LOSS : LIMIT_STAKE;
        limit.kind = g->level_3 && generator_percent(g, 15) ? LIMIT_NET_DEPOSIT : limit.kind;
        limit.period = chance_below(&g->chance, LIMIT_PERIODS);
        limit.amount.digits = generator_percent(g, 20) && limit.period == PERIOD_DAY
                                  ? 100
                                  : 1000000; /* usage is still compared */
        c->limits[c->n_limits++] = limit;
    } else if (generator_percent(g, 3)) {
        c->role = ROLE_GATEWAY;
        c->name = generator_gateway(g);
        c->shared_ids = sets(g, c, SET_SHARED_IDS, 100);
    } else {
        c->role = ROLE_PROVIDER;
        c->name = generator_provider(g);
        c->sets = SET_SHORTFALL | SET_SETTLEMENT | SET_MAX_WINS | SET_REQUIRE_SESSION;
        c->shortfall = generator_percent(g, 25) ? SHORTFALL_CLAMP : chance_below(&g->chance, 3);
        c->settlement = generator_percent(g, 60) ? chance_below(&g->chance, 3) : 0;
        c->require_session = generator_percent(g, 8);
        limit.amount.digits = 10 + chance_below(&g->chance, 40);
        c->max_wins[c->n_max_wins++] = limit;
        c->review_settles =
            g->model.level_3 && sets(g, c, SET_REVIEW_SETTLES, 50) && generator_percent(g, 15);
    }
}

static void extend_win(struct generator *g, struct command *c)
{
    const struct command *bet = generator_earlier(g, COMMAND_BET);

    for (unsigned i = 0; i < g->n_late; i++) { /* it overtakes a bet that is held back */
        bet = g->late[i]->type == COMMAND_BET && generator_percent(g, 30) ? g->late[i] : bet;
    }
    if (bet != NULL && generator_percent(g, 60)) {
        c->principal = bet->principal;
        c->bet = bet->id;
        c->round = generator_percent(g, 60) ? bet->round : c->round;
        c->player = generator_percent(g, 95) ? bet->player : c->player;
        c->currency = generator_percent(g, 95) ? bet->currency : c->currency;
    }
}

static void extend_items(struct generator *g, struct command *c)
{
    for (unsigned i = 0; i < c->n_items; i++) {
        if (c->items[i].type == COMMAND_WIN && generator_percent(g, 40)) {
            c->items[i].bet =
                generator_percent(g, 10) ? c->id : c->items[chance_below(&g->chance, i + 1)].id;
        }
    }
}

static void extend_money(struct generator *g, struct command *c)
{
    if (generator_percent(g, 5)) {
        c->metadata = metadata(g);
    }
    if (c->type == COMMAND_BET && generator_percent(g, 5)) {
        c->win_kind = WIN_FREESPIN;
        c->amount.digits *= chance_below(&g->chance, 2);

    } else if (c->type == COMMAND_DEPOSIT) {
        c->dry_run = generator_percent(g, 3);
    } else if (c->type == COMMAND_WITHDRAW) {
        c->no_expiry = c->expires_s == 0 && generator_percent(g, 50);
    } else if ((c->type == COMMAND_WITHDRAW_CONFIRM || c->type == COMMAND_WITHDRAW_CANCEL) &&
               generator_percent(g, 40)) {
        struct slice gateway = generator_gateway(g);

        c->principal = generator_reporter(g, gateway);
        c->gateway = generator_percent(g, 50) ? gateway : c->gateway;
    } else if (c->type == COMMAND_ROUND_VOID ||
               (c->type == COMMAND_ROUND_CLOSE && generator_percent(g, 30))) {
        c->provider = c->principal;
        generator_by_staff(g, c);
    }
}

void generator_extend(struct generator *g, struct command *c)
{
    if (c->type == COMMAND_WIN) {
        extend_win(g, c);
    }
    extend_items(g, c);
    if (!g->level_2 || (g->tight && c->type > COMMAND_ROUND_VOID)) {
        return;
    }
    if (c->type <= COMMAND_ROUND_VOID) {
        extend_money(g, c);
    } else if (c->type == COMMAND_PRINCIPAL_UPDATE) {
        extend_policy(g, c);
    } else if (c->type == COMMAND_PLAYER_UPDATE) {
        extend_player(g, c);
    } else if (c->type == COMMAND_SESSION_OPEN && generator_percent(g, 30)) {
        c->currency = generator_currency(g);
    }
}

bool generator_upgrade(struct generator *g, size_t step, struct command *c)
{
    if (step + EARLY_STEPS == g->upgrade_step) {
        g->level_2 = true;
        g->long_percent = generator_percent(g, 50) ? chance_below(&g->chance, 30) : 0;
        g->disputes = chance_below(&g->chance, g->deposits);
        g->staff = g->tight ? 120 : chance_below(&g->chance, 80);
        g->plays = g->hoards ? 0 : (g->tight + chance_below(&g->chance, 4)) * 400;
        g->payments = chance_below(&g->chance, 4) * 100;
        g->reference_percent = generator_percent(g, 30) ? 90 : 3;
        g->updates += g->tight ? 0 : chance_below(&g->chance, 20);
    }
    g->level_3 = step + EARLY_STEPS >= g->level_3_step;
    g->level_4 = step + EARLY_STEPS >= g->level_4_step;
    g->level_5 = step + EARLY_STEPS >= g->level_5_step;
    g->level_6 = step + EARLY_STEPS >= g->level_6_step;
    if (step == g->level_3_step || step == g->level_4_step || step == g->level_5_step ||
        step == g->level_6_step || step == g->level_7_step || step == g->level_8_step ||
        step == g->level_9_step || step == g->level_10_step || step == g->level_11_step) {
        g->n_old = g->n_made;
        command_upgrade(c, step == g->level_11_step   ? FEATURE_LEVEL_11
                           : step == g->level_10_step ? FEATURE_LEVEL_10
                           : step == g->level_9_step  ? FEATURE_LEVEL_9
                           : step == g->level_8_step  ? FEATURE_LEVEL_8
                           : step == g->level_7_step  ? FEATURE_LEVEL_7
                           : step == g->level_6_step  ? FEATURE_LEVEL_6
                           : step == g->level_5_step  ? FEATURE_LEVEL_5
                           : step == g->level_4_step  ? FEATURE_LEVEL_4
                                                      : FEATURE_LEVEL_3);
        return true;
    }
    if (step < g->upgrade_step || step > g->upgrade_step + SET_UP_STEPS) {
        return false;
    }
    command_init(c);
    switch (step - g->upgrade_step) {
    case 0:
        command_upgrade(c, FEATURE_LEVEL_2);
        break;
    case 1:
        c->type = COMMAND_PLAYER_CREATE;
        c->player = generator_long_id(g, 0);
        c->metadata = metadata(g);
        set_zone(g, c);
        break;
    case 2:
        c->type = COMMAND_KEY_CREATE;
        c->name = c->principal = slice_of("cashier");
        c->role = ROLE_PLATFORM;
        c->secret_hash = generator_token(g);
        break;
    default:
        c->type = COMMAND_PRINCIPAL_UPDATE;
        if (g->tight) {
            generator_pressure(g, c);
            break;
        }
        generator_update(g, c);
        extend_policy(g, c);
    }
    return true;
}
