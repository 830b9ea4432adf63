/* Builds a provider's list of games from data that Florin cannot trust, and serves its pages.
 *
 * One bad member does not cost the whole list. A text that is too long or not printable is left
 * out, as is an image whose URL is not https. A game without a usable name gets its id as the name,
 * and a game without a usable id is skipped. The finished list is sorted by id, so a page's cursor
 * is an id, which stays valid when the list is refreshed.
 *
 * A missing member thus means only that Florin does not know the value. For example, a list of more
 * than 300 blocked countries is left out whole, so a game without `blocked_countries` may still be
 * blocked somewhere.
 *
 * game_list_import checks only the framing and the number of games. It trusts the rest, because
 * another node has rendered those games with this code. */
#include "api/dialect/game_list.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "consensus/submit.h"
#include "statemachine/base/alloc.h"
#include "statemachine/base/id.h"
#include "statemachine/base/utf8.h"

enum { TEXT_MAX = 256, COUNTRIES_MAX = 300, FORMS = FORM_MSGPACK + 1 };

/* Each game is rendered once, when it is added. `rendered` holds three frames for each game: the
 * id, the JSON and the MessagePack. Nodes send each other these bytes, so the layout must not
 * change. */
struct listed_game {
    struct slice id, forms[FORMS];
};

struct slice value_as_text(const struct value *v, char digits[static 24])
{
    if (value_is(v, VALUE_INTEGER)) {
        snprintf(digits, 24, "%" PRId64, v->integer);
        return slice_of(digits);
    }
    return value_is(v, VALUE_TEXT) || value_is(v, VALUE_REAL) ? (struct slice){v->text, v->n}
                                                              : slice_of("");
}

bool web_url_is_https(struct slice url)
{
    return url.len > strlen("https://") && memcmp(url.base, "https://", strlen("https://")) == 0;
}

bool web_url_append(struct bytes *out, struct slice url)
{
    if (url.len > WEB_URL_MAX || !utf8_printable(url)) {
        return false;
    }
    for (size_t i = 0; i < url.len; i++) {
        uint8_t c = (uint8_t)url.base[i];
        char escaped[4];

        if (c > 0x7f || strchr(" \"'<>\\`", c) != NULL) {
            snprintf(escaped, sizeof escaped, "%%%02X", c);
            bytes_append(out, escaped, 3);
        } else {
            bytes_append_u8(out, c);
        }
    }
    return true;
}

static void put_text(struct writer *w, const char *key, const struct value *v,
                     struct slice fallback)
{
    char digits[24];
    struct slice text = slice_trimmed(value_as_text(v, digits));
    bool fit = text.len > 0 && text.len <= TEXT_MAX && utf8_printable(text);

    writer_put_given(w, key, fit ? text : fallback);
}

static void put_flag(struct writer *w, const char *key, const struct value *v)
{
    if (value_is(v, VALUE_BOOL)) {
        writer_put_bool(w, key, v->boolean);
    } else if (value_is(v, VALUE_INTEGER)) {
        writer_put_bool(w, key, v->integer != 0);
    }
}

static void put_image(struct writer *w, struct slice given)
{
    struct bytes url = {0};

    if (web_url_is_https(given) && web_url_append(&url, given)) {
        writer_put_text(w, "image", slice_of_bytes(&url));
    }
    bytes_release(&url);
}

static void put_countries(struct writer *w, const struct value *list)
{
    if (!value_is(list, VALUE_LIST) || list->n > COUNTRIES_MAX) {
        return;
    }
    writer_key(w, "blocked_countries");
    writer_open_list(w);
    for (const struct value *v = value_first(list); v != NULL; v = v->next) {
        if (id_valid(value_text(v))) {
            writer_text(w, value_text(v));
        }
    }
    writer_close_list(w);
}

static void render(const struct game *game, struct slice id, struct writer *w)
{
    writer_open_map(w);
    writer_put_text(w, "id", id);
    put_text(w, "name", game->name, id);
    put_text(w, "studio", game->studio, slice_of(""));
    put_text(w, "category", game->category, slice_of(""));
    put_text(w, "rtp", game->rtp, slice_of(""));
    put_image(w, value_text(game->image));
    put_flag(w, "demo", game->demo);
    put_flag(w, "free_spins", game->free_spins);
    put_flag(w, GAME_FULL_DAYS, game->full_days);
    put_flag(w, "mobile", game->mobile);
    put_flag(w, "needs_table", game->needs_table);
    put_countries(w, game->blocked_countries);
    writer_close_map(w);
}

void game_list_add(struct game_list *list, const struct game *game)
{
    char digits[24];
    struct slice id = value_as_text(game->id, digits);
    struct bytes one = {0};
    struct writer w;

    if (!long_id_valid(id)) {
        list->skipped++;
        return;
    }
    if (list->count == GAMES_MAX || list->rendered.len > GAME_LIST_BYTES_MAX) {
        list->overflows = true;
        return;
    }
    frame_append(&list->rendered, id.base, id.len);
    for (int form = 0; form < FORMS; form++) {
        bytes_clear(&one);
        writer_init(&w, &one, (enum form)form);
        render(game, id, &w);
        frame_append(&list->rendered, one.base, one.len);
    }
    bytes_release(&one);
    list->count++;
}

static int compare_ids(struct slice a, struct slice b)
{
    int order =
        a.len == 0 || b.len == 0 ? 0 : memcmp(a.base, b.base, a.len < b.len ? a.len : b.len);

    return order != 0 ? order : (a.len > b.len) - (a.len < b.len);
}

static int compare_games(const void *left, const void *right)
{
    const struct listed_game *a = left, *b = right;
    int order = compare_ids(a->id, b->id);

    return order != 0 ? order : (a->id.base > b->id.base) - (a->id.base < b->id.base);
}

void game_list_finish(struct game_list *list)
{
    struct cursor in = cursor_of(list->rendered.base, list->rendered.len);
    struct listed_game *games = xcalloc(list->count + 1, sizeof *games);
    size_t unique = 0;

    for (size_t i = 0; i < list->count; i++) {
        frame_next(&in, &games[i].id);
        for (int form = 0; form < FORMS; form++) {
            frame_next(&in, &games[i].forms[form]);
        }
    }
    qsort(games, list->count, sizeof *games, compare_games);
    for (size_t i = 0; i < list->count; i++) {
        if (unique == 0 || !slice_equal(games[unique - 1].id, games[i].id)) {
            games[unique++] = games[i];
        }
    }
    list->by_id = games;
    list->count = unique;
}

void game_list_release(struct game_list *list)
{
    bytes_release(&list->rendered);
    free(list->by_id);
    *list = (struct game_list){0};
}

struct slice game_list_export(const struct game_list *list)
{
    return slice_of_bytes(&list->rendered);
}

int game_list_import(struct game_list *list, struct slice exported)
{
    struct cursor in = cursor_of(exported.base, exported.len);
    struct slice frame;
    size_t n = 0;

    while (frame_next(&in, &frame)) {
        n++;
    }
    if (in.failed || in.left > 0 || n % (1 + FORMS) != 0 || n / (1 + FORMS) > GAMES_MAX) {
        return -1;
    }
    bytes_append(&list->rendered, exported.base, exported.len);
    list->count = n / (1 + FORMS);
    game_list_finish(list);
    return 0;
}

static size_t first_after(const struct game_list *list, struct slice id)
{
    size_t low = 0, high = list->count;

    while (low < high) {
        size_t middle = low + (high - low) / 2;

        if (compare_ids(list->by_id[middle].id, id) <= 0) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low;
}

struct slice game_list_find(const struct game_list *list, struct slice id)
{
    size_t after = first_after(list, id);

    return after > 0 && slice_equal(list->by_id[after - 1].id, id)
               ? list->by_id[after - 1].forms[FORM_JSON]
               : slice_of("");
}

void game_list_write(const struct game_list *list, struct slice after, size_t limit,
                     struct writer *w)
{
    size_t first = first_after(list, after);
    size_t end = list->count - first > limit ? first + limit : list->count;

    writer_key(w, "games");
    writer_open_list(w);
    for (size_t i = first; i < end; i++) {
        writer_written(w, list->by_id[i].forms[w->form]);
    }
    writer_close_list(w);
    writer_key(w, "next");
    if (end < list->count) {
        writer_text(w, list->by_id[end - 1].id);
    } else {
        writer_null(w);
    }
}
