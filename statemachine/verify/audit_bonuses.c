/* Verifies the stored bonuses against the ledger.
 *
 * The replay adds each record of a bonus to the totals of that bonus. Afterwards these must hold:
 * - Each stored bonus has the terms and the expiry of its grant, and the state, value and wagering
 *   of its totals.
 * - The number of stored bonuses equals the number of replayed ones, so no bonus has lost its row.
 * - Each active bonus is the one that its player's balance record names, with the same funds.
 * - The numbers of active bonuses, of balance records with an active bonus, and of current items in
 *   the expiry queue are equal. An active bonus that the queue lacked would be missed when bonuses
 *   expire. */
#include "statemachine/features/bonus/bonus.h"
#include "statemachine/types/texts.h"
#include "statemachine/verify/audit_private.h"

/* Reads the totals, and then replaces them if `r` is a record of that bonus. NULL, or the error. */
static const char *use_totals(struct audit *a, struct slice player, struct slice id,
                              const struct record *r, struct bonus_totals *totals)
{
    char buffer[STORE_KEY_MAX];
    const struct slice key = round_key(player, id, slice_of(""), buffer);
    uint64_t hash = changes_hash(a->state->layers.hash_key, TABLE_BONUS, key);
    const struct change *known = changes_get(a->books, TABLE_BONUS, key, hash);

    memset(totals, 0, sizeof *totals);
    if (known != NULL) {
        memcpy(totals, known->value, sizeof *totals);
    }
    const char *error = r == NULL ? NULL : bonus_totals_add(totals, r);

    if (r != NULL) {
        changes_put(a->books, TABLE_BONUS, key, hash,
                    (struct slice){(const char *)totals, sizeof *totals});
    }
    return error;
}

int audit_bonus_of_record(struct audit *a, const struct record *r, struct fault *fault)
{
    struct bonus_totals totals;
    const char *error =
        r->bonus.id.len == 0 ? NULL : use_totals(a, r->player, r->bonus.id, r, &totals);

    return error == NULL ? 0 : audit_wrong(fault, r->seq, error);
}

static int check_active(const struct audit *a, const struct bonus *b, struct fault *fault)
{
    struct purse p;

    if (state_purse(a->state, b->player, b->currency, &p, fault) < 0) {
        return -1;
    }
    return p.has_had_bonus && p.bonus.seq == b->seq && p.bonus.expires_at_ms == b->expires_at_ms &&
                   p.bonus.funds_minor == bonus_funds(b->state, b->value_minor)
               ? 0
               : audit_wrong(fault, b->seq, "its player has another active bonus, or other funds");
}

static int audit_row(struct audit *a, struct slice key, struct slice value, struct fault *fault)
{
    struct cursor in = cursor_of(value.base, value.len);
    struct bonus_totals totals;
    struct record grant;
    uint64_t seq;

    if (!is_bonus_key(key)) {
        return 0;
    }
    const struct bonus b = bonus_take(&in);

    if (in.failed) {
        return fault_set(fault, "audit: a stored bonus cannot be read");
    }
    if (state_find_bonus(a->state, b.player, b.id, &seq, fault) != 0 ||
        state_record(a->state, b.seq, &grant, fault) != 0) {
        return -1;
    }
    use_totals(a, b.player, b.id, NULL, &totals);
    if (seq != b.seq || grant.type != COMMAND_BONUS_GRANT ||
        !bonus_terms_equal(&grant.terms, &b.terms) ||
        b.expires_at_ms != grant.at_ms + 1000 * (uint64_t)b.terms.expires_s ||
        b.state != totals.state || b.value_minor != totals.value_minor ||
        b.required_minor != totals.required_minor || b.wagered_minor != totals.wagered_minor) {
        return audit_wrong(fault, b.seq, "its stored bonus is not what the ledger adds up to");
    }
    a->n_bonuses++;
    a->n_active_bonuses += b.state == BONUS_ACTIVE;
    return b.state == BONUS_ACTIVE ? check_active(a, &b, fault) : 0;
}

static int count_queued(struct audit *a, uint64_t *n, struct fault *fault)
{
    struct expiry item;
    struct bonus b;
    int rc;

    for (uint64_t at = 1; (rc = state_expiry_at(a->state, at, &item, fault)) == 1; at++) {
        if (state_bonus(a->state, item.seq, &b, fault) != 0 || audit_go_on(&a->watch, fault) != 0) {
            return -1;
        }
        *n += b.state == BONUS_ACTIVE && b.expires_at_ms == item.at_ms;
    }
    return rc;
}

int audit_bonuses(struct audit *a, struct fault *fault)
{
    uint64_t n_rows, n_queued = 0;
    size_t n_granted;

    if (audit_each(a, TABLE_BONUS, audit_row, &n_rows, fault) != 0 ||
        count_queued(a, &n_queued, fault) != 0) {
        return -1;
    }
    changes_of(a->books, TABLE_BONUS, &n_granted);
    return a->n_bonuses == n_granted && a->n_active_bonuses == n_queued &&
                   a->n_active_bonuses == a->n_bonus_purses
               ? 0
               : fault_set(fault, "audit: the stored bonuses or their expiries are not those that "
                                  "the ledger's grants make");
}
