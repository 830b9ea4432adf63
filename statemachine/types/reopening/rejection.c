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
