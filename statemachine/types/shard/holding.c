/* The data type of a holding: what one shard has under an id; holding.h has the contract.
 *
 * A holding lets a search for an id (api/shard/directory.c) tell the transaction that counts from
 * one that was retracted, or that belongs to a *stray*, the extra copy of a player who is on two
 * shards. A higher standing does not always win, because the search first weighs how well each
 * shard's transaction fits the request (enum owner_match), and whose it is.
 *
 * Reading a holding changes nothing. If two shards have each credited one payment of 100 to a
 * different player, both credits stand until one is taken back. */
#include "statemachine/types/shard/holding.h"

#include "statemachine/types/texts.h"

void holding_append(struct bytes *out, const struct holding *holding)
{
    bytes_append_u8(out, (uint8_t)holding->standing);
    text_append(out, holding->player);
    text_append(out, holding->currency);
    text_append(out, holding->record);
}

struct holding holding_take(struct cursor *in)
{
    struct holding holding;

    holding.standing = cursor_u8(in);
    holding.player = text_take_long_id(in);
    holding.currency = text_take_id(in);
    holding.record = text_take(in);
    in->failed |= holding.standing > STANDING_OWN;
    if (in->failed) {
        holding.player = slice_of("");
    }
    return holding;
}
