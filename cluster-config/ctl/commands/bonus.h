/* The options that bonuses and free rounds share. Both functions return CTL_OK, or CTL_USAGE after
 * printing the error. */
#ifndef FLORIN_CTL_BONUS_H
#define FLORIN_CTL_BONUS_H

#include "cluster-config/ctl/commands/money.h"

constexpr int DAY_S = 86400;

int ctl_required_number(const struct ctl *ctl, const char *option, uint64_t least, uint64_t most,
                        uint64_t *number);

/* Adds the terms that were given, except for the wagering, the expiry and the free spins. */
int ctl_put_bonus_terms(const struct ctl *ctl, json_t *body);

#endif
