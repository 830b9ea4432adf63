#include "statemachine/types/command_valid.h"

#include "statemachine/types/bonus/weights.h"
#include "statemachine/types/dialect/secret.h"
#include "statemachine/types/import.h"
#include "statemachine/types/record.h"

/* A row of the exceptions report is named by its entry: the seq as `original`, and the id as the
 * payload. A correction may name none. */
bool row_command_valid(const struct command *c)
{
    return (c->original.len > 0) == (c->payload.len > 0) && c->payload.len <= RECORD_ID_MAX;
}

bool resolve_command_valid(const struct command *c)
{
    return row_command_valid(c) &&
           (c->category.len == 0 || slice_is(c->category, "provider") ||
            slice_is(c->category, "casino") || slice_is(c->category, "both"));
}

bool bonus_command_valid(const struct command *c)
{
    return bonus_terms_decode(c->payload, &(struct bonus_terms){0}) == 0;
}

bool weights_command_valid(const struct command *c)
{
    return weights_valid(c->payload);
}

bool reencrypt_command_valid(const struct command *c)
{
    return reencryption_decode(c->payload, &(struct reencryption){0}) == 0;
}

bool import_command_valid(const struct command *c)
{
    return import_row_error(c) == NULL;
}

bool usage_command_valid(const struct command *c)
{
    for (const struct limit_change *l = c->limits; l < c->limits + c->n_limits; l++) {
        if (l->none || l->set_by != SET_BY_PLAYER || !slice_equal(l->currency, c->currency)) {
            return false;
        }
    }
    return true;
}
