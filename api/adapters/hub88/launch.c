/* Launches and the game list at Hub88, so that the platform need not sign these calls itself.
 *
 * Each request's body is signed with the operator's own RSA key, whose public half Hub88 has. The
 * signature covers the exact bytes, so nothing may be written to the body after hub88_sign. A real
 * launch sends the session's token, which Hub88 returns in its wallet callbacks. A demo sends no
 * player id and no token, and has the currency XXX. Every launch, even a demo, needs the player's
 * IP address and country, and sends both to Hub88.
 *
 * The game list comes in one response. It leaves out the games that Hub88 marks as disabled. */
#include "api/adapters/hub88/launch.h"

void hub88_begin(struct provider_request *r, const char *path)
{
    uint64_t operator_id = 0;

    slice_number(slice_of(r->id), &operator_id);
    provider_request_path(r, path, NULL);
    writer_open_map(&r->w);
    writer_put_u64(&r->w, "operator_id", operator_id);
}

void hub88_sign(struct provider_request *r)
{
    char base64[RSA_BASE64_MAX];

    writer_close_map(&r->w);
    provider_request_header(r, "Content-Type", slice_of("application/json"));
    provider_request_header(r, "X-Hub88-Signature",
                            rsa_sign(slice_of(r->secret), slice_of_bytes(&r->body), base64));
}

static void request_launch(struct provider_request *r)
{
    const struct launch *l = r->launch;
    struct writer *w = &r->w;

    hub88_begin(r, "/operator/generic/v2/game/url");
    writer_put_given(w, "user", l->player);
    writer_put_given(w, "token", l->token);
    writer_put_text(w, "currency", l->demo ? slice_of("XXX") : l->currency);
    writer_put_text(w, "game_code", l->game);
    writer_put_string(w, "platform", l->mobile ? "GPL_MOBILE" : "GPL_DESKTOP");
    writer_put_text(w, "lang", l->language);
    writer_put_text(w, "country", l->country);
    writer_put_text(w, "ip", l->ip);
    writer_put_given(w, "lobby_url", l->return_url);
    writer_put_given(w, "deposit_url", l->deposit_url);
    hub88_sign(r);
}

static void request_list(struct provider_request *r)
{
    hub88_begin(r, "/operator/generic/v2/game/list");
    hub88_sign(r);
}

static void read_game(const struct value *item, struct game_list *games)
{
    const struct value *platforms = value_get(item, "platforms");
    struct value mobile = {.kind = platforms != NULL ? VALUE_BOOL : VALUE_NULL};

    for (const struct value *p = value_first(platforms); p != NULL; p = p->next) {
        mobile.boolean |= slice_is(value_text(p), "GPL_MOBILE");
    }
    game_list_add(games, &(struct game){
                             .id = value_get(item, "game_code"),
                             .name = value_get(item, "name"),
                             .studio = value_get(item, "product"),
                             .category = value_get(item, "category"),
                             .rtp = value_get(item, "rtp"),
                             .image = value_get(item, "url_thumb"),
                             .demo = value_get(item, "demo_game_support"),
                             .free_spins = value_get(item, "freebet_support"),
                             .mobile = &mobile,
                             .blocked_countries = value_get(item, "blocked_countries"),
                         });
}

static int read_games(const struct value *response, struct game_list *games)
{
    if (!value_is(response, VALUE_LIST)) {
        return -1;
    }
    for (const struct value *item = value_first(response); item != NULL; item = item->next) {
        const struct value *enabled = value_get(item, "enabled");

        if (!value_is(enabled, VALUE_BOOL) || enabled->boolean) {
            read_game(item, games);
        }
    }
    return 1;
}

static const struct value *error_code(const struct value *response)
{
    return value_get(response, "error");
}

const struct launcher hub88_launcher = {
    .id_name = "operator_id",
    .secret_name = "private_key",
    .id_is_number = true,
    .secret_is_rsa_key = true,
    .needs_location = true,
    .has_demo = true,
    .launch = request_launch,
    .url_member = "url",
    .list = request_list,
    .read_games = read_games,
    .issuer = &hub88_issuer,
    .error_code = error_code,
};
