/* An arena for copies of byte strings, such as the rows that were expanded from a block.
 *
 * A reader of the store borrows its rows, and may hold several at once. A row from a compressed
 * block has no lasting address, because the next read expands another block into the same buffer.
 * The arena gives such a row an address, without an allocation for each row or an owner who must
 * free it. The arena has no limit, and grows until it is cleared. */
#include "statemachine/store/copies.h"

#include <stdlib.h>
#include <sys/param.h>

#include "statemachine/base/alloc.h"

/* The first chunk is small enough for malloc's fastest path, and holds what most commands read. */
enum { FIRST_CHUNK_BYTES = 1000, CHUNK_BYTES = 32 << 10 };

struct copies_chunk {
    struct copies_chunk *older;
    char bytes[];
};

struct slice copies_add(struct copies *c, struct slice bytes)
{
    if (bytes.len == 0) {
        return slice_of("");
    }
    if (bytes.len > c->room - c->used) {
        size_t room = MAX(bytes.len, c->newest == NULL ? FIRST_CHUNK_BYTES : CHUNK_BYTES);
        struct copies_chunk *chunk = xmalloc(sizeof *chunk + room);

        chunk->older = c->newest;
        *c = (struct copies){chunk, 0, room};
    }
    const char *copy = memcpy(c->newest->bytes + c->used, bytes.base, bytes.len);

    c->used += bytes.len;
    return (struct slice){copy, bytes.len};
}

void copies_clear(struct copies *c)
{
    while (c->newest != NULL) {
        struct copies_chunk *chunk = c->newest;

        *c = (struct copies){.newest = chunk->older};
        free(chunk);
    }
}
