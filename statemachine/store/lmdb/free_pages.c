/* Keeps a bitmap of an LMDB snapshot's free pages; free_pages.h has the contract.
 *
 * A commit changes only a few of LMDB's lists of free pages, so the bitmap is moved from snapshot
 * to snapshot instead of being built again. The pages of the lists that have gone are cleared
 * before those of the new lists are set, because a page can be in both.
 *
 * The main loop and the checkpointer each keep a bitmap. A snapshot from the store's `view`
 * (store.h) uses only free_pages_count, so its lookups do not notice an old copy of a page. After a
 * start, balances are read into the cache through such a snapshot (statemachine/recall.c). */
#include "statemachine/store/lmdb/free_pages.h"

#include <stdlib.h>

#include "statemachine/base/alloc.h"
#include "statemachine/store/lmdb/lmdb_page.h"

int free_pages_count(struct free_pages *f, MDB_env *env)
{
    MDB_envinfo info;
    int rc = mdb_env_info(env, &info);

    if (rc == 0) {
        f->n = (uint64_t)info.me_last_pgno + 1;
    }
    return rc;
}

static int mark_list(struct free_pages *f, MDB_val list, bool is_free)
{
    const uint8_t *at = list.mv_data;
    const size_t words = list.mv_size / sizeof(uint64_t);

    if (words == 0 || load_le64(at) >= words) {
        return MDB_CORRUPTED;
    }
    for (uint64_t i = load_le64(at); i > 0; i--) {
        const uint64_t page = load_le64(at + i * sizeof page);

        if (page < META_PAGES || page >= f->n || free_pages_in_use(f, page) != is_free) {
            return MDB_CORRUPTED;
        }
        f->bits[page / 8] ^= (uint8_t)(1 << page % 8);
    }
    f->listed = is_free ? f->listed + load_le64(at) : f->listed - load_le64(at);
    return 0;
}

/* Whether the other snapshot has the same list under this key. A long list that no commit has
 * rewritten is at the same address in both snapshots, which spares the comparison. */
static bool has_list(MDB_cursor *other, MDB_val key, MDB_val list)
{
    MDB_val there;

    return other != NULL && mdb_cursor_get(other, &key, &there, MDB_SET) == 0 &&
           there.mv_size == list.mv_size &&
           (there.mv_data == list.mv_data ||
            memcmp(there.mv_data, list.mv_data, list.mv_size) == 0);
}

/* Marks the pages of each list of `cursor` that `other` lacks. */
static int mark_difference(struct free_pages *f, MDB_cursor *cursor, MDB_cursor *other,
                           bool is_free)
{
    MDB_val key, list;
    int rc = mdb_cursor_get(cursor, &key, &list, MDB_FIRST);

    while (rc == 0) {
        rc = has_list(other, key, list) ? 0 : mark_list(f, list, is_free);
        if (rc == 0) {
            rc = mdb_cursor_get(cursor, &key, &list, MDB_NEXT);
        }
    }
    return rc == MDB_NOTFOUND ? 0 : rc;
}

static int grow(struct free_pages *f, MDB_env *env)
{
    const size_t had = f->bits == NULL ? 0 : f->n / 8 + 1;
    int rc = free_pages_count(f, env);
    const size_t needs = f->n / 8 + 1;

    if (needs > had) {
        uint8_t *bits = xreallocarray(f->bits, needs, 1);

        memset(bits + had, 0, needs - had);
        f->bits = bits;
    }
    return rc;
}

int free_pages_move(struct free_pages *f, MDB_txn *from, MDB_txn *to)
{
    MDB_cursor *before = NULL, *after = NULL;
    int rc = grow(f, mdb_txn_env(to));

    if (rc == 0) {
        rc = mdb_cursor_open(to, FREE_TABLE, &after);
    }
    if (rc == 0 && from != NULL && (rc = mdb_cursor_open(from, FREE_TABLE, &before)) == 0) {
        rc = mark_difference(f, before, after, false);
    }
    if (rc == 0) {
        rc = mark_difference(f, after, before, true);
    }
    mdb_cursor_close(before); /* NULL is fine */
    mdb_cursor_close(after);
    return rc;
}

void free_pages_release(struct free_pages *f)
{
    free(f->bits);
}
