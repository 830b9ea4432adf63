/* Staff's notes about players (types/staff/note.h).
 *
 * A note's id is unique for its player, so a retry adds no second note. Erasing a note removes only
 * its text: its id, author and time remain, and a late retry does not bring the text back. A closed
 * account takes no new text, because closing an account erases its notes.
 *
 * Return values and threads are as in rules.h. */
#ifndef FLORIN_FEATURE_NOTES_H
#define FLORIN_FEATURE_NOTES_H

#include "statemachine/features/notes/state_notes.h"
#include "statemachine/rules/rules.h"

rule_fn rules_note_add;
rule_fn rules_note_erase;

/* Erases the text of each of the player's notes. If `keeps_compliance`, it spares the notes that
 * were written with SCOPE_COMPLIANCE. */
void notes_erase_all(struct state *s, struct slice player, bool keeps_compliance);

/* QUERY_NOTES. The payload is appended to `out`. 0, or -1 if the replica is broken. */
[[nodiscard]] int query_notes(const struct state *s, const struct query *q, struct bytes *out,
                              struct answer *a, struct fault *fault);

#endif
