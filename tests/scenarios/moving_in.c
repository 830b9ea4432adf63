/* Lines about moving in from another wallet. */
#include "statemachine/types/command_spec.h"
#include "statemachine/types/import.h"
#include "tests/scenarios/run.h"

static uint64_t time_ago(const struct run *r, const char *seconds)
{
    return r->memory.time_ms - 1000 * strtoull(seconds, NULL, 10);
}

/* moved TYPE ID|- PRINCIPAL PLAYER CODE AMOUNT|- [OPTION VALUE ...] */
bool run_moved(struct run *r, struct words *w, struct command *c)
{
    struct words options = {.n_command = 0};
    struct import_row row = {0};

    if (w->n_command < 7 || w->n_command % 2 == 0 ||
        command_type_parse(slice_of(w->word[1]), &row.type) != 0) {
        return run_fail(r,
                        "expected: moved TYPE ID PRINCIPAL PLAYER CODE AMOUNT [OPTION VALUE ...]");
    }
    c->type = COMMAND_IMPORT;
    c->id = slice_of(strcmp(w->word[2], "-") == 0 ? NULL : w->word[2]);
    c->principal = slice_of(w->word[3]);
    c->player = slice_of(w->word[4]);
    c->currency = slice_of(w->word[5]);
    if (command_spec(row.type)->counterparty == ACCOUNT_GATEWAY) {
        c->gateway = c->principal;
    }
    for (int at = 7; at < w->n_command; at += 2) {
        if (strcmp(w->word[at], "ref") == 0) {
            row.reference = slice_of(w->word[at + 1]);
        } else if (strcmp(w->word[at], "ago") == 0) {
            c->until_ms = time_ago(r, w->word[at + 1]);
        } else if (strcmp(w->word[at], "key") == 0) {
            c->key = slice_of(w->word[at + 1]);
        } else {
            options.word[options.n_command++] = w->word[at];
            options.word[options.n_command++] = w->word[at + 1];
        }
    }
    bytes_clear(&r->payload);
    import_row_append(&r->payload, row);
    c->payload = slice_of_bytes(&r->payload);
    return run_options(r, &options, 0, c) &&
           (strcmp(w->word[6], "-") == 0 || run_amount(r, w->word[6], &c->amount));
}

/* used PRINCIPAL PLAYER ago SECONDS : KIND PERIOD CODE AMOUNT [; ...] */
bool run_used(struct run *r, struct words *w, struct command *c)
{
    if (w->n_command < 10) {
        return run_fail(r, "expected: used PRINCIPAL PLAYER ago SECONDS : KIND PERIOD CODE AMOUNT");
    }
    c->type = COMMAND_IMPORT_USAGE;
    c->principal = slice_of(w->word[1]);
    c->player = slice_of(w->word[2]);
    c->until_ms = time_ago(r, w->word[4]);
    c->currency = slice_of(w->word[8]);
    return run_limit_list(r, w, 6, c);
}
