/* Which survivor to recover: compares one with the others, and prints the result to stdout.
 * One thread at a time. */
#ifndef FLORIN_RECOVER_CHOICE_H
#define FLORIN_RECOVER_CHOICE_H

#include "node/datadir/recover.h"
#include "node/datadir/survivor.h"

/* The one of o->others whose log ends last, or NULL if that of `s` does. Those with another chain
 * do not count. */
const struct recover_other *choice_best(const struct survivor *s, const struct recover_options *o);

/* One line: the label, and " ID=ADDRESS" for each voter. florin-site 0.6.0 reads it. */
void choice_print_voters(const struct survivor *s, const char *label);
void choice_print_survivor(const struct survivor *s);
void choice_print(const struct survivor *s, const struct recover_options *o);

/* 0 if the chain of `s` may continue, or -1 with the fault. */
int choice_check_chain(const struct survivor *s, const struct recover_options *o,
                       struct fault *fault);

#endif
