/* Reads and narrows the rights inside a key's stored row (state/rows.h).
 *
 * After a restore, the shards can have different rows of one key, and the older row may have rights
 * that were taken away since. A repair must not give those rights back. So the merged row has only
 * the scopes that both rows grant, the lower allowance, and the earlier expiry. The price is that a
 * right which was added on only one side may have to be granted again.
 *
 * The bytes of *row outside its rights stay as they are, including its secret and whether the key
 * is disabled.
 *
 * The repair (api/v1/shards/catalogue_merge.c) does not narrow the latest row by an older row that
 * the latest row's shard has knowingly replaced, so a right that was added in such a change
 * stays. */
#include "statemachine/types/staff/key_row.h"

#include "statemachine/types/staff/rights.h"
#include "statemachine/types/texts.h"

struct parts {
    struct slice head; /* role, disabled, hash, origin and principal */
    struct slice sealed;
    struct rights rights;
    struct cursor tail;
};

static bool split(struct slice row, struct parts *p)
{
    struct cursor in = cursor_of(row.base, row.len);

    cursor_take(&in, 2 + SECRET_HASH_BYTES + sizeof(uint64_t));
    text_take(&in);
    *p = (struct parts){.head = {row.base, row.len - in.left}};
    if (in.left > 0) {
        p->sealed = text_take(&in);
    }
    if (in.left > 0) {
        rights_take(&in, &p->rights);
    }
    p->tail = in;
    return !in.failed;
}

unsigned key_row_level(struct slice row)
{
    struct parts p;

    return split(row, &p) ? rights_level(&p.rights) : FEATURE_LEVEL_1;
}

void key_row_narrow(struct bytes *row, struct slice other)
{
    struct parts own, others;
    struct bytes narrowed = {0};

    if (!split(slice_of_bytes(row), &own) || !split(other, &others) ||
        !rights_restrict(&others.rights) || own.head.base[0] != others.head.base[0]) {
        return;
    }
    rights_intersect(&own.rights, &others.rights);
    bytes_append(&narrowed, own.head.base, own.head.len);
    text_append(&narrowed, own.sealed);
    rights_append(&own.rights, &narrowed);
    bytes_append(&narrowed, own.tail.at, own.tail.left);
    bytes_release(row);
    *row = narrowed;
}
