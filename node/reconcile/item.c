/* Reduces a statement's row or a ledger record to what a reconciliation compares.
 *
 * Rows and records become the same kind of item, so that one sort brings both sides of each id
 * together, and the comparison needs only one id's items in memory. Currencies are put in upper
 * case, so "eur" in a file matches EUR. Ids and players keep their case.
 *
 * A type's name depends on the counterparty. In a provider's statement, a "payout" is a win and a
 * "refund" a rollback; in a gateway's, they are a withdrawal and a refund. A name that is not
 * listed is never guessed. item_decode checks nothing, and must get only the output of
 * item_encode. */
#include "node/reconcile/item.h"

#include <ctype.h>

#include "statemachine/files/csv/table.h"
#include "statemachine/files/sorter.h"

static const struct {
    const char *name;
    int direction;
    const char *of_provider, *of_gateway;
} types[ITEM_TYPES] = {
    [ITEM_UNTYPED] = {"", 0, "", ""},
    [ITEM_BET] = {"bet", -1, "bet|stake|wager|debit", ""},
    [ITEM_WIN] = {"win", 1, "win|payout|credit|result|jackpot|promo|promo payout", ""},
    [ITEM_ROLLBACK] = {"rollback", 0, "rollback|refund|cancel|void|reversal", ""},
    [ITEM_ADJUST] = {"adjust", 0, "adjust|adjustment", ""},
    [ITEM_DEPOSIT] = {"deposit", 1, "", "deposit|charge|payment"},
    [ITEM_WITHDRAWAL] = {"withdrawal", -1, "", "withdrawal|withdraw|payout"},
    [ITEM_REFUND] = {"refund", -1, "", "refund"},
    [ITEM_CHARGEBACK] = {"chargeback", -1, "", "chargeback|dispute"},
    [ITEM_REVERSAL] = {"reversal", 1, "",
                       "reversal|chargeback reversal|dispute reversal|refund failure|withdrawal "
                       "return|payout return"},
    [ITEM_UNCAPTURED] = {"uncaptured", -1, "",
                         "uncaptured|partial capture reversal|charge failure"},
    [ITEM_ROUND] = {"round", 0, "", ""},
    [ITEM_SKIP] = {"skip", 0, "skip|round close", "skip"},
};

const char *item_type_name(enum item_type type)
{
    return types[type].name;
}

int item_type_direction(enum item_type type)
{
    return types[type].direction;
}

bool item_type_follows_payment(enum item_type type)
{
    return type == ITEM_REFUND || type == ITEM_CHARGEBACK || type == ITEM_REVERSAL;
}

enum item_type item_type_parse(struct slice name, enum account_kind counterparty)
{
    for (enum item_type t = ITEM_BET; t < ITEM_TYPES; t++) {
        if ((counterparty != ACCOUNT_GATEWAY && csv_name_in(name, types[t].of_provider)) ||
            (counterparty != ACCOUNT_PROVIDER && csv_name_in(name, types[t].of_gateway))) {
            return t;
        }
    }
    return ITEM_UNTYPED;
}

static void copy(char *to, size_t size, struct slice text)
{
    size_t len = text.len < size ? text.len : size - 1;

    if (len > 0) {
        memcpy(to, text.base, len);
    }
    to[len] = '\0';
}

void item_set_own_id(struct item *item, struct slice id)
{
    copy(item->own_id, sizeof item->own_id, id);
}

void item_set_names(struct item *item, struct slice id, struct slice player, struct slice currency)
{
    copy(item->id, sizeof item->id, id);
    copy(item->player, sizeof item->player, player);
    copy(item->currency, sizeof item->currency, currency);
    for (char *c = item->currency; *c != '\0'; c++) {
        *c = (char)toupper((unsigned char)*c);
    }
}

static void append_text(struct bytes *out, const char *text)
{
    bytes_append(out, text, strlen(text) + 1);
}

static void take_text(struct cursor *in, char *text)
{
    cursor_copy(in, text, strlen((const char *)in->at) + 1);
}

void item_encode(const struct item *item, bool key_has_player, struct bytes *out)
{
    bytes_clear(out);
    append_text(out, item->id);
    if (key_has_player) {
        append_text(out, item->player);
    }
    bytes_append_u8(out, item->in_file);
    sorter_append_number(out, item->position);
    if (!key_has_player) {
        append_text(out, item->player);
    }
    append_text(out, item->currency);
    append_text(out, item->payout);
    append_text(out, item->own_id);
    bytes_append(out, item, offsetof(struct item, in_file));
}

struct slice item_decode(struct cursor in, bool key_has_player, struct item *item)
{
    struct slice key = {(const char *)in.at, in.left};

    take_text(&in, item->id);
    if (key_has_player) {
        take_text(&in, item->player);
    }
    key.len -= in.left;
    item->in_file = cursor_u8(&in) != 0;
    item->position = sorter_take_number(&in);
    if (!key_has_player) {
        take_text(&in, item->player);
    }
    take_text(&in, item->currency);
    take_text(&in, item->payout);
    take_text(&in, item->own_id);
    cursor_copy(&in, item, offsetof(struct item, in_file));
    return key;
}
