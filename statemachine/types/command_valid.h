/* The checks that command_spec.c names as `valid`, unless a payload's own module has the check.
 * Pure functions; any thread. */
#ifndef FLORIN_COMMAND_VALID_H
#define FLORIN_COMMAND_VALID_H

#include "statemachine/types/command.h"

bool row_command_valid(const struct command *c);
bool resolve_command_valid(const struct command *c);
bool bonus_command_valid(const struct command *c);
bool weights_command_valid(const struct command *c);
bool reencrypt_command_valid(const struct command *c);
bool import_command_valid(const struct command *c);
bool usage_command_valid(const struct command *c);

#endif
