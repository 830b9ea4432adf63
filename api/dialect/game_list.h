/* A provider's games in the one shape that GET /v1/games has for all dialects.
 *
 * One thread fills a list and finishes it. After that it is constant, and any thread may read it.
 */
#ifndef FLORIN_GAME_LIST_H
#define FLORIN_GAME_LIST_H

#include "api/codec/value.h"
#include "api/codec/writer.h"

#define GAME_FULL_DAYS "free_spins_full_days"

enum { GAMES_MAX = 50000, GAME_LIST_BYTES_MAX = 64 << 20, WEB_URL_MAX = 8192 };

/* One game, as unchecked members of the provider's response. A member that is NULL, or has an
 * unusable type or value, is left out of the list. */
struct game {
    const struct value *id, *name, *studio, *category, *rtp; /* texts or numbers */
    const struct value *image;
    const struct value *demo, *free_spins, *mobile, *needs_table; /* booleans, or 0 and 1 */
    const struct value *full_days;                                /* a boolean, or 0 or 1 */
    const struct value *blocked_countries;                        /* a list */
};

/* All zero is an empty list. */
struct game_list {
    size_t count;
    size_t skipped; /* games without a usable id */
    bool overflows; /* a game was dropped at one of the limits above */

    /* Private to game_list.c. */
    struct bytes rendered;
    struct listed_game *by_id;
};

/* Adds a game, and copies what the list needs of it. See `skipped` and `overflows`. */
void game_list_add(struct game_list *list, const struct game *game);
/* Sorts by id, and keeps the first game of each id. */
void game_list_finish(struct game_list *list);
void game_list_release(struct game_list *list);

/* The bytes of a finished list, for another node's game_list_import. They borrow from the list. */
struct slice game_list_export(const struct game_list *list);
/* Fills an empty list from the bytes of game_list_export, and finishes it. Returns 0, or -1 if the
 * bytes end inside a game or hold too many games; the list then stays empty. */
int game_list_import(struct game_list *list, struct slice exported);

/* A game's JSON, which borrows from the list. Empty if the list has no such game. */
struct slice game_list_find(const struct game_list *list, struct slice id);

/* Writes the members `games` and `next`: at most `limit` games whose ids follow `after`. */
void game_list_write(const struct game_list *list, struct slice after, size_t limit,
                     struct writer *w);

/* The value as text, if it is a text or a number; otherwise empty. An integer is printed into
 * `digits`. */
struct slice value_as_text(const struct value *v, char digits[static 24]);

/* Appends a provider's URL, and percent-encodes its spaces, quotes, angle brackets, backslashes and
 * non-ASCII bytes. Returns false if the URL has control characters or exceeds WEB_URL_MAX. The
 * caller checks the scheme. */
bool web_url_append(struct bytes *out, struct slice url);
bool web_url_is_https(struct slice url);

#endif
