/* Writes bonuses into responses; render_bonus.h has the contract.
 *
 * Balances, transactions, ledger entries and approvals all show bonuses, and share these functions
 * so that their members agree. Amounts are exact decimal strings. A balance without an active bonus
 * gets no bonus member, so a casino without bonuses sees none.
 *
 * `playable` is the available cash, plus the bonus funds if the player has no debt. It is not what
 * the player can withdraw, and not every bet may use all of it. An optional term that is not set,
 * such as max_bet, is left out instead of being written as zero. */
#include "api/v1/bonus/render_bonus.h"

#include "statemachine/types/bonus/weights.h"

void render_bonus_balance(struct writer *w, struct bonus_balance bonus, int64_t available_minor,
                          int64_t debt_minor, uint8_t scale)
{
    if (bonus.active) {
        render_put_money(w, "bonus_balance", bonus.funds_minor, scale);
        render_put_money(w, "playable", bonus_playable(available_minor, debt_minor, bonus), scale);
    }
}

void render_put_terms(struct writer *w, const struct bonus_terms *t)
{
    writer_put_u64(w, "wagering", t->wagering);
    writer_put_u64(w, "expires_s", t->expires_s);
    writer_put_string(w, "spend", t->bonus_first ? "bonus_first" : "cash_first");
    writer_put_string(w, "counts", t->counts_all ? "all" : "bonus");
    writer_put_string(w, "on_withdrawal", t->keeps_on_withdrawal ? "keep" : "forfeit");
    if (t->reviews_late_spins) {
        writer_put_string(w, "late_spins", "review");
    }
    if (t->max_bet.digits != 0) {
        render_put_money(w, "max_bet", t->max_bet.digits, t->max_bet.after_point);
    }
    if (t->max_conversion.digits != 0) {
        render_put_money(w, "max_conversion", t->max_conversion.digits,
                         t->max_conversion.after_point);
    }
    writer_put_given(w, "weights", t->weights);
    writer_put_given(w, "campaign", t->campaign);
    if (t->spins_provider.len > 0) {
        writer_key(w, "free_spins");
        writer_open_map(w);
        writer_put_text(w, "provider", t->spins_provider);
        writer_put_given(w, "game", t->spins_game);
        writer_put_given(w, "reference", t->spins_reference);
        writer_close_map(w);
    }
    if (t->deposit_id.len > 0) {
        writer_key(w, "deposit");
        writer_open_map(w);
        writer_put_text(w, "gateway", t->deposit_gateway);
        writer_put_text(w, "id", t->deposit_id);
        writer_close_map(w);
    }
}

void render_bonus_terms(struct writer *w, const char *key, const struct bonus_terms *terms)
{
    writer_key(w, key);
    writer_open_map(w);
    render_put_terms(w, terms);
    writer_close_map(w);
}

void render_bonus_part(struct writer *w, const struct record *r)
{
    const struct bonus_entry *e = &r->bonus;

    writer_put_text(w, "bonus", e->id);
    writer_put_string(w, "bonus_state", bonus_state_name(e->state));
    render_put_money(w, "bonus_amount", e->amount_minor, r->scale);
    render_put_money(w, "bonus_wagered", e->wagered_minor, r->scale);
    render_put_money(w, "bonus_converted", e->converted_minor, r->scale);
    if (r->type == COMMAND_WITHDRAW || r->type == COMMAND_REFUND || r->type == COMMAND_CHARGEBACK) {
        render_put_money(w, "bonus_forfeited", e->amount_minor, r->scale);
    }
}

void render_bonus_details(struct writer *w, const struct record *r)
{
    const struct bonus_entry *e = &r->bonus;

    if (e->id.len > 0) {
        render_put_money(w, "bonus_value", e->value_minor, r->scale);
        render_put_money(w, "bonus_won", e->won_minor, r->scale);
        render_put_money(w, "bonus_required", e->required_minor, r->scale);
        writer_put_given(w, "campaign", e->campaign);
    }
    if (e->exception != BONUS_NO_EXCEPTION) {
        writer_put_string(w, "bonus_exception", bonus_exception_name(e->exception));
    }
    if (r->type == COMMAND_BONUS_GRANT) {
        render_bonus_terms(w, "terms", &r->terms);
    }
}

void render_bonus(struct writer *w, const struct bonus *b)
{
    writer_put_text(w, "id", b->id);
    writer_put_text(w, "player", b->player);
    writer_put_text(w, "currency", b->currency);
    render_put_money(w, "amount", b->amount_minor, b->scale);
    writer_put_string(w, "state", bonus_state_name(b->state));
    render_put_money(w, "funds", bonus_funds(b->state, b->value_minor), b->scale);
    render_put_money(w, "required", b->required_minor, b->scale);
    render_put_money(w, "wagered", b->wagered_minor, b->scale);
    render_put_money(w, "converted",
                     bonus_cash(b->state, b->value_minor, b->terms.max_conversion.digits),
                     b->scale);
    render_put_terms(w, &b->terms);
    writer_put_u64(w, "seq", b->seq);
    render_put_time(w, "granted_at", b->granted_at_ms);
    render_put_time(w, "expires_at", b->expires_at_ms);
    if (b->ended_at_ms != 0) {
        render_put_time(w, "ended_at", b->ended_at_ms);
    }
}

void render_weights(struct writer *w, struct slice id, struct slice weights)
{
    struct cursor in = cursor_of(weights.base, weights.len);

    writer_open_map(w);
    writer_put_text(w, "id", id);
    writer_put_u64(w, "default", cursor_u8(&in));
    writer_key(w, "rules");
    writer_open_list(w);
    while (in.left > 0 && !in.failed) {
        const struct weight_rule rule = weight_rule_take(&in);

        writer_open_map(w);
        writer_put_text(w, "provider", rule.provider);
        writer_put_given(w, "game", rule.game);
        writer_put_u64(w, "percent", rule.percent);
        writer_close_map(w);
    }
    writer_close_list(w);
    writer_close_map(w);
}
