/* The ledger page by page: to read, or to verify as a whole. */
#include "cluster-config/ctl/commands/ctl_audit.h"

#include <inttypes.h>
#include <sodium.h>
#include <string.h>

#include "cluster-config/verify/ledger_json.h"
#include "cluster-config/verify/ledger_verify.h"
#include "cluster-config/ctl/client/chain.h"
#include "cluster-config/ctl/client/pager.h"
#include "cluster-config/ctl/base/escape.h"

enum { PATH_BYTES = 256 };

/* The pager borrows `path`. A limit of 0 is the node's default. */
static struct ctl_pager entries_from(const struct ctl *ctl, uint64_t from, uint64_t limit,
                                     char path[static PATH_BYTES])
{
    snprintf(path, PATH_BYTES, "/v1/ledger");
    if (limit != 0) {
        ctl_path_add_number(path, PATH_BYTES, "limit", limit);
    }
    ctl_path_add_consistency(ctl, path, PATH_BYTES);
    return (struct ctl_pager){.path = path,
                              .cursor = "from",
                              .member = "entries",
                              .next = json_integer((json_int_t)from)};
}

static int list(struct ctl *ctl)
{
    static const char *const columns[] = {"seq",     "at",      "type",      "provider",
                                          "id",      "player",  "amount",    "currency",
                                          "balance", "outcome", "?imported", NULL};
    char path[PATH_BYTES];
    struct ctl_pager p =
        entries_from(ctl, ctl->options.from != 0 ? ctl->options.from : 1, ctl->options.limit, path);

    if (ctl_pager_next(ctl, &p)) {
        p.rc = ctl->options.json ? ctl_show_json(p.reply.body) : ctl_show_rows(p.rows, columns);
    }
    return ctl_pager_end(&p);
}

/* Tells the verifier where the ids of the record's principal are unique. A payment that does not
 * come from its gateway comes from a platform, which has no such policy. */
static int learn_ids(struct ctl *ctl, struct ledger_verifier *v, const struct record *r)
{
    bool by_gateway = slice_equal(r->principal, r->gateway);
    bool by_staff = r->actor.len == 0 && (r->key.len > 0 || r->type == COMMAND_OPENING_BALANCE);
    enum ids_scope scope = IDS_PER_PRINCIPAL;
    struct ctl_reply reply = {0};
    char path[PATH_BYTES];
    const char *text;
    int rc = CTL_OK;

    if (by_gateway || (r->gateway.len == 0 && !by_staff)) {
        snprintf(path, sizeof path, "/v1/%s/%.*s", by_gateway ? "gateways" : "providers",
                 (int)r->principal.len, r->principal.base);
        ctl_path_add_consistency(ctl, path, PATH_BYTES);
        rc = ctl_call(ctl, path, NULL, &reply);
        text = json_string_value(json_object_get(reply.body, "ids_scope"));
        if (rc == CTL_OK && (text == NULL || ids_scope_parse(slice_of(text), &scope) != 0)) {
            rc = ctl_fail(CTL_UNAVAILABLE, "the answer to %s has no \"ids_scope\" that is known",
                          path);
        }
    }
    if (rc == CTL_OK) {
        ledger_verifier_ids(v, r->principal, scope);
    }
    ctl_reply_release(&reply);
    return rc;
}

/* The exit code for a result of the verifier. Only a ledger that breaks leaves the fault set. */
static int exit_of(int result, struct fault *fault)
{
    if (result != LEDGER_UNCHECKED) {
        return result == 0 ? CTL_OK : CTL_REFUSED;
    }
    const int rc = ctl_fail(CTL_UNAVAILABLE, "%s", fault->text);

    fault->text[0] = '\0';
    return rc;
}

/* Feeds one page. CTL_REFUSED with the fault when the ledger breaks. */
static int page_verify(struct ctl *ctl, struct ledger_verifier *v, const struct chain_page *page,
                       struct fault *fault)
{
    int rc = CTL_OK;
    uint8_t hash[HASH_BYTES];

    for (const struct value *entry = page->first; rc == CTL_OK && entry != NULL;
         entry = entry->next) {
        struct metadata_builder metadata;
        struct record r;

        if (ledger_record_from_json(entry, &r, &metadata, fault) != 0) {
            struct fault why = *fault;
            fault_set(fault, "seq %" PRIu64 ": %.400s", ledger_verifier_head(v, hash) + 1,
                      why.text);
            rc = CTL_REFUSED;
        }
        if (rc == CTL_OK && !ledger_verifier_knows(v, r.principal)) {
            rc = learn_ids(ctl, v, &r);
        }
        if (rc == CTL_OK) {
            rc = ctl_audit_find_reset(ctl, v, &r, fault);
        }
        if (rc == CTL_OK) {
            rc = exit_of(ledger_verifier_add(v, &r, fault), fault);
        }
    }
    return rc;
}

static int show_verified(struct ctl *ctl, const struct ledger_verifier *v, const char *warning)
{
    const struct audit_total *list;
    size_t n = ledger_verifier_totals(v, &list);
    uint8_t hash[HASH_BYTES];
    char hex[2 * HASH_BYTES + 1];
    uint64_t seq = ledger_verifier_head(v, hash), actions;
    json_t *totals = ctl_totals(list, n);
    int rc;

    sodium_bin2hex(hex, sizeof hex, hash, sizeof hash);
    if (ctl->options.json) {
        json_t *all = json_object();

        json_object_set_new(all, "verified", json_true());
        if (warning[0] != '\0') {
            json_object_set_new(all, "warning", json_string(warning));
        }
        json_object_set_new(all, "seq", json_integer((json_int_t)seq));
        json_object_set_new(all, "hash", json_string(hex));
        json_object_set_new(all, "accounts", json_integer((json_int_t)ledger_verifier_accounts(v)));
        actions = ledger_verifier_actions(v, hash);
        sodium_bin2hex(hex, sizeof hex, hash, sizeof hash);
        json_object_set_new(all, "actions", json_integer((json_int_t)actions));
        json_object_set_new(all, "actions_hash", actions == 0 ? json_null() : json_string(hex));
        json_object_set_new(all, "currencies", json_incref(totals));
        rc = ctl_show_json(all);
        json_decref(all);
    } else {
        printf("verified: %" PRIu64 " entries, %zu accounts; chain head %s\n", seq,
               ledger_verifier_accounts(v), hex);
        if (warning[0] != '\0') {
            escape_print_line(stdout, "warning: ", slice_of(warning));
        }
        rc = ctl_show_totals(totals);
    }
    json_decref(totals);
    return rc;
}

static int verify(struct ctl *ctl)
{
    struct ledger_verifier *v = ledger_verifier_new();
    struct fault fault = {""}, warning = {""};
    struct ctl_chain chain = ctl_chain_of(ctl, CHAIN_LEDGER, 1);

    ledger_verifier_allow_merges(v, &warning);
    while (ctl_chain_next(ctl, &chain)) {
        chain.rc = page_verify(ctl, v, &chain.page, &fault);
    }
    int rc = ctl_chain_end(&chain);
    if (rc == CTL_OK) {
        rc = exit_of(ledger_verifier_finish(v, &fault), &fault);
    }
    if (rc == CTL_OK) {
        rc = show_verified(ctl, v, warning.text);
    } else if (fault.text[0] != '\0') {
        if (ctl->options.json) {
            json_t *no = json_object();

            json_object_set_new(no, "verified", json_false());
            json_object_set_new(no, "breaks", json_string(fault.text));
            ctl_show_json(no);
            json_decref(no);
        }
        ctl_fail(rc, "the ledger breaks: %s", fault.text);
    }
    ledger_verifier_free(v);
    return rc;
}

static int ctl_ledger(struct ctl *ctl, char **args, int n_args)
{
    (void)args;
    (void)n_args;
    if (!ctl->options.verify) {
        return list(ctl);
    }
    if (ctl->options.from != 0 || ctl->options.limit != 0) {
        return ctl_fail(CTL_USAGE, "--verify reads the whole ledger: no --from, no --limit");
    }
    return verify(ctl);
}

const struct ctl_command ctl_ledger_commands[] = {
    {"ledger", "[--from SEQ] [--limit N] [--stale] | --verify [--stale]", 0, 0, CTL_PLATFORM,
     ctl_ledger, "List ledger entries. --verify recomputes the hash chain, balances and totals.",
     .shards = CTL_ONE_SHARD, .flags = CTL_FROM_IS_NUMBER},
    {0},
};
