#include "statemachine/types/dialect/unallocated_entry.h"

#include <inttypes.h>
#include <stdio.h>

#include "statemachine/types/dialect/foreign_id.h"
#include "statemachine/types/dialect/payment.h"

static bool has_derived_id(const struct record *r, struct slice stem, const char *suffix)
{
    char id[ID_MAX + 1];

    return slice_equal(r->id, foreign_id_derive(stem, slice_of(suffix), id));
}

static struct unallocated_entry outgoing(const struct record *r)
{
    static const enum command_type types[] = {COMMAND_REFUND, COMMAND_CHARGEBACK};
    char suffix[SHORT_ID_MAX];

    for (size_t i = 0; i < sizeof types / sizeof *types; i++) {
        struct slice amount = metadata_get(r->metadata, command_type_name(types[i]));

        if (amount.len > 0) {
            return (struct unallocated_entry){types[i], .full_amount = amount};
        }
    }
    snprintf(suffix, sizeof suffix, "refund:%" PRIu64, r->seq);
    bool refund = has_derived_id(r, r->original, suffix);

    return (struct unallocated_entry){refund ? COMMAND_REFUND : COMMAND_UNALLOCATED,
                                      .internal = true};
}

/* A reversal of level 2 names what it reverses only in its own id, ID:reverse. If that was too long
 * and had to be hashed, ID cannot be recovered, and the result is empty. */
static struct slice reversed_at_level_2(const struct record *r)
{
    size_t suffix_len = strlen(":reverse");
    struct slice stem = {r->id.base, r->id.len > suffix_len ? r->id.len - suffix_len : 0};

    return has_derived_id(r, stem, "reverse") ? stem : slice_of("");
}

static struct unallocated_entry incoming(const struct record *r)
{
    struct slice reversed = metadata_get(r->metadata, UNALLOCATED_REVERSES);

    if (slice_equal(r->id, r->original) || has_derived_id(r, r->original, "unallocated")) {
        return (struct unallocated_entry){.acts_as = COMMAND_UNALLOCATED};
    }
    if (reversed.len > 0) {
        return (struct unallocated_entry){COMMAND_REVERSAL, .reversed = reversed};
    }
    if (r->metadata.len == 0 && r->key.len == 0) {
        return (struct unallocated_entry){COMMAND_REVERSAL, .reversed = reversed_at_level_2(r)};
    }
    bool reopens = metadata_get(r->metadata, UNALLOCATED_REOPENS).len > 0;

    return (struct unallocated_entry){reopens ? COMMAND_REFUND : COMMAND_UNALLOCATED,
                                      .internal = true};
}

struct unallocated_entry unallocated_entry_of(const struct record *r)
{
    return r->debit.kind == ACCOUNT_GATEWAY ? incoming(r) : outgoing(r);
}
