/* Lets any query that waits for the disk run in slices; slow_reads.h has the contract.
 *
 * Only reads of the store are kept. Each run reads the memtables afresh, so a kept result cannot
 * hide a newer write. A slice ends only between two reads: it neither interrupts a slow read nor
 * limits a query's CPU time.
 *
 * A query can lose its progress. All queries share the kept results, and all results are dropped
 * once they exceed SLOW_READS_BYTES. A checkpoint also drops every kept seek in a table that it has
 * written to. The query then waits for those reads again, but its answer is the same. */
#include "statemachine/store/slow_reads.h"

#include <assert.h>

/* The kept reads are rows in a memtable. The key, or name, of a row is u8 is_seek, u8 table and the
 * key that was read. Its value is a u8 that is 1 for a hit, and then the u16 length and bytes of
 * the key that a seek found, and the value found. An empty value marks a result that is out of
 * date. */
enum { NAME_HEAD_BYTES = 2, NAME_BYTES_MAX = NAME_HEAD_BYTES + STORE_KEY_MAX + 1 };
#define KEPT TABLE_META /* any table whose keys a set of changes hashes */

static int decode(struct slice row, struct store_read *read)
{
    struct cursor in = cursor_of(row.base, row.len);

    if (cursor_u8(&in) == 0) {
        return 0;
    }
    read->found.len = cursor_u16(&in);
    read->found.base = (const char *)cursor_take(&in, read->found.len);
    read->value.len = in.left;
    read->value.base = (const char *)cursor_take(&in, read->value.len);
    return 1;
}

static void keep(struct slow_reads *s, struct slice name, uint64_t hash,
                 const struct store_read *read, bool is_hit)
{
    struct bytes row = {0};

    bytes_append_u8(&row, is_hit);
    if (is_hit) {
        bytes_append_u16(&row, (uint16_t)read->found.len);
        bytes_append(&row, read->found.base, read->found.len);
        bytes_append(&row, read->value.base, read->value.len);
    }
    if (s->kept == NULL) {
        s->kept = changes_new();
    }
    changes_put(s->kept, KEPT, name, hash, slice_of_bytes(&row));
    bytes_release(&row);
}

static struct slice name_of(const struct store_read *read, char name[NAME_BYTES_MAX])
{
    assert(NAME_HEAD_BYTES + read->key.len <= NAME_BYTES_MAX);
    name[0] = (char)read->is_seek;
    name[1] = (char)read->table;
    if (read->key.len > 0) {
        memcpy(name + NAME_HEAD_BYTES, read->key.base, read->key.len);
    }
    return (struct slice){name, NAME_HEAD_BYTES + read->key.len};
}

int slow_reads_read(struct slow_reads *s, const struct store *store,
                    const uint8_t hash_key[CHANGES_HASH_KEY_BYTES], struct store_read *read,
                    struct fault *fault)
{
    char buffer[NAME_BYTES_MAX];
    const struct slice name = name_of(read, buffer);
    const struct change *kept =
        s->kept == NULL ? NULL
                        : changes_get(s->kept, KEPT, name, changes_hash(hash_key, KEPT, name));

    if (kept != NULL && kept->value_len > 0) {
        return decode(change_value(kept), read);
    }
    if (s->paused || !s->meter->may_read(s->meter->context)) {
        s->paused = s->wanted = true;
        return fault_set(fault, "state: the query has used up its slice");
    }
    int rc = read->is_seek ? store->seek(store->impl, read->table, read->key, &read->found,
                                         &read->value, fault)
                           : store->get(store->impl, read->table, read->key, &read->value, fault);

    if (rc >= 0 && s->meter->has_waited(s->meter->context)) {
        keep(s, name, changes_hash(hash_key, KEPT, name), read, rc == 1);
    }
    return rc;
}

/* A get is out of date if its key was written. A seek is out of date after any write to its table,
 * because a new key may come before the key that the seek found. */
static bool is_outdated(struct slice name, const struct changes *written,
                        const uint8_t hash_key[CHANGES_HASH_KEY_BYTES])
{
    const enum store_table table = (uint8_t)name.base[1];
    const struct slice key = {name.base + NAME_HEAD_BYTES, name.len - NAME_HEAD_BYTES};
    size_t n_written;

    changes_of(written, table, &n_written);
    return n_written > 0 &&
           (name.base[0] != 0 ||
            changes_get(written, table, key, changes_hash(hash_key, table, key)) != NULL);
}

void slow_reads_renew(struct slow_reads *s, const struct changes *written,
                      const uint8_t hash_key[CHANGES_HASH_KEY_BYTES])
{
    if (!s->wanted) {
        slow_reads_forget(s);
    }
    s->wanted = false;
    if (s->kept == NULL) {
        return;
    }
    size_t n;
    struct change *const *list = changes_of(s->kept, KEPT, &n);

    for (size_t i = 0; i < n; i++) {
        if (is_outdated(change_key(list[i]), written, hash_key)) {
            changes_replace(s->kept, list[i], slice_of(""));
        }
    }
}

bool slow_reads_is_full(const struct slow_reads *s)
{
    return s->kept != NULL && changes_size(s->kept) > SLOW_READS_BYTES;
}

void slow_reads_forget(struct slow_reads *s)
{
    changes_free(s->kept);
    s->kept = NULL;
}
