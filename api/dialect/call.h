/* One request in a dialect, and the functions that a dialect parses and renders it with.
 *
 * Errors are sticky: the first one is kept in x->problem, and later calls return empty values, so a
 * parser reads all its fields without checking each. Unknown fields are ignored, and null counts
 * as absent. Slices borrow from the call. The request's worker thread owns it. */
#ifndef FLORIN_DIALECT_CALL_H
#define FLORIN_DIALECT_CALL_H

#include "api/auth/tokens.h"
#include "api/request/exchange.h"
#include "statemachine/types/dialect/foreign_id.h"
#include "statemachine/types/dialect/payment.h"
#include "statemachine/types/dialect/play.h"
#include "statemachine/types/dialect/settings.h"

struct dialect;
struct dialect_route;

enum { CALL_CHOICES_MAX = 3 };

enum call_kind { CALL_ACKNOWLEDGE, CALL_COMMAND, CALL_QUERY };
enum presence { OPTIONAL, REQUIRED };

struct call {
    struct exchange *x;
    const struct dialect *dialect;
    const struct dialect_settings *settings;
    const struct dialect_route *route; /* NULL if the path is unknown */
    struct slice path_id;              /* undecoded: see call_path_id */
    struct tree body;
    bool wrong_type; /* the problem is a field of the wrong JSON type */
    bool is_delayed; /* set by `reject`: the response waits for the dialect's delay_ms */

    /* What parsing has prepared. command.player and `token` identify the wallet of both kinds. */
    enum call_kind kind;
    struct command command;
    struct query query;
    struct slice token;
    unsigned n_steps;
    bool names_original; /* a step has a target or a reference */

    /* See call_prefer. */
    struct call_choices {
        enum verdict verdicts[CALL_CHOICES_MAX];
        bool rejected[CALL_CHOICES_MAX];
        unsigned n;
        char known_amount[AMOUNT_TEXT_MAX]; /* of an id that was assumed unknown; or empty */
    } choices;
    unsigned part, n_parts;       /* see call_part */
    struct slice assumed_unknown; /* a transaction id, or empty */

    /* The result, also of a rejection. */
    struct wallet wallet;
    struct cursor details; /* what follows the wallet in the result: see play.h */

    /* Memory behind the slices above. */
    struct {
        struct bytes payload;
        struct metadata_builder metadata;
        struct token token;
        char token_hex[2 * SECRET_HASH_BYTES + 1];
        char id[ID_MAX + 1], original[ID_MAX + 1], player[ID_MAX + 1];
        char round[ID_MAX + 1], game[ID_MAX + 1], spins[ID_MAX + 1];
        char currency[CURRENCY_CODE_MAX + 1];
        char amount[PLAY_AMOUNT_TEXT_MAX + 1];
    } storage;
};

/* Borrows all three. x->who names the provider or gateway. */
void call_init(struct call *call, struct exchange *x, const struct dialect *dialect,
               const struct dialect_settings *settings);
void call_release(struct call *call);

/* The value of the dialect's option at this position. */
bool call_option(const struct call *call, unsigned option);

/* ---- Reading the request (call_read.c) ---- */

bool call_failed(const struct call *call);
/* Fails the call with "FIELD: expected EXPECTED". */
void call_expect(struct call *call, const char *field, const char *expected);

/* The id in the route's path, decoded. Empty if it is not a valid id. */
struct slice call_path_id(struct call *call);

/* The decoded body, or NULL after failing the call. A GET has none, and does not fail. */
const struct value *call_body(struct call *call);

/* A field of the given kind, or NULL. */
const struct value *call_field(struct call *call, const struct value *object, const char *name,
                               enum value_kind kind, enum presence presence);
/* A required text may not be empty. */
struct slice call_text(struct call *call, const struct value *object, const char *name,
                       enum presence presence);
/* An optional boolean. */
bool call_flag(struct call *call, const struct value *object, const char *name);

/* A required amount as plain decimal text, valid until the next amount is read. It comes from a
 * JSON integer that counts units of 10^-scale, from a JSON number, or from a string. The last two
 * may have an exponent. */
struct slice call_amount_scaled(struct call *call, const struct value *object, const char *name,
                                uint8_t scale);
struct slice call_amount_number(struct call *call, const struct value *object, const char *name);
struct slice call_amount_text(struct call *call, const struct value *object, const char *name);

/* ---- Preparing the command or query. Ids are the provider's own, of any length. ---- */

/* Names the wallet. Currency and token may be empty. */
void call_wallet(struct call *call, struct slice player, struct slice currency, struct slice token);

/* Reads the wallet; `flags` are bits of enum wallet_flag. */
void call_query(struct call *call, unsigned flags);

/* Starts a play; `flags` are bits of enum play_flag. Round and game may be empty. */
void call_play(struct call *call, unsigned flags, struct slice round, struct slice game,
               bool close_round);
/* Adds metadata to the next step. A value that is empty or does not fit is left out. */
void call_annotate(struct call *call, const char *key, struct slice value);
/* Makes a bet a free spin. Unless `debited`, its stake is recorded as metadata and not taken. */
void call_free_bet(struct call *call, struct play_step *step, bool debited);
/* Names the free spins that the play's bets and wins are of. The reference is left out if it is
 * empty, and below feature level 4. This is a choice: see call_prefer. */
void call_spins(struct call *call, struct slice reference);
void call_step(struct call *call, struct play_step step);

/* Reports a gateway's event. The caller adds the event's other fields to call->command. */
void call_payment(struct call *call, enum payment_event event, struct slice id,
                  struct slice original);
/* Adds a hint to that event, which then needs feature level 3. */
void call_capture_hint(struct call *call, struct capture_hint hint);
/* Likewise for bits of enum payment_flag. An event has flags or a hint, not both. */
void call_payment_flags(struct call *call, unsigned flags);

/* Chooses between two translations of a request. True: prepare the preferred one. If the ledger
 * rejects that with `verdict`, which must leave no record, the request is parsed again and this
 * returns false. A request may make CALL_CHOICES_MAX choices, with different verdicts. */
bool call_prefer(struct call *call, enum verdict verdict);
/* The same choice, for a translation that is right only if the player has no transaction or
 * tombstone with this id. It costs a read before the command. Borrows the id. */
bool call_assume_unknown(struct call *call, struct slice id);
/* After a rejection: if the parser has a second translation, resets the call and returns true. */
bool call_fall_back(struct call *call);

/* Splits a request into `n` idempotent commands, and returns the index of the one to prepare. The
 * request is parsed again after each success, and ends at the first error. */
unsigned call_part(struct call *call, unsigned n);
/* After a success: if the request has a further part, resets the call and returns true. */
bool call_next_part(struct call *call);

/* ---- Rendering ---- */

/* Takes the result from the payload of an outcome or answer, which must outlive the rendering. */
void call_take_result(struct call *call, struct slice payload);

/* True if the provider must send the request again: after a temporary error or an unknown outcome,
 * and if a request that must complete meets an obstacle that the operator can remove. */
bool call_is_retryable(struct call *call);
/* True if the problem is a wrong credential, a barred address or a disabled provider. */
bool call_is_denied(const struct call *call);
/* True if the problem is a wrong credential that no recent rotation explains. Within a day of the
 * end of the previous one, the request may repeat one that was applied under it. */
bool call_is_stranger(const struct call *call);
/* True if the problem is an unknown path or method. */
bool call_has_no_route(const struct call *call);

/* Maps Florin's error codes to a protocol's. The last row has a NULL code and is the default. */
struct code_mapping {
    const char *code;
    const char *translation;
};
const char *code_translate(const struct code_mapping *table, const char *code);

/* What the player can stake, bonus funds included, as decimal text, rounded down to at most `scale`
 * decimals. */
struct slice call_balance(const struct call *call, uint8_t scale,
                          char text[static AMOUNT_TEXT_MAX]);
/* Writes it as a JSON number, if it is known. */
void call_put_balance(struct call *call, const char *key, uint8_t scale);
/* The same as two numbers, for a protocol that shows cash and bonus funds apart. */
void call_put_balances(struct call *call, const char *cash_key, const char *bonus_key,
                       uint8_t scale);
/* Writes a record's seq as a string: the wallet's own id of a transaction. */
void call_put_seq(struct call *call, const char *key, uint64_t seq);
/* Copies a text field of the request, if it has one. */
void call_echo(struct call *call, const char *key);
/* The problem in one sentence. */
const char *call_message(const struct call *call);

#endif
