/* Moving in from another wallet (level 6). The commands are described in types/import.h.
 *
 * An imported transaction moves no money, because the opening balance includes it. Its record has
 * its amount but no postings, and its rows are those of any transaction. A retry is therefore a
 * replay, and whatever follows is booked as usual. A rejection leaves no record.
 *
 * Return values and threads are as in rules.h. */
#ifndef FLORIN_FEATURE_IMPORT_H
#define FLORIN_FEATURE_IMPORT_H

#include "statemachine/rules/rules.h"

rule_fn rules_import;
/* Raises a player's use of limits, in the periods that contain the command's time. */
rule_fn rules_import_usage;

#endif
