#include "cluster-config/ctl/export/export.h"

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

const struct export_column export_posting_columns[] = {
    {"debit", "text"},
    {"credit", "text"},
    {"amount", "numeric"},
    {"debit_balance", "numeric"},
    {"credit_balance", "numeric"},
    {0},
};

static int append(const char *text, size_t len, void *out)
{
    bytes_append(out, text, len);
    return 0;
}

void export_append_json(struct bytes *out, const json_t *value)
{
    json_dump_callback(value, append, out, JSON_COMPACT | JSON_ENCODE_ANY);
}

struct slice export_value(const json_t *object, const char *name, struct bytes *scratch)
{
    const json_t *value = json_object_get(object, name);

    if (value == NULL && strcmp(name, "requested") == 0) {
        /* The API omits `requested` if it equals `amount`. */
        value = json_object_get(object, "amount");
    }
    /* An imported transaction moved no money, so a sum over the `applied` rows must not include it.
     * The columns are fixed, so the outcome marks such a row. */
    if (strcmp(name, "outcome") == 0 && json_is_true(json_object_get(object, "imported"))) {
        return slice_of("imported");
    }
    if (value == NULL && strcmp(name, "shard") == 0) {
        return slice_of(SHARD_HOME_NAME);
    }
    if (value == NULL || json_is_string(value) || json_is_null(value)) {
        return (struct slice){json_string_value(value), json_string_length(value)};
    }
    bytes_clear(scratch);
    export_append_json(scratch, value);
    return (struct slice){(const char *)scratch->base, scratch->len};
}
