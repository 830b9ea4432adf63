/* Every type that command.h and query.h declare has a table row with a feature level. */
#include "tests/unit/support/codec_fixture.h"

#include <stdio.h>
#include <stdlib.h>

#include "statemachine/types/command_fields.h"
#include "statemachine/types/level.h"

/* The enums have gaps, so the members are read from the header. Returns how many there are. */
static unsigned check_enum(const char *header, const char *opening, unsigned (*level_of)(unsigned))
{
    FILE *in = fopen(header, "r");
    char line[256], name[64], digits[4];
    bool inside = false;
    unsigned n = 0;

    assert_non_null(in);
    while (fgets(line, sizeof line, in) != NULL) {
        inside = inside ? line[0] != '}' : strcmp(line, opening) == 0;
        if (inside && sscanf(line, " %63[A-Z_0-9] = %3[0-9]", name, digits) == 2) {
            unsigned level = level_of((unsigned)strtoul(digits, NULL, 10));

            if (level < FEATURE_LEVEL_1 || level > FEATURE_LEVEL_MAX) {
                fail_msg("%s has no row, or no valid level", name);
            }
            n++;
        }
    }
    fclose(in);
    return n;
}

static unsigned count_rows(unsigned (*level_of)(unsigned))
{
    unsigned n = 0;

    for (unsigned type = 0; type <= UINT8_MAX; type++) {
        n += level_of(type) != 0;
    }
    return n;
}

static unsigned level_of_command(unsigned type)
{
    return command_spec(type) == NULL ? 0 : command_spec(type)->level;
}

static unsigned level_of_query(unsigned type)
{
    return query_level(&(struct query){.type = type});
}

static void every_command_has_a_row(void **state)
{
    (void)state;
    assert_int_equal(
        check_enum("statemachine/types/command.h", "enum command_type {\n", level_of_command),
        count_rows(level_of_command));
}

static void every_query_has_a_row(void **state)
{
    (void)state;
    assert_int_equal(
        check_enum("statemachine/types/query.h", "enum query_type {\n", level_of_query),
        count_rows(level_of_query));
}

static void a_field_has_one_level_above_its_command(void **state)
{
    (void)state;
    for (unsigned type = 0; type <= UINT8_MAX; type++) {
        const struct command_spec *spec = command_spec(type);
        field_set known = spec == NULL ? 0 : spec->needs | spec->may_have;

        for (unsigned level = 0; spec != NULL && level <= FEATURE_LEVEL_MAX; level++) {
            assert_true(level > spec->level || spec->since[level] == 0);
            assert_true((spec->since[level] & known) == 0);
            known |= spec->since[level];
        }
    }
}

static void every_money_command_states_its_charge(void **state)
{
    (void)state;
    for (unsigned type = 0; type <= UINT8_MAX; type++) {
        const struct command_spec *spec = command_spec(type);

        if (spec == NULL ||
            (type >= COMMAND_CURRENCY_CREATE && spec->roles == 0 && spec->flow == FLOW_UNRECORDED &&
             (command_spec_fields(spec) & BIT(KEY_KEY)) == 0)) {
            continue;
        }
        if (spec->charge == CHARGE_UNSTATED ||
            (spec->charge == CHARGE_NOT_STAFF && (spec->roles & 1U << ROLE_PLATFORM) != 0)) {
            fail_msg("%s has no charge", spec->name);
        }
        if (spec->charge > CHARGE_NOTHING &&
            (command_spec_fields(spec) & (BIT(KEY_KEY) | BIT(KEY_BY))) == 0) {
            fail_msg("%s cannot name the key whose allowance it uses", spec->name);
        }
    }
}

/* TRAFFIC_ADMIN is zero: a row that forgot the column would move money in a closed cluster. */
static void every_money_command_states_its_traffic(void **state)
{
    (void)state;
    for (unsigned type = 0; type <= UINT8_MAX; type++) {
        const struct command_spec *spec = command_spec(type);

        if (spec != NULL && spec->traffic == TRAFFIC_ADMIN && type != COMMAND_GRANT &&
            (type < COMMAND_CURRENCY_CREATE || spec->roles != 0 || spec->flow != FLOW_UNRECORDED)) {
            fail_msg("%s has no traffic", spec->name);
        }
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(every_command_has_a_row),
        cmocka_unit_test(every_query_has_a_row),
        cmocka_unit_test(every_money_command_states_its_charge),
        cmocka_unit_test(every_money_command_states_its_traffic),
        cmocka_unit_test(a_field_has_one_level_above_its_command),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
