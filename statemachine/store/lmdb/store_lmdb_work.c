#include "statemachine/store/lmdb/store_lmdb_work.h"

#include <assert.h>

int store_work_begin(struct store_work *w, struct store_lmdb *s, MDB_txn *txn,
                     enum store_table table, struct fault *fault)
{
    w->s = s;
    w->txn = txn;
    w->table = table;
    w->fault = fault;
    return store_manifest_load(s, txn, table, &w->m, fault);
}

int store_work_save(const struct store_work *w)
{
    return store_work_fault(w, store_manifest_save(w->s, w->txn, w->table, &w->m));
}

int store_work_fault(const struct store_work *w, int rc)
{
    return rc == 0 ? 0 : store_lmdb_fault(w->s, store_lmdb_names[w->table], rc, w->fault);
}

int store_work_damage(const struct store_work *w, const char *how)
{
    return store_lmdb_damaged_table(w->s, w->table, how, w->fault);
}

MDB_dbi store_work_dbi(const struct store_work *w, unsigned slot)
{
    return w->s->runs[store_lmdb_runs_of(w->table)]->gets[slot].dbi;
}

int store_work_count(const struct store_work *w, unsigned slot, uint64_t *records)
{
    MDB_stat stat;
    int rc = mdb_stat(w->txn, store_work_dbi(w, slot), &stat);

    *records = rc == 0 ? stat.ms_entries : 0;
    return store_work_fault(w, rc);
}

int store_work_empty(const struct store_work *w, unsigned slot)
{
    return store_work_fault(w, mdb_drop(w->txn, store_work_dbi(w, slot), 0));
}

static void find_used(const struct store_work *w, bool used[static RUN_SLOTS])
{
    unsigned i;

    memset(used, 0, RUN_SLOTS * sizeof *used);
    for (i = 0; i < w->m.n_runs; i++) {
        used[w->m.runs[i].slot] = true;
    }
    for (i = 0; i < w->m.n_retired; i++) {
        used[w->m.retired[i].slot] = true;
    }
    for (i = 0; i < w->m.n_merges; i++) {
        used[w->m.merges[i].slot] = true;
    }
}

int store_work_empty_unused(const struct store_work *w)
{
    bool used[RUN_SLOTS];
    unsigned i;
    int rc = 0;

    find_used(w, used);
    for (i = 0; i < store_lmdb_slots(w->table) && rc == 0; i++) {
        rc = used[i] ? 0 : store_work_empty(w, i);
    }
    return rc;
}

int store_work_find_slot(const struct store_work *w, uint8_t *slot)
{
    bool used[RUN_SLOTS];
    uint64_t records;
    unsigned i;
    int rc;

    find_used(w, used);
    for (i = 0; i < store_lmdb_slots(w->table) && used[i]; i++) {
    }
    assert(i < store_lmdb_slots(w->table));
    *slot = (uint8_t)i;
    rc = store_work_count(w, i, &records);
    return rc != 0 || records == 0 ? rc : store_work_damage(w, "a run that nothing knows");
}

void store_work_remove(struct store_work *w, unsigned first, unsigned n)
{
    struct store_manifest *m = &w->m;

    m->n_runs -= n;
    memmove(&m->runs[first], &m->runs[first + n], (m->n_runs - first) * sizeof *m->runs);
}

void store_work_insert(struct store_work *w, unsigned at, struct store_run run)
{
    struct store_manifest *m = &w->m;

    assert(m->n_runs < RUN_SLOTS);
    memmove(&m->runs[at + 1], &m->runs[at], (m->n_runs - at) * sizeof *m->runs);
    m->runs[at] = run;
    m->n_runs++;
}
