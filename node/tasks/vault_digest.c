/* Computes the digests of the store's tables at a given log index, so that replicas can be compared
 * at the same position.
 *
 * The calling thread opens a view of the last checkpoint, and applies the log up to that index in
 * the view's own memory. So the main loop need not stop at the index, and does none of the work. If
 * the checkpoint is already beyond the index, the result is VAULT_PASSED. */
#include "node/tasks/vault_private.h"

#include "consensus/replica/entry.h"

struct catch_up {
    struct machine *view;
    struct node_vault *vault;
    struct work_pace pace;
    struct fault *fault;
    bool failed;
};

static bool proceeds(void *context)
{
    struct catch_up *c = context;

    pace_yield(&c->pace);
    return !vault_asked_to_leave(c->vault);
}

static int apply_commands(struct catch_up *c, const struct log_entry *entry)
{
    struct entry_header header;
    struct cursor frames;
    struct slice command;
    int rc = entry_decode(entry->data, entry->len, &header, &frames, c->fault);

    while (rc == 0 && header.count-- > 0 && frame_next(&frames, &command)) {
        rc = machine_apply(c->view, entry->index, header.time_ms, command.base, command.len, NULL,
                           c->fault);
    }
    return rc;
}

static bool apply_entry(void *context, const struct log_entry *entry)
{
    struct catch_up *c = context;

    c->failed = (entry->type == LOG_COMMAND && apply_commands(c, entry) != 0) ||
                machine_end_entry(c->view, entry->index, entry->term, c->fault) != 0;
    return !c->failed && proceeds(c);
}

static enum vault_result digest_view(struct catch_up *c, uint64_t index,
                                     struct table_digest digests[TABLE_COUNT])
{
    uint64_t first = machine_applied_index(c->view) + 1;

    if ((first <= index &&
         log_scan(*c->vault->options.log, first, index, apply_entry, c, c->fault) < 0) ||
        c->failed) {
        return VAULT_BROKEN;
    }
    if (machine_applied_index(c->view) != index) {
        return VAULT_PASSED;
    }
    return machine_table_digests(c->view, (struct store_watch){proceeds, c}, digests, c->fault) == 0
               ? VAULT_OK
               : VAULT_BROKEN;
}

enum vault_result vault_digest(void *impl, uint64_t index, struct table_digest digests[TABLE_COUNT],
                               struct fault *fault)
{
    struct node_vault *v = impl;
    struct catch_up c = {.vault = v, .pace = pace_begin(v->options.pressure), .fault = fault};
    struct machine *machine;
    enum vault_result result = vault_enter(v, &v->digesting, &machine);

    if (result != VAULT_OK) {
        return result;
    }
    result =
        machine_view(machine, &c.view, fault) != 0 ? VAULT_BROKEN : digest_view(&c, index, digests);
    machine_close(c.view);
    if (vault_asked_to_leave(v)) {
        result = VAULT_AWAY;
    }
    vault_leave(v, &v->digesting);
    return result;
}
