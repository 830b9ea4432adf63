/* POST /v1/reconciliations and /v1/reconciliations/preview.
 *
 * A reconciliation compares a provider's or gateway's statement with the ledger. A statement can be
 * too large for memory, so this file receives it into a temporary file, and then hands it to the
 * node's reconciler. A node handles at most two statements at a time, previews included, and
 * refuses a further one as overloaded. A reconciliation only reports: it moves no money and
 * corrects nothing.
 *
 * The result is a summary, a file of the differences or, with `save`, a saved reconciliation
 * (saved.h). A save is idempotent: the same id with the same file, options and counterparty returns
 * the saved result without comparing again, and the same id with any other is rejected. Saving
 * needs a platform key, with the scope payments or corrections if the key has scopes.
 *
 * A preview lets the user check the options before comparing. It shows how the statement's columns
 * are read, reads no ledger and saves nothing. It tries only the first rows, so a statement that
 * passes the preview can still fail at a later row. */
#include "api/v1/reconcile/reconcile.h"

#include <inttypes.h>
#include <sodium.h>
#include <strings.h>

#include "api/dialect/endpoints.h"
#include "statemachine/files/scratch.h"
#include "api/request/parameters.h"
#include "api/request/route.h"
#include "api/request/submit.h"
#include "api/v1/reconcile/differences.h"
#include "api/v1/reconcile/saved.h"
#include "api/v1/render.h"

enum { RUNNING_MAX = 2, BLOCK_BYTES = 16 << 10, RESULT_ID_BYTES = 16, SAVED_PAGE = 100 };
constexpr int WARNING_BYTES_MAX = 2000; /* proxies limit the size of headers */

struct job {
    crypto_generichash_state digest; /* of the statement */
    crypto_hash_sha256_state sha256; /* likewise, if it is to be saved */
    char save[ID_MAX + 1];
    enum differences_format form;
    bool bom;
    struct reconcile_request request;
    struct bytes unread, merchant_id;
    char provider[ID_MAX + 1], gateway[ID_MAX + 1], format[PARAMETER_TEXT_MAX + 1];
    char long_ignore[PARAMETER_LIST_MAX + 1]; /* takes the place of `ignore` */
#define X(name) char name[PARAMETER_TEXT_MAX + 1];
    RECONCILE_OPTIONS(X)
#undef X
};

static int read_parameters(struct exchange *x, struct job *job)
{
#define X(name) {#name, PARAMETER_TEXT, job->name},
    const struct parameter parameters[] = {{"provider", PARAMETER_ID, job->provider},
                                           {"gateway", PARAMETER_ID, job->gateway},
                                           {"format", PARAMETER_TEXT, job->format},
                                           {"save", PARAMETER_ID, job->save},
                                           {"bom", PARAMETER_FLAG, &job->bom},
                                           {"ignore", PARAMETER_LONG_TEXT, job->long_ignore},
                                           RECONCILE_OPTIONS(X)};
#undef X
    const char *type = exchange_header(x, "Content-Type");

    if (parameters_read(x, parameters, sizeof parameters / sizeof parameters[0]) != 0) {
        return -1;
    }
#define X(name) job->request.options.name = job->name[0] != '\0' ? job->name : NULL;
    RECONCILE_OPTIONS(X)
#undef X
    job->request.options.ignore = job->long_ignore[0] != '\0' ? job->long_ignore : NULL;
    if (differences_format(x, job->format, &job->form) != 0) {
        return -1;
    }
    if (type != NULL && strncasecmp(type, "multipart/", 10) == 0) {
        return problem_set(
            &x->problem, PROBLEM_MEDIA_TYPE,
            "Send the statement itself as the body, as text/csv (curl --data-binary @FILE).");
    }
    if (job->provider[0] != '\0') {
        job->request.counterparty = (struct account){ACCOUNT_PROVIDER, slice_of(job->provider)};
    } else if (job->gateway[0] != '\0') {
        job->request.counterparty = (struct account){ACCOUNT_GATEWAY, slice_of(job->gateway)};
    }
    return 0;
}

static int read_counterparty(struct exchange *x, struct job *job)
{
    struct query q = {QUERY_PRINCIPAL, .name = job->request.counterparty.name};
    bool gateway = job->gateway[0] != '\0';
    struct endpoint *endpoint;
    struct ticket *held;
    struct answer a;

    if (gateway == (job->provider[0] != '\0')) {
        return problem_set(&x->problem, PROBLEM_MALFORMED,
                           "set either provider (--provider) or gateway (--gateway)");
    }
    int rc = reads_ask(x, TICKET_QUERY, &q, &held, &a);
    if (rc == 0) {
        ticket_release(held);
    } else if (x->problem.status != 404) {
        return -1;
    }
    if (rc != 0 || a.role != (gateway ? ROLE_GATEWAY : ROLE_PROVIDER)) {
        problem_of_verdict(&x->problem,
                           gateway ? VERDICT_UNKNOWN_GATEWAY : VERDICT_UNKNOWN_PROVIDER);
        return -1;
    }
    job->request.ids_per_player = a.policy.ids_scope == IDS_PER_PLAYER;
    rc = endpoint_read(x, TICKET_QUERY, q.name, &endpoint);
    if (rc == 1) {
        job->request.form = &endpoint->dialect->statement;
        bytes_append(&job->merchant_id, endpoint->settings.merchant_id.base,
                     endpoint->settings.merchant_id.len);
        job->request.merchant_id = slice_of_bytes(&job->merchant_id);
        endpoint_release(endpoint);
    }
    return rc < 0 ? -1 : 0;
}

static int storage_failed(struct exchange *x, const char *why)
{
    return problem_set(&x->problem, PROBLEM_UNAVAILABLE, "%s", why);
}

static int flush(struct exchange *x, FILE *file)
{
    return fflush(file) == 0
               ? 0
               : storage_failed(x, "cannot write a temporary file; free space or set TMPDIR");
}

static int receive(struct exchange *x, struct job *job)
{
    char block[BLOCK_BYTES];
    struct fault fault;
    uint64_t size = 0;
    int n;

    job->request.statement = scratch_open(&fault);
    if (job->request.statement == NULL) {
        return storage_failed(x, fault.text);
    }
    crypto_generichash_init(&job->digest, NULL, 0, RESULT_ID_BYTES);
    crypto_hash_sha256_init(&job->sha256);
    while ((n = exchange_read(x, block, sizeof block)) > 0) {
        crypto_generichash_update(&job->digest, (const uint8_t *)block, (unsigned)n);
        if (job->save[0] != '\0') {
            crypto_hash_sha256_update(&job->sha256, (const uint8_t *)block, (unsigned)n);
        }
        if (scratch_write(job->request.statement, &size, (struct slice){block, (size_t)n},
                          &fault) != 0) {
            return storage_failed(x, fault.text);
        }
    }
    return n == 0 ? flush(x, job->request.statement) : -1;
}

static int respond_with_file(struct exchange *x, struct job *job)
{
    uint64_t n_differences = 0;
    char count[24];

    job->request.n_differences = &n_differences;
    job->request.csv = differences_open(x, job->bom);
    int rc = job->request.csv != NULL ? x->api->reconciler->run(&job->request) : -1;

    job->request.n_differences = NULL;
    if (rc != 0 || differences_send(x, job->form) != 0) {
        return -1;
    }
    snprintf(count, sizeof count, "%" PRIu64, n_differences);
    exchange_add_header(x, "Florin-Differences", count);
    if (job->unread.len > WARNING_BYTES_MAX) {
        exchange_add_header(x, "Florin-Warning",
                            "The result is incomplete, because many columns were not compared. "
                            "The file's last row names them.");
    } else if (job->unread.len > 0) {
        exchange_add_header(x, "Florin-Warning", (const char *)job->unread.base);
    }
    return 0;
}

/* Completes the map that is open in the request's writer. */
static int compare(struct exchange *x, struct job *job, const struct local_ledger *ledger,
                   const char *id)
{
    struct writer *w = job->request.w;

    writer_put_given(w, "provider", slice_of(job->provider));
    writer_put_given(w, "gateway", slice_of(job->gateway));
    writer_put_u64(w, "as_of_seq", ledger->head_seq);
    routing_put_positions(x, w, ledger->heads);
    if (x->api->reconciler->run(&job->request) != 0) {
        return -1;
    }
    writer_close_map(w);
    report(x->api->reporter, LEVEL_INFO, "api", "reconciled a statement",
           "id=%s counterparty=%s%s key=%s seq=%" PRIu64, id, job->provider, job->gateway,
           x->who.key, ledger->head_seq);
    return 0;
}

/* The id is a digest of the statement, the query and the ledger position. */
static int respond_with_summary(struct exchange *x, struct job *job,
                                const struct local_ledger *ledger)
{
    uint8_t seq[8], digest[RESULT_ID_BYTES];
    char id[2 * RESULT_ID_BYTES + 1];

    store_le64(seq, ledger->head_seq);
    crypto_generichash_update(&job->digest, seq, sizeof seq);
    crypto_generichash_update(&job->digest, (const uint8_t *)x->query, strlen(x->query));
    crypto_generichash_final(&job->digest, digest, sizeof digest);
    writer_open_map(&x->w);
    writer_put_string(&x->w, "id", sodium_bin2hex(id, sizeof id, digest, sizeof digest));
    return compare(x, job, ledger, id);
}

/* Writes the file's hash and the options into the summary. Sets saving->request to a hash of those
 * and the counterparty, by which a repeat is recognized. */
static void identify(struct job *job, struct saving *saving, char sha256[static HEX_MAX])
{
    struct writer *w = job->request.w;
    uint8_t hash[crypto_hash_sha256_BYTES];
    crypto_generichash_state request;

    crypto_hash_sha256_final(&job->sha256, hash);
    render_hex(hash, sizeof hash, sha256);
    writer_open_map(w);
    writer_put_string(w, "file_sha256", sha256);
    writer_key(w, "options");
    writer_open_map(w);
#define X(name) writer_put_given(w, #name, slice_of(job->request.options.name));
    RECONCILE_OPTIONS(X)
#undef X
    writer_close_map(w);
    crypto_generichash_init(&request, NULL, 0, HASH_BYTES);
    crypto_generichash_update(&request, w->out->base, w->out->len);
    crypto_generichash_update(&request, (const uint8_t *)job->provider, strlen(job->provider) + 1);
    crypto_generichash_update(&request, (const uint8_t *)job->gateway, strlen(job->gateway));
    crypto_generichash_final(&request, saving->request, HASH_BYTES);
}

/* Returns 1 if the reconciliation had been saved before, 0 if this call saved it, or -1. */
static int save_once(struct exchange *x, struct job *job)
{
    char sha256[HEX_MAX], note[NOTE_MAX + 1];
    struct saving saving = {.id = slice_of(job->save)};
    unsigned timeout_ms = x->timeout_ms;
    struct local_ledger ledger;

    identify(job, &saving, sha256);
    int rc = save_check(x, &saving);

    x->shard = SHARD_LOCAL;
    if (rc != 0 || (rc = local_ledger_open(&ledger, x)) != 0) {
        return rc;
    }
    job->request.ledger = &ledger.source;
    rc = compare(x, job, &ledger, job->save);
    job->request.ledger = NULL;
    local_ledger_close(&ledger);
    if (rc != 0) {
        return -1;
    }
    snprintf(note, sizeof note, "file_sha256=%s as_of_seq=%" PRIu64, sha256, ledger.head_seq);
    saving.audit_note = slice_of(note);
    saving.summary = slice_of_bytes(job->request.w->out);
    saving.differences = slice_of_bytes(job->request.kept);
    x->timeout_ms = timeout_ms;
    return save_run(x, &saving);
}

static int reconcile_and_save(struct exchange *x, struct job *job)
{
    struct bytes summary = {0}, differences = {0};
    struct writer w;

    if (job->limit[0] != '\0' || job->form != DIFFERENCES_JSON) {
        return problem_set(
            &x->problem, PROBLEM_MALFORMED,
            "save takes neither limit nor format=csv or xlsx. Read the saved differences "
            "from /v1/reconciliations/{id} (florinctl reconciliation show).");
    }
    if (save_authorize(x) != 0 || read_counterparty(x, job) != 0 || receive(x, job) != 0) {
        return -1;
    }
    writer_init(&w, &summary, FORM_MSGPACK);
    job->request.w = &w;
    job->request.kept = &differences;
    int rc = save_once(x, job);

    job->request.w = NULL;
    job->request.kept = NULL;
    bytes_release(&summary);
    bytes_release(&differences);
    if (rc < 0) {
        return -1;
    }
    x->status = rc == 1 ? 200 : 201;
    writer_open_map(&x->w);
    writer_put_bool(&x->w, "replayed", rc == 1);
    if (saved_write(x, slice_of(job->save), SAVED_PAGE) != 0) {
        return -1;
    }
    writer_close_map(&x->w);
    return 0;
}

static int reconcile(struct exchange *x, struct job *job)
{
    struct local_ledger ledger;

    if (job->save[0] != '\0') {
        return reconcile_and_save(x, job);
    }
    if (read_counterparty(x, job) != 0 || receive(x, job) != 0 ||
        local_ledger_open(&ledger, x) != 0) {
        return -1;
    }
    job->request.ledger = &ledger.source;
    int rc = job->form != DIFFERENCES_JSON ? respond_with_file(x, job)
                                           : respond_with_summary(x, job, &ledger);
    job->request.ledger = NULL;
    local_ledger_close(&ledger);
    return rc;
}

static int preview(struct exchange *x, struct job *job)
{
    writer_open_map(&x->w);
    if (receive(x, job) != 0 || x->api->reconciler->preview(&job->request) != 0) {
        return -1;
    }
    writer_close_map(&x->w);
    return 0;
}

static int serve(struct exchange *x, int (*work)(struct exchange *x, struct job *job))
{
    struct job job = {.request = {.w = &x->w, .problem = &x->problem, .unread = &job.unread}};
    struct reconciler *reconciler = x->api->reconciler;

    if (read_parameters(x, &job) != 0) {
        return -1;
    }
    if (reconciler == NULL) {
        return problem_set(&x->problem, PROBLEM_NOT_FOUND, "This server does not reconcile.");
    }
    int rc =
        atomic_fetch_add(&reconciler->running, 1) < RUNNING_MAX
            ? work(x, &job)
            : problem_set(&x->problem, PROBLEM_OVERLOADED,
                          "This node is already reading %d statements; retry later.", RUNNING_MAX);
    atomic_fetch_sub(&reconciler->running, 1);
    if (job.request.statement != NULL) {
        fclose(job.request.statement);
    }
    bytes_release(&job.unread);
    bytes_release(&job.merchant_id);
    return rc;
}

int handle_reconcile(struct exchange *x)
{
    return serve(x, reconcile);
}

int handle_reconcile_preview(struct exchange *x)
{
    return serve(x, preview);
}
