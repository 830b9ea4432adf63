/* Sends the commands that save a reconciliation and resolve its differences.
 *
 * Reconciliations are saved on the home shard. The differences may not fit in one command, so they
 * are staged in parts, and a last command publishes them with the summary. A save that fails
 * halfway shows nothing, and can be repeated under the same id. Once the id is published, the same
 * request is a replay, and another request is rejected. statemachine/types/staff/reconciliation.h
 * describes the commands. */
#include <sodium.h>

#include "api/codec/body.h"
#include "api/request/fields.h"
#include "api/request/submit.h"
#include "api/v1/reconcile/saved.h"

int save_authorize(struct exchange *x)
{
    if (x->who.role == ROLE_PLATFORM &&
        (!x->who.rights.scoped || (x->who.rights.scopes & SCOPES_RECONCILE) != 0)) {
        return 0;
    }
    return problem_set(&x->problem, PROBLEM_FORBIDDEN,
                       "Saving needs a platform key with the scope payments or corrections. "
                       "This key may compare without `save`.");
}

int save_check(struct exchange *x, const struct saving *saving)
{
    const struct query q = {QUERY_RECONCILIATIONS, .name = saving->id};
    struct ticket *held;
    struct answer a;

    x->shard = SHARD_HOME;
    if (reads_ask(x, TICKET_QUERY, &q, &held, &a) != 0) {
        if (x->problem.verdict != VERDICT_UNKNOWN_RECONCILIATION) {
            return -1;
        }
        x->problem = (struct problem){0};
        return 0;
    }
    struct cursor in = cursor_of(a.payload.base, a.payload.len);
    struct reconciliation r = reconciliation_take(&in);

    ticket_release(held);
    if (memcmp(r.request, saving->request, HASH_BYTES) != 0) {
        problem_of_verdict(&x->problem, VERDICT_OTHER_STATEMENT);
        return -1;
    }
    return 1;
}

/* Checks the map's size, and that it parses. A saved map that could not be read back would make the
 * reconciliation unreadable. */
static int check_storable(struct exchange *x, struct slice map, size_t bytes_max)
{
    struct tree tree;

    if (map.len > bytes_max) {
        return problem_set(&x->problem, PROBLEM_TOO_LARGE,
                           "The result is too large to save. Split the statement by currency.");
    }
    tree_init(&tree);
    int rc = body_parse(map, FORM_MSGPACK, &tree, &x->problem);

    tree_release(&tree);
    return rc;
}

/* Returns 1 if the reconciliation had been saved before this step, otherwise 0, or -1. */
static int send_step(struct exchange *x, struct command *c, const struct save_step *step)
{
    unsigned timeout_ms = x->timeout_ms;
    struct bytes payload = {0};
    struct outcome outcome;
    struct ticket *held;

    save_step_append(&payload, step);
    c->payload = slice_of_bytes(&payload);
    x->shard = SHARD_HOME;
    int rc = commands_run(x, c, &held, &outcome);

    if (rc == 0) {
        rc = outcome.replayed;
        ticket_release(held);
        x->changed = c->type == COMMAND_RECONCILIATION_SAVE;
    }
    x->timeout_ms = timeout_ms;
    bytes_release(&payload);
    return rc;
}

/* Takes as many differences as fit one step. Returns their number, or -1. */
static int take_part(struct exchange *x, struct cursor *in, struct slice *part)
{
    int n = 0;

    *part = (struct slice){(const char *)in->at, 0};
    for (; in->left > 0 && part->len + 4 + DIFFERENCE_BYTES_MAX <= SAVE_STEP_BYTES_MAX; n++) {
        if (check_storable(x, blob_take(in), DIFFERENCE_BYTES_MAX) != 0) {
            return -1;
        }
        part->len = (size_t)((const char *)in->at - part->base);
    }
    return n;
}

/* One step at a time, so that other commands are applied in between. */
int save_run(struct exchange *x, const struct saving *saving)
{
    struct cursor in = cursor_of(saving->differences.base, saving->differences.len);
    struct command c = {COMMAND_RECONCILIATION_PART, .name = saving->id};
    struct save_step step = {.staged = 0};
    int rc = check_storable(x, saving->summary, SAVE_STEP_BYTES_MAX);

    memcpy(step.request, saving->request, HASH_BYTES);
    crypto_generichash(step.content, HASH_BYTES, in.at, in.left, NULL, 0);
    while (rc == 0 && in.left > 0) {
        int n = take_part(x, &in, &step.data);

        rc = n < 0 ? -1 : send_step(x, &c, &step);
        step.staged = (uint16_t)(step.staged + n);
    }
    c.type = COMMAND_RECONCILIATION_SAVE;
    c.note = saving->audit_note;
    step.data = saving->summary;
    return rc != 0 ? rc : send_step(x, &c, &step);
}

/* Appends the numbers in ascending order, each once. */
static int read_numbers(struct exchange *x, const struct value *list, struct bytes *out)
{
    bool named[SAVED_DIFFERENCES_MAX + 1] = {false};
    bool valid = list->n > 0 && list->n <= RESOLVED_PER_COMMAND_MAX;

    for (const struct value *v = value_first(list); valid && v != NULL; v = v->next) {
        valid = v->kind == VALUE_INTEGER && v->integer > 0 && v->integer <= SAVED_DIFFERENCES_MAX;
        named[valid ? v->integer : 0] = true;
    }
    if (!valid) {
        return problem_set(&x->problem, PROBLEM_MALFORMED,
                           "differences: expected a list of 1 to %d numbers, each from 1 to %d",
                           RESOLVED_PER_COMMAND_MAX, SAVED_DIFFERENCES_MAX);
    }
    for (unsigned number = 1; number <= SAVED_DIFFERENCES_MAX; number++) {
        if (named[number]) {
            bytes_append_u16(out, (uint16_t)number);
        }
    }
    return 0;
}

int handle_reconciliation_resolve(struct exchange *x)
{
    struct resolution {
        const struct value *differences;
        struct slice note;
    } asked = {0};
    static const struct field fields[] = {
        {"differences", FIELD_LIST, offsetof(struct resolution, differences), true},
        {"note", FIELD_REASON, offsetof(struct resolution, note), true},
    };
    struct bytes numbers = {0};
    struct outcome outcome;
    struct ticket *held;

    if (fields_read(x->tree.root, fields, 2, &asked, &x->problem) != 0 ||
        read_numbers(x, asked.differences, &numbers) != 0) {
        return -1;
    }
    struct command c = {COMMAND_RECONCILIATION_RESOLVE, .name = slice_of(x->ids[0]),
                        .reason = asked.note, .payload = slice_of_bytes(&numbers)};
    int rc = commands_run(x, &c, &held, &outcome);

    bytes_release(&numbers);
    if (rc != 0) {
        return -1;
    }
    ticket_release(held);
    writer_open_map(&x->w);
    writer_put_bool(&x->w, "replayed", outcome.replayed);
    if (saved_write(x, c.name, 0) != 0) {
        return -1;
    }
    writer_close_map(&x->w);
    return 0;
}
