/* Holding answers against each other, and saying them in words. */
#ifndef FLORIN_MODEL_COMPARE_H
#define FLORIN_MODEL_COMPARE_H

#include <stdio.h>

#include "tests/model/engine.h"
#include "tests/model/model.h"

/* The engine's outcome, decoded, and the model's. */
bool outcomes_equal(const struct outcome *engine, const struct m_outcome *model);
bool outcome_equal(const struct outcome *a, const struct outcome *b); /* but for items */
bool records_equal(const struct record *a, const struct record *b);

/* A command as a line of a scenario table; an outcome as one line with all its fields. */
void say_command(FILE *out, const struct command *c);
void say_record(FILE *out, const struct record *r);
void say_outcome(FILE *out, const struct outcome *o);
/* The same with its items, which are given, or walked when NULL. */
void say_outcomes(FILE *out, const struct outcome *o, const struct outcome *items);

/* The records of the last command, which its outcome need not show. Like compare_all; with `say`,
 * prints the first pair that differs. */
bool compare_new_records(struct engine *e, const struct model *m, bool say);

/* What is cheap enough to ask now and then: balances, players, their limits. Like compare_all. */
bool compare_players(struct engine *e, struct model *m);

/* At the end of an episode: the whole ledger, every transaction, balance and history asked of the
 * engine and compared with the model; the engine's own audit. True, or false and e->f.fault. */
bool compare_all(struct engine *e, struct model *m);

/* compare_names.c: principals, keys, passwords, sessions, open rounds. */
bool compare_names(struct engine *e, struct model *m);

/* staff/compare.c: the lists of withdrawals and held wins; `bytes` is scratch space. */
bool compare_lists(struct engine *e, struct model *m, struct bytes *bytes);
/* money/compare.c: the rounds that the last command may have changed. */
bool compare_touched_rounds(struct engine *e, struct model *m);
/* voids/compare.c: the index of open plays, in both directions. */
bool compare_open_plays(struct engine *e, struct model *m);
/* dialect/compare.c: grants and unallocated payments. */
bool compare_dialects(struct engine *e, struct model *m, struct bytes *bytes);
/* bonus/compare.c */
bool compare_bonuses(struct engine *e, struct model *m, struct bytes *bytes);
/* Whether the checks of `florinctl ledger --verify` pass on the ledger. */
bool verifier_accepts(const struct model *m, struct fault *fault);

#endif
