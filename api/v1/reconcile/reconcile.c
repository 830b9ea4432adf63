/* Receives a statement into a temporary file and hands it to the node's reconciler. */
#include "api/v1/reconcile/reconcile.h"

#include <inttypes.h>
#include <sodium.h>
#include <strings.h>

#include "api/request/parameters.h"
#include "api/request/route.h"
#include "api/request/submit.h"
#include "statemachine/files/scratch.h"
#include "statemachine/types/dialect/settings.h"

enum { RUNNING_MAX = 2, BLOCK_BYTES = 16 << 10, RESULT_ID_BYTES = 16 };

struct job {
    crypto_generichash_state digest; /* of the statement */
    struct reconcile_request request;
    char provider[ID_MAX + 1], gateway[ID_MAX + 1], format[PARAMETER_TEXT_MAX + 1];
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
                                           RECONCILE_OPTIONS(X)};
#undef X
    const char *type = exchange_header(x, "Content-Type");

    if (parameters_read(x, parameters, sizeof parameters / sizeof parameters[0]) != 0) {
        return -1;
    }
#define X(name) job->request.options.name = job->name[0] != '\0' ? job->name : NULL;
    RECONCILE_OPTIONS(X)
#undef X
    if (job->format[0] != '\0' && strcmp(job->format, "json") != 0 &&
        strcmp(job->format, "csv") != 0) {
        return problem_set(&x->problem, PROBLEM_MALFORMED, "format: expected json or csv");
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
    q.type = QUERY_DIALECT;
    if (reads_ask(x, TICKET_QUERY, &q, &held, &a) != 0) {
        return pass_over_level_1(x);
    }
    if (a.payload.len > 0) {
        struct cursor in = cursor_of(a.payload.base, a.payload.len);
        struct slice name = dialect_settings_take(&in).name;

        snprintf(job->request.dialect, sizeof job->request.dialect, "%.*s", (int)name.len,
                 name.base);
    }
    ticket_release(held);
    return 0;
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
    while ((n = exchange_read(x, block, sizeof block)) > 0) {
        crypto_generichash_update(&job->digest, (const uint8_t *)block, (unsigned)n);
        if (scratch_write(job->request.statement, &size, (struct slice){block, (size_t)n},
                          &fault) != 0) {
            return storage_failed(x, fault.text);
        }
    }
    return n == 0 ? flush(x, job->request.statement) : -1;
}

static void close_file(void *file)
{
    fclose(file);
}

static void send_file(struct exchange *x, const struct sink *sink)
{
    char block[BLOCK_BYTES];
    size_t n;

    rewind(x->context);
    do {
        n = fread(block, 1, sizeof block, x->context);
    } while (n > 0 && sink->write(sink->context, block, n));
}

static int respond_with_csv(struct exchange *x, struct job *job)
{
    struct fault fault;
    FILE *csv = scratch_open(&fault);

    if (csv == NULL) {
        return storage_failed(x, fault.text);
    }
    x->context = job->request.csv = csv;
    x->release = close_file;
    if (x->api->reconciler->run(&job->request) != 0 || flush(x, csv) != 0) {
        return -1;
    }
    x->content_type = "text/csv; charset=utf-8";
    exchange_add_header(x, "Content-Disposition", "attachment; filename=\"differences.csv\"");
    x->stream_length = (uint64_t)ftello(csv);
    x->stream = send_file;
    return 0;
}

/* The id is a digest of all that determines the result: statement, query and ledger position. */
static int respond_with_summary(struct exchange *x, struct job *job,
                                const struct local_ledger *ledger)
{
    uint64_t head_seq = ledger->head_seq;
    uint8_t seq[8], digest[RESULT_ID_BYTES];
    char id[2 * RESULT_ID_BYTES + 1];

    store_le64(seq, head_seq);
    crypto_generichash_update(&job->digest, seq, sizeof seq);
    crypto_generichash_update(&job->digest, (const uint8_t *)x->query, strlen(x->query));
    crypto_generichash_final(&job->digest, digest, sizeof digest);
    writer_open_map(&x->w);
    writer_put_string(&x->w, "id", sodium_bin2hex(id, sizeof id, digest, sizeof digest));
    writer_put_given(&x->w, "provider", slice_of(job->provider));
    writer_put_given(&x->w, "gateway", slice_of(job->gateway));
    writer_put_u64(&x->w, "as_of_seq", head_seq);
    routing_put_positions(x, &x->w, ledger->heads);
    if (x->api->reconciler->run(&job->request) != 0) {
        return -1;
    }
    writer_close_map(&x->w);
    report(x->api->reporter, LEVEL_INFO, "api", "reconciled a statement",
           "id=%s counterparty=%s%s key=%s seq=%" PRIu64, id, job->provider, job->gateway,
           x->who.key, head_seq);
    return 0;
}

static int reconcile(struct exchange *x, struct job *job)
{
    struct local_ledger ledger;

    if (read_counterparty(x, job) != 0 || receive(x, job) != 0 ||
        local_ledger_open(&ledger, x) != 0) {
        return -1;
    }
    job->request.ledger = &ledger.source;
    int rc = strcmp(job->format, "csv") == 0 ? respond_with_csv(x, job)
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
    struct job job = {.request = {.w = &x->w, .problem = &x->problem}};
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
