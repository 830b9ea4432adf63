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
