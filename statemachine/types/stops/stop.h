/* Stops (feature level 11): staff's switches for bets, wins and payouts.
 *
 *   COMMAND_STOP_SET   `category` says what stops; optional `name` (a provider or gateway) and
 *                      `game`; `reason`
 *   COMMAND_STOP_LIFT  `id`; optional `reason`
 *   QUERY_STOPS        answers with the active stops
 *   QUERY_LOSSES       answers with a struct provider_loss for each provider and currency of this
 * shard
 *
 * TABLE_STOP has one row for each scope that has ever been stopped, under stop_key. A repair of the
 * shards therefore merges stops one by one, and an active stop survives as a disabled key does. The
 * id is new each time that a scope is stopped, so an old request to lift cannot end a newer stop.
 *
 * All functions are pure. Decoded slices borrow; the take functions set in->failed on bad input. */
#ifndef FLORIN_TYPES_STOP_H
#define FLORIN_TYPES_STOP_H

#include "statemachine/types/stops/ceilings.h"
#include "statemachine/types/command.h"

/* Values are stored. */
enum stop_what { STOP_BETS, STOP_WINS, STOP_PAYOUTS, STOP_WHATS };

enum {
    STOPS_MAX = 200, /* active ones; a stop for all providers or gateways is always accepted */
    STOP_KEY_BYTES = 32 + 1,
    STOP_ID_BYTES = 12 + 1,
};

struct stop {
    bool is_active;
    enum stop_what what;
    uint64_t since_ms;
    struct slice id;
    struct slice principal; /* a provider, or for payouts a gateway; empty: all */
    struct slice game;      /* only with a provider; empty: all */
    struct slice by, reason;
};

const char *stop_what_name(enum stop_what what); /* "bets" */
/* 0, or -1 if the text names nothing that can stop. */
int stop_what_parse(struct slice text, enum stop_what *what);

struct slice stop_key(const struct stop *stop, char out[static STOP_KEY_BYTES]);
void stop_append(struct bytes *out, const struct stop *stop);
struct stop stop_take(struct cursor *in);

bool stop_command_valid(const struct command *c);
/* The scope and reason of a valid COMMAND_STOP_SET. */
struct stop stop_of_command(const struct command *c);

/* What a provider has lost in one currency today, and the ceilings that apply to it. */
struct provider_loss {
    struct slice provider, currency;
    uint8_t scale;
    wide_sum loss_minor;
    struct ceilings ceilings;
};

void loss_append(struct bytes *out, const struct provider_loss *loss);
struct provider_loss loss_take(struct cursor *in);

#endif
