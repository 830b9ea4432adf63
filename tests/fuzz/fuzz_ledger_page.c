/* A page of the ledger or the audit log as florinctl reads and writes it, on any bytes. The JSON
 * that it writes is jansson's, and the hashed look-up of a member agrees with the plain one. */
#include <jansson.h>
#include <stdlib.h>

#include "api/codec/body.h"
#include "cluster-config/ctl/base/json_text.h"
#include "cluster-config/verify/ledger_json.h"
#include "cluster-config/verify/members.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

/* jansson rounds such a number, and json_text keeps its digits. The API sends none. */
/* NOLINTNEXTLINE(misc-no-recursion): the parser bounds the depth */
static bool has_real(const struct value *v)
{
    bool found = v->kind == VALUE_REAL;

    for (v = value_first(v); v != NULL && !found; v = v->next) {
        found = has_real(v);
    }
    return found;
}

static void check_text(struct slice text, const struct value *root)
{
    json_t *json = json_loadb(text.base, text.len, JSON_DECODE_ANY | JSON_REJECT_DUPLICATES, NULL);
    char *expected = json_dumps(json, JSON_COMPACT | JSON_ENCODE_ANY);
    struct bytes written = {0};

    json_text_append(&written, root);
    if (!slice_is(slice_of_bytes(&written), expected)) {
        abort();
    }
    bytes_release(&written);
    free(expected);
    json_decref(json);
}

static void check_item(const struct value *item)
{
    struct metadata_builder metadata;
    struct members members;
    struct action action;
    struct record record;
    struct fault fault;

    members_init(&members, item);
    for (const struct value *v = value_first(item); v != NULL; v = v->next) {
        char *name = strndup(v->key.len > 0 ? v->key.base : "", v->key.len);

        if (members_find(&members, name) != value_member(item, name)) {
            abort();
        }
        free(name);
    }
    ledger_record_from_json(item, &record, &metadata, &fault);
    ledger_action_from_json(item, &action, &fault);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    const struct slice text = {(const char *)data, size};
    struct problem problem;
    struct tree tree = {0};

    if (body_parse_response(text, VALUES_MAX, &tree, &problem) != 0) {
        return 0;
    }
    if (!has_real(tree.root)) {
        check_text(text, tree.root);
    }
    for (const struct value *v = value_first(value_first(tree.root)); v != NULL; v = v->next) {
        check_item(v);
    }
    tree_release(&tree);
    return 0;
}
