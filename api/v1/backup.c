/* The whole state: a copy of it to take away, and an audit of it where it is.
 *
 * A backup's answer has no length: the state grows while it is read. It is whole when it ends with
 * its seal (statemachine/backup.h); a client that sees none was cut off, and asks again. */
#include <stdio.h>
#include <time.h>

#include "api/backend/reports.h"
#include "api/v1/audit.h"
#include "api/request/fields.h"
#include "api/v1/handlers.h"
#include "api/v1/render.h"
#include "consensus/os/system_clock.h"

enum {
    PIECE = 256 << 10,
    MOMENT_MS = 5,
    STALE_TIMEOUT_MS = 1000,

    /* An audit leaves an action, and auditors are to fill no ledger. */
    AUDITS_OF_KEY = 20,
    AUDIT_OF_KEY_EVERY_S = 3,
};

static const int64_t SECOND_NS = 1000000000;

/* What stands in the way, as a problem; -1. */
static int refuse(struct exchange *x, enum vault_result result, const char *what,
                  const struct fault *fault)
{
    switch (result) {
    case VAULT_BUSY:
        return problem_set(&x->problem, PROBLEM_OVERLOADED,
                           "%s is in progress on this node. Retry later or on another node.", what);
    case VAULT_AWAY:
        return problem_set(
            &x->problem, PROBLEM_UNAVAILABLE,
            "This node is stopping or installing a snapshot. Retry on another node.");
    case VAULT_PASSED:
        return problem_set(&x->problem, PROBLEM_UNAVAILABLE,
                           "This node has a checkpoint beyond that index. Ask for a later one.");
    default:
        return problem_set(&x->problem, PROBLEM_INTERNAL, "%s", fault->text);
    }
}

int reads_await_seq(struct exchange *x, uint64_t seq)
{
    const struct timespec moment = {0, MOMENT_MS * 1000000L};
    struct gate_view view;
    unsigned waited_ms = 0;

    gate_view(x->api->gate, &view);
    while (view.applied_seq < seq) {
        if (waited_ms >= x->timeout_ms) {
            return problem_set(&x->problem, PROBLEM_UNAVAILABLE,
                               "This node has not caught up yet: seq %llu of %llu. Retry later or "
                               "on another node.",
                               (unsigned long long)view.applied_seq, (unsigned long long)seq);
        }
        nanosleep(&moment, NULL);
        waited_ms += MOMENT_MS;
        gate_view(x->api->gate, &view);
    }
    return 0;
}

/* 0 if there is no audit event yet. */
static int read_last_action(struct exchange *x, enum ticket_kind kind, uint64_t *number)
{
    const struct query q = {QUERY_ACTIONS_BEFORE, .limit = 1};
    const struct asker asker = {x->request_id, x->timeout_ms, .exempt = true};
    struct action last;
    struct ticket *held;
    struct fault fault;
    struct answer a;

    if (ask_query(x->api->gate, kind, &q, &asker, &held, &a, &x->problem) != 0) {
        return -1;
    }
    int found = answer_next_action(&a, &last, &fault);

    *number = found == 1 ? last.number : 0;
    ticket_release(held);
    return found >= 0 ? 0 : problem_set(&x->problem, PROBLEM_INTERNAL, "%s", fault.text);
}

int reads_await_audit(struct exchange *x)
{
    const struct timespec moment = {0, MOMENT_MS * 1000000L};
    const uint64_t deadline_us = time_steady_us() + UINT64_C(1000) * x->timeout_ms;
    uint64_t wanted, applied;

    if (read_last_action(x, TICKET_QUERY, &wanted) != 0) {
        return -1;
    }
    while (read_last_action(x, TICKET_STALE_QUERY, &applied) == 0) {
        if (applied >= wanted) {
            return 0;
        }
        if (time_steady_us() >= deadline_us) {
            return problem_set(&x->problem, PROBLEM_UNAVAILABLE,
                               "This node has not caught up yet: audit event %llu of %llu. Retry "
                               "later or on another node.",
                               (unsigned long long)applied, (unsigned long long)wanted);
        }
        nanosleep(&moment, NULL);
    }
    return -1;
}

/* Until this node has applied all ledger entries that were acknowledged before the request, unless
 * the client takes what is here (`consistency=stale`): without a majority nobody knows more. */
int reads_catch_up(struct exchange *x, enum ticket_kind kind)
{
    struct ticket *held;
    struct answer a;

    if (kind == TICKET_STALE_QUERY) {
        return 0;
    }
    if (reads_ask(x, kind, &(struct query){.type = QUERY_HEAD}, &held, &a) != 0) {
        return -1;
    }
    ticket_release(held);
    return reads_await_seq(x, a.seq);
}

/* Puts down that the state is taken, or read through. Without a majority nothing can be put down;
 * whoever takes what this node has for itself (`consistency=stale`) does so because the ledger
 * can't be asked, and must not be kept from saving it: then a line in the log has to do. */
static int record(struct exchange *x, const char *call, enum ticket_kind kind)
{
    unsigned timeout_ms = x->timeout_ms;
    bool stale = kind == TICKET_STALE_QUERY;
    int result;

    /* Whatever the client wants to wait: nobody gets around the record by being in a hurry. */
    if (stale) {
        x->timeout_ms = STALE_TIMEOUT_MS;
    }
    result = audit_record(x, call, slice_of(""), slice_of(stale ? "consistency=stale" : ""));
    x->timeout_ms = timeout_ms;
    if (result == 0 || !stale) {
        return result;
    }
    report(x->api->reporter, LEVEL_WARN, "api",
           "cannot write an audit event: the stale request is served without one",
           "call=%s by=%s key=%s from=%s request=%s why=%s remedy=\"keep this line as its record\"",
           call, x->who.name, x->who.key, x->remote, x->request_id, x->problem.code);
    return 0;
}

/* Audits the request and waits for the node to catch up. A node whose store is full may have
 * stopped applying entries. It can only offer its last checkpoint, so it serves a stale request. */
static int prepare(struct exchange *x, const char *call, enum ticket_kind kind,
                   struct cluster_status *status)
{
    if (ask_status(x, status) == 0 && status->store_full) {
        kind = TICKET_STALE_QUERY;
    }
    if (record(x, call, kind) != 0) {
        return -1;
    }
    /* The request's own audit event follows everything that was acknowledged before it. */
    return kind == TICKET_STALE_QUERY ? 0 : reads_await_audit(x);
}

static void add_coverage_headers(struct exchange *x, const struct backup_seal *seal, bool full)
{
    char seq[24];

    snprintf(seq, sizeof seq, "%llu", (unsigned long long)seal->seq);
    exchange_add_header(x, "Florin-Backup-Seq", seq);
    if (full || seal->outdated) {
        exchange_add_header(x, "Florin-Backup-Outdated", "true");
    }
}

/* Either file can still grow before it is copied. */
static void add_estimate_header(struct exchange *x, uint64_t store_bytes)
{
    const struct reports *reports = x->api->reports;
    const uint64_t reports_bytes = reports == NULL ? 0 : reports->status(reports->impl).bytes;
    char bytes[24];

    snprintf(bytes, sizeof bytes, "%llu", (unsigned long long)store_bytes + reports_bytes);
    exchange_add_header(x, "Florin-Backup-Estimated-Bytes", bytes);
}

static void run(struct exchange *x, const struct sink *sink)
{
    const struct vault *vault = &x->api->vault;
    const struct log_feed *feed = &x->api->log_feed;
    uint64_t began_ms = (uint64_t)time(NULL) * 1000;
    uint64_t sent = 0;
    struct fault fault;
    int64_t n;

    bytes_clear(x->out);
    bytes_reserve(x->out, PIECE);
    while ((n = vault->backup_read(x->backup, x->out->base, PIECE, &fault)) > 0) {
        if (!sink->write(sink->context, x->out->base, (size_t)n)) {
            n = fault_set(&fault, "the client is gone, or takes nothing");
            break;
        }
        sent += (uint64_t)n;
    }
    if (n == 0 && feed->backed_up != NULL && !vault->backup_seal(x->backup)->outdated) {
        feed->backed_up(feed->impl, began_ms);
    }
    vault->backup_end(x->backup);
    if (n == 0) {
        report(x->api->reporter, LEVEL_INFO, "api", "sent a backup", "bytes=%llu",
               (unsigned long long)sent);
    } else {
        report(x->api->reporter, LEVEL_WARN, "api", "backup aborted: the download is incomplete",
               "bytes=%llu why=\"%s\" remedy=\"correct the cause, then take the backup again\"",
               (unsigned long long)sent, fault.text);
    }
}

int handle_backup(struct exchange *x)
{
    const struct vault *vault = &x->api->vault;
    enum ticket_kind kind = TICKET_QUERY;
    enum vault_result result;
    struct cluster_status status = {0};
    struct fault fault;

    if (reads_consistency(x, &kind) != 0) {
        return -1;
    }
    if (vault->backup_begin == NULL) {
        return problem_set(&x->problem, PROBLEM_NOT_FOUND, "%s", "");
    }
    x->content_type = "application/octet-stream";
    if (x->head) {
        return 0;
    }
    if (prepare(x, "backup", kind, &status) != 0) {
        return -1;
    }
    result = vault->backup_begin(vault->impl, &x->backup, &fault);
    if (result != VAULT_OK) {
        return refuse(x, result, "A backup", &fault);
    }
    if (vault->backup_seal != NULL) {
        add_coverage_headers(x, vault->backup_seal(x->backup), status.store_full);
    }
    add_estimate_header(x, status.store_bytes);
    x->stream = run;
    return 0;
}

static void write_total(struct writer *w, const struct audit_total *t)
{
    char text[AMOUNT_TEXT_MAX];
    const struct {
        const char *name;
        wide_sum minor;
    } sums[] = {
        {"players", t->players_minor},
        {"providers", t->providers_minor},
        {"gateways", t->gateways_minor},
        {"house", t->house_minor},
        {"debts", t->debts_minor},
        {"bonuses", t->bonuses_minor},
        {"sum", 0}, /* audited: it is zero */
    };
    size_t i;

    writer_open_map(w);
    writer_put_string(w, "currency", t->currency);
    for (i = 0; i < sizeof sums / sizeof *sums; i++) {
        money_format(sums[i].minor, t->scale, text);
        writer_put_string(w, sums[i].name, text);
    }
    writer_close_map(w);
}

static void write_report(struct writer *w, const struct audit_report *r)
{
    size_t i;

    if (r->warning.text[0] != '\0') {
        writer_put_string(w, "warning", r->warning.text);
    }
    writer_put_u64(w, "actions", r->actions);
    writer_put_u64(w, "players", r->players);
    writer_put_u64(w, "balances", r->balances);
    writer_key(w, "currencies");
    writer_open_list(w);
    for (i = 0; i < r->n_totals; i++) {
        write_total(w, &r->totals[i]);
    }
    writer_close_list(w);
}

int handle_verify(struct exchange *x)
{
    const struct limiter_rule by_key = {AUDITS_OF_KEY, AUDIT_OF_KEY_EVERY_S * SECOND_NS};
    const struct vault *vault = &x->api->vault;
    struct backup_seal seal = {.node_id = 0};
    struct audit_report audit = {0};
    enum ticket_kind kind = TICKET_QUERY;
    enum vault_result result;
    struct cluster_status status = {0};
    struct fault fault;
    char hex[HEX_MAX];

    if ((x->tree.root != NULL && fields_read(x->tree.root, NULL, 0, NULL, &x->problem) != 0) ||
        reads_consistency(x, &kind) != 0) {
        return -1;
    }
    if (vault->audit == NULL) {
        return problem_set(&x->problem, PROBLEM_NOT_FOUND, "%s", "");
    }
    if (exchange_take(x, "/verify/", slice_of(x->who.key), by_key) != 0 ||
        prepare(x, "verify", kind, &status) != 0) {
        return -1;
    }
    result = vault->audit(vault->impl, &audit, &seal, &fault);
    if (result != VAULT_OK && result != VAULT_UNSOUND) {
        return refuse(x, result, "A verification", &fault);
    }
    render_hex(seal.chain, HASH_BYTES, hex);
    writer_open_map(&x->w);
    writer_put_bool(&x->w, "verified", result == VAULT_OK);
    writer_put_u64(&x->w, "node", seal.node_id);
    writer_put_u64(&x->w, "seq", seal.seq);
    writer_put_string(&x->w, "hash", hex);
    writer_put_u64(&x->w, "applied_index", seal.applied_index);
    if (status.store_full || seal.outdated) {
        writer_put_bool(&x->w, "outdated", true);
    }
    if (result == VAULT_OK) {
        write_report(&x->w, &audit);
        audit_report_release(&audit);
    } else {
        writer_put_string(&x->w, "breaks", fault.text);
        report(x->api->reporter, LEVEL_ERROR, "api",
               "ledger verification failed: this node's state may be corrupt",
               "why=\"%s\" remedy=\"run florinctl verify on every node; replace a node that fails "
               "alone, and restore a backup if all fail\"",
               fault.text);
    }
    writer_close_map(&x->w);
    return 0;
}

static int wait_for_index(struct exchange *x, uint64_t index, struct cluster_status *status)
{
    const struct timespec moment = {0, MOMENT_MS * 1000000L};

    for (unsigned waited_ms = 0; ask_status(x, status) == 0; waited_ms += MOMENT_MS) {
        if (status->applied_index >= index) {
            return 0;
        }
        if (waited_ms >= x->timeout_ms) {
            return problem_set(&x->problem, PROBLEM_UNAVAILABLE,
                               "This node has applied the log only up to index %llu. Retry later.",
                               (unsigned long long)status->applied_index);
        }
        nanosleep(&moment, NULL);
    }
    return -1;
}

/* The audit event comes last: a checkpoint could pass the index while it is written. */
int handle_verify_tables(struct exchange *x)
{
    static const struct field fields[] = {{"index", FIELD_SEQ, 0, true}};
    const struct limiter_rule by_key = {AUDITS_OF_KEY, AUDIT_OF_KEY_EVERY_S * SECOND_NS};
    const struct vault *vault = &x->api->vault;
    struct table_digest digests[TABLE_COUNT];
    struct cluster_status status;
    struct fault fault;
    uint64_t index;
    char hex[HEX_MAX];

    if (fields_read(x->tree.root, fields, 1, &index, &x->problem) != 0) {
        return -1;
    }
    if (vault->digest == NULL) {
        return problem_set(&x->problem, PROBLEM_NOT_FOUND, "%s", "");
    }
    if (exchange_take(x, "/verify/", slice_of(x->who.key), by_key) != 0 ||
        wait_for_index(x, index, &status) != 0) {
        return -1;
    }
    enum vault_result result = vault->digest(vault->impl, index, digests, &fault);

    if (result != VAULT_OK) {
        return refuse(x, result, "A comparison", &fault);
    }
    if (record(x, "verify_tables", TICKET_QUERY) != 0) {
        return -1;
    }
    writer_open_map(&x->w);
    writer_put_u64(&x->w, "node", status.node_id);
    writer_put_u64(&x->w, "index", index);
    writer_key(&x->w, "tables");
    writer_open_list(&x->w);
    for (size_t i = 0; i < TABLE_COUNT; i++) {
        /* Below level 11, florinctl may compare this list with that of a node of 2.0.0. */
        const bool is_unused =
            i >= TABLE_STOP && status.feature_level < FEATURE_LEVEL_11 && digests[i].rows == 0;

        if (digests[i].name != NULL && !is_unused) {
            render_hex(digests[i].digest, HASH_BYTES, hex);
            writer_open_map(&x->w);
            writer_put_string(&x->w, "table", digests[i].name);
            writer_put_u64(&x->w, "rows", digests[i].rows);
            writer_put_string(&x->w, "digest", hex);
            writer_close_map(&x->w);
        }
    }
    writer_close_list(&x->w);
    writer_close_map(&x->w);
    return 0;
}
