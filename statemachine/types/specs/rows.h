/* What the two halves of the table of command types share (types/command_spec.c). */
#ifndef FLORIN_TYPES_SPECS_ROWS_H
#define FLORIN_TYPES_SPECS_ROWS_H

#include "statemachine/types/command_fields.h"
#include "statemachine/types/command_spec.h"

/* Fields that go together. */
#define ALL   (BIT(KEY_TYPE) | BIT(KEY_ORIGIN))
#define BY    (ALL | BIT(KEY_PRINCIPAL))
#define NAMED (ALL | BIT(KEY_NAME))
#define WHY   (BIT(KEY_KEY) | BIT(KEY_REASON) | BIT(KEY_METADATA))
#define FENCE (BIT(KEY_FENCED) | BIT(KEY_FENCE))

/* NULL if administration.c has no such type. */
const struct command_spec *administration_spec(enum command_type type);

#endif
