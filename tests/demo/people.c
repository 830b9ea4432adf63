/* Members of staff with scopes and an allowance. */
#include <stdlib.h>

#include "tests/demo/demo.h"

static void add_person(struct demo *d, const json_t *preset, const char *allowance,
                       char key[static CTL_KEY_MAX])
{
    struct ctl_reply reply = {0};
    char name[64];

    snprintf(name, sizeof name, "demo-%s", json_string_value(json_object_get(preset, "name")));
    demo_must(ctl_call(&d->ctl, "/v1/keys",
                       json_pack("{ss ss sO s[{ss ss}]}", "principal", name, "role", "platform",
                                 "scopes", json_object_get(preset, "scopes"), "allowance",
                                 "currency", CURRENCY, "amount", allowance),
                       &reply));
    snprintf(key, CTL_KEY_MAX, "%s", json_string_value(json_object_get(reply.body, "credential")));
    printf("  %-18s %s\n", name, key);
    ctl_reply_release(&reply);
}

void demo_add_people(struct demo *d)
{
    struct ctl_reply reply = {0};
    char key[CTL_KEY_MAX];
    json_t *preset;
    size_t i;

    demo_must(ctl_key_resolve(&d->ctl, CTL_OPERATOR));
    demo_must(ctl_call(&d->ctl, "/v1/staff-presets", NULL, &reply));
    printf("Staff keys, each with an allowance of 100 " CURRENCY " a day. They are shown once:\n");
    json_array_foreach(json_object_get(reply.body, "presets"), i, preset)
    {
        bool support = strcmp(json_string_value(json_object_get(preset, "name")), "support") == 0;

        add_person(d, preset, "100", support ? d->support_key : key);
    }
    ctl_reply_release(&reply);
    demo_must(ctl_key_resolve(&d->ctl, CTL_PLATFORM));
}

static bool is_final(struct ctl_retry *r, const struct ctl_reply *reply, struct fault *fault)
{
    (void)r;
    (void)fault;
    return !ctl_is_transient(reply);
}

/* ctl_send would report a request that waits for approval as a failure. */
void demo_support(struct demo *d, const char *method, const char *path, json_t *body)
{
    char *text = json_dumps(body, JSON_COMPACT);
    struct ctl_retry retry = {.is_final = is_final};
    struct ctl_reply reply = {0};

    memcpy(d->ctl.key, d->support_key, sizeof d->ctl.key);
    if (!ctl_retry(&d->ctl, &(struct ctl_request){method, path, .body = text}, &retry, &reply) ||
        reply.status >= 300) {
        exit(ctl_fail(CTL_REFUSED, "%s", retry.fault.text));
    }
    ctl_reply_release(&reply);
    free(text);
    json_decref(body);
    demo_must(ctl_key_resolve(&d->ctl, CTL_PLATFORM));
}
