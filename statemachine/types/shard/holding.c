/* A higher standing does not always win (api/shard/directory.c). In a search for an id, each shard
 * also reports a *match*, which says how well its transaction fits the request. A *stray* is the
 * extra copy of a player who is on two shards. A stray's match gives way to any match of another
 * copy of its player. Once the stray has been merged, its match gives way to any other match. Among
 * the rest, the better enum owner_match wins. The standing breaks a tie only between copies of one
 * player, or if one of the two is retracted. If two different players each have a deposit of 100
 * under one id, neither wins: a request without `player` gets shard_conflict.
 *
 * Reading a holding changes nothing. Both deposits stay credited until staff retract one, and
 * api/v1/shards/conflicts.c lists such ids. */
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
