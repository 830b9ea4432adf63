/* Finds a payment by its id, whoever reported it.
 *
 * A platform and a gateway can both report a payment, and each principal has its own ids. A
 * payment's row is always stored among the ids of its reporter. The gateway's policy `shared_ids`
 * only widens the search to the other reporters, so it also covers the payments from before it was
 * turned on. A payment that staff report is stored among the gateway's ids, and every reporter
 * finds it there.
 *
 * state_payment looks in this order:
 * 1. among the caller's own ids;
 * 2. for an alias, which a second report of the payment has left under the caller's id;
 * 3. among the ids of all platforms and gateways. If several have the id, the earliest report
 *    counts. If they name different gateways, the id is ambiguous and nothing is found. */
#include "statemachine/state/hooks.h"
#include "statemachine/state/state_dialect.h"
#include "statemachine/state/state_private.h"
#include "statemachine/store/scan.h"

/* Fills s->payers with a u8 role and a name for each platform and gateway. The list is reused until
 * s->directory changes. */
static int list_payers(struct state *s, struct fault *fault)
{
    struct slice name, value;
    struct scan scan;
    int rc;

    if (s->payers_directory == s->directory) {
        return 0;
    }
    bytes_clear(&s->payers);
    scan_open(&scan, &s->layers, TABLE_PRINCIPAL);
    while ((rc = scan_next(&scan, &name, &value, fault)) == 1) {
        struct cursor in = cursor_over(value);
        uint8_t role = cursor_u8(&in);

        if (role == ROLE_PLATFORM || role == ROLE_GATEWAY) {
            bytes_append_u8(&s->payers, role);
            text_append(&s->payers, name);
        }
    }
    scan_close(&scan);
    s->payers_directory = rc == 0 ? s->directory : 0;
    return rc;
}

/* Looks among one reporter's ids. Returns 1 if the payment is there and the caller in `name` may
 * see it, else 0 or -1. */
static int reported_by(const struct state *s, struct slice reporter,
                       const struct payment_name *name, struct entry_ref *found,
                       struct fault *fault)
{
    const struct transaction *t = &found->transaction;
    const struct record *r = &found->record;
    struct principal gateway;
    int rc;

    if (state_id_space(s, reporter, name->player, &found->ids, fault) != 0) {
        return -1;
    }
    rc = state_transaction(s, found->ids, name->id, &found->transaction, fault);
    if (rc != 1) {
        return rc;
    }
    if (state_record(s, t->seq != 0 ? t->seq : t->rolled_by, &found->record, fault) != 0) {
        return -1;
    }
    if (r->gateway.len == 0 || (name->gateway.len > 0 && !slice_equal(r->gateway, name->gateway))) {
        return 0;
    }
    rc = state_principal(s, r->gateway, &gateway, fault);
    if (rc != 1) {
        return rc;
    }
    if ((name->same_player || gateway.policy.ids_scope == IDS_PER_PLAYER) && name->player.len > 0 &&
        !slice_equal(r->player, name->player)) {
        return 0;
    }
    return name->any_reporter || gateway.policy.shared_ids ||
           slice_equal(reporter, name->principal) ||
           (r->actor.len > 0 && state_is_level_3(s, r->seq));
}

/* Whether only the sender's own ids count, because a merge is adopting a payment that differs from
 * other senders' reports under its id. A refund still finds any sender's deposit. */
static bool is_distinct(const struct state *s, const struct payment_name *name)
{
    return hook_is_distinct(s) && (!name->any_reporter || name->same_player);
}

int state_staff_payment(const struct state *s, const struct payment_name *name,
                        struct entry_ref *found, struct fault *fault)
{
    return s->level < FEATURE_LEVEL_3 || slice_equal(name->principal, name->gateway) ||
                   is_distinct(s, name)
               ? 0
               : reported_by(s, name->gateway, name, found, fault);
}

static int reported_by_any(struct state *s, const struct payment_name *name, struct slice except,
                           struct entry_ref *found, struct fault *fault)
{
    if (list_payers(s, fault) != 0) {
        return -1;
    }
    struct cursor payers = cursor_of(s->payers.base, s->payers.len);
    bool any = false;

    while (payers.left > 0) {
        uint8_t role = cursor_u8(&payers);
        struct slice reporter = text_take(&payers);
        struct entry_ref other;
        int rc;

        if (slice_equal(reporter, except) || (role == ROLE_GATEWAY && name->gateway.len > 0 &&
                                              !slice_equal(reporter, name->gateway))) {
            continue;
        }
        rc = reported_by(s, reporter, name, any ? &other : found, fault);
        if (rc < 0) {
            return -1;
        }
        if (rc == 1 && any &&
            (!slice_equal(other.record.gateway, found->record.gateway) ||
             (name->one_player && !slice_equal(other.record.player, found->record.player)))) {
            return 0;
        }
        /* The earliest report counts, so that a retry finds the same payment as the first
         * attempt. */
        if (rc == 1 && any && other.record.seq < found->record.seq) {
            *found = other;
        }
        any |= rc == 1;
    }
    return any;
}

int state_others_payment(struct state *s, const struct payment_name *name, struct entry_ref *found,
                         struct fault *fault)
{
    return reported_by_any(s, name, name->principal, found, fault);
}

int state_assignment(const struct state *s, const struct payment_name *name,
                     struct entry_ref *found, struct fault *fault)
{
    struct unallocated payment;
    int rc = slice_equal(name->principal, name->gateway)
                 ? 0
                 : state_unallocated(s, name->gateway, name->id, &payment, fault);

    if (rc < 1 || payment.deposit.len == 0 || !slice_equal(payment.player, name->player)) {
        return rc < 0 ? -1 : 0;
    }
    return state_entry(s, (struct id_space){.principal = name->gateway}, payment.deposit, found,
                       fault);
}

/* Follows an alias to another principal's payment. The caller has reported that payment too, or
 * staff have declared the two reports the same in a merge. */
static int reported_again(const struct state *s, const struct payment_name *name,
                          struct entry_ref *found, struct fault *fault)
{
    struct payment_name first = *name;
    struct id_space ids;
    struct record r;
    int rc = state_id_space(s, name->principal, name->player, &ids, fault) != 0
                 ? -1
                 : state_alias(s, ids, name->id, &r, fault);

    if (rc != 1 || (name->player.len > 0 && !slice_equal(name->player, r.player))) {
        return rc < 0 ? -1 : 0;
    }
    first.player = r.player;
    first.any_reporter = true;
    return reported_by(s, r.principal, &first, found, fault);
}

int state_payment(struct state *s, const struct payment_name *name, struct entry_ref *found,
                  struct fault *fault)
{
    struct payment_name wanted = *name;
    struct principal caller;
    int rc = state_principal(s, name->principal, &caller, fault);

    if (rc != 1 || (caller.role != ROLE_PLATFORM && caller.role != ROLE_GATEWAY)) {
        return rc < 0 ? -1 : 0;
    }
    rc = reported_by(s, name->principal, name, found, fault);
    if (is_distinct(s, name)) {
        return rc;
    }
    if (rc == 0 && state_may_have_aliases(s)) {
        rc = reported_again(s, name, found, fault);
    }
    if (rc != 0) {
        return rc;
    }
    if (caller.role == ROLE_GATEWAY) {
        wanted.gateway = name->principal;
    }
    return reported_by_any(s, &wanted, slice_of(""), found, fault);
}
