/* Reads IANA time zones through GLib; zone.h has the contract.
 *
 * A zone's name may come from a client, and GLib would also take any path or POSIX rule for a zone.
 * So a name is accepted only if it leads to a file below /usr/share/zoneinfo, through entries that
 * begin with a capital. That excludes "localtime" and "..". An offset such as "+02:00" is no zone.
 * "UTC" works even without tzdata.
 *
 * The rules are fixed when the zone is opened, so an open zone does not see an update of tzdata. A
 * local day need not have 24 hours, so take its bounds from zone_day_start_ms. */
#include "statemachine/base/zone.h"

#include <glib.h>

#define ZONE_DIRECTORY "/usr/share/zoneinfo"
#define YEAR_10000_S   INT64_C(253402300800)

struct zone {
    GTimeZone *rules;
    char name[ZONE_NAME_MAX + 1];
};

static int64_t floor_divide(int64_t value, int64_t unit)
{
    return value / unit - (value % unit < 0);
}

/* Appends the directory entry that matches `part` in any case. Zone names start with a capital,
 * which excludes "localtime", "right", ".." and tzdata's tables. */
static bool descend(GString *path, const char *part)
{
    GDir *directory = g_dir_open(path->str, 0, NULL);
    const char *entry;
    bool found = false;

    if (directory == NULL) {
        return false;
    }
    while (!found && (entry = g_dir_read_name(directory)) != NULL) {
        found = g_ascii_isupper(entry[0]) && g_ascii_strcasecmp(entry, part) == 0;
        if (found) {
            g_string_append_printf(path, "/%s", entry);
        }
    }
    g_dir_close(directory);
    return found;
}

/* GLib would also accept any path or POSIX rule as a zone. A name from a client must not select
 * those, so GLib is given only a file that was found in tzdata. */
static void load_rules(struct zone *zone)
{
    GString *path = g_string_new(ZONE_DIRECTORY);
    char **parts = g_strsplit(zone->name, "/", -1);
    char **part = parts;

    while (*part != NULL && descend(path, *part)) {
        part++;
    }
    if (*part == NULL && g_file_test(path->str, G_FILE_TEST_IS_REGULAR)) {
        g_strlcpy(zone->name, path->str + sizeof ZONE_DIRECTORY, sizeof zone->name);
        zone->rules = g_time_zone_new_identifier(path->str);
    }
    g_strfreev(parts);
    g_string_free(path, TRUE);
}

struct zone *zone_open(struct slice name)
{
    if (name.len == 0 || name.len > ZONE_NAME_MAX || memchr(name.base, 0, name.len) != NULL) {
        return NULL;
    }
    struct zone *zone = g_malloc0(sizeof *zone);

    memcpy(zone->name, name.base, name.len);
    if (g_ascii_strcasecmp(zone->name, "UTC") == 0) {
        g_strlcpy(zone->name, "UTC", sizeof zone->name);
        zone->rules = g_time_zone_new_utc();
    } else {
        load_rules(zone);
    }
    if (zone->rules == NULL) {
        g_free(zone);
        return NULL;
    }
    return zone;
}

void zone_close(struct zone *zone)
{
    if (zone != NULL) {
        g_time_zone_unref(zone->rules);
        g_free(zone);
    }
}

const char *zone_name(const struct zone *zone)
{
    return zone->name;
}

static int interval_at(const struct zone *zone, int64_t unix_s)
{
    return g_time_zone_find_interval(zone->rules, G_TIME_TYPE_UNIVERSAL, unix_s);
}

int32_t zone_offset_s(const struct zone *zone, int64_t unix_ms)
{
    return g_time_zone_get_offset(zone->rules, interval_at(zone, floor_divide(unix_ms, 1000)));
}

const char *zone_abbreviation(const struct zone *zone, int64_t unix_ms)
{
    return g_time_zone_get_abbreviation(zone->rules,
                                        interval_at(zone, floor_divide(unix_ms, 1000)));
}

int64_t zone_next_transition_ms(const struct zone *zone, int64_t unix_ms)
{
    int64_t low = floor_divide(unix_ms, 1000);
    int64_t high = YEAR_10000_S;
    int32_t offset = zone_offset_s(zone, unix_ms);
    int last = interval_at(zone, high);
    int next = interval_at(zone, low) + 1;

    while (next <= last && g_time_zone_get_offset(zone->rules, next) == offset) {
        next++;
    }
    if (next > last) {
        return INT64_MAX;
    }
    /* GLib does not tell when an interval starts, so a binary search finds that second. */
    while (low < high) {
        int64_t middle = low + (high - low) / 2;

        if (interval_at(zone, middle) >= next) {
            high = middle;
        } else {
            low = middle + 1;
        }
    }
    return low * 1000;
}

int64_t zone_local_to_unix_ms(const struct zone *zone, int64_t local_ms)
{
    int64_t before_ms = zone_offset_s(zone, local_ms - ZONE_DAY_MS) * INT64_C(1000);
    int64_t after_ms = zone_offset_s(zone, local_ms - before_ms) * INT64_C(1000);

    if (after_ms == before_ms) {
        return local_ms - before_ms;
    }
    int64_t transition_ms = zone_next_transition_ms(zone, local_ms - ZONE_DAY_MS);

    return MAX(local_ms - after_ms, transition_ms);
}

int64_t zone_day_start_ms(const struct zone *zone, int64_t day)
{
    return zone_local_to_unix_ms(zone, day * ZONE_DAY_MS);
}

int64_t zone_day(const struct zone *zone, int64_t unix_ms)
{
    int64_t day = floor_divide(unix_ms + zone_offset_s(zone, unix_ms) * INT64_C(1000), ZONE_DAY_MS);

    return unix_ms >= zone_day_start_ms(zone, day + 1) ? day + 1 : day;
}
