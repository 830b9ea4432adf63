/* The inside of the LMDB store: store_lmdb.c (commits), store_lmdb_tree.c (reading and writing one
 * tree), store_lmdb_record.c (what stands in the file for one record, and its faults),
 * store_lmdb_rows.c (blocks of rows),
 * store_lmdb_runs.c and store_lmdb_walk.c (reading tables in sorted runs), store_lmdb_manifest.c
 * (which runs a table has), store_lmdb_merge.c, store_lmdb_fold.c, store_lmdb_work.c and
 * store_lmdb_pour.c (writing and merging them), store_lmdb_early.c (long commits in parts),
 * store_hints.c (which runs may have a key),
 * store_lmdb_open.c, store_lmdb_copy.c, store_lmdb_file.c (one file, to read only),
 * store_lmdb_split.c (dividing a table among readers),
 * store_lmdb_scrub.c and store_lmdb_pages.c (reading all of it), store_lmdb_proof.c (checking the
 * pages around one key). */
#ifndef FLORIN_STORE_LMDB_H
#define FLORIN_STORE_LMDB_H

#include <limits.h>
#include <lmdb.h>
#include <pthread.h>
#include <stdio.h>

#include "statemachine/store/lmdb/free_pages.h"
#include "statemachine/store/lmdb/read_ahead.h"
#include "statemachine/store/lmdb/store_lmdb_rows.h"
#include "statemachine/store/store.h"

enum {
    STORE_CHECK_BYTES = 4,  /* behind each value */
    STORE_NAME_BYTES = 32,  /* a database's name, at most */
    STORE_NTH_BYTES = 4,    /* before that, of a record that waits: which of its run it is */
    STORE_LEDGER_KEY = 8,   /* bytes of a key of it */
    FILE_FORMAT = 5,        /* of the file as a whole; no release has written a lower one */
    FORMAT_WITH_BLOCKS = 6, /* a record may be a block; only after store_lmdb_pack */
    STORE_IS_BLOCK = 1,     /* a result of store_lmdb_take */
};

/* One of LMDB's trees, as one reader sees it. */
struct store_tree {
    uint64_t last_seq;       /* ledger only: the record last asked for */
    struct read_ahead ahead; /* for steps of `cursor` */
    MDB_dbi dbi;
    MDB_cursor *cursor; /* made when first needed; bound to the reader's transaction */
    bool stale;         /* the cursor is from before the last renew */
    uint64_t run;       /* the number of the run in it; 0: none, or one of before there were runs */
    uint64_t counted;   /* its records are numbered, and so many; 0: they are not */
    uint64_t nth;       /* the number of the last one that was found, if they are */
    struct store_rows rows; /* of the record that was found last */
    struct lmdb_tree root;  /* as of the cursor's transaction */
    uint64_t checked_leaf;  /* since the cursor's last search; 0: none */
    bool proves_order;      /* see store_proof_demand_order */
    uint64_t ordered_leaf;  /* the last one whose order was checked; 0: none */
};

/* Numbers the tables of each layout: MERGED_INDEX_t is the count of merged tables before t. The
 * second constant of a row steps the enum back unless the row has that layout. */
#define X(t, name, properties)                                                                     \
    MERGED_INDEX_##t, MERGED_LAST_##t = MERGED_INDEX_##t - !(STORE_MERGED & (properties)),
enum { STORE_TABLES(X) MERGED_TABLES };
#undef X
#define X(t, name, properties)                                                                     \
    FOLDED_INDEX_##t, FOLDED_LAST_##t = FOLDED_INDEX_##t - !(STORE_FOLDED & (properties)),
enum { STORE_TABLES(X) FOLDED_TABLES };
#undef X

/* Tables in runs (store_lmdb_runs.c). */
enum {
    RUN_TABLES = MERGED_TABLES + FOLDED_TABLES,
    RUN_FANOUT = 4,  /* so many runs of one level become one of the next */
    RUN_LEVELS = 15, /* 0 to 14: beyond what any disk holds */
    RUN_SLOTS = 48,  /* databases of each merged table: a run, or the output of a merge, in each.
                        Without a merge under way no level has RUN_FANOUT runs: 46 at most */
    FOLD_SLOTS = 17, /* ... of each folded one: its own tree, the oldest run, in the first */
    RUN_LEAST_KEYS = 1024,       /* a run with fewer keys is written anew with the next commit's */
    RUN_LARGE_LEVEL = 5,         /* a million keys: such runs are merged sooner, and then retired */
    STORE_SPARE_PAGES = 1 << 16, /* retired runs are freed while fewer pages are free */
    STORE_DATABASES =
        TABLE_COUNT + MERGED_TABLES * (RUN_SLOTS - 1) + FOLDED_TABLES * (FOLD_SLOTS - 1),
};

struct store_run {
    uint8_t slot;
    uint8_t level;
    bool merging;     /* an input of its level's merge */
    uint64_t number;  /* never used twice in a table; goes into the checksums of what it holds */
    uint64_t written; /* how many keys were written for it, or at least as many as it holds; of one
                         that waits just as many, of a table's own tree 0 */
};

struct store_merge {
    uint8_t slot;  /* its output */
    uint8_t level; /* of its inputs, which are the runs of this level that are `merging` */
    uint64_t number;
    uint64_t taken; /* how many records of the inputs are in the output, or were superseded */
};

struct store_manifest {
    uint64_t next_number;
    uint64_t owed; /* for so many keys that were written, merges did not go on yet */
    unsigned n_runs, n_merges, n_retired;
    struct store_run runs[RUN_SLOTS]; /* from the youngest to the oldest */
    struct store_merge merges[RUN_LEVELS];
    struct store_run retired[RUN_SLOTS]; /* see store_lmdb_retire.c */
};

/* Where a walk is in one run: the first key that is not lower than what was asked for. */
struct store_place {
    enum { PLACE_UNKNOWN, PLACE_AT, PLACE_END } is;
    struct slice key, value;
};

struct store_hints;
struct lmdb_pages;
struct lmdb_tree;

/* A table in runs, as one reader sees it. Look-ups and walks have cursors of their own, so that one
 * does not cost the other its place. */
struct store_runs {
    struct store_manifest manifest;
    struct store_tree gets[RUN_SLOTS], walks[RUN_SLOTS];
    struct store_place places[RUN_SLOTS]; /* of the walk, by the run's place in the manifest */
    uint8_t asked[STORE_KEY_MAX + 1];     /* what the places are the answer to */
    size_t asked_len;
    struct store_hints *hints;      /* of a folded table; NULL: none, for a view */
    const struct store_hints *lent; /* a view's: the store's own, of whatever moment */
};

/* How far each merge of a table is to go on for what is owed. */
struct store_plan {
    bool made;
    unsigned n;
    struct {
        uint64_t number; /* the merge's */
        uint64_t left;   /* records */
    } merges[RUN_LEVELS];
};

/* How far the runs that wait are folded. */
struct store_progress {
    bool planned;              /* since the last commit */
    uint64_t left;             /* records, before the next one */
    uint64_t until;            /* the youngest run that takes part; 0: none is being folded */
    uint64_t done[FOLD_SLOTS]; /* records, by slot */
    size_t last_len;           /* the last key that was put */
    uint8_t last[STORE_KEY_MAX];
};

/* How far what commits left is done. */
struct store_fold {
    struct store_progress waiting[FOLDED_TABLES];
    struct store_plan plans[MERGED_TABLES];
};

struct store_lmdb {
    MDB_env *env;
    struct store_tree trees[TABLE_COUNT]; /* of tables that are not in runs */
    struct store_runs *runs[RUN_TABLES];
    struct store_fold fold; /* the checkpointer's */
    MDB_dbi unnamed;        /* the names of all, the format, the manifests */
    MDB_txn *read;
    struct free_pages free; /* as of `read` */
    MDB_txn *base; /* the checkpointer's: reads the commit that its transaction starts from */
    struct free_pages base_free;
    const uint8_t *map; /* LMDB's mapping of the file */
    size_t page_bytes;
    /* The checkpointer holds the lock while it creates tables, and readers while they begin a
     * transaction, so a reader has a handle for every table in its snapshot. Unused in views. */
    pthread_mutex_t tables_lock;
    int n_tables; /* in the file's newest commit */
    int format;   /* of the file, as of `read` */
    size_t map_bytes;
    uint64_t run_least;   /* RUN_LEAST_KEYS */
    uint64_t spare_pages; /* STORE_SPARE_PAGES */
    size_t part_bytes;    /* of what a long commit puts before itself */
    bool packs;           /* the file has FORMAT_WITH_BLOCKS */
    bool retires;         /* see allow_retiring in store.h */
    bool ledger_cut;      /* this reader sees no more of the ledger than up to this key: */
    size_t ledger_last_len;
    char ledger_last[STORE_LEDGER_KEY];
    bool absent[TABLE_COUNT]; /* not in this reader's snapshot */
    bool *damaged;            /* a copy's: becomes true when it is, and this node may be whole */
    bool borrowed;            /* a view: the environment is another's */
    char folder[PATH_MAX];
    char file[PATH_MAX + sizeof "/data.mdb"];
    void (*on_damage)(void *context, const struct fault *fault);
    void *context;
};

extern const char *const store_lmdb_names[TABLE_COUNT];

/* Which of the tables in runs it is; -1: none. Tables that are written anywhere are: in one tree
 * nearly every key of a commit would cost a page of its own. Merged are those whose keys are mostly
 * new, folded those that are written again and again, and read. */
static inline int store_lmdb_runs_of(enum store_table table)
{
#define X(t, name, properties)                                                                     \
    STORE_MERGED &(properties)   ? MERGED_INDEX_##t                                                \
    : STORE_FOLDED &(properties) ? MERGED_TABLES + FOLDED_INDEX_##t                                \
                                 : -1,
    static const int indexes[TABLE_COUNT] = {STORE_TABLES(X)};
#undef X

    return indexes[table];
}

static inline bool store_lmdb_is_folded(enum store_table table)
{
    return store_table_is(table, STORE_FOLDED);
}

static inline unsigned store_lmdb_slots(enum store_table table)
{
    return store_lmdb_is_folded(table) ? FOLD_SLOTS : RUN_SLOTS;
}

static inline MDB_val store_lmdb_val(struct slice s)
{
    return (MDB_val){s.len, (void *)(uintptr_t)s.base};
}

static inline struct slice store_lmdb_slice(MDB_val v)
{
    return (struct slice){v.mv_data, v.mv_size};
}

/* Sorted writes lie anywhere in memory. Call before putting the first of `n`. */
static inline void store_lmdb_prefetch(const struct store_write *writes, size_t n)
{
    enum { AHEAD = 8 }; /* puts that a cache miss lasts */

    if (n > AHEAD) {
        __builtin_prefetch(writes[AHEAD].key.base);
        __builtin_prefetch(writes[AHEAD].value.base);
        __builtin_prefetch(writes[AHEAD].value.base + writes[AHEAD].value.len);
    }
}

#define STORE_EARLY_MARK "early"                      /* among the names: see store_lmdb_early.c */
#define STORE_OWN_TREES  "table names and free pages" /* for messages */

/* The fault for LMDB's error `rc`; -1, or STORE_NO_ROOM. */
int store_lmdb_fault(const struct store_lmdb *s, const char *what, int rc, struct fault *fault);
/* "FOLDER/data.mdb is damaged (WHAT: HOW): REMEDY"; -1. */
int store_lmdb_damage(const struct store_lmdb *s, const char *what, const char *how,
                      struct fault *fault);

/* The same for a table; HOW is what is wrong with it. */
int store_lmdb_damaged_table(const struct store_lmdb *s, enum store_table table, const char *how,
                             struct fault *fault);

/* Checks what stands in the file under this key, in this run (0: none), and gives the value without
 * its checksum: 0, STORE_IS_BLOCK or -1. */
int store_lmdb_take(const struct store_lmdb *s, enum store_table table, uint64_t run, MDB_val key,
                    MDB_val stored, struct slice *value, struct fault *fault);
/* Puts one with its checksum. LMDB's error. */
int store_lmdb_put(MDB_cursor *cursor, enum store_table table, uint64_t run, struct slice key,
                   struct slice value, unsigned flags);
/* Appends a block, whose last row has this key. */
int store_lmdb_put_block(MDB_cursor *cursor, enum store_table table, uint64_t run, struct slice key,
                         struct slice packed);

/* Puts one into a tree whose records are counted, from 0: so that of two neighbours is known that
 * nothing was between them. */
int store_lmdb_put_nth(MDB_cursor *cursor, enum store_table table, uint64_t run, uint64_t nth,
                       struct slice key, struct slice value, unsigned flags);
/* Takes its number off such a value. */
int store_lmdb_take_nth(const struct store_lmdb *s, enum store_table table, struct slice *value,
                        uint64_t *nth, struct fault *fault);

void store_tree_release(struct store_tree *t);
/* Checks a record of it, and opens t->rows; its number, if it has one, is in t->nth. */
int store_tree_take(struct store_lmdb *s, enum store_table table, struct store_tree *t, MDB_val key,
                    MDB_val stored, struct fault *fault);
/* As struct store's seek, in one tree. */
int store_tree_seek(struct store_lmdb *s, enum store_table table, struct store_tree *t,
                    struct slice key, struct slice *found, struct slice *value,
                    struct fault *fault);
int store_tree_get(struct store_lmdb *s, enum store_table table, struct store_tree *t,
                   struct slice key, struct slice *value, struct fault *fault);
/* Puts `n` writes of one table into its own tree: 0, -1 or STORE_NO_ROOM. */
int store_tree_put(struct store_lmdb *s, MDB_txn *txn, const struct store_write *writes, size_t n,
                   struct fault *fault);

/* As struct store's, for a table in runs. */
int store_runs_get(struct store_lmdb *s, enum store_table table, struct slice key,
                   struct slice *value, struct fault *fault);
int store_runs_seek(struct store_lmdb *s, enum store_table table, struct slice key,
                    struct slice *found, struct slice *value, struct fault *fault);

/* Opens the databases of a table in runs, whose own is open; with `create`, it makes them.
 * LMDB's error. */
int store_runs_open(struct store_lmdb *s, MDB_txn *txn, enum store_table table, bool create);
/* The name of the database in a slot; `name` may be where it is made. */
const char *store_runs_name(enum store_table table, unsigned slot, char name[STORE_NAME_BYTES]);
/* The same for a database of any table, by its handle. */
const char *store_runs_name_of(const struct store_lmdb *s, enum store_table table, MDB_dbi dbi,
                               char name[STORE_NAME_BYTES]);
/* Makes room for them / gives it back with all cursors. */
void store_runs_init(struct store_lmdb *s);
void store_runs_release(struct store_lmdb *s);
/* A view's: the same databases. */
void store_runs_share(struct store_lmdb *view, const struct store_lmdb *s);
/* The runs of the reader's transaction, which is new. */
int store_runs_renew(struct store_lmdb *s, struct fault *fault);

/* This reader is to know which runs that wait may have a key. */
void store_runs_hint(struct store_lmdb *s);
/* Checkpointer thread: a commit or fold has ended, durable or not. */
void store_runs_committed(struct store_lmdb *s, bool durable);

/* The file's format; and how many tables it has, in *tables. 0: the file is empty. -1: it has none,
 * or one that this program does not know. */
int store_lmdb_format(struct store_lmdb *s, MDB_txn *txn, int *tables, struct fault *fault);

/* Checkpointer thread: creates the tables up to `last` that the file lacks, in a transaction of
 * its own. Returns 0, -1 or STORE_NO_ROOM. */
int store_lmdb_create_tables(struct store_lmdb *s, enum store_table last, struct fault *fault);
/* As struct store's pack. */
int store_lmdb_pack(void *impl, struct fault *fault);
/* Tells a reader how many tables its snapshot has. */
void store_lmdb_set_visible(struct store_lmdb *reader, int n_tables);

/* The runs of a table as of `txn`. */
int store_manifest_load(struct store_lmdb *s, MDB_txn *txn, enum store_table table,
                        struct store_manifest *m, struct fault *fault);
/* LMDB's error. */
int store_manifest_save(struct store_lmdb *s, MDB_txn *txn, enum store_table table,
                        const struct store_manifest *m);
/* Saves the manifest of a new table. LMDB's error. */
int store_manifest_create(struct store_lmdb *s, MDB_txn *txn, enum store_table table);
/* The level of a run for which so many keys were written. */
unsigned store_manifest_level(const struct store_lmdb *s, uint64_t written);

/* A merged table's part of a commit: `n` writes, at least one, all of this table. 0, -1, or
 * STORE_NO_ROOM; then the transaction is to be aborted. */
int store_merge_commit(struct store_lmdb *s, MDB_txn *txn, const struct store_write *writes,
                       size_t n, struct fault *fault);
/* Goes on from *plan with at most so many rows, and has it say where that ends: 1, 0 when
 * nothing was owed, -1, or STORE_NO_ROOM. */
int store_merge_fold(struct store_lmdb *s, MDB_txn *txn, enum store_table table, uint64_t most,
                     struct store_plan *plan, struct fault *fault);
void store_lmdb_allow_retiring(void *impl);
/* Frees about `most` pages of a retired run if the store needs them; returns as store_merge_fold.
 */
int store_retired_shrink(struct store_lmdb *s, MDB_txn *txn, uint64_t most, struct fault *fault);

/* A folded table's part of a commit, in the same way. There must be room (see below). `run`: what
 * was put early; its number is 0 when nothing was. */
int store_fold_commit(struct store_lmdb *s, MDB_txn *txn, const struct store_write *writes,
                      size_t n, const struct store_run *run, struct fault *fault);
/* The next `n` of its writes, in a transaction before the commit, into a run that no list names. */
int store_fold_put_early(struct store_lmdb *s, MDB_txn *txn, const struct store_write *writes,
                         size_t n, struct store_run *run, struct fault *fault);
/* The commit that this was for never came. */
int store_fold_forget(struct store_lmdb *s, MDB_txn *txn, enum store_table table,
                      struct fault *fault);
/* Goes on with what waits, on about `most` pages, as far as it is to come before the next commit;
 * returns as store_merge_fold. */
int store_fold_some(struct store_lmdb *s, MDB_txn *txn, enum store_table table, uint64_t most,
                    struct store_progress *at, struct fault *fault);
/* Sees to it that one more run can wait. */
int store_fold_make_room(struct store_lmdb *s, MDB_txn *txn, enum store_table table,
                         struct store_progress *at, struct fault *fault);

/* Of an open store, before its first commit: how many keys a run has at least, so that a small
 * ledger has as many levels as a large one. */
void store_lmdb_set_run_least(struct store *store, uint64_t keys);

/* The reader's transaction is new: what it sees of each table. `format`: the file's, which
 * is 0 if the file is empty. */
int store_lmdb_look(struct store_lmdb *s, int format, struct fault *fault);
/* Its part of that: how far the ledger counts. Whether this key is behind that. */
int store_early_renew(struct store_lmdb *s, int format, struct fault *fault);
bool store_early_hides(const struct store_lmdb *s, enum store_table table, struct slice key);
/* Of a file that is new: no commit has left any. LMDB's error. */
int store_early_none(struct store_lmdb *s, MDB_txn *txn);

/* Makes the file as long as its last commit says if it is shorter, and with `cut` if it is longer,
 * too (never while anybody commits). 0, or LMDB's or the system's error. */
int store_lmdb_fit(struct store_lmdb *s, bool cut);

/* Of an environment that was just opened, before anything else is read in it: 0, or -1 when the
 * file was cut off. */
int store_lmdb_check_length(struct store_lmdb *s, struct fault *fault);

/* As struct store says; blocks until all is written, and is for a thread that may. */
int store_lmdb_copy(void *impl, int fd, struct fault *fault);
int store_lmdb_scrub(void *impl, struct store_watch watch, struct fault *fault);
int store_lmdb_scrub_part(void *impl, struct store_scrub_position *at, uint64_t bytes,
                          struct store_watch watch, struct fault *fault);
int store_lmdb_each(void *impl, enum store_table table,
                    bool (*take)(void *context, struct slice key, struct slice value),
                    void *context, struct fault *fault);

/* As struct store says. */
int store_lmdb_share(void *impl, struct store *view, struct fault *fault);
bool store_lmdb_split(void *impl, enum store_table table, struct slice from, unsigned pages,
                      struct slice *key);

/* A descriptor of the same file as `fd` that reads past the page cache, or -1. */
int store_lmdb_open_direct(int fd, size_t page_bytes);

/* LMDB found its own pages to make no sense. It ends the process if this returns. */
void store_lmdb_on_assert(MDB_env *env, const char *message);

/* The functions of the store; or only those that read. */
void store_lmdb_bind_reads(struct store_lmdb *s, struct store *store);
void store_lmdb_bind(struct store_lmdb *s, struct store *store);

#endif
