/* Any command, field by field, so that a new command or field needs no words of its own. */
#include "statemachine/machine_private.h"
#include "statemachine/types/command_fields.h"
#include "tests/scenarios/run.h"

static bool set_field(struct run *r, const struct field *f, const char *value, struct command *c)
{
    char *at = (char *)c + f->offset;
    struct slice text = slice_of(value);

    if (f->form == FORM_TEXT || f->form == FORM_BLOB) {
        memcpy(at, &text, sizeof text);
        return true;
    }
    if (f->form == FORM_AMOUNT) {
        c->negative = value[0] == '-';
        return run_amount(r, value + c->negative, (struct decimal *)(void *)at);
    }
    if (f->form == FORM_NUMBER && f->size == sizeof(bool) && slice_is(text, "yes")) {
        *at = 1;
        return true;
    }
    if (f->form == FORM_NUMBER && f->size == sizeof(uint64_t) &&
        slice_number(text, (uint64_t *)(void *)at) == 0) {
        return true;
    }
    return run_fail(r, "cannot set %s to '%s'", f->name, value);
}

/* Names the newest entry with this id as a row of the exceptions report. */
static bool set_row(struct run *r, const char *id, struct command *c)
{
    const struct state *s = &r->memory.machine->state;
    struct record record;

    for (uint64_t seq = s->seq; seq > 0 && state_record(s, seq, &record, &r->memory.fault) == 0;
         seq--) {
        if (slice_is(record.id, id)) {
            snprintf(r->row, sizeof r->row, "%llu", (unsigned long long)seq);
            c->original = slice_of(r->row);
            c->payload = slice_of(id);
            return true;
        }
    }
    return run_fail(r, "no entry has the id '%s'", id);
}

bool run_pair(struct run *r, const char *pair, struct command *c)
{
    struct slice name = {pair, strcspn(pair, "=")};

    if (slice_is(name, "row") && pair[name.len] == '=') {
        return set_row(r, pair + name.len + 1, c);
    }
    for (unsigned key = 0; key < KEY_COUNT && pair[name.len] == '='; key++) {
        if (command_fields[key].name != NULL && slice_is(name, command_fields[key].name)) {
            return set_field(r, &command_fields[key], pair + name.len + 1, c);
        }
    }
    return run_fail(r, "'%s' is not FIELD=VALUE", pair);
}

bool run_do(struct run *r, struct words *w, struct command *c)
{
    if (w->n_command < 3 || command_type_parse(slice_of(w->word[2]), &c->type) != 0) {
        return run_fail(r, "expected: do PRINCIPAL TYPE FIELD=VALUE ...");
    }
    c->principal = slice_of(w->word[1]);
    for (int at = 3; at < w->n_command; at++) {
        if (!run_pair(r, w->word[at], c)) {
            return false;
        }
    }
    return true;
}
