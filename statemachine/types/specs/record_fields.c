/* The steps that treat every row of record_fields alike. Unrolled over the constant table, each
 * loop compiles to the statements that one would write for the fields by hand. */
#include "statemachine/types/specs/record_fields.h"

static struct slice command_text(const struct command *c, const struct record_field *f)
{
    return *(const struct slice *)((const char *)c + f->command_offset);
}

const struct record_field *record_field_of_tag(unsigned tag)
{
#pragma GCC unroll 64
    for (unsigned i = 0; i < RECORD_FIELDS; i++) {
        if (record_fields[i].tag == tag && tag != TAG_NONE) {
            return &record_fields[i];
        }
    }
    return NULL;
}

static bool has_form(struct slice text, enum record_form form)
{
    switch (form) {
    case AS_ID:
        return id_valid(text);
    case AS_LONG_ID:
        return long_id_valid(text);
    case AS_REASON:
        return reason_valid(text);
    case AS_METADATA:
        return metadata_valid(text);
    case AS_FLAG:
        break;
    }
    return false;
}

bool record_fields_valid(const struct record *r)
{
#pragma GCC unroll 64
    for (unsigned i = 0; i < RECORD_FIELDS; i++) {
        const struct record_field *f = &record_fields[i];

        if (f->form != AS_FLAG && record_has(r, f) && !has_form(record_text(r, f), f->form)) {
            return false;
        }
    }
    return true;
}

void record_take_fields(struct record *r, const struct command *c)
{
#pragma GCC unroll 64
    for (unsigned i = 0; i < RECORD_FIELDS; i++) {
        const struct record_field *f = &record_fields[i];

        if (f->is_sent) {
            record_set_text(r, f, command_text(c, f));
        }
    }
}

void command_take_fields(struct command *c, const struct record *r)
{
    for (unsigned i = 0; i < RECORD_FIELDS; i++) {
        const struct record_field *f = &record_fields[i];

        if (f->is_sent) {
            *(struct slice *)((char *)c + f->command_offset) = record_text(r, f);
        }
    }
}

unsigned record_fields_conflicts(const struct record *r, const struct command *retry)
{
    unsigned bits = 0;

    for (unsigned i = 0; i < RECORD_FIELDS; i++) {
        const struct record_field *f = &record_fields[i];

        if (f->conflict != 0 && !slice_equal(command_text(retry, f), record_text(r, f))) {
            bits |= f->conflict;
        }
    }
    return bits;
}

#define OR_GIVEN(name, ...) || c->name.len > 0

bool command_has_provider_fields(const struct command *c)
{
    return false PROVIDER_FIELDS(OR_GIVEN);
}

#define PASS(name, ...) step->name = is_bet_or_win ? whole->name : slice_of(NULL);

void command_pass_provider_fields(struct command *step, const struct command *whole)
{
    const bool is_bet_or_win = step->type == COMMAND_BET || step->type == COMMAND_WIN;

    PROVIDER_FIELDS(PASS)
    if (!takes_spins(step->type, step->win_kind)) {
        step->spins = slice_of(NULL);
    }
}
