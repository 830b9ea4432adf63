#include "api/request/clear.h"

#include "statemachine/base/split.h"

static bool lists(const struct value *list, struct slice field)
{
    const struct value *v = value_first(list);

    while (v != NULL && !slice_equal(value_text(v), field)) {
        v = v->next;
    }
    return v != NULL;
}

bool clear_names(const struct value *body, const char *field)
{
    return lists(value_get(body, "clear"), slice_of(field));
}

static int check(const struct value *body, const char *clearable, bool ignores_empty_lists,
                 struct problem *problem)
{
    const struct value *list = value_get(body, "clear");
    uint32_t known = 0;

    for (struct slice rest = slice_of(clearable); rest.len > 0; slice_cut(&rest, ' ')) {
        known += lists(list, slice_cut(&rest, ','));
    }
    if (list != NULL && (list->kind != VALUE_LIST || list->n != known)) {
        return problem_set(problem, PROBLEM_MALFORMED,
                           "clear: expected a list of these fields, each at most once: %s",
                           clearable);
    }
    for (const struct value *v = value_first(body); v != NULL; v = v->next) {
        /* A generated client may send an empty object for a field that its caller did not set. */
        const bool may_be_empty =
            v->kind == VALUE_MAP || (v->kind == VALUE_LIST && ignores_empty_lists);
        const bool is_set = v->kind != VALUE_NULL && !(may_be_empty && v->n == 0);

        if (is_set && lists(list, v->key)) {
            return problem_set(problem, PROBLEM_MALFORMED,
                               "%.*s: either set this field or name it in clear", (int)v->key.len,
                               v->key.base);
        }
    }
    return 0;
}

int clear_check(const struct value *body, const char *clearable, struct problem *problem)
{
    return check(body, clearable, false, problem);
}

int clear_check_lists(const struct value *body, const char *clearable, struct problem *problem)
{
    return check(body, clearable, true, problem);
}
