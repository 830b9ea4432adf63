/* Staff's notes about players (types/staff/note.h). Return values and threads are as in rules.h. */
#ifndef FLORIN_FEATURE_NOTES_H
#define FLORIN_FEATURE_NOTES_H

#include "statemachine/rules/rules.h"

rule_fn rules_note_add;
rule_fn rules_note_erase;

/* Erases the text of each of the player's notes, except compliance's if `keeps_compliance`. */
void notes_erase_all(struct state *s, struct slice player, bool keeps_compliance);

/* QUERY_NOTES. The payload is appended to `out`. 0, or -1 if the replica is broken. */
int query_notes(const struct state *s, const struct query *q, struct bytes *out, struct answer *a,
                struct fault *fault);

#endif
