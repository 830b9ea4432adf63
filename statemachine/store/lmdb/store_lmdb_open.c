/* Opening the LMDB store: nothing of it is believed before the file is as long as it says.
 *
 * LMDB maps its file; a page behind the file's end is SIGBUS. Its last page number tells how long
 * the file must be, but for pages that a commit took and gave back without ever writing them: these
 * may lie behind the end. So every commit fills the file up to its last page (store_lmdb_fit), and
 * a file that is short was cut off; or the process died, or a copy was made, between the two steps,
 * and then the few pages that are missing are all in the list of free ones. */
#include "statemachine/store/lmdb/store_lmdb.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "statemachine/base/directory.h"
#include "statemachine/store/lmdb/store_lmdb_pages.h"

enum {
    FORMAT_BYTES = 2,     /* the format, the number of tables */
    UNWRITTEN_PAGES = 64, /* more than one commit takes and gives back */
    PART_BYTES = 2 << 20, /* what the disk writes in some milliseconds */
};

static const char format_name[] = "florin"; /* in the unnamed table, beside the tables' names */

#define X(table, name, properties) name,
const char *const store_lmdb_names[TABLE_COUNT] = {STORE_TABLES(X)};
#undef X

#define X(table, name, properties)                                                                 \
    static_assert(sizeof(name) - 1 <= STORE_TABLE_NAME_MAX, "table name is too long");
STORE_TABLES(X)
#undef X

/* How long the file is and should be, in pages. */
static int measure(struct store_lmdb *s, uint64_t *pages, uint64_t *expected, uint64_t *page_bytes)
{
    MDB_envinfo info;
    MDB_stat stat;
    struct stat st;
    mdb_filehandle_t fd;
    int rc;

    if ((rc = mdb_env_info(s->env, &info)) != 0 || (rc = mdb_env_stat(s->env, &stat)) != 0 ||
        (rc = mdb_env_get_fd(s->env, &fd)) != 0) {
        return rc;
    }
    if (fstat(fd, &st) != 0) {
        return errno;
    }
    *page_bytes = stat.ms_psize;
    *pages = (uint64_t)st.st_size / stat.ms_psize;
    *expected = (uint64_t)info.me_last_pgno + 1;
    return 0;
}

int store_lmdb_fit(struct store_lmdb *s, bool cut)
{
    uint64_t pages, expected, page_bytes;
    mdb_filehandle_t fd;
    int rc = measure(s, &pages, &expected, &page_bytes);

    if (rc != 0 || pages == expected || (pages > expected && !cut)) {
        return rc;
    }
    rc = mdb_env_get_fd(s->env, &fd);
    if (rc != 0) {
        return rc;
    }
    return ftruncate(fd, (off_t)(expected * page_bytes)) == 0 ? 0 : errno;
}

/* How many pages from `first` on are in the list of free ones. Each stands there once. */
static int count_free(struct store_lmdb *s, uint64_t first, uint64_t *count)
{
    MDB_cursor *cursor = NULL;
    MDB_txn *txn;
    MDB_val k, v;
    int rc = mdb_txn_begin(s->env, NULL, MDB_RDONLY, &txn);

    *count = 0;
    if (rc != 0) {
        return rc;
    }
    rc = mdb_cursor_open(txn, FREE_TABLE, &cursor);
    while (rc == 0 && (rc = mdb_cursor_get(cursor, &k, &v, MDB_NEXT)) == 0) {
        const size_t *list = v.mv_data; /* a count, then so many page numbers */
        size_t i;

        if (v.mv_size < sizeof *list || list[0] > v.mv_size / sizeof *list - 1) {
            rc = MDB_CORRUPTED;
        }
        for (i = 1; rc == 0 && i <= list[0]; i++) {
            *count += list[i] >= first;
        }
    }
    if (cursor != NULL) { /* the end of a transaction that only reads leaves it */
        mdb_cursor_close(cursor);
    }
    mdb_txn_abort(txn);
    return rc == MDB_NOTFOUND ? 0 : rc;
}

/* Nothing that LMDB keeps for itself lies behind the file's end: its list may be read. */
static bool may_count(struct store_lmdb *s)
{
    mdb_filehandle_t fd;

    return mdb_env_get_fd(s->env, &fd) == 0 && lmdb_pages_refuse(fd) == NULL;
}

int store_lmdb_check_length(struct store_lmdb *s, struct fault *fault)
{
    uint64_t pages = 0, expected = 0, page_bytes = 0, unwritten;
    char how[128];
    int rc = measure(s, &pages, &expected, &page_bytes);

    if (rc != 0) {
        return store_lmdb_fault(s, "open", rc, fault);
    }
    if (pages >= expected) {
        return 0;
    }
    snprintf(how, sizeof how, "%llu bytes, and it was %llu",
             (unsigned long long)(pages * page_bytes), (unsigned long long)(expected * page_bytes));
    if (expected - pages > UNWRITTEN_PAGES || !may_count(s)) {
        return store_lmdb_damage(s, "the file was cut off", how, fault);
    }
    rc = count_free(s, pages, &unwritten);
    if (rc != 0) {
        return store_lmdb_fault(s, "the list of free pages", rc, fault);
    }
    return unwritten == expected - pages ? 0
                                         : store_lmdb_damage(s, "the file was cut off", how, fault);
}

static MDB_val format_key(void)
{
    return (MDB_val){sizeof format_name - 1, (void *)(uintptr_t)format_name};
}

static bool has_name(const struct store_lmdb *s, MDB_txn *txn, const char *name)
{
    MDB_val k = store_lmdb_val(slice_of(name)), v;

    return mdb_get(txn, s->unnamed, &k, &v) != MDB_NOTFOUND;
}

int store_lmdb_format(struct store_lmdb *s, MDB_txn *txn, int *tables, struct fault *fault)
{
    MDB_val k = format_key(), v;
    const uint8_t *format;
    MDB_stat stat;
    int rc;

    if ((!s->borrowed && (rc = mdb_dbi_open(txn, NULL, 0, &s->unnamed)) != 0) ||
        (rc = mdb_stat(txn, s->unnamed, &stat)) != 0) {
        return store_lmdb_fault(s, "open", rc, fault);
    }
    *tables = 0;
    if (stat.ms_entries == 0) {
        return 0;
    }
    rc = mdb_get(txn, s->unnamed, &k, &v);
    if (rc == MDB_NOTFOUND) {
        return fault_set(fault,
                         "store %s: it was written before values had checksums: replace this node",
                         s->folder);
    }
    format = v.mv_data;
    if (rc != 0 || v.mv_size != FORMAT_BYTES || format[0] < FILE_FORMAT) {
        return store_lmdb_fault(s, "its format", rc == 0 ? MDB_CORRUPTED : rc, fault);
    }
    if (format[0] > FORMAT_WITH_BLOCKS || format[1] > TABLE_COUNT) {
        return fault_set(fault,
                         "store %s: it has a newer format than this program knows; upgrade florind",
                         s->folder);
    }
    /* The record has no checksum. With a lower count, whole tables would read as empty. */
    if (format[1] < TABLE_COUNT && has_name(s, txn, store_lmdb_names[format[1]])) {
        return store_lmdb_damage(s, "its format", "the file has more than it says", fault);
    }
    *tables = format[1];
    return format[0];
}

/* Opens or creates a table. Without `create`, a missing database means corruption. */
static int open_table(struct store_lmdb *s, MDB_txn *txn, enum store_table table, bool create,
                      struct fault *fault)
{
    const char *what = store_lmdb_names[table];
    bool in_runs = store_lmdb_runs_of(table) >= 0;
    int rc = mdb_dbi_open(txn, what, create ? MDB_CREATE : 0, &s->trees[table].dbi);

    if (rc == 0 && in_runs) {
        what = "runs";
        rc = store_runs_open(s, txn, table, create);
    }
    if (rc == 0 && in_runs && create) {
        what = store_lmdb_names[table];
        rc = store_manifest_create(s, txn, table);
    }
    if (rc != 0) {
        rc = rc == MDB_NOTFOUND || rc == MDB_INCOMPATIBLE ? MDB_CORRUPTED : rc;
        return store_lmdb_fault(s, what, rc, fault);
    }
    return 0;
}

static int write_format(struct store_lmdb *s, MDB_txn *txn, bool is_new, int n_tables,
                        struct fault *fault)
{
    const uint8_t now[FORMAT_BYTES] = {s->packs ? FORMAT_WITH_BLOCKS : FILE_FORMAT,
                                       (uint8_t)n_tables};
    MDB_val k = format_key(), v = {sizeof now, (void *)(uintptr_t)now};
    int rc = mdb_put(txn, s->unnamed, &k, &v, 0);

    if (rc == 0 && is_new) {
        rc = store_early_none(s, txn);
    }
    return rc == 0 ? 0 : store_lmdb_fault(s, "open", rc, fault);
}

/* Opens the file's tables that are not open yet, and creates more until there are `wanted`. */
static int open_tables(struct store_lmdb *s, int wanted, struct fault *fault)
{
    MDB_txn *txn;
    int rc = mdb_txn_begin(s->env, NULL, 0, &txn);
    int format = FILE_FORMAT, in_file = s->n_tables, t;

    if (rc != 0) {
        return store_lmdb_fault(s, "open", rc, fault);
    }
    if (s->n_tables == 0 && (format = store_lmdb_format(s, txn, &in_file, fault)) < 0) {
        rc = -1;
    }
    s->packs |= format == FORMAT_WITH_BLOCKS;
    wanted = in_file > wanted ? in_file : wanted;
    for (t = s->n_tables; t < wanted && rc == 0; t++) {
        rc = open_table(s, txn, t, t >= in_file, fault);
    }
    if (rc == 0 && (format == 0 || in_file < wanted)) {
        rc = write_format(s, txn, format == 0, wanted, fault);
    }
    if (rc != 0) {
        mdb_txn_abort(txn);
        return rc;
    }
    rc = mdb_txn_commit(txn);
    if (rc == 0) {
        s->n_tables = wanted;
        rc = store_lmdb_fit(s, false);
    }
    return rc == 0 ? 0 : store_lmdb_fault(s, "open", rc, fault);
}

int store_lmdb_create_tables(struct store_lmdb *s, enum store_table last, struct fault *fault)
{
    int rc;

    if ((int)last < s->n_tables) {
        return 0;
    }
    pthread_mutex_lock(&s->tables_lock);
    rc = open_tables(s, (int)last + 1, fault);
    pthread_mutex_unlock(&s->tables_lock);
    return rc;
}

int store_lmdb_pack(void *impl, struct fault *fault)
{
    struct store_lmdb *s = impl;
    MDB_txn *txn;
    int rc;

    if (s->packs) {
        return 0;
    }
    if ((rc = mdb_txn_begin(s->env, NULL, 0, &txn)) != 0) {
        return store_lmdb_fault(s, "its format", rc, fault);
    }
    s->packs = true;
    rc = write_format(s, txn, false, s->n_tables, fault);
    if (rc != 0) {
        mdb_txn_abort(txn);
    } else if ((rc = mdb_txn_commit(txn)) != 0 || (rc = store_lmdb_fit(s, false)) != 0) {
        rc = store_lmdb_fault(s, "its format", rc, fault);
    }
    s->packs = rc == 0;
    return rc;
}

void store_lmdb_set_visible(struct store_lmdb *reader, int n_tables)
{
    int t;

    for (t = 0; t < TABLE_COUNT; t++) {
        reader->absent[t] = t >= n_tables;
    }
}

/* LMDB syncs its file, not the folder that names it: without this a new store could be gone after a
 * power cut although its first commit was durable. */
static int sync_folder(const char *folder)
{
    return directory_sync(folder) != 0 ? errno : 0;
}

void store_lmdb_on_assert(MDB_env *env, const char *message)
{
    struct store_lmdb *s = mdb_env_get_userctx(env);
    struct fault fault;

    store_lmdb_damage(s, "LMDB", message, &fault);
    if (s->on_damage != NULL) {
        s->on_damage(s->context, &fault);
    }
}

void store_lmdb_on_damage(struct store *store,
                          void (*on_damage)(void *context, const struct fault *fault),
                          void *context)
{
    struct store_lmdb *s = store->impl;

    s->on_damage = on_damage;
    s->context = context;
}

void store_lmdb_set_run_least(struct store *store, uint64_t keys)
{
    struct store_lmdb *s = store->impl;

    s->run_least = keys;
}

void store_lmdb_set_part(struct store *store, size_t bytes)
{
    struct store_lmdb *s = store->impl;

    s->part_bytes = bytes < PART_BYTES ? bytes : PART_BYTES;
}

int store_lmdb_look(struct store_lmdb *s, int format, struct fault *fault)
{
    s->format = format;
    return store_runs_renew(s, fault) != 0 ? -1 : store_early_renew(s, format, fault);
}

/* LMDB believes its first pages, so they are checked before it sees them. A new file has none. */
static int check_first_pages(const struct store_lmdb *s, const char *folder, struct fault *fault)
{
    char path[PATH_MAX];
    struct lmdb_meta meta;
    struct stat st;

    snprintf(path, sizeof path, "%s/data.mdb", folder);
    int fd = open(path, O_RDONLY | O_CLOEXEC);

    if (fd < 0) {
        return 0; /* LMDB makes it, or says why not */
    }
    const char *wrong =
        fstat(fd, &st) == 0 && st.st_size > 0 ? lmdb_pages_read_meta(fd, &meta) : NULL;

    close(fd);
    return wrong == NULL ? 0 : store_lmdb_damage(s, "open", wrong, fault);
}

/* Every commit rewrites the names and the list of free pages, and would spread their damage. */
static int check_own_trees(const struct store_lmdb *s, struct fault *fault)
{
    mdb_filehandle_t fd;
    const char *wrong = mdb_env_get_fd(s->env, &fd) == 0 ? lmdb_pages_refuse(fd) : NULL;

    return wrong == NULL ? 0 : store_lmdb_damage(s, STORE_OWN_TREES, wrong, fault);
}

static int open_env(struct store_lmdb *s)
{
    int rc, dead;

    if ((rc = mdb_env_set_userctx(s->env, s)) != 0 ||
        (rc = mdb_env_set_assert(s->env, store_lmdb_on_assert)) != 0 ||
        (rc = mdb_env_set_mapsize(s->env, s->map_bytes)) != 0 ||
        (rc = mdb_env_set_maxdbs(s->env, STORE_DATABASES)) != 0 ||
        (rc = mdb_env_open(s->env, s->folder, MDB_NOTLS | MDB_NORDAHEAD, 0600)) != 0) {
        return rc;
    }
    /* A reader that was killed would keep its old pages from being used again for ever. */
    return mdb_reader_check(s->env, &dead);
}

int store_lmdb_open(struct store *store, const char *folder, size_t map_bytes, struct fault *fault)
{
    struct store_lmdb *s = calloc(1, sizeof *s);
    int rc;

    if (s == NULL) {
        return fault_set(fault, "store %s: out of memory", folder);
    }
    snprintf(s->folder, sizeof s->folder, "%s", folder);
    snprintf(s->file, sizeof s->file, "%s/data.mdb", s->folder);
    s->tables_lock = (pthread_mutex_t)PTHREAD_MUTEX_INITIALIZER;
    s->map_bytes = map_bytes;
    s->part_bytes = PART_BYTES;
    store_runs_init(s);
    store_runs_hint(s);
    if (check_first_pages(s, folder, fault) != 0) {
        goto fail_free;
    }
    rc = mdb_env_create(&s->env);
    if (rc != 0) {
        store_lmdb_fault(s, "open", rc, fault);
        goto fail_free;
    }
    rc = open_env(s);
    if (rc != 0) {
        store_lmdb_fault(s, "open", rc, fault);
        goto fail_env;
    }
    if (store_lmdb_check_length(s, fault) != 0 || check_own_trees(s, fault) != 0) {
        goto fail_env;
    }
    if ((rc = store_lmdb_fit(s, false)) != 0) { /* before anything is written */
        store_lmdb_fault(s, "open", rc, fault);
        goto fail_env;
    }
    if (open_tables(s, TABLE_LEVEL_1_COUNT, fault) != 0) {
        goto fail_env;
    }
    store_lmdb_set_visible(s, s->n_tables);
    if ((rc = sync_folder(folder)) != 0 ||
        (rc = mdb_txn_begin(s->env, NULL, MDB_RDONLY, &s->read)) != 0 ||
        (rc = store_proof_open(s)) != 0) {
        store_lmdb_fault(s, "open", rc, fault);
        goto fail_env;
    }
    if (store_lmdb_look(s, FILE_FORMAT, fault) != 0) {
        goto fail_env;
    }
    store_lmdb_bind(s, store);
    return 0;

fail_env:
    mdb_txn_abort(s->read); /* NULL is fine */
    mdb_env_close(s->env);
fail_free:
    free_pages_release(&s->free);
    store_runs_release(s);
    free(s);
    return -1;
}
