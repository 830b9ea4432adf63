/* Reads the settings of single sign-on, and turns a person's groups into a role and rights.
 *
 * The form of every group is checked whenever the file is read, so one malformed group stops all
 * sign-ons at this node. Only the ledger knows the currencies, so an allowance with an unknown
 * currency or too many decimals shows only when a member of its group signs on. A group grants
 * either the role platform with scopes, or the role operator or auditor. A platform group always
 * limits what its members may move: without an allowance, the limit is zero. Allowances do not add
 * up. Groups that allow 500 and 200 EUR together allow 500 EUR.
 *
 * The file holds the client secret. It must therefore pass private_file_check, and its text is
 * wiped from memory on release. */
#include "api/v1/sso/settings.h"

#include <errno.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>

#include "api/codec/body.h"
#include "api/request/fields.h"
#include "api/v1/sso/fetch.h"
#include "api/v1/sso/groups.h"
#include "api/v1/staff/key_rights.h"
#include "statemachine/base/private_file.h"

enum { SESSION_S_DEFAULT = 8 * 3600, SESSION_S_MAX = 24 * 3600 };

#define AT(member) offsetof(struct sso_settings, member)

static const struct {
    struct field field;
    const char *fallback;
} texts[] = {
    {{"issuer", FIELD_SKIP, AT(issuer), true}, NULL},
    {{"client_id", FIELD_SKIP, AT(client_id), true}, NULL},
    {{"client_secret", FIELD_SKIP, AT(client_secret), true}, NULL},
    {{"ca_file", FIELD_SKIP, AT(ca_file), false}, NULL},
    {{"scope", FIELD_SKIP, AT(scope), false}, "openid profile"},
    {{"groups_claim", FIELD_SKIP, AT(groups_claim), false}, "groups"},
    {{"prompt", FIELD_SKIP, AT(prompt), false}, "login"},
};

constexpr int TEXTS = sizeof texts / sizeof *texts;

static char **text_of(struct sso_settings *s, size_t i)
{
    return (char **)(void *)((char *)s + texts[i].field.offset);
}

static int read_fields(struct sso_settings *s, struct problem *problem)
{
    struct field fields[TEXTS + 4] = {
        [TEXTS] = {"session_s", FIELD_TTL, AT(session_s), false},
        {"groups", FIELD_SKIP, 0, true},
        {"userinfo", FIELD_BOOL, AT(userinfo), false},
        {"trusted_audiences", FIELD_LIST, AT(trusted_audiences), false},
    };

    for (size_t i = 0; i < TEXTS; i++) {
        fields[i] = texts[i].field;
    }
    if (fields_read(s->tree.root, fields, TEXTS + 4, s, problem) != 0) {
        return -1;
    }
    for (size_t i = 0; i < TEXTS; i++) {
        const struct value *given = value_get(s->tree.root, fields[i].name);
        struct slice text = given != NULL ? value_text(given) : slice_of(texts[i].fallback);

        if (given == NULL && text.len == 0 && !fields[i].required) {
            continue;
        }
        if (text.len == 0 || text.len > SSO_TEXT_MAX) {
            return field_wrong(&fields[i], "a string of 1 to 1024 bytes", problem);
        }
        *text_of(s, i) = strndup(text.base, text.len);
        if (*text_of(s, i) == NULL) {
            return problem_set(problem, PROBLEM_INTERNAL, "out of memory");
        }
    }
    return 0;
}

/* A key that states no allowance is unlimited. A platform group that states none is limited, with
 * an allowance of zero. */
static int read_group(const struct value *group, enum role *role, struct rights *rights,
                      struct problem *problem)
{
    static const struct field fields[] = {
        {"role", FIELD_ROLE, 0, true},
        {"scopes", FIELD_SKIP, 0, false},
        {"allowance", FIELD_SKIP, 0, false},
    };
    uint32_t sets;

    if (!value_is(group, VALUE_MAP)) {
        return problem_set(problem, PROBLEM_MALFORMED, "expected an object with a role");
    }
    if (fields_read(group, fields, sizeof fields / sizeof *fields, role, problem) != 0 ||
        key_rights_read(group, rights, &sets, problem) != 0) {
        return -1;
    }
    if (*role == ROLE_PLATFORM && rights->scoped) {
        rights->limited = true;
        return 0;
    }
    return (*role == ROLE_OPERATOR || *role == ROLE_AUDITOR) && !rights_restrict(rights)
               ? 0
               : problem_set(problem, PROBLEM_MALFORMED,
                             "expected the role platform with scopes, or operator or auditor "
                             "without scopes and allowance");
}

static int check_groups(const struct value *groups, struct fault *fault)
{
    struct problem problem;
    struct rights rights;
    enum role role;

    if (!value_is(groups, VALUE_MAP)) {
        return fault_set(fault, "groups: expected an object with a member for each group");
    }
    for (const struct value *g = value_first(groups); g != NULL; g = g->next) {
        if (read_group(g, &role, &rights, &problem) != 0) {
            return fault_set(fault, "group %.*s: %s", (int)g->key.len, g->key.base, problem.detail);
        }
    }
    return 0;
}

int sso_settings_parse(struct slice text, struct sso_settings *s, struct fault *fault)
{
    struct problem problem;

    *s = (struct sso_settings){.session_s = SESSION_S_DEFAULT};
    bytes_append(&s->text, text.base, text.len);
    /* The parser's message is not passed on, because it may quote the client secret. */
    if (text.len == 0 || body_parse(slice_of_bytes(&s->text), FORM_JSON, &s->tree, &problem) != 0) {
        return fault_set(fault, "expected a JSON object, without comments or repeated members");
    }
    if (read_fields(s, &problem) != 0) {
        return fault_set(fault, "%s", problem.detail);
    }
    if (url_classify(s->issuer) == URL_INVALID || strchr(s->issuer, '?') != NULL) {
        return fault_set(fault, "issuer: expected an https URL without a query; http is allowed "
                                "only on loopback");
    }
    if (s->session_s > SESSION_S_MAX) {
        return fault_set(fault, "session_s: expected at most %d", SESSION_S_MAX);
    }
    for (const struct value *a = value_first(s->trusted_audiences); a != NULL; a = a->next) {
        if (value_text(a).len == 0) {
            return fault_set(fault, "trusted_audiences: expected a list of strings");
        }
    }
    s->groups = value_get(s->tree.root, "groups");
    return check_groups(s->groups, fault);
}

static int read_file(const char *path, struct bytes *text, struct fault *fault)
{
    if (private_file_check(path, fault) != 0) {
        return -1;
    }
    FILE *file = fopen(path, "re");

    if (file == NULL) {
        return fault_set(fault, "%s: cannot be opened: %s", path, strerror(errno));
    }
    bytes_reserve(text, SSO_FILE_MAX + 1);
    text->len = fread(text->base, 1, SSO_FILE_MAX + 1, file);
    bool failed = ferror(file) != 0;

    (void)fclose(file);
    return failed || text->len > SSO_FILE_MAX
               ? fault_set(fault, "%s: expected a readable file of at most 64 KiB", path)
               : 0;
}

static void wipe(struct bytes *text)
{
    if (text->len > 0) {
        sodium_memzero(text->base, text->len);
    }
    bytes_release(text);
}

int sso_settings_load(const char *path, struct sso_settings *s, struct fault *fault)
{
    struct bytes text = {0};
    struct fault why;
    int rc = read_file(path, &text, fault);

    *s = (struct sso_settings){0};
    if (rc == 0 && sso_settings_parse(slice_of_bytes(&text), s, &why) != 0) {
        rc = fault_set(fault, "%s: %s", path, why.text);
    }
    wipe(&text);
    return rc;
}

void sso_settings_release(struct sso_settings *s)
{
    if (s->client_secret != NULL) {
        sodium_memzero(s->client_secret, strlen(s->client_secret));
    }
    for (size_t i = 0; i < TEXTS; i++) {
        free(*text_of(s, i));
    }
    tree_release(&s->tree);
    wipe(&s->text);
}

static bool is_greater(struct decimal a, struct decimal b)
{
    return decimal_at_largest_scale(a) > decimal_at_largest_scale(b);
}

static int raise_allowance(struct rights *r, const struct allowance *to)
{
    for (struct allowance *a = r->allowances; a < r->allowances + r->n_allowances; a++) {
        if (strcmp(a->currency, to->currency) == 0) {
            if (is_greater(to->amount, a->amount)) {
                a->amount = to->amount;
            }
            return 0;
        }
    }
    return rights_allow(r, slice_of(to->currency), to->amount);
}

int sso_settings_grant(const struct sso_settings *s, const struct value *claims, enum role *role,
                       struct rights *rights, struct problem *problem)
{
    const struct value *groups = groups_find(claims, slice_of(s->groups_claim));

    *role = ROLE_NONE;
    *rights = (struct rights){0};
    for (const struct value *g = value_first(s->groups); g != NULL; g = g->next) {
        struct rights granted = {0};
        enum role its_role = ROLE_NONE;

        if (!groups_include(groups, g->key) || read_group(g, &its_role, &granted, problem) != 0) {
            continue;
        }
        if (*role != ROLE_NONE && *role != its_role) {
            return problem_set(problem, PROBLEM_SIGN_ON_REFUSED,
                               "Your groups give two roles, %s and %s. Ask to be removed from one.",
                               role_name(*role), role_name(its_role));
        }
        *role = its_role;
        rights->scoped = rights->limited = granted.scoped;
        rights->scopes |= granted.scopes;
        for (uint8_t i = 0; i < granted.n_allowances; i++) {
            if (raise_allowance(rights, &granted.allowances[i]) != 0) {
                return problem_set(problem, PROBLEM_SIGN_ON_REFUSED,
                                   "Your groups have allowances in more than %d currencies.",
                                   ALLOWANCES_MAX);
            }
        }
    }
    return *role != ROLE_NONE
               ? 0
               : groups_explain(claims, s->groups_claim,
                                s->userinfo ? "UserInfo response" : "ID token", problem);
}
