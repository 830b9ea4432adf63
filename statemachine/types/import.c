/* The payload of COMMAND_IMPORT (feature level 6): a transaction that the casino's previous wallet
 * has booked.
 *
 * These checks see only the form of a row. The ledger cannot check that the previous wallet has
 * booked the transaction, or that the opening balance includes it, and an import cannot be removed.
 * An imported amount can still become money: the rollback of an imported bet of 10 pays the player
 * 10. No allowance would have counted that money, so a key with an allowance cannot import
 * transactions. features/import/import.c says which imports are rejected. */
#include "statemachine/types/import.h"

#include <assert.h>

#include "statemachine/types/specs/record_fields.h"

void import_row_append(struct bytes *out, struct import_row row)
{
    bytes_append_u8(out, (uint8_t)row.type);
    bytes_append(out, row.reference.base, row.reference.len);
}

struct import_row import_row_of(const struct command *c)
{
    assert(c->payload.len > 0);
    return (struct import_row){(uint8_t)c->payload.base[0],
                               {c->payload.base + 1, c->payload.len - 1}};
}

static const char *play_error(const struct command *c, struct import_row row)
{
    if (c->gateway.len > 0) {
        return "gateway: a bet, win or rollback has a provider instead";
    }
    if (c->bet.len > 0 && row.type != COMMAND_WIN) {
        return "bet: only a win names a bet";
    }
    if (row.type == COMMAND_BET && c->win_kind != WIN_PLAIN && c->win_kind != WIN_FREESPIN) {
        return "kind: the only kind of a bet is freespin";
    }
    return row.reference.len == 0 || long_id_valid(row.reference) ? NULL : "reference: not an id";
}

#define LISTED(name, ...) #name ", "

static const char *payment_error(const struct command *c, struct import_row row)
{
    if (!slice_equal(c->gateway, c->principal)) {
        return "gateway: a payment needs one, and has no provider";
    }
    if ((c->round.len | c->game.len | c->bet.len | row.reference.len) != 0 ||
        c->win_kind != WIN_PLAIN || command_has_provider_fields(c)) {
        return "a payment has no round, game, kind, " PROVIDER_FIELDS(LISTED) "bet or reference";
    }
    return NULL;
}

const char *import_row_error(const struct command *c)
{
    const struct import_row row = import_row_of(c);
    const bool begins =
        row.type == COMMAND_BET || row.type == COMMAND_WIN || row.type == COMMAND_DEPOSIT;
    const bool is_play =
        row.type == COMMAND_BET || row.type == COMMAND_WIN || row.type == COMMAND_ROLLBACK;

    if (!begins && !is_play && row.type != COMMAND_REFUND && row.type != COMMAND_CHARGEBACK &&
        row.type != COMMAND_REVERSAL) {
        return "type: expected bet, win, rollback, deposit, refund, chargeback or reversal";
    }
    if (c->id.len == 0 && row.type != COMMAND_REVERSAL) {
        return "missing field: id";
    }
    if (begins != (c->original.len == 0)) {
        return begins ? "original: a bet, win or deposit has none" : "missing field: original";
    }
    return is_play ? play_error(c, row) : payment_error(c, row);
}
