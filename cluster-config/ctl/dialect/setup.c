/* Reads the dialect options of `provider add` and `gateway add`; setup.h has the contract.
 *
 * Only the options that were given go into the request, so a change of one setting leaves the
 * others as they are. The node decides which settings a dialect takes, so --set passes any name on.
 *
 * Secrets, tokens and passwords can come from a file, or from standard input as "-", which keeps
 * them out of the process list and the shell's history.
 *
 * Of these options, --if-missing compares only --dialect with an existing provider or gateway. A
 * different secret is neither noticed nor stored, so the old credentials remain. The printed URL
 * begins with --base-url, or else with the first endpoint, which may not be an address that the
 * provider can reach. */
#include "cluster-config/ctl/dialect/setup.h"

#include <errno.h>
#include <sodium.h>

#include "cluster-config/config/value.h"
#include "statemachine/base/split.h"
#include "statemachine/types/dialect/settings.h"

static int put_text(json_t *dialect, const char *member, struct slice text, const char *source)
{
    if (memchr(text.base, '\0', text.len) != NULL ||
        json_object_set_new(dialect, member, json_stringn(text.base, text.len)) != 0) {
        return ctl_fail(CTL_USAGE, "%s: expected text in UTF-8", source);
    }
    return CTL_OK;
}

static int put_file(json_t *dialect, const char *member, const char *path)
{
    const bool is_stdin = strcmp(path, "-") == 0;
    FILE *file = is_stdin ? stdin : fopen(path, "rbe");
    char text[DIALECT_KEY_MAX + 1];
    size_t len = file == NULL ? 0 : fread(text, 1, sizeof text, file);
    int rc;

    if (file == NULL || ferror(file)) {
        rc = ctl_fail(CTL_USAGE, "cannot read %s: %s", path, strerror(errno));
    } else if (len > DIALECT_KEY_MAX) {
        rc = ctl_fail(CTL_USAGE, "%s: a key file has at most %d bytes", path, DIALECT_KEY_MAX);
    } else {
        rc = put_text(dialect, member, value_content((struct slice){text, len}), path);
    }
    if (file != NULL && !is_stdin) {
        fclose(file);
    }
    sodium_memzero(text, sizeof text);
    return rc;
}

static int put_setting(json_t *dialect, const char *assignment)
{
    struct slice rest = slice_of(assignment), name = slice_cut(&rest, '=');
    json_t *value = json_loadb(rest.base, rest.len, JSON_DECODE_ANY, NULL);

    if (json_object_setn_new(dialect, name.base, name.len, value) != 0) {
        return ctl_fail(CTL_USAGE, "--set %.*s: expected NAME=true, NAME=false or NAME=NUMBER",
                        (int)name.len, name.base);
    }
    return CTL_OK;
}

static int put_overlap(json_t *dialect, const char *duration)
{
    uint64_t seconds = 0;

    if (strcmp(duration, "0") != 0 && value_period(slice_of(duration), &seconds) != 0) {
        return ctl_fail(
            CTL_USAGE, "--overlap %s: expected 0 or a duration such as 30min, 48h or 7d", duration);
    }
    json_object_set_new(dialect, "overlap_s", json_integer((json_int_t)seconds));
    return CTL_OK;
}

int ctl_dialect_read(const struct ctl *ctl, json_t *request)
{
    static const struct {
        const char *option, *member;
        bool names_file;
    } texts[] = {
        {"dialect", "name", false},
        {"merchant-id", "merchant_id", false},
        {"secret", "secret", false},
        {"secret-file", "secret", true},
        {"public-key", "public_key", true},
        {"private-key", "private_key", true},
        {"launch-url", "launch_url", false},
        {"launch-proxy", "launch_proxy", false},
        {"operator-id", "operator_id", false},
        {"casino-key", "casino_key", false},
        {"casino-id", "casino_id", false},
        {"launch-user", "launch_user", false},
        {"launch-password-file", "launch_password", true},
        {"launch-token-file", "launch_token", true},
        {"list-token-file", "list_token", true},
    };
    const char *value = ctl_option(ctl, "overlap");
    json_t *dialect = json_object();
    int rc = value == NULL ? CTL_OK : put_overlap(dialect, value);

    if (ctl_option(ctl, "secret") != NULL && ctl_option(ctl, "secret-file") != NULL) {
        rc = ctl_fail(CTL_USAGE, "give --secret or --secret-file, not both");
    }
    for (size_t i = 0; rc == CTL_OK && i < sizeof texts / sizeof *texts; i++) {
        value = ctl_option(ctl, texts[i].option);
        if (value != NULL) {
            rc = texts[i].names_file
                     ? put_file(dialect, texts[i].member, value)
                     : put_text(dialect, texts[i].member, slice_of(value), texts[i].option);
        }
    }
    for (size_t i = 0; rc == CTL_OK && (value = ctl_option_at(ctl, "set", i)) != NULL; i++) {
        rc = put_setting(dialect, value);
    }
    if (json_object_size(dialect) > 0) {
        json_object_set(request, "dialect", dialect);
    }
    json_decref(dialect);
    return rc;
}

static const char *dialect_member(const json_t *principal, const char *name)
{
    return json_string_value(json_object_get(json_object_get(principal, "dialect"), name));
}

int ctl_dialect_show_existing(const struct ctl *ctl, json_t *principal)
{
    const char *wanted = ctl_option(ctl, "dialect"), *actual = dialect_member(principal, "name");

    if (!slice_is(slice_of(actual), wanted)) {
        return ctl_fail(CTL_REFUSED, "the name exists, but its dialect is %s instead of %s",
                        actual == NULL ? "none" : actual, wanted);
    }
    ctl_fail(CTL_OK, "the name exists already and keeps its credentials and settings");
    return ctl_dialect_show(ctl, principal);
}

int ctl_dialect_show(const struct ctl *ctl, json_t *response)
{
    const char *path = dialect_member(response, "path"), *given = ctl_option(ctl, "base-url");
    struct slice base = slice_of(given != NULL ? given : ctl->endpoints[0]);

    while (base.len > 0 && base.base[base.len - 1] == '/') {
        base.len--;
    }
    if (path != NULL) {
        json_object_set_new(response, "url",
                            json_sprintf("%.*s%s", (int)base.len, base.base, path));
    }
    return ctl_show(ctl, response);
}
