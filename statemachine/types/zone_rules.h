/* A time zone's UTC offsets as plain data.
 *
 * The node that accepts a request compiles the zone from its tzdata into the command. Replicas use
 * only those bytes, so they agree even if their tzdata differs or is missing.
 *
 * Format: ascending entries of u32 start (Unix minutes) and i16 offset (minutes east of UTC),
 * little-endian. The first entry also covers all earlier times, and the last all later ones. */
#ifndef FLORIN_ZONE_RULES_H
#define FLORIN_ZONE_RULES_H

#include "statemachine/base/zone.h"

enum {
    ZONE_RULE_BYTES = 6,
    ZONE_RULES_COMPILED = 170, /* with two transitions a year, from 2020 to 2104 */
};

struct compiled_zone {
    char name[ZONE_NAME_MAX + 1]; /* as tzdata spells it */
    char rules[ZONE_RULES_COMPILED * ZONE_RULE_BYTES];
    size_t rules_len;
};

/* Returns 0, or -1 if this machine knows no such zone. Any thread. Apply must never call this,
 * because it reads the machine's own tzdata. */
int zone_rules_compile(struct slice name, struct compiled_zone *out);

/* The local date, in days from 1970-01-01. Empty rules are UTC. Pure, and defined for any bytes. */
uint32_t zone_rules_day(struct slice rules, uint64_t unix_ms);

#endif
