/* POST /v1/imports/transactions: transactions that another wallet has booked.
 *
 * After a migration, a provider or gateway may retry or reverse a transaction that it sent to the
 * old wallet. An imported transaction moves no money, but lets the ledger recognize such a request.
 * A row therefore has the ids as the sender sent them, and they are mapped here as the sender's
 * dialect would map them.
 *
 * Each row becomes one command and gets its own result, so a malformed row stops no other. */
#include "api/dialect/endpoints.h"
#include "api/request/fields.h"
#include "api/request/submit.h"
#include "api/v1/handlers.h"
#include "statemachine/types/import.h"
#include "statemachine/types/specs/record_fields.h"

enum { ROWS_MAX = 8192, COUNTERPARTS_MAX = 256, ROW_IDS = 6 + PROVIDER_FIELD_COUNT };

/* For PROVIDER_FIELDS. */
#define ROW_FIELD(name, ...) {#name, FIELD_FOREIGN_ID, offsetof(struct command, name), false},
#define ROW_ID(name, ...)    &c.name,

struct import {
    struct exchange *x;
    struct ticket *ticket;
    struct bytes payload;
    struct counterpart {
        struct slice name;
        const struct dialect *dialect; /* NULL: it calls /v1 */
    } counterparts[COUNTERPARTS_MAX];
    unsigned n_counterparts;
};

static struct slice text_of(const struct value *row, const char *name)
{
    return value_text(value_get(row, name));
}

static struct slice counterpart_of(const struct value *row)
{
    return text_of(row, value_get(row, "provider") != NULL ? "provider" : "gateway");
}

/* Returns the counterpart with this name, or else the free slot after the last counterpart. */
static struct counterpart *find_counterpart(struct import *im, struct slice name)
{
    struct counterpart *c = im->counterparts;

    while (c < im->counterparts + im->n_counterparts && !slice_equal(c->name, name)) {
        c++;
    }
    return c;
}

static int learn_dialect(struct import *im, struct slice name)
{
    struct endpoint *e = NULL;

    if (!id_valid(name) || find_counterpart(im, name) < im->counterparts + im->n_counterparts) {
        return 0;
    }
    if (im->n_counterparts == COUNTERPARTS_MAX) {
        return problem_set(&im->x->problem, PROBLEM_TOO_LARGE,
                           "Name at most %d providers and gateways in one request.",
                           COUNTERPARTS_MAX);
    }
    im->x->shard = SHARD_HOME; /* another shard's catalogue may lag */
    int found = endpoint_read(im->x, TICKET_QUERY, name, &e);

    im->counterparts[im->n_counterparts++] =
        (struct counterpart){name, found == 1 ? e->dialect : NULL};
    endpoint_release(e);
    return found < 0 ? -1 : 0;
}

static int read_fields(const struct value *row, struct command *c, enum command_type *type,
                       struct problem *problem)
{
    static const struct field fields[] = {
        {"type", FIELD_SKIP, 0, true},
        {"player", FIELD_LONG_ID, offsetof(struct command, player), true},
        {"currency", FIELD_ID, offsetof(struct command, currency), true},
        {"amount", FIELD_AMOUNT_OR_ZERO, offsetof(struct command, amount), false},
        {"provider", FIELD_ID, offsetof(struct command, principal), false},
        {"gateway", FIELD_ID, offsetof(struct command, gateway), false},
        {"kind", FIELD_WIN_KIND, offsetof(struct command, win_kind), false},
        {"at", FIELD_TIME, offsetof(struct command, until_ms), false},
        {"id", FIELD_FOREIGN_ID, offsetof(struct command, id), false},
        {"round", FIELD_FOREIGN_ID, offsetof(struct command, round), false},
        {"game", FIELD_FOREIGN_ID, offsetof(struct command, game), false},
        PROVIDER_FIELDS(ROW_FIELD) /* each with its comma */
        {"bet", FIELD_FOREIGN_ID, offsetof(struct command, bet), false},
        {"original", FIELD_FOREIGN_ID, offsetof(struct command, original), false},
        {"reference", FIELD_FOREIGN_ID, offsetof(struct command, payload), false},
    };

    command_init(c);
    if (!value_is(row, VALUE_MAP)) {
        return problem_set(problem, PROBLEM_MALFORMED, "a transaction is not an object");
    }
    if (fields_read(row, fields, sizeof fields / sizeof *fields, c, problem) != 0) {
        return -1;
    }
    command_type_parse(text_of(row, "type"), type); /* import_row_error rejects a bad type */
    if ((c->principal.len > 0) == (c->gateway.len > 0)) {
        return problem_set(problem, PROBLEM_MALFORMED, "expected a provider or a gateway");
    }
    if (value_get(row, "amount") == NULL && *type != COMMAND_ROLLBACK &&
        *type != COMMAND_REVERSAL) {
        return problem_set(problem, PROBLEM_MALFORMED, "missing field: amount");
    }
    c->principal = counterpart_of(row);
    return 0;
}

/* Appends the command of `row` to `frames`. `before` is the row before it, or NULL. */
static int read_row(struct import *im, const struct value *row, const struct value *before,
                    struct bytes *frames, struct problem *problem)
{
    struct dialect_row derived = {0};
    struct command c;
    struct slice *const ids[ROW_IDS] = {
        &c.id, &c.round, &c.game, &c.bet, &c.original, &c.payload, PROVIDER_FIELDS(ROW_ID)};
    char storage[ROW_IDS][ID_MAX + 1];

    if (read_fields(row, &c, &derived.type, problem) != 0) {
        return -1;
    }
    const struct dialect *dialect = find_counterpart(im, c.principal)->dialect;

    if (dialect != NULL && dialect->import != NULL) {
        derived.continues = slice_equal(text_of(before, "id"), c.id) &&
                            slice_equal(counterpart_of(before), c.principal) &&
                            slice_equal(text_of(before, "player"), c.player) &&
                            !slice_equal(text_of(before, "original"), c.original);
        if (!dialect->import(&derived, &c)) {
            return problem_set(problem, PROBLEM_MALFORMED, "missing field: reference");
        }
    }
    /* A provider's ids are mapped even without a dialect, because the provider may send plays,
     * which take ids of any shape. */
    for (size_t i = 0; (dialect != NULL || c.gateway.len == 0) && i < ROW_IDS; i++) {
        *ids[i] = foreign_id(*ids[i], storage[i]);
    }
    bytes_clear(&im->payload);
    import_row_append(&im->payload, (struct import_row){derived.type, c.payload});
    c.payload = slice_of_bytes(&im->payload);
    c.type = COMMAND_IMPORT;
    c.key = slice_of(im->x->who.key);
    c.origin = ask_origin(im->x->api->origins);
    const char *error = import_row_error(&c);

    return error != NULL ? problem_set(problem, PROBLEM_MALFORMED, "%s", error)
                         : commands_append(&c, frames, problem);
}

/* A row that was not sent is parsed again to get its problem, so that no problem need be stored. */
static int write_results(struct import *im, const struct value *list, const bool *sent)
{
    struct exchange *x = im->x;
    struct cursor outcomes = cursor_of(im->ticket->out.base, im->ticket->out.len);
    struct problem problem;
    struct outcome o;

    writer_open_map(&x->w);
    writer_key(&x->w, "results");
    writer_open_list(&x->w);
    for (const struct value *row = list->first, *before = NULL; row != NULL;
         before = row, row = row->next, sent++) {
        if (*sent && import_next_outcome(x, &outcomes, &o) != 0) {
            return -1;
        }
        writer_open_map(&x->w);
        if (*sent && verdict_is_success(o.verdict)) {
            writer_put_bool(&x->w, "replayed", o.replayed);
        } else {
            if (!*sent) {
                read_row(im, row, before, &(struct bytes){0}, &problem);
            } else if (o.verdict == VERDICT_UNCLAIMED) {
                problem_set(&problem, PROBLEM_SHARD_CONFLICT,
                            "A player on another shard has this payment id.");
            } else {
                problem_of_outcome(&problem, &o);
            }
            writer_put_u64(&x->w, "status", (uint64_t)problem.status);
            writer_put_string(&x->w, "code", problem.code);
            writer_put_string(&x->w, "detail",
                              problem.detail[0] != '\0' ? problem.detail : problem.advice);
        }
        writer_close_map(&x->w);
    }
    writer_close_list(&x->w);
    writer_close_map(&x->w);
    return 0;
}

static int import(struct import *im, const struct value *list)
{
    bool sent[ROWS_MAX];
    struct problem ignored;
    size_t i = 0;

    for (const struct value *row = list->first, *before = NULL; row != NULL;
         before = row, row = row->next, i++) {
        if (learn_dialect(im, counterpart_of(row)) != 0) {
            return -1;
        }
        sent[i] = read_row(im, row, before, &im->ticket->in, &ignored) == 0;
        im->ticket->n_commands += sent[i];
    }
    return im->ticket->n_commands > 0 && routing_submit_many(im->x, im->ticket, false) != 0
               ? -1
               : write_results(im, list, sent);
}

int handle_import_transactions(struct exchange *x)
{
    static const struct field fields[] = {{"transactions", FIELD_LIST, 0, true}};
    const struct value *list;

    if (x->who.rights.limited) {
        return problem_set(&x->problem, PROBLEM_FORBIDDEN,
                           "A key with an allowance cannot import transactions, because a void "
                           "would turn one into money.");
    }
    if (fields_read(x->tree.root, fields, 1, &list, &x->problem) != 0) {
        return -1;
    }
    if (list->n > ROWS_MAX) {
        return problem_set(&x->problem, PROBLEM_TOO_LARGE,
                           "transactions has %u rows; send at most %d in one request.", list->n,
                           ROWS_MAX);
    }
    struct import im = {x, .ticket = ticket_new(TICKET_COMMANDS)};

    ticket_name(im.ticket, x->request_id);
    int rc = import(&im, list);

    ticket_release(im.ticket);
    bytes_release(&im.payload);
    return rc;
}
