/* Launches and the game list at Evolution. Nothing is signed: a launch request has the secret
 * `launch_token` in its URL's path, and the game list uses Basic authentication.
 *
 * The URL of a launch request is therefore as secret as `launch_token`. An error's code is passed
 * on only if it has at most five characters, because a longer text might quote that secret.
 *
 * The session's token goes to Evolution as the session's id. Each launch overwrites the player's
 * names there, and a first or last name that the request lacks becomes the player's id. A game is a
 * table's id or "lobby:CATEGORY", and no game has a demo. */
#include "api/adapters/evolution/launch.h"

#include "statemachine/base/split.h"

constexpr int ERROR_CODE_MAX = 5; /* as in "V.30" */

static void write_player(const struct launch *l, struct writer *w)
{
    struct slice region = l->language;

    writer_key(w, "player");
    writer_open_map(w);
    writer_put_text(w, "id", l->player);
    writer_put_bool(w, "update", true);
    writer_put_text(w, "firstName", l->first_name.len > 0 ? l->first_name : l->player);
    writer_put_text(w, "lastName", l->last_name.len > 0 ? l->last_name : l->player);
    writer_put_given(w, "nickname", l->nickname);
    writer_put_text(w, "country", l->country);
    writer_put_text(w, "language", slice_cut(&region, '-'));
    writer_put_text(w, "currency", l->currency);
    writer_key(w, "session");
    writer_open_map(w);
    writer_put_text(w, "id", l->token);
    writer_put_text(w, "ip", l->ip);
    writer_close_map(w);
    writer_close_map(w);
}

/* A game is a table's id, or "lobby:CATEGORY". */
static void write_game(struct slice game, struct writer *w)
{
    struct slice category = game;

    writer_key(w, "game");
    writer_open_map(w);
    if (slice_is(slice_cut(&category, ':'), "lobby") && category.len > 0) {
        writer_put_text(w, "category", category);
    } else {
        writer_key(w, "table");
        writer_open_map(w);
        writer_put_text(w, "id", game);
        writer_close_map(w);
    }
    writer_close_map(w);
}

static void write_config(const struct launch *l, struct writer *w)
{
    writer_key(w, "config");
    writer_open_map(w);
    write_game(l->game, w);
    writer_key(w, "channel");
    writer_open_map(w);
    writer_put_bool(w, "wrapped", false);
    writer_put_bool(w, "mobile", l->mobile);
    writer_close_map(w);
    if (l->return_url.len > 0 || l->deposit_url.len > 0) {
        writer_key(w, "urls");
        writer_open_map(w);
        writer_put_given(w, "lobby", l->return_url);
        writer_put_given(w, "cashier", l->deposit_url);
        writer_close_map(w);
    }
    writer_close_map(w);
}

static void request_launch(struct provider_request *r)
{
    provider_request_path(r, "/ua/v1/", r->id);
    provider_request_path(r, "/", r->secret);
    provider_request_header(r, "Content-Type", slice_of("application/json"));
    writer_open_map(&r->w);
    writer_put_string(&r->w, "uuid", r->nonce);
    write_player(r->launch, &r->w);
    write_config(r->launch, &r->w);
    writer_close_map(&r->w);
}

static void request_list(struct provider_request *r)
{
    provider_request_path(r, "/api/lobby/v1/", r->id);
    provider_request_path(r, "/tablelist", NULL);
    r->password = r->list_secret;
}

static int read_tables(const struct value *part, struct game_list *games)
{
    static const struct value no = {.kind = VALUE_BOOL};
    const struct value *tables = value_get(part, "data");

    if (!value_is(tables, VALUE_LIST)) {
        return -1;
    }
    for (const struct value *table = value_first(tables); table != NULL; table = table->next) {
        const struct value *direct = value_get(table, "Direct Launch Table ID");

        game_list_add(games,
                      &(struct game){
                          .id = value_text(direct).len > 0 ? direct : value_get(table, "Table ID"),
                          .name = value_get(table, "Table Name"),
                          .category = value_get(table, "Game Type"),
                          .demo = &no,
                      });
    }
    return 1;
}

/* Other clients of this API disagree on whether the response is one object with `data` or a list of
 * such objects, so both forms are accepted. */
static int read_games(const struct value *response, struct game_list *games)
{
    if (!value_is(response, VALUE_LIST)) {
        return read_tables(response, games);
    }
    for (const struct value *part = value_first(response); part != NULL; part = part->next) {
        if (read_tables(part, games) < 0) {
            return -1;
        }
    }
    return 1;
}

/* Takes only a short code. A longer text might quote the secret token. */
static const struct value *error_code(const struct value *response)
{
    const struct value *code = value_get(value_first(value_get(response, "errors")), "code");

    return value_is(code, VALUE_TEXT) && code->n <= ERROR_CODE_MAX ? code : NULL;
}

const struct launcher evolution_launcher = {
    .id_name = "casino_key",
    .secret_name = "launch_token",
    .list_secret_name = "list_token",
    .base_is_origin = true,
    .needs_location = true,
    .launch = request_launch,
    .url_member = "entry",
    .list = request_list,
    .read_games = read_games,
    .error_code = error_code,
};
