/* The law of copies: while a node's hold has room, a member that returns needs no copy of that
 * node's state, and a connected member whose copy succeeds needs no second one.
 *
 * The check keeps its own account of which node owes which member its log. The debt begins once
 * the two have been in touch for a few reports while the log reaches back far enough. */
#ifndef FLORIN_SIM_COPIES_LAW_H
#define FLORIN_SIM_COPIES_LAW_H

#include "tests/sim/sim_node.h"

constexpr int HOLD_AMPLE_BYTES = 1 << 30; /* more than a run writes */

void copies_start(struct world *w);

/* The member begins to copy the leader's snapshot at `index`. Fails the run if it is owed a log. */
void copies_begun(struct node *member, const struct node *leader, uint64_t index);

/* Whether the sender of the member's copy has been silent for as long as the copy had run, and for
 * an election timeout. Until then the member must wait, and afterwards the cluster must not. */
bool copies_has_waited_enough(const struct node *member);

/* The member is new, its copy has failed, or its log was replaced: nobody owes it a log. */
void copies_excuse_member(struct node *member);
/* The node is new, is short of space, or its log was replaced: it owes nobody. */
void copies_excuse_holder(const struct node *holder);

#endif
