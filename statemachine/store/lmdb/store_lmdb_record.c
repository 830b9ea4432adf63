/* What stands in the file for one record, and what is said when that, or the file, is bad.
 *
 * LMDB has no checksums: a flipped bit would be served as if it were true, or send a look-up past
 * the key that it searches. So each value ends with a CRC32C over its table, the number of the run
 * it is in (if any: a page of another run, or of one that is gone, is noticed too), its key and
 * itself. A block has that checksum inverted. */
#include "statemachine/store/lmdb/store_lmdb.h"

#include <errno.h>
#include <sys/statvfs.h>

#include "statemachine/base/crc32c.h"

enum {
    FULL_BYTES = 16 << 20
}; /* less than this left: a write that was cut short met a full disk */

/* LMDB says ENOSPC for a write that the disk refused whole, and EIO for one that it cut short. */
static bool is_full(const struct store_lmdb *s, int rc)
{
    struct statvfs fs;
    mdb_filehandle_t fd;

    return rc == ENOSPC || rc == EDQUOT ||
           (rc == EIO && mdb_env_get_fd(s->env, &fd) == 0 && fstatvfs(fd, &fs) == 0 &&
            (uint64_t)fs.f_bfree * fs.f_frsize < FULL_BYTES);
}

#define MAP_SETTING "(store_map_bytes)"

bool store_lmdb_map_is_full(const struct fault *no_room)
{
    return strstr(no_room->text, MAP_SETTING) != NULL;
}

bool store_lmdb_is_damage(const struct fault *fault)
{
    return strstr(fault->text, " is damaged (") != NULL;
}

int store_lmdb_fault(const struct store_lmdb *s, const char *what, int rc, struct fault *fault)
{
    if (rc == MDB_MAP_FULL) {
        fault_set(
            fault,
            "store %s: full: it reached its limit of %zu MiB; give it a larger limit " MAP_SETTING
            " in the configuration, and room on the disk, then start again",
            s->folder, s->map_bytes >> 20);
        return STORE_NO_ROOM;
    }
    if (is_full(s, rc)) {
        fault_set(fault, "store %s: %s: the disk is full: free some space", s->folder, what);
        return STORE_NO_ROOM;
    }
    /* Every failed write aborts its transaction and is reported itself, so this follows a read that
     * met damage. LMDB drops such an error when it opens a cursor, even in a write transaction, and
     * so do a prefetch and a step through the ledger. */
    if (rc == MDB_BAD_TXN) {
        return store_lmdb_damage(s, what, "an earlier read in this transaction failed", fault);
    }
    if (rc == STORE_BAD_PAGE) {
        return store_lmdb_damage(s, what, "a page that was to be changed is not intact", fault);
    }
    if (rc == MDB_CORRUPTED || rc == MDB_PAGE_NOTFOUND || rc == MDB_INVALID ||
        rc == MDB_CURSOR_FULL || rc == MDB_INCOMPATIBLE || rc == MDB_BAD_VALSIZE) {
        return store_lmdb_damage(s, what, mdb_strerror(rc), fault);
    }
    if (rc == EIO) {
        return fault_set(fault,
                         "store %s: %s: %s: the disk or its file system is failing: check it "
                         "before this node starts again",
                         s->folder, what, mdb_strerror(rc));
    }
    if (rc == EROFS) {
        return fault_set(fault,
                         "store %s: %s: %s: check the kernel log for disk errors, and that the "
                         "systemd unit has ReadWritePaths= for this directory",
                         s->folder, what, mdb_strerror(rc));
    }
    if (rc == EACCES || rc == EPERM) {
        return fault_set(fault, "store %s: %s: %s: check the owner and the mode of the directory",
                         s->folder, what, mdb_strerror(rc));
    }
    return fault_set(fault, "store %s: %s: %s", s->folder, what, mdb_strerror(rc));
}

int store_lmdb_damage(const struct store_lmdb *s, const char *what, const char *how,
                      struct fault *fault)
{
    if (s->damaged != NULL) {
        *s->damaged = true;
        return fault_set(fault, "%s is damaged (%s: %s)", s->file, what, how);
    }
    return fault_set(fault,
                     "%s is damaged (%s: %s): replace this node under a new node id, or restore a "
                     "backup; see docs/operating/troubleshooting.md",
                     s->file, what, how);
}

int store_lmdb_damaged_table(const struct store_lmdb *s, enum store_table table, const char *how,
                             struct fault *fault)
{
    char what[64];

    snprintf(what, sizeof what, "table %s", store_lmdb_names[table]);
    return store_lmdb_damage(s, what, how, fault);
}

static uint32_t checksum(enum store_table table, uint64_t run, const void *key, size_t key_len,
                         const void *value, size_t len)
{
    uint8_t head[1 + sizeof run + STORE_KEY_MAX];
    size_t n = 0;

    /* All at once: beginning costs more than some bytes. */
    head[n++] = (uint8_t)table;
    if (run != 0) {
        store_le64(head + n, run);
        n += sizeof run;
    }
    memcpy(head + n, key, key_len);
    return crc32c(crc32c(0, head, n + key_len), value, len);
}

int store_lmdb_take(const struct store_lmdb *s, enum store_table table, uint64_t run, MDB_val key,
                    MDB_val stored, struct slice *value, struct fault *fault)
{
    const uint8_t *base = stored.mv_data;
    size_t len;

    if (stored.mv_size < STORE_CHECK_BYTES || key.mv_size > STORE_KEY_MAX) {
        return store_lmdb_damaged_table(s, table, "a record of a wrong size", fault);
    }
    len = stored.mv_size - STORE_CHECK_BYTES;
    uint32_t stated = load_le32(base + len);
    uint32_t sum = checksum(table, run, key.mv_data, key.mv_size, base, len);
    bool is_block = stated == ~sum && store_table_is(table, STORE_PACKED);

    if (stated != sum && !is_block) {
        return store_lmdb_damaged_table(s, table, "a record has a wrong checksum", fault);
    }
    *value = (struct slice){stored.mv_data, len};
    return is_block ? STORE_IS_BLOCK : 0;
}

/* Reserves v->mv_size bytes. LMDB reuses the memory of single pages without clearing it, so a value
 * with a page of its own would be followed by old records, erased ones included. Such a page is
 * first reserved whole and cleared. */
static int reserve(MDB_cursor *cursor, MDB_val *k, MDB_val *v, unsigned flags)
{
    enum { PAGE_LEAST = 4096 };
    const size_t node = sizeof(struct node_head) + k->mv_size + v->mv_size + sizeof(uint16_t);
    MDB_stat stat;

    if (2 * node > PAGE_LEAST - sizeof(struct page_head) &&
        mdb_env_stat(mdb_txn_env(mdb_cursor_txn(cursor)), &stat) == 0) {
        MDB_val whole = {stat.ms_psize - sizeof(struct page_head), NULL};

        if (2 * node > whole.mv_size && v->mv_size < whole.mv_size) {
            int rc = mdb_cursor_put(cursor, k, &whole, MDB_RESERVE | flags);

            if (rc != 0) {
                return rc;
            }
            memset(whole.mv_data, 0, whole.mv_size);
            flags = MDB_CURRENT;
        }
    }
    return mdb_cursor_put(cursor, k, v, MDB_RESERVE | flags);
}

/* With `tail` behind the value, and the bits `inverted` of the checksum. */
static int put(MDB_cursor *cursor, enum store_table table, uint64_t run, struct slice key,
               struct slice value, struct slice tail, uint32_t inverted, unsigned flags)
{
    size_t len = value.len + tail.len;
    MDB_val k = store_lmdb_val(key);
    MDB_val v = {len + STORE_CHECK_BYTES, NULL};
    int rc = reserve(cursor, &k, &v, flags);
    uint8_t *at = v.mv_data;

    if (rc == 0) {
        memcpy(at, value.base, value.len);
        memcpy(at + value.len, tail.base, tail.len);
        store_le32(at + len, checksum(table, run, key.base, key.len, at, len) ^ inverted);
    }
    return rc;
}

int store_lmdb_put(MDB_cursor *cursor, enum store_table table, uint64_t run, struct slice key,
                   struct slice value, unsigned flags)
{
    return put(cursor, table, run, key, value, (struct slice){"", 0}, 0, flags);
}

int store_lmdb_put_block(MDB_cursor *cursor, enum store_table table, uint64_t run, struct slice key,
                         struct slice packed)
{
    return put(cursor, table, run, key, packed, (struct slice){"", 0}, UINT32_MAX, MDB_APPEND);
}

int store_lmdb_put_nth(MDB_cursor *cursor, enum store_table table, uint64_t run, uint64_t nth,
                       struct slice key, struct slice value, unsigned flags)
{
    uint8_t tail[STORE_NTH_BYTES];

    store_le32(tail, (uint32_t)nth);
    return put(cursor, table, run, key, value, (struct slice){(const char *)tail, sizeof tail}, 0,
               flags);
}

int store_lmdb_take_nth(const struct store_lmdb *s, enum store_table table, struct slice *value,
                        uint64_t *nth, struct fault *fault)
{
    if (value->len < STORE_NTH_BYTES) {
        return store_lmdb_damaged_table(s, table, "a record of a wrong size", fault);
    }
    value->len -= STORE_NTH_BYTES;
    *nth = load_le32((const uint8_t *)value->base + value->len);
    return 0;
}
