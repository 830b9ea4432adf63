/* The check that a settle pays only what is missing of a win (level 10). Loop thread. */
#ifndef FLORIN_SETTLE_TOTAL_H
#define FLORIN_SETTLE_TOTAL_H

#include "statemachine/rules/rules_money.h"

/* VERDICT_APPLIED if the settle and what its round has paid add up to the command's total_win,
 * which defaults to the settle's amount. The index must be complete. */
enum verdict settle_check_total(const struct money *m);

#endif
