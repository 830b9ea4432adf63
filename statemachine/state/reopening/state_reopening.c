#include "statemachine/state/reopening/state_reopening.h"

#include "statemachine/state/state_private.h"

static const char phase_key[] = "phase";

int state_load_reopening(struct state *s, struct fault *fault)
{
    struct slice value;
    int rc = layers_get(&s->layers, TABLE_REOPENING, slice_of(phase_key), &value, fault);

    if (rc < 1) {
        return rc;
    }
    struct cursor in = cursor_over(value);

    s->reopening = reopening_take(&in);
    return in.failed || in.left > 0 ? state_damaged(fault, "row", slice_of(phase_key)) : 0;
}

void state_put_reopening(struct state *s)
{
    assert(!s->layers.drafting);
    bytes_clear(&s->value);
    reopening_append(&s->value, &s->reopening);
    state_put(s, TABLE_REOPENING, slice_of(phase_key));
}
