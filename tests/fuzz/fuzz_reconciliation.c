/* The payloads and rows of saved reconciliations. Each input goes to every decoder. */
#include <assert.h>

#include "statemachine/types/staff/reconciliation.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static bool is_valid(enum command_type type, struct slice payload)
{
    return reconciliation_command_valid(
        &(struct command){type, .name = slice_of("a"), .payload = payload});
}

/* The rules read a valid payload without further checks, as these loops do. */
static void check_part(const struct save_step *step)
{
    struct cursor in = cursor_of(step->data.base, step->data.len);

    for (unsigned number = step->staged + 1U; in.left > 0; number++) {
        struct slice fields = blob_take(&in);

        assert(!in.failed && fields.len <= DIFFERENCE_BYTES_MAX && number <= SAVED_DIFFERENCES_MAX);
    }
}

static void check_numbers(struct slice payload)
{
    struct cursor in = cursor_of(payload.base, payload.len);

    for (unsigned n = 1; in.left > 0; n++) {
        unsigned number = cursor_u16(&in);

        assert(number >= n && n <= RESOLVED_PER_COMMAND_MAX);
    }
}

/* What was decoded encodes to the bytes that were consumed. Empties `again`. */
static void check_round_trip(struct slice input, const struct cursor *in, struct bytes *again)
{
    assert(in->failed ||
           slice_equal(slice_of_bytes(again), (struct slice){input.base, input.len - in->left}));
    bytes_clear(again);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    const struct slice input = {(const char *)data, size};
    const struct save_step step = save_step_decode(input);
    struct cursor in = cursor_of(data, size);
    const struct reconciliation r = reconciliation_take(&in);
    struct bytes again = {0};

    reconciliation_append(&again, &r);
    check_round_trip(input, &in, &again);

    in = cursor_of(data, size);
    const struct saved_difference difference = saved_difference_take(&in);

    saved_difference_append(&again, &difference);
    check_round_trip(input, &in, &again);

    if (is_valid(COMMAND_RECONCILIATION_SAVE, input)) {
        save_step_append(&again, &step);
        assert(slice_equal(slice_of_bytes(&again), input));
    }
    if (is_valid(COMMAND_RECONCILIATION_PART, input)) {
        check_part(&step);
    }
    if (is_valid(COMMAND_RECONCILIATION_RESOLVE, input)) {
        check_numbers(input);
    }
    bytes_release(&again);
    return 0;
}
