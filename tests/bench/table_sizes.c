#include "tests/bench/table_sizes.h"

#include <sys/stat.h>

#include "statemachine/store/lmdb/store_lmdb.h"

/* All of its runs, including the unfinished output of a merge. */
static uint64_t table_bytes(MDB_txn *txn, enum store_table table)
{
    char name[STORE_NAME_BYTES];
    uint64_t bytes = 0;
    MDB_stat s;
    MDB_dbi dbi;

    for (unsigned slot = 0; slot < RUN_SLOTS; slot++) {
        if (mdb_dbi_open(txn, store_runs_name(table, slot, name), 0, &dbi) == 0 &&
            mdb_stat(txn, dbi, &s) == 0) {
            bytes += (s.ms_branch_pages + s.ms_leaf_pages + s.ms_overflow_pages) * s.ms_psize;
        }
    }
    return bytes;
}

static void print_size(const char *name, uint64_t bytes, uint64_t entries)
{
    if (bytes >= entries) {
        printf("bytes/entry: %-31s %.0f\n", name, (double)bytes / (double)entries);
    }
}

static void print_file(const struct cluster *c, const char *name, uint64_t entries)
{
    char path[sizeof c->folder + 32];
    struct stat file;

    snprintf(path, sizeof path, "%s/node1/%s", c->folder, name);
    if (stat(path, &file) == 0) {
        print_size(name, (uint64_t)file.st_size, entries);
    }
}

void table_sizes_print(struct cluster *c, uint64_t entries)
{
    char path[sizeof c->folder + 32];
    MDB_env *env = NULL;
    MDB_txn *txn = NULL;

    snprintf(path, sizeof path, "%s/node1/state", c->folder);
    if (mdb_env_create(&env) != 0 || mdb_env_set_maxdbs(env, STORE_DATABASES) != 0 ||
        mdb_env_open(env, path, MDB_RDONLY, 0) != 0 ||
        mdb_txn_begin(env, NULL, MDB_RDONLY, &txn) != 0) {
        cluster_die(c, "cannot read %s", path);
    }
    for (enum store_table t = 0; t < TABLE_COUNT; t++) {
        print_size(store_lmdb_names[t], table_bytes(txn, t), entries);
    }
    mdb_txn_abort(txn);
    mdb_env_close(env);
    print_file(c, "state/data.mdb", entries);
    print_file(c, "reports/reports.db", entries);
}
