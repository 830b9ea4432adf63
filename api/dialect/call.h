/* One request in a dialect, and the functions with which a dialect parses and renders it.
 *
 * A parser reads the request's fields, names the wallet, and prepares one command or query. A
 * parser that prepares neither only acknowledges the request. A parser may be run several times for
 * one request: see call_prefer and call_part.
 *
 * Errors are sticky. The first error is kept in x->problem, and later reads of fields return empty
 * values, so a parser reads all its fields without checking each. Unknown fields are ignored, and
 * null counts as absent. Slices borrow from the call, which belongs to the request's worker
 * thread. */
#ifndef FLORIN_DIALECT_CALL_H
#define FLORIN_DIALECT_CALL_H

#include "api/auth/tokens.h"
#include "api/request/exchange.h"
#include "statemachine/types/dialect/foreign_id.h"
#include "statemachine/types/dialect/payment.h"
#include "statemachine/types/dialect/play.h"
#include "statemachine/types/dialect/settings.h"
#include "statemachine/types/specs/record_fields.h"

struct dialect;
struct dialect_route;

constexpr int CALL_CHOICES_MAX = 3;

enum call_kind { CALL_ACKNOWLEDGE, CALL_COMMAND, CALL_QUERY };
enum presence { OPTIONAL, REQUIRED };

struct call {
    struct exchange *x;
    const struct dialect *dialect;
    const struct dialect_settings *settings;
    const struct dialect_route *route; /* NULL if the path is unknown */
    struct slice path_id;              /* undecoded: see call_path_id */
    struct tree body;
    bool wrong_type;    /* the problem is a field of the wrong JSON type */
    bool is_test_event; /* it is ignored only because of the option `livemode` */
    bool is_delayed;    /* set by `reject`: the response waits for the dialect's delay_ms */

    /* What the parser has prepared. command.player and `token` identify the wallet, for a query as
     * well as for a command. */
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
        /* The amount of the transaction that call_assume_unknown found after all; or empty. */
        char known_amount[AMOUNT_TEXT_MAX];
    } choices;
    unsigned part, n_parts;       /* see call_part */
    struct slice assumed_unknown; /* a transaction id, or empty */

    /* The ledger's result. A rejection can have one too. */
    struct wallet wallet;
    struct cursor details; /* what follows the wallet in the result: see play.h */

    /* Memory behind the slices above. */
    struct {
        struct bytes payload;
        struct metadata_builder metadata;
        struct token token;
        char token_hex[2 * SECRET_HASH_BYTES + 1];
        char id[ID_MAX + 1], original[ID_MAX + 1], player[ID_MAX + 1];
        char round[ID_MAX + 1], game[ID_MAX + 1];
        char provider_fields[PROVIDER_FIELD_COUNT][ID_MAX + 1];
        char currency[CURRENCY_CODE_MAX + 1];
        char amount[PLAY_AMOUNT_TEXT_MAX + 1];
    } storage;
};

/* Borrows the exchange, the dialect and the settings. x->who must name the provider or gateway. */
void call_init(struct call *call, struct exchange *x, const struct dialect *dialect,
               const struct dialect_settings *settings);
void call_release(struct call *call);

/* The value of the option that has this index in the dialect's `options`. */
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

/* Each of these reads a required amount, and returns it as plain decimal text that is valid until
 * the next amount is read. They differ in the JSON that they take:
 *   scaled   an integer that counts units of 10^-scale: 150000 at scale 5 is 1.5
 *   number   a number, which may have an exponent
 *   text     a string, which may have an exponent */
struct slice call_amount_scaled(struct call *call, const struct value *object, const char *name,
                                uint8_t scale);
struct slice call_amount_number(struct call *call, const struct value *object, const char *name);
struct slice call_amount_text(struct call *call, const struct value *object, const char *name);

/* ---- Preparing the command or query. Ids are the provider's own. ---- */

/* Names the wallet. Currency and token may be empty. */
void call_wallet(struct call *call, struct slice player, struct slice currency, struct slice token);

/* Reads the wallet; `flags` are bits of enum wallet_flag. */
void call_query(struct call *call, unsigned flags);

/* Starts a play; `flags` are bits of enum play_flag. Round and game may be empty. */
void call_play(struct call *call, unsigned flags, struct slice round, struct slice game,
               bool close_round);
/* Adds metadata to the next step. A value that is empty or does not fit is left out. */
void call_annotate(struct call *call, const char *key, struct slice value);
/* Makes a bet a free spin. Unless `debited` is set, the bet is booked as zero, and its stake is
 * only recorded as metadata. */
void call_free_bet(struct call *call, struct play_step *step, bool debited);
/* Names the set of free spins to which the play's bets and wins belong. An empty reference is left
 * out. */
void call_spins(struct call *call, struct slice reference);
void call_step(struct call *call, struct play_step step);

/* Reports a gateway's event. The caller adds the event's other fields to call->command. */
void call_payment(struct call *call, enum payment_event event, struct slice id,
                  struct slice original);
/* Adds a hint about a partial capture to the event. */
void call_capture_hint(struct call *call, struct capture_hint hint);
/* Adds bits of enum payment_flag to the event. An event may have
 * flags or a hint, but not both. */
void call_payment_flags(struct call *call, unsigned flags);

/* Lets a parser choose between two translations of a request without reading the ledger.
 *
 * This returns true at first, and the parser prepares the preferred translation. If the ledger
 * rejects that with `verdict`, the request is parsed again, and this returns false. For example, a
 * parser uses a newer feature if call_prefer(call, VERDICT_UPGRADE_REQUIRED), and else does
 * without.
 *
 * A rejection with `verdict` must leave no record in the ledger. A request may make
 * CALL_CHOICES_MAX choices, each with a different verdict. */
bool call_prefer(struct call *call, enum verdict verdict);
/* Like call_prefer, for a translation that is right only if the player has no transaction or
 * tombstone with this id. The assumption is checked by a read before the command. Borrows the
 * id. */
bool call_assume_unknown(struct call *call, struct slice id);
/* After a rejection: if the parser has a second translation, resets the call and returns true. */
bool call_fall_back(struct call *call);

/* Splits a request into `n` idempotent commands, and returns the index of the command to prepare
 * now. The request is parsed again after each success, and ends at the first error. The parts are
 * not atomic: a retry of the request repeats the applied parts and goes on with the rest. */
unsigned call_part(struct call *call, unsigned n);
/* After a success: if the request has a further part, resets the call and returns true. */
bool call_next_part(struct call *call);

/* ---- Rendering ---- */

/* Takes the result from the payload of an outcome or answer, which must outlive the rendering. */
void call_take_result(struct call *call, struct slice payload);

/* True if the provider must send the request again. That is so after a temporary error or an
 * unknown outcome. It is also so if a route's must_complete request has failed for a cause that the
 * operator can remove (refusal_has_remedy). */
bool call_is_retryable(struct call *call);
/* True if the problem has the status 401 or 403, as for a wrong credential, a barred address or a
 * disabled provider. */
bool call_is_denied(const struct call *call);
/* True if the problem is a wrong credential, and settings->previous_until_ms is more than a day
 * from now. Nearer to that end of a rotation, the request may be the retry of a bet that was
 * applied under the previous credential, and a final error would deny that bet. */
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
/* Writes call_balance as a JSON number. Writes nothing if the result has no balance. */
void call_put_balance(struct call *call, const char *key, uint8_t scale);
/* Like call_put_balance, for a protocol that shows cash and bonus funds as two numbers. */
void call_put_balances(struct call *call, const char *cash_key, const char *bonus_key,
                       uint8_t scale);
/* Writes a record's seq as a string: the wallet's own id of a transaction. */
void call_put_seq(struct call *call, const char *key, uint64_t seq);
/* Copies a text field of the request, if it has one. */
void call_echo(struct call *call, const char *key);
/* The problem in one sentence. */
const char *call_message(const struct call *call);

#endif
