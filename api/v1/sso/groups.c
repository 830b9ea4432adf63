/* Finds a person's groups among the identity provider's claims; groups.h has the contract.
 *
 * A person's groups decide their access, and identity providers send groups in different shapes. A
 * name must match exactly, in case too. A claim that is missing or has an unknown shape names no
 * group, and so gives no access.
 *
 * Such a denial is hard to trace from outside. So the refusal says whether the claim was
 * missing, empty, left out because the person has too many groups, or had only other groups. */
#include "api/v1/sso/groups.h"

constexpr int NAMES_TEXT_MAX = 90;

/* A claim's name may itself have dots, as a URL or a client id does, so `path` cannot simply be
 * split at each dot. */
/* NOLINTNEXTLINE(misc-no-recursion): a tree's depth is bounded */
const struct value *groups_find(const struct value *claims, struct slice path)
{
    const struct value *nested = NULL;

    for (const struct value *m = value_is(claims, VALUE_MAP) ? claims->first : NULL; m != NULL;
         m = m->next) {
        size_t len = m->key.len;

        if (slice_equal(m->key, path) && m->kind != VALUE_NULL) {
            return m;
        }
        if (nested == NULL && len < path.len && path.base[len] == '.' &&
            slice_equal(m->key, (struct slice){path.base, len})) {
            nested = groups_find(m, (struct slice){path.base + len + 1, path.len - len - 1});
        }
    }
    return nested;
}

/* The group that a member of `groups` names; its base is NULL if there is none. ZITADEL sends an
 * object with a member for each role, and lists the role's organizations under that member. */
static struct slice name_of(const struct value *groups, const struct value *member)
{
    if (groups->kind == VALUE_LIST) {
        return value_text(member);
    }
    return member->kind == VALUE_MAP && member->n > 0 ? member->key : (struct slice){NULL, 0};
}

bool groups_include(const struct value *groups, struct slice name)
{
    for (const struct value *g = value_first(groups); g != NULL; g = g->next) {
        if (name_of(groups, g).base != NULL && slice_equal(name_of(groups, g), name)) {
            return true;
        }
    }
    return value_is(groups, VALUE_TEXT) && slice_equal(value_text(groups), name);
}

static void list_names(const struct value *groups, struct bytes *out)
{
    bytes_append(out, value_text(groups).base, value_text(groups).len);
    for (const struct value *g = value_first(groups); g != NULL; g = g->next) {
        struct slice name = name_of(groups, g);

        bytes_append(out, ", ", out->len > 0 && name.len > 0 ? 2 : 0);
        bytes_append(out, name.base, name.len);
    }
}

static int explain_absence(const struct value *claims, const char *path, const char *source,
                           struct problem *problem)
{
    if (value_get(value_get(claims, "_claim_names"), path) != NULL ||
        (strcmp(path, "groups") == 0 && value_get(claims, "hasgroups") != NULL)) {
        return problem_set(problem, PROBLEM_SIGN_ON_REFUSED,
                           "You are in too many groups, so the identity provider sent none (group "
                           "overage). Its administrator must send only the groups that are "
                           "assigned to Florin, or use app roles.");
    }
    return problem_set(problem, PROBLEM_SIGN_ON_REFUSED,
                       "The %s has no claim %.80s. Either you are in no group, or the operator "
                       "must check groups_claim, userinfo and scope in the sso_file.",
                       source, path);
}

int groups_explain(const struct value *claims, const char *path, const char *source,
                   struct problem *problem)
{
    const struct value *groups = groups_find(claims, slice_of(path));
    struct bytes names = {0};

    if (groups == NULL) {
        return explain_absence(claims, path, source, problem);
    }
    list_names(groups, &names);
    if (names.len == 0) {
        problem_set(problem, PROBLEM_SIGN_ON_REFUSED,
                    "The %s's claim %.80s names no group: it is empty, or is not a list of names.",
                    source, path);
    } else {
        problem_set(problem, PROBLEM_SIGN_ON_REFUSED,
                    "The %s's claim %.60s names no group that has access to Florin. It has: %.*s%s",
                    source, path, (int)(names.len < NAMES_TEXT_MAX ? names.len : NAMES_TEXT_MAX),
                    (const char *)names.base, names.len > NAMES_TEXT_MAX ? "..." : ".");
    }
    bytes_release(&names);
    return -1;
}
