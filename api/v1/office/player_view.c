#include "api/v1/office/player_view.h"

#include "api/v1/render.h"
#include "statemachine/types/texts.h"

static void render_limit(struct writer *w, const struct limit_info *l)
{
    writer_put_string(w, "kind", limit_kind_name(l->kind));
    writer_put_string(w, "period", limit_period_name(l->period));
    writer_put_text(w, "currency", l->currency);
    render_put_money(w, "amount", l->amount_minor, l->scale);
    render_put_money(w, "used", l->used_minor, l->scale);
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
    writer_close_map(w);
}

static void put_currencies(struct writer *w, const char *key, struct slice texts)
{
    writer_key(w, key);
    writer_open_list(w);
    for (struct cursor in = cursor_of(texts.base, texts.len); in.left > 0 && !in.failed;) {
        writer_text(w, text_take(&in));
    }
    writer_close_list(w);
}

void render_player_summary(struct writer *w, struct slice player, const struct answer *a)
{
    const struct player_profile *profile = &a->profile;

    writer_put_text(w, "id", player);
    writer_put_string(w, "status", player_status_name(a->status));
    if (a->until_ms != 0) {
        render_put_time(w, "until", a->until_ms);
    }
    render_put_time(w, "created_at", a->created_at_ms);
    if (a->reminder_s != 0) {
        writer_put_u64(w, "reminder_s", a->reminder_s);
    }
    writer_put_bool(w, "has_password", a->has_password);
    if (profile->present) {
        writer_put_bool(w, "frozen", profile->frozen);
        writer_put_text(w, "time_zone",
                        profile->time_zone.len > 0 ? profile->time_zone : slice_of("UTC"));
        put_currencies(w, "currencies", profile->currencies);
        writer_put_given(w, "segment", profile->segment);
        render_put_metadata(w, profile->metadata);
    }
}

void render_player(struct writer *w, struct slice player, const struct answer *a)
{
    render_player_summary(w, player, a);
    writer_key(w, "limits");
    writer_open_list(w);
    for (uint32_t i = 0; i < a->n_limits; i++) {
        writer_open_map(w);
        render_limit(w, &a->limits[i]);
        writer_close_map(w);
    }
    writer_close_list(w);
    if (a->profile.present && a->n_limits > 0) {
        put_currencies(w, "unlimited_currencies", a->profile.unlimited);
    }
}
