/* The data type of a rejection by a cluster that was not open; rejection.h has the contract.
 *
 * The ledger has no record of such a rejection, so that the transaction's id stays free for the
 * next attempt. The list shows staff which transactions still wait, and a plain opening is refused
 * while any entry is unresolved.
 *
 * An entry describes the latest attempt, for a person to read. It lacks the rest of the command, so
 * Florin cannot retry the transaction from it: the sender must send the transaction again.
 *
 * An empty list does not prove that nothing is missing. A lost transaction that nobody has resent
 * is not on it. Nor is a rejection that came while REJECTIONS_MAX entries were unresolved; that
 * only sets `overflowed`, after which the opening must be forced. features/reopening/resend.c names
 * the other rejections that stay off the list. */
#include "statemachine/types/reopening/rejection.h"

#include "statemachine/types/texts.h"

void rejection_append(struct bytes *out, const struct rejection *r)
{
    bytes_append_u8(out, r->resolved);
    bytes_append_u8(out, (uint8_t)r->type);
    bytes_append_u16(out, (uint16_t)r->cause);
    bytes_append_u64(out, r->at_ms);
    text_append(out, r->principal);
    text_append(out, r->id);
    text_append(out, r->player);
    text_append(out, r->currency);
    text_append(out, r->amount);
}

struct rejection rejection_take(struct cursor *in)
{
    struct rejection r;

    r.resolved = cursor_u8(in) != 0;
    r.type = cursor_u8(in);
    r.cause = cursor_u16(in);
    r.at_ms = cursor_u64(in);
    r.principal = text_take_id(in);
    r.id = text_take_long_id(in);
    r.player = text_take_long_id(in);
    r.currency = text_take_id(in);
    r.amount = text_take_long_id(in);
    return r;
}
