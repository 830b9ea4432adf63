/* Reads the facts that plan.h describes. A missing fact counts as false, 0 or NULL. */
#ifndef FLORIN_CTL_DEPLOYMENT_FACTS_H
#define FLORIN_CTL_DEPLOYMENT_FACTS_H

#include <stdarg.h>

#include "cluster-config/ctl/base/ctl.h"

static inline bool flag(const json_t *object, const char *key)
{
    return json_is_true(json_object_get(object, key));
}

static inline json_int_t number(const json_t *object, const char *key)
{
    return json_integer_value(json_object_get(object, key));
}

__attribute__((format(printf, 2, 3))) static inline void say(json_t *list, const char *format, ...)
{
    va_list arguments;

    va_start(arguments, format);
    json_array_append_new(list, json_vsprintf(format, arguments));
    va_end(arguments);
}

static inline const json_t *facts_of(const json_t *host)
{
    return json_object_get(host, "facts");
}

#endif
