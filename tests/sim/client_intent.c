#include "tests/sim/client_private.h"

#include <stdio.h>
#include <stdlib.h>

static struct intent *intent_add(struct clients *c)
{
    struct intent *i;

    if (c->n_intents == c->cap_intents) {
        c->cap_intents = c->cap_intents == 0 ? 1024 : c->cap_intents * 2;
        c->intents = realloc(c->intents, c->cap_intents * sizeof *c->intents);
        if (c->intents == NULL) {
            abort();
        }
    }
    i = &c->intents[c->n_intents++];
    memset(i, 0, sizeof *i);
    i->n_items = 1;
    return i;
}

/* Rounds come and go with time. A bet's session is one of its player's. */
static void choose_play(struct world *w, struct intent *i)
{
    struct random *r = &w->random;
    uint64_t newest = w->clients->n_intents / 20;
    uint64_t back = random_below(r, 3);

    if (i->type == COMMAND_ROUND_CLOSE ||
        ((i->type == COMMAND_BET || i->type == COMMAND_WIN) && random_chance(r, 400))) {
        i->round = 1 + (uint32_t)((newest > back ? newest - back : 0) % (SIM_ROUNDS - 1));
    }
    if (i->type == COMMAND_BET && random_chance(r, 300) && sessions_choose(w, &i->session)) {
        i->has_session = true;
        i->player = w->clients->sessions[i->session].player;
    }
}

static void intent_new(struct world *w)
{
    struct clients *c = w->clients;
    struct random *r = &w->random;
    static const enum command_type types[] = {COMMAND_BET, COMMAND_BET,        COMMAND_WIN,
                                              COMMAND_BET, COMMAND_DEPOSIT,    COMMAND_ROLLBACK,
                                              COMMAND_BET, COMMAND_WITHDRAW,   COMMAND_WIN,
                                              COMMAND_BET, COMMAND_ROUND_CLOSE};
    struct intent *i = intent_add(c);

    if (disputes_choose(w, i)) {
        return;
    }
    i->type = types[random_below(r, 11)];
    i->player = (uint32_t)random_below(r, SIM_PLAYERS);
    i->amount_minor = i->type == COMMAND_ROUND_CLOSE ? 0 : (int64_t)random_between(r, 1, 5000);
    choose_play(w, i);
    /* Also ids that come later: their rollback leaves a tombstone. */
    i->original = random_below(r, c->n_intents + 3);
}

/* The items of one atomic command, for one player. */
static void group_new(struct world *w)
{
    struct clients *c = w->clients;
    struct random *r = &w->random;
    unsigned n = (unsigned)random_between(r, 2, GROUP_MAX);
    uint64_t first = c->n_intents;
    unsigned at;

    for (at = 0; at < n; at++) {
        struct intent *i = intent_add(c);
        i->type = random_chance(r, 600) ? COMMAND_BET : COMMAND_WIN;
        i->player = at == 0 ? (uint32_t)random_below(r, SIM_PLAYERS) : c->intents[first].player;
        i->amount_minor = (int64_t)random_between(r, 1, 5000);
        i->back = at;
        i->n_items = at == 0 ? n : 0;
    }
}

int clients_number(struct slice id, uint64_t *number)
{
    size_t i;

    if (id.len < 2 || id.len > 24 || id.base[0] != 't') {
        return -1;
    }
    *number = 0;
    for (i = 1; i < id.len && id.base[i] != ':'; i++) {
        if (id.base[i] < '0' || id.base[i] > '9') {
            return -1;
        }
        *number = *number * 10 + (uint64_t)(id.base[i] - '0');
    }
    return 0;
}

int clients_round(struct slice name)
{
    int number = 0;
    size_t i;

    if (name.len == 0) {
        return 0;
    }
    if (name.len < 6 || name.len > 8 || memcmp(name.base, "round", 5) != 0) {
        return -1;
    }
    for (i = 5; i < name.len; i++) {
        number = number * 10 + (name.base[i] - '0');
    }
    return number > 0 && number < SIM_ROUNDS ? number : -1;
}

uint32_t clients_hold_s(uint64_t number)
{
    return 1 + (uint32_t)(number % 40);
}

static void add_command(struct client *c, const struct command *command)
{
    struct bytes encoded;

    bytes_init(&encoded);
    command_encode(command, &encoded);
    frame_append(&c->ticket->in, encoded.base, encoded.len);
    c->ticket->n_commands++;
    bytes_release(&encoded);
}

static void add_intent(struct client *c, uint64_t number, const struct intent *i, uint64_t origin,
                       bool conflicting)
{
    struct command command = {.type = i->type, .origin = origin};
    char id[24], player[16], original[24], round[16], session[24];

    snprintf(id, sizeof id, "t%llu", (unsigned long long)number);
    snprintf(player, sizeof player, "player%u", i->player);
    snprintf(original, sizeof original, "t%llu", (unsigned long long)i->original);
    command.principal = intent_principal(i);
    command.id = slice_of(id);
    command.player = slice_of(player);
    command.currency = slice_of("EUR");
    if (i->type == COMMAND_ROLLBACK) {
        command.original = slice_of(original);
    } else if (i->type == COMMAND_ROUND_CLOSE) {
        command.currency = slice_of("");
    } else {
        command.amount = (struct decimal){i->amount_minor, 2};
    }
    if (i->round != 0) {
        snprintf(round, sizeof round, "round%u", i->round);
        command.round = slice_of(round);
    }
    if (i->has_session) {
        session_name(i->session, session);
        command.session = slice_of(session);
    }
    if (conflicting && i->type == COMMAND_ROLLBACK) {
        command.original = slice_of("another");
    } else if (conflicting && i->type == COMMAND_ROUND_CLOSE) {
        command.round = slice_of("another");
    } else if (conflicting) {
        command.amount.digits++;
    }
    if (clients_takes_back(i->type)) {
        command.original = slice_of(original);
    } else if (i->strict && i->type == COMMAND_WIN) {
        command.bet = slice_of(original);
    }
    if (clients_is_payment(i->type)) {
        command.gateway = slice_of("bank");
        command.expires_s = i->type == COMMAND_WITHDRAW ? clients_hold_s(number) : 0;
    }
    add_command(c, &command);
}

static void add_group(struct client *c, const struct clients *all, uint64_t first, uint64_t origin)
{
    struct command command = {.type = COMMAND_ATOMIC, .origin = origin};
    char ids[GROUP_MAX][24], player[16];
    unsigned at;

    snprintf(player, sizeof player, "player%u", all->intents[first].player);
    command.principal = slice_of("games");
    command.player = slice_of(player);
    command.currency = slice_of("EUR");
    command.n_items = (uint8_t)all->intents[first].n_items;
    for (at = 0; at < command.n_items; at++) {
        const struct intent *i = &all->intents[first + at];
        snprintf(ids[at], sizeof ids[at], "t%llu", (unsigned long long)(first + at));
        command.items[at] = (struct command_item){
            .type = i->type, .id = slice_of(ids[at]), .amount = {i->amount_minor, 2}};
    }
    add_command(c, &command);
}

static void add_end(struct client *c, const struct attempt *a, uint64_t origin)
{
    struct command command = {.type = a->end, .origin = origin};
    char original[24];

    snprintf(original, sizeof original, "t%llu", (unsigned long long)a->intent);
    command.principal = slice_of("bank");
    command.original = slice_of(original);
    add_command(c, &command);
}

/* Once more, more likely something recent; of an atomic command all of it. */
static uint64_t choose_again(struct world *w)
{
    struct clients *all = w->clients;
    uint64_t back = random_below(&w->random, random_chance(&w->random, 700) ? 20 : 2000);
    uint64_t number = back < all->n_intents ? all->n_intents - 1 - back : 0;

    return number - all->intents[number].back;
}

static void try_again(struct world *w, struct attempt *a)
{
    struct intent *i;
    unsigned at;

    a->intent = choose_again(w);
    i = &w->clients->intents[a->intent];
    if (clients_takes_back(i->type) && i->decided && random_chance(&w->random, 700)) {
        a->end = COMMAND_REVERSAL;
        return;
    }
    if (i->type == COMMAND_WITHDRAW && random_chance(&w->random, 700)) {
        a->end =
            random_chance(&w->random, 500) ? COMMAND_WITHDRAW_CONFIRM : COMMAND_WITHDRAW_CANCEL;
        return;
    }
    for (at = 0; at < i->n_items; at++) {
        a->decided_earlier = a->decided_earlier || i[at].decided;
    }
    a->conflicting = i->n_items == 1 && i->decided && random_chance(&w->random, 200);
}

void count_attempt(struct clients *all, const struct attempt *a, bool ended, bool counts)
{
    struct intent *i = &all->intents[a->intent];
    unsigned at;

    for (at = 0; !a->conflicting && a->end == 0 && at < i->n_items; at++) {
        i[at].open += ended ? -1U : 1;
        i[at].attempts += ended ? -(unsigned)counts : 1;
    }
}

static void add_session(struct world *w, struct client *c, struct attempt *a, uint64_t origin)
{
    struct command command = {.origin = origin};
    uint8_t token[SECRET_HASH_BYTES];
    char name[24], player[16];

    sessions_ask(w, a, &command, name, player, token);
    add_command(c, &command);
}

static void add_attempt(struct world *w, struct client *c, uint64_t origin)
{
    struct clients *all = w->clients;
    struct attempt *a = &c->attempts[c->n_attempts++];

    if (random_chance(&w->random, 60)) {
        add_session(w, c, a, origin);
        return;
    }
    if (upgrade_has_principals(w) && random_chance(&w->random, 400)) {
        *a = (struct attempt){.of_story = true, .request = stories_ask(w, &c->ticket->in)};
        c->ticket->n_commands++;
        return;
    }

    *a = (struct attempt){.intent = all->n_intents};
    if (all->n_intents > 0 && random_chance(&w->random, 250)) {
        try_again(w, a);
        w->counts[a->conflicting ? COUNT_CONFLICT : COUNT_REPEAT] += a->end == 0;
    } else if (random_chance(&w->random, 100)) {
        group_new(w);
    } else {
        intent_new(w);
    }
    count_attempt(all, a, false, true);
    if (a->end != 0) {
        add_end(c, a, origin);
    } else if (all->intents[a->intent].n_items > 1) {
        add_group(c, all, a->intent, origin);
    } else {
        add_intent(c, a->intent, &all->intents[a->intent], origin, a->conflicting);
    }
}

void intents_ask(struct world *w, struct client *c)
{
    uint64_t origin = random_next(&w->random) | 1;
    unsigned n =
        random_chance(&w->random, 800) ? 1 : (unsigned)random_between(&w->random, 2, BATCH_MAX);

    c->ticket = ticket_new(TICKET_COMMANDS);
    while (n-- > 0) {
        add_attempt(w, c, origin);
    }
}

/* An operator's: each leaves an action, once, however often a set-up is tried; what they come to is
 * held against each other at the end, with all of the state. */
static void add_operation(struct client *c, struct command *command, uint64_t origin)
{
    command->origin = origin;
    command->n_by = 1;
    command->by[0] = (struct actor){
        .principal = slice_of("operator"),
        .key = slice_of("key"),
        .address = slice_of("10.0.0.1"),
        .request = slice_of("setup"),
        .role = ROLE_OPERATOR,
        .node = 1,
    };
    add_command(c, command);
}

void intents_setup(struct world *w, struct client *c)
{
    struct command command = {.type = COMMAND_CURRENCY_CREATE};
    char player[16];
    unsigned i;

    (void)w;
    c->ticket = ticket_new(TICKET_COMMANDS);
    c->setup = true;
    command.name = slice_of("EUR");
    command.scale = 2;
    add_operation(c, &command, 1);
    command = (struct command){.type = COMMAND_PRINCIPAL_CREATE};
    command.name = slice_of("games");
    command.role = ROLE_PROVIDER;
    add_operation(c, &command, 2);
    command.name = slice_of("bank");
    command.role = ROLE_GATEWAY;
    add_operation(c, &command, 3);
    for (i = 0; i < SIM_PLAYERS; i++) {
        snprintf(player, sizeof player, "player%u", i);
        command = (struct command){.type = COMMAND_PLAYER_CREATE};
        command.player = slice_of(player);
        add_operation(c, &command, 4 + i);
    }
    command = (struct command){.type = COMMAND_ACTION, .id = slice_of("backup")};
    add_operation(c, &command, 4 + i);
}
