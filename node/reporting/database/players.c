/* The text in which a search looks for players.
 *
 * Each player has a slot in a block: the folded id and metadata values, each between two GAPs. A
 * search reads every block. Slots are overwritten in place and blocks never move, so erased text
 * stays in no free page, as it would with ordinary rows or a full-text index. */
#define _GNU_SOURCE /* memmem */

#include <sys/param.h>

#include "node/reporting/database/sql.h"
#include "statemachine/base/fold.h"
#include "statemachine/types/metadata.h"
#include "statemachine/types/texts.h"

enum {
    BLOCK_BYTES = 32768, /* folding makes a player's 1.2 KiB at most 11 times as long */
    SLOT_STEP = 16,      /* bounds how often a growing text can leave a slot behind */
    GAP = 0xff,          /* not UTF-8. Unlike NUL, it allows strstr, which is faster than memmem */
};

struct slot {
    int64_t start, size; /* bytes, from the start of the first block */
};

static struct slot read_slot(struct database *db, sqlite3_stmt *row)
{
    struct slot slot = {0};

    if (sql_step(db, row)) {
        slot = (struct slot){sqlite3_column_int64(row, 0), sqlite3_column_int64(row, 1)};
    }
    sqlite3_reset(row);
    return slot;
}

static void fill_slot(struct database *db, struct slot slot, struct bytes *text)
{
    while (text->len < (size_t)slot.size) {
        bytes_append_u8(text, GAP);
    }
    sql_overwrite(db, "player_block", "text", slot.start / BLOCK_BYTES,
                  (int)(slot.start % BLOCK_BYTES), slice_of_bytes(text));
}

static struct slot add_slot(struct database *db, struct slice player, size_t len)
{
    const struct slot last = read_slot(
        db, sql_bind(db, "SELECT start, size FROM player ORDER BY start DESC LIMIT 1", ""));
    struct slot slot = {last.start + last.size, roundup((int64_t)len, SLOT_STEP)};

    if (slot.start % BLOCK_BYTES + slot.size > BLOCK_BYTES) {
        slot.start = roundup(slot.start, BLOCK_BYTES);
    }
    if (slot.start % BLOCK_BYTES == 0) {
        SQL_RUN(db, "INSERT INTO player_block VALUES (?, zeroblob(?))", "ii",
                slot.start / BLOCK_BYTES, (int64_t)BLOCK_BYTES);
    }
    SQL_RUN(db, "REPLACE INTO player VALUES (?, ?, ?)", "iib", slot.start, slot.size, player);
    return slot;
}

void player_text_put(struct database *db, struct slice player, struct slice metadata)
{
    struct slot slot =
        read_slot(db, sql_bind(db, "SELECT start, size FROM player WHERE name = ?", "b", player));
    struct bytes text = {0}, blank = {0};
    struct slice key, value = player;

    do {
        bytes_append_u8(&text, GAP);
        fold_append(&text, value);
    } while (metadata_next(&metadata, &key, &value));
    bytes_append_u8(&text, GAP);
    if (text.len > (size_t)slot.size) {
        if (slot.size > 0) {
            fill_slot(db, slot, &blank);
        }
        slot = add_slot(db, player, text.len);
    }
    fill_slot(db, slot, &text);
    bytes_release(&text);
    bytes_release(&blank);
}

struct finder {
    struct database *db;
    const char *part, *whole; /* the folded text, alone and between two GAPs */
    size_t limit;
    struct matches {
        size_t n;
        struct bytes players;
    } of_whole, of_part;
};

/* Adds the player whose slot has this offset, and returns the slot's end. */
static int64_t add_match(struct finder *f, int64_t offset, const char *block)
{
    sqlite3_stmt *row = sql_bind(
        f->db, "SELECT start, size, name FROM player WHERE start <= ? ORDER BY start DESC LIMIT 1",
        "i", offset);

    if (!sql_step(f->db, row)) {
        return BLOCK_BYTES;
    }
    size_t start = (size_t)(sqlite3_column_int64(row, 0) % BLOCK_BYTES);
    size_t end = MIN(start + (size_t)sqlite3_column_int64(row, 1), BLOCK_BYTES);
    bool whole = memmem(block + start, end - start, f->whole, strlen(f->whole)) != NULL;
    struct matches *matches = whole ? &f->of_whole : &f->of_part;

    text_append(&matches->players, sql_slice(row, 2));
    matches->n++;
    return (int64_t)MAX(end, (size_t)(offset % BLOCK_BYTES) + 1);
}

/* Once there are enough partial matches, only whole values can still improve the result. */
static void search_block(struct finder *f, int64_t number, const char *block)
{
    for (int64_t from = 0; from < BLOCK_BYTES && f->of_whole.n < f->limit;) {
        const char *hit = strstr(block + from, f->of_part.n < f->limit ? f->part : f->whole);

        if (hit == NULL) {
            return;
        }
        from = add_match(f, number * BLOCK_BYTES + (hit - block), block);
    }
}

void player_text_find(struct database *db, struct slice text, size_t limit, struct bytes *players)
{
    struct bytes part = {0}, whole = {0};

    fold_append(&part, text);
    bytes_append_u8(&whole, GAP);
    bytes_append(&whole, part.base, part.len);
    bytes_append(&whole, (uint8_t[]){GAP, 0}, 2);
    bytes_append_u8(&part, 0);
    struct finder f = {db, (const char *)part.base, (const char *)whole.base, .limit = limit};
    sqlite3_stmt *row = sql_bind(db, "SELECT number, text FROM player_block", "");

    while (part.len > 1 && f.of_whole.n < limit && sql_step(db, row)) {
        search_block(&f, sqlite3_column_int64(row, 0), (const char *)sqlite3_column_text(row, 1));
    }
    bytes_append(players, f.of_whole.players.base, f.of_whole.players.len);
    bytes_append(players, f.of_part.players.base, f.of_part.players.len);
    bytes_release(&f.of_whole.players);
    bytes_release(&f.of_part.players);
    bytes_release(&part);
    bytes_release(&whole);
}
