/* Finds the route of a provider's request, and reads the request's fields for a dialect's parser.
 *
 * The first error is kept as the request's problem, and every later read returns an empty value. A
 * parser can therefore read all of its fields without checking each one, and the provider is told
 * about the first wrong field. An amount is passed on as decimal text and never as a float, so no
 * digit is lost. */
#include "api/dialect/dialect.h"
#include "api/request/exponent.h"
#include "api/request/parameters.h"

#define AMOUNT_RULE "a decimal amount that is not negative, of at most 64 characters"

bool call_failed(const struct call *call)
{
    return call->x->problem.status != 0;
}

void call_expect(struct call *call, const char *field, const char *expected)
{
    if (!call_failed(call)) {
        problem_set(&call->x->problem, PROBLEM_MALFORMED, "%s: expected %s", field, expected);
    }
}

static bool path_matches(const char *pattern, struct slice path, struct slice *id)
{
    const char *star = strchr(pattern, '*');

    if (star == NULL) {
        return slice_is(path, pattern);
    }
    size_t before = (size_t)(star - pattern), after = strlen(star + 1);

    if (path.len <= before + after || memcmp(path.base, pattern, before) != 0 ||
        memcmp(path.base + path.len - after, star + 1, after) != 0) {
        return false;
    }
    *id = (struct slice){path.base + before, path.len - before - after};
    return memchr(id->base, '/', id->len) == NULL;
}

const struct dialect_route *dialect_route_of(const struct dialect *dialect, struct slice path,
                                             struct slice *id)
{
    /* A provider may join a base URL that ends in a slash with a path that starts with one. */
    while (path.len > 0 && path.base[0] == '/') {
        path = (struct slice){path.base + 1, path.len - 1};
    }
    for (const struct dialect_route *route = dialect->routes; route->path != NULL; route++) {
        if (path_matches(route->path, path, id)) {
            return route;
        }
    }
    return NULL;
}

struct slice call_path_id(struct call *call)
{
    char *id = call->storage.player;

    return slice_of(parameters_decode_long_id(call->path_id, id) == 0 ? id : "");
}

const struct value *call_body(struct call *call)
{
    struct exchange *x = call->x;
    struct problem later;

    if (call->route != NULL && call->route->is_get) {
        return NULL;
    }
    if (call->body.root == NULL && x->body.len <= call->dialect->body_max) {
        call->dialect->decode(x->body, &call->body, call_failed(call) ? &later : &x->problem);
    }
    return call->body.root;
}

const struct value *call_field(struct call *call, const struct value *object, const char *name,
                               enum value_kind kind, enum presence presence)
{
    static const char *const kinds[] = {
        [VALUE_BOOL] = "true or false", [VALUE_INTEGER] = "a 64-bit integer",
        [VALUE_REAL] = "a number",      [VALUE_TEXT] = "a string",
        [VALUE_LIST] = "an array",      [VALUE_MAP] = "an object",
    };
    const struct value *value = value_get(object, name);

    if (call_failed(call)) {
        return NULL;
    }
    if (value_is(value, kind)) {
        return value;
    }
    if (value != NULL || presence == REQUIRED) {
        call->wrong_type = value != NULL;
        call_expect(call, name, kinds[kind]);
    }
    return NULL;
}

struct slice call_text(struct call *call, const struct value *object, const char *name,
                       enum presence presence)
{
    struct slice text = value_text(call_field(call, object, name, VALUE_TEXT, presence));

    if (text.len == 0 && presence == REQUIRED) {
        call_expect(call, name, "a string that is not empty");
    }
    return text;
}

bool call_flag(struct call *call, const struct value *object, const char *name)
{
    const struct value *value = call_field(call, object, name, VALUE_BOOL, OPTIONAL);

    return value != NULL && value->boolean;
}

struct slice call_amount_scaled(struct call *call, const struct value *object, const char *name,
                                uint8_t scale)
{
    const struct value *value = call_field(call, object, name, VALUE_INTEGER, REQUIRED);

    if (value == NULL || value->integer < 0) {
        call_expect(call, name, "an amount that is not negative");
        return slice_of("");
    }
    money_format(value->integer, scale, call->storage.amount);
    return slice_of(call->storage.amount);
}

static struct slice read_decimal(struct call *call, const char *name, const struct value *value)
{
    if (value == NULL) {
        return slice_of("");
    }
    struct slice amount =
        exponent_expand((struct slice){value->text, value->n}, call->storage.amount);

    if (amount.len == 0) {
        call_expect(call, name, AMOUNT_RULE);
    }
    return amount;
}

struct slice call_amount_number(struct call *call, const struct value *object, const char *name)
{
    if (value_is(value_get(object, name), VALUE_INTEGER)) {
        return call_amount_scaled(call, object, name, 0);
    }
    return read_decimal(call, name, call_field(call, object, name, VALUE_REAL, REQUIRED));
}

struct slice call_amount_text(struct call *call, const struct value *object, const char *name)
{
    return read_decimal(call, name, call_field(call, object, name, VALUE_TEXT, REQUIRED));
}
