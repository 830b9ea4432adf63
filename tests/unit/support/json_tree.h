/* Reads a jansson value, which a test can change, with the parser that florinctl uses. */
#ifndef FLORIN_TESTS_JSON_TREE_H
#define FLORIN_TESTS_JSON_TREE_H

#include <jansson.h>
#include <stdlib.h>

#include "api/codec/body.h"

/* Starts as all zeros. */
struct json_tree {
    char *text;
    struct tree tree;
};

static inline void json_tree_release(struct json_tree *t)
{
    tree_release(&t->tree);
    free(t->text);
    t->text = NULL;
}

/* Replaces the tree, and returns its root. */
static inline const struct value *json_tree_read(struct json_tree *t, const json_t *json)
{
    struct problem problem;

    json_tree_release(t);
    t->text = json_dumps(json, JSON_ENCODE_ANY);
    body_parse_response(slice_of(t->text), VALUES_MAX, &t->tree, &problem);
    return t->tree.root;
}

#endif
