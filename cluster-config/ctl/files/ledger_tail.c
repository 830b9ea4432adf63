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
 *    decide      staff must look at the case again. The continuing ledger lacks a void, a release,
 *                the closing of a row of the exceptions report, or a rejection that has such a row.
 *                Or the ledgers have different decisions, or only one of them holds a credit
 *
 * Transactions are matched by type, sender, id and player, because their seqs may differ.
 * ledger_effects.h does that. */
#include <errno.h>
#include <stdlib.h>
#include <unistd.h>

#include "api/codec/body.h"
#include "cluster-config/ctl/base/json_text.h"
#include "cluster-config/ctl/cli/command.h"
#include "cluster-config/ctl/client/chain.h"
#include "cluster-config/ctl/files/ledger_effects.h"

constexpr int ENTRIES_MAX = 1000000;

static int write_entries(struct ctl *ctl, int fd, size_t *n)
{
    struct ctl_chain chain = ctl_chain_of(ctl, CHAIN_LEDGER, ctl->options.from);
    struct bytes lines = {0};

    while (ctl_chain_next(ctl, &chain)) {
        bytes_clear(&lines);
        for (const struct value *entry = chain.page.first; entry != NULL; entry = entry->next) {
            json_text_append(&lines, entry);
            bytes_append_u8(&lines, '\n');
        }
        *n += chain.page.n;
        if (*n > ENTRIES_MAX) {
            chain.rc = ctl_fail(CTL_USAGE, "over %d entries; give a later --from", ENTRIES_MAX);
        } else if (dprintf(fd, "%.*s", (int)lines.len, (const char *)lines.base) < 0) {
            chain.rc = ctl_fail(CTL_UNAVAILABLE, "cannot write the file: %s", strerror(errno));
        }
    }
    const int rc = ctl_chain_end(&chain);

    bytes_release(&lines);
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

/* Reads the file of `ledger save`, entry by entry. */
struct saved {
    const char *path;
    FILE *file;
    char *line;
    size_t room, n_lines;
    int64_t first_seq, n_entries;
    struct tree entry; /* borrows from the line; it has no root at the end */
};

static int saved_next(struct saved *s)
{
    struct problem problem;
    ssize_t len;

    tree_release(&s->entry);
    do {
        /* NOLINTNEXTLINE(clang-analyzer-unix.Malloc): getline reuses the line */
        len = getline(&s->line, &s->room, s->file);
        s->n_lines++;
    } while (len > 0 && strspn(s->line, " \t\r\n") == (size_t)len);
    if (len <= 0) {
        return ferror(s->file) || s->n_entries == 0
                   ? ctl_fail(CTL_USAGE, "%s is empty, or cannot be read", s->path)
                   : CTL_OK;
    }
    const bool is_parsed =
        body_parse((struct slice){s->line, (size_t)len}, FORM_JSON, &s->entry, &problem) == 0;
    const struct value *member = is_parsed ? value_get(s->entry.root, "seq") : NULL;
    const int64_t seq = value_is(member, VALUE_INTEGER) ? member->integer : 0;

    if (s->n_entries == 0) {
        s->first_seq = seq;
    }
    if (seq <= s->n_entries || seq - s->n_entries != s->first_seq) {
        return ctl_fail(CTL_USAGE, "line %zu of %s is not as `ledger save` wrote it", s->n_lines,
                        s->path);
    }
    s->n_entries++;
    return CTL_OK;
}

/* `entry` is the chain's current entry, or NULL before the first. Returns NULL at the end. */
static const struct value *booked_next(struct ctl *ctl, struct ctl_chain *chain,
                                       const struct value *entry)
{
    if (entry != NULL && entry->next != NULL) {
        return entry->next;
    }
    return ctl_chain_next(ctl, chain) ? chain->page.first : NULL;
}

static bool have_same_hash(const struct value *a, const struct value *b)
{
    return a != NULL && b != NULL &&
           slice_equal(value_text(value_get(a, "hash")), value_text(value_get(b, "hash")));
}

/* Gives both ledgers to `effects`, from the file's current entry on. *n_equal counts the entries at
 * the beginning that have the same hash in both. */
static int read_both(struct ctl *ctl, struct saved *told, struct ledger_effects *effects,
                     int64_t *n_equal)
{
    struct ctl_chain chain = ctl_chain_of(ctl, CHAIN_LEDGER, (uint64_t)told->first_seq);
    const struct value *booked = booked_next(ctl, &chain, NULL);
    struct fault fault;

    for (int64_t n = 0; chain.rc == CTL_OK && (told->entry.root != NULL || booked != NULL); n++) {
        *n_equal += *n_equal == n && have_same_hash(told->entry.root, booked);
        if (n == ENTRIES_MAX) {
            chain.rc = ctl_fail(CTL_USAGE, "over %d entries to compare", ENTRIES_MAX);
        } else if (ledger_effects_add(effects, told->entry.root, booked, &fault) != 0) {
            chain.rc = ctl_fail(CTL_UNAVAILABLE, "%s", fault.text);
        } else if (told->entry.root != NULL) {
            chain.rc = saved_next(told);
        }
        booked = booked_next(ctl, &chain, booked);
    }
    return ctl_chain_end(&chain);
}

static int show_differences(struct ctl *ctl, struct ledger_effects *effects, json_int_t first,
                            json_int_t n_equal)
{
    static const char *const columns[] = {"action", "type",     "sender",    "id",
                                          "player", "currency", "requested", "told",
                                          "booked", "row",      NULL};
    struct fault fault;
    json_t *rows = ledger_effects_differences(effects, &fault);

    if (rows == NULL) {
        return ctl_fail(CTL_UNAVAILABLE, "%s", fault.text);
    }
    const bool whole = n_equal > 0 || first == 1;
    const json_int_t agreed = first + n_equal - 1;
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
    struct saved told = {.path = args[0], .file = fopen(args[0], "re")};
    struct ledger_effects effects = {0};
    int64_t n_equal = 0;

    (void)n_args;
    if (told.file == NULL) {
        return ctl_fail(CTL_USAGE, "cannot read %s: %s", told.path, strerror(errno));
    }
    int rc = saved_next(&told);

    if (rc == CTL_OK) {
        rc = read_both(ctl, &told, &effects, &n_equal);
    }
    if (rc == CTL_OK) {
        rc = show_differences(ctl, &effects, told.first_seq, n_equal);
    }
    ledger_effects_release(&effects);
    tree_release(&told.entry);
    free(told.line); /* NOLINT(clang-analyzer-unix.Malloc): it loses track of getline's buffer */
    fclose(told.file);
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
