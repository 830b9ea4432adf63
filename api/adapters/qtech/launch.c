/* Launches and the game list at QTech. Nothing is signed: a node logs in with a user and password,
 * and its other requests carry the access token that it got. The login has the password in its
 * query, so that URL is as secret as the password.
 *
 * A launch is adapted to what QTech accepts. QTech needs an ISO currency, so a player with a wallet
 * in one of QTech's cryptocurrencies plays in USD. Any other currency is sent as it is. A language
 * gets a country, as in ja_JP, and a nickname of more than 50 characters is left out. The player's
 * IP address is never sent, because QTech would refuse a player whose address changes. A player
 * whose id has more than 34 characters cannot launch a real game.
 *
 * The game list has linked pages. Only a link's query is followed, so that a response cannot direct
 * the access token to another host. */
#include "api/adapters/qtech/launch.h"

#include <ctype.h>
#include <stdio.h>

#include "statemachine/base/split.h"

enum { PLAYER_ID_CHARS_MAX = 34, DISPLAY_NAME_CHARS_MAX = 50, LOCALE_MAX = sizeof "zh_CN" };

/* A launch must name an ISO currency. This one is sent for a demo without a currency, and for a
 * wallet in a virtual currency. */
#define DEFAULT_GAME_CURRENCY "USD"

bool qtech_is_virtual(struct slice currency)
{
    static const char *const codes[] = {"BCH", "BNB", "BTC", "BUSD", "ETH", "LTC", "XRP"};

    for (size_t i = 0; i < sizeof codes / sizeof *codes; i++) {
        if (slice_is(currency, codes[i])) {
            return true;
        }
    }
    return false;
}

static void request_token(struct provider_request *r)
{
    provider_request_path(
        r, "/v1/auth/token?grant_type=password&response_type=token&username=", r->id);
    provider_request_path(r, "&password=", r->secret);
}

/* QTech needs a locale with a country. A language without a country is given one: "de" becomes
 * de_DE, and "ja" becomes ja_JP. */
static const char *locale_of(struct slice language, char locale[static LOCALE_MAX])
{
    static const char *const irregular[] = {
        "ar_SA", "bn_BD", "cs_CZ", "da_DK", "el_GR", "en_US", "et_EE", "fa_IR", "he_IL", "hi_IN",
        "ja_JP", "ka_GE", "km_KH", "ko_KR", "lo_LA", "ms_MY", "my_MM", "nb_NO", "sl_SI", "sq_AL",
        "sr_RS", "sv_SE", "ta_IN", "te_IN", "tl_PH", "uk_UA", "ur_PK", "vi_VN", "zh_CN"};
    bool has_country = language.len == strlen("pt-BR");
    const char *country = has_country ? language.base + strlen("pt-") : language.base;

    if (slice_is(language, "zh-Hant")) {
        return "zh_TW";
    }
    for (size_t i = 0; !has_country && i < sizeof irregular / sizeof *irregular; i++) {
        if (memcmp(irregular[i], language.base, 2) == 0) {
            return irregular[i];
        }
    }
    snprintf(locale, LOCALE_MAX, "%.2s_%c%c", language.base, toupper((unsigned char)country[0]),
             toupper((unsigned char)country[1]));
    return locale;
}

/* `ipAddress` is left out: QTech would refuse a player whose address has changed. */
static void request_launch(struct provider_request *r)
{
    const struct launch *l = r->launch;
    bool is_virtual = qtech_is_virtual(l->currency);
    struct writer *w = &r->w;
    char game[ID_MAX + 1], locale[LOCALE_MAX];

    snprintf(game, sizeof game, "%.*s", (int)l->game.len, l->game.base);
    provider_request_path(r, "/v1/games/", NULL);
    provider_request_segment(r, game);
    provider_request_path(r, "/launch-url", NULL);
    provider_request_header(r, "Content-Type", slice_of("application/json"));
    writer_open_map(w);
    writer_put_given(w, "playerId", l->player);
    writer_put_given(w, "walletSessionId", l->token);
    if (launch_characters(l->nickname) <= DISPLAY_NAME_CHARS_MAX) {
        writer_put_given(w, "displayName", l->nickname);
    }
    writer_put_text(w, "currency",
                    is_virtual || l->currency.len == 0 ? slice_of(DEFAULT_GAME_CURRENCY)
                                                       : l->currency);
    if (is_virtual && !l->demo) {
        writer_put_text(w, "walletCurrency", l->currency);
    }
    writer_put_given(w, "country", l->country);
    writer_put_string(w, "lang", locale_of(l->language, locale));
    writer_put_string(w, "mode", l->demo ? "demo" : "real");
    writer_put_string(w, "device", l->mobile ? "mobile" : "desktop");
    writer_put_given(w, "returnUrl", l->return_url);
    writer_put_given(w, "tableId", l->table);
    writer_close_map(w);
}

static void request_list(struct provider_request *r)
{
    provider_request_path(r, "/v2/games?", NULL);
    provider_request_path(r, r->page > 1 ? r->cursor : "size=500", NULL);
}

/* Takes only the query of the link to the next page. Following the whole link could send the access
 * token to another host. */
static struct slice next_page(const struct value *response)
{
    const struct value *link = value_first(value_get(response, "links"));

    for (; link != NULL; link = link->next) {
        const struct value *rel = value_get(link, "rel");
        struct slice query = value_text(value_get(link, "href"));

        if (query.len > 0 && (rel == NULL || slice_is(value_text(rel), "next"))) {
            slice_cut(&query, '?');
            return query;
        }
    }
    return slice_of("");
}

/* The square logo, or else the first image. */
static const struct value *image_of(const struct value *item)
{
    const struct value *first = value_first(value_get(item, "images")), *image = first;

    while (image != NULL && !slice_is(value_text(value_get(image, "type")), "logo-square")) {
        image = image->next;
    }
    return value_get(image != NULL ? image : first, "url");
}

static void read_game(const struct value *item, struct game_list *games)
{
    const struct value *devices = value_get(item, "supportedDevices");
    struct value mobile = {.kind = devices != NULL ? VALUE_BOOL : VALUE_NULL};

    for (const struct value *d = value_first(devices); d != NULL; d = d->next) {
        mobile.boolean |= slice_is(value_text(d), "MOBILE");
    }
    game_list_add(games, &(struct game){
                             .id = value_get(item, "id"),
                             .name = value_get(item, "name"),
                             .studio = value_get(value_get(item, "provider"), "name"),
                             .category = value_get(item, "category"),
                             .rtp = value_get(item, "rtp"),
                             .image = image_of(item),
                             .demo = value_get(item, "demoSupport"),
                             .free_spins = value_get(item, "freeRoundSupport"),
                             .mobile = &mobile,
                         });
}

static int read_games(const struct value *response, struct game_list *games)
{
    const struct value *items = value_get(response, "items");

    if (!value_is(items, VALUE_LIST)) {
        return -1;
    }
    for (const struct value *item = value_first(items); item != NULL; item = item->next) {
        read_game(item, games);
    }
    return 1;
}

static const struct value *error_code(const struct value *response)
{
    return value_get(response, "code");
}

const struct launcher qtech_launcher = {
    .id_name = "launch_user",
    .secret_name = "launch_password",
    .needs_country = true,
    .takes_table = true,
    .has_demo = true,
    .player_chars_max = PLAYER_ID_CHARS_MAX,
    .log_in = request_token,
    .token_member = "access_token",
    .launch = request_launch,
    .url_member = "url",
    .list = request_list,
    .read_games = read_games,
    .next_page = next_page,
    .issuer = &qtech_issuer,
    .error_code = error_code,
};
