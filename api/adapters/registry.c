/* Expands the list of dialects in statemachine/types/dialect/registry.h. florinctl expands the same
 * list, so the two programs of one build know the same dialects, and a listed dialect without a
 * definition fails to link. The code in api/dialect/ gets this array as an argument, and so names
 * no provider. The array is constant, and any thread may read it. */
#include "api/adapters/registry.h"

#include "statemachine/types/dialect/registry.h"

#define DECLARATION(name) extern const struct dialect name##_dialect;
#define ADDRESS(name)     &name##_dialect,

DIALECTS(DECLARATION)

const struct dialect *const dialect_registry[] = {DIALECTS(ADDRESS) NULL};
