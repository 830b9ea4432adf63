/* Tries an operator's key on a ledger that no node runs on, so that a restore can refuse before it
 * moves any data. One thread. */
#ifndef FLORIN_OPERATOR_KEY_H
#define FLORIN_OPERATOR_KEY_H

#include "statemachine/machine.h"

/* Returns 0 if a node with this state would now accept the credential in the file `path` as an
 * operator's key. Otherwise returns -1, and the fault has the cause and the remedy. The address
 * from which the key will be used is not known here, so `ip_allow` is not checked. */
[[nodiscard]] int operator_key_check(struct machine *m, const char *path, struct fault *fault);

#endif
