#include "api/adapters/registry.h"

#include "statemachine/types/dialect/registry.h"

#define DECLARATION(name) extern const struct dialect name##_dialect;
#define ADDRESS(name)     &name##_dialect,

DIALECTS(DECLARATION)

const struct dialect *const dialect_registry[] = {DIALECTS(ADDRESS) NULL};
