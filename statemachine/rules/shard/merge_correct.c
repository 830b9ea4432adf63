/* The corrections that a merge books at the owner: offsets, payouts and the decisions of staff.
 *
 * Guarantee: over both shards, a provider's or gateway's account has each transaction as often as
 * the player's balance has it. */
#include "statemachine/rules/book.h"
#include "statemachine/rules/dialect/wallet.h"
#include "statemachine/rules/shard/decided.h"
#include "statemachine/rules/shard/merge_private.h"
#include "statemachine/state/state_shard.h"

/* A correction that concerns a record of the stray. */
struct correction {
    struct command command; /* its principal, id, category, key and reason */
    int64_t player_minor;
    struct outside outside;
    bool has_bonus; /* later wins must look for the decision */
};

static int plan_credit(struct money *m, struct account account, wide_sum minor,
                       enum verdict *verdict, struct fault *fault)
{
    const struct account house = {ACCOUNT_HOUSE, slice_of("adjustment")};

    if (!wide_fits_64(minor) || !wide_fits_64(-minor)) {
        *verdict = VERDICT_BALANCE_OVERFLOW;
        return 0;
    }
    return minor < 0 ? money_plan(m, account, house, (int64_t)-minor, verdict, fault)
                     : money_plan(m, house, account, (int64_t)minor, verdict, fault);
}

static int find_names(struct money *m, enum verdict *verdict, struct fault *fault)
{
    if (money_currency(m, m->record.currency, verdict, fault) != 0) {
        return -1;
    }
    return *verdict == VERDICT_APPLIED ? money_player(m, verdict, fault) : 0;
}

static int plan(struct money *m, const struct correction *k, enum verdict *verdict,
                struct fault *fault)
{
    const struct record *r = &m->record;
    const struct account shortfall = {ACCOUNT_HOUSE, slice_of("shortfall")};
    const struct account other = r->gateway.len > 0
                                     ? (struct account){ACCOUNT_GATEWAY, r->gateway}
                                     : (struct account){ACCOUNT_PROVIDER, r->principal};

    if ((k->player_minor != 0 || k->has_bonus) && !player_holds(&m->player, r->currency) &&
        m->player.n_held == BALANCES_MAX) {
        *verdict = VERDICT_CURRENCY_MISMATCH;
        return 0;
    }
    if (k->has_bonus && !m->purse.has_had_bonus) {
        m->purse.bonus = (struct purse_bonus){0};
        m->purse.has_had_bonus = m->holds_changed = true;
    }
    if (k->player_minor == 0) {
        return plan_credit(m, other, k->outside.counterparty_minor, verdict, fault) != 0
                   ? -1
                   : plan_credit(m, shortfall, k->outside.shortfall_minor, verdict, fault);
    }
    m->record.requested_minor = k->player_minor < 0 ? -k->player_minor : k->player_minor;
    return money_transfer(m, SHORTFALL_DEBT, verdict, fault);
}

/* Sets *verdict. The id is "ID:WORD:SEQ", where ID is that of the stray's record. */
static int book(const struct adoptee *a, struct correction *k, const char *word,
                enum verdict *verdict)
{
    const struct record *r = a->record;
    struct command *c = &k->command;
    struct adoption *outer = a->state->adoption;
    struct decision d = {.verdict = VERDICT_APPLIED};
    char id[ID_MAX + 1];
    struct money m;

    c->type = COMMAND_CORRECTION;
    c->origin = a->step.origin;
    c->id = id_for_next_record(a->state, record_id_stem(r), word, id);
    c->player = r->player;
    c->currency = r->currency;
    c->negative = k->player_minor < 0;
    a->state->adoption = &(struct adoption){.at_ms = a->state->clock_ms};
    int rc = money_begin_new(&m, a->state, c, find_names, &d, a->fault);

    if (rc == 0) {
        rc = plan(&m, k, &d.verdict, a->fault) != 0 ? -1
             : d.verdict == VERDICT_APPLIED         ? money_book(&m, d.verdict, &d, a->fault)
                                                    : 0;
    }
    a->state->adoption = outer;
    *verdict = d.repeats ? VERDICT_IDEMPOTENCY_CONFLICT : d.verdict;
    return rc < 0 ? -1 : 0;
}

struct outside merge_outside(const struct record *r)
{
    struct outside sum = {0};

    for (unsigned i = 0; i < r->n_postings; i++) {
        money_add_outside(&sum, r->postings[i].debit, -r->postings[i].amount_minor);
        money_add_outside(&sum, r->postings[i].credit, r->postings[i].amount_minor);
    }
    return sum;
}

int merge_offset(struct adoptee *a, bool with_postings)
{
    const struct record *r = a->record;
    struct correction k = {{.principal = r->principal,
                            .gateway = r->gateway,
                            .game = r->game,
                            .category = a->context->offset,
                            .reason = slice_of("Two copies of the player were merged.")},
                           .outside = a->adoption.taken};
    enum verdict verdict;

    if (with_postings) {
        const struct outside booked = merge_outside(r);

        k.outside.counterparty_minor -= booked.counterparty_minor;
        k.outside.shortfall_minor -= booked.shortfall_minor;
    }
    if (a->context->offset.len == 0 ||
        (k.outside.counterparty_minor == 0 && k.outside.shortfall_minor == 0)) {
        return 0;
    }
    return book(a, &k, "offset", &verdict);
}

/* The provider or gateway has the other side of a correction to the player. */
static int correct_player(struct adoptee *a, struct correction *k, const char *word)
{
    k->command.category = slice_of(MERGE_CATEGORY);
    int rc = book(a, k, word, &a->decision.verdict);

    if (a->decision.verdict == VERDICT_APPLIED) {
        a->adoption.taken.counterparty_minor -= k->player_minor;
    }
    return rc;
}

/* A withdrawal ends only once in a ledger, so this cannot be a confirmation. */
int merge_adopt_payout(struct adoptee *a)
{
    const struct record *r = a->record;
    struct correction k = {{.principal = r->principal,
                            .reason = slice_of("Another copy of the player has paid it out.")},
                           .player_minor = -r->amount_minor};
    const uint64_t seq = a->state->seq + 1;
    uint8_t name[HASH_BYTES];
    struct decided earlier;
    struct bytes item = {0};

    decided_name(decided_id_of(r), name);
    if (state_decided(a->state, name, &earlier, a->fault) < 0) {
        return -1;
    }
    if (decided_stands(earlier)) {
        a->decision.verdict = VERDICT_APPLIED;
        return 0;
    }
    if (correct_player(a, &k, "paid") != 0) {
        return -1;
    }
    if (a->decision.verdict == VERDICT_APPLIED) {
        merge_item_append(&item, &(struct merge_item){MERGE_RECORD, .record = *a->context});
        state_put_decided(a->state, name,
                          (struct decided){k.player_minor, .item = slice_of_bytes(&item)});
        state_put_decided_by(a->state, seq, name);
        bytes_release(&item);
    }
    return 0;
}

int merge_book_decision(struct adoptee *a, const struct command *staff, int64_t minor)
{
    struct correction k = {{.principal = a->record->principal,
                            .reason = slice_of("The decided transaction was undone.")},
                           .player_minor = minor};

    if (staff != NULL) {
        k.command = (struct command){
            .principal = staff->principal, .key = staff->key, .reason = staff->reason};
    }
    k.has_bonus = a->bonus_minor != 0;
    a->adoption.taken = (struct outside){.counterparty_minor = -(wide_sum)a->bonus_minor};
    if (correct_player(a, &k, staff != NULL ? "decided" : "undone") != 0) {
        return -1;
    }
    return a->decision.verdict == VERDICT_APPLIED ? merge_offset(a, false) : 0;
}
