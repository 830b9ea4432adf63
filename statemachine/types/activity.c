/* Encodes QUERY_ACTIVITY and its answer; activity.h has the contract. */
#include "statemachine/types/activity.h"

void activity_request_append(struct bytes *out, const struct activity_request *request)
{
    bytes_append_u64(out, request->end_ms);
    bytes_append_u64(out, request->cutoff_ms);
    bytes_append_u64(out, request->resume_seq);
    bytes_append(out, request->players.base, request->players.len);
}

struct activity_request activity_request_of(struct slice payload)
{
    struct cursor in = cursor_of(payload.base, payload.len);
    struct activity_request request;

    request.end_ms = cursor_u64(&in);
    request.cutoff_ms = cursor_u64(&in);
    request.resume_seq = cursor_u64(&in);
    request.players = (struct slice){(const char *)in.at, in.failed ? 0 : in.left};
    return request;
}

void activity_step_append(struct bytes *out, const struct activity_step *step)
{
    bytes_append_u8(out, step->is_unindexed);
    bytes_append_u64(out, step->resume_seq);
    bytes_append(out, step->items.at, step->items.left);
}

struct activity_step activity_step_of(struct slice payload)
{
    struct activity_step step = {.items = cursor_of(payload.base, payload.len)};

    step.is_unindexed = cursor_u8(&step.items) != 0;
    step.resume_seq = cursor_u64(&step.items);
    return step;
}

void activity_append(struct bytes *out, const struct activity *activity)
{
    bytes_append_u64(out, activity->entry_ms);
    bytes_append_u8(out, (uint8_t)activity->entry_type);
    bytes_append_u64(out, activity->session_ms);
    notebook_append(out, &activity->notebook);
}

struct activity activity_take(struct cursor *in)
{
    struct activity activity;

    activity.entry_ms = cursor_u64(in);
    activity.entry_type = cursor_u8(in);
    activity.session_ms = cursor_u64(in);
    activity.notebook = notebook_take(in);
    return activity;
}
