/* Connects an export to PostgreSQL, and runs its statements; sink.h has the contract. */
#include "cluster-config/exporter/sink.h"

#include <sodium.h>
#include <stdlib.h>

#include "cluster-config/config/value.h"
#include "statemachine/base/split.h"

enum { RECONNECT_PAUSE_MS = 1000, SCHEMA_NAME_MAX = 63 };

/* Prints libpq's error: a failed connection's lines for each host, or only the first line of a
 * statement's, because the others can quote a player's data. Returns RECONNECT if the error is
 * transient and --follow is given, and CTL_UNAVAILABLE otherwise. */
int sink_failed(struct sink *s)
{
    static const char *const transient[] = {"08", "25006", "25P03", "40", "53", "55P03", "57"};
    const char *state = PQresultErrorField(s->result, PG_DIAG_SQLSTATE);
    const char *message = PQerrorMessage(s->db);
    bool retry = state == NULL || PQstatus(s->db) != CONNECTION_OK;

    for (size_t i = 0; !retry && i < sizeof transient / sizeof transient[0]; i++) {
        retry = strncmp(state, transient[i], strlen(transient[i])) == 0;
    }
    ctl_progress_end(&s->progress);
    for (struct slice rest = slice_of(message); rest.len > 0;) {
        const struct slice line = slice_trimmed(slice_cut(&rest, '\n'));

        ctl_fail(CTL_OK, "PostgreSQL: %.*s", (int)line.len, line.base);
        rest.len = state == NULL ? rest.len : 0;
    }
    if (!s->has_own_sslmode && getenv("PGSSLMODE") != NULL && s->result == NULL &&
        (strstr(message, "SSL") != NULL || strstr(message, "certificate") != NULL)) {
        ctl_fail(CTL_OK, "beyond loopback, the default is sslmode=verify-full. Add "
                         "sslrootcert=FILE to the URL, or choose another sslmode there");
    }
    return retry && s->feed->follow ? RECONNECT : CTL_UNAVAILABLE;
}

int sink_take_result(struct sink *s, PGresult *result)
{
    ExecStatusType status = PQresultStatus(result);

    PQclear(s->result);
    s->result = result;
    return status == PGRES_COMMAND_OK || status == PGRES_TUPLES_OK || status == PGRES_COPY_IN
               ? CTL_OK
               : sink_failed(s);
}

int sink_execute(struct sink *s, const char *sql)
{
    return sink_take_result(s, PQexec(s->db, sql));
}

/* The timeout frees the lock on a position's row if an exporter's host disappears during a
 * transaction. */
int sink_execute_first(struct sink *s, const char *statements)
{
    char sql[2 * SQL_MAX];

    snprintf(
        sql, sizeof sql,
        "SET LOCAL search_path = %s; SET LOCAL idle_in_transaction_session_timeout = '1min'; %s",
        s->quoted_schema, statements);
    return sink_execute(s, sql);
}

bool sink_is_true(const struct sink *s, int column)
{
    return PQgetvalue(s->result, 0, column)[0] == 't';
}

bool sink_read_position(const struct sink *s, struct export_position *p)
{
    *p = (struct export_position){0};
    if (PQntuples(s->result) != 1) {
        return false;
    }
    const char *hex = PQgetvalue(s->result, 0, 1);

    p->has_hash = hex[0] != '\0';
    return slice_number(slice_of(PQgetvalue(s->result, 0, 0)), &p->seq) == 0 &&
           sodium_hex2bin(p->hash, HASH_BYTES, hex, strlen(hex), NULL, NULL, NULL) == 0;
}

int sink_check_shards(struct sink *s, const char *query)
{
    int rc = sink_execute_first(s, query);

    for (int row = 0; rc == CTL_OK && row < PQntuples(s->result); row++) {
        rc = export_feed_check_shard(s->feed, PQgetvalue(s->result, row, 0));
    }
    return rc;
}

static int show_position(const struct sink *s)
{
    uint64_t total = 0;

    for (size_t i = 0; i < s->feed->n_ledgers; i++) {
        total += s->feed->ledgers[i].position.seq;
    }
    json_t *summary = json_pack("{ss sI sI}", "schema", s->schema, "exported",
                                (json_int_t)s->exported, "seq", (json_int_t)total);
    int rc = ctl_show(s->feed->ctl, summary);

    json_decref(summary);
    return rc;
}

static const char *option_in(const PQconninfoOption *options, const char *keyword)
{
    for (; options != NULL && options->keyword != NULL; options++) {
        if (strcmp(options->keyword, keyword) == 0) {
            return options->val;
        }
    }
    return NULL;
}

/* The URL's value, or else that of the service file or the environment. Never NULL. */
static const char *setting(const PQconninfoOption *given, const PQconninfoOption *defaults,
                           const char *keyword)
{
    const char *value = option_in(given, keyword);

    value = value != NULL ? value : option_in(defaults, keyword);
    return value != NULL ? value : "";
}

/* Whether libpq reaches each of the URL's hosts over loopback or a Unix socket. */
static bool stays_on_this_host(const char *url)
{
    PQconninfoOption *given = PQconninfoParse(url, NULL);
    bool stays = true;

    /* PQconndefaults reads only the service that this variable names. */
    if (option_in(given, "service") != NULL) {
        setenv("PGSERVICE", option_in(given, "service"), 1);
    }
    PQconninfoOption *defaults = PQconndefaults();
    struct slice names = slice_of(setting(given, defaults, "host"));
    struct slice addresses = slice_of(setting(given, defaults, "hostaddr"));

    while (names.len > 0 || addresses.len > 0) {
        const struct slice name = slice_cut(&names, ','), address = slice_cut(&addresses, ',');
        const struct slice host = address.len > 0 ? address : name;

        stays &= host.len == 0 || host.base[0] == '/' || host.base[0] == '@' ||
                 value_host_loopback(host);
    }
    PQconninfoFree(given);
    PQconninfoFree(defaults);
    return stays;
}

/* libpq's own default, `prefer`, gives the password and the ledger to any server that answers. The
 * variable has the lowest rank in libpq, so the URL and a service file still decide. */
static void set_default_sslmode(const struct sink *s, const char *url)
{
    if (s->has_own_sslmode) {
        return;
    }
    if (stays_on_this_host(url)) {
        unsetenv("PGSSLMODE");
    } else {
        setenv("PGSSLMODE", "verify-full", 1);
    }
}

/* Replaces the connection. Unlike PQreset, this reads the password file and the service file again,
 * and starts at the URL's first host. */
static void connect_afresh(struct sink *s, const char *url)
{
    /* `dbname` takes the URL, which can override the settings before it, but not
     * client_encoding. Without target_session_attrs, libpq would be content with a standby. */
    const char *const keys[] = {
        "application_name",     "connect_timeout", "keepalives_idle", "tcp_user_timeout",
        "target_session_attrs", "dbname",          "client_encoding", NULL};
    const char *attributes = getenv("PGTARGETSESSIONATTRS") != NULL ? NULL : "read-write";
    const char *const values[] = {"florinctl", "10", "30", "60000", attributes, url, "UTF8", NULL};

    PQclear(s->result);
    s->result = NULL;
    PQfinish(s->db);
    set_default_sslmode(s, url);
    s->db = PQconnectdbParams(keys, values, 1);
}

static int run_session(struct sink *s)
{
    if (PQstatus(s->db) != CONNECTION_OK) {
        return sink_failed(s);
    }
    return ctl_flag(s->feed->ctl, "totals") ? sink_export_totals(s) : sink_export_entries(s);
}

int export_to_postgres(struct export_feed *feed, const char *url)
{
    const char *schema = ctl_option(feed->ctl, "schema");
    struct sink s = {feed, .schema = schema != NULL ? schema : "florin",
                     .has_own_sslmode = getenv("PGSSLMODE") != NULL};
    int rc = CTL_UNAVAILABLE;

    if (s.schema[0] == '\0' || strlen(s.schema) > SCHEMA_NAME_MAX) {
        return ctl_fail(CTL_USAGE, "--schema must have 1 to %d bytes", SCHEMA_NAME_MAX);
    }
    connect_afresh(&s, url);
    s.quoted_schema = PQstatus(s.db) == CONNECTION_OK
                          ? PQescapeIdentifier(s.db, s.schema, strlen(s.schema))
                          : NULL;
    if (s.quoted_schema == NULL) {
        sink_failed(&s); /* probably a wrong URL, so even --follow gives up */
    } else {
        while ((rc = run_session(&s)) == RECONNECT) {
            ctl_pause_ms(RECONNECT_PAUSE_MS);
            connect_afresh(&s, url);
        }
    }
    ctl_progress_end(&s.progress);
    PQclear(s.result);
    PQfreemem(s.quoted_schema);
    PQfinish(s.db);
    bytes_release(&s.text);
    bytes_release(&s.scratch);
    return rc == CTL_OK ? show_position(&s) : rc;
}
