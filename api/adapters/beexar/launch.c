/* Launches and the game list at Beexar. A launch does not send the session's token, because
 * Beexar's callbacks have no field in which to return it.
 *
 * A launch is signed with the secret of the wallet callbacks, so Beexar needs no credential of its
 * own here besides casino_id. The request for the game list is not signed, and asks only for the
 * active games. */
#include "api/adapters/beexar/launch.h"

void beexar_begin(struct provider_request *r, const char *call)
{
    provider_request_path(r, "/api/v1/softswiss/", NULL);
    provider_request_path(r, call, NULL);
    writer_open_map(&r->w);
    writer_put_string(&r->w, "casino_id", r->id);
}

void beexar_sign(struct provider_request *r)
{
    char hex[HMAC_HEX_MAX];

    writer_close_map(&r->w);
    struct slice body = slice_of_bytes(&r->body);

    provider_request_header(r, "Content-Type", slice_of("application/json"));
    provider_request_header(r, "X-REQUEST-SIGN", dialect_key_hmac(r->key, &body, 1, hex));
}

static void write_account(const struct launch *l, struct writer *w)
{
    writer_key(w, "account");
    writer_open_map(w);
    writer_put_text(w, "id", l->player);
    writer_put_text(w, "currency", l->currency);
    writer_put_given(w, "nickname", l->nickname);
    writer_put_given(w, "country", l->country);
    writer_close_map(w);
}

static void request_launch(struct provider_request *r)
{
    const struct launch *l = r->launch;
    struct slice deposit_url = l->demo ? slice_of("") : l->deposit_url;
    struct writer *w = &r->w;

    beexar_begin(r, l->demo ? "launcher/demo" : "launcher/real");
    writer_put_text(w, "game", l->game);
    writer_put_text(w, "locale", l->language);
    writer_put_given(w, "ip", l->ip);
    writer_put_string(w, "client_type", l->mobile ? "mobile" : "desktop");
    if (l->demo) {
        writer_put_given(w, "currency", l->currency);
    } else {
        write_account(l, w);
    }
    if (l->return_url.len > 0 || deposit_url.len > 0) {
        writer_key(w, "urls");
        writer_open_map(w);
        writer_put_given(w, "return_url", l->return_url);
        writer_put_given(w, "deposit_url", deposit_url);
        writer_close_map(w);
    }
    beexar_sign(r);
}

static void request_list(struct provider_request *r)
{
    provider_request_path(r, "/api/v1/operator/games?active=true&operator=", r->id);
}

static int read_games(const struct value *response, struct game_list *games)
{
    const struct value *items = value_get(response, "games");

    if (!value_is(items, VALUE_LIST)) {
        return -1;
    }
    for (const struct value *item = value_first(items); item != NULL; item = item->next) {
        const struct value *restrictions = value_get(value_get(item, "restrictions"), "default");

        game_list_add(games, &(struct game){
                                 .id = value_get(item, "identifier"),
                                 .name = value_get(item, "title"),
                                 .category = value_get(item, "category"),
                                 .rtp = value_get(item, "payout"),
                                 .image = value_get(item, "thumbnail"),
                                 .demo = value_get(item, "demo_available"),
                                 .free_spins = value_get(item, "has_freespins"),
                                 .blocked_countries = value_get(restrictions, "blacklist"),
                             });
    }
    return 1;
}

static const struct value *error_code(const struct value *response)
{
    const struct value *of_launch = value_get(value_get(response, "meta"), "api_code");

    return of_launch != NULL ? of_launch : value_get(response, "code");
}

const struct launcher beexar_launcher = {
    .id_name = "casino_id",
    .signs_with_wallet_key = true,
    .has_demo = true,
    .launch = request_launch,
    .url_member = "launch_url",
    .list = request_list,
    .read_games = read_games,
    .issuer = &beexar_issuer,
    .error_code = error_code,
};
