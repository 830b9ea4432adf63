/* Bonuses as members of an open map. Any thread. */
#ifndef FLORIN_V1_RENDER_BONUS_H
#define FLORIN_V1_RENDER_BONUS_H

#include "api/v1/render.h"

/* `bonus_balance` and `playable`, if a bonus is active. */
void render_bonus_balance(struct writer *w, struct bonus_balance bonus, int64_t available_minor,
                          int64_t debt_minor, uint8_t scale);

/* The basic members about a transaction's bonus. `r` must have a bonus. */
void render_bonus_part(struct writer *w, const struct record *r);
/* The remaining bonus members that the record's hash covers, for a full ledger entry. */
void render_bonus_details(struct writer *w, const struct record *r);

/* Writes the terms as a map under `key`. */
void render_bonus_terms(struct writer *w, const char *key, const struct bonus_terms *terms);
/* Writes the terms as members of the open map. */
void render_put_terms(struct writer *w, const struct bonus_terms *t);

void render_bonus(struct writer *w, const struct bonus *b);

/* Writes a whole object. */
void render_weights(struct writer *w, struct slice id, struct slice weights);

#endif
