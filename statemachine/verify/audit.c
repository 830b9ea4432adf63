/* The whole state, checked from the ground up.
 *
 * The audit believes only the ledger: it replays every posting from the first record on into books
 * of its own and recomputes the chain (audit_ledger.c), goes through the actions (audit_actions.c),
 * and then holds every stored balance, player and transaction against all that (audit_tables.c,
 * audit_ids.c). Tables that grow with the ledger are read in order and compared by an audit_sum.
 *
 * The ledger and the tables are read in pieces, which other threads can take (audit_pieces.h).
 *
 * Memory: one entry for each account, player, bonus, settle and refunded payment, a bit for each
 * record, 16 MiB for recent bets, and a few MiB for each thread. */
#include "statemachine/verify/audit_pieces.h"

#include <assert.h>
#include <sodium.h>
#include <stdlib.h>

#include "statemachine/base/alloc.h"
#include "statemachine/base/huge.h"
#include "statemachine/base/pool.h"

enum {
    LOOK_EVERY = 256, /* so often the caller is asked whether to go on: within a millisecond */
    RECENT_BETS_MAX = 1 << 20,
};

int audit_go_on(struct audit_watch *w, struct fault *fault)
{
    return ++w->looked % LOOK_EVERY != 0 ? 0 : audit_ask_watcher(w, fault);
}

int audit_ask_watcher(const struct audit_watch *w, struct fault *fault)
{
    const struct audit_report *r = w->report;

    if (r->go_on == NULL || w->looked == 0) {
        return 0;
    }
    /* The number of rows is not known in advance, so they add to the total as they come. */
    uint64_t percent = 100 * (w->looked + w->work_done) / (w->looked + w->work);

    return r->go_on(r->context, percent < 99 ? (unsigned)percent : 99)
               ? 0
               : fault_set(fault, "audit: it was stopped");
}

audit_sum audit_hash(const struct audit *a, struct slice item)
{
    audit_sum hash;

    crypto_shorthash_siphashx24((uint8_t *)&hash, (const uint8_t *)item.base, item.len,
                                a->watch.report->key);
    return hash;
}

audit_sum audit_hash_names(const struct audit *a, const struct slice names[static 4],
                           uint64_t number)
{
    uint8_t item[sizeof number + 4 * (2 + STORE_KEY_MAX)];
    size_t len = sizeof number;

    store_le64(item, number);
    for (int i = 0; i < 4; i++) {
        assert(names[i].len <= STORE_KEY_MAX);
        store_le16(item + len, (uint16_t)names[i].len);
        if (names[i].len > 0) {
            memcpy(item + len + 2, names[i].base, names[i].len);
        }
        len += 2 + names[i].len;
    }
    return audit_hash(a, (struct slice){(const char *)item, len});
}

static int compare_sums(const void *left, const void *right)
{
    return strcmp(((const struct audit_sums *)left)->currency,
                  ((const struct audit_sums *)right)->currency);
}

static int audit_sums(struct audit *a, struct fault *fault)
{
    size_t i;

    if (a->n_sums > 1) {
        qsort(a->sums, a->n_sums, sizeof *a->sums, compare_sums);
    }
    for (i = 0; i < a->n_sums; i++) {
        const wide_sum *of = a->sums[i].of;

        if (of[ACCOUNT_PLAYER] + of[ACCOUNT_PROVIDER] + of[ACCOUNT_GATEWAY] + of[ACCOUNT_HOUSE] +
                of[ACCOUNT_DEBT] + of[ACCOUNT_BONUS] !=
            0) {
            return fault_set(fault, "audit: the balances in %s do not sum to zero",
                             a->sums[i].currency);
        }
    }
    return 0;
}

static int report_totals(const struct audit *a, struct fault *fault)
{
    struct audit_report *r = a->watch.report;
    size_t i;

    r->totals = xcalloc(a->n_sums + 1, sizeof *r->totals);
    for (i = 0; i < a->n_sums; i++) {
        const struct audit_sums *s = &a->sums[i];
        struct audit_total *t = &r->totals[r->n_totals++];
        struct currency *currency;

        memcpy(t->currency, s->currency, sizeof t->currency);
        if (state_currency(a->state, slice_of(s->currency), &currency, fault) != 1) {
            return fault_set(fault, "audit: there are balances in %s, which does not exist",
                             s->currency);
        }
        t->scale = currency->scale;
        t->debts_minor = s->of[ACCOUNT_DEBT];
        t->bonuses_minor = s->of[ACCOUNT_BONUS];
        t->players_minor = s->of[ACCOUNT_PLAYER];
        t->providers_minor = s->of[ACCOUNT_PROVIDER];
        t->gateways_minor = s->of[ACCOUNT_GATEWAY];
        t->house_minor = s->of[ACCOUNT_HOUSE];
    }
    return 0;
}

void audit_report_release(struct audit_report *report)
{
    free(report->totals);
    report->totals = NULL;
    report->n_totals = 0;
}

static bool filter_proceeds(void *context)
{
    const struct audit_report *r = context;

    return r->go_on == NULL || r->go_on(r->context, 0);
}

/* Whoever opens a store that is only read, a backup, gets no filter: but its list of ids must be
 * whole, or what is made from it pays some of them twice. */
static int make_filter(struct layers *l, struct audit_report *report, struct fault *fault)
{
    if (l->store.commit != NULL || l->seen_list.n == 0 || l->seen.whole.words != NULL) {
        return 0;
    }
    int rc = seen_make(&l->seen, &l->store, (struct store_watch){filter_proceeds, report}, fault);

    if (rc == 0) {
        return fault_set(fault, "audit: it was stopped");
    }
    return rc == 1 ? 0 : -1;
}

/* The first power of two that is at least `wanted`, up to `most`. */
static size_t size_for(uint64_t wanted, size_t most)
{
    size_t size = 1;

    while (size < wanted && size < most) {
        size *= 2;
    }
    return size;
}

/* 0, -1 or AUDIT_SUM_DIFFERS. */
static int audit_all(struct state *s, struct pool *pool, struct audit_report *report,
                     struct fault *fault)
{
    struct audit a = {
        .state = s,
        .watch = {.report = report, .work = s->seq * (AUDIT_RECORD_WORK + AUDIT_ID_WORK)},
        .pool = pool,
        .books = changes_new(),
        .currency_books = changes_new(),
        .n_bets = size_for(s->seq, RECENT_BETS_MAX),
        .by_lookup = report->by_lookup,
    };

    a.bets = xcalloc(a.n_bets, sizeof *a.bets);
    a.marks = xcalloc(s->seq / 8 + 1, 1);
    huge_advise(a.bets, a.n_bets * sizeof *a.bets);
    int rc = audit_index_begin(&a, fault);

    if (rc == 0) {
        rc = audit_ledger(&a, fault);
    }
    if (rc == 0 && a.currencies_sum != 0) {
        rc = AUDIT_SUM_DIFFERS;
    }
    if (rc == 0) {
        rc = audit_actions(&a, fault);
    }
    if (rc == 0) {
        rc = audit_tables(&a, fault);
    }
    if (rc == 0) {
        rc = audit_ids(&a, fault);
    }
    if (rc == 0) {
        rc = audit_bonuses(&a, fault);
    }
    if (rc == 0) {
        rc = audit_reconciliations(&a, fault);
    }
    if (rc == 0) {
        rc = audit_sums(&a, fault);
    }
    if (rc == 0) {
        rc = audit_index_end(&a, fault);
    }
    if (rc == 0) {
        rc = audit_other_tables(&a, fault);
    }
    if (rc == 0) {
        rc = report_totals(&a, fault);
    }
    free(a.bets);
    free(a.marks);
    free(a.sums);
    changes_free(a.books);
    changes_free(a.currency_books);
    return rc;
}

int machine_audit_report(struct machine *m, struct audit_report *report, struct fault *fault)
{
    report->records = m->state.seq;
    report->actions = m->state.actions.number;
    if (machine_invariants(m, fault) != 0 || make_filter(&m->state.layers, report, fault) != 0) {
        return -1;
    }
    struct pool *pool = audit_start_pool(m, report->threads);
    int rc = audit_all(&m->state, pool, report, fault);

    if (rc == AUDIT_SUM_DIFFERS) {
        report->by_lookup = true;
        rc = audit_all(&m->state, pool, report, fault);
    }
    pool_stop(pool);
    return rc;
}

int machine_audit_lenient(struct machine *m, unsigned threads, struct fault *warning,
                          struct fault *fault)
{
    struct audit_report report = {.threads = threads};

    memcpy(report.key, m->options.hash_key, sizeof report.key);
    int rc = machine_audit_report(m, &report, fault);

    *warning = report.warning;
    audit_report_release(&report);
    return rc;
}

int machine_audit(struct machine *m, struct fault *fault)
{
    struct fault warning;

    if (machine_audit_lenient(m, 0, &warning, fault) != 0) {
        return -1;
    }
    return warning.text[0] == '\0' ? 0 : fault_set(fault, "audit: %s", warning.text);
}
