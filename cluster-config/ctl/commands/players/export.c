/* Writes what Florin knows about one player as one JSON document.
 *
 * Each part comes from a read of the API, one page at a time, so memory does not grow with the
 * history. No such read returns a password hash or a session token. */
#include <errno.h>
#include <time.h>
#include <unistd.h>

#include "cluster-config/ctl/cli/command.h"
#include "cluster-config/ctl/client/pager.h"

struct document {
    struct ctl *ctl;
    const char *player;
    FILE *out;
    json_t *unread; /* the names of the parts that the key may not read */
};

struct part {
    const char *name;   /* in the document */
    const char *before; /* the path up to the player's id */
    const char *after;  /* NULL: the list of all players' unallocated payments */
    const char *member; /* the list in the response */
    const char *cursor; /* NULL: the list has one page */
};

static const struct part lists[] = {
    {"balances", "/v1/players/", "/balances", "balances", NULL},
    {"notes", "/v1/players/", "/notes?limit=100", "notes", "after"},
    {"timeline", "/v1/players/", "/timeline?limit=100", "events", "after"},
    {"sessions", "/v1/sessions?player=", "&limit=1000", "sessions", "after"},
    {"bonuses", "/v1/players/", "/bonuses?limit=100", "bonuses", "after"},
    {"free_rounds", "/v1/players/", "/free-rounds?limit=100", "free_rounds", "after"},
    {"transactions", "/v1/players/", "/transactions?limit=1000", "transactions", "before"},
    {"unallocated_payments", "/v1/unallocated?status=all&limit=1000", NULL, "payments", "after"},
};

/* The profile, the limits and the linked accounts are parts too. */
constexpr int PARTS = 3 + sizeof lists / sizeof *lists;

/* Writes a member after the first, and takes over the value. Errors show in ferror. */
static void put(struct document *d, const char *name, json_t *value)
{
    fprintf(d->out, ",\n\"%s\": ", name);
    json_dumpf(value, d->out, JSON_ENCODE_ANY);
    json_decref(value);
}

static bool is_forbidden(const struct ctl_reply *reply)
{
    return reply->status == 403 && ctl_is_problem(reply, "forbidden");
}

static void note_unread(struct document *d, const char *name)
{
    ctl_fail(CTL_OK, "warning: this key may not read the part \"%s\", so the file lacks it", name);
    json_array_append_new(d->unread, json_string(name));
}

/* The limits and the linked accounts come with the profile. */
static int write_profile(struct document *d)
{
    struct ctl_reply reply = {0};
    char path[CTL_PATH_MAX];

    if (!ctl_path_of(path, "/v1/players/", d->player, "")) {
        return CTL_USAGE;
    }
    int rc = ctl_call(d->ctl, path, NULL, &reply);

    if (rc == CTL_OK) {
        json_t *limits = json_array(), *others = json_array(), *each;
        size_t i;

        json_array_extend(limits, json_object_get(reply.body, "limits"));
        json_array_foreach(json_object_get(reply.body, "accounts"), i, each)
        {
            if (json_is_string(each) && strcmp(json_string_value(each), d->player) != 0) {
                json_array_append(others, each);
            }
        }
        json_object_del(reply.body, "limits");
        json_object_del(reply.body, "accounts");
        if (!ctl_flag(d->ctl, "compliance-notes")) {
            json_object_del(reply.body, "locked_by_compliance");
        }
        put(d, "profile", json_incref(reply.body));
        put(d, "limits", limits);
        put(d, "linked_accounts", others);
    } else if (is_forbidden(&reply)) {
        note_unread(d, "profile");
        note_unread(d, "limits");
        note_unread(d, "linked_accounts");
        rc = CTL_OK;
    }
    ctl_reply_release(&reply);
    return rc;
}

static void write_row(struct document *d, const json_t *row, size_t *n_rows)
{
    fputs(*n_rows == 0 ? "\n  " : ",\n  ", d->out);
    json_dumpf(row, d->out, JSON_ENCODE_ANY);
    ++*n_rows;
}

/* Writes an unallocated payment if it is the player's. Its refunds and chargebacks post to the
 * house, so they are not among the player's transactions, and only the payment's own lookup has
 * them. */
static int write_payment(struct document *d, const json_t *payment, size_t *n_rows)
{
    struct ctl_reply reply = {0};
    char path[CTL_PATH_MAX];

    if (strcmp(ctl_text(payment, "named_player"), d->player) != 0 &&
        strcmp(ctl_text(payment, "player"), d->player) != 0) {
        return CTL_OK;
    }
    if (!ctl_path_of(path, "/v1/unallocated/", ctl_text(payment, "id"), "")) {
        return CTL_USAGE;
    }
    ctl_path_add(path, sizeof path, "gateway", ctl_text(payment, "gateway"));
    int rc = ctl_call(d->ctl, path, NULL, &reply);

    if (rc == CTL_OK) {
        write_row(d, reply.body, n_rows);
    }
    ctl_reply_release(&reply);
    return rc;
}

/* Removes what could tell the player of an investigation, and returns whether any of the row is
 * left. The timeline does not say who was compliance, so no freeze or lock keeps its reason. */
static bool hide_compliance(json_t *row)
{
    if (json_object_get(row, "frozen") != NULL ||
        json_object_get(row, "withdrawals_locked") != NULL) {
        json_object_del(row, "reason");
    }
    return !ctl_is_true(row, "by_compliance");
}

static int write_list(struct document *d, const struct part *part)
{
    char path[CTL_PATH_MAX];
    struct ctl_pager pager = {.path = path, .cursor = part->cursor, .member = part->member};
    size_t n_pages = 0, n_rows = 0, i;
    json_t *row;

    if (part->after == NULL) {
        pager.path = part->before;
    } else if (!ctl_path_of(path, part->before, d->player, part->after)) {
        return CTL_USAGE;
    }
    while (!ferror(d->out) && ctl_pager_next(d->ctl, &pager)) {
        if (n_pages++ == 0) {
            fprintf(d->out, ",\n\"%s\": [", part->name);
        }
        json_array_foreach(pager.rows, i, row)
        {
            if (!ctl_flag(d->ctl, "compliance-notes") && !hide_compliance(row)) {
                continue;
            }
            if (part->after != NULL) {
                write_row(d, row, &n_rows);
            } else if (pager.rc == CTL_OK) {
                pager.rc = write_payment(d, row, &n_rows);
            }
        }
    }
    if (n_pages > 0) {
        fputs(n_rows > 0 ? "\n]" : "]", d->out);
    } else if (is_forbidden(&pager.reply)) {
        note_unread(d, part->name);
        pager.rc = CTL_OK;
    }
    int rc = ctl_pager_end(&pager);

    return rc == CTL_OK ? rc : ctl_fail(rc, "could not read the part \"%s\"", part->name);
}

static int write_document(struct document *d)
{
    json_t *player = json_string(d->player);
    const time_t seconds = time(NULL);
    char now[32];

    strftime(now, sizeof now, "%Y-%m-%dT%H:%M:%SZ", gmtime_r(&seconds, &(struct tm){0}));
    fputs("{\n\"player\": ", d->out);
    json_dumpf(player, d->out, JSON_ENCODE_ANY);
    json_decref(player);
    put(d, "exported_at", json_string(now));
    d->ctl->expected = "forbidden";
    int rc = write_profile(d);

    for (size_t i = 0; rc == CTL_OK && i < sizeof lists / sizeof *lists; i++) {
        rc = write_list(d, &lists[i]);
    }
    d->ctl->expected = NULL;
    /* Standard output cannot be taken back, so a failed export must not end as valid JSON. */
    if (rc == CTL_OK && json_array_size(d->unread) < PARTS) {
        put(d, "not_readable", json_incref(d->unread));
        fputs("\n}\n", d->out);
    }
    return rc;
}

/* A file that lacks the whole player must not pass for an export, so that case fails. */
static int fill(struct ctl *ctl, const char *player, int fd, const char *name)
{
    struct document d = {ctl, player, fdopen(dup(fd), "w"), NULL};

    if (d.out == NULL) {
        return ctl_fail(CTL_UNAVAILABLE, "can't write %s: %s", name, strerror(errno));
    }
    d.unread = json_array();
    int rc = write_document(&d);
    bool failed = ferror(d.out) != 0;

    failed |= fclose(d.out) != 0;
    if (rc == CTL_OK && failed) {
        rc = ctl_fail(CTL_UNAVAILABLE, "can't write %s: %s", name, strerror(errno));
    }
    if (rc == CTL_OK && json_array_size(d.unread) == PARTS) {
        rc = ctl_fail(CTL_CREDENTIALS, "this key may read nothing about the player; use a staff "
                                       "key with the scope read");
    }
    json_decref(d.unread);
    return rc;
}

/* A key without scopes has every scope. */
static int check_compliance(struct ctl *ctl)
{
    struct ctl_reply reply = {0};
    int rc = ctl_call(ctl, "/v1/whoami", NULL, &reply);
    const json_t *scopes = json_object_get(reply.body, "scopes");
    bool is_granted = scopes == NULL;

    for (size_t i = 0; i < json_array_size(scopes); i++) {
        const char *scope = json_string_value(json_array_get(scopes, i));

        is_granted |= scope != NULL && strcmp(scope, "compliance") == 0;
    }
    if (rc == CTL_OK && !is_granted) {
        rc = ctl_fail(CTL_CREDENTIALS,
                      "--compliance-notes needs the scope compliance, which this key lacks");
    }
    ctl_reply_release(&reply);
    return rc;
}

static int export_player(struct ctl *ctl, char **args, int n_args)
{
    const char *file = ctl_output_file(ctl);
    struct ctl_partial partial;
    struct fault fault;
    int rc = ctl_flag(ctl, "compliance-notes") ? check_compliance(ctl) : CTL_OK;

    (void)n_args;
    if (rc != CTL_OK) {
        return rc;
    }
    if (file == NULL && ctl_flag(ctl, "output")) {
        return fill(ctl, args[0], STDOUT_FILENO, "standard output");
    }
    if (file == NULL || file[0] == '\0') {
        return ctl_fail(CTL_USAGE, "give --output FILE, or --output - for standard output");
    }
    if (!ctl->options.force && access(file, F_OK) == 0) {
        return ctl_fail(CTL_USAGE, "%s exists; choose another name or add --force", file);
    }
    if (ctl_partial_begin(&partial, file, &fault) != 0) {
        return ctl_fail(CTL_USAGE, "%s", fault.text);
    }
    rc = fill(ctl, args[0], partial.fd, partial.path);
    if (rc != CTL_OK) {
        ctl_partial_drop(&partial);
        return rc;
    }
    rc = ctl_partial_end(&partial, file, ctl->options.force, &fault);
    if (rc != CTL_OK) {
        return ctl_fail(rc, "%s", fault.text);
    }
    ctl_say(ctl, "wrote %s; review its notes and reasons before it goes to the player", file);
    return CTL_OK;
}

const struct ctl_command ctl_player_export_commands[] = {
    {"player export", "PLAYER --output FILE [--force] [--compliance-notes]", 1, 1, CTL_PLATFORM,
     export_player,
     "Write a player's profile, balances, limits, linked accounts, notes, timeline, sessions, "
     "bonuses, free rounds, transactions and unallocated payments as one JSON document. It holds "
     "no password hash or "
     "token, and names each part that the key may not read. Any other failed read leaves no file. "
     "Notes that compliance wrote, and the reasons for freezes and locks, are left out, unless a "
     "key with that scope gives --compliance-notes. --force replaces an existing file. --output - "
     "writes to standard output.",
     .shards = CTL_ALL_SHARDS},
    {0},
};
