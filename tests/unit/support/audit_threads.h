/* Audits a state without a pool, with one thread and with eight, and demands the same verdict. */
#ifndef FLORIN_AUDIT_THREADS_H
#define FLORIN_AUDIT_THREADS_H

#include "tests/unit/support/machine_fixture.h"

#include "statemachine/backup.h"
#include "statemachine/base/pool.h"
#include "statemachine/store/scan.h"
#include "statemachine/verify/audit_pieces.h"

/* The fault's text, or what a sound state has. */
static inline struct fault audit_verdict(struct machine *m, unsigned threads)
{
    struct audit_report report = {.threads = threads, .key = {7}};
    struct fault verdict = {""};

    if (machine_audit_report(m, &report, &verdict) == 0) {
        fault_set(&verdict, "sound: %llu players with %lld, %llu balances, %zu currencies",
                  (unsigned long long)report.players,
                  report.n_totals == 0 ? 0 : (long long)report.totals[0].players_minor,
                  (unsigned long long)report.balances, report.n_totals);
    }
    audit_report_release(&report);
    return verdict;
}

/* For a machine whose changes are all in its store. */
static inline struct fault audit_agreed_verdict(struct machine *m)
{
    struct pool *pool = audit_start_pool(m, 1);
    const struct fault verdict = audit_verdict(m, 1);

    assert_non_null(pool);
    pool_stop(pool);
    assert_string_equal(audit_verdict(m, 8).text, verdict.text);
    return verdict;
}

/* Writes every row of `m`, also those that no checkpoint holds, to the empty store of `copy`. */
static inline void audit_copy_rows(struct machine *m, struct fixture *copy)
{
    struct layers *to = &copy->machine->state.layers;

    state_put_meta(&m->state, &m->applied);
    for (enum store_table table = 0; table < TABLE_COUNT; table++) {
        struct slice key, value;
        struct scan scan;

        scan_open(&scan, &m->state.layers, table);
        while (table != TABLE_SEEN && scan_next(&scan, &key, &value, &copy->fault) == 1) {
            layers_put(to, table, key, value);
        }
        scan_close(&scan);
    }
    layers_freeze(to);
    assert_int_equal(layers_write(to, &copy->fault), 0);
}

/* As machine_audit. If that finds a fault, threads must find the same one in a file of that state.
 */
static inline int audit_also_on_threads(struct machine *m, struct fault *fault)
{
    static const uint8_t hash_key[16] = {3};
    char path[300];
    struct fixture copy;
    struct machine *file;

    if (machine_audit(m, fault) == 0) {
        return 0;
    }
    fixture_open(&copy, 2);
    audit_copy_rows(m, &copy);
    machine_close(copy.machine);
    copy.machine = NULL;
    snprintf(path, sizeof path, "%s/data.mdb", copy.folder);
    assert_int_equal(backup_open_state(path, hash_key, &file, &copy.fault), 0);
    assert_string_equal(audit_agreed_verdict(file).text, fault->text);
    machine_close(file);
    fixture_close(&copy);
    return -1;
}

#endif
