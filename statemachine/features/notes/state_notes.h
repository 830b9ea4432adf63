/* TABLE_NOTE. The table is stored as one tree, because sorted runs would keep an erased text on
 * disk until their compaction. A key is a letter, the length-prefixed player and a suffix:
 *
 *   'b' player                 struct notebook
 *   'n' player, u32 number     struct note; the number is big-endian
 *   'i' player, id             u32 number
 *
 * Return values, borrowing and threads are as in state.h. */
#ifndef FLORIN_STATE_NOTES_H
#define FLORIN_STATE_NOTES_H

#include "statemachine/state/state.h"
#include "statemachine/types/staff/note.h"

/* *book is zero for a player without notes. */
[[nodiscard]] int state_notebook(const struct state *s, struct slice player, struct notebook *book,
                                 struct fault *fault);

/* `number` is from 1 to the notebook's count. Returns 1 or -1: a missing row is damage. */
[[nodiscard]] int state_note_at(const struct state *s, struct slice player, uint32_t number,
                                struct note *note, struct fault *fault);
[[nodiscard]] int state_note(const struct state *s, struct slice player, struct slice id,
                             struct note *note, struct fault *fault);

/* Replaces a note that exists. */
void state_put_note(struct state *s, struct slice player, const struct note *note);
/* Stores a new note and its notebook. *book must already count the note. */
void state_add_note(struct state *s, struct slice player, const struct notebook *book,
                    const struct note *note);

#endif
