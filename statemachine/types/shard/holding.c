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
