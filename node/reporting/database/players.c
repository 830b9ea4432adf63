/* The text in which a search looks for players.
 *
 * Each player has a slot in a block. The slot holds the player's folded id and metadata values,
 * each between two GAP bytes. Two GAPs in a row occur only between slots. A search reads every
 * block.
 *
 * This layout exists so that a player's erased data really leaves the file. Slots are overwritten
 * in place and blocks never move, so no free page keeps old text, as it would with ordinary rows or
 * a full-text index. A text that outgrows its slot gets a new slot, and the old slot is blanked.
 *
 * SQLite's trigram index is not used: in version 3.40 it keeps deleted text until its segments
 * merge, and it cannot find fewer than three characters. If you change the folding, raise
 * TEXT_VERSION. Each node then reads the audit log again, and keeps its reports. */
#define _GNU_SOURCE /* memmem */

#include <sys/param.h>

#include "node/reporting/database/sql.h"
#include "statemachine/base/fold.h"
#include "statemachine/base/split.h"
#include "statemachine/types/metadata.h"
#include "statemachine/types/texts.h"

enum {
    TEXT_VERSION = 1,    /* raise it when folding changes: only the slots are then written again */
    BLOCK_BYTES = 32768, /* folding makes a player's 1.2 KiB at most 11 times as long */
    SLOT_STEP = 16,      /* slots are rounded up to this, so that a growing text seldom moves */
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

    bytes_append_u8(&text, GAP);
    do {
        fold_append(&text, value);
        if (text.base[text.len - 1] != GAP) {
            bytes_append_u8(&text, GAP);
        }
    } while (metadata_next(&metadata, &key, &value));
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
    struct bytes whole;   /* the folded text between two GAPs, and a NUL */
    struct bytes words;   /* each word of the text, in the same form */
    struct bytes longest; /* the longest word, and a NUL */
    size_t limit;
    struct matches {
        size_t n;
        struct bytes players;
    } of_whole, of_part;
};

static void append_value(struct bytes *out, struct slice text)
{
    bytes_append_u8(out, GAP);
    bytes_append(out, text.base, text.len);
    bytes_append(out, (uint8_t[]){GAP, 0}, 2);
}

/* A comma also ends a word, as in "Vorberg, Ilse". */
static void read_words(struct finder *f, struct slice text)
{
    struct bytes folded = {0};
    struct slice longest = slice_of("");

    fold_append(&folded, text);
    append_value(&f->whole, slice_of_bytes(&folded));
    for (struct slice rest = slice_of_bytes(&folded); rest.len > 0;) {
        for (struct slice part = slice_cut(&rest, ' '); part.len > 0;) {
            struct slice word = slice_cut(&part, ',');

            if (word.len > 0) {
                append_value(&f->words, word);
            }
            if (word.len > longest.len) {
                longest = word;
            }
        }
    }
    bytes_append(&f->longest, longest.base, longest.len);
    bytes_append_u8(&f->longest, 0);
    bytes_release(&folded);
}

/* Whether each word is in the slot: as a whole value, or anywhere. */
static bool has_words(const struct finder *f, struct slice slot, bool as_values)
{
    size_t gap = as_values ? 0 : 1;

    for (struct slice rest = slice_of_bytes(&f->words); rest.len > 0;) {
        struct slice word = slice_cut(&rest, '\0');

        if (memmem(slot.base, slot.len, word.base + gap, word.len - 2 * gap) == NULL) {
            return false;
        }
    }
    return true;
}

/* Returns the slot that contains `hit`, with the GAP at each end. */
static struct slice slot_around(const char *block, const char *hit)
{
    const char *start = hit, *end = hit + 1;

    while (start > block && !((uint8_t)start[0] == GAP && (uint8_t)start[-1] == GAP)) {
        start--;
    }
    while (*end != '\0' && !((uint8_t)end[0] == GAP && (uint8_t)end[-1] == GAP)) {
        end++;
    }
    return (struct slice){start, (size_t)(end - start)};
}

/* `offset` is that of the slot, from the start of the first block. */
static void consider(struct finder *f, struct slice slot, int64_t offset)
{
    if (!has_words(f, slot, false)) {
        return;
    }
    bool whole = has_words(f, slot, true) ||
                 memmem(slot.base, slot.len, f->whole.base, f->whole.len - 1) != NULL;
    struct matches *matches = whole ? &f->of_whole : &f->of_part;

    if (matches->n < f->limit) {
        sqlite3_stmt *row =
            sql_bind(f->db, "SELECT name FROM player WHERE start <= ? ORDER BY start DESC LIMIT 1",
                     "i", offset);

        if (sql_step(f->db, row)) {
            text_append(&matches->players, sql_slice(row, 0));
            matches->n++;
        }
    }
}

/* Looks for the longest word, and examines each slot that has it. Once a search for a single word
 * has enough partial matches, only whole values can still improve the result, so only those are
 * sought. */
static void search_block(struct finder *f, int64_t number, const char *block)
{
    bool is_one_word = slice_equal(slice_of_bytes(&f->words), slice_of_bytes(&f->whole));

    for (const char *from = block; f->of_whole.n < f->limit;) {
        const struct bytes *sought =
            is_one_word && f->of_part.n == f->limit ? &f->whole : &f->longest;
        const char *hit = strstr(from, (const char *)sought->base);

        if (hit == NULL) {
            return;
        }
        struct slice slot = slot_around(block, hit);

        consider(f, slot, number * BLOCK_BYTES + (slot.base - block));
        from = slot.base + slot.len;
    }
}

void player_text_find(struct database *db, struct slice text, size_t limit, struct bytes *players)
{
    struct finder f = {db, .limit = limit};
    sqlite3_stmt *row = sql_bind(db, "SELECT number, text FROM player_block", "");

    read_words(&f, text);
    while (f.words.len > 0 && f.of_whole.n < limit && sql_step(db, row)) {
        search_block(&f, sqlite3_column_int64(row, 0), (const char *)sqlite3_column_text(row, 1));
    }
    bytes_append(players, f.of_whole.players.base, f.of_whole.players.len);
    bytes_append(players, f.of_part.players.base, f.of_part.players.len);
    bytes_release(&f.of_whole.players);
    bytes_release(&f.of_part.players);
    bytes_release(&f.whole);
    bytes_release(&f.words);
    bytes_release(&f.longest);
}

/* The version is negative if the locale for transliteration is missing. Text that was folded
 * without that locale is therefore written again once the locale is installed. */
static int64_t text_version(void)
{
    return fold_can_transliterate() ? TEXT_VERSION : -TEXT_VERSION;
}

void player_text_check_version(struct database *db)
{
    struct database_position *position = database_position(db);

    if (!SQL_RUN(db, "SELECT 1 FROM text_position WHERE version = ? AND action_number = ?", "ii",
                 text_version(), position->action)) {
        position->action = 0;
        memset(position->action_hash, 0, HASH_BYTES);
    }
}

void player_text_save_version(struct database *db)
{
    SQL_RUN(db, "REPLACE INTO text_position (rowid, version, action_number) VALUES (1, ?, ?)", "ii",
            text_version(), database_position(db)->action);
}
