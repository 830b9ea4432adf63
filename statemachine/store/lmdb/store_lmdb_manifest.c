/* Which runs a table has: a record beside the tables' names, "runs of TABLE", written with every
 * commit that changes it.
 *
 *   u64 the number of the next run
 *   u8 how many runs; for each, from the youngest to the oldest:
 *     u8 slot, u8 level, u8 1 when it is being merged, u64 number, u64 keys written for it
 *   u8 how many merges; for each:
 *     u8 slot of its output, u8 level of its inputs, u64 number of its output, u64 records taken
 *   u64 for how many keys that were written merges did not go on yet
 *   u32 CRC32C over the record's name and all before
 *
 * Retired runs come last, with the highest level and no keys written. Earlier versions take them
 * for the oldest runs, which is right too: a younger one has each of their keys.
 *
 * A folded table's has its own tree as the oldest run, in slot 0, with number 0.
 *
 * A manifest that makes no sense is damage, also with a good checksum; and so is a run that waits
 * and has more or fewer records than it should: of those that it lost, older ones would count. */
#include "statemachine/store/lmdb/store_lmdb.h"

#include "statemachine/base/crc32c.h"

enum {
    RUN_BYTES = 19,
    MERGE_BYTES = 18,
    MANIFEST_BYTES = 8 + 1 + RUN_SLOTS * RUN_BYTES + 1 + RUN_LEVELS * MERGE_BYTES + 8 + 4,
};

struct name {
    char text[32];
    MDB_val key;
};

static void name_of(enum store_table table, struct name *name)
{
    int n = snprintf(name->text, sizeof name->text, "runs of %s", store_lmdb_names[table]);

    name->key = (MDB_val){(size_t)n, name->text};
}

static uint32_t checksum(const struct name *name, const uint8_t *record, size_t len)
{
    return crc32c(crc32c(0, name->key.mv_data, name->key.mv_size), record, len);
}

unsigned store_manifest_level(const struct store_lmdb *s, uint64_t written)
{
    uint64_t least = s->run_least * RUN_FANOUT;
    unsigned level = 0;

    while (level < RUN_LEVELS - 1 && written >= least) {
        least *= RUN_FANOUT;
        level++;
    }
    return level;
}

static struct cursor take_runs(struct cursor in, struct store_manifest *m)
{
    unsigned i;

    m->next_number = cursor_u64(&in);
    m->n_runs = cursor_u8(&in);
    for (i = 0; i < m->n_runs && i < RUN_SLOTS; i++) {
        struct store_run *r = &m->runs[i];

        r->slot = cursor_u8(&in);
        r->level = cursor_u8(&in);
        r->merging = cursor_u8(&in) != 0;
        r->number = cursor_u64(&in);
        r->written = cursor_u64(&in);
    }
    m->n_merges = cursor_u8(&in);
    for (i = 0; i < m->n_merges && i < RUN_LEVELS; i++) {
        struct store_merge *g = &m->merges[i];

        g->slot = cursor_u8(&in);
        g->level = cursor_u8(&in);
        g->number = cursor_u64(&in);
        g->taken = cursor_u64(&in);
    }
    m->owed = cursor_u64(&in);
    return in;
}

/* Its inputs stand together and are of its level. */
static bool merge_makes_sense(const struct store_manifest *m, const struct store_merge *g)
{
    unsigned i, n = 0, first = 0, last = 0;

    for (i = 0; i < m->n_runs; i++) {
        if (m->runs[i].merging && m->runs[i].level == g->level) {
            first = n == 0 ? i : first;
            last = i;
            n++;
        }
    }
    return n == RUN_FANOUT && last - first + 1 == n;
}

/* Nothing is merged, and below all is the table's own tree. */
static bool folded_makes_sense(const struct store_manifest *m)
{
    const struct store_run *own = m->n_runs == 0 ? NULL : &m->runs[m->n_runs - 1];

    return m->n_merges == 0 && own != NULL && own->slot == 0 && own->number == 0;
}

/* Every slot is used once, every number was given, levels grow with age. */
static bool makes_sense(enum store_table table, const struct store_manifest *m)
{
    bool taken[RUN_SLOTS] = {false};
    unsigned slots = store_lmdb_slots(table), i, merging = 0;

    for (i = 0; i < m->n_runs; i++) {
        const struct store_run *r = &m->runs[i];

        if (r->slot >= slots || taken[r->slot] || r->level >= RUN_LEVELS ||
            r->number >= m->next_number || (i > 0 && r->level < r[-1].level)) {
            return false;
        }
        taken[r->slot] = true;
        merging += r->merging;
    }
    for (i = 0; i < m->n_merges; i++) {
        const struct store_merge *g = &m->merges[i];

        if (g->slot >= slots || taken[g->slot] || g->number >= m->next_number ||
            (i > 0 && g->level <= g[-1].level) || !merge_makes_sense(m, g)) {
            return false;
        }
        taken[g->slot] = true;
    }
    return merging == m->n_merges * RUN_FANOUT &&
           (!store_lmdb_is_folded(table) || folded_makes_sense(m));
}

static MDB_dbi dbi_of(const struct store_lmdb *s, enum store_table table, unsigned slot)
{
    return s->runs[store_lmdb_runs_of(table)]->gets[slot].dbi;
}

static void set_retired_apart(struct store_manifest *m)
{
    for (m->n_retired = 0; m->n_runs > 1; m->n_runs--, m->n_retired++) {
        const struct store_run *last = &m->runs[m->n_runs - 1];

        if (last->level != RUN_LEVELS - 1 || last->written != 0 || last->merging) {
            break;
        }
    }
    memcpy(m->retired, m->runs + m->n_runs, m->n_retired * sizeof *m->runs);
}

static int load(struct store_lmdb *s, MDB_txn *txn, enum store_table table,
                struct store_manifest *m, struct fault *fault)
{
    struct name name;
    struct cursor in;
    const uint8_t *record;
    MDB_val v;
    int rc;

    name_of(table, &name);
    rc = mdb_get(txn, s->unnamed, &name.key, &v);
    if (rc == MDB_NOTFOUND) {
        return store_lmdb_damage(s, name.text, "the record is missing", fault);
    }
    if (rc != 0) {
        return store_lmdb_fault(s, name.text, rc, fault);
    }
    record = v.mv_data;
    if (v.mv_size < 4 || v.mv_size > MANIFEST_BYTES ||
        load_le32(record + v.mv_size - 4) != checksum(&name, record, v.mv_size - 4)) {
        return store_lmdb_damage(s, name.text, "a wrong checksum", fault);
    }
    in = take_runs(cursor_of(record, v.mv_size - 4), m);
    if (in.failed || in.left > 0 || m->n_runs > RUN_SLOTS || m->n_merges > RUN_LEVELS ||
        !makes_sense(table, m)) {
        return store_lmdb_damage(s, name.text, "it makes no sense", fault);
    }
    set_retired_apart(m);
    return 0;
}

/* What waits is all there. */
static int check_waiting(struct store_lmdb *s, MDB_txn *txn, enum store_table table,
                         const struct store_manifest *m, struct fault *fault)
{
    unsigned i;

    for (i = 0; i + 1 < m->n_runs; i++) {
        MDB_stat stat;
        int rc = mdb_stat(txn, dbi_of(s, table, m->runs[i].slot), &stat);

        if (rc != 0) {
            return store_lmdb_fault(s, store_lmdb_names[table], rc, fault);
        }
        if (m->runs[i].written == 0 || stat.ms_entries != m->runs[i].written) {
            return store_lmdb_damaged_table(
                s, table, "a run that waits has more or fewer records than it should", fault);
        }
    }
    return 0;
}

int store_manifest_load(struct store_lmdb *s, MDB_txn *txn, enum store_table table,
                        struct store_manifest *m, struct fault *fault)
{
    int rc = load(s, txn, table, m, fault);

    return rc == 0 && store_lmdb_is_folded(table) ? check_waiting(s, txn, table, m, fault) : rc;
}

static uint8_t *put_u8(uint8_t *at, unsigned v)
{
    *at = (uint8_t)v;
    return at + 1;
}

static uint8_t *put_u64(uint8_t *at, uint64_t v)
{
    store_le64(at, v);
    return at + sizeof v;
}

int store_manifest_save(struct store_lmdb *s, MDB_txn *txn, enum store_table table,
                        const struct store_manifest *m)
{
    uint8_t record[MANIFEST_BYTES];
    uint8_t *at = put_u8(put_u64(record, m->next_number), m->n_runs + m->n_retired);
    struct name name;
    unsigned i;
    MDB_val v;

    for (i = 0; i < m->n_runs; i++) {
        const struct store_run *r = &m->runs[i];

        at = put_u8(put_u8(put_u8(at, r->slot), r->level), r->merging);
        at = put_u64(put_u64(at, r->number), r->written);
    }
    for (i = 0; i < m->n_retired; i++) {
        at = put_u8(put_u8(put_u8(at, m->retired[i].slot), RUN_LEVELS - 1), false);
        at = put_u64(put_u64(at, m->retired[i].number), 0);
    }
    at = put_u8(at, m->n_merges);
    for (i = 0; i < m->n_merges; i++) {
        const struct store_merge *g = &m->merges[i];

        at = put_u8(put_u8(at, g->slot), g->level);
        at = put_u64(put_u64(at, g->number), g->taken);
    }
    at = put_u64(at, m->owed);
    name_of(table, &name);
    store_le32(at, checksum(&name, record, (size_t)(at - record)));
    v = (MDB_val){(size_t)(at - record) + 4, record};
    return mdb_put(txn, s->unnamed, &name.key, &v, 0);
}

int store_manifest_create(struct store_lmdb *s, MDB_txn *txn, enum store_table table)
{
    const struct store_manifest m = {.next_number = 1, .n_runs = store_lmdb_is_folded(table)};

    return store_manifest_save(s, txn, table, &m);
}
