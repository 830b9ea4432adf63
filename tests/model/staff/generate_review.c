/* Corrections, voids and releases by staff, their previews, and what follows a void or refund. */
#include "tests/model/generate.h"

#include "statemachine/types/command_spec.h"
#include "statemachine/types/dialect/payment.h"

void generator_preview(struct generator *g, struct command *c)
{
    if (!command_has_preview(c, g->model.level + 1)) { /* the level before must refuse them */
        return;
    }
    c->dry_run |= generator_percent(g, 15);
    if ((c->type == COMMAND_VOID || c->type == COMMAND_ROUND_VOID || c->type == COMMAND_APPROVE) &&
        generator_percent(g, 30)) {
        c->max_write_off =
            (struct decimal){generator_percent(g, 50) ? 0 : chance_below(&g->chance, 300), 1};
    }
}

static struct slice copy(struct generator *g, struct slice text)
{
    return text.len > 0 ? generator_bytes(g, text.base, text.len) : slice_of("");
}

static void correct(struct generator *g, const struct record *win, struct command *c)
{
    c->type = COMMAND_ATOMIC;
    c->principal = copy(g, win->principal);
    c->player = copy(g, win->player);
    c->currency = copy(g, win->currency);
    c->round = copy(g, win->round);
    c->items[c->n_items++] =
        (struct command_item){.type = COMMAND_ROLLBACK,
                              .id = generator_text(g, "undo%zu", (size_t)g->model.seq),
                              .original = copy(g, win->id)};
    c->items[c->n_items++] =
        (struct command_item){.type = COMMAND_WIN,
                              .id = generator_text(g, "redo%zu", (size_t)g->model.seq),
                              .amount = {chance_below(&g->chance, 4), 0},
                              .bet = copy(g, win->bet),
                              .win_kind = generator_percent(g, 30) ? WIN_JACKPOT : win->win_kind};
}

/* Staff refund the entry's payment or, if the entry is their own, reverse it. */
static void resolve(struct generator *g, const struct record *entry, struct command *c)
{
    static const char refund = PAYMENT_STAFF_REFUND;

    if (entry->key.len > 0) {
        c->type = COMMAND_REVERSAL;
        c->gateway = copy(g, entry->gateway);
        c->principal = generator_reporter(g, c->gateway);
        c->original = copy(g, entry->id);
        return;
    }
    c->type = COMMAND_PAYMENT;
    c->principal = copy(g, entry->gateway);
    c->id = copy(g, entry->original);
    c->key = slice_of("key");
    c->payload = (struct slice){&refund, 1};
}

/* Staff enter the refund that a tombstone bars or, once that is refused, the gateway reports it. */
static void enter_barred(struct generator *g, const struct record *r, struct command *c)
{
    static const char refunded = PAYMENT_REFUNDED;
    const struct record *deposit = r;

    while (deposit->previous != 0 &&
           !(deposit->type == COMMAND_DEPOSIT && slice_equal(deposit->gateway, r->gateway))) {
        deposit = &g->model.records[deposit->previous - 1];
    }
    if (deposit->type != COMMAND_DEPOSIT || !long_id_valid(deposit->id)) {
        return;
    }
    c->original = copy(g, deposit->id);
    c->currency = copy(g, r->currency);
    c->amount = (struct decimal){1, 0};
    if (r->verdict == VERDICT_ROLLED_BACK) {
        c->type = COMMAND_PAYMENT;
        c->principal = copy(g, r->gateway);
        c->id = copy(g, r->id);
        c->payload = (struct slice){&refunded, 1};
        return;
    }
    c->type = COMMAND_REFUND;
    generator_by_staff(g, c);
    c->staff = true;
    c->key = slice_of("key");
    c->id = copy(g, r->original);
    c->player = copy(g, r->player);
    c->gateway = copy(g, r->gateway);
}

bool generator_sequel(struct generator *g, struct command *c)
{
    constexpr int RECENT = 6;
    static const char received = PAYMENT_RECEIVED;
    const struct model *m = &g->model;

    if (!m->level_7 || m->seq < RECENT || !generator_percent(g, 60)) {
        return false;
    }
    const struct record *r = &m->records[m->seq - 1 - chance_below(&g->chance, RECENT)];
    const struct m_note *note = &m->notes[r->seq - 1];
    const struct record *subject = note->subject_seq != 0 ? &m->records[note->subject_seq - 1] : r;

    command_init(c);
    if (r->type == COMMAND_UNALLOCATED) {
        resolve(g, r, c);
    } else if (subject->type == COMMAND_WIN && (r->actor.len > 0 || note->corrects_void)) {
        correct(g, subject, c);
    } else if (r->gateway.len > 0 &&
               (r->verdict == VERDICT_TOMBSTONE || r->verdict == VERDICT_ROLLED_BACK)) {
        enter_barred(g, r, c);
    } else if (generator_percent(g, 1)) {
        *c = (struct command){.type = COMMAND_PAYMENT, .amount = {9, 0}, .payload = {&received, 1}};
        c->principal = generator_gateway(g);
        c->id = generator_id(g);
        c->currency = generator_currency(g);
    }
    return c->type != 0;
}

void generator_correction(struct generator *g, struct command *c)
{
    generator_by_staff(g, c);
    c->id = generator_id(g);
    c->player = generator_player(g);
    c->currency = generator_currency(g);
    c->amount = generator_amount(g);
    c->negative = c->type == COMMAND_CORRECTION && generator_percent(g, 50);
    c->dry_run = generator_percent(g, 5);
    if (g->level_3 && c->type == COMMAND_CORRECTION && generator_percent(g, 30)) {
        c->category = slice_of(generator_percent(g, 50) ? "goodwill" : "fraud");
    }
    if (g->tight && c->type == COMMAND_CORRECTION) {
        generator_steer_balance(g, c);
    }
}

void generator_review(struct generator *g, struct command *c)
{
    bool of_bet = generator_percent(g, c->type == COMMAND_VOID ? 50 : 5);
    enum command_type credit = generator_percent(g, 20) ? COMMAND_ADJUST : COMMAND_WIN;
    const struct command *original = generator_earlier(g, of_bet ? COMMAND_BET : credit);
    bool known = original != NULL && generator_percent(g, 90);

    generator_by_staff(g, c);
    c->provider = known ? original->principal : generator_provider(g);
    c->original = known ? original->id : generator_id(g);
    if (generator_percent(g, 70)) {
        c->player = known && generator_percent(g, 95) ? original->player : generator_player(g);
    }
    if (g->tight && generator_percent(g, 60)) {
        generator_aim_review(g, c);
    }
}
