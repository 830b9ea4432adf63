/* Builds request paths that contain users' ids; path.h has the contract.
 *
 * An id may contain characters such as "/", "?" and "&". Unencoded, the player "a/balances" would
 * select another route, and the value "a&limit=1" would add a parameter. These functions therefore
 * percent-encode each id, key and value. `before` and `after` are copied as they are.
 *
 * ctl_path_of checks an id before it builds the path, so that an overlong id is an error, and is
 * not cut to another id. The functions that append make no such check, and silently drop what does
 * not fit. */
#include "cluster-config/ctl/client/path.h"

#include <curl/curl.h>
#include <inttypes.h>
#include <stdlib.h>

#include "statemachine/types/dialect/foreign_id.h"

void ctl_path_escape(char *path, size_t cap, const char *text)
{
    char *escaped = curl_easy_escape(NULL, text, 0);
    size_t len = strlen(path);

    if (escaped == NULL) {
        exit(ctl_fail(CTL_UNAVAILABLE, "out of memory"));
    }
    snprintf(path + len, cap - len, "%s", escaped);
    curl_free(escaped);
}

void ctl_path_add(char *path, size_t cap, const char *key, const char *value)
{
    size_t len = strlen(path);

    if (value == NULL) {
        return;
    }
    snprintf(path + len, cap - len, "%c", strchr(path, '?') == NULL ? '?' : '&');
    ctl_path_escape(path, cap, key);
    strncat(path, "=", cap - strlen(path) - 1);
    ctl_path_escape(path, cap, value);
}

void ctl_path_add_number(char *path, size_t cap, const char *key, uint64_t value)
{
    char text[24];

    snprintf(text, sizeof text, "%" PRIu64, value);
    ctl_path_add(path, cap, key, text);
}

void ctl_path_add_consistency(const struct ctl *ctl, char *path, size_t cap)
{
    ctl_path_add(path, cap, "consistency", ctl->options.stale ? "stale" : NULL);
}

bool ctl_path_of(char path[static CTL_PATH_MAX], const char *before, const char *id,
                 const char *after)
{
    char encoded[3 * ID_MAX + 1] = "";

    if (!long_id_valid(slice_of(id))) {
        ctl_fail(CTL_USAGE, "\"%.140s\" is not an id; expected " LONG_ID_RULE, id);
        return false;
    }
    ctl_path_escape(encoded, sizeof encoded, id);
    snprintf(path, CTL_PATH_MAX, "%s%s%s", before, encoded, after);
    return true;
}

bool ctl_path_of_foreign(char path[static CTL_PATH_MAX], const char *before, const char *id,
                         const char *after)
{
    char mapped[ID_MAX + 1];

    return ctl_path_of(path, before, foreign_id(slice_of(id), mapped).base, after);
}
