/* An item: a statement's row or a ledger record, reduced to what a reconciliation compares. Amounts
 * are in units of 10^-9 of their currency, so that they compare without knowing its scale. Plain
 * data; any thread. */
#ifndef FLORIN_RECONCILE_ITEM_H
#define FLORIN_RECONCILE_ITEM_H

#include "statemachine/files/csv/number.h"
#include "api/backend/movement.h"
#include "statemachine/types/record.h"

constexpr int ITEM_NO_TIME = -1;

struct amounts {
    nanos net; /* positive towards the player; in a row, only after statement_orient */
    nanos bet; /* only in a comparison by round: the stakes, so that the wins are net + bet */
};

struct item {
    struct amounts amounts;
    int64_t time_ms;
    struct slice shard; /* the shard of a record; borrowed from the ledger source */
    /* Of a gateway's record: a hash of its id or, for a reversal, of the id that it reverses, so
     * that a refund and its reversal have the same hash. Of a row that may be a part: a hash that
     * a copy of that row has too. */
    uint32_t pair_hash;
    uint32_t owner_hash; /* of such a row: a hash of its player, order and merchant account */
    enum verdict verdict;
    enum item_type type;
    bool no_amount;     /* the row gives no amount; a rollback then takes that of its record */
    bool in_progress;   /* a round that a later row may replace */
    bool continues;     /* a further step of a rollback that the provider sent as one list */
    bool unknown_type;  /* a row that may move money, but whose type its profile does not know */
    bool paid_twice;    /* a final settle has paid this win too, and still stands */
    bool of_webhook;    /* a record that the gateway's own event has booked */
    bool may_be_part;   /* a row that may share its transaction's amount with other rows */
    bool is_instalment; /* such a row whose type says that it does */
    bool of_other_merchant; /* a row of another merchant account than the gateway's */

    bool in_file;
    uint64_t position;               /* a row's line in the file, or a record's seq */
    char id[RECORD_ID_MAX + 1];      /* of the transaction or the round */
    char player[ID_MAX + 1];         /* may be empty */
    char payout[RECORD_ID_MAX + 1];  /* of a booked payout or return: the withdrawal's id */
    char currency[SHORT_ID_MAX + 1]; /* in upper case */
    /* The gateway's id of a refund or chargeback, whose `id` may be that of its payment. A reversal
     * has the id of what it reverses. Empty if unknown. */
    char own_id[RECORD_ID_MAX + 1];
};

const char *item_type_name(enum item_type type);
/* 1 if the type pays the player, -1 if it charges the player, 0 if it can do either. */
int item_type_direction(enum item_type type);
/* Recognizes a type's usual names in a provider's or gateway's statement; else ITEM_UNTYPED. */
enum item_type item_type_parse(struct slice name, enum account_kind counterparty);

/* Whether the type is a refund, a chargeback or a reversal. */
bool item_type_follows_payment(enum item_type type);

void item_set_own_id(struct item *item, struct slice id);
void item_set_names(struct item *item, struct slice id, struct slice player, struct slice currency);

/* Replaces *out with the item's encoding for the external sort. Encoded items sort by id, then by
 * player if `key_has_player`, then with the ledger's items before the file's, then by position. The
 * encoding contains pointers, so it is valid only within this process. */
void item_encode(const struct item *item, bool key_has_player, struct bytes *out);
/* Decodes an item, and returns its key: the encoded id, and the player if `key_has_player`. The key
 * borrows from `in`. */
struct slice item_decode(struct cursor in, bool key_has_player, struct item *item);

#endif
