#include "cluster-config/exporter/export.h"

#include "cluster-config/ctl/base/json_text.h"
#include "statemachine/types/specs/record_fields.h"

/* Do not reorder or extend this list. Users' queries and scripts depend on the order, and an
 * exporter may not own the table, and so could not add a column. */
const struct export_column export_entry_columns[] = {
    {"seq", "bigint"},         {"at", "timestamptz"},
    {"type", "text"},          {"outcome", "text"},
    {"provider", "text"},      {"id", "text"},
    {"player", "text"},        {"currency", "text"},
    {"amount", "numeric"},     {"requested", "numeric"},
    {"balance", "numeric"},    {"debt", "numeric"},
    {"debit", "text"},         {"credit", "text"},
    {"round", "text"},         {"game", "text"},
    {"session", "text"},       {"kind", "text"},
    {"bet", "text"},           {"original", "text"},
    {"gateway", "text"},       {"held", "boolean"},
    {"reinstates", "boolean"}, {"actor", "text"},
    {"key", "text"},           {"reason", "text"},
    {"metadata", "json"},      {"previous", "bigint"},
    {"action", "bigint"},      {"action_hash", "text"},
    {"prev_hash", "text"},     {"hash", "text"},
    {"shard", "text"},         {0},
};

/* CSV has these last. PostgreSQL has them in a table of their own. */
const struct export_column export_detail_columns[] = {
    {"approval", "text"},
    {"approver", "text"},
    {"category", "text"},
    {"adopted", "boolean"},
    {"bonus", "text"},
    {"campaign", "text"},
    {"bonus_state", "text"},
    {"bonus_amount", "numeric"},
    {"bonus_wagered", "numeric"},
    {"bonus_converted", "numeric"},
    {"bonus_won", "numeric"},
    {"bonus_required", "numeric"},
    {"bonus_value", "numeric"},
    {"bonus_exception", "text"},
    {"terms", "json"},
    {0},
};

#define TEXT_COLUMN(name, ...) {#name, "text"},

/* Only PostgreSQL has these, after the details. The exporter adds them to an older table. */
const struct export_column export_added_columns[] = {PROVIDER_FIELDS(TEXT_COLUMN){0}};

const struct export_column export_posting_columns[] = {
    {"debit", "text"},
    {"credit", "text"},
    {"amount", "numeric"},
    {"debit_balance", "numeric"},
    {"credit_balance", "numeric"},
    {0},
};

struct slice export_value(const struct export_feed *feed, const struct members *object,
                          const char *name, struct bytes *scratch)
{
    const struct slice column = slice_of(name);

    if (slice_is(column, "shard")) {
        return slice_of(feed->current->shard);
    }
    /* An imported transaction moved no money, so a sum over the `applied` rows must not include it.
     * The columns are fixed, so the outcome marks such a row. */
    if (slice_is(column, "outcome") && value_is_true(members_find(object, "imported"))) {
        return slice_of("imported");
    }
    const struct value *value = members_find(object, name);

    if (value == NULL && slice_is(column, "requested")) {
        /* The API omits `requested` if it equals `amount`. */
        value = members_find(object, "amount");
    }
    if (value == NULL || value->kind == VALUE_TEXT || value->kind == VALUE_NULL) {
        return value_text(value);
    }
    bytes_clear(scratch);
    json_text_append(scratch, value);
    return slice_of_bytes(scratch);
}
