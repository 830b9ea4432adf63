/* Builds and signs Florin's requests to Slotegrator for a game's launch URL, the list of games and
 * a game's tables, and reads the responses. The requests are signed with the same key as
 * Slotegrator's wallet callbacks.
 *
 * The signature covers the form's fields, a new nonce and the time, so each request is signed just
 * before it is sent. An empty field is neither sent nor signed. A real launch sends the session's
 * token as session_id, and a demo sends no player, currency or table.
 *
 * Slotegrator limits the rate of requests for the game list, so the pages are fetched a second
 * apart. At 50 games a page, 10,000 games take over three minutes. */
#include "api/adapters/slotegrator/launch.h"

#include <limits.h>
#include <stdio.h>

#include "api/codec/urlencoded.h"
#include "consensus/os/system_clock.h"

void slotegrator_add(struct bytes *form, const char *name, struct slice value)
{
    if (value.len == 0) {
        return;
    }
    if (form->len > 0) {
        bytes_append_u8(form, '&');
    }
    urlencoded_append(form, slice_of(name));
    bytes_append_u8(form, '=');
    urlencoded_append(form, value);
}

/* The signed text is the headers and the form, sorted by name (see signature.c). The headers sort
 * before every lower-case name, so callers add their fields in alphabetical order. */
void slotegrator_sign(struct provider_request *r, const struct bytes *form)
{
    static const char *const names[] = {"X-Merchant-Id", "X-Nonce", "X-Timestamp"};
    char now_s[24], hex[HMAC_HEX_MAX];
    struct bytes headers = {0};

    snprintf(now_s, sizeof now_s, "%llu", (unsigned long long)(time_real_ms() / 1000));
    const struct slice values[] = {r->merchant_id, slice_of(r->nonce), slice_of(now_s)};

    for (size_t i = 0; i < sizeof names / sizeof *names; i++) {
        provider_request_header(r, names[i], values[i]);
        slotegrator_add(&headers, names[i], values[i]);
    }
    const struct slice parts[] = {slice_of_bytes(&headers), slice_of("&"), slice_of_bytes(form)};

    provider_request_header(r, "X-Sign", dialect_key_hmac(r->key, parts, 3, hex));
    bytes_release(&headers);
}

void slotegrator_get(struct provider_request *r, const char *path, struct bytes *query)
{
    provider_request_path(r, path, NULL);
    bytes_append_u8(&r->url, '?');
    bytes_append(&r->url, query->base, query->len);
    slotegrator_sign(r, query);
    bytes_release(query);
}

static void request_launch(struct provider_request *r)
{
    const struct launch *l = r->launch;
    struct bytes *form = &r->body;

    provider_request_path(r, l->demo ? "/games/init-demo" : "/games/init", NULL);
    slotegrator_add(form, "currency", l->demo ? slice_of("") : l->currency);
    slotegrator_add(form, "device", slice_of(l->mobile ? "mobile" : "desktop"));
    slotegrator_add(form, "game_uuid", l->game);
    slotegrator_add(form, "language", l->language);
    if (!l->demo) {
        slotegrator_add(form, "lobby_data", l->table);
        slotegrator_add(form, "player_id", l->player);
        slotegrator_add(form, "player_name", l->nickname.len > 0 ? l->nickname : l->player);
    }
    slotegrator_add(form, "return_url", l->return_url);
    slotegrator_add(form, "session_id", l->token);
    slotegrator_sign(r, form);
}

static void request_list(struct provider_request *r)
{
    struct bytes query = {0};
    char page[16];

    snprintf(page, sizeof page, "%u", r->page);
    slotegrator_add(&query, "page", slice_of(page));
    slotegrator_get(r, "/games", &query);
}

static int read_games(const struct value *response, struct game_list *games)
{
    const struct value *items = value_get(response, "items");
    const struct value *pages = value_get(value_get(response, "_meta"), "pageCount");

    if (!value_is(items, VALUE_LIST) || !value_is(pages, VALUE_INTEGER) || pages->integer < 0 ||
        pages->integer > INT_MAX) {
        return -1;
    }
    for (const struct value *item = value_first(items); item != NULL; item = item->next) {
        game_list_add(games, &(struct game){
                                 .id = value_get(item, "uuid"),
                                 .name = value_get(item, "name"),
                                 .studio = value_get(item, "provider"),
                                 .category = value_get(item, "type"),
                                 .image = value_get(item, "image"),
                                 .free_spins = value_get(item, "has_freespins"),
                                 .mobile = value_get(item, "is_mobile"),
                                 .needs_table = value_get(item, "has_lobby"),
                                 .full_days = value_get(item, "freespin_valid_until_full_day"),
                             });
    }
    return (int)pages->integer;
}

static void request_tables(struct provider_request *r)
{
    struct bytes query = {0};

    slotegrator_add(&query, "currency", r->launch->currency);
    slotegrator_add(&query, "game_uuid", r->launch->game);
    slotegrator_get(r, "/games/lobby", &query);
}

static void write_table(const struct value *table, struct writer *w)
{
    const struct value *open = value_get(table, "isOpen");
    struct slice id = value_text(value_get(table, "lobbyData"));

    if (id.len == 0) {
        return;
    }
    writer_open_map(w);
    writer_put_text(w, "id", id);
    writer_put_given(w, "name", value_text(value_get(table, "name")));
    if (value_is(open, VALUE_BOOL)) {
        writer_put_bool(w, "open", open->boolean);
    }
    writer_close_map(w);
}

static int write_tables(const struct value *response, struct writer *w)
{
    const struct value *lobby = value_get(response, "lobby");

    if (value_is(lobby, VALUE_MAP)) {
        write_table(lobby, w);
        return 0;
    }
    for (const struct value *table = value_first(lobby); table != NULL; table = table->next) {
        write_table(table, w);
    }
    return value_is(lobby, VALUE_LIST) ? 0 : -1;
}

static const struct value *error_code(const struct value *response)
{
    return value_get(response, "name");
}

const struct launcher slotegrator_launcher = {
    .signs_with_wallet_key = true,
    .has_demo = true,
    .page_pause_ms = 1000,
    .launch = request_launch,
    .url_member = "url",
    .list = request_list,
    .read_games = read_games,
    .tables = request_tables,
    .write_tables = write_tables,
    .issuer = &slotegrator_issuer,
    .error_code = error_code,
};
