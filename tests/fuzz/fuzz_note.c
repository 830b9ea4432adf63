/* A note as a command's payload and as a row, and any text as a search folds it. */
#include <assert.h>

#include "statemachine/base/fold.h"
#include "statemachine/base/utf8.h"
#include "statemachine/types/staff/note.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    const struct slice input = {(const char *)data, size};
    const struct command c = {COMMAND_PLAYER_NOTE, .id = slice_of("n1"), .payload = input};
    struct cursor in = cursor_of(data, size);
    const struct note note = note_take(&in);
    struct bytes out = {0};

    assert(!note_command_valid(&c) || utf8_valid(note_of_command(&c).text));
    if (!in.failed && in.left == 0) {
        note_append(&out, &note);
        assert(slice_equal(slice_of_bytes(&out), input));
        bytes_clear(&out);
    }
    fold_append(&out, input);
    assert(out.len <= 11 * size && utf8_valid(slice_of_bytes(&out)));
    bytes_release(&out);
    return 0;
}
