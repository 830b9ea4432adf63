/* Holds a time zone's UTC offsets as plain data; zone_rules.h has the contract.
 *
 * The periods of a player's limits begin at local midnight, so the local date can decide whether a
 * bet is accepted. The compiled rules are a copy of tzdata as it was at the time of the request. A
 * later update of tzdata does not reach them until the zone is compiled into another command.
 *
 * The rules begin in 2020, and their number is limited so that they fit in a command. Offsets are
 * in whole minutes.
 *
 * A shard keeps one set of rules for each zone. So setting a zone again for one player renews the
 * rules for all of that shard's players in the zone. */
#include "statemachine/types/zone_rules.h"

#include <stdio.h>

static const int64_t MINUTE_MS = 60000;
static const int64_t FIRST_RULE_MS = 1577836800000; /* 2020-01-01 */

int zone_rules_compile(struct slice name, struct compiled_zone *out)
{
    struct zone *zone = zone_open(name);
    int64_t start_ms = FIRST_RULE_MS;

    if (zone == NULL) {
        return -1;
    }
    snprintf(out->name, sizeof out->name, "%s", zone_name(zone));
    out->rules_len = 0;
    while (start_ms / MINUTE_MS <= UINT32_MAX && out->rules_len < sizeof out->rules) {
        uint8_t *rule = (uint8_t *)out->rules + out->rules_len;

        store_le32(rule, (uint32_t)(start_ms / MINUTE_MS));
        store_le16(rule + 4, (uint16_t)(zone_offset_s(zone, start_ms) / 60));
        out->rules_len += ZONE_RULE_BYTES;
        start_ms = zone_next_transition_ms(zone, start_ms);
    }
    zone_close(zone);
    return 0;
}

uint32_t zone_rules_day(struct slice rules, uint64_t unix_ms)
{
    int64_t minute = (int64_t)(unix_ms / (uint64_t)MINUTE_MS);
    int64_t local = minute;

    for (size_t at = 0; at + ZONE_RULE_BYTES <= rules.len; at += ZONE_RULE_BYTES) {
        const uint8_t *rule = (const uint8_t *)rules.base + at;

        if (at > 0 && load_le32(rule) > minute) {
            break;
        }
        local = minute + (int16_t)load_le16(rule + 4);
    }
    return local < 0 ? 0 : (uint32_t)(local / (ZONE_DAY_MS / MINUTE_MS));
}
