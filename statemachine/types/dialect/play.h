/* The payload of COMMAND_PLAY and of its outcome: one call of a game provider's protocol.
 *
 * A play is a list of bets, wins and rollbacks that is applied in order, as a whole or not at all.
 * From level 3, the rules choose the order for a list that has only rollbacks
 * (rules/dialect/play_list.c). Unlike COMMAND_ATOMIC, a play has no id of its own. Each step is
 * idempotent by itself, so a play may mix known and new steps. The state machine fills in what a
 * protocol leaves out (the session, the currency, or the bet behind a reference), so that the API
 * needs no read before it submits the play.
 *
 * Payload: u8 flags, then steps up to the end. A step is u8 type, u8 kind, the texts id, target,
 * reference and amount (u8 length each), and the metadata with a u16 length.
 * Result: a wallet, then a step result for each step. After a rejection, a u8 kind of limit follows
 * the wallet instead. The result is empty if the play is rejected before its wallet is found.
 *
 * All functions are pure. Decoded slices borrow from their input. */
#ifndef FLORIN_DIALECT_PLAY_H
#define FLORIN_DIALECT_PLAY_H

#include "statemachine/types/command.h"

enum {
    PLAY_STEPS_MAX = 1024,
    PLAY_AMOUNT_TEXT_MAX = 64,
    PLAY_METADATA_MAX = 768, /* bytes; the rules may add the exact amount of a rounded win */
};

/* The metadata key for the stake of a free bet that is not debited. */
#define PLAY_FREE_STAKE "free_stake"

enum play_flag {
    PLAY_NEEDS_TOKEN = 1 << 0,        /* a new bet is rejected if its token was never issued */
    PLAY_REVERSES_BETS_ONLY = 1 << 1, /* a rollback may not name a win */
    PLAY_REVERSES_ROLLBACKS = 1 << 2, /* a rollback may name a rollback */
    PLAY_FIRST_BALANCE = 1 << 3,      /* a replay reports the first balance, not the current one */
    PLAY_CLOSES_EMPTY_ROUND = 1 << 4, /* a rollback or prize closes a round without bets */
    PLAY_PAYS_GRANT = 1 << 5,    /* the first step's reference is a grant, which names the wallet */
    PLAY_SETTLES_ROUND = 1 << 6, /* level 3: a round may have only one win that settles bets */
    PLAY_FLAGS_ALL = (1 << 7) - 1,
};

struct play_step {
    enum command_type type; /* bet, win or rollback */
    enum win_kind kind;     /* of a bet: plain or freespin */
    struct slice id;
    struct slice target; /* the bet of a win (optional); the original of a rollback */
    /* Optional second name of a bet, unique for the provider and player. A win or rollback with a
     * known reference applies to that bet, whatever its target. A win with an unknown reference is
     * rejected. */
    struct slice reference;
    /* Decimal text in whole units, of any precision. A rollback may omit it. A rollback that has an
     * amount is rejected if its original has moved another amount, other than zero. */
    struct slice amount;
    struct slice metadata;
};

/* What QUERY_WALLET checks and returns, as bits in the query's `seq`. The query also has a
 * principal, a player, an optional currency as `name`, and an optional `id`: the hash, in hex, of a
 * session token that must be live. The answer's payload, if there is one, starts with a wallet. */
enum wallet_flag {
    WALLET_BALANCE = 1 << 0,
    WALLET_ACTIVE_PLAYER = 1 << 1, /* reject a player who is frozen or not active */
    WALLET_PROFILE =
        1 << 2, /* instead of the balance: u64 creation time in ms, and the player's metadata */
};

/* The money that a player can stake. */
struct wallet {
    struct slice currency; /* empty: the balance is not known */
    uint8_t scale;
    int64_t available_minor;
    int64_t bonus_minor; /* playable bonus funds; the sum of both amounts fits an int64 */
};

struct step_result {
    uint64_t seq;        /* of the record that answers the step */
    uint64_t first_seq;  /* the same, or that of an earlier rollback of the same original */
    bool repeated;       /* an earlier request had this effect already */
    bool tombstone;      /* a rollback whose original was never applied */
    int64_t bonus_minor; /* the bonus part of the step's amount */
    bool held;           /* level 10: a new win that is held */
};

enum grant_status { GRANT_OPEN = 0, GRANT_PAID = 1, GRANT_CANCELLED = 2 };

/* A grant lets a provider pay out free spins under the grant's id alone. Such a payout names no
 * player, so the grant says whose wallet gets the win. */
struct grant {
    enum grant_status status;
    struct slice player, currency, game;
    struct slice transaction; /* the win that paid it, or empty */
};

/* The steps of a COMMAND_PLAY, whose payload is not empty. They follow its flags. */
static inline struct cursor play_steps_of(const struct command *play)
{
    return cursor_of(play->payload.base + 1, play->payload.len - 1);
}

/* True for digits with an optional fraction, at most PLAY_AMOUNT_TEXT_MAX characters. */
bool play_amount_valid(struct slice text);

/* Rounds a valid amount down to `scale`; *exact is false if digits were lost. -1 on overflow. */
int play_amount_to_minor(struct slice text, uint8_t scale, int64_t *minor, bool *exact);

/* True if the payload is well formed and the command has the fields that it needs. */
bool play_command_valid(const struct command *c);
/* The feature level that its payload needs. */
unsigned play_command_level(const struct command *c);

/* The take functions set in->failed on malformed input. */
void play_step_append(struct bytes *out, const struct play_step *step);
struct play_step play_step_take(struct cursor *in);
void wallet_append(struct bytes *out, const struct wallet *wallet);
struct wallet wallet_take(struct cursor *in);
void step_result_append(struct bytes *out, const struct step_result *result);
struct step_result step_result_take(struct cursor *in);
void grant_append(struct bytes *out, const struct grant *grant);
struct grant grant_take(struct cursor *in);

#endif
