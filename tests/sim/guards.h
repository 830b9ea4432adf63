/* Directed scripts: the exact situations that a guard is there for, played on bare drivers. */
#ifndef FLORIN_GUARDS_H
#define FLORIN_GUARDS_H

#include <stddef.h>

#include "statemachine/base/mutant.h"

/* A script gives NULL, or what went wrong. */
typedef const char *guard_script(enum mutant mutant);

struct guard {
    const char *name;
    guard_script *play;
};

/* Those of changes of members (guards_member.c). */
extern const struct guard guards_member[];
extern const size_t n_guards_member;

/* Those of linearizable reads (guards_read.c). */
extern const struct guard guards_read[];
extern const size_t n_guards_read;

/* Those of handovers, elections and distant followers (guards_lead.c). */
extern const struct guard guards_lead[];
extern const size_t n_guards_lead;

/* Those of copies, held logs and damaged logs (guards_hold.c). */
extern const struct guard guards_hold[];
extern const size_t n_guards_hold;

/* guards_end.c */
extern const struct guard guards_end[];
extern const size_t n_guards_end;

/* Plays all scripts and prints a line for each. Returns how many failed. */
int guards_run(enum mutant mutant);

#endif
