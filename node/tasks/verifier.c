/* Runs the verification that a restore or recovery has postponed with --verify-later.
 *
 * Verifying a large ledger takes hours, so a restored node may serve first and verify meanwhile.
 * The price is that the node can use a wrong balance. If the verification fails, the node exits as
 * soon as another voter reports that its own books are in order (node/runtime/node_loop.c). Without
 * such a voter the node keeps serving, because stopping would help nobody.
 *
 * A failed verification is not repeated before the next start or snapshot. An attempt that could
 * not read the store, such as for lack of memory, says nothing about the books, and is repeated
 * after a minute. One flaw is only logged, and lets the books pass: a record that moves no money,
 * but whose balance a merge of duplicate players has stated in another currency
 * (statemachine/types/misstated.h). */
#include "node/tasks/verifier.h"

#include <sodium.h>
#include <string.h>

#include "node/datadir/unverified.h"

constexpr int RETRY_MS = 60000;

/* Results of an attempt. Any other result means that the attempt could not run, and is retried. */
enum { PASSED = 1, CANCELLED = 0, FAILED = -2 };

static bool proceeds(void *context, unsigned percent)
{
    struct verifier *v = context;

    v->percent = percent > 0 ? percent : 1;
    pace_yield(&v->pace);
    return !v->attempt.stop;
}

static int verify(void *context, const atomic_bool *stop, struct fault *fault)
{
    struct verifier *v = context;
    struct audit_report audit = {.go_on = proceeds, .context = v};
    /* If the cause cannot be written, the mark still stays, so the next start verifies again. */
    struct fault ignored;
    struct machine *view;

    if (machine_view(v->options.machine, &view, fault) != 0) {
        return -1;
    }
    randombytes_buf(audit.key, sizeof audit.key);
    v->pace = pace_begin(v->options.pressure);
    int rv = machine_audit_report(view, &audit, fault);

    audit_report_release(&audit);
    machine_close(view);
    if (audit.warning.text[0] != '\0') {
        report(v->options.reporter, LEVEL_WARN, "node", "the books have a harmless flaw",
               "why=\"%s\"", audit.warning.text);
    }
    if (rv == 0) {
        return unverified_clear(v->options.data_dir, fault) == 0 ? PASSED : -1;
    }
    if (*stop) {
        return CANCELLED;
    }
    if (strncmp(fault->text, "store ", strlen("store ")) == 0 && !store_lmdb_is_damage(fault)) {
        /* A read failed, such as for lack of memory; that says nothing about the books. */
        return -1;
    }
    (void)unverified_mark_failed(v->options.data_dir, fault->text, &ignored);
    return FAILED;
}

void verifier_open(struct verifier *v, const struct verifier_options *options)
{
    struct fault cause;

    *v = (struct verifier){.options = *options,
                           .attempt = {.name = "verify", .run = verify, .context = v}};
    if (unverified_read(options->data_dir, &cause)) {
        v->books = cause.text[0] == '\0' ? BOOKS_UNVERIFIED : BOOKS_WRONG;
    }
}

void verifier_close(struct verifier *v)
{
    struct fault ignored;

    errand_end(&v->attempt, true, &ignored);
    v->due_ms = UINT64_MAX;
}

static void end_attempt(struct verifier *v, uint64_t now_ms)
{
    struct reporter *reporter = v->options.reporter;
    struct fault fault;
    const int rv = errand_end(&v->attempt, false, &fault);

    v->percent = 0;
    v->due_ms = rv == FAILED ? UINT64_MAX : now_ms + RETRY_MS;
    if (rv == PASSED) {
        v->books = BOOKS_IN_ORDER;
        report(reporter, LEVEL_INFO, "node", "verified the books: they are in order",
               "data_dir=\"%s\"", v->options.data_dir);
    } else if (rv == FAILED) {
        v->books = BOOKS_WRONG;
        report(reporter, LEVEL_ERROR, "node", "the books do not verify: balances may be wrong",
               "why=\"%s\" remedy=\"see docs/monitoring/alerts.md#florinbookswrong\"", fault.text);
    } else if (rv == CANCELLED) {
        report(reporter, LEVEL_WARN, "node",
               "stopped verifying the books: half of the store's free space is gone",
               "remedy=\"add space until over %llu bytes are free, or restart the node when it has "
               "less load\"",
               (unsigned long long)v->free_bytes);
    } else {
        v->free_bytes = 0;
        report(reporter, LEVEL_WARN, "node", "cannot verify the books: trying again in a minute",
               "why=\"%s\"", fault.text);
    }
}

void verifier_look(struct verifier *v, uint64_t now_ms, uint64_t free_bytes)
{
    if (errand_done(&v->attempt)) {
        end_attempt(v, now_ms);
    } else if (v->attempt.busy) {
        v->attempt.stop = v->attempt.stop || free_bytes < v->free_bytes / 2;
    } else if (v->books != BOOKS_IN_ORDER && now_ms >= v->due_ms && free_bytes > v->free_bytes) {
        v->free_bytes = free_bytes;
        v->percent = 1;
        errand_begin(&v->attempt);
    }
}
