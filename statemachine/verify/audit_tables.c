/* The tables: each stored balance, player, withdrawal, session and round, held against what the
 * ledger says. */
#include "statemachine/verify/audit_private.h"

#include "statemachine/base/alloc.h"

/* A player's holds are open withdrawals of its own, and no more than its balance. */
static int audit_purse(struct audit *a, struct slice player, struct slice currency,
                       struct fault *fault)
{
    struct account own = {ACCOUNT_PLAYER, player}, debt = {ACCOUNT_DEBT, player};
    char key[STORE_KEY_MAX];
    struct id_space ids;
    struct purse p;
    struct record r;
    struct hold h;
    uint8_t i;

    if (state_purse(a->state, player, currency, &p, fault) < 0) {
        return -1;
    }
    for (i = 0; i < p.n_holds; i++) {
        if (state_record(a->state, p.holds[i].seq, &r, fault) != 0 ||
            state_id_space(a->state, r.principal, player, &ids, fault) != 0) {
            return -1;
        }
        int rc = state_hold(a->state, ids, r.id, &h, fault);

        if (rc != 1) {
            return rc < 0 ? -1 : audit_wrong(fault, r.seq, "its hold is missing");
        }
        if (h.seq != p.holds[i].seq || h.closed_by != 0 ||
            h.expires_at_ms != p.holds[i].expires_at_ms ||
            h.amount_minor != p.holds[i].amount_minor || !slice_equal(h.player, player) ||
            !slice_equal(h.currency, currency)) {
            return audit_wrong(fault, r.seq, "what is held for it is not what it asked for");
        }
    }
    a->n_active += p.n_holds;
    a->n_bonus_purses += p.has_had_bonus && p.bonus.seq != 0;
    if (p.debt_minor != -audit_book(a, TABLE_BALANCE, balance_key(debt, currency, key)) ||
        p.review_minor != audit_book(a, TABLE_HOLD, balance_key(own, currency, key))) {
        return fault_set(fault,
                         "audit: the debt or the held wins of player %.*s differ from the ledger",
                         (int)player.len, player.base);
    }
    if (p.balance_minor < purse_held(&p)) {
        return fault_set(fault, "audit: more is held of player %.*s than there is", (int)player.len,
                         player.base);
    }
    return 0;
}

struct audit_sums *audit_sums_of(struct audit *a, struct slice currency)
{
    struct audit_sums *sums;
    size_t i;

    for (i = 0; i < a->n_sums; i++) {
        if (slice_is(currency, a->sums[i].currency)) {
            return &a->sums[i];
        }
    }
    sums = xreallocarray(a->sums, a->n_sums + 1, sizeof *sums);
    a->sums = sums;
    sums = &sums[a->n_sums++];
    *sums = (struct audit_sums){.of = {0}};
    memcpy(sums->currency, currency.base, currency.len < ID_MAX ? currency.len : ID_MAX);
    return sums;
}

static int audit_balance(struct audit *a, struct slice key, struct slice value, struct fault *fault)
{
    struct account account;
    struct slice currency;
    wide_sum minor;

    if (balance_decode(key, value, &account, &currency, &minor, fault) != 0) {
        return -1;
    }
    if (minor != audit_book(a, TABLE_BALANCE, key)) {
        return fault_set(
            fault, "audit: the balance of %.*s in %.*s is not what the ledger adds up to",
            (int)account.name.len, account.name.base, (int)currency.len, currency.base);
    }
    audit_sums_of(a, currency)->of[account.kind] += minor;
    return account.kind == ACCOUNT_PLAYER ? audit_purse(a, account.name, currency, fault) : 0;
}

static int audit_player(struct audit *a, struct slice key, struct slice value, struct fault *fault)
{
    struct player p;
    uint8_t i;

    if (player_decode(value, &p, fault) != 0) {
        return -1;
    }
    if (p.last_seq != (uint64_t)audit_book(a, TABLE_PLAYER, key)) {
        return fault_set(fault, "audit: player %.*s does not know its last record", (int)key.len,
                         key.base);
    }
    for (i = 0; i < p.n_held; i++) {
        struct account account = {ACCOUNT_PLAYER, key};
        wide_sum minor;

        if (state_balance(a->state, account, p.held[i], &minor, fault) != 1) {
            return fault_set(fault, "audit: player %.*s lacks a balance that it holds",
                             (int)key.len, key.base);
        }
    }
    return 0;
}

static int audit_hold(struct audit *a, struct slice key, struct slice value, struct fault *fault)
{
    struct record r;
    struct hold h;

    (void)key;
    if (hold_decode(a->state, value, &h, fault) != 0 ||
        state_record(a->state, h.seq, &r, fault) != 0) {
        return -1;
    }
    if (r.type != COMMAND_WITHDRAW || r.verdict != VERDICT_APPLIED ||
        r.requested_minor != h.amount_minor || !slice_equal(r.player, h.player) ||
        !slice_equal(r.currency, h.currency) || !slice_equal(r.gateway, h.gateway)) {
        return audit_wrong(fault, h.seq, "its hold says something else");
    }
    if (h.closed_by != 0) {
        struct slice id = r.id;

        if (state_record(a->state, h.closed_by, &r, fault) != 0) {
            return -1;
        }
        if ((r.type != COMMAND_WITHDRAW_CONFIRM && r.type != COMMAND_WITHDRAW_CANCEL) ||
            r.verdict != VERDICT_APPLIED || !slice_equal(r.original, id)) {
            return audit_wrong(fault, h.closed_by, "it is said to end a withdrawal, and does not");
        }
        a->n_closed++;
    } else if (h.expires_at_ms > a->state->clock_ms) {
        a->n_open++;
    }
    return 0;
}

static int audit_session(struct audit *a, struct slice key, struct slice value, struct fault *fault)
{
    struct session session;
    struct slice id;

    if (session_decode(a->state, key, value, &session, fault) != 0) {
        return -1;
    }
    audit_index_session(a, &session.info);
    if (state_token(a->state, session.token_hash, &id, fault) != 1 || !slice_equal(id, key)) {
        return fault_set(fault, "audit: session %.*s is not known by its token", (int)key.len,
                         key.base);
    }
    return 0;
}

static int audit_round(struct audit *a, struct slice key, struct slice value, struct fault *fault)
{
    struct round round;

    (void)key;
    if (round_decode(value, &round, fault) != 0) {
        return -1;
    }
    if (a->unseen) {
        return fault_set(fault, "audit: the filter of seen ids does not know a round");
    }
    return round.closed_by <= a->state->seq
               ? 0
               : fault_set(fault, "audit: a round was closed by a record that is not there");
}

int audit_tables(struct audit *a, struct fault *fault)
{
    struct audit_report *r = a->watch.report;
    uint64_t n;
    size_t n_books;

    if (audit_each(a, TABLE_BALANCE, audit_balance, &r->balances, fault) != 0) {
        return -1;
    }
    changes_of(a->books, TABLE_BALANCE, &n_books);
    if (r->balances != n_books) {
        return fault_set(fault, "audit: %llu balances are stored, the ledger makes %zu",
                         (unsigned long long)r->balances, n_books);
    }
    if (audit_each(a, TABLE_PLAYER, audit_player, &r->players, fault) != 0 ||
        audit_each(a, TABLE_HOLD, audit_hold, &a->n_holds, fault) != 0 ||
        audit_each(a, TABLE_SESSION, audit_session, &n, fault) != 0 ||
        audit_each(a, TABLE_ROUND, audit_round, &n, fault) != 0) {
        return -1;
    }
    if (a->n_holds != a->n_withdrawals || a->n_closed != a->n_ends || a->n_open != a->n_active) {
        return fault_set(fault, "audit: the holds are not what the ledger's withdrawals make");
    }
    return 0;
}
