/* The feature level that a request needs. A request above the cluster's level is refused before it
 * is logged or run. A query that is marked as `local` never reaches another node, and needs just
 * level 1. Pure; any thread. */
#ifndef FLORIN_LEVEL_H
#define FLORIN_LEVEL_H

#include "statemachine/base/feature_level.h"
#include "statemachine/types/query.h"

/* The id of the COMMAND_ACTION by which an operator confirms a large step of the clock. The
 * command's name is the Unix time in ms. The confirmation is an ordinary audit event, so it also
 * works at level 1. */
#define ACTION_CLOCK_CONFIRM "clock_confirm"

/* The lowest level whose nodes decode and understand a well-formed command or query. */
unsigned command_level(const struct command *c);
unsigned query_level(const struct query *q);

/* Raise the fields of *needs to cover one encoded request. Malformed bytes add nothing. */
void command_needs(struct slice encoded, struct request_needs *needs);
void query_needs(struct slice encoded, struct request_needs *needs);

/* Initializes *c as the command that raises the cluster to `level`. */
void command_upgrade(struct command *c, unsigned level);

#endif
