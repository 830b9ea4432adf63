#include "tests/sim/sim_ledger.h"

#include <stdlib.h>

#include "tests/sim/sim_check.h"
#include "tests/sim/sim_client.h"
#include "tests/sim/sim_upgrade.h"

/* What became of one id. Providers' ids and the bank's are two spaces: a rollback finds no deposit.
 */
struct decided {
    bool there;
    bool rolled; /* reversed, or a tombstone that came before it */
    enum command_type type;
    enum verdict verdict;
    uint32_t player;
    int64_t amount_minor;
    bool foreign;           /* not an id of the provider "games" */
    unsigned wins;          /* strict bet: those that were not rolled back */
    uint64_t original;      /* a chargeback's deposit, a strict win's bet */
    int64_t taken_minor;    /* deposit: chargebacks and refunds that were not reversed */
    int64_t refunded_minor; /* ... and the refunds among them */
    uint64_t seq;
    int round; /* 0: none */
    bool held;
    int64_t repaid_minor; /* win: the part that repaid debt */
};

struct hold {
    uint64_t number; /* its withdrawal's */
    int64_t amount_minor;
    uint64_t expires_at_ms;
};

struct round {
    uint64_t opened_seq; /* by the first bet or win that was applied; 0: not yet */
    bool closed;
    unsigned bets;   /* that stand */
    bool lost_stake; /* a bet was rejected or reversed at level 10 */
    struct play {
        uint64_t since; /* 0 if the round opened below level 3 */
        bool has_bet;
        unsigned bets, wins; /* that stand */
    } play;                  /* the current one */
};

/* The accounts that belong to no player. */
enum { SHORTFALL, UNALLOCATED };
static const struct {
    enum account_kind kind;
    const char *name;
} others[] = {
    [SHORTFALL] = {ACCOUNT_HOUSE, "shortfall"},
    [UNALLOCATED] = {ACCOUNT_HOUSE, "unallocated"},
    {ACCOUNT_HOUSE, "adjustment"},
    {ACCOUNT_HOUSE, "migration"},
    {ACCOUNT_HOUSE, "bonus"},
    {ACCOUNT_PROVIDER, "games"},
    {ACCOUNT_PROVIDER, SIM_STRICT_PROVIDER},
    {ACCOUNT_PROVIDER, SIM_DIALECT_PROVIDER},
    {ACCOUNT_PROVIDER, SIM_SETTLE_PROVIDER},
    {ACCOUNT_PROVIDER, SIM_REVIEW_PROVIDER},
    {ACCOUNT_GATEWAY, "bank"},
    {ACCOUNT_GATEWAY, SIM_DIALECT_GATEWAY},
};
enum { OTHERS = sizeof others / sizeof *others };

struct ledger {
    unsigned level;
    bool has_waiver; /* a record may borrow missing funds, or pay a settled bet again */
    struct round rounds[SIM_ALL_PLAYERS][SIM_ROUNDS];
    int64_t players_minor[SIM_ALL_PLAYERS];
    int64_t debts_minor[SIM_ALL_PLAYERS]; /* the accounts: negative while in debt */
    int64_t bonuses_minor[SIM_ALL_PLAYERS];
    int64_t review_minor[SIM_ALL_PLAYERS];
    bool migrated[SIM_ALL_PLAYERS];
    bool repays; /* a story's command has an applied record of the player */
    int64_t others_minor[OTHERS];
    struct hold holds[SIM_ALL_PLAYERS][64];
    size_t n_holds[SIM_ALL_PLAYERS];
    struct decided *ids;
    uint64_t cap_ids;
    uint64_t at_ms;
    uint8_t hash[HASH_BYTES];
};

/* What a record should say. */
struct expected {
    enum verdict verdict;
    int64_t to_player_minor; /* moves to the player; negative: from it */
    int64_t shortfall_minor; /* of the provider's, paid by the house */
    int64_t owed_minor;      /* becomes debt */
    bool held;
    int64_t lent_minor; /* of that, what a waiver adds to the record's amount */
};

struct ledger *ledger_new(void)
{
    struct ledger *l = calloc(1, sizeof *l);

    if (l == NULL) {
        abort();
    }
    return l;
}

void ledger_free(struct ledger *l)
{
    free(l->ids);
    free(l);
}

static struct decided *decided_of(struct ledger *l, uint64_t number)
{
    uint64_t wanted = l->cap_ids == 0 ? 256 : l->cap_ids;

    while (wanted <= number) {
        wanted *= 2;
    }
    if (wanted != l->cap_ids) {
        l->ids = realloc(l->ids, wanted * sizeof *l->ids);
        if (l->ids == NULL) {
            abort();
        }
        memset(l->ids + l->cap_ids, 0, (wanted - l->cap_ids) * sizeof *l->ids);
        l->cap_ids = wanted;
    }
    return &l->ids[number];
}

static int64_t smaller(int64_t a, int64_t b)
{
    return a < b ? a : b;
}

/* ---- holds ---- */

static void settle(struct ledger *l, uint32_t player)
{
    size_t i, n = 0;

    for (i = 0; i < l->n_holds[player]; i++) {
        if (l->holds[player][i].expires_at_ms > l->at_ms) {
            l->holds[player][n++] = l->holds[player][i];
        }
    }
    l->n_holds[player] = n;
}

static int64_t not_held(const struct ledger *l, uint32_t player)
{
    int64_t minor = l->players_minor[player] - l->review_minor[player];
    size_t i;

    for (i = 0; i < l->n_holds[player]; i++) {
        minor -= l->holds[player][i].amount_minor;
    }
    return minor;
}

static int64_t available(const struct ledger *l, uint32_t player)
{
    int64_t minor = not_held(l, player) + l->debts_minor[player];

    return minor > 0 ? minor : 0;
}

static struct hold *hold_of(struct ledger *l, uint32_t player, uint64_t number)
{
    size_t i;

    for (i = 0; i < l->n_holds[player]; i++) {
        if (l->holds[player][i].number == number) {
            return &l->holds[player][i];
        }
    }
    return NULL;
}

static void hold_drop(struct ledger *l, uint32_t player, struct hold *hold)
{
    *hold = l->holds[player][--l->n_holds[player]];
}

/* ---- what should be ---- */

/* Takes a reversed bet or win off the counts of its round. */
static void leave_round(struct ledger *l, const struct decided *o)
{
    struct round *round = &l->rounds[o->player][o->round];
    const bool in_play = round->play.since != 0 && o->seq >= round->play.since;

    if (o->round > 0 && o->type == COMMAND_BET) {
        round->bets--;
        round->play.bets -= in_play;
        round->lost_stake |= l->level >= FEATURE_LEVEL_10;
    } else if (o->round > 0) {
        round->play.wins -= in_play;
    }
}

/* Whether a win that names only its round finds all stakes of its play rejected or returned. */
static bool lacks_stake(const struct ledger *l, uint32_t player, const struct record *win)
{
    const int number = clients_round(win->round);
    const struct round *round = &l->rounds[player][number > 0 ? number : 0];

    return l->level >= FEATURE_LEVEL_10 && number > 0 &&
           (round->play.since != 0 ? round->play.bets : round->bets) == 0 &&
           (round->lost_stake || round->play.has_bet);
}

static void expect_rollback(struct ledger *l, uint32_t player, uint64_t own, uint64_t original,
                            struct expected *e)
{
    struct decided *o = decided_of(l, original);
    int64_t there = available(l, player);

    if (own == original || (o->there && !o->foreign &&
                            (o->type == COMMAND_ROLLBACK || o->type == COMMAND_ROUND_CLOSE))) {
        e->verdict = VERDICT_NOT_REVERSIBLE;
    } else if (!o->there || o->foreign) {
        e->verdict = VERDICT_TOMBSTONE;
        o->rolled = o->rolled || !o->foreign;
    } else if (o->player != player) {
        e->verdict = VERDICT_PLAYER_MISMATCH;
    } else if (o->verdict != VERDICT_APPLIED) {
        e->verdict = VERDICT_TOMBSTONE;
    } else if (!o->rolled) {
        o->rolled = true;
        e->to_player_minor = o->type == COMMAND_BET ? o->amount_minor : -o->amount_minor;
        leave_round(l, o);
        if (o->held) {
            l->review_minor[player] -= o->amount_minor;
        } else if (o->type == COMMAND_WIN && there < o->amount_minor) {
            const bool lends = l->has_waiver || l->level >= FEATURE_LEVEL_10;

            e->to_player_minor = -there;
            if (l->level >= FEATURE_LEVEL_3) {
                e->owed_minor =
                    smaller(o->amount_minor - there, lends ? INT64_MAX : o->repaid_minor);
            }
            e->shortfall_minor = o->amount_minor - there - e->owed_minor;
        }
    }
}

static void expect_withdraw(struct ledger *l, uint32_t player, uint64_t number,
                            const struct record *r, struct expected *e)
{
    size_t n = l->n_holds[player];

    if (n == sizeof l->holds[player] / sizeof l->holds[player][0]) {
        e->verdict = VERDICT_LIMIT_REACHED;
    } else if (available(l, player) < r->requested_minor) {
        e->verdict = VERDICT_INSUFFICIENT_FUNDS;
    } else {
        l->holds[player][l->n_holds[player]++] = (struct hold){
            number, r->requested_minor, l->at_ms + UINT64_C(1000) * clients_hold_s(number)};
    }
}

/* A record of an end that finds no hold should not be: e->verdict says so, since an end that is
 * refused leaves no record. */
static void expect_end(struct ledger *l, uint32_t player, uint64_t number, const struct record *r,
                       struct expected *e)
{
    struct hold *hold = hold_of(l, player, number);

    if (hold == NULL) {
        e->verdict = VERDICT_HOLD_CLOSED;
        return;
    }
    if (r->type == COMMAND_WITHDRAW_CONFIRM) {
        e->to_player_minor = -hold->amount_minor;
    }
    hold_drop(l, player, hold);
}

/* A bet of a closed round or of a session that is over is refused, in this order. */
static enum verdict expect_play(const struct world *w, const struct ledger *l, uint32_t player,
                                const struct record *r)
{
    int round = clients_round(r->round);

    if (w->check->phase == CLUSTER_RESEND) {
        return VERDICT_APPLIED;
    }
    if (r->type == COMMAND_BET && r->session.len > 0 &&
        clients_session_over(w, r->session, r->at_ms)) {
        return VERDICT_SESSION_EXPIRED;
    }
    if (r->type == COMMAND_BET && round > 0 && l->rounds[player][round].closed) {
        return VERDICT_ROUND_CLOSED;
    }
    return VERDICT_APPLIED;
}

static void note_round(struct ledger *l, uint32_t player, const struct record *r)
{
    int number = clients_round(r->round);
    struct round *round = number > 0 ? &l->rounds[player][number] : NULL;

    if (round == NULL || r->type == COMMAND_ROLLBACK) {
        return;
    }
    if (r->verdict != VERDICT_APPLIED) {
        round->lost_stake |= r->type == COMMAND_BET && l->level >= FEATURE_LEVEL_10;
        return;
    }
    if (r->type == COMMAND_ROUND_CLOSE) {
        round->closed = true;
    } else if (round->opened_seq == 0) {
        round->opened_seq = r->seq;
        round->play.since = l->level >= FEATURE_LEVEL_3 ? r->seq : 0;
    }
    round->bets += r->type == COMMAND_BET;
    if (round->play.since == 0) {
        return;
    }
    if (r->type == COMMAND_BET && round->play.has_bet && (round->play.wins > 0 || round->closed)) {
        round->play = (struct play){.since = r->seq};
    }
    round->play.has_bet |= r->type == COMMAND_BET;
    round->play.bets += r->type == COMMAND_BET;
    round->play.wins += r->type == COMMAND_WIN;
}

bool ledger_has_round(const struct ledger *l, uint32_t player, uint32_t round, uint64_t seq)
{
    const struct round *found = &l->rounds[player][round];

    return found->opened_seq != 0 && found->opened_seq <= seq;
}

static struct expected take_or_owe(const struct ledger *l, uint32_t player, int64_t minor)
{
    int64_t taken = smaller(minor, available(l, player));

    return (struct expected){.to_player_minor = -taken, .owed_minor = minor - taken};
}

static struct expected expect_debit(const struct ledger *l, uint32_t player, int64_t minor)
{
    struct expected e = take_or_owe(l, player, minor);

    e.lent_minor = e.owed_minor;
    return e.owed_minor == 0 || l->has_waiver
               ? e
               : (struct expected){.verdict = VERDICT_INSUFFICIENT_FUNDS};
}

static struct expected expect_chargeback(struct ledger *l, struct decided *deposit,
                                         const struct record *r)
{
    const bool ignores_refunds = r->type == COMMAND_CHARGEBACK && l->level >= FEATURE_LEVEL_10;
    const bool ignores_chargebacks = r->type == COMMAND_REFUND && l->level >= FEATURE_LEVEL_11;
    const int64_t minor = r->requested_minor;
    const int64_t counted_minor = ignores_refunds ? deposit->taken_minor - deposit->refunded_minor
                                  : ignores_chargebacks ? deposit->refunded_minor
                                                        : deposit->taken_minor;

    if (minor > deposit->amount_minor - counted_minor) {
        return (struct expected){.verdict = VERDICT_EXCEEDS_DEPOSIT};
    }
    deposit->taken_minor += minor;
    deposit->refunded_minor += r->type == COMMAND_REFUND ? minor : 0;
    return take_or_owe(l, deposit->player, minor);
}

static struct expected expect_reversal(struct ledger *l, const struct decided *chargeback)
{
    if (chargeback->verdict != VERDICT_APPLIED) {
        return (struct expected){.verdict = VERDICT_INVALID_STATE};
    }
    l->ids[chargeback->original].taken_minor -= chargeback->amount_minor;
    l->ids[chargeback->original].refunded_minor -=
        chargeback->type == COMMAND_REFUND ? chargeback->amount_minor : 0;
    return (struct expected){.to_player_minor = chargeback->amount_minor};
}

/* A win or rollback of the strict provider. What it names has always been decided. */
static struct expected expect_settlement(struct ledger *l, struct decided *named,
                                         const struct record *r)
{
    bool wins = r->type == COMMAND_WIN;

    if (wins && l->has_waiver && named->verdict == VERDICT_APPLIED) {
        named->wins++;
        return (struct expected){.to_player_minor = r->requested_minor,
                                 .held = named->rolled && l->level >= FEATURE_LEVEL_10};
    }
    if (named->verdict != VERDICT_APPLIED) {
        return (struct expected){.verdict = wins ? VERDICT_INVALID_BET : VERDICT_TOMBSTONE};
    }
    if (named->wins > 0 || named->rolled) {
        return (struct expected){.verdict = named->type == COMMAND_BET ? VERDICT_ALREADY_SETTLED
                                                                       : VERDICT_APPLIED};
    }
    named->wins = wins;
    named->rolled = !wins;
    if (named->type == COMMAND_BET) {
        return (struct expected){.to_player_minor =
                                     wins ? r->requested_minor : named->amount_minor};
    }
    l->ids[named->original].wins--;
    if (named->held) {
        l->review_minor[named->player] -= named->amount_minor;
        return (struct expected){.to_player_minor = -named->amount_minor};
    }
    return take_or_owe(l, named->player, named->amount_minor);
}

static struct expected expect(const struct world *w, struct ledger *l, uint32_t player,
                              uint64_t number, uint64_t original, const struct record *r)
{
    struct expected e = {.verdict = VERDICT_APPLIED};
    bool rolled = decided_of(l, number)->rolled;

    if (slice_is(r->principal, SIM_STRICT_PROVIDER) && r->type != COMMAND_BET) {
        return expect_settlement(l, decided_of(l, original), r);
    }
    switch (r->type) {
    case COMMAND_CHARGEBACK:
    case COMMAND_REFUND:
        return expect_chargeback(l, decided_of(l, original), r);
    case COMMAND_REVERSAL:
        return expect_reversal(l, decided_of(l, original));
    case COMMAND_WITHDRAW:
        expect_withdraw(l, player, number, r, &e);
        break;
    case COMMAND_WITHDRAW_CONFIRM:
    case COMMAND_WITHDRAW_CANCEL:
        if (w->check->phase == CLUSTER_OPEN || hold_of(l, player, original) != NULL) {
            expect_end(l, player, original, r, &e);
        } else if (r->type == COMMAND_WITHDRAW_CONFIRM) { /* it has expired */
            e = expect_debit(l, player, r->requested_minor);
        }
        break;
    case COMMAND_DEPOSIT:
        e.to_player_minor = r->requested_minor;
        break;
    default:
        if (rolled) {
            e.verdict = VERDICT_ROLLED_BACK;
        } else if (r->type == COMMAND_ROLLBACK) {
            expect_rollback(l, player, number, original, &e);
        } else if ((e.verdict = expect_play(w, l, player, r)) != VERDICT_APPLIED ||
                   r->type == COMMAND_ROUND_CLOSE) {
            break;
        } else if (r->type == COMMAND_WIN) {
            e.to_player_minor = r->requested_minor;
            e.held = lacks_stake(l, player, r);
        } else {
            e = expect_debit(l, player, r->requested_minor);
        }
    }
    return e;
}

/* ---- what is ---- */

static int64_t *account_of(struct ledger *l, uint32_t player, const struct account *a)
{
    if (a->kind == ACCOUNT_PLAYER || a->kind == ACCOUNT_DEBT || a->kind == ACCOUNT_BONUS) {
        int64_t *accounts = a->kind == ACCOUNT_DEBT    ? l->debts_minor
                            : a->kind == ACCOUNT_BONUS ? l->bonuses_minor
                                                       : l->players_minor;

        return (uint32_t)check_player(a->name) == player ? &accounts[player] : NULL;
    }
    for (unsigned i = 0; i < OTHERS; i++) {
        if (a->kind == others[i].kind && slice_is(a->name, others[i].name)) {
            return &l->others_minor[i];
        }
    }
    return NULL;
}

static const char *post(struct ledger *l, uint32_t player, const struct record *r)
{
    unsigned i;

    for (i = 0; i < r->n_postings; i++) {
        const struct posting *p = &r->postings[i];
        int64_t *from = account_of(l, player, &p->debit);
        int64_t *to = account_of(l, player, &p->credit);
        if (from == NULL || to == NULL || from == to || p->amount_minor <= 0) {
            return "a posting that nobody asked for";
        }
        *from -= p->amount_minor;
        *to += p->amount_minor;
        if (*from != p->debit_balance_minor || *to != p->credit_balance_minor) {
            return "a posting with a wrong balance";
        }
    }
    return l->bonuses_minor[player] < 0 ? "bonus funds below zero" : NULL;
}

static const char *compare(struct ledger *l, uint32_t player, const struct record *r,
                           const struct expected *e)
{
    int64_t before = l->players_minor[player];
    int64_t shortfall = l->others_minor[SHORTFALL];
    int64_t debt = e->owed_minor - l->debts_minor[player];
    int64_t repaid =
        e->verdict == VERDICT_APPLIED ? smaller(debt, not_held(l, player) + e->to_player_minor) : 0;
    int64_t moved = e->to_player_minor < 0 ? -e->to_player_minor : e->to_player_minor;
    const char *wrong;

    if (r->verdict != e->verdict) {
        return verdict_code(r->verdict);
    }
    if (r->held != e->held) {
        return r->held ? "held" : "not held";
    }
    wrong = post(l, player, r);
    if (wrong != NULL) {
        return wrong;
    }
    if (r->debt_minor != debt - repaid || r->debt_minor != -l->debts_minor[player]) {
        return "another debt";
    }
    if (l->players_minor[player] - before != e->to_player_minor - repaid ||
        shortfall - l->others_minor[SHORTFALL] != e->shortfall_minor ||
        (e->verdict == VERDICT_APPLIED && r->amount_minor != moved + e->lent_minor && moved != 0)) {
        return "another movement";
    }
    return l->players_minor[player] < 0                   ? "a balance below zero"
           : r->balance_minor != l->players_minor[player] ? "another balance"
                                                          : NULL;
}

static void extend_chain(struct world *w, struct ledger *l, const struct record *r)
{
    if (memcmp(r->prev_hash, l->hash, HASH_BYTES) != 0 || r->at_ms < l->at_ms) {
        world_fail(w, "record %llu does not continue the one before it: %s",
                   (unsigned long long)r->seq, r->at_ms < l->at_ms ? "time" : "hash");
    }
    memcpy(l->hash, r->hash, HASH_BYTES);
    l->at_ms = r->at_ms;
}

struct position ledger_position(struct ledger *l, uint32_t player, uint64_t at_ms)
{
    l->at_ms = at_ms > l->at_ms ? at_ms : l->at_ms;
    l->repays = false;
    settle(l, player);
    return (struct position){
        .net_minor = l->players_minor[player] + l->debts_minor[player],
        .withdrawing_minor =
            l->players_minor[player] - l->review_minor[player] - not_held(l, player),
        .review_minor = l->review_minor[player],
        .unallocated_minor = l->others_minor[UNALLOCATED],
        .bonus_minor = l->bonuses_minor[player],
        .migrated = l->migrated[player],
    };
}

void sim_ledger_post(struct world *w, uint32_t player, const struct record *r)
{
    struct ledger *l = w->check->rules;

    extend_chain(w, l, r);
    const char *wrong = post(l, player, r);

    if (r->type != COMMAND_UNALLOCATED) {
        l->repays |= r->verdict == VERDICT_APPLIED;
        if (r->balance_minor != l->players_minor[player] ||
            r->debt_minor != -l->debts_minor[player]) {
            wrong = "a wrong balance or debt";
        }
    }
    if (wrong != NULL) {
        world_fail(w, "record %llu has %s", (unsigned long long)r->seq, wrong);
    }
}

int ledger_reach(struct ledger *l, uint32_t player, const struct position *p, struct fault *fault)
{
    int64_t excess = l->players_minor[player] + l->debts_minor[player] - p->net_minor;
    int64_t house_excess = l->others_minor[UNALLOCATED] - p->unallocated_minor;

    l->review_minor[player] = p->review_minor;
    l->migrated[player] = p->migrated;
    if (excess != 0 || house_excess != 0) {
        return fault_set(fault, "the player is off by %lld, and house:unallocated by %lld",
                         (long long)excess, (long long)house_excess);
    }
    if (l->bonuses_minor[player] != p->bonus_minor) {
        return fault_set(fault, "the bonus funds are %lld, not %lld",
                         (long long)l->bonuses_minor[player], (long long)p->bonus_minor);
    }
    if (not_held(l, player) < 0) {
        return fault_set(fault, "it took held money");
    }
    if (l->repays && not_held(l, player) > 0 && l->debts_minor[player] < 0) {
        return fault_set(fault, "available money did not repay the debt");
    }
    return 0;
}

void sim_ledger_record(struct world *w, const struct record *r, bool of_refused, unsigned level)
{
    struct ledger *l = w->check->rules;
    uint32_t player = (uint32_t)check_player(r->player);
    bool foreign = !slice_is(r->principal, "games");
    uint64_t number = 0;
    uint64_t original = 0;
    struct expected e;
    const char *wrong;

    extend_chain(w, l, r);
    l->level = level;
    l->has_waiver = w->check->has_waiver;
    (void)clients_number(r->id, &number);
    (void)clients_number(r->bet.len > 0 ? r->bet : r->original, &original);
    decided_of(l, number)->rolled &= !foreign;
    settle(l, player);
    e = expect(w, l, player, number, original, r);
    if (of_refused && r->verdict == VERDICT_INSUFFICIENT_FUNDS) {
        e = (struct expected){.verdict = r->verdict};
    }
    if (!clients_ends_original(r->type)) {
        struct decided *d = decided_of(l, number);
        *d = (struct decided){true,
                              d->rolled,
                              r->type,
                              r->verdict,
                              player,
                              r->requested_minor,
                              .foreign = foreign,
                              .original = original,
                              .seq = r->seq,
                              .round = clients_round(r->round),
                              .held = e.held};
    }
    l->review_minor[player] += e.held ? r->requested_minor : 0;
    w->counts[COUNT_STAKELESS_WIN] += e.held;
    w->counts[COUNT_CHARGEBACK] += clients_takes_back(r->type) && r->verdict == VERDICT_APPLIED;
    w->counts[COUNT_DEBT] += e.owed_minor > 0;
    w->counts[COUNT_ALREADY_SETTLED] += r->verdict == VERDICT_ALREADY_SETTLED;
    note_round(l, player, r);
    wrong = compare(l, player, r, &e);
    if (r->type == COMMAND_WIN) {
        l->ids[number].repaid_minor =
            r->amount_minor - smaller(r->amount_minor, available(l, player));
    }
    if (wrong != NULL) {
        world_fail(w, "record %llu (%s of %.*s) should be %s, %lld to the player, and is: %s",
                   (unsigned long long)r->seq, command_type_name(r->type), (int)r->id.len,
                   r->id.base, verdict_code(e.verdict), (long long)e.to_player_minor, wrong);
    }
}
