/* The corrections that a merge books at the owner: offsets, payouts and the decisions of staff.
 *
 * Guarantee: summed over both shards, a provider's or gateway's account has each transaction as
 * often as the player's balance has it.
 *
 * The stray's ledger keeps its postings. An adopted record therefore posts the player's side
 * against house:adjustment, and leaves the provider's or gateway's side to the stray's books. An
 * offset corrects the cases in which that is not enough. If both copies have the same bet of 10,
 * the player pays once, but the provider has been credited on both shards. An offset at the owner
 * then moves 10 from the provider's account to house:adjustment. */
#include "statemachine/rules/dialect/wallet.h"
#include "statemachine/legacy/merge/merge_private.h"

/* A correction that concerns a record of the stray. */
struct correction {
    struct command command; /* its principal, id, category, key and reason */
    int64_t player_minor;
    struct outside outside;
    bool has_bonus; /* later wins must look for the decision */
};

static void plan_credit(struct money *m, struct account account, wide_sum minor,
                        enum verdict *verdict)
{
    const struct account house = {ACCOUNT_HOUSE, slice_of("adjustment")};

    if (!wide_fits_64(minor) || !wide_fits_64(-minor)) {
        *verdict = VERDICT_BALANCE_OVERFLOW;
    } else if (minor < 0) {
        money_plan(m, account, house, (int64_t)-minor, verdict);
    } else {
        money_plan(m, house, account, (int64_t)minor, verdict);
    }
}

static enum verdict find_names(struct money *m)
{
    enum verdict verdict = VERDICT_APPLIED;

    money_currency(m, m->record.currency, &verdict);
    if (verdict == VERDICT_APPLIED) {
        money_player(m, &verdict);
    }
    return verdict;
}

static void plan(struct money *m, const struct correction *k, enum verdict *verdict)
{
    const struct record *r = &m->record;
    const struct account shortfall = {ACCOUNT_HOUSE, slice_of("shortfall")};
    const struct account other = r->gateway.len > 0
                                     ? (struct account){ACCOUNT_GATEWAY, r->gateway}
                                     : (struct account){ACCOUNT_PROVIDER, r->principal};

    if ((k->player_minor != 0 || k->has_bonus) && !player_holds(&m->player, r->currency) &&
        m->player.n_held == BALANCES_MAX) {
        *verdict = VERDICT_CURRENCY_MISMATCH;
        return;
    }
    if (k->has_bonus && !m->purse.has_had_bonus) {
        m->purse.bonus = (struct purse_bonus){0};
        m->purse.has_had_bonus = m->holds_changed = true;
    }
    if (k->player_minor == 0) {
        plan_credit(m, other, k->outside.counterparty_minor, verdict);
        plan_credit(m, shortfall, k->outside.shortfall_minor, verdict);
        return;
    }
    m->record.requested_minor = k->player_minor < 0 ? -k->player_minor : k->player_minor;
    money_transfer(m, SHORTFALL_DEBT, verdict);
}

/* The id is "ID:WORD:SEQ", where ID is that of the stray's record. */
static enum verdict book(const struct adoptee *a, struct correction *k, const char *word)
{
    const struct record *r = a->record;
    struct command *c = &k->command;
    const struct mode *outer = mode_set(a->state, MERGE_OWN_MODE(a->state));
    struct decision d = {.verdict = VERDICT_APPLIED};
    char id[ID_MAX + 1];
    struct money m;

    c->type = COMMAND_CORRECTION;
    c->origin = a->step.origin;
    c->id = id_for_next_record(a->state, record_id_stem(r), word, id);
    c->player = r->player;
    c->currency = r->currency;
    c->negative = k->player_minor < 0;
    if (money_begin_new(&m, a->state, c, find_names, &d)) {
        plan(&m, k, &d.verdict);
        if (d.verdict == VERDICT_APPLIED) {
            money_book(&m, d.verdict, &d);
        }
    }
    mode_set(a->state, outer);
    return d.repeats ? VERDICT_IDEMPOTENCY_CONFLICT : d.verdict;
}

struct outside merge_outside(const struct record *r)
{
    struct outside sum = {0};

    for (unsigned i = 0; i < r->n_postings; i++) {
        merge_add_outside(&sum, r->postings[i].debit, -r->postings[i].amount_minor);
        merge_add_outside(&sum, r->postings[i].credit, r->postings[i].amount_minor);
    }
    return sum;
}

void merge_offset(struct adoptee *a, bool with_postings)
{
    const struct record *r = a->record;
    struct correction k = {{.principal = r->principal,
                            .gateway = r->gateway,
                            .game = r->game,
                            .category = a->context->offset,
                            .reason = slice_of("Two copies of the player were merged.")},
                           .outside = a->adoption.taken};

    if (with_postings) {
        const struct outside booked = merge_outside(r);

        k.outside.counterparty_minor -= booked.counterparty_minor;
        k.outside.shortfall_minor -= booked.shortfall_minor;
    }
    if (a->context->offset.len == 0 ||
        (k.outside.counterparty_minor == 0 && k.outside.shortfall_minor == 0)) {
        return;
    }
    book(a, &k, "offset");
}

/* Corrects the player's balance against house:adjustment, and notes the other side in
 * a->adoption.taken, from where an offset passes it on to the provider or gateway. */
static void correct_player(struct adoptee *a, struct correction *k, const char *word)
{
    k->command.category = slice_of(MERGE_CATEGORY);
    a->decision.verdict = book(a, k, word);
    if (a->decision.verdict == VERDICT_APPLIED) {
        a->adoption.taken.counterparty_minor -= k->player_minor;
    }
}

/* A withdrawal can end only once in a ledger, and the owner's has been cancelled. The payout is
 * therefore booked as a correction, and not as a confirmation. */
void merge_adopt_payout(struct adoptee *a)
{
    const struct record *r = a->record;
    struct correction k = {{.principal = r->principal,
                            .reason = slice_of("Another copy of the player has paid it out.")},
                           .player_minor = -r->requested_minor};
    const uint64_t seq = a->state->seq + 1;
    uint8_t name[HASH_BYTES];
    struct decided earlier;
    struct bytes item = {0};

    decided_name(entry_name_of(r), name);
    TRY(state_decided, a->state, name, &earlier);
    if (decided_stands(earlier)) {
        a->decision.verdict = VERDICT_APPLIED;
        return;
    }
    correct_player(a, &k, "paid");
    if (a->decision.verdict == VERDICT_APPLIED) {
        merge_item_append(&item, &(struct merge_item){MERGE_RECORD, .record = *a->context});
        state_put_decided(a->state, name,
                          (struct decided){k.player_minor, .item = slice_of_bytes(&item)});
        state_put_decided_by(a->state, seq, name);
        bytes_release(&item);
    }
}

void merge_book_decision(struct adoptee *a, const struct command *staff, int64_t minor)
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
    correct_player(a, &k, staff != NULL ? "decided" : "undone");
    if (a->decision.verdict == VERDICT_APPLIED) {
        merge_offset(a, false);
    }
}
