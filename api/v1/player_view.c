/* Writes the API's objects for a player, a player's limits and a rule set. Reads, lists and updates
 * share these functions, so that a member has the same form in each.
 *
 * The answer already has the status and limits as of the time of its query, so nothing here reads a
 * clock or decides what is in force. A limit's `amount` is the one that binds now. A change that is
 * still cooling off appears under `pending`, where a null amount means that the limit will be
 * removed.
 *
 * The whole profile is left out if the answer has none. A password shows only as has_password. */
#include "api/v1/player_view.h"

#include "api/v1/render.h"
#include "statemachine/types/texts.h"

static void put_limit(struct writer *w, const struct limit_change *l)
{
    writer_put_string(w, "kind", limit_kind_name(l->kind));
    writer_put_string(w, "period", limit_period_name(l->period));
    writer_put_text(w, "currency", l->currency);
    render_put_money(w, "amount", l->amount.digits, l->amount.after_point);
}

static void put_terms(struct writer *w, struct terms t)
{
    writer_put_u64(w, "cooling_off_s", t.cooling_off_s);
    writer_put_bool(w, "confirm_increase", t.confirm_increase);
    if (t.return_on_request) {
        writer_put_u64(w, "return_wait_s", t.return_wait_s);
    }
    writer_put_bool(w, "withdrawals_no_expiry", t.withdrawals_no_expiry);
    if (t.max_wagering != TERMS_ANY_WAGERING) {
        writer_put_u64(w, "max_wagering", t.max_wagering);
    }
}

void render_rule_set(struct writer *w, struct slice id, struct slice row)
{
    struct rule_set set;

    writer_open_map(w);
    writer_put_text(w, "id", id);
    if (rule_set_decode(row, &set)) {
        put_terms(w, set.terms);
        writer_key(w, "default_limits");
        writer_open_list(w);
        for (uint8_t i = 0; i < set.n_limits; i++) {
            writer_open_map(w);
            put_limit(w, &set.limits[i]);
            writer_close_map(w);
        }
        writer_close_list(w);
    }
    writer_close_map(w);
}

static void render_limit(struct writer *w, const struct limit_info *l)
{
    put_limit(w, &(struct limit_change){l->kind, l->period, l->currency,
                                        .amount = {l->amount_minor, l->scale}});
    render_put_money(w, "used", l->used_minor, l->scale);
    if (l->set_by != SET_BY_PLAYER) {
        writer_put_string(w, "set_by", limit_setter_name(l->set_by));
    }
    if (!l->pending) {
        return;
    }
    writer_key(w, "pending");
    writer_open_map(w);
    if (l->pending_none) {
        writer_key(w, "amount");
        writer_null(w);
    } else {
        render_put_money(w, "amount", l->pending_minor, l->scale);
    }
    render_put_time(w, "effective_at", l->effective_at_ms);
    if (l->needs_confirmation) {
        writer_put_bool(w, "needs_confirmation", true);
    }
    writer_close_map(w);
}

static void put_texts(struct writer *w, const char *key, struct slice texts)
{
    writer_key(w, key);
    writer_open_list(w);
    for (struct cursor in = cursor_of(texts.base, texts.len); in.left > 0 && !in.failed;) {
        writer_text(w, text_take(&in));
    }
    writer_close_list(w);
}

void render_player_status(struct writer *w, const struct answer *a)
{
    writer_put_string(w, "status", player_status_name(a->status));
    if (a->until_ms != 0) {
        render_put_time(w, "until", a->until_ms);
    }
    if (a->profile.protection.exclusion.on_request) {
        writer_put_u64(w, "return_wait_s", a->profile.protection.exclusion.return_wait_s);
    }
    if (a->profile.returns_at_ms != 0) {
        render_put_time(w, "returns_at", a->profile.returns_at_ms);
    }
    if (a->profile.block_waits) {
        writer_put_string(w, "next_status", player_status_name(PLAYER_BLOCKED));
    }
    if (a->profile.block_until_ms != 0) {
        render_put_time(w, "next_until", a->profile.block_until_ms);
    }
}

static void put_protection(struct writer *w, const struct protection *p)
{
    writer_put_given(w, "rule_set", p->rule_set);
    if (p->former_until_ms != 0) {
        writer_key(w, "former_terms");
        writer_open_map(w);
        put_terms(w, p->former);
        render_put_time(w, "until", p->former_until_ms);
        writer_close_map(w);
    }
}

void render_player_summary(struct writer *w, struct slice player, const struct answer *a)
{
    const struct player_profile *profile = &a->profile;

    writer_put_text(w, "id", player);
    render_player_status(w, a);
    if (profile->records_kept) {
        writer_put_bool(w, "records_kept", true);
    }
    if (profile->revision != 0) {
        writer_put_u64(w, "revision", profile->revision);
    }
    render_put_time(w, "created_at", a->created_at_ms);
    if (a->reminder_s != 0) {
        writer_put_u64(w, "reminder_s", a->reminder_s);
    }
    writer_put_bool(w, "has_password", a->has_password);
    if (profile->present) {
        writer_put_bool(w, "frozen", profile->frozen);
        if (profile->withdrawals_locked) {
            writer_put_bool(w, "withdrawals_locked", true);
        }
        if (profile->locked_by_compliance) {
            writer_put_bool(w, "locked_by_compliance", true);
        }
        writer_put_text(w, "time_zone",
                        profile->time_zone.len > 0 ? profile->time_zone : slice_of("UTC"));
        put_texts(w, "currencies", profile->currencies);
        writer_put_given(w, "segment", profile->segment);
        put_protection(w, &profile->protection);
        render_put_metadata(w, profile->metadata);
    }
}

void render_player(struct writer *w, struct slice player, const struct answer *a)
{
    render_player_summary(w, player, a);
    if (a->profile.accounts.len > 0) {
        put_texts(w, "accounts", a->profile.accounts);
    }
    writer_key(w, "limits");
    writer_open_list(w);
    for (uint32_t i = 0; i < a->n_limits; i++) {
        writer_open_map(w);
        render_limit(w, &a->limits[i]);
        writer_close_map(w);
    }
    writer_close_list(w);
    if (a->profile.present && a->n_limits > 0) {
        put_texts(w, "unlimited_currencies", a->profile.unlimited);
    }
}
