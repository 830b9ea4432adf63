/* The law that following the printed advice leads somewhere. */
#ifndef FLORIN_TESTS_FAILOVER_ADVICE_H
#define FLORIN_TESTS_FAILOVER_ADVICE_H

#include "tests/failover/world.h"

/* If two sound standbys of each shard live, an operator begins with either command and any of the
 * standbys, and does what each refusal says. No further fault occurs. It must end in a finished or
 * undone failover, or in disaster recovery once new voters have lost their majority. */
void check_advice(struct model *m, const struct world *w);

#endif
