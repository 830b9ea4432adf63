/* Single sign-on for staff, through an OpenID Connect identity provider.
 *
 * 1. An operator links a person's subject to a principal (POST /v1/sso/links). This creates a key
 *    of kind `sso`, whose id is a hash of the issuer and the subject.
 * 2. POST /v1/sso/start returns the URL at which the person authenticates (oidc.h).
 * 3. POST /v1/sso/finish verifies the person's ID token, and derives a role and rights from the
 *    person's groups (settings.h). It then gives the key those rights, a new secret and an expiry,
 *    and returns the secret as an ordinary credential.
 *
 * The sign-on is refused if the groups give another role than the one that was linked.
 *
 * Requests with the credential need no call to the identity provider. A person has at most one
 * session, because each sign-on replaces the secret. The ledger accepts only a sign-on that began
 * after the previous one, which bars a replay: see statemachine/rules/staff/rules_sign_on.h.
 *
 * A session expires after session_s, 8 hours by default, and its rights are fixed at the sign-on.
 * Removing a person from a group, or disabling the person at the identity provider, does not end
 * the session. To end it early, an operator disables the key.
 *
 * A subject without a link is refused, whatever its groups. Only an operator can tell whether that
 * person already has keys, and under a second name the person could approve their own requests. */
#include "api/v1/sso/handlers.h"

#include <sodium.h>
#include <stdio.h>

#include "api/request/fields.h"
#include "api/request/submit.h"
#include "api/v1/handlers.h"
#include "api/v1/render.h"
#include "api/v1/sso/oidc.h"
#include "api/v1/staff/key_rights.h"
#include "api/v1/staff/key_owner.h"
#include "consensus/os/system_clock.h"
#include "statemachine/base/count.h"

enum { PARAMETER_MAX = 4096, KEY_HASH_BYTES = 16, SECRET_BYTES = 32 };

int handle_sso(struct exchange *x)
{
    writer_open_map(&x->w);
    writer_put_bool(&x->w, "enabled", x->api->sso_file != NULL);
    writer_close_map(&x->w);
    return 0;
}

typedef int step_fn(struct exchange *x, const struct sso_settings *settings, void *request);

/* The file is read for each request, so a change needs no restart. */
static int with_settings(struct exchange *x, step_fn *step, void *request)
{
    struct sso_settings settings;
    struct fault fault;
    int rc;

    if (x->api->sso_file == NULL) {
        return problem_set(&x->problem, PROBLEM_NOT_FOUND,
                           "Single sign-on is off: this node has no sso_file.");
    }
    if (sso_settings_load(x->api->sso_file, &settings, &fault) == 0) {
        rc = step(x, &settings, request);
    } else {
        report(x->api->reporter, LEVEL_ERROR, "sso", "invalid sso_file: nobody can sign on here",
               "why=\"%s\" remedy=\"correct the file; see docs/operating/single-sign-on.md\"",
               fault.text);
        rc = problem_set(&x->problem, PROBLEM_UNAVAILABLE,
                         "This node's sso_file is not valid. Its log has the reason.");
    }
    sso_settings_release(&settings);
    return rc;
}

/* These routes need no key, so anyone can cause a call to the identity provider. Each address has a
 * rate limit, and only a few workers may wait for such a call at a time. */
static int run_limited(struct exchange *x, step_fn *step, void *request)
{
    static const struct limiter_rule rule = {.burst = 200, .interval_ns = 200000000};

    if (exchange_take_from(x, "sso", rule) != 0) {
        return -1;
    }
    if (turns_take(x->api->sign_ons, 0) != 0) {
        return problem_set(&x->problem, PROBLEM_OVERLOADED,
                           "Too many sign-ons are waiting for the identity provider. Try again.");
    }
    int rc = with_settings(x, step, request);

    turns_end(x->api->sign_ons);
    return rc;
}

static uint64_t deadline_us(const struct exchange *x)
{
    return time_steady_us() + x->timeout_ms * UINT64_C(1000);
}

/* Reads the first `n` of the callback's fields. */
static int read_callback(struct exchange *x, size_t n, struct oidc_callback *callback)
{
    static const struct field fields[] = {
        {"redirect_uri", FIELD_SKIP, 0, true},
        {"code", FIELD_SKIP, 0, true},
        {"state", FIELD_SKIP, 0, true},
        {"verifier", FIELD_SKIP, 0, true},
    };
    struct slice *texts[] = {&callback->redirect_uri, &callback->code, &callback->state,
                             &callback->verifier};

    if (fields_read(x->tree.root, fields, n, NULL, &x->problem) != 0) {
        return -1;
    }
    for (size_t i = 0; i < n; i++) {
        *texts[i] = value_text(value_get(x->tree.root, fields[i].name));
        if (texts[i]->len == 0 || texts[i]->len > PARAMETER_MAX) {
            return field_wrong(&fields[i], "a string of 1 to 4096 bytes", &x->problem);
        }
    }
    return 0;
}

static int start(struct exchange *x, const struct sso_settings *settings, void *request)
{
    char verifier[OIDC_VERIFIER_SIZE];
    const struct oidc_callback *callback = request;
    struct bytes url = {0};

    if (oidc_start(settings, x->api->resolver, callback->redirect_uri, deadline_us(x), verifier,
                   &url, &x->problem) != 0) {
        return -1;
    }
    writer_open_map(&x->w);
    writer_put_text(&x->w, "url", slice_of_bytes(&url));
    writer_put_string(&x->w, "verifier", verifier);
    writer_put_string(&x->w, "prompt", settings->prompt);
    writer_close_map(&x->w);
    bytes_release(&url);
    return 0;
}

int handle_sso_start(struct exchange *x)
{
    struct oidc_callback callback;

    return read_callback(x, 1, &callback) != 0 ? -1 : run_limited(x, start, &callback);
}

/* A subject is unique only at its issuer, so the key's id is a hash of both. */
static void make_key_id(const char *issuer, struct slice subject, char id[static ID_MAX + 1])
{
    uint8_t hash[KEY_HASH_BYTES];
    char hex[2 * sizeof hash + 1];
    crypto_generichash_state state;

    crypto_generichash_init(&state, NULL, 0, sizeof hash);
    crypto_generichash_update(&state, (const uint8_t *)issuer, strlen(issuer) + 1);
    crypto_generichash_update(&state, (const uint8_t *)subject.base, subject.len);
    crypto_generichash_final(&state, hash, sizeof hash);
    snprintf(id, ID_MAX + 1, "sso-%s", sodium_bin2hex(hex, sizeof hex, hash, sizeof hash));
}

/* Writes the key as a map, which it leaves open. */
static int write_key(struct exchange *x, struct slice id)
{
    struct ticket *held;
    struct key_info key;

    if (reads_key(x, TICKET_QUERY, id, &held, &key) != 0) {
        return -1;
    }
    writer_open_map(&x->w);
    render_key(&x->w, &key);
    routing_put_applied(x);
    ticket_release(held);
    return 0;
}

/* Sets x->who.name to the principal that x->who.key is linked to. A subject without a link is
 * refused, because only an operator can tell whether that person already has keys. Under a second
 * name, the person could approve their own requests. */
static int find_principal(struct exchange *x, struct slice subject)
{
    struct ticket *held;
    struct key_info key;

    if (reads_key(x, TICKET_QUERY, slice_of(x->who.key), &held, &key) != 0) {
        return x->problem.verdict != VERDICT_UNKNOWN_KEY
                   ? -1
                   : problem_set(&x->problem, PROBLEM_SIGN_ON_REFUSED,
                                 "Florin does not know you yet. Ask an operator to link the "
                                 "subject %.*s with the role %s.",
                                 (int)subject.len, subject.base, role_name(x->who.role));
    }
    snprintf(x->who.name, sizeof x->who.name, "%.*s", (int)key.principal.len, key.principal.base);
    ticket_release(held);
    return 0;
}

static int explain_rejection(struct exchange *x)
{
    switch (x->problem.verdict) {
    case VERDICT_KEY_DISABLED:
        return problem_set(&x->problem, PROBLEM_SIGN_ON_REFUSED,
                           "An operator has disabled the sign-on of %s.", x->who.name);
    case VERDICT_ALREADY_EXISTS:
        return problem_set(&x->problem, PROBLEM_SIGN_ON_REFUSED,
                           "Your groups give the role %s, but %s has another. Ask an operator to "
                           "link you to a new name.",
                           role_name(x->who.role), x->who.name);
    case VERDICT_INVALID_STATE:
        return problem_set(&x->problem, PROBLEM_SIGN_ON_REFUSED,
                           "The state was already used, or a later one was. Sign on again.");
    case VERDICT_UNKNOWN_CURRENCY:
    case VERDICT_BAD_AMOUNT:
        return problem_set(&x->problem, PROBLEM_SIGN_ON_REFUSED,
                           "An allowance of your groups has an unknown currency or too many "
                           "decimals. The operator must correct the sso_file.");
    default:
        return -1;
    }
}

static int open_session(struct exchange *x, uint64_t started_ms)
{
    uint8_t random[SECRET_BYTES], hash[SECRET_HASH_BYTES];
    char secret[2 * SECRET_BYTES + 1], credential[ID_MAX + 1 + sizeof secret];
    struct bytes rights = {0};

    randombytes_buf(random, sizeof random);
    credential_hash(slice_of(sodium_bin2hex(secret, sizeof secret, random, sizeof random)), hash);
    rights_append(&x->who.rights, &rights);
    struct command c = {
        COMMAND_SIGN_ON,       .name = slice_of(x->who.key), .principal = slice_of(x->who.name),
        .role = x->who.role,   .secret_hash = hash,          .rights = slice_of_bytes(&rights),
        .until_ms = started_ms};
    int rc = commands_apply(x, &c) != 0 ? explain_rejection(x) : write_key(x, c.name);

    if (rc == 0) {
        snprintf(credential, sizeof credential, "%s.%s", x->who.key, secret);
        writer_put_string(&x->w, "credential", credential);
        writer_close_map(&x->w);
    }
    bytes_release(&rights);
    return rc;
}

static int finish(struct exchange *x, const struct sso_settings *settings, void *request)
{
    struct oidc_callback *callback = request;
    struct oidc_person person = {0};
    int rc = -1;

    if (oidc_finish(settings, x->api->resolver, callback, deadline_us(x), &person, &x->problem) ==
        0) {
        make_key_id(settings->issuer, person.token.subject, x->who.key);
        if (sso_settings_grant(settings, person.claims, &x->who.role, &x->who.rights,
                               &x->problem) == 0 &&
            find_principal(x, person.token.subject) == 0) {
            x->who.rights.expires_at_ms = time_now_ms() + settings->session_s * UINT64_C(1000);
            rc = open_session(x, callback->started_ms);
        }
    }
    oidc_person_release(&person);
    return rc;
}

int handle_sso_finish(struct exchange *x)
{
    struct oidc_callback callback;
    int rc = read_callback(x, 4, &callback) != 0 ? -1 : run_limited(x, finish, &callback);

    if (rc != 0 && x->problem.status == 403) {
        for (char *quote; (quote = strpbrk(x->problem.detail, "\"\\")) != NULL;) {
            *quote = '?'; /* a subject must not end the log line's field */
        }
        report(x->api->reporter, LEVEL_WARN, "sso", "sign-on refused",
               "key=%s from=%s request=%s why=\"%s\" remedy=\"if this person should have access, "
               "see docs/operating/single-sign-on.md\"",
               x->who.key[0] == '\0' ? "-" : x->who.key, x->remote, x->request_id,
               x->problem.detail);
    }
    return rc;
}

int handle_sso_sign_out(struct exchange *x)
{
    if (commands_apply(x, &(struct command){COMMAND_SIGN_OUT, .name = slice_of(x->who.key)}) != 0) {
        return x->problem.verdict != VERDICT_INVALID_STATE
                   ? -1
                   : problem_set(&x->problem, PROBLEM_FORBIDDEN,
                                 "An API key cannot sign out. An operator can disable it.");
    }
    writer_open_map(&x->w);
    writer_put_string(&x->w, "key", x->who.key);
    routing_put_applied(x);
    writer_close_map(&x->w);
    return 0;
}

static int link_by_operator(struct exchange *x, const struct sso_settings *settings, void *request)
{
    struct command c = *(const struct command *)request;
    char id[ID_MAX + 1];

    make_key_id(settings->issuer, c.id, id);
    c.name = slice_of(id);
    if (key_owner_check(x, &c, NULL, &(struct key_owner){0}) != 0 || commands_apply(x, &c) != 0) {
        if (x->problem.verdict == VERDICT_ALREADY_EXISTS) {
            snprintf(x->problem.detail, sizeof x->problem.detail,
                     "The principal has another role, or the subject is already linked. To link "
                     "it again, first disable the key %.40s.",
                     id);
        }
        return -1;
    }
    if (write_key(x, c.name) != 0) {
        return -1;
    }
    x->status = 201;
    writer_close_map(&x->w);
    return 0;
}

int handle_sso_link(struct exchange *x)
{
    struct link {
        struct command c;
        bool same_owner;
    } link = {.c.type = COMMAND_SSO_LINK};
    static const struct field fields[] = {
        {"principal", FIELD_ID, offsetof(struct link, c.principal), true},
        {"role", FIELD_ROLE, offsetof(struct link, c.role), true},
        {"subject", FIELD_LONG_ID, offsetof(struct link, c.id), true},
        {"same_owner", FIELD_BOOL, offsetof(struct link, same_owner), false},
    };

    if (fields_read(x->tree.root, fields, COUNT(fields), &link, &x->problem) != 0) {
        return -1;
    }
    if (link.c.role == ROLE_PROVIDER || link.c.role == ROLE_GATEWAY) {
        return field_wrong(&fields[1], "platform, operator or auditor", &x->problem);
    }
    return with_settings(x, link_by_operator, &link.c);
}
