/* Backups: fetched from a node, checked whole before they get their name; and audits, of a file
 * here or of what a node has. */
#include "cluster-config/ctl/backup/ctl_backup.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "cluster-config/archive/meter.h"
#include "cluster-config/ctl/client/ctl_view.h"
#include "statemachine/base/pool.h"

enum { HEX_BYTES = 2 * HASH_BYTES + 1 };
enum { SILENCE_S = 90 }; /* longer than a node takes to begin a backup */

struct meter {
    struct ctl_progress line;
    struct ctl_wait wait;
};

/* On a terminal: one line that changes. `all` may be an estimate that is too low, or 0. */
static void progress(void *meter, uint64_t done, uint64_t all)
{
    struct meter *m = meter;

    (void)ctl_wait_goes_on(&m->wait, (struct ctl_work){1, (int64_t)done, (int64_t)all});
    if (isatty(STDERR_FILENO) != 1) {
        return;
    }
    if (all == 0 || done > all) {
        ctl_progress(&m->line, "%" PRIu64 " MiB", done >> 20);
    } else {
        ctl_progress(&m->line, "%" PRIu64 " %%%s", done * 100 / all, m->wait.left);
    }
}

static void progress_end(void)
{
    if (isatty(STDERR_FILENO) == 1) {
        fputs("\r\033[K", stderr);
    }
}

static void put_hash(json_t *object, const char *key, const uint8_t hash[HASH_BYTES])
{
    char hex[HEX_BYTES];

    sodium_bin2hex(hex, sizeof hex, hash, HASH_BYTES);
    json_object_set_new(object, key, json_string(hex));
}

static void put_number(json_t *object, const char *key, uint64_t number)
{
    json_object_set_new(object, key, json_integer((json_int_t)number));
}

/* ---- backup ---- */

json_t *ctl_backup_describe(const struct backup_seal *seal)
{
    json_t *o = json_object();

    json_object_set_new(o, "cluster", json_string(seal->cluster_id));
    put_number(o, "node", seal->node_id);
    put_number(o, "seq", seal->seq);
    put_hash(o, "hash", seal->chain);
    put_number(o, "applied_index", seal->applied_index);
    put_number(o, "bytes", seal->state_bytes + BACKUP_SEAL_BYTES);
    put_hash(o, "digest", seal->digest);
    return o;
}

/* Whether a node after `endpoint` is serving and can still write checkpoints. */
static bool later_node_has_space(struct ctl *ctl, unsigned endpoint)
{
    struct ctl_view view;
    bool found = false;

    ctl_view_take(ctl, &view);
    for (unsigned i = endpoint + 1; !found && i < ctl->n_endpoints; i++) {
        const json_t *row = json_array_get(view.rows, i);

        found = strcmp(json_string_value(json_object_get(row, "ready")), "yes") == 0 &&
                json_is_false(json_object_get(json_object_get(row, "disk"), "short")) &&
                !json_is_true(json_object_get(json_object_get(row, "store"), "full"));
    }
    ctl_view_release(&view);
    return found;
}

struct download {
    const char *file;
    struct backup_seal *seal;
    const struct ctl *ctl;
    const struct backup_room *room; /* or NULL */
    struct meter meter;
};

static int downloaded(void *download, uint64_t done)
{
    struct download *d = download;
    const char *header = ctl_http_header(d->ctl, "Florin-Backup-Estimated-Bytes");
    const uint64_t estimate = strtoull(header, NULL, 10);

    progress(&d->meter, done, estimate);
    return d->room == NULL || d->room->fits(d->room->context, done, estimate) ? 0 : ENOSPC;
}

/* A backup is final once its digest is checked, unless a later node can give a more recent one. */
static bool backup_is_final(struct ctl_retry *r, const struct ctl_reply *reply, struct fault *fault)
{
    struct meter meter = {0};
    const struct backup_watch watch = {progress, &meter};
    const struct download *d = r->context;

    if (reply->status != 200) {
        return !ctl_is_transient(reply);
    }
    bool whole = backup_check(d->file, d->seal, &watch, fault) == 0;

    progress_end();
    d->seal->outdated = ctl_http_header(r->ctl, "Florin-Backup-Outdated")[0] != '\0';
    if (whole && d->seal->outdated && later_node_has_space(r->ctl, r->endpoint)) {
        fault_set(fault, "%s has no space for a current checkpoint",
                  r->ctl->endpoints[r->endpoint]);
        return false;
    }
    return whole;
}

int ctl_backup_fetch(struct ctl *ctl, const struct ctl_partial *partial,
                     const struct backup_room *room, struct backup_seal *seal, struct fault *fault)
{
    struct download d = {partial->path, seal, .ctl = ctl, .room = room};
    const struct ctl_sink sink = {partial->fd, SILENCE_S, downloaded};
    const struct ctl_request request = {.method = "GET",
                                        .path = ctl->options.stale ? "/v1/backup?consistency=stale"
                                                                   : "/v1/backup",
                                        .sink = &sink,
                                        .context = &d};
    struct ctl_retry r = {
        .is_final = backup_is_final, .context = &d, .once = true, .verbose = true};
    struct ctl_reply reply = {0};
    bool final = ctl_retry(ctl, &request, &r, &reply);
    int status = reply.status;

    progress_end();
    ctl_reply_release(&reply);
    if (final && status == 200) {
        return CTL_OK;
    }
    *fault = r.fault;
    /* With --shard, 404 means that the shard is unknown. */
    return status == 404 && ctl->shard != NULL ? CTL_USAGE
                                               : ctl_exit_of_status(EXITS_BACKUP, status);
}

/* ---- verify ---- */

/* What a node answers and what is found in a file look the same. */
int ctl_show_verified(struct ctl *ctl, const json_t *o, const char *what)
{
    const char *breaks = json_string_value(json_object_get(o, "breaks"));
    json_t *fields;
    int rc;

    if (ctl->options.json) {
        rc = ctl_show_json(o);
    } else if (breaks == NULL) {
        fields = json_copy((json_t *)o);
        json_object_del(fields, "currencies");
        rc = ctl_show_fields(fields);
        json_decref(fields);
        if (rc == CTL_OK && json_array_size(json_object_get(o, "currencies")) > 0) {
            putchar('\n');
            rc = ctl_show_totals(json_object_get(o, "currencies"));
        }
    } else {
        rc = CTL_OK;
    }
    return breaks == NULL ? rc : ctl_fail(CTL_REFUSED, "%s%s", what, breaks);
}

static bool show_progress(void *context, unsigned percent)
{
    stage_meter_show(context, percent, 100);
    return true;
}

int ctl_audit_state(struct machine *m, const struct backup_seal *seal, json_t *found,
                    struct fault *fault)
{
    struct stage_meter meter = stage_meter_begin("verifying the books");
    struct audit_report report = {
        .go_on = show_progress, .context = &meter, .threads = pool_threads_wanted()};

    randombytes_buf(report.key, sizeof report.key);
    stage_meter_show(&meter, 0, 100);
    int rv = machine_audit_report(m, &report, fault);

    if (rv == 0) {
        json_object_update_new(found, ctl_backup_describe(seal));
        if (report.warning.text[0] != '\0') {
            json_object_set_new(found, "warning", json_string(report.warning.text));
        }
        put_number(found, "actions", report.actions);
        put_number(found, "players", report.players);
        put_number(found, "balances", report.balances);
        json_object_set_new(found, "currencies", ctl_totals(report.totals, report.n_totals));
    }
    audit_report_release(&report);
    progress_end();
    return rv;
}

int ctl_audit_file(const char *file, json_t *found, struct fault *fault)
{
    struct meter meter = {0};
    const struct backup_watch watch = {progress, &meter};
    struct backup_seal seal;
    uint8_t hash_key[16];
    struct machine *m;
    int rv;

    randombytes_buf(hash_key, sizeof hash_key);
    if (backup_check(file, &seal, &watch, fault) != 0 ||
        backup_open(file, &seal, hash_key, &m, fault) != 0) {
        progress_end();
        return -1;
    }
    rv = ctl_audit_state(m, &seal, found, fault);
    machine_close(m);
    return rv;
}
