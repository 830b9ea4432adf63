/* Which survivor to recover: compares this node with the others, and prints the result to stdout.
 *
 * The best survivor is the one whose log ends last, by term and then by index, as in a Raft
 * election. If the compared nodes include a majority of the voters, that log has every committed
 * entry. With fewer nodes it can lack some. Nodes whose hash chains differ are not compared that
 * way: a recovery is refused if more nodes contradict this node's chain than have it. One thread at
 * a time. */
#ifndef FLORIN_RECOVER_CHOICE_H
#define FLORIN_RECOVER_CHOICE_H

#include "node/datadir/recover.h"
#include "node/datadir/survivor.h"

/* Returns the survivor in o->others whose log ends last, or NULL if the log of `s` does. Survivors
 * with another hash chain do not count. */
const struct recover_other *choice_best(const struct survivor *s, const struct recover_options *o);

/* Prints one line: the label, and " ID=ADDRESS" for each voter. */
void choice_print_voters(const struct survivor *s, const char *label);
void choice_print_survivor(const struct survivor *s);
void choice_print(const struct survivor *s, const struct recover_options *o);

/* Returns 0 if a recovery may continue the hash chain of `s`, or -1 with the fault. */
[[nodiscard]] int choice_check_chain(const struct survivor *s, const struct recover_options *o,
                                     struct fault *fault);

#endif
