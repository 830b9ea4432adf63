/* IANA time zones from the system's tzdata, read through GLib.
 *
 * Nodes can have different tzdata, so apply must never call this module: resolve a zone before
 * submitting and put the result in the command. An open zone is immutable, and any number of
 * threads may use it. Times are Unix milliseconds. A local time is a wall-clock reading encoded as
 * if it were UTC. A day is a local date, counted from 1970-01-01. */
#ifndef FLORIN_ZONE_H
#define FLORIN_ZONE_H

#include "statemachine/base/bytes.h"

constexpr int ZONE_NAME_MAX = 64;

#define ZONE_DAY_MS INT64_C(86400000)

struct zone;

/* Opens a zone such as "Europe/Malta" or "UTC", in any letter case. NULL if there is none. */
struct zone *zone_open(struct slice name);

/* Accepts NULL. */
void zone_close(struct zone *zone);

/* The name as tzdata spells it, valid until the zone is closed. */
const char *zone_name(const struct zone *zone);

/* Seconds east of UTC. */
int32_t zone_offset_s(const struct zone *zone, int64_t unix_ms);

/* Such as "BST", valid until the zone is closed. */
const char *zone_abbreviation(const struct zone *zone, int64_t unix_ms);

/* The first time after `unix_ms` at which the offset changes, or INT64_MAX. */
int64_t zone_next_transition_ms(const struct zone *zone, int64_t unix_ms);

/* Converts a local time to Unix time. If the clocks went back, so that the local time occurred
 * twice, this gives the first occurrence. If the clocks skipped it, this gives the end of the
 * gap. */
int64_t zone_local_to_unix_ms(const struct zone *zone, int64_t local_ms);

/* Day `day` lasts from zone_day_start_ms(day) up to zone_day_start_ms(day + 1), and zone_day
 * agrees with that even where a clock is set back across midnight. */
int64_t zone_day_start_ms(const struct zone *zone, int64_t day);
int64_t zone_day(const struct zone *zone, int64_t unix_ms);

#endif
