/* One file of a store, to read only: a backup, or the state of a node that does not run. */
#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <stdlib.h>
#include <unistd.h>

#include "statemachine/store/lmdb/store_lmdb.h"
#include "statemachine/store/lmdb/store_lmdb_pages.h"

/* All of a file is being read. */
struct scrubbing {
    const char *path;
    struct store_watch watch;
    struct fault *fault;
    bool damaged;
    int rc;
};

/* LMDB must not go on, so its thread ends here, and leaves some kilobytes; the file is closed. */
static void end_thread(MDB_env *env, const char *message)
{
    const struct store_lmdb *s = mdb_env_get_userctx(env);
    struct scrubbing *c = s->context;

    c->rc = store_lmdb_damage(s, "LMDB", message, c->fault);
    mdb_env_close(env);
    pthread_exit(NULL);
}

/* Other transactions can use the handles that one has opened only after its commit. LMDB's error.
 */
static int publish_handles(struct store_lmdb *s)
{
    int rc = mdb_txn_commit(s->read);

    s->read = NULL;
    return rc != 0 ? rc : mdb_txn_begin(s->env, NULL, MDB_RDONLY, &s->read);
}

/* Binds the tables that the file has. */
static int find_tables(struct store_lmdb *s, struct fault *fault)
{
    int tables;
    int format = store_lmdb_format(s, s->read, &tables, fault);
    int rc = 0;
    int t;

    if (format < 0) {
        return -1;
    }
    for (t = 0; rc == 0 && t < TABLE_COUNT; t++) {
        rc = mdb_dbi_open(s->read, store_lmdb_names[t], 0, &s->trees[t].dbi);
        if (rc == MDB_NOTFOUND && t >= tables) {
            s->absent[t] = true;
            rc = 0;
        } else if (rc == 0 && store_lmdb_runs_of(t) >= 0) {
            rc = store_runs_open(s, s->read, t, false);
        }
    }
    if (rc != 0 || (rc = publish_handles(s)) != 0 || (rc = store_proof_open(s)) != 0) {
        rc = rc == MDB_NOTFOUND || rc == MDB_INCOMPATIBLE ? MDB_CORRUPTED : rc;
        return store_lmdb_fault(s, "open", rc, fault);
    }
    return store_lmdb_look(s, format, fault);
}

/* `scrubbing`: for a thread that only reads all of it; or NULL. */
static int open_file(struct store *store, const char *path, struct scrubbing *scrubbing,
                     struct fault *fault)
{
    struct store_lmdb *s = calloc(1, sizeof *s);
    int rc;

    if (s == NULL) {
        return fault_set(fault, "store %s: out of memory", path);
    }
    snprintf(s->folder, sizeof s->folder, "%s", path);
    snprintf(s->file, sizeof s->file, "%s", path);
    s->context = scrubbing;
    s->damaged = scrubbing == NULL ? NULL : &scrubbing->damaged;
    rc = mdb_env_create(&s->env);
    if (rc != 0) {
        store_lmdb_fault(s, "open", rc, fault);
        free(s);
        return -1;
    }
    store_runs_init(s);
    rc = mdb_env_set_maxdbs(s->env, STORE_DATABASES);
    if (rc == 0 && (rc = mdb_env_set_userctx(s->env, s)) == 0) {
        rc = mdb_env_set_assert(s->env, scrubbing == NULL ? store_lmdb_on_assert : end_thread);
    }
    if (rc == 0) { /* otherwise LMDB maps as much as the writer did, which can be terabytes */
        rc = mdb_env_set_mapsize(s->env, 1);
    }
    if (rc == 0) { /* LMDB takes a file's own size when that is more than the map's */
        rc = mdb_env_open(s->env, path,
                          MDB_RDONLY | MDB_NOSUBDIR | MDB_NOLOCK | MDB_NOTLS | MDB_NORDAHEAD, 0);
    }
    if (rc == 0 && store_lmdb_check_length(s, fault) != 0) {
        goto fail_env;
    }
    if (rc != 0 || (rc = mdb_txn_begin(s->env, NULL, MDB_RDONLY, &s->read)) != 0) {
        store_lmdb_fault(s, "open", rc, fault);
        goto fail_env;
    }
    if (find_tables(s, fault) != 0) {
        goto fail_env;
    }
    store_lmdb_bind_reads(s, store);
    store->share = store_lmdb_share;
    store->split = store_lmdb_split;
    return 0;

fail_env:
    free_pages_release(&s->free);
    store_runs_release(s);
    mdb_txn_abort(s->read); /* NULL is fine */
    mdb_env_close(s->env);
    free(s);
    return -1;
}

/* LMDB believes what it finds about its own pages. */
static int look_before(struct scrubbing *c)
{
    const char *wrong;
    int fd = open(c->path, O_RDONLY | O_CLOEXEC);

    if (fd < 0) {
        return fault_set(c->fault, "%s: can't be opened: %s", c->path, strerror(errno));
    }
    wrong = lmdb_pages_refuse(fd);
    close(fd);
    c->damaged = wrong != NULL;
    return wrong == NULL ? 0 : fault_set(c->fault, "%s is damaged (%s)", c->path, wrong);
}

int store_lmdb_open_file(struct store *store, const char *path, struct fault *fault)
{
    struct scrubbing c = {.path = path, .fault = fault};

    return look_before(&c) != 0 ? -1 : open_file(store, path, NULL, fault);
}

/* ---- reading all of one ---- */

static bool not_stopped(void *context)
{
    const atomic_bool *const *stop = context;

    return !**stop;
}

static void *scrub(void *context)
{
    struct scrubbing *c = context;
    struct store store;

    c->rc = look_before(c);
    if (c->rc != 0) {
        return NULL;
    }
    c->rc = open_file(&store, c->path, c, c->fault);
    if (c->rc == 0) {
        c->rc = store.scrub(store.impl, c->watch, c->fault);
        store.close(store.impl);
    }
    return NULL;
}

int store_lmdb_scrub_file(const char *path, const atomic_bool *stop, struct fault *fault)
{
    return store_lmdb_scrub_file_watched(path, (struct store_watch){not_stopped, &stop}, fault);
}

int store_lmdb_scrub_file_watched(const char *path, struct store_watch watch, struct fault *fault)
{
    struct scrubbing c = {.path = path, .watch = watch, .fault = fault, .rc = -1};
    pthread_t thread;

    if (pthread_create(&thread, NULL, scrub, &c) != 0) {
        fault_set(fault, "%s: no thread to read it", path);
        return STORE_UNUSABLE;
    }
    pthread_join(thread, NULL);
    return c.rc >= 0 ? c.rc : c.damaged ? -1 : STORE_UNUSABLE;
}
