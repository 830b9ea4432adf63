/* Reads the request that creates a job; job.h has the contract.
 *
 * The body may be larger than the router's limit, and its tree holds a turn (exchange_parse). So
 * everything is copied out of the tree, which is dropped before the ledger is asked anything. */
#include "api/v1/bulk/job.h"

#include <inttypes.h>
#include <sodium.h>

#include "api/codec/body.h"
#include "api/codec/file_problem.h"
#include "api/request/fields.h"
#include "api/v1/bonus/handlers.h"
#include "api/v1/bulk/file.h"
#include "statemachine/base/count.h"
#include "statemachine/types/dialect/foreign_id.h"
#include "statemachine/types/shard/shard.h"

enum { READ_BYTES = 64 << 10, OPTION_BYTES_MAX = 2000 };

struct known_code {
    struct slice code;
    bool exists;
    uint8_t scale;
};

/* Where the rows come from. */
struct row_source {
    struct bulk *bulk;
    bool is_file, held;
    struct bulk_search search;
    struct bulk_file file;
    struct known_code codes[BALANCES_MAX]; /* the file's currencies so far */
    unsigned n_codes;
};

static int malformed(struct exchange *x, const char *detail)
{
    return problem_set(&x->problem, PROBLEM_MALFORMED, "%s", detail);
}

int bulk_check_scope(struct exchange *x, enum bulk_operation operation, unsigned also)
{
    static const unsigned scopes[BULK_OPERATIONS] = {
        [BULK_VOID] = SCOPE_DISPUTES,
        [BULK_RELEASE] = SCOPE_DISPUTES,
        [BULK_CORRECTION] = SCOPE_CORRECTIONS,
        [BULK_BONUS] = SCOPE_BONUSES,
        [BULK_LOCK] = SCOPE_PLAYERS | SCOPE_COMPLIANCE,
        [BULK_UNLOCK] = SCOPE_PLAYERS | SCOPE_COMPLIANCE,
        [BULK_RESOLVE] = SCOPE_DISPUTES,
    };
    const struct rights *rights = &x->who.rights;

    /* A preview shows what players have, so it needs `read`. */
    if (!rights->scoped || (rights->scopes & also) != 0 ||
        ((rights->scopes & scopes[operation]) != 0 && rights_grant(rights, SCOPE_READ))) {
        return 0;
    }
    return problem_set(&x->problem, PROBLEM_FORBIDDEN, "This job needs the scopes read and %s.",
                       scope_name(bulk_moves_money(operation) ? scopes[operation] : SCOPE_PLAYERS));
}

/* ---- The order ---- */

static int read_operation(struct exchange *x, struct bulk_order *order)
{
    const struct slice name = value_text(value_get(x->tree.root, "operation"));

    for (order->operation = 0; order->operation < BULK_OPERATIONS; order->operation++) {
        if (slice_is(name, bulk_operation_name(order->operation))) {
            return 0;
        }
    }
    return malformed(
        x, "operation: expected void, release, resolve, correction, bonus, lock or unlock");
}

/* The notice of that name, or 0. */
static unsigned notice_named(struct slice name)
{
    for (unsigned bit = 0; bit < BULK_NOTICES; bit++) {
        if (slice_is(name, bulk_notice_name(bit))) {
            return 1U << bit;
        }
    }
    return 0;
}

static int read_include(struct exchange *x, struct bulk_order *order)
{
    const struct value *list = value_get(x->tree.root, "include");
    bool is_valid = list == NULL || value_is(list, VALUE_LIST);

    for (const struct value *v = value_first(list); v != NULL && is_valid; v = v->next) {
        const unsigned notice = notice_named(value_text(v));

        is_valid = notice != 0 && notice != BULK_SINCE;
        order->include |= (uint16_t)notice;
    }
    return is_valid ? 0
                    : malformed(x, "include: expected a list of restricted, same_amount, by_hand, "
                                   "stopped, voided_win, resent, same_rows and exception");
}

/* A field that the operation would ignore is refused. */
static int check_options(struct exchange *x, const struct bulk_order *order)
{
    const struct value *body = x->tree.root, *version = value_get(body, "version");
    const enum bulk_operation operation = order->operation;

    if ((order->provider.len > 0) !=
        (bulk_names_entries(operation) || value_get(body, "select") != NULL)) {
        return malformed(x, "provider: required for void, release, resolve and any selection, "
                            "and only for those");
    }
    if ((value_get(body, "terms") != NULL) != (operation == BULK_BONUS)) {
        return malformed(x, "terms: required for bonus, and only for that");
    }
    if (operation == BULK_RESOLVE ? !bulk_is_version(value_text(version)) : version != NULL) {
        return malformed(x, "version: expected provider, casino or both, and only for resolve");
    }
    return operation != BULK_CORRECTION && (order->allow_debt || order->category.len > 0)
               ? malformed(x, "category, allow_debt: only for correction")
               : 0;
}

static int read_order(struct bulk *b)
{
    struct exchange *x = b->x;
    const struct value *terms = value_get(x->tree.root, "terms");
    struct bulk_order *order = &b->job.order;
    struct bytes encoded = {0};

    if (read_operation(x, order) != 0 || bulk_check_scope(x, order->operation, 0) != 0 ||
        check_options(x, order) != 0 || read_include(x, order) != 0) {
        return -1;
    }
    const int rc = terms == NULL ? 0 : bonus_read_shared_terms(x, terms, &encoded);

    if (order->operation == BULK_RESOLVE) {
        order->category = value_text(value_get(x->tree.root, "version"));
    }
    order->category = bulk_keep(b, order->category);
    order->provider = bulk_keep(b, order->provider);
    order->terms = bulk_keep(b, slice_of_bytes(&encoded));
    bytes_release(&encoded);
    return rc;
}

/* ---- A selection ---- */

static int read_selection(struct row_source *s, const struct value *object)
{
    static const struct field fields[] = {
        {"game", FIELD_FOREIGN_ID, offsetof(struct row_source, search.game), false},
        {"from", FIELD_TIME, offsetof(struct row_source, search.from_ms), true},
        {"to", FIELD_TIME, offsetof(struct row_source, search.to_ms), true},
        {"held", FIELD_BOOL, offsetof(struct row_source, held), false},
    };
    struct bulk *b = s->bulk;
    struct bulk_order *order = &b->job.order;
    const enum bulk_operation operation = order->operation;
    char game[ID_MAX + 1];

    if (operation != BULK_VOID && operation != BULK_RELEASE && operation != BULK_LOCK) {
        return malformed(b->x, "select: this operation needs a file");
    }
    if (fields_read(object, fields, COUNT(fields), s, &b->x->problem) != 0) {
        return -1;
    }
    if (s->search.from_ms >= s->search.to_ms) {
        return malformed(b->x, "select: `from` must be before `to`");
    }
    if (s->search.to_ms > b->job.seen_ms) {
        return malformed(b->x, "select: `to` must have passed, so that the job's rows are fixed");
    }
    s->search.game = bulk_keep(b, foreign_id(s->search.game, game));
    s->search.provider = order->provider;
    /* A held adjustment may return a fee, which goes with its win's void. */
    s->search.takes_adjustments = operation == BULK_RELEASE;
    order->only_held = s->held && operation == BULK_VOID;
    s->held |= operation == BULK_RELEASE;
    return 0;
}

/* ---- A file ---- */

static int ask_for_currency(struct bulk *b, struct known_code *known)
{
    const struct query q = {QUERY_CURRENCY, .name = known->code};
    struct ticket *held;
    struct answer a;

    bulk_turn_to(b, SHARD_HOME);
    if (reads_ask(b->x, TICKET_QUERY, &q, &held, &a) != 0) {
        return b->x->problem.verdict == VERDICT_UNKNOWN_CURRENCY ? 0 : -1;
    }
    known->exists = true;
    known->scale = a.scale;
    ticket_release(held);
    return 0;
}

static int find_scale(void *source, struct slice code, uint8_t *scale)
{
    struct row_source *s = source;
    struct known_code *known = s->codes;

    while (known < s->codes + s->n_codes && !slice_equal(known->code, code)) {
        known++;
    }
    if (known == s->codes + BALANCES_MAX) {
        return problem_set(&s->bulk->x->problem, PROBLEM_TOO_LARGE,
                           "A bulk job has at most %d currencies.", BALANCES_MAX);
    }
    if (known == s->codes + s->n_codes) {
        s->codes[s->n_codes++].code = bulk_keep(s->bulk, code);
        if (ask_for_currency(s->bulk, known) != 0) {
            return -1;
        }
    }
    *scale = known->scale;
    return known->exists;
}

static int add_row(void *source, const struct bulk_row *row, uint64_t line)
{
    return bulk_add(((struct row_source *)source)->bulk, *row, line);
}

/* Sets *out to a copy of the member, or to NULL if it is absent or empty. */
static int read_option(struct bulk *b, const struct value *object, const char *name,
                       const char **out)
{
    const struct value *value = value_get(object, name);
    const struct slice text = value_text(value);

    if (value != NULL && (!value_is(value, VALUE_TEXT) || text.len > OPTION_BYTES_MAX)) {
        return problem_set(&b->x->problem, PROBLEM_MALFORMED,
                           "%s: expected a string of at most %d bytes", name, OPTION_BYTES_MAX);
    }
    *out = text.len > 0 ? bulk_keep(b, text).base : NULL;
    return 0;
}

static int read_contents(struct bulk *b, const struct value *object, struct slice *bytes)
{
    const struct slice csv = value_text(value_get(object, "csv"));
    const struct slice base64 = value_text(value_get(object, "base64"));

    if ((csv.len > 0) == (base64.len > 0)) {
        return malformed(b->x, "file: expected text in either csv or base64");
    }
    *bytes = bulk_keep(b, csv.len > 0 ? csv : base64);
    return base64.len > 0 &&
                   sodium_base642bin((uint8_t *)bytes->base, bytes->len, base64.base, base64.len,
                                     NULL, &bytes->len, NULL, sodium_base64_VARIANT_ORIGINAL) != 0
               ? malformed(b->x, "base64: expected base64 with padding, on one line")
               : 0;
}

/* The options that the reader takes as C strings. */
#define FILE_OPTIONS(X)                                                                            \
    X("encoding", options.encoding)                                                                \
    X("separator", options.separator)                                                              \
    X("decimal", options.decimal)                                                                  \
    X("header_line", options.header_line)                                                          \
    X("ignore", options.ignore)                                                                    \
    X("player_column", headers[BULK_PLAYER])                                                       \
    X("currency_column", headers[BULK_CURRENCY])                                                   \
    X("amount_column", headers[BULK_AMOUNT])                                                       \
    X("id_column", headers[BULK_ID])

static int read_file(struct row_source *s, const struct value *object)
{
    static const struct field fields[] = {
        {"csv", FIELD_SKIP, 0, false},
        {"base64", FIELD_SKIP, 0, false},
        {"currency", FIELD_ID, offsetof(struct bulk_file, currency), false},
        {"workbook", FIELD_BOOL, offsetof(struct bulk_file, options.spreadsheet), false},
        {"literal_ids", FIELD_BOOL, offsetof(struct bulk_file, options.literal_ids), false},
#define X(name, member) {name, FIELD_SKIP, 0, false},
        FILE_OPTIONS(X)
#undef X
    };
    struct bulk_file *file = &s->file;
    struct bulk *b = s->bulk;

    *file = (struct bulk_file){b->job.order.operation, .find_scale = find_scale, .add_row = add_row,
                               .context = s};
    int rc = fields_read(object, fields, COUNT(fields), file, &b->x->problem);

#define X(name, member) rc = rc != 0 ? rc : read_option(b, object, name, &file->member);
    FILE_OPTIONS(X)
#undef X
    if (file->options.spreadsheet) {
        file->options.separator = ",";
    }
    file->currency = bulk_keep(b, file->currency);
    return rc != 0 ? rc : read_contents(b, object, &file->bytes);
}

/* ---- The request ---- */

static int read_tree(struct row_source *s)
{
    static const struct field fields[] = {
        {"id", FIELD_ID, offsetof(struct bulk, job.name), true},
        {"reason", FIELD_REASON, offsetof(struct bulk, job.reason), true},
        {"provider", FIELD_ID, offsetof(struct bulk, job.order.provider), false},
        {"category", FIELD_ID, offsetof(struct bulk, job.order.category), false},
        {"allow_debt", FIELD_BOOL, offsetof(struct bulk, job.order.allow_debt), false},
        {"dry_run", FIELD_BOOL, offsetof(struct bulk, dry_run), false},
        {"operation", FIELD_SKIP, 0, true},
        {"select", FIELD_SKIP, 0, false},
        {"file", FIELD_SKIP, 0, false},
        {"terms", FIELD_SKIP, 0, false},
        {"version", FIELD_SKIP, 0, false},
        {"include", FIELD_SKIP, 0, false},
        {"seen", FIELD_SKIP, 0, false},
    };
    struct bulk *b = s->bulk;
    const struct value *body = b->x->tree.root;

    if (fields_read(body, fields, COUNT(fields), b, &b->x->problem) != 0 || read_order(b) != 0) {
        return -1;
    }
    const struct value *select = value_get(body, "select"), *file = value_get(body, "file");

    b->job.name = bulk_keep(b, b->job.name);
    b->job.reason = bulk_keep(b, b->job.reason);
    b->sent_seen = bulk_keep(b, value_text(value_get(body, "seen")));
    s->is_file = file != NULL;
    if ((select != NULL) == s->is_file || !value_is(s->is_file ? file : select, VALUE_MAP)) {
        return malformed(b->x, "give either select or file, as an object");
    }
    return s->is_file ? read_file(s, file) : read_selection(s, select);
}

static int read_body(struct row_source *s)
{
    struct exchange *x = s->bulk->x;
    const struct slice buffered = x->body;
    struct bytes body = {0};
    enum form form;
    int rc;

    if (body_form(x->headers.content_type, &form) != 0) {
        return problem_set(&x->problem, PROBLEM_MEDIA_TYPE, "%s", "");
    }
    while ((rc = exchange_read(x, bytes_room(&body, READ_BYTES), READ_BYTES)) > 0) {
        body.len += (size_t)rc;
    }
    x->body = slice_of_bytes(&body);
    rc = rc < 0 || exchange_parse(x, form) != 0 ? -1 : read_tree(s);
    exchange_drop_body(x);
    x->body = buffered;
    bytes_release(&body);
    return rc;
}

static int read_rows(struct row_source *s)
{
    struct bulk *b = s->bulk;
    struct fault fault;

    if (!s->is_file) {
        return bulk_select(b, &s->search, s->held);
    }
    if (bulk_file_read(&s->file, &fault) == 0) {
        return 0;
    }
    return fault.text[0] == '\0' ? -1 : problem_of_file(&b->x->problem, "file: ", &fault);
}

static int explain_no_rows(const struct row_source *s)
{
    struct bulk *b = s->bulk;

    if (s->is_file) {
        return malformed(b->x, "file: it has no row for this job");
    }
    return problem_set(&b->x->problem, PROBLEM_MALFORMED,
                       "select: nothing was found. Check the provider, the game and the time "
                       "zone. Wins that were left out because they have no game: %" PRIu64 ".",
                       b->wins_without_game);
}

int bulk_read_request(struct bulk *b)
{
    struct row_source source = {.bulk = b};

    b->job.seen_ms = bulk_now_ms(b);
    if (read_body(&source) != 0 || read_rows(&source) != 0) {
        return -1;
    }
    return b->n == 0 ? explain_no_rows(&source) : bulk_seal(b);
}
