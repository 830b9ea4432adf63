/* `ledger save` and `ledger compare`, for a recovery that abandons the ledger of a faulty leader
 * (docs/operating/differing-replicas.md).
 *
 * That leader has told its clients results which the continuing ledger may not have. `ledger save`
 * writes the end of the leader's ledger to a file, with one entry of GET /v1/ledger on each line.
 * `ledger compare` lists each transaction whose result in that file ("told") differs from its
 * result in the continuing ledger ("booked"), with the action that the difference needs:
 *
 *    resend      only the file has the transaction, so its sender must send it again
 *    correct     both have the transaction, with different results or postings
 *    reconcile   only the continuing ledger has the transaction
 *
 * Transactions are matched by type, sender, id and player, because their seqs may differ. */
#include <errno.h>
#include <stdlib.h>
#include <unistd.h>

#include "cluster-config/ctl/cli/command.h"
#include "cluster-config/ctl/client/pager.h"

enum { ENTRIES_MAX = 1000000, TEXT_BYTES = 1024 };

/* One ledger from a seq on. Both members are owned. */
struct tail {
    json_t *hashes;  /* an array, in order */
    json_t *effects; /* an object: for each transaction, its row with what it did */
};

static json_int_t seq_of(const json_t *entry)
{
    return json_integer_value(json_object_get(entry, "seq"));
}

static struct ctl_pager pager_from(const struct ctl *ctl, json_int_t seq)
{
    return (struct ctl_pager){.path = ctl->options.stale ? "/v1/ledger?limit=1000&consistency=stale"
                                                         : "/v1/ledger?limit=1000",
                              .cursor = "from",
                              .member = "entries",
                              .next = json_integer(seq)};
}

static int write_entries(struct ctl *ctl, int fd, size_t *n)
{
    struct ctl_pager p = pager_from(ctl, (json_int_t)ctl->options.from);

    while (ctl_pager_next(ctl, &p) && json_array_size(p.rows) > 0) {
        for (size_t i = 0; p.rc == CTL_OK && i < json_array_size(p.rows); i++) {
            char *line = json_dumps(json_array_get(p.rows, i), JSON_COMPACT);

            if (++*n > ENTRIES_MAX) {
                p.rc = ctl_fail(CTL_USAGE, "over %d entries; give a later --from", ENTRIES_MAX);
            } else if (line == NULL || dprintf(fd, "%s\n", line) < 0) {
                p.rc = ctl_fail(CTL_UNAVAILABLE, "cannot write the file: %s", strerror(errno));
            }
            free(line);
        }
    }
    int rc = ctl_pager_end(&p);

    return rc != CTL_OK || *n > 0 ? rc : ctl_fail(CTL_REFUSED, "the ledger ends before that seq");
}

static int save(struct ctl *ctl, char **args, int n_args)
{
    struct ctl_partial partial;
    struct fault fault;
    size_t n = 0;

    (void)n_args;
    if (ctl->options.from == 0) {
        return ctl_fail(CTL_USAGE, "--from SEQ is missing: a seq up to which the nodes agree");
    }
    if (!ctl->options.force && access(args[0], F_OK) == 0) {
        return ctl_fail(CTL_USAGE, "%s exists already; --force replaces it", args[0]);
    }
    if (ctl_partial_begin(&partial, args[0], &fault) != 0) {
        return ctl_fail(CTL_USAGE, "%s", fault.text);
    }
    int rc = write_entries(ctl, partial.fd, &n);

    if (rc != CTL_OK) {
        ctl_partial_drop(&partial);
        return rc;
    }
    rc = ctl_partial_end(&partial, args[0], ctl->options.force, &fault);
    if (rc != CTL_OK) {
        return ctl_fail(rc, "%s", fault.text);
    }
    ctl_say(ctl, "saved seq %zu to %zu", (size_t)ctl->options.from,
            (size_t)ctl->options.from + n - 1);
    return CTL_OK;
}

/* Returns the entry's postings without their balances, because one earlier difference would make
 * all later balances differ. */
static json_t *postings_of(const json_t *entry)
{
    const json_t *postings = json_object_get(entry, "postings");
    json_t *moves = json_array();

    for (size_t i = 0; i < json_array_size(postings); i++) {
        const json_t *p = json_array_get(postings, i);

        json_array_append_new(moves, json_sprintf("%s %s %s", ctl_text(p, "debit"),
                                                  ctl_text(p, "credit"), ctl_text(p, "amount")));
    }
    return moves;
}

static int add_entry(struct tail *tail, const json_t *e)
{
    const char *sender = ctl_text(e, "provider");
    /* The amount of a withdrawal is 0 until it is confirmed. */
    const char *requested = ctl_text(e, json_object_get(e, "requested") ? "requested" : "amount");
    char key[TEXT_BYTES];
    unsigned repeat = 0;

    if (json_array_size(tail->hashes) == ENTRIES_MAX) {
        return ctl_fail(CTL_USAGE, "over %d entries to compare", ENTRIES_MAX);
    }
    do {
        snprintf(key, sizeof key, "%u %s %s %s %s", repeat++, ctl_text(e, "type"), sender,
                 ctl_text(e, "id"), ctl_text(e, "player"));
    } while (json_object_get(tail->effects, key) != NULL);
    json_array_append_new(tail->hashes, json_string(ctl_text(e, "hash")));
    json_object_set_new_nocheck(
        tail->effects, key,
        json_pack("{ss ss ss ss ss ss so sb so}", "type", ctl_text(e, "type"), "sender", sender,
                  "id", ctl_text(e, "id"), "player", ctl_text(e, "player"), "currency",
                  ctl_text(e, "currency"), "requested", requested, "result",
                  json_sprintf("%s %s", ctl_text(e, "outcome"), ctl_text(e, "amount")), "applied",
                  ctl_text_is(e, "outcome", "applied"), "postings", postings_of(e)));
    return CTL_OK;
}

static int read_file(const char *path, struct tail *tail, json_int_t *first)
{
    FILE *file = fopen(path, "re");
    int rc =
        file != NULL ? CTL_OK : ctl_fail(CTL_USAGE, "cannot read %s: %s", path, strerror(errno));
    char *line = NULL;
    size_t room = 0;

    for (size_t number = 1; rc == CTL_OK && getline(&line, &room, file) > 0; number++) {
        if (line[strspn(line, " \t\r\n")] == '\0') {
            continue;
        }
        const json_int_t n = (json_int_t)json_array_size(tail->hashes);
        json_t *entry = json_loads(line, 0, NULL);

        if (n == 0) {
            *first = seq_of(entry);
        }
        rc = seq_of(entry) > n && seq_of(entry) - n == *first
                 ? add_entry(tail, entry)
                 : ctl_fail(CTL_USAGE, "line %zu of %s is not as `ledger save` wrote it", number,
                            path);
        json_decref(entry);
    }
    if (rc == CTL_OK && (ferror(file) || *first == 0)) {
        rc = ctl_fail(CTL_USAGE, "%s is empty, or cannot be read", path);
    }
    free(line);
    if (file != NULL) {
        fclose(file);
    }
    return rc;
}

static int read_ledger(struct ctl *ctl, json_int_t first, struct tail *tail)
{
    struct ctl_pager p = pager_from(ctl, first);

    while (ctl_pager_next(ctl, &p) && json_array_size(p.rows) > 0) {
        for (size_t i = 0; p.rc == CTL_OK && i < json_array_size(p.rows); i++) {
            p.rc = add_entry(tail, json_array_get(p.rows, i));
        }
    }
    return ctl_pager_end(&p);
}

static bool same_member(const json_t *a, const json_t *b, const char *key)
{
    return json_equal(json_object_get(a, key), json_object_get(b, key));
}

/* Either effect may be NULL. A transaction that neither ledger applied needs no action. */
static void add_difference(json_t *rows, json_t *told, json_t *booked)
{
    if ((same_member(told, booked, "result") && same_member(told, booked, "postings")) ||
        !(json_is_true(json_object_get(told, "applied")) ||
          json_is_true(json_object_get(booked, "applied")))) {
        return;
    }
    json_t *row = json_copy(told != NULL ? told : booked);
    const char *action = told == NULL ? "reconcile" : "correct";

    json_object_del(row, "result");
    json_object_del(row, "applied");
    json_object_del(row, "postings");
    json_object_set(row, "told", told != NULL ? json_object_get(told, "result") : json_null());
    json_object_set(row, "booked",
                    booked != NULL ? json_object_get(booked, "result") : json_null());
    json_object_set_new(row, "action", json_string(booked == NULL ? "resend" : action));
    json_array_append_new(rows, row);
}

static int show_differences(struct ctl *ctl, const struct tail *told, const struct tail *booked,
                            json_int_t first)
{
    static const char *const columns[] = {"action",   "type",      "sender", "id",     "player",
                                          "currency", "requested", "told",   "booked", NULL};
    size_t n_equal = 0;
    const char *key;
    json_t *effect;

    while (json_equal(json_array_get(told->hashes, n_equal),
                      json_array_get(booked->hashes, n_equal))) {
        n_equal++;
    }
    json_t *rows = json_array();

    json_object_foreach(told->effects, key, effect)
    {
        add_difference(rows, effect, json_object_get(booked->effects, key));
    }
    json_object_foreach(booked->effects, key, effect)
    {
        if (json_object_get(told->effects, key) == NULL) {
            add_difference(rows, NULL, effect);
        }
    }
    const bool whole = n_equal > 0 || first == 1;
    const json_int_t agreed = first + (json_int_t)n_equal - 1;
    json_t *result = json_pack("{so so}", "agreed_seq", whole ? json_integer(agreed) : json_null(),
                               "differences", rows);
    int rc = CTL_OK;

    if (ctl->options.json) {
        rc = ctl_show_json(result);
    } else if (json_array_size(rows) > 0) {
        rc = ctl_show_rows(rows, columns);
    }
    if (whole) {
        ctl_say(ctl,
                "The ledgers are equal up to seq %lld. Transactions that differ after it: %zu.",
                agreed, json_array_size(rows));
    } else {
        rc = ctl_fail(CTL_REFUSED,
                      "the list is incomplete: the ledgers already differ at seq %lld, where the "
                      "file begins. Check --shard, or save from an earlier seq",
                      first);
    }
    json_decref(result);
    return rc;
}

static int compare(struct ctl *ctl, char **args, int n_args)
{
    struct tail told = {json_array(), json_object()}, booked = {json_array(), json_object()};
    json_int_t first = 0;
    int rc = read_file(args[0], &told, &first);

    (void)n_args;
    if (rc == CTL_OK) {
        rc = read_ledger(ctl, first, &booked);
    }
    if (rc == CTL_OK) {
        rc = show_differences(ctl, &told, &booked, first);
    }
    json_decref(told.hashes);
    json_decref(told.effects);
    json_decref(booked.hashes);
    json_decref(booked.effects);
    return rc;
}

const struct ctl_command ctl_ledger_tail_commands[] = {
    {"ledger save", "FILE --from SEQ [--stale] [--force]", 1, 1, CTL_OPERATOR, save,
     "Write the ledger from SEQ to its end, at most 1,000,000 entries, to FILE. --stale saves one "
     "node's, without a quorum.",
     .shards = CTL_ONE_SHARD, .flags = CTL_FROM_IS_NUMBER},
    {"ledger compare", "FILE", 1, 1, CTL_OPERATOR, compare,
     "List the transactions that have another effect in this ledger than in the FILE of `ledger "
     "save`, or that only one of them has.",
     .shards = CTL_ONE_SHARD},
    {0},
};
