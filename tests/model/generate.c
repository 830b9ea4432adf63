/* Scripts by chance: mostly sensible lives of players, with everything that goes wrong between a
 * client and a ledger: the same request twice, from the same origin or another; an id used for
 * something else; a rollback before its bet; names that nobody knows; amounts that do not fit. */
#include <stdio.h>
#include <stdlib.h>

#include "tests/model/generate.h"

#define MONTH_MS (uint64_t)(31 * 86400000ll)

const struct command *generator_earlier(struct generator *g, enum command_type type)
{
    unsigned recent = g->focused ? 15 : 60;
    size_t end = g->past != 0 ? g->past : g->n_made;
    int looks;

    for (looks = 0; looks < 16 && g->n_made > 0; looks++) {
        unsigned back = chance_below(&g->chance, looks < 12 ? recent : (unsigned)g->n_made);
        const struct command *c;

        if (back >= end) {
            continue;
        }
        c = g->made[end - 1 - back];
        if (c->type == type && generator_is_promising(g, end - 1 - back)) {
            return c;
        }
    }
    return NULL;
}

const struct command *generator_nearby(struct generator *g, const struct command *place,
                                       enum command_type type)
{
    size_t end = g->past != 0 ? g->past : g->n_made;

    for (size_t back = 1; back <= end && back < 200; back++) {
        const struct command *c = g->made[end - back];

        if (c->type == type && slice_equal(c->principal, place->principal) &&
            slice_equal(c->player, place->player) && slice_equal(c->currency, place->currency) &&
            generator_percent(g, 40) && generator_is_promising(g, end - back)) {
            return c;
        }
    }
    return NULL;
}

const struct command *generator_step(struct generator *g, const struct command *place,
                                     enum command_type type, struct command *c)
{
    static const enum command_type originals[] = {COMMAND_BET, COMMAND_WIN, COMMAND_ROLLBACK};
    unsigned kinds = type != COMMAND_ROLLBACK ? 1 : place->type == COMMAND_PLAY ? 3 : 2;
    enum command_type wanted = originals[chance_below(&g->chance, kinds)];
    const struct command *named = generator_percent(g, 95) ? generator_nearby(g, place, wanted)
                                                           : generator_earlier(g, wanted);

    command_init(c);
    c->type = type;
    c->principal = place->principal;
    c->player = place->player;
    c->currency = place->currency;
    c->id = generator_id(g);
    if (generator_percent(g, 10)) {
        c->metadata = (struct slice){"table\0one", sizeof "table\0one"};
    }
    if (type == COMMAND_ROLLBACK) {
        c->original = named != NULL ? named->id : generator_id(g);
        return named;
    }
    c->round = place->round;
    c->game = place->game;
    c->amount = generator_amount(g);
    if (g->level_2 && generator_percent(g, 20)) {
        c->win_kind = type == COMMAND_BET ? WIN_FREESPIN : chance_below(&g->chance, 4);
    }
    if (type == COMMAND_BET || named == NULL || generator_percent(g, 30)) {
        return NULL;
    }
    c->bet = named->id;
    return named;
}

static void some_details(struct generator *g, struct command *c)
{
    if (generator_percent(g, 50)) {
        c->round = generator_round(g);
    }
    if (generator_percent(g, 20)) {
        c->game = generator_game(g);
    }
    if (g->session_commands > 0 && generator_percent(g, 30)) {
        const struct command *open = generator_earlier(g, COMMAND_SESSION_OPEN);

        if (open != NULL && open->principal.len > 0) {
            c->session = generator_percent(g, 98) ? open->name : generator_session(g);
            c->player = generator_percent(g, 98) ? open->player : c->player;
            c->principal = generator_percent(g, 98) ? open->principal : c->principal;
        }
    }
    if (c->type == COMMAND_WIN && generator_percent(g, 20)) {
        c->bet = generator_id(g);
    }
    if (c->type == COMMAND_WIN && generator_percent(g, 20)) {
        c->win_kind = (enum win_kind)chance_below(&g->chance, 4);
    }
}

void generator_stake(struct generator *g, struct command *c)
{
    c->principal = generator_provider(g);
    c->id = generator_id(g);
    c->player = generator_player(g);
    c->currency = generator_currency(g);
    c->amount = generator_amount(g);
    some_details(g, c);
}

void generator_rollback(struct generator *g, struct command *c)
{
    const struct command *original =
        generator_earlier(g, generator_percent(g, 60) ? COMMAND_BET : COMMAND_WIN);

    generator_stake(g, c);
    c->amount = (struct decimal){0};
    c->round = c->game = c->session = c->bet = (struct slice){0};
    c->original = generator_id(g);
    if (original != NULL && generator_percent(g, 80)) {
        c->principal = original->principal;
        c->original = original->id;
        c->player = generator_percent(g, 95) ? original->player : c->player;
        c->currency = generator_percent(g, 95) ? original->currency : c->currency;
    }
    if (generator_percent(g, 1)) {
        c->id = c->original;
    }
}

static void deposit(struct generator *g, struct command *c)
{
    c->gateway = generator_gateway(g);
    c->principal = generator_percent(g, 50) ? c->gateway : slice_of("shop");
    c->id = generator_id(g);
    c->player = generator_player(g);
    c->currency = generator_currency(g);
    c->amount = generator_amount(g);
    if (generator_percent(g, 2)) {
        c->principal = generator_provider(g);
    }
}

/* The API lets a gateway report only its own payments. */
static void name_own_gateway(struct command *c)
{
    if (c->gateway.len > 0 && !slice_is(c->principal, "shop") &&
        !slice_is(c->principal, "cashier")) {
        c->gateway = c->principal;
    }
}

void generator_command(struct generator *g, struct command *c)
{
    unsigned bonuses = g->level_3 ? g->bonuses : 0;
    unsigned persons = !g->level_6 ? 0 : g->focused ? 20 : 150;
    unsigned imports = g->level_6 ? 250 : 0;
    const struct {
        enum command_type type;
        unsigned weight;
        void (*make)(struct generator *g, struct command *c);
    } kinds[] = {
        {COMMAND_BET, 400, generator_stake},
        {COMMAND_WIN, g->wins, generator_stake},
        {COMMAND_ROLLBACK, 200, generator_rollback},
        {COMMAND_DEPOSIT, g->deposits, deposit},
        {COMMAND_ATOMIC, g->atomic, generator_atomic},
        {COMMAND_ROUND_CLOSE, g->round_closes, generator_round_close},
        {COMMAND_WITHDRAW, g->holds, generator_withdraw},
        {COMMAND_WITHDRAW_CONFIRM, g->hoards ? 20 : g->holds / 2, generator_end_hold},
        {COMMAND_WITHDRAW_CANCEL, g->hoards ? 20 : g->holds / 3, generator_end_hold},
        {COMMAND_WITHDRAW_RETURN, g->model.level_6 ? g->holds / 3 : 0, generator_return},
        {COMMAND_IMPORT, imports, generator_import},
        {COMMAND_IMPORT_USAGE, g->huge_percent == 0 ? imports / 12 : 0, generator_import_usage},
        {COMMAND_CHARGEBACK, g->disputes, generator_chargeback},
        {COMMAND_CHARGEBACK, g->model.level_9 ? g->payments / 12 : 0, generator_appeal},
        {COMMAND_PLAYER_UPDATE, g->level_6 ? 20 : 0, generator_metadata},
        {COMMAND_REFUND, g->disputes / 2, generator_chargeback},
        {COMMAND_REVERSAL, g->disputes / 2, generator_reversal},
        {COMMAND_CORRECTION, g->tight ? 2 * g->staff : g->staff / 2, generator_correction},
        {COMMAND_OPENING_BALANCE, g->staff / 8, generator_correction},
        {COMMAND_WIN_RELEASE, g->staff, generator_review},
        {COMMAND_VOID, g->staff, generator_review},
        {COMMAND_ROUND_VOID, g->staff / (g->tight ? 6 : 3), generator_round_close},
        {COMMAND_SETTLE, g->level_3 ? g->staff : 0, generator_settle},
        {COMMAND_SETTLE_FINAL, g->level_4 ? g->staff / 4 : 0, generator_settle_final},
        {COMMAND_PLAYER_UPDATE, g->level_4 ? g->holds / 8 : 0, generator_lock},
        {COMMAND_BONUS_GRANT, bonuses, generator_bonus},
        {COMMAND_FREE_ROUNDS, g->level_4 ? bonuses / 4 : 0, generator_free_rounds},
        {COMMAND_FREE_ROUNDS_STEP, g->level_4 ? bonuses / 4 : 0, generator_rounds_step},
        {COMMAND_FREE_ROUNDS_CANCEL, g->level_4 ? bonuses / 8 : 0, generator_rounds_step},
        {COMMAND_BONUS_END, bonuses / 3, generator_forfeit},
        {COMMAND_BONUS_EXPIRE, bonuses / 30, generator_expire},
        {COMMAND_WEIGHTS_CREATE, bonuses / 15, generator_weights},
        {COMMAND_PLAY, g->plays, generator_play},
        {COMMAND_GRANT, g->plays / 25, generator_grant},
        {COMMAND_PAYMENT, g->payments, generator_payment},
        {COMMAND_KEPT_RETRIED, g->level_3 ? g->payments / 16 : 0, generator_kept_retried},
        {COMMAND_SESSION_OPEN, g->session_commands, generator_session_open},
        {COMMAND_SESSION_CLOSE, g->session_commands / 4, generator_session_use},
        {COMMAND_SESSION_ROTATE, g->session_commands / 4, generator_session_use},
        {COMMAND_SESSION_AUTHENTICATE, g->session_commands / 2, generator_session_use},
        {COMMAND_PLAYER_UPDATE, g->focused ? !g->tight : g->updates, generator_player_update},
        {COMMAND_PRINCIPAL_UPDATE, g->updates / 4, generator_update},
        {COMMAND_PLAYER_UPDATE, g->tight && g->level_2 ? 40 : 0, generator_pressure},
        {COMMAND_PRINCIPAL_UPDATE, g->tight && g->level_2 ? 40 : 0, generator_pressure},
        {COMMAND_RULE_SET_CREATE, g->level_3 && !g->focused ? 2 + g->updates / 8 : 0,
         generator_rule_set},
        {COMMAND_PLAYER_UPDATE, g->level_3 && !g->focused ? g->updates : 0, generator_protection},
        {COMMAND_KEY_UPDATE, g->updates / 8, generator_update},
        {COMMAND_PASSWORD_SET, g->updates / 8, generator_update},
        {COMMAND_CURRENCY_CREATE, 1, generator_create},
        {COMMAND_PRINCIPAL_CREATE, 1, generator_create},
        {COMMAND_KEY_CREATE, 2, generator_create},
        {COMMAND_PLAYER_CREATE, 1, generator_create},
        {COMMAND_PLAYER_CREATE, persons / 2, generator_person},
        {COMMAND_PLAYER_UPDATE, persons, generator_person},
        {COMMAND_ACTION, 1 + g->updates / 8, generator_action},
    };
    unsigned total = 0, at;
    size_t i;

    command_init(c);
    for (i = 0; i < sizeof kinds / sizeof *kinds; i++) {
        total += kinds[i].weight;
    }
    at = chance_below(&g->chance, total);
    for (i = 0; at >= kinds[i].weight; i++) {
        at -= kinds[i].weight;
    }
    g->past = generator_percent(g, 12) ? chance_below(&g->chance, (unsigned)g->n_old + 1) : 0;
    c->type = kinds[i].type;
    kinds[i].make(g, c);
    generator_extend(g, c);
    generator_aim_at_bonus(g, c);
    generator_aim_at_settle(g, c);
    generator_aim_at_hold(g, c);
    generator_link(g, c);
    generator_report_payout(g, c);
    generator_release_missing_win(g, c);
    generator_open_state(g, c);
    name_own_gateway(c);
    generator_staff(g, c);
    generator_actor(g, c);
    if (c->type <= COMMAND_ROLLBACK || c->type == COMMAND_ATOMIC) {
        c->dry_run = generator_percent(g, 2);
    }
}

/* An earlier command as it is sent once more. */
static const struct command *repeat(struct generator *g)
{
    unsigned recent = g->n_made < 200 ? (unsigned)g->n_made : 200;
    unsigned back =
        chance_below(&g->chance, generator_percent(g, 70) ? recent : (unsigned)g->n_made);
    const struct command *earlier = g->made[g->n_made - 1 - back];
    struct command c;

    /* An adjustment is only an item, and level 4 has no merges. */
    if (earlier->type == COMMAND_ADJUST || (earlier->type == COMMAND_MERGE && g->level_4)) {
        return repeat(g);
    }
    if (generator_percent(g, 30)) { /* our own nodes send it again */
        return earlier;
    }
    if (earlier->type == COMMAND_ATOMIC && generator_percent(g, 20)) {
        command_of_item(earlier, chance_below(&g->chance, earlier->n_items), &c);
        if (c.type == COMMAND_ADJUST) { /* it can't stand alone */
            return earlier;
        }
    } else {
        command_init(&c);
        memcpy(&c, earlier,
               offsetof(struct command, items) + earlier->n_items * sizeof earlier->items[0]);
        memcpy(c.limits, earlier->limits, earlier->n_limits * sizeof earlier->limits[0]);
        memcpy(c.max_wins, earlier->max_wins, earlier->n_max_wins * sizeof earlier->max_wins[0]);
    }
    if (c.gateway.len > 0 && c.type != COMMAND_IMPORT && generator_percent(g, 50)) {
        c.principal = generator_reporter(g, c.gateway);
    }
    c.origin = ++g->origin;
    if (c.type != COMMAND_MERGE && generator_percent(g, 30)) {
        generator_alter(g, &c);
    }
    if (c.type <= COMMAND_ROLLBACK || c.type == COMMAND_ATOMIC) {
        c.dry_run = generator_percent(g, 5);
    }
    name_own_gateway(&c);
    return generator_keep(g, &c);
}

/* The next command as it is sent: a new one, or an earlier one again. */
static const struct command *next_command(struct generator *g)
{
    struct command c;
    const struct command *made;

    if (g->n_late > 0 && generator_percent(g, g->tight ? 15 : 5)) {
        unsigned i = chance_below(&g->chance, g->n_late);

        made = g->late[i];
        g->late[i] = g->late[--g->n_late];
        return made->type == COMMAND_MERGE && g->level_4 ? next_command(g) : made;
    }
    if (g->n_made > 0 && generator_percent(g, g->repeat_percent)) {
        return repeat(g);
    }
    if (g->model.level_8 && generator_percent(g, 7)) {
        generator_closing(g, &c);
    } else if (!generator_void_sequel(g, &c) && !generator_stake_sequel(g, &c) &&
               !generator_payment_sequel(g, &c) && !generator_sequel(g, &c)) {
        generator_command(g, &c);
    }
    generator_shard(g, &c);
    generator_allowance(g, &c);
    generator_preview(g, &c);
    generator_view(g, &c);
    c.resent = c.type == COMMAND_WITHDRAW && g->phase != CLUSTER_OPEN && generator_percent(g, 80);
    made = generator_remember(g, &c);
    if (g->n_late < LATE_MAX &&
        generator_percent(g, g->tight && c.type == COMMAND_BET ? 40 : g->late_percent)) {
        g->late[g->n_late++] = made;
        return next_command(g);
    }
    return made;
}

static uint64_t next_time(struct generator *g)
{
    static const unsigned steps_ms[] = {1, 3, 20, 20, 100, 1000};

    if (generator_percent(g, 3) && g->time_ms > 5000) { /* a new leader's clock may be behind */
        return g->time_ms - chance_below(&g->chance, 5000);
    }
    if (generator_percent(g, 2) && g->n_instants > 0) { /* when something ends, or just before */
        uint64_t then = g->instants[chance_below(&g->chance, INSTANTS)];

        if (then > g->time_ms && then < g->time_ms + MONTH_MS) {
            return g->time_ms = then - chance_below(&g->chance, 2);
        }
    }
    g->time_ms += chance_below(&g->chance, steps_ms[chance_below(&g->chance, 6)] + 1);
    if (chance_in(&g->chance, 1, 100)) {
        g->time_ms += chance_below(&g->chance, 12 * 3600 * 1000u);
    }
    if (chance_in(&g->chance, 1, 500)) {
        g->time_ms += chance_below(&g->chance, 10 * 86400 * 1000u);
    }
    if (chance_in(&g->chance, 1, 100)) { /* the day's last or first moment */
        g->time_ms += 86400000u - g->time_ms % 86400000u - chance_below(&g->chance, 2);
    }
    return g->time_ms;
}

static unsigned before_step(struct generator *g)
{
    unsigned before = 0;

    if (chance_in(&g->chance, 1, g->checkpoint_every)) {
        before |= STEP_CHECKPOINT_BEGIN;
    }
    if (chance_in(&g->chance, 4, g->checkpoint_every)) {
        before |= STEP_CHECKPOINT_WRITE;
    }
    if (chance_in(&g->chance, 4, g->checkpoint_every)) {
        before |= STEP_CHECKPOINT_END;
    }
    if (chance_in(&g->chance, 1, g->reopen_every)) {
        before |= STEP_REOPEN;
    }
    return before;
}

static void character(struct generator *g, size_t n)
{
    g->players = 1 + chance_below(&g->chance, 6);
    g->providers = 1 + chance_below(&g->chance, 3);
    g->gateways = 1 + chance_below(&g->chance, 2);
    g->currencies = 1 + chance_below(&g->chance, 4);
    g->ids = (unsigned)n / 10 * (1 + chance_below(&g->chance, 80)) + 10;
    g->repeat_percent = chance_below(&g->chance, 30);
    g->late_percent = chance_below(&g->chance, 10);
    g->huge_percent = generator_percent(g, 25) ? 1 + chance_below(&g->chance, 40) : 0;
    g->commands_per_entry = 1 + chance_below(&g->chance, 8);
    g->checkpoint_every = 20u << chance_below(&g->chance, 8);
    g->reopen_every = 500u << chance_below(&g->chance, 4);
    g->wins = 50 + chance_below(&g->chance, 250);
    g->deposits = 10 + chance_below(&g->chance, 110);
    g->rounds = 2 + chance_below(&g->chance, 1 + g->ids / 10);
    g->sessions = 20 + chance_below(&g->chance, 1 + g->ids / 10);
    g->atomic = chance_below(&g->chance, 2) * chance_below(&g->chance, 300);
    g->round_closes = chance_below(&g->chance, 2) * chance_below(&g->chance, 60);
    g->holds = chance_below(&g->chance, 2) * chance_below(&g->chance, 150);
    g->session_commands = chance_below(&g->chance, 2) * chance_below(&g->chance, 100);
    g->updates = chance_below(&g->chance, 2) * chance_below(&g->chance, 40);
    g->hoards = generator_percent(g, 6);
    if (g->hoards) {
        g->holds = 1000;
        g->players = 1 + chance_below(&g->chance, 2);
        g->currencies = 1 + chance_below(&g->chance, 2);
    }
    g->focused = !g->hoards && generator_percent(g, 60);
    if (g->focused) {
        g->currencies = 1;
        g->players = 1 + chance_below(&g->chance, 2);
        g->providers = 1 + chance_below(&g->chance, 2);
        g->rounds = 2 + (unsigned)n / 40;
        g->deposits += 80;
        g->holds += 40;
    }
    g->tight = g->focused && generator_percent(g, 60);
    if (g->tight) {
        g->ids = 50 * (unsigned)n;
        g->currencies += generator_percent(g, 20);
        g->deposits = 20;
        g->holds = 10;
        g->atomic = 150;
        g->updates = g->huge_percent = 0;
    }
    g->bonuses = g->huge_percent == 0 && generator_percent(g, g->tight ? 70 : 40) ? 80 : 0;
    g->upgrade_step =
        40 + chance_below(&g->chance, (unsigned)(generator_percent(g, 70) ? n / 4 : 2 * n) + 1);
    g->level_3_step =
        g->upgrade_step +
        (generator_percent(g, 25)
             ? 0
             : chance_below(&g->chance, (unsigned)(generator_percent(g, 70) ? n / 3 : 2 * n) + 1));
    g->level_4_step =
        g->level_3_step +
        (generator_percent(g, 20)
             ? 0
             : chance_below(&g->chance, (unsigned)(generator_percent(g, 60) ? n / 2 : 3 * n) + 1));
    g->level_5_step =
        g->level_4_step +
        (generator_percent(g, 40) ? 0 : chance_below(&g->chance, (unsigned)(2 * n / 3) + 1));
    g->level_6_step =
        g->level_5_step +
        (generator_percent(g, 30) ? 0 : chance_below(&g->chance, (unsigned)(n / 2) + 1));
    g->level_7_step =
        g->level_6_step +
        (generator_percent(g, 50) ? 0 : chance_below(&g->chance, (unsigned)(n / 2) + 1));
    g->level_8_step =
        g->level_7_step +
        (generator_percent(g, 60) ? 0 : chance_below(&g->chance, (unsigned)(n / 2) + 1));
    g->level_9_step =
        g->level_8_step +
        (generator_percent(g, 70) ? 0 : chance_below(&g->chance, (unsigned)(n / 2) + 1));
    g->level_10_step =
        g->level_9_step +
        (generator_percent(g, 50) ? 0 : chance_below(&g->chance, (unsigned)(n / 2) + 1));
    if (generator_percent(g,
                          g->tight ? 55 : 25)) { /* or few commands would meet the newest rules */
        g->level_3_step = g->upgrade_step = 40 + g->upgrade_step / 16;
        g->level_4_step = g->level_5_step = g->level_6_step = g->level_3_step;
        g->level_7_step = g->level_8_step = g->level_9_step = g->level_3_step;
        g->level_10_step = g->level_3_step + (generator_percent(g, 40) ? 0 : n / 3);
    }
    g->level_11_step =
        g->level_10_step +
        (generator_percent(g, 25) ? 0 : chance_below(&g->chance, (unsigned)(2 * n / 3) + 1));
    if (g->tight && generator_percent(g, 50)) { /* withdrawals that meet approvals and bonuses */
        g->holds = 80;
        g->session_commands = 30;
    }
    g->time_ms = 1700000000000u + (chance_next(&g->chance) >> 28);
}

/* What the ledger must never be given stops here: it is the generator that is wrong. */
static void must_be_well_formed(const struct script *s, const struct command *c)
{
    struct fault fault;

    if (command_check(c, &fault) != 0) {
        fprintf(stderr, "model: seed %llu made a bad %s: %s\n", (unsigned long long)s->seed,
                command_type_name(c->type), fault.text);
        exit(1);
    }
}

void script_generate(struct script *s, uint64_t seed, size_t n)
{
    struct generator g = {.script = s, .chance = {seed}};
    struct command c;
    size_t i, world = 0;

    *s = (struct script){.seed = seed, .n = n};
    s->steps = calloc(n, sizeof *s->steps);
    if (s->steps == NULL) {
        fprintf(stderr, "model: out of memory\n");
        exit(1);
    }
    model_init(&g.model);
    character(&g, n);
    for (i = 0; i < n; i++) {
        struct step *step = &s->steps[i];

        step->time_ms = i > 0 && !step[-1].ends_entry ? step[-1].time_ms : next_time(&g);
        if (generator_upgrade(&g, i, &c) || generator_reopening(&g, &c) ||
            generator_approval(&g, &c)) {
            step->command = generator_remember(&g, &c);
        } else if ((i < 5 || generator_percent(&g, 60)) &&
                   generator_world(&g, (unsigned)world, &c)) {
            /* Some of the world comes late: its players are unknown until then. */
            generator_actor(&g, &c);
            step->command = generator_remember(&g, &c);
            world++;
        } else {
            step->command = next_command(&g);
        }
        must_be_well_formed(s, step->command);
        if (g.tight) {
            struct m_outcome ignored;

            g.model.begins_entry = i == 0 || step[-1].ends_entry;
            model_apply(&g.model, step->time_ms, step->command, &ignored);
        }
        g.n_sent = g.n_made;
        step->before = before_step(&g);
        step->ends_entry = i + 1 == n || chance_in(&g.chance, 1, g.commands_per_entry);
    }
    model_release(&g.model);
    free(g.made);
}
