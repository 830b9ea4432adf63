/* One trial of a property: a fresh state machine that is driven by scenario lines, so that a
 * failure prints as a scenario (tests/scenarios/README.md). One thread.
 *
 * A pattern is a printf format whose result is expanded further:
 *   {a|b}   one of the alternatives, which may be empty or nested
 *   $       a random amount
 *   @       the trial's currency
 *   &       the number of the current history event, for unique ids */
#ifndef FLORIN_LAWS_TRIAL_H
#define FLORIN_LAWS_TRIAL_H

#include "tests/laws/stats.h"
#include "tests/model/random.h"
#include "tests/scenarios/run.h"

#define COUNT_OF(array) ((unsigned)(sizeof(array) / sizeof *(array)))
#define PATTERN         __attribute__((format(printf, 2, 3)))

enum { TEXT_BYTES = 512, TRIAL_LINES_MAX = 512 };

struct text {
    char chars[TEXT_BYTES];
};

/* Equal plans give equal trials. */
struct plan {
    uint64_t seed;
    unsigned level;                /* under test; every trial starts at level 2 */
    bool is_too_old;               /* for the law, which must therefore fail */
    unsigned mutant;               /* enum mutant */
    bool skipped[TRIAL_LINES_MAX]; /* the optional lines that shrinking has removed */
};

struct line {
    struct text text;
    size_t offset, len; /* of its command in the trial's log; a wait has none */
    uint64_t time_ms;
    enum verdict verdict;
    bool replayed, forgotten;
};

struct trial {
    const struct plan *plan;
    struct stats *stats;
    struct chance chance;
    const char *currency, *other_currency;
    struct run run; /* the parser's state; run.memory has the machine and the last outcome */
    struct sim_store *store;
    struct bytes log;
    unsigned n_lines, n_optional, n_events;
    bool has_bonuses, has_weights; /* in its history */
    bool unsupported;      /* it needs a higher level than the plan's, so it proves nothing */
    struct text violation; /* the first one, or empty */
    unsigned violation_line;
    struct line lines[TRIAL_LINES_MAX];
};

/* Borrows both arguments until trial_close. A broken machine or a malformed line prints the trial
 * and ends the program. */
struct trial *trial_open(const struct plan *plan, struct stats *stats);
/* A new trial that has applied the first lines of t, which must reach t's level. */
struct trial *trial_copy(const struct trial *t, unsigned n_lines);
void trial_close(struct trial *t);
void trial_print(const struct trial *t);

struct text expand(struct trial *t, const char *pattern, ...) PATTERN;
unsigned any_amount(struct trial *t); /* in whole units */
bool one_in(struct trial *t, unsigned n);
void shuffle(struct trial *t, struct text *texts, unsigned n);

/* Both apply one line, and return whether it succeeded. */
bool submit(struct trial *t, const char *pattern, ...) PATTERN;
bool deliver(struct trial *t, struct text line);
/* Applies a command that has no scenario line. It prints as a comment. */
bool deliver_command(struct trial *t, struct command *c);
/* Prints the last line of another shard's trial in this one, as a comment. */
void quote_last_line(struct trial *t, const struct trial *peer, unsigned shard);
enum verdict last_verdict(const struct trial *t);

/* Applies lines that the property does not rely on. Shrinking removes them one by one. */
void optional(struct trial *t, const char *pattern, ...) PATTERN;

/* Raises the feature level to the plan's, unless that has happened. */
void upgrade(struct trial *t);
/* The same, but it stops at `level`. */
void upgrade_up_to(struct trial *t, unsigned level);
/* The same, but may stop at level 3, so that level 4 inherits its state. */
void upgrade_partly(struct trial *t);

/* Rebuilds the state as if the commands in lines [from, to) had never been sent. */
void forget(struct trial *t, unsigned from, unsigned to);
/* Returns to the state that the trial had when n_lines was `mark`. */
void rewind_to(struct trial *t, unsigned mark);

void expect(struct trial *t, bool holds, const char *claim);

/* Returns `happened`. The run fails unless it is true in some trial, so an interesting case cannot
 * disappear unnoticed. `name` must be a literal. */
bool sometimes(struct trial *t, bool happened, const char *name);

#endif
