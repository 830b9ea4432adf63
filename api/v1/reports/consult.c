/* Reads one shard's report for another handler; consult.h has the contract.
 *
 * The rows come from where GET /v1/reports/{name} gets them (handler.c): this node's read
 * model, a report peer, or a node of the other shard. That code takes the request from an exchange,
 * so it gets a copy of the caller's, which asks for the report and writes no response. */
#include "api/v1/reports/consult.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/param.h>

#include "api/request/submit.h"
#include "api/v1/reports/output.h"
#include "consensus/os/system_clock.h"
#include "statemachine/base/alloc.h"

struct job {
    struct exchange x;
    struct report_request request;
    struct report_run run;
    char path[64];
};

static const char *interruption(const void *context)
{
    const struct report_run *run = context;

    return time_steady_us() > run->deadline_us ? "the time limit has passed" : NULL;
}

static int add_row(void *table, const struct report_row *row)
{
    report_table_add_row(table, row);
    return 0;
}

static int read_own_model(struct report_run *run, struct report_table *table)
{
    const struct reports *reports = run->backend;
    struct ticket *held;
    struct answer head;

    if (reads_ask(run->x, TICKET_QUERY, &(struct query){.type = QUERY_HEAD}, &held, &head) != 0) {
        return -1;
    }
    ticket_release(held);
    if (reports->open(reports->impl, &head.seq, run->x->timeout_ms, false, &run->snapshot,
                      &run->fault) != REPORTS_OK) {
        return -1;
    }
    const int rc = reports->read(run->snapshot, &run->request->query, table, &run->fault);

    reports->close(run->snapshot);
    return rc;
}

static enum consultation read_rows(struct report_run *run, unsigned shard,
                                   struct report_table *table)
{
    const bool is_own = shard == SHARD_LOCAL || shard == report_own_shard(run);

    run->has_report_peer = is_own && report_peer_find(run->x->api, &run->report_peer);
    if (is_own && !run->has_report_peer && run->backend == NULL) {
        return run->report_peer.expected ? CONSULT_FAILED : CONSULT_NO_REPORT;
    }
    if ((!is_own || run->has_report_peer) &&
        report_fetch_part(run, is_own ? report_own_shard(run) : shard) != 0) {
        return CONSULT_FAILED;
    }
    const int rc = is_own && !run->has_report_peer ? read_own_model(run, table)
                                                   : report_merge_parts(run, add_row, table);

    report_table_finish(table);
    return rc == 0 ? CONSULTED : CONSULT_FAILED;
}

/* Sets `next` to the value of `after` for the following page, or to nothing. */
static enum consultation read_page(const struct exchange *x, unsigned shard, const char *report,
                                   const char *query, unsigned wait_ms, struct report_table *table,
                                   char next[static PARAMETER_TEXT_MAX + 1])
{
    struct job *job = xcalloc(1, sizeof *job);
    struct exchange *asked = &job->x;

    *asked = *x;
    asked->method = "GET";
    snprintf(job->path, sizeof job->path, "/v1/reports/%s", report);
    asked->path = job->path;
    asked->query = query;
    asked->headers = (struct request_headers){.accept = PART_MEDIA_TYPE};
    asked->body = slice_of("");
    asked->who.rights = (struct rights){0};
    asked->shard = SHARD_LOCAL;
    asked->timeout_ms = MIN(x->timeout_ms, wait_ms);
    job->run = (struct report_run){
        .request = &job->request,
        .backend = x->api->reports,
        .x = asked,
        .interruption = interruption,
        .deadline_us = time_steady_us() + asked->timeout_ms * UINT64_C(1000),
    };
    const int rc = report_request_read(asked, report, &job->request);

    job->request.query.interruption = interruption;
    job->request.query.context = &job->run;
    report_table_init(table, job->request.after, MAX(job->request.limit, 1));
    const enum consultation result = rc == 0 ? read_rows(&job->run, shard, table) : CONSULT_FAILED;

    next[0] = '\0';
    if (result == CONSULTED && table->more) {
        report_cursor_encode(&job->request.query, table->rows[table->n_rows - 1], next);
    }
    table->after = slice_of(""); /* it borrows from the request */
    report_close_parts(&job->run);
    report_request_release(&job->request);
    free(job);
    return result;
}

enum consultation report_consult(const struct exchange *x, unsigned shard, const char *report,
                                 const char *query, unsigned wait_ms, struct report_table *table)
{
    char next[PARAMETER_TEXT_MAX + 1];

    return read_page(x, shard, report, query, wait_ms, table, next);
}

enum consultation report_consult_all(const struct exchange *x, unsigned shard, const char *report,
                                     const char *query, unsigned wait_ms,
                                     bool (*visit)(void *context, const struct report_row *row),
                                     void *context)
{
    char next[PARAMETER_TEXT_MAX + 1] = "";
    struct bytes paged = {0};
    enum consultation result;

    do {
        struct report_table table;

        bytes_clear(&paged);
        bytes_append(&paged, query, strlen(query));
        if (next[0] != '\0') {
            report_query_add(&paged, "after", slice_of(next));
        }
        bytes_append_u8(&paged, '\0');
        result = read_page(x, shard, report, (const char *)paged.base, wait_ms, &table, next);
        for (size_t i = 0; result == CONSULTED && i < table.n_rows; i++) {
            result = visit(context, table.rows[i]) ? CONSULTED : CONSULT_ENDED;
        }
        report_table_release(&table);
    } while (result == CONSULTED && next[0] != '\0');
    bytes_release(&paged);
    return result;
}

void report_query_add(struct bytes *query, const char *name, struct slice value)
{
    char escape[sizeof "%FF"];

    bytes_append(query, "&", query->len > 0);
    bytes_append(query, name, strlen(name));
    bytes_append_u8(query, '=');
    for (size_t i = 0; i < value.len; i++) {
        const unsigned char c = (unsigned char)value.base[i];

        snprintf(escape, sizeof escape, isalnum(c) ? "%c" : "%%%02X", c);
        bytes_append(query, escape, strlen(escape));
    }
}
