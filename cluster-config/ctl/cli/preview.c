/* The options and the output of a preview; preview.h has the contract. */
#include "cluster-config/ctl/cli/preview.h"

#include <stdckdint.h>

#include "statemachine/types/money.h"

void ctl_put_preview(const struct ctl *ctl, json_t *body)
{
    const char *most = ctl_option(ctl, "max-write-off");

    if (ctl_flag(ctl, "dry-run")) {
        json_object_set_new(body, "dry_run", json_true());
    }
    if (most != NULL) {
        json_t *text = json_string(most);

        /* Invalid UTF-8 is sent as "", which the server refuses. Leaving the member out would let
         * the operation run without a maximum. */
        json_object_set_new(body, "max_write_off", text != NULL ? text : json_string(""));
    }
}

static json_t *row_of(const json_t *effect, const char *name)
{
    const char *before = ctl_text(json_object_get(effect, "before"), name);
    const char *change = ctl_text(effect, name);
    char after[AMOUNT_TEXT_MAX] = "";
    wide_sum minor, change_minor;
    uint8_t scale;

    if (money_parse(slice_of(before), &minor, &scale) == 0 &&
        money_parse(slice_of(change), &change_minor, &scale) == 0 &&
        !ckd_add(&minor, minor, change_minor)) {
        money_format(minor, scale, after);
    }
    return json_pack("{ss ss ss ss ss}", "currency", ctl_text(effect, "currency"), "funds", name,
                     "before", before, "change", change, "after", after);
}

int ctl_finish_preview(const struct ctl *ctl, int rc, struct ctl_reply *reply)
{
    static const char *const names[] = {"available", "held", "bonus", "debt", "written_off", NULL};
    static const char *const columns[] = {"currency", "funds", "before", "change", "after", NULL};
    const json_t *effects = json_object_get(reply->body, "effects");

    if (ctl->options.json || json_array_size(effects) == 0) {
        return ctl_finish(ctl, rc, reply);
    }
    json_t *rows = json_array();

    for (size_t i = 0; i < json_array_size(effects); i++) {
        for (const char *const *name = names; *name != NULL; name++) {
            json_array_append_new(rows, row_of(json_array_get(effects, i), *name));
        }
    }
    json_object_del(reply->body, "effects");
    rc = ctl_finish(ctl, rc, reply);
    if (rc == CTL_OK) {
        putchar('\n');
        rc = ctl_show_rows(rows, columns);
    }
    json_decref(rows);
    return rc;
}
