/* Who did what: the actions page by page, to read, or to verify as a whole.
 *
 * Verified is, from the answers alone: numbers without a gap, each action's hash over its content
 * and the action before it, the clock, and the two ends by which the actions and the ledger hold
 * each other. What the ledger's own records say among themselves, `ledger --verify` recomputes. */
#include "cluster-config/ctl/commands/ctl_audit.h"

#include <inttypes.h>
#include <sodium.h>
#include <string.h>

#include "cluster-config/verify/ledger_json.h"
#include "cluster-config/ctl/client/chain.h"
#include "cluster-config/ctl/client/pager.h"
#include "cluster-config/ctl/commands/lookup.h"

enum { PATH_BYTES = 256 };

/* Where the verification is. */
struct walk {
    uint64_t number, at_ms, seq;
    uint8_t hash[HASH_BYTES];
    uint8_t head[HASH_BYTES]; /* what the last action says of ledger record `seq` */
    uint64_t pages;           /* of the ledger, that were looked at */
    uint64_t last;            /* the number to stop at; 0: none */
    bool saw_reset;
    struct bytes scratch;
};

/* The pager borrows `path`. `cursor` is "from" or "before". A number or limit of 0 is absent. */
static struct ctl_pager actions_at(const struct ctl *ctl, const char *cursor, uint64_t number,
                                   uint64_t limit, char path[static PATH_BYTES])
{
    snprintf(path, PATH_BYTES, "/v1/audit");
    if (limit != 0) {
        ctl_path_add_number(path, PATH_BYTES, "limit", limit);
    }
    ctl_path_add_consistency(ctl, path, PATH_BYTES);
    return (struct ctl_pager){.path = path,
                              .cursor = cursor,
                              .member = "actions",
                              .next = number != 0 ? json_integer((json_int_t)number) : NULL};
}

static bool is_search(const struct ctl *ctl)
{
    return ctl_flag(ctl, "principal") || ctl_flag(ctl, "subject") || ctl_flag(ctl, "call") ||
           ctl_flag(ctl, "since") || ctl_flag(ctl, "until") || ctl_flag(ctl, "format");
}

static int list(struct ctl *ctl)
{
    static const char *const columns[] = {"number",  "at",     "principal", "role",    "key",
                                          "from",    "node",   "call",      "subject", "outcome",
                                          "request", "detail", NULL};

    if (is_search(ctl)) {
        return ctl_search_list(ctl, "/v1/audit", "actions", columns);
    }
    bool ascending = ctl->options.from != 0;
    char path[PATH_BYTES];
    struct ctl_pager p =
        actions_at(ctl, ascending ? "from" : "before",
                   ascending ? ctl->options.from : ctl->options.before, ctl->options.limit, path);

    if (ctl_pager_next(ctl, &p)) {
        p.rc = ctl->options.json ? ctl_show_json(p.reply.body) : ctl_show_rows(p.rows, columns);
    }
    return ctl_pager_end(&p);
}

static int broken(struct fault *fault, uint64_t number, const char *what)
{
    fault_set(fault, "action %" PRIu64 ": %s", number, what);
    return CTL_REFUSED;
}

static int check_record(struct walk *walk, const struct record *r, struct fault *fault)
{
    uint8_t hash[HASH_BYTES];

    bytes_clear(&walk->scratch);
    record_encode(r, &walk->scratch);
    record_hash(r->prev_hash, walk->scratch.base, walk->scratch.len, hash);
    if (memcmp(hash, r->hash, HASH_BYTES) != 0) {
        return broken(fault, walk->number, "the ledger record beside it was changed");
    }
    if (r->seq == walk->seq && memcmp(r->hash, walk->head, HASH_BYTES) != 0) {
        return broken(fault, walk->number, "the ledger record that it holds is another one");
    }
    if (r->seq == walk->seq + 1 &&
        (r->action != walk->number || memcmp(r->action_hash, walk->hash, HASH_BYTES) != 0 ||
         memcmp(r->prev_hash, walk->head, HASH_BYTES) != 0)) {
        return broken(fault, walk->number, "the next ledger record does not hold it");
    }
    return CTL_OK;
}

/* The ledger's record at the last action, and the one behind it, which must hold that action. Or a
 * newer one, which came since the actions were read: then there is *more to read first. NULL: there
 * can be none. */
static int check_weave(struct ctl *ctl, struct walk *walk, bool *more, struct fault *fault)
{
    const struct chain_range range = {CHAIN_LEDGER, walk->seq == 0 ? 1 : walk->seq, 2,
                                      ctl->options.stale};
    struct chain_page page = {0};
    /* One that is behind, which a stale read may come from, need not have them yet. */
    int missing = ctl->options.stale ? 0 : (walk->seq > 0) + (more == NULL);
    struct metadata_builder metadata;
    struct record r;
    int rc = chain_page_read(&page, ctl, range);

    for (const struct value *entry = page.first; entry != NULL; entry = entry->next) {
        if (rc == CTL_OK && ledger_record_from_json(entry, &r, &metadata, fault) != 0) {
            rc = CTL_REFUSED;
        }
        if (rc != CTL_OK) {
            break;
        }
        if (more != NULL && r.seq == walk->seq + 1 && r.action > walk->number) {
            *more = true;
            break;
        }
        rc = check_record(walk, &r, fault);
        missing -= r.seq == walk->seq || r.seq == walk->seq + 1;
    }
    if ((rc == CTL_OK || (page.is_answered && page.n == 0)) && missing > 0) {
        rc = broken(fault, walk->number, "the ledger records beside it are not shown");
    }
    walk->pages++;
    chain_page_release(&page);
    return rc;
}

static int check_action(struct ctl *ctl, struct walk *walk, const struct action *a,
                        struct fault *fault)
{
    bool resets =
        slice_is(a->call, command_type_name(COMMAND_CLOCK_RESET)) && a->verdict == VERDICT_APPLIED;
    uint8_t hash[HASH_BYTES];

    if (a->number != walk->number + 1) {
        return broken(fault, a->number, "it does not follow the one before it");
    }
    bytes_clear(&walk->scratch);
    action_encode(a, &walk->scratch);
    record_hash(walk->hash, walk->scratch.base, walk->scratch.len, hash);
    if (memcmp(a->prev_hash, walk->hash, HASH_BYTES) != 0 ||
        memcmp(a->hash, hash, HASH_BYTES) != 0) {
        return broken(fault, a->number, "the chain is broken here: it was changed afterwards");
    }
    if ((a->at_ms < walk->at_ms && !resets) || a->seq < walk->seq) {
        return broken(fault, a->number, "it is dated before the one before it");
    }
    /* The last action at one place of the ledger is the one that the next record holds. */
    if (walk->number != 0 && a->seq != walk->seq) {
        int rc = check_weave(ctl, walk, NULL, fault);
        if (rc != CTL_OK) {
            return rc;
        }
    }
    walk->saw_reset = walk->saw_reset || resets;
    walk->number = a->number;
    walk->at_ms = a->at_ms;
    walk->seq = a->seq;
    memcpy(walk->hash, a->hash, HASH_BYTES);
    memcpy(walk->head, a->head, HASH_BYTES);
    return CTL_OK;
}

static int page_verify(struct ctl *ctl, struct walk *walk, const struct chain_page *page,
                       struct fault *fault)
{
    int rc = CTL_OK;

    for (const struct value *entry = page->first; entry != NULL; entry = entry->next) {
        struct action a;

        if (rc == CTL_OK && ledger_action_from_json(entry, &a, fault) != 0) {
            struct fault why = *fault;
            fault_set(fault, "action %" PRIu64 ": %.400s", walk->number + 1, why.text);
            rc = CTL_REFUSED;
        }
        if (rc == CTL_OK && (walk->last == 0 || a.number <= walk->last)) {
            rc = check_action(ctl, walk, &a, fault);
        }
    }
    return rc;
}

/* Verifies the actions after the walk's last one. */
static int walk_on(struct ctl *ctl, struct walk *walk, struct fault *fault)
{
    struct ctl_chain chain = ctl_chain_of(ctl, CHAIN_AUDIT, walk->number + 1);

    while ((walk->last == 0 || walk->number < walk->last) && ctl_chain_next(ctl, &chain)) {
        chain.rc = page_verify(ctl, walk, &chain.page, fault);
    }
    return ctl_chain_end(&chain);
}

int ctl_audit_find_reset(struct ctl *ctl, struct ledger_verifier *v, const struct record *r,
                         struct fault *fault)
{
    struct walk walk = {.seq = r->seq - 1, .last = r->action};
    int rc;

    if (r->action == 0 || !ledger_verifier_steps_back(v, r)) {
        return CTL_OK;
    }
    rc = ctl_key_resolve(ctl, CTL_OPERATOR); /* a platform key cannot read the audit log */
    walk.number = ledger_verifier_actions(v, walk.hash);
    bytes_init(&walk.scratch);
    rc = rc == CTL_OK ? walk_on(ctl, &walk, fault) : rc;
    bytes_release(&walk.scratch);
    if (rc == CTL_OK && walk.saw_reset && memcmp(walk.hash, r->action_hash, HASH_BYTES) == 0) {
        ledger_verifier_clock_reset(v, walk.at_ms);
    }
    return rc;
}

static int show_verified(const struct ctl *ctl, const struct walk *walk)
{
    char hex[2 * HASH_BYTES + 1];
    json_t *all;
    int rc;

    sodium_bin2hex(hex, sizeof hex, walk->hash, HASH_BYTES);
    if (!ctl->options.json) {
        printf("verified: %" PRIu64 " actions, held by the ledger at %" PRIu64 " places; head %s\n",
               walk->number, walk->pages, hex);
        return CTL_OK;
    }
    all = json_object();
    json_object_set_new(all, "verified", json_true());
    json_object_set_new(all, "actions", json_integer((json_int_t)walk->number));
    json_object_set_new(all, "hash", json_string(hex));
    rc = ctl_show_json(all);
    json_decref(all);
    return rc;
}

/* All actions there are, to the one that the ledger holds by now. */
static int walk_all(struct ctl *ctl, struct walk *walk, struct fault *fault)
{
    uint64_t behind = 0; /* how far it was when the ledger told of a newer one */
    bool more;
    int rc;

    do {
        more = false;
        rc = walk_on(ctl, walk, fault);
        if (rc == CTL_OK && walk->number != 0) {
            /* Asked for again and not there: it is kept from us, and the ledger says so. */
            rc = check_weave(ctl, walk, walk->number == behind ? NULL : &more, fault);
        }
        behind = walk->number;
    } while (rc == CTL_OK && more);
    return rc;
}

static int verify(struct ctl *ctl)
{
    struct walk walk = {.number = 0};
    struct fault fault = {""};
    int rc;

    bytes_init(&walk.scratch);
    rc = walk_all(ctl, &walk, &fault);
    if (rc == CTL_OK) {
        rc = show_verified(ctl, &walk);
    } else if (fault.text[0] != '\0') {
        if (ctl->options.json) {
            json_t *no = json_pack("{s:b,s:s}", "verified", 0, "breaks", fault.text);

            ctl_show_json(no);
            json_decref(no);
        }
        ctl_fail(rc, "the audit breaks: %s", fault.text);
    }
    bytes_release(&walk.scratch);
    return rc;
}

static int ctl_audit(struct ctl *ctl, char **args, int n_args)
{
    const struct ctl_options *o = &ctl->options;

    (void)args;
    (void)n_args;
    if (o->verify && (o->from != 0 || o->before != 0 || o->limit != 0 || is_search(ctl))) {
        return ctl_fail(CTL_USAGE,
                        "--verify reads all of them: no --from, --before, --limit or filter");
    }
    if (o->from != 0 && o->before != 0) {
        return ctl_fail(CTL_USAGE, "either --from or --before");
    }
    return o->verify ? verify(ctl) : list(ctl);
}

const struct ctl_command ctl_audit_commands[] = {
    {"audit",
     "[--before NUMBER | --from NUMBER] [--principal NAME] [--subject ID] [--call PREFIX] [--since "
     "TIME] [--until TIME] [--format table|json|csv] [--bom] [--limit N] [--stale] | --verify",
     0, 0, CTL_OPERATOR, ctl_audit,
     "List the audit log, newest first, or oldest first with --from, which takes no filter. csv "
     "holds all matches. --verify recomputes its hash "
     "chain and checks it against the ledger.",
     .shards = CTL_ONE_SHARD, .flags = CTL_FROM_IS_NUMBER},
    {0},
};
