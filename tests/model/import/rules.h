/* The model's rules for moving in from another wallet. Conventions are as in records.h. */
#ifndef FLORIN_MODEL_IMPORT_RULES_H
#define FLORIN_MODEL_IMPORT_RULES_H

#include "tests/model/records.h"

void model_import(struct model *m, const struct command *c, struct outcome *o);
void model_import_usage(struct model *m, const struct command *c, struct outcome *o);

#endif
