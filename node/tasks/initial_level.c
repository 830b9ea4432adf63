#include "node/tasks/initial_level.h"

#include "statemachine/types/level.h"

enum {
    GRACE_MS = 2000, /* how long the first key waits for an absent founding member */
    RETRY_MS = 1000,
};

void initial_level_init(struct initial_level *task, unsigned level)
{
    *task = (struct initial_level){.level = level == 0 ? FEATURE_LEVEL_MAX : level};
}

/* Nobody waits for the outcome: success shows in the applied level. */
static void submit(struct gate *gate, unsigned level)
{
    struct ticket *t = ticket_new(TICKET_COMMANDS);
    struct command command;
    struct bytes encoded;

    command_upgrade(&command, level);
    bytes_init(&encoded);
    command_encode(&command, &encoded);
    frame_append(&t->in, encoded.base, encoded.len);
    bytes_release(&encoded);
    t->n_commands = 1;
    t->urgent = true;
    gate_hand_in(gate, t, RETRY_MS);
    ticket_release(t);
}

/* Only a leader that has applied the log it inherited knows that the ledger is empty. */
static bool leads_caught_up(struct initial_level *task, const struct replica *replica)
{
    const struct driver *driver = replica_driver(replica);

    if (!driver_is_leader(driver)) {
        task->catch_up_index = 0;
        return false;
    }
    if (task->catch_up_index == 0) {
        task->catch_up_index = driver_last_index(driver);
    }
    return replica_applied_index(replica) >= task->catch_up_index;
}

static void submit_if_supported(struct initial_level *task, struct replica *replica,
                                struct gate *gate, uint64_t now_ms)
{
    struct cluster_status s;
    bool all_present = true;

    replica_status(replica, &s);
    for (uint32_t i = 0; i < s.n_members; i++) {
        unsigned supported = s.members[i].max_feature_level;

        if (supported != 0 && supported < task->level) {
            task->level = supported;
        }
        all_present = all_present && supported != 0 && s.members[i].connected;
    }
    if (task->level <= s.feature_level) {
        task->level = 0;
    } else if (all_present) {
        submit(gate, task->level);
        task->retry_at_ms = now_ms + RETRY_MS;
    }
}

bool initial_level_advance(struct initial_level *task, struct replica *replica, struct gate *gate,
                           uint64_t now_ms)
{
    struct gate_view view;

    if (task->level == 0) {
        return true;
    }
    gate_view(gate, &view);
    /* Nothing is left to do if the level is reached, or if the ledger had keys before this node
     * found it empty: that cluster is not new. */
    if (view.feature_level >= task->level ||
        (task->found_new_ms == 0 && view.directory_version != 0)) {
        task->level = 0;
        return true;
    }
    if (task->found_new_ms == 0) {
        if (!leads_caught_up(task, replica)) {
            return true; /* the first key's own read waits for the same entries */
        }
        task->found_new_ms = now_ms;
    }
    if (now_ms >= task->retry_at_ms) {
        submit_if_supported(task, replica, gate, now_ms);
    }
    return task->level == 0 || task->retry_at_ms != 0 || now_ms >= task->found_new_ms + GRACE_MS;
}
