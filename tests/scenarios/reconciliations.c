/* The lines about saved reconciliations. A difference is one letter, so `abc` is three. */
#include <sodium.h>

#include "statemachine/features/reconciliation/reconciliation.h"
#include "statemachine/machine_private.h"
#include "statemachine/types/staff/reconciliation.h"
#include "tests/scenarios/run.h"

/* stage ID FILE DIFFERENCES FIRST LAST, or: as NAME save ID FILE DIFFERENCES|- */
bool run_save_step(struct run *r, struct words *w, struct command *c)
{
    constexpr int BLOB_BYTES = 4 + 1;
    bool is_part = strcmp(w->word[0], "stage") == 0;
    struct save_step step = {.data = slice_of("summary")};
    struct bytes all = {0};

    if (w->n_command != (is_part ? 6 : 4)) {
        return run_fail(r, "expected: stage|save ID FILE DIFFERENCES [FIRST LAST]");
    }
    for (const char *at = w->word[3]; *at != '\0' && *at != '-'; at++) {
        blob_append(&all, (struct slice){at, 1});
        step.staged++;
    }
    crypto_generichash(step.request, HASH_BYTES, (const uint8_t *)w->word[2], strlen(w->word[2]),
                       NULL, 0);
    crypto_generichash(step.content, HASH_BYTES, all.base, all.len, NULL, 0);
    if (is_part && all.base == NULL) {
        return run_fail(r, "a staged part needs differences");
    }
    if (is_part) {
        size_t before = strtoul(w->word[4], NULL, 10) - 1, last = strtoul(w->word[5], NULL, 10);

        step.staged = (uint16_t)before;
        step.data = (struct slice){(const char *)all.base + before * BLOB_BYTES,
                                   (last - before) * BLOB_BYTES};
    }
    bytes_clear(&r->payload);
    save_step_append(&r->payload, &step);
    bytes_release(&all);
    c->type = is_part ? COMMAND_RECONCILIATION_PART : COMMAND_RECONCILIATION_SAVE;
    c->name = slice_of(w->word[1]);
    c->note = slice_of(is_part ? "" : w->word[2]);
    c->payload = slice_of_bytes(&r->payload);
    return true;
}

/* as NAME resolve ID NOTE NUMBER... */
bool run_resolve(struct run *r, struct words *w, struct command *c)
{
    if (w->n_command < 4) {
        return run_fail(r, "expected: as NAME resolve ID NOTE NUMBER...");
    }
    bytes_clear(&r->payload);
    for (int at = 3; at < w->n_command; at++) {
        bytes_append_u16(&r->payload, (uint16_t)strtoul(w->word[at], NULL, 10));
    }
    c->type = COMMAND_RECONCILIATION_RESOLVE;
    c->name = slice_of(w->word[1]);
    c->reason = slice_of(w->word[2]);
    c->payload = slice_of_bytes(&r->payload);
    return true;
}

/* reconciliation ID = DIFFERENCES|-|none, with the resolved ones in upper case */
bool run_ask_reconciliation(struct run *r, struct fixture *f, struct words *w)
{
    const struct query q = {QUERY_RECONCILIATIONS, .name = slice_of(w->word[1]), .limit = 50};
    struct answer a = {.verdict = VERDICT_APPLIED};
    char letters[64] = "none";

    bytes_clear(&f->machine->records);
    if (query_reconciliations(&f->machine->state, &q, &f->machine->records, &a, &f->fault) != 0) {
        return run_fail(r, "%s", f->fault.text);
    }
    if (a.verdict == VERDICT_APPLIED) {
        struct cursor in = cursor_of(a.payload.base, a.payload.len);

        reconciliation_take(&in);
        blob_take(&in);
        memcpy(letters, "-\0\0", sizeof "none" - 1);
        for (char *at = letters; in.left > 0; at++) {
            struct saved_difference d = saved_difference_take(&in);

            *at = (char)(d.fields.base[0] - (d.resolved_by.len > 0 ? 'a' - 'A' : 0));
        }
    }
    return (w->n_command == 4 && strcmp(letters, w->word[3]) == 0) ||
           run_fail(r, "the reconciliation is %s", letters);
}
