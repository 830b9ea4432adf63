/* What follows a void at level 11: the provider goes on, and staff decide. Left to chance, few
 * entries would meet a voided play, and no decision would name an open row. */
#include <inttypes.h>

#include "tests/model/bonus/rules.h"
#include "tests/model/generate.h"
#include "tests/model/money/rules.h"
#include "tests/model/staff/rules.h"
#include "tests/model/voids/rules.h"

static struct slice copy(struct generator *g, struct slice text)
{
    return text.len > 0 ? generator_bytes(g, text.base, text.len) : slice_of("");
}

/* A dismissal, a version or a correction, whether or not the entry is a row. */
static void close_row(struct generator *g, const struct record *row, unsigned version_percent,
                      struct command *c)
{
    static const char *const versions[] = {"provider", "provider", "casino", "both"};

    generator_by_staff(g, c);
    c->type = COMMAND_RESOLVE;
    c->player = generator_percent(g, 97) ? copy(g, row->player) : generator_player(g);
    c->original = generator_text(g, "%" PRIu64, row->seq);
    c->payload = generator_percent(g, 97) ? copy(g, row->id) : generator_id(g);
    if (generator_percent(g, version_percent)) {
        c->category = slice_of(versions[chance_below(&g->chance, 4)]);
    } else if (generator_percent(g, 50)) {
        c->type = COMMAND_CORRECTION;
        c->id = generator_id(g);
        c->currency = generator_percent(g, 95) ? copy(g, row->currency) : generator_currency(g);
        c->amount = generator_amount(g);
        c->negative = generator_percent(g, 50);
    }
}

static void add_item(struct generator *g, struct command *c, struct command_item item)
{
    item.id = generator_text(g, "later%zu.%u", g->n_made, c->n_items);
    c->items[c->n_items++] = item;
}

/* The provider's next message about a voided entry. */
static void go_on(struct generator *g, const struct record *voided, struct command *c)
{
    const struct slice bet = copy(g, voided->type == COMMAND_BET ? voided->id : voided->bet);
    const unsigned choice = chance_below(&g->chance, 8);

    c->principal = copy(g, voided->principal);
    c->id = generator_id(g);
    c->player = copy(g, voided->player);
    c->round = copy(g, voided->round);
    if (choice == 0 && c->round.len > 0) {
        c->type = COMMAND_ROUND_CLOSE;
        return;
    }
    c->currency = copy(g, voided->currency);
    if (choice == 1 && long_id_valid(voided->id)) {
        c->type = COMMAND_ROLLBACK;
        c->round = slice_of("");
        c->original = copy(g, voided->id);
    } else if (choice == 2) {
        c->type = COMMAND_BET;
        c->amount = (struct decimal){1, 0};
    } else if (choice <= 4) {
        c->type = COMMAND_ATOMIC;
        c->round = generator_percent(g, 70) ? c->round : slice_of("");
        add_item(g, c, (struct command_item){COMMAND_WIN, .bet = bet, .amount = {3, 0}});
        add_item(g, c,
                 (struct command_item){COMMAND_ADJUST, .amount = {1, 0}, .negative = choice == 3});
    } else {
        c->type = COMMAND_WIN;
        c->bet = generator_percent(g, 50) ? bet : slice_of("");
        c->amount = generator_percent(g, 20) ? (struct decimal){0} : generator_amount(g);
    }
}

static void void_entry(struct generator *g, const struct record *r, struct command *c)
{
    generator_by_staff(g, c);
    c->type = COMMAND_VOID;
    c->provider = copy(g, r->principal);
    c->player = copy(g, r->player);
    c->original = copy(g, r->id);
}

/* The bet that a held win has overtaken. */
static void send_late_bet(struct generator *g, const struct record *win, struct command *c)
{
    c->type = COMMAND_BET;
    c->principal = copy(g, win->principal);
    c->id = win->bet.len > 0 ? copy(g, win->bet) : generator_id(g);
    c->player = copy(g, win->player);
    c->currency = copy(g, win->currency);
    c->round = copy(g, win->round);
    c->amount = generator_amount(g);
}

/* The other sender reports a rejected deposit. */
static void report_again(struct generator *g, const struct record *r, struct command *c)
{
    c->type = COMMAND_DEPOSIT;
    c->gateway = copy(g, r->gateway);
    c->principal = slice_equal(r->principal, r->gateway) ? slice_of("shop") : c->gateway;
    c->id = copy(g, r->id);
    c->player = copy(g, r->player);
    c->currency = copy(g, r->currency);
    c->amount = (struct decimal){r->requested_minor, r->scale};
}

static void refund_too(struct generator *g, const struct record *chargeback, struct command *c)
{
    report_again(g, chargeback, c);
    c->type = COMMAND_REFUND;
    c->id = generator_id(g);
    c->original = copy(g, chargeback->original);
}

/* A bonus with free spins, which one bet converts at its max_conversion. */
static void grant_spins(struct generator *g, const struct record *r, struct command *c)
{
    const struct bonus_terms terms = {.expires_s = 86400,
                                      .wagering = 1,
                                      .counts_all = true,
                                      .max_conversion = {1, 0},
                                      .spins_provider = copy(g, r->principal),
                                      .spins_reference = generator_text(g, "late%zu", g->n_made),
                                      .reviews_late_spins = true};
    struct bytes payload = {0};

    generator_by_staff(g, c);
    bonus_terms_append(&payload, &terms);
    c->type = COMMAND_BONUS_GRANT;
    c->id = generator_id(g);
    c->player = copy(g, r->player);
    c->currency = copy(g, r->currency);
    c->amount = (struct decimal){2, 0};
    c->payload = generator_bytes(g, payload.base, payload.len);
    bytes_release(&payload);
}

/* In a new round: a bet or an early win during the bonus, or a late spin after it. */
static void play_with(struct generator *g, const struct m_bonus *b, struct command *c)
{
    const bool is_active = b->state == BONUS_ACTIVE;

    c->type = is_active && generator_percent(g, 50) ? COMMAND_BET : COMMAND_WIN;
    c->principal =
        b->terms.spins_provider.len > 0 ? copy(g, b->terms.spins_provider) : generator_provider(g);
    c->id = generator_id(g);
    c->player = copy(g, b->player);
    c->currency = copy(g, b->currency);
    c->round = generator_text(g, "fresh%zu", g->n_made);
    c->amount = (struct decimal){2, 0};
    c->spins = is_active ? c->spins : copy(g, b->terms.spins_reference);
}

/* Mostly a recent record. Some are from just before the raise. */
static const struct record *pick(struct generator *g)
{
    enum { RECENT = 6, BEFORE_RAISE = 60 };
    struct model *m = &g->model;

    if (m->level_11 && m->level_10_seq > BEFORE_RAISE && m->seq < m->level_10_seq + 400 &&
        generator_percent(g, 40)) {
        const struct record *r =
            &m->records[m->level_10_seq - 1 - chance_below(&g->chance, BEFORE_RAISE)];

        for (const struct record *old = r; old > m->records && generator_percent(g, 95); old--) {
            if (model_awaits_version(m, old)) {
                return old;
            }
        }
        return r;
    }
    return m->seq > RECENT ? &m->records[m->seq - 1 - chance_below(&g->chance, RECENT)] : NULL;
}

bool generator_void_sequel(struct generator *g, struct command *c)
{
    struct model *m = &g->model;
    /* Level 10 must refuse the new commands. */
    const unsigned percent = m->level_11 ? 45 : m->level_10;
    const struct record *r = generator_percent(g, percent) ? pick(g) : NULL;

    if (r == NULL || r->player.len == 0) {
        return false;
    }
    const struct m_note *note = &m->notes[r->seq - 1];
    const struct record *subject = note->subject_seq != 0 ? &m->records[note->subject_seq - 1] : r;
    const uint64_t open_seq = model_versions(m, transaction_of(m, subject)->play).open_seq;

    command_init(c);
    if (open_seq != 0 && generator_percent(g, 60)) {
        close_row(g, generator_percent(g, 90) ? &m->records[open_seq - 1] : subject, 90, c);
    } else if (r->seq <= m->level_10_seq && model_awaits_version(m, r)) {
        close_row(g, r, 90, c);
    } else if (subject->type != COMMAND_SETTLE && model_is_voided(m, subject)) {
        go_on(g, subject, c);
    } else if (note->cause == HOLD_CAUSE_BET_UNKNOWN && model_win_is_held(m, r)) {
        send_late_bet(g, r, c);
    } else if (r->type == COMMAND_DEPOSIT && r->verdict != VERDICT_APPLIED &&
               long_id_valid(r->id) && generator_percent(g, 50)) {
        report_again(g, r, c);
    } else if (r->type == COMMAND_CHARGEBACK && r->verdict == VERDICT_APPLIED &&
               long_id_valid(r->original)) {
        refund_too(g, r, c);
    } else if (note->bonus.seq != 0 &&
               (r->type == COMMAND_BONUS_GRANT || note->bonus.ends == BONUS_CONVERTED)) {
        play_with(g, model_bonus(m, note->bonus.seq), c);
    } else if (r->type == COMMAND_BET && g->bonuses > 0 && generator_percent(g, 15)) {
        grant_spins(g, r, c);
    } else if (model_has_exception(m, r) || generator_percent(g, 5)) {
        close_row(g, r, 10, c);
    } else if (subject->type == COMMAND_WIN && model_stands(m, subject) &&
               generator_percent(g, r->bonus.won_minor > 0 ? 90 : 35)) {
        void_entry(g, subject, c);
    }
    return c->type != 0;
}
