/* The data type of an attempt to confirm a withdrawal; confirmation.h has the contract.
 *
 * A gateway may pay a withdrawal out, and only then find its confirmation rejected, for example
 * because the player was frozen meanwhile. If the hold of a withdrawal of 100 then simply ended,
 * the player would have both the payout and the 100 in the wallet. The remembered attempt tells
 * staff who may have paid, when, and why the ledger refused. A hold remembers only one attempt: the
 * first refusal by the ledger stays, whoever tries later.
 *
 * An attempt is a doubt, and no proof of a payout. hold_may_be_paid in state/rows.h says when the
 * doubt still stands.
 *
 * An attempt keeps the hold from expiring, but does not revive a hold that has already ended. While
 * the doubt stands, a cancellation needs `not_paid` and a reason, unless it comes from the only
 * principal that has tried. A cancellation is refused while a confirmation waits for an approval
 * (rules/rules_hold.c). */
#include "statemachine/types/confirmation.h"

#include "statemachine/types/texts.h"

void confirmation_append(struct bytes *out, const struct confirmation *c)
{
    text_append(out, c->principal);
    bytes_append_u64(out, c->at_ms);
    bytes_append_u16(out, (uint16_t)c->verdict);
}

struct confirmation confirmation_take(struct cursor *in)
{
    struct confirmation c = {.principal = text_take_id(in)};

    c.at_ms = cursor_u64(in);
    c.verdict = cursor_u16(in);
    in->failed |= !verdict_known(c.verdict);
    return c;
}
