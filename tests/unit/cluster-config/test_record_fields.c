/* Takes every row of record_fields through each step that needs no running node. A failure names
 * the field and the step. tests/e2e/files/provider-fields.test.js has the routes and florinctl. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <cmocka.h>

#include "api/codec/body.h"
#include "api/v1/render.h"
#include "cluster-config/exporter/export.h"
#include "cluster-config/verify/ledger_json.h"
#include "statemachine/types/command_fields.h"
#include "statemachine/types/specs/record_fields.h"
#include "tests/unit/support/record_fixture.h"

static const struct record_field *const end = record_fields + RECORD_FIELDS;

static void expect(bool holds, const char *field, const char *step)
{
    if (!holds) {
        fail_msg("%s: %s", field, step);
    }
}

/* A valid text that the fixture does not have, and that no other field gets. */
static struct slice sample(const struct record_field *f)
{
    static const char pair[] = "key\0value";

    return f->form == AS_METADATA ? (struct slice){pair, sizeof pair} : slice_of(f->name);
}

static void fill(struct record *r, const struct record_field *f)
{
    if (f->form == AS_FLAG) {
        record_set_flag(r, f, true);
    } else {
        record_set_text(r, f, sample(f));
    }
}

static struct record record_with(const struct record_field *f)
{
    struct record r = full_record();

    if (strcmp(f->name, "approver") == 0 || strcmp(f->name, "approval") == 0) {
        r.approver = r.approval = slice_of("both-or-neither");
    }
    fill(&r, f);
    return r;
}

static bool is_filled(const struct record *r, const struct record_field *f)
{
    return f->form == AS_FLAG ? record_has(r, f) : slice_equal(record_text(r, f), sample(f));
}

static bool same_bytes(const struct record *a, const struct record *b)
{
    struct bytes of_a = {0}, of_b = {0};

    record_encode(a, &of_a);
    record_encode(b, &of_b);
    const bool same = slice_equal(slice_of_bytes(&of_a), slice_of_bytes(&of_b));

    bytes_release(&of_a);
    bytes_release(&of_b);
    return same;
}

static void every_row_is_consistent(void **)
{
    bool taken[UINT8_MAX + 1] = {
        [TAG_ACTION] = true, [TAG_DEBT] = true, [TAG_BONUS] = true, [TAG_TERMS] = true};

    for (const struct record_field *f = record_fields; f < end; f++) {
        expect(f->tag <= TAG_MAX && !taken[f->tag], f->name, "needs a free tag");
        taken[f->tag] = f->tag != TAG_NONE;
        expect(!f->is_sent || f->form != AS_FLAG, f->name, "only a text is copied from a command");
        expect(f->is_sent || f->conflict == 0, f->name, "only what is sent can be compared");
    }
}

static void every_field_is_encoded(void **)
{
    for (const struct record_field *f = record_fields; f < end; f++) {
        const struct record r = record_with(f);
        struct bytes encoded = {0};
        struct record back;
        struct fault fault;

        record_encode(&r, &encoded);
        expect(record_decode(encoded.base, encoded.len, &back, &fault) == 0 && is_filled(&back, f),
               f->name, "is lost in the record's encoding");
        bytes_release(&encoded);
    }
}

/* The table is not in the order of the tags, and the decoder accepts only that order. */
static void all_fields_are_encoded_together(void **)
{
    struct record r = full_record(), back;
    struct bytes encoded = {0};
    struct fault fault;

    r.action = 1;
    r.debt_minor = 2;
    for (const struct record_field *f = record_fields; f < end; f++) {
        fill(&r, f);
    }
    record_encode(&r, &encoded);
    assert_int_equal(record_decode(encoded.base, encoded.len, &back, &fault), 0);
    for (const struct record_field *f = record_fields; f < end; f++) {
        expect(is_filled(&back, f), f->name, "is lost beside the other fields");
    }
    bytes_release(&encoded);
}

static void every_text_is_checked(void **)
{
    for (const struct record_field *f = record_fields; f < end; f++) {
        struct record r = record_with(f);

        if (f->form != AS_FLAG) {
            record_set_text(&r, f, slice_of("two\nlines"));
            expect(!record_valid(&r), f->name, "an invalid text passes record_valid");
        }
    }
}

static void every_sent_field_is_copied_and_compared(void **)
{
    for (const struct record_field *f = record_fields; f < end; f++) {
        const struct record r = record_with(f), without = full_record();
        struct record copy = {0};
        struct command c;

        command_init(&c);
        command_take_fields(&c, &r);
        record_take_fields(&copy, &c);
        expect(is_filled(&copy, f) == f->is_sent, f->name, "the copy to a command and back");
        expect(record_fields_conflicts(&r, &c) == 0, f->name, "an equal retry conflicts");
        expect(record_fields_conflicts(&without, &c) == f->conflict, f->name,
               "a different retry does not get the row's conflict");
    }
}

static void the_verifier_reads_every_rendered_field(void **)
{
    for (const struct record_field *f = record_fields; f < end; f++) {
        const struct record r = record_with(f);
        struct metadata_builder metadata;
        struct bytes text = {0};
        struct tree tree = {0};
        struct problem problem;
        struct record back;
        struct writer w;
        struct fault fault;

        writer_init(&w, &text, FORM_JSON);
        writer_open_map(&w);
        render_entry(&w, &r);
        writer_close_map(&w);
        assert_int_equal(body_parse_response(slice_of_bytes(&text), VALUES_MAX, &tree, &problem),
                         0);
        expect(value_get(tree.root, f->name) != NULL, f->name, "is missing from the JSON");
        expect(ledger_record_from_json(tree.root, &back, &metadata, &fault) == 0 &&
                   same_bytes(&r, &back),
               f->name, "the verifier does not get the hashed bytes from the JSON");
        tree_release(&tree);
        bytes_release(&text);
    }
}

static unsigned count_columns(const struct export_column *c, const char *name)
{
    unsigned n = 0;

    for (; c->name != NULL; c++) {
        n += strcmp(c->name, name) == 0;
    }
    return n;
}

static void every_field_is_exported(void **)
{
    for (const struct record_field *f = record_fields; f < end; f++) {
        const unsigned n = count_columns(export_entry_columns, f->name) +
                           count_columns(export_detail_columns, f->name) +
                           count_columns(export_added_columns, f->name);
        const bool shows_in_outcome = strcmp(f->name, "imported") == 0;

        expect(n == !shows_in_outcome, f->name, "needs one column in exporter/columns.c");
    }
}

#define NAME_AND_KEY(name, key, ...) {#name, key},

static void every_command_with_bets_allows_the_providers_fields(void **)
{
    static const enum command_type types[] = {COMMAND_BET, COMMAND_WIN, COMMAND_ATOMIC,
                                              COMMAND_PLAY, COMMAND_IMPORT};
    static const struct {
        const char *name;
        enum field_key key;
    } fields[] = {PROVIDER_FIELDS(NAME_AND_KEY)};

    for (size_t i = 0; i < PROVIDER_FIELD_COUNT; i++) {
        for (size_t k = 0; k < sizeof types / sizeof *types; k++) {
            if ((command_spec_fields(command_spec(types[k])) & BIT(fields[i].key)) == 0) {
                fail_msg("%s: allow it in the row `%s` of command_spec.c", fields[i].name,
                         command_type_name(types[k]));
            }
        }
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(every_row_is_consistent),
        cmocka_unit_test(every_field_is_encoded),
        cmocka_unit_test(all_fields_are_encoded_together),
        cmocka_unit_test(every_text_is_checked),
        cmocka_unit_test(every_sent_field_is_copied_and_compared),
        cmocka_unit_test(the_verifier_reads_every_rendered_field),
        cmocka_unit_test(every_field_is_exported),
        cmocka_unit_test(every_command_with_bets_allows_the_providers_fields),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
