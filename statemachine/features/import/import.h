/* Moves a casino in from another wallet (level 6). types/import.h describes the commands.
 *
 * Providers and gateways go on referring to transactions that the previous wallet has booked: they
 * retry a bet, send its win, or refund a deposit. Importing those transactions lets Florin answer
 * such requests correctly.
 *
 * An imported transaction moves no money, because the player's opening balance already includes it.
 * Its record has an amount but no postings, and its other rows are those of any transaction. If a
 * bet of 10 is imported, the balance stays as it is, the provider's retry of the bet is a replay,
 * and its rollback pays the player 10. A rejected import leaves no record, so it can be corrected
 * and repeated.
 *
 * Return values and threads are as in rules.h. */
#ifndef FLORIN_FEATURE_IMPORT_H
#define FLORIN_FEATURE_IMPORT_H

#include "statemachine/rules/rules.h"

rule_fn rules_import;
/* Raises the player's usage of limits to the command's amounts, in each current period that
 * contains the command's time. Usage is never lowered. */
rule_fn rules_import_usage;

#endif
