#include "statemachine/types/event_feed.h"

#include "statemachine/types/texts.h"

void event_position_append(struct bytes *out, const struct event_position *p)
{
    bytes_append_u64(out, p->seq);
    bytes_append_u64(out, p->action);
    bytes_append_u64(out, p->approval);
    bytes_append_u64(out, p->expired_ms);
    bytes_append_u64(out, p->expired_seq);
    bytes_append_u64(out, p->check);
}

struct event_position event_position_take(struct cursor *in)
{
    struct event_position p;

    p.seq = cursor_u64(in);
    p.action = cursor_u64(in);
    p.approval = cursor_u64(in);
    p.expired_ms = cursor_u64(in);
    p.expired_seq = cursor_u64(in);
    p.check = cursor_u64(in);
    return p;
}

void event_item_append(struct bytes *out, const struct event_item *item)
{
    bytes_append_u8(out,
                    (uint8_t)(item->source | (item->segment.len > 0 ? EVENT_WITH_SEGMENT : 0)));
    event_position_append(out, &item->after);
    bytes_append_u32(out, (uint32_t)item->body.len);
    bytes_append(out, item->body.base, item->body.len);
    if (item->segment.len > 0) {
        text_append(out, item->segment);
    }
}

struct event_item event_item_take(struct cursor *in)
{
    const unsigned source = cursor_u8(in);
    struct event_item item = {.source = source & ~(unsigned)EVENT_WITH_SEGMENT};

    item.after = event_position_take(in);
    item.body.len = cursor_u32(in);
    item.body.base = (const char *)cursor_take(in, item.body.len);
    item.segment = source & EVENT_WITH_SEGMENT ? text_take_id(in) : slice_of("");
    in->failed |= item.source > EVENT_EXPIRY;
    return item;
}

void event_step_append(struct bytes *out, const struct event_step *step)
{
    bytes_append_u8(out, step->diverged);
    bytes_append_u8(out, step->more);
    bytes_append_u8(out, step->needs_entry);
    event_position_append(out, &step->start);
    event_position_append(out, &step->end);
    bytes_append(out, step->items.at, step->items.left);
}

struct event_step event_step_of(struct slice payload)
{
    struct event_step step = {.items = cursor_of(payload.base, payload.len)};

    step.diverged = cursor_u8(&step.items) != 0;
    step.more = cursor_u8(&step.items) != 0;
    step.needs_entry = cursor_u8(&step.items) != 0;
    step.start = event_position_take(&step.items);
    step.end = event_position_take(&step.items);
    return step;
}
