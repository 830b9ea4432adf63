/* Single sign-on from a terminal. florinctl opens no port for the identity provider's redirect.
 * Instead it prints the provider's URL, and the person logs in with a browser and pastes the
 * address at which the browser ends. A node exchanges the code in that address for a credential. */
#include <curl/curl.h>

#include "cluster-config/ctl/commands/ctl_named.h"
#include "statemachine/base/split.h"

constexpr int ADDRESS_MAX = 16384;

/* Copies a query parameter of `address` into `body`. False if it is missing. */
static bool copy_parameter(struct slice address, const char *name, json_t *body)
{
    slice_cut(&address, '?');
    for (struct slice query = slice_cut(&address, '#'); query.len > 0;) {
        struct slice value = slice_cut(&query, '&');

        if (slice_is(slice_cut(&value, '='), name) && value.len > 0) {
            char *text = curl_easy_unescape(NULL, value.base, (int)value.len, NULL);
            int rc = json_object_set_new(body, name, json_string(text));

            curl_free(text);
            return rc == 0;
        }
    }
    return false;
}

/* Prints why the pasted address has no code or state, and returns the exit code. */
static int explain(char *line)
{
    for (char *plus; (plus = strchr(line, '+')) != NULL;) {
        *plus = ' ';
    }
    struct slice address = slice_trimmed(slice_of(line));
    json_t *found = json_object();
    bool declined = copy_parameter(address, "error", found);
    bool described = copy_parameter(address, "error_description", found);
    int rc = declined ? ctl_fail(CTL_REFUSED, "the identity provider did not sign you on (%s)%s%s",
                                 ctl_text(found, "error"), described ? ": " : "",
                                 described ? ctl_text(found, "error_description") : "")
                      : ctl_fail(CTL_USAGE,
                                 "expected an address with a code and a state; sign on again");

    json_decref(found);
    return rc;
}

static int finish(struct ctl *ctl, const char *redirect_uri, const json_t *started)
{
    json_t *body = json_pack("{ssss}", "redirect_uri", redirect_uri, "verifier",
                             ctl_text(started, "verifier"));
    struct ctl_reply reply = {0};
    char line[ADDRESS_MAX] = "";

    (void)fprintf(stderr,
                  "Open this in a browser and log in:\n\n%s\n\nThen paste the address that the "
                  "browser ends at, even if it shows no page: ",
                  ctl_text(started, "url"));
    line[fgets(line, sizeof line, stdin) != NULL ? strcspn(line, "\r\n") : 0] = '\0';
    struct slice address = slice_trimmed(slice_of(line));

    if (!copy_parameter(address, "code", body) || !copy_parameter(address, "state", body)) {
        json_decref(body);
        return explain(line);
    }
    int rc = ctl_call(ctl, "/v1/sso/finish", body, &reply);

    if (rc == CTL_OK && ctl->options.json) {
        rc = ctl_show_json(reply.body);
    } else if (rc == CTL_OK) {
        puts(ctl_text(reply.body, "credential"));
    }
    ctl_reply_release(&reply);
    return rc;
}

/* The command runs without a key (CTL_NOBODY), so it must set up the endpoints and the connection
 * itself. */
static int sign_on(struct ctl *ctl, char **args, int n_args)
{
    struct ctl_reply reply = {0};
    int rc = ctl_endpoints_resolve(ctl);

    (void)n_args;
    if (rc != CTL_OK || (rc = ctl_http_open(ctl)) != CTL_OK) {
        return rc;
    }
    rc = ctl_call(ctl, "/v1/sso/start", json_pack("{ss}", "redirect_uri", args[0]), &reply);
    if (rc == CTL_OK) {
        rc = finish(ctl, args[0], reply.body);
    }
    ctl_reply_release(&reply);
    ctl_http_close(ctl);
    return rc;
}

static int sign_out(struct ctl *ctl, char **args, int n_args)
{
    (void)args;
    (void)n_args;
    return ctl_named_call(ctl, "POST", "/v1/sso", "sign-out", json_object());
}

static int link_subject(struct ctl *ctl, char **args, int n_args)
{
    (void)n_args;
    return ctl_named_call(ctl, "POST", "/v1/sso", "links",
                          json_pack("{ss ss ss so*}", "principal", args[0], "role", args[1],
                                    "subject", args[2], "same_owner",
                                    ctl_flag(ctl, "same-owner") ? json_true() : NULL));
}

const struct ctl_command ctl_sign_on_commands[] = {
    {"key link", "PRINCIPAL ROLE SUBJECT [--same-owner]", 3, 3, CTL_OPERATOR, link_subject,
     "Let the person whom the identity provider calls SUBJECT sign on as PRINCIPAL. ROLE is "
     "platform, operator or auditor. SUBJECT may start with a hyphen. --same-owner confirms "
     "that the keys which PRINCIPAL already has are this person's.",
     .shards = CTL_ALL_SHARDS, .flags = CTL_LAST_IS_FOREIGN},
    {"sign-on", "REDIRECT_URI", 1, 1, CTL_NOBODY, sign_on,
     "Sign on through the identity provider, and print a credential for FLORIN_KEY. REDIRECT_URI "
     "is registered there and is not the console's, such as http://127.0.0.1/florinctl.",
     .shards = CTL_LOCAL},
    {"sign-out", "", 0, 0, CTL_PLATFORM, sign_out, "End the session of a sign-on's credential.",
     .shards = CTL_ALL_SHARDS},
    {0},
};
