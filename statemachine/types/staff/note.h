/* Notes that staff keep about a player (feature level 5). A note's text is personal data, so it is
 * in no hash chain or event, and can be erased. Nothing else in a note ever changes. A note of the
 * kind NOTE_CHECK records that staff have checked the player.
 *
 *   COMMAND_PLAYER_NOTE   player, id, by; payload: u8 kind, then the text
 *   COMMAND_NOTE_ERASE    player, id, by
 *
 * QUERY_NOTES takes a player, and either `id`, or `limit` with an optional `seq` (the number to
 * continue before). The payload is the player's notebook, then the notes, newest first. A limit of
 * 0 gets only the notebook.
 *
 * Slices borrow. Pure; any thread. */
#ifndef FLORIN_TYPES_NOTE_H
#define FLORIN_TYPES_NOTE_H

#include "statemachine/types/command.h"

enum {
    NOTE_TEXT_MAX = 4000,     /* bytes */
    NOTES_PER_PLAYER = 10000, /* closing an account may erase them all in one step */
};

/* Stored: never renumber. */
enum note_kind { NOTE_PLAIN = 0, NOTE_CHECK = 1, NOTE_KINDS };

struct note {
    uint32_t number; /* from 1 for each player */
    enum note_kind kind;
    bool by_compliance; /* level 6: the author's key listed the scope `compliance` */
    uint64_t at_ms;
    uint64_t erased_at_ms; /* 0: it is not erased */
    struct slice id, author;
    struct slice text; /* empty once erased, and in a check that had no text */
};

/* A summary of a player's notes. All zero if the player has none. */
struct notebook {
    uint32_t n_notes;
    uint64_t checked_at_ms; /* of the latest check */
    uint64_t checked_seq;   /* the ledger's last entry at that time */
};

const char *note_kind_name(enum note_kind kind); /* "note", "check" */

/* Up to NOTE_TEXT_MAX bytes of UTF-8, whose only control characters are tabs and line ends. */
bool note_text_valid(struct slice text);

bool note_command_valid(const struct command *c);
/* The id, kind, author and text of a COMMAND_PLAYER_NOTE. */
struct note note_of_command(const struct command *c);

/* Each `take` sets in->failed if the bytes are malformed. */
void note_append(struct bytes *out, const struct note *note);
struct note note_take(struct cursor *in);
void notebook_append(struct bytes *out, const struct notebook *book);
struct notebook notebook_take(struct cursor *in);

#endif
