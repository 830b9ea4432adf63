/* Names each key with which a person moves any amount without approval.
 *
 * A principal counts as a person if one of its platform keys, even a disabled one, has scopes or an
 * allowance and is no service key. A principal with only unrestricted keys may be a back end, and
 * gets no finding. */
#include <time.h>

#include "cluster-config/ctl/commands/doctor/diagnosis.h"

static bool is_staff_key(const json_t *key)
{
    return !ctl_is_true(key, "service") &&
           (json_object_get(key, "scopes") != NULL || json_object_get(key, "allowance") != NULL);
}

/* Times in responses have one format, in UTC, so their texts sort as the times do. */
static bool works_at(const json_t *key, const char *now)
{
    const char *expiry = ctl_text_or(key, "expires_at", NULL);

    return !ctl_is_true(key, "disabled") && (expiry == NULL || strcmp(expiry, now) > 0);
}

void doctor_check_keys(struct diagnosis *e)
{
    const json_t *keys = json_object_get(e->facts, "keys");
    const char *error = ctl_text_or(json_object_get(e->facts, "errors"), "keys", NULL);
    const time_t now_s = (time_t)ctl_number(e->facts, "time_seconds");
    json_t *persons = json_object(), *key;
    char now[32];
    size_t i;

    strftime(now, sizeof now, "%Y-%m-%dT%H:%M:%S", gmtime_r(&now_s, &(struct tm){0}));
    if (error != NULL) {
        find(e, UNCHECKED, "key", "Repeat when the home shard has a leader.", "the keys: %s",
             error);
    }
    json_array_foreach(keys, i, key)
    {
        if (is_staff_key(key)) {
            json_object_set_new(persons, ctl_text(key, "principal"), json_true());
        }
    }
    json_array_foreach(keys, i, key)
    {
        if (ctl_is_true(persons, ctl_text(key, "principal")) && !ctl_is_true(key, "service") &&
            json_object_get(key, "allowance") == NULL && works_at(key, now)) {
            find(e, WARNING, "key",
                 "Run `florinctl key set KEY_ID --allowance`, or disable the key. Give a program a "
                 "service key." SEE("staff.md"),
                 "key %s of %s has no allowance, so it moves any amount without approval",
                 ctl_text(key, "key"), ctl_text(key, "principal"));
        }
    }
    json_decref(persons);
}
