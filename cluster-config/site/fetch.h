/* One GET request to a node. One thread. */
#ifndef FLORIN_SITE_FETCH_H
#define FLORIN_SITE_FETCH_H

#include <jansson.h>

#include "statemachine/base/bytes.h"
#include "statemachine/base/report.h"

/* Returns the JSON body of a 200 response, which the caller owns, or NULL with the fault. `key` is
 * an API key, or NULL. The variable FLORIN_CA names the certificate authority for HTTPS. */
json_t *site_fetch(const char *url, const char *path, const char *key, struct fault *fault);

/* The field's text, or "" without one. It borrows from the object. */
static inline const char *text_at(const json_t *object, const char *field)
{
    const char *text = json_string_value(json_object_get(object, field));

    return text == NULL ? "" : text;
}

static inline uint64_t number_at(const json_t *object, const char *field)
{
    return (uint64_t)json_integer_value(json_object_get(object, field));
}

static inline bool true_at(const json_t *object, const char *field)
{
    return json_is_true(json_object_get(object, field));
}

#endif
