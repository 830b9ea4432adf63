#include "tests/sim/sim_upgrade.h"

#include <stdlib.h>

#include "statemachine/types/dialect/payment.h"
#include "statemachine/types/level.h"
#include "tests/sim/client_private.h"
#include "tests/sim/reopening/episode.h"

enum { TIMEOUT_MS = 2000, POLL_US = 5000, PAUSE_MAX_US = 2000000 };

struct upgrade {
    uint64_t activate_at_us[FEATURE_LEVEL_MAX + 1];
    unsigned level;
    unsigned principals_level; /* up to which they have been created, or 0 */
    struct ticket *ticket;     /* NULL: none in flight */
    enum { ACTIVATION, SETUP, PROBE, REOPENING } purpose;
    unsigned ticket_level; /* which it activates or needs */
    uint64_t give_up_us;
};

static void submit(struct world *w, const struct event *e);

static void finish(struct world *w, enum ticket_result result)
{
    struct upgrade *u = w->upgrade;
    bool activated = u->purpose == ACTIVATION && result == RESULT_OK;

    world_say(w, "level %u %s: result %u", u->ticket_level,
              u->purpose == ACTIVATION ? "activation" : "request", (unsigned)result);
    if (result == RESULT_MALFORMED ||
        (result == RESULT_UPGRADE_REQUIRED && u->ticket_level <= u->level)) {
        world_fail(w, "a level %u request is wrongly rejected (result %u)", u->ticket_level,
                   (unsigned)result);
    }
    if (u->purpose == SETUP && result == RESULT_OK) {
        u->principals_level = u->level;
    }
    u->level = activated ? u->ticket_level : u->level;
    w->counts[COUNT_ACTIVATION] += activated;
    w->counts[COUNT_LEVEL_REJECTED] += result == RESULT_UPGRADE_REQUIRED;
    ticket_release(u->ticket);
    u->ticket = NULL;
    /* Right after the activation, followers are most likely to lag behind it. */
    world_schedule(w, activated ? 0 : random_below(&w->random, PAUSE_MAX_US),
                   (struct event){.run = submit});
}

static void poll_ticket(struct world *w, const struct event *e)
{
    struct upgrade *u = w->upgrade;

    if (ticket_is_done(u->ticket) || w->now_us >= u->give_up_us) {
        finish(w, ticket_give_up(u->ticket));
    } else {
        world_schedule(w, POLL_US, *e);
    }
}

static void add(struct world *w, struct command *c)
{
    struct upgrade *u = w->upgrade;
    struct bytes encoded;

    c->origin = random_next(&w->random);
    bytes_init(&encoded);
    command_encode(c, &encoded);
    frame_append(&u->ticket->in, encoded.base, encoded.len);
    bytes_release(&encoded);
    u->ticket->n_commands++;
    u->ticket_level = c->type == COMMAND_UPGRADE ? c->scale : command_level(c);
}

/* No probe moves money: the clock is reset to the far future, and the gateway does not exist. */
static void add_probe(struct world *w)
{
    static const char event = PAYMENT_REFUND_FAILED;
    struct slice name = slice_of("sim");
    struct command c = {.type = COMMAND_REINDEX};

    if (random_chance(&w->random, 400)) {
        c.type = COMMAND_PAYMENT;
        c.principal = c.id = c.original = c.currency = name;
        c.amount.digits = 1;
        c.payload = (struct slice){&event, 1};
    } else if (random_chance(&w->random, 500)) {
        c.type = COMMAND_CLOCK_RESET;
        c.until_ms = INT64_MAX;
        c.by[c.n_by++] = (struct actor){name, name, name, name, .role = ROLE_OPERATOR};
    }
    add(w, &c);
}

static void add_provider(struct world *w, const char *name, bool review_settles)
{
    add(w, &(struct command){
               .type = COMMAND_PRINCIPAL_CREATE,
               .name = slice_of(name),
               .role = ROLE_PROVIDER,
               .shortfall = SHORTFALL_DEBT,
               .review_settles = review_settles,
               .n_max_wins = 1,
               .max_wins = {{.currency = slice_of("EUR"), .amount = {SIM_MAX_WIN_MINOR, 2}}}});
}

static void add_principals(struct world *w)
{
    static const uint8_t secret_hash[SECRET_HASH_BYTES] = {1};

    add(w, &(struct command){.type = COMMAND_KEY_CREATE,
                             .name = slice_of(SIM_PLATFORM_KEY),
                             .principal = slice_of(SIM_PLATFORM),
                             .role = ROLE_PLATFORM,
                             .secret_hash = secret_hash});
    add(w, &(struct command){.type = COMMAND_PRINCIPAL_CREATE,
                             .name = slice_of(SIM_STRICT_PROVIDER),
                             .role = ROLE_PROVIDER,
                             .settlement = SETTLEMENT_ONCE,
                             .shortfall = SHORTFALL_DEBT});
    add_provider(w, SIM_SETTLE_PROVIDER, false);
    add_provider(w, SIM_DIALECT_PROVIDER, false);
    add(w, &(struct command){.type = COMMAND_PRINCIPAL_CREATE,
                             .name = slice_of(SIM_DIALECT_GATEWAY),
                             .role = ROLE_GATEWAY,
                             .shared_ids = true});
    add(w, &(struct command){.type = COMMAND_REINDEX});
    if (w->upgrade->level >= FEATURE_LEVEL_3) {
        add_provider(w, SIM_REVIEW_PROVIDER, true);
    }
}

static void submit(struct world *w, const struct event *e)
{
    struct upgrade *u = w->upgrade;
    struct node *n = &w->nodes[random_below(&w->random, w->n_nodes)];
    unsigned due = FEATURE_LEVEL_MAX;
    bool reopening = w->check->phase != CLUSTER_OPEN;
    struct command c;

    (void)e;
    if (w->calm && !reopening) {
        return;
    }
    while (w->now_us < u->activate_at_us[due]) {
        due--;
    }
    u->ticket = ticket_new(TICKET_COMMANDS);
    if (due > u->level && random_chance(&w->random, 700)) {
        u->purpose = ACTIVATION;
        command_upgrade(&c, due);
        add(w, &c);
    } else if (u->level > FEATURE_LEVEL_1 && u->principals_level < u->level && w->clients->ready) {
        u->purpose = SETUP;
        add_principals(w);
    } else if (reopening || (u->level >= FEATURE_LEVEL_3 && random_chance(&w->random, 100))) {
        u->purpose = REOPENING;
        u->ticket_level = FEATURE_LEVEL_3;
        episode_write(w, u->ticket);
    } else {
        u->purpose = PROBE;
        add_probe(w);
    }
    if (!n->up || gate_hand_in(n->gate, u->ticket, TIMEOUT_MS) != RESULT_OK) {
        finish(w, RESULT_UNAVAILABLE);
        return;
    }
    u->give_up_us = w->now_us + TIMEOUT_MS * UINT64_C(1000);
    world_schedule(w, POLL_US, (struct event){.run = poll_ticket});
}

bool upgrade_has_principals(const struct world *w)
{
    return w->upgrade->principals_level != 0;
}

bool upgrade_has_review_provider(const struct world *w)
{
    return w->upgrade->principals_level >= FEATURE_LEVEL_3;
}

unsigned upgrade_level(const struct world *w)
{
    return w->upgrade->level;
}

void upgrade_start(struct world *w)
{
    w->upgrade = calloc(1, sizeof *w->upgrade);
    if (w->upgrade == NULL) {
        abort();
    }
    /* Some runs activate a level at once, some skip one, and some never reach the last. */
    w->upgrade->level = FEATURE_LEVEL_1;
    for (unsigned level = FEATURE_LEVEL_2; level <= FEATURE_LEVEL_MAX; level++) {
        uint64_t *at_us = w->upgrade->activate_at_us;
        uint64_t pause_us = random_below(&w->random, w->profile.trouble_us / 3 * 2);

        pause_us /= level == FEATURE_LEVEL_4 ? 1 : 2;
        pause_us /= level >= FEATURE_LEVEL_7 ? 4 : 1; /* or few runs would reach the last */
        at_us[level] = at_us[level - 1] + (random_chance(&w->random, 300) ? 0 : pause_us);
    }
    world_schedule(w, 0, (struct event){.run = submit});
}

void upgrade_free(struct world *w)
{
    if (w->upgrade->ticket != NULL) {
        ticket_release(w->upgrade->ticket);
    }
    free(w->upgrade);
}
