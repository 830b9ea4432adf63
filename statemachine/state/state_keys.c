/* The keys of what a money command names; made ahead of it, they say what will be asked for.
 *
 * A bet's keys lead to six or seven places in memory that are read at random. Told some commands
 * before, the processor fetches them all at once while it decides others. */
#include "statemachine/state/state_private.h"

void command_keys_make(const struct state *s, struct id_space ids, const struct command *c,
                       struct command_keys *keys)
{
    keys->ids_per_player = ids.player.len > 0;
    keys->transaction.len = keys->player.len = keys->purse.len = 0;
    if (c->id.len > 0 && c->principal.len > 0) { /* an action's id is none of this kind */
        transaction_key(s, ids, c->id, &keys->transaction);
    }
    if (c->player.len > 0) {
        player_key(s, c->player, &keys->player);
    }
    if (c->player.len > 0 && c->currency.len > 0) {
        purse_key(s, c->player, c->currency, &keys->purse);
    }
}

/* Whoever decides the command meets a fault again. */
static struct id_space id_space_of(const struct state *s, const struct command *c)
{
    struct id_space ids = {.principal = c->principal};
    struct fault fault;

    if (c->principal.len > 0) {
        (void)state_id_space(s, c->principal, c->player, &ids, &fault);
    }
    return ids;
}

void state_expect(const struct state *s, const struct command *c, struct command_keys *keys)
{
    command_keys_make(s, id_space_of(s, c), c, keys);
    if (keys->transaction.len > 0) {
        layers_prefetch(&s->layers, &keys->transaction);
    }
    if (keys->player.len > 0) {
        layers_prefetch(&s->layers, &keys->player);
    }
    if (keys->purse.len > 0) {
        layers_prefetch(&s->layers, &keys->purse);
    }
    if (c->round.len > 0 && keys->transaction.len > 0) {
        struct layers_key round;

        layers_key(&s->layers, TABLE_ROUND,
                   round_key(c->principal, c->player, c->round, round.text).len, &round);
        layers_prefetch(&s->layers, &round);
    }
}

void state_expect_entries(const struct state *s, const struct command_keys *keys)
{
    if (keys->player.len > 0) {
        layers_prefetch_entry(&s->layers, &keys->player);
    }
    if (keys->purse.len > 0) {
        layers_prefetch_entry(&s->layers, &keys->purse);
    }
}

static void fetch(const struct state *s, enum store_table table, struct slice key)
{
    const struct store *store = &s->layers.store;

    if (key.len > 0) {
        store->fetch(store->impl, table, key);
    }
}

static void fetch_key(const struct state *s, const struct layers_key *key)
{
    fetch(s, (enum store_table)key->table, (struct slice){key->text, key->len});
}

static bool holds(const struct state *s, const struct layers_key *key)
{
    return key->len == 0 || layers_holds(&s->layers, key);
}

static bool holds_text(const struct state *s, enum store_table table, struct slice text)
{
    struct layers_key key;

    if (text.len == 0) {
        return true;
    }
    memcpy(key.text, text.base, text.len);
    layers_key(&s->layers, table, text.len, &key);
    return layers_holds(&s->layers, &key);
}

/* Of a player who is held. Most have none; and those of one who plays on may be gone all the same,
 * for they are not written with each bet. */
static bool holds_limits(const struct state *s, struct slice name, struct layers_key *key)
{
    struct player p;
    struct fault fault;

    return key->len == 0 || state_player_at(s, key, &p, &fault) != 1 || !p.has_limits ||
           holds_text(s, TABLE_LIMIT, name);
}

unsigned state_lacks(const struct state *s, const struct command *c)
{
    struct command_keys keys;
    char buffer[STORE_KEY_MAX];

    command_keys_make(s, id_space_of(s, c), c, &keys);
    const bool records = c->original.len == 0 && holds(s, &keys.player) && holds(s, &keys.purse) &&
                         holds_text(s, TABLE_SESSION, c->session) &&
                         holds_limits(s, c->player, &keys.player);
    const bool round =
        c->round.len == 0 ||
        holds_text(s, TABLE_ROUND, round_key(c->principal, c->player, c->round, buffer));

    return (records ? 0U : FETCH_RECORDS) | (holds(s, &keys.transaction) ? 0U : FETCH_ID) |
           (round ? 0U : FETCH_ROUND);
}

/* What a command names that was there before: the transaction, and what the ledger says of it. */
static void fetch_original(const struct state *s, struct id_space ids, struct slice id)
{
    struct transaction t;
    struct slice sealed;
    struct fault fault;

    if (id.len > 0 && state_transaction(s, ids, id, &t, &fault) == 1 && t.seq > 0) {
        (void)state_sealed(s, t.seq, &sealed, &fault);
    }
}

void state_fetch(const struct state *s, const struct command *c, unsigned parts)
{
    const struct id_space space = id_space_of(s, c);
    struct command_keys keys;
    char buffer[STORE_KEY_MAX];

    command_keys_make(s, space, c, &keys);
    if (parts & FETCH_RECORDS) {
        fetch_key(s, &keys.player);
        fetch_key(s, &keys.purse);
        fetch(s, TABLE_LIMIT, c->player);
        fetch(s, TABLE_SESSION, c->session);
        fetch_original(s, space, c->original);
        fetch_original(s, space, c->bet);
    }
    if (parts & FETCH_ID) {
        fetch_key(s, &keys.transaction);
    }
    if ((parts & FETCH_ROUND) && c->round.len > 0) {
        fetch(s, TABLE_ROUND, round_key(c->principal, c->player, c->round, buffer));
    }
}
