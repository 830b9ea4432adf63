/* Exports the ledger's entries to PostgreSQL exactly once.
 *
 * Each page is one transaction: a compare-and-set of the stored position, then COPY of its entries
 * and postings. After a lost connection or a lost race with another exporter, the stored position
 * says where to continue. */
#include "cluster-config/exporter/sink.h"

#include <inttypes.h>
#include <sodium.h>

#include "cluster-config/ctl/base/json_text.h"

static void append(struct bytes *out, const char *text)
{
    bytes_append(out, text, strlen(text));
}

static void append_columns(struct bytes *out, const struct export_column *columns, bool with_types)
{
    for (const struct export_column *c = columns; c->name != NULL; c++) {
        append(out, c == columns ? "" : ", ");
        append(out, c->name);
        append(out, " ");
        append(out, with_types ? c->sql_type : "");
    }
}

static void append_detail_columns(struct bytes *out, bool with_types)
{
    append_columns(out, export_detail_columns, with_types);
    append(out, ", ");
    append_columns(out, export_added_columns, with_types);
}

static int create_tables(struct sink *s, bool has_schema)
{
    struct bytes *sql = &s->text;

    bytes_clear(sql);
    if (!has_schema) {
        append(sql, "CREATE SCHEMA ");
        append(sql, s->quoted_schema);
    }
    append(sql, "; CREATE TABLE entries (");
    append_columns(sql, export_entry_columns, true);
    append(sql, ", PRIMARY KEY (seq, shard)); CREATE INDEX ON entries USING brin (at);"
                "CREATE TABLE postings (shard text, seq bigint, ordinal smallint, currency text, ");
    append_columns(sql, export_posting_columns, true);
    append(sql, ", PRIMARY KEY (seq, shard, ordinal));"
                "CREATE TABLE export_position (shard text PRIMARY KEY, seq bigint, hash text, "
                "updated_at timestamptz)");
    bytes_append_u8(sql, 0);
    return sink_execute(s, (const char *)sql->base);
}

static int refuse_details(const struct sink *s, const char *remedy)
{
    return ctl_fail(CTL_REFUSED,
                    "cannot write %s.entry_details, so approvers, categories and bonus parts would "
                    "be lost; %s",
                    s->schema, remedy);
}

/* Adds the column to entry_details, unless that table has it. */
static int add_column(struct sink *s, const struct export_column *column)
{
    enum { HAS_COLUMN, MAY_ALTER };
    char sql[SQL_MAX];

    snprintf(sql, sizeof sql,
             "SELECT EXISTS (SELECT FROM pg_attribute WHERE attrelid = t AND attname = '%s'),"
             " (SELECT pg_has_role(relowner, 'USAGE') FROM pg_class WHERE oid = t)"
             " FROM to_regclass('entry_details') AS t",
             column->name);
    const int rc = sink_execute(s, sql);

    if (rc != CTL_OK || sink_is_true(s, HAS_COLUMN)) {
        return rc;
    }
    if (!sink_is_true(s, MAY_ALTER)) {
        char remedy[SQL_MAX];

        snprintf(remedy, sizeof remedy,
                 "as its owner, run ALTER TABLE on it, with ADD COLUMN %s %s", column->name,
                 column->sql_type);
        return refuse_details(s, remedy);
    }
    snprintf(sql, sizeof sql, "ALTER TABLE entry_details ADD COLUMN %s %s", column->name,
             column->sql_type);
    return sink_execute(s, sql);
}

/* Creates entry_details, or adds the columns that a schema of an earlier release lacks. Call it in
 * a transaction. */
static int prepare_details(struct sink *s)
{
    enum { MAY_INSERT, MAY_CREATE };
    struct bytes *sql = &s->scratch;
    int rc = sink_execute(s, "SELECT has_table_privilege(t, 'INSERT'),"
                             " has_schema_privilege(current_schema(), 'CREATE')"
                             " FROM to_regclass('entry_details') AS t");

    if (rc != CTL_OK) {
        return rc;
    }
    if (PQgetisnull(s->result, 0, MAY_INSERT)) {
        if (!sink_is_true(s, MAY_CREATE)) {
            return refuse_details(s, "grant CREATE on the schema, to create that table");
        }
        bytes_clear(sql);
        append(sql, "CREATE TABLE entry_details (hash text PRIMARY KEY, ");
        append_detail_columns(sql, true);
        bytes_append(sql, ")", sizeof ")");
        return sink_execute(s, (const char *)sql->base);
    }
    if (!sink_is_true(s, MAY_INSERT)) {
        return refuse_details(s, "grant INSERT on that table");
    }
    for (const struct export_column *c = export_added_columns; rc == CTL_OK && c->name != NULL;
         c++) {
        rc = add_column(s, c);
    }
    return rc;
}

/* Creates only what is missing, so an existing export needs no CREATE privilege. */
static int prepare_schema(struct sink *s)
{
    int rc = sink_execute_first(
        s, "BEGIN; SELECT pg_advisory_xact_lock(hashtext('florin export'));"
           "SELECT (SELECT oid FROM pg_namespace WHERE nspname = current_schema()),"
           " to_regclass('export_position')");

    if (rc == CTL_OK && PQgetisnull(s->result, 0, 1)) {
        rc = create_tables(s, !PQgetisnull(s->result, 0, 0));
    }
    if (rc == CTL_OK) {
        rc = prepare_details(s);
    }
    return rc == CTL_OK ? sink_execute(s, "COMMIT") : rc;
}

/* Shard ids need no escaping: the feed accepts only valid ones. */
static int load_position(struct sink *s, struct export_ledger *ledger)
{
    char sql[SQL_MAX];

    snprintf(sql, sizeof sql,
             "INSERT INTO export_position VALUES ('%s', %" PRIu64
             ", NULL, now()) ON CONFLICT DO NOTHING;"
             "SELECT seq, hash FROM export_position WHERE shard = '%s'",
             ledger->shard, ledger->start_seq, ledger->shard);
    int rc = sink_execute_first(s, sql);

    if (rc != CTL_OK || sink_read_position(s, &ledger->position)) {
        return rc;
    }
    return ctl_fail(
        CTL_REFUSED,
        "%s.export_position must have the seq and hash of each shard's last exported entry",
        s->schema);
}

/* Appends a field in COPY's text format, and the separator after it. */
static void append_field(struct sink *s, const struct members *object, const char *name,
                         char separator)
{
    struct slice value = export_value(s->feed, object, name, &s->scratch);

    if (value.base == NULL) {
        append(&s->text, "\\N");
    }
    uint8_t *at = bytes_room(&s->text, 2 * value.len + 1);

    for (size_t i = 0; value.base != NULL && i < value.len; i++) {
        const char c = value.base[i];

        if (c == '\\' || c == '\t' || c == '\n' || c == '\r') {
            *at++ = '\\';
        }
        *at++ = (uint8_t)c;
    }
    s->text.len = (size_t)(at - s->text.base);
    bytes_append_u8(&s->text, (uint8_t)separator);
}

static void append_row(struct sink *s, const struct value *object, const struct export_column *c)
{
    struct members members;

    members_init(&members, object);
    for (; c->name != NULL; c++) {
        append_field(s, &members, c->name, c[1].name != NULL ? '\t' : '\n');
    }
}

/* Sends s->text. Naming the columns lets users add their own. */
static int copy(struct sink *s, const char *start, const struct export_column *columns)
{
    struct bytes *sql = &s->scratch;

    bytes_clear(sql);
    append(sql, start);
    append_columns(sql, columns, false);
    append(sql, ") FROM STDIN");
    bytes_append_u8(sql, 0);
    int rc = sink_execute(s, (const char *)sql->base);
    if (rc != CTL_OK) {
        return rc;
    }
    if (PQputCopyData(s->db, (const char *)s->text.base, (int)s->text.len) != 1 ||
        PQputCopyEnd(s->db, NULL) != 1) {
        return sink_failed(s);
    }
    return sink_take_result(s, PQgetResult(s->db));
}

static int copy_entries(struct sink *s, const struct chain_page *page)
{
    const struct value *entry = page->first;

    bytes_clear(&s->text);
    for (size_t i = 0; i < page->n; i++, entry = entry->next) {
        append_row(s, entry, export_entry_columns);
    }
    return copy(s, "COPY entries (", export_entry_columns);
}

static int copy_postings(struct sink *s, const struct chain_page *page)
{
    const struct value *entry = page->first;

    bytes_clear(&s->text);
    for (size_t i = 0; i < page->n; i++, entry = entry->next) {
        const struct value *posting = value_first(value_get(entry, "postings"));
        struct members members;

        members_init(&members, entry);
        for (size_t k = 0; posting != NULL; k++, posting = posting->next) {
            append_field(s, &members, "shard", '\t');
            append_field(s, &members, "seq", '\t');
            bytes_append_decimal(&s->text, k + 1);
            append(&s->text, "\t");
            append_field(s, &members, "currency", '\t');
            append_row(s, posting, export_posting_columns);
        }
    }
    return copy(s, "COPY postings (shard, seq, ordinal, currency, ", export_posting_columns);
}

static bool has_any(const struct members *entry, const struct export_column *c)
{
    while (c->name != NULL && members_find(entry, c->name) == NULL) {
        c++;
    }
    return c->name != NULL;
}

static bool has_details(const struct value *entry)
{
    struct members members;

    members_init(&members, entry);
    return has_any(&members, export_detail_columns) || has_any(&members, export_added_columns);
}

/* The table's key is the entry's hash instead of its seq, so the rows can stay when an operator
 * rewinds the export after a restore. s->text has the entries as a JSON array, with a NUL. */
static int insert_details(struct sink *s)
{
    struct bytes *sql = &s->scratch;

    bytes_clear(sql);
    append(sql, "INSERT INTO entry_details (hash, ");
    append_detail_columns(sql, false);
    append(sql, ") SELECT * FROM json_to_recordset($1) AS entry(hash text, ");
    append_detail_columns(sql, true);
    append(sql, ") ON CONFLICT DO NOTHING");
    bytes_append_u8(sql, 0);
    const char *json = (const char *)s->text.base;

    return sink_take_result(
        s, PQexecParams(s->db, (const char *)sql->base, 1, NULL, &json, NULL, NULL, 0));
}

static int store_details(struct sink *s, const struct chain_page *page)
{
    const struct value *entry = page->first;

    bytes_clear(&s->text);
    for (size_t i = 0; i < page->n; i++, entry = entry->next) {
        if (has_details(entry)) {
            append(&s->text, s->text.len == 0 ? "[" : ",");
            json_text_append(&s->text, entry);
        }
    }
    if (s->text.len == 0) {
        return CTL_OK;
    }
    bytes_append(&s->text, "]", sizeof "]");
    return insert_details(s);
}

/* A failover of the database can lose the last pages, which only the stored position shows. So an
 * idle ledger's position is read again each second, before the ledger counts as exported. */
static int confirm_position(struct sink *s)
{
    struct export_ledger *ledger = s->feed->current;
    const uint64_t seq = ledger->position.seq;

    if (ledger->stored_s == ledger->fetched_s) {
        return CTL_OK;
    }
    const int rc = load_position(s, ledger);

    if (rc == CTL_OK && ledger->position.seq >= seq) {
        export_metrics_note_stored(s->feed);
    }
    return rc;
}

static int store_page(struct sink *s, const struct chain_page *page)
{
    const struct export_position *p = &s->feed->current->position;
    char sql[SQL_MAX], hex[2 * HASH_BYTES + 1];

    snprintf(sql, sizeof sql,
             "BEGIN; UPDATE export_position SET seq = %" PRIu64
             ", hash = '%s', updated_at = now() WHERE shard = '%s' AND seq = %" PRIu64,
             p->seq, sodium_bin2hex(hex, sizeof hex, p->hash, HASH_BYTES), s->feed->current->shard,
             p->seq - page->n);
    int rc = sink_execute_first(s, sql);
    if (rc == CTL_OK && strcmp(PQcmdTuples(s->result), "1") != 0) {
        rc = sink_execute(s, "ROLLBACK");
        return rc == CTL_OK ? load_position(s, s->feed->current) : rc;
    }
    if (rc == CTL_OK) {
        rc = copy_entries(s, page);
    }
    if (rc == CTL_OK) {
        rc = copy_postings(s, page);
    }
    if (rc == CTL_OK) {
        rc = store_details(s, page);
    }
    if (rc == CTL_OK) {
        rc = sink_execute(s, "COMMIT");
    }
    if (rc == CTL_OK) {
        export_metrics_note_stored(s->feed);
        s->exported += page->n;
        ctl_progress(&s->progress, "exported up to seq %" PRIu64, p->seq);
    }
    return rc;
}

/* Tells the user up to which seq the export agrees with a ledger that has diverged. Because of the
 * hash chain, the entries that agree form a prefix, so a binary search finds its end. Each probe
 * takes the next row that exists, because an export need not start at seq 1. */
static void show_last_match(struct sink *s)
{
    const struct export_ledger *ledger = s->feed->current;
    uint64_t matched = 0, low = 1, high = ledger->position.seq;
    char sql[SQL_MAX];

    while (low <= high) {
        uint64_t middle = low + (high - low) / 2;
        struct export_position row;
        bool contains = false;

        snprintf(sql, sizeof sql,
                 "SELECT seq, hash FROM entries WHERE shard = '%s' AND seq BETWEEN %" PRIu64
                 " AND %" PRIu64 " ORDER BY seq LIMIT 1",
                 ledger->shard, middle, high);
        if (sink_execute_first(s, sql) != CTL_OK ||
            (sink_read_position(s, &row) &&
             export_feed_contains(s->feed, &row, &contains) != CTL_OK)) {
            return;
        }
        if (contains) {
            matched = row.seq;
            low = row.seq + 1;
        } else {
            high = middle - 1;
        }
    }
    if (matched == 0) {
        ctl_fail(CTL_REFUSED, "no exported entry is in that ledger; export to another --schema");
    } else {
        ctl_fail(CTL_REFUSED,
                 "shard %s matches the export up to seq %" PRIu64
                 "; rewind the export to it, or export to another --schema",
                 ledger->shard, matched);
    }
}

int sink_export_entries(struct sink *s)
{
    int rc = prepare_schema(s);
    struct chain_page page = {0};

    if (rc == CTL_OK) {
        rc = sink_check_shards(s, "SELECT shard FROM export_position WHERE hash IS NOT NULL");
    }
    for (size_t i = 0; rc == CTL_OK && i < s->feed->n_ledgers; i++) {
        rc = load_position(s, &s->feed->ledgers[i]);
    }
    while (rc == CTL_OK && (rc = export_feed_next(s->feed, &page)) == CTL_OK &&
           !s->feed->has_ended) {
        rc = page.n > 0 ? store_page(s, &page) : confirm_position(s);
    }
    chain_page_release(&page);
    if (s->feed->diverged) {
        show_last_match(s);
    }
    return rc;
}
