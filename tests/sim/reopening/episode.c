#include "tests/sim/reopening/episode.h"

#include "tests/model/reopening/commands.h"
#include "tests/sim/sim_check.h"
#include "tests/sim/sim_node.h"

static void add(struct world *w, struct ticket *t, enum command_type type, enum opening opening)
{
    struct command c = {type, .origin = random_next(&w->random)};
    struct bytes payload = {0}, encoded = {0};

    if (type == COMMAND_RESTORE) {
        write_restore(&c, &payload, true);
    } else {
        write_open(&c, &payload, opening);
    }
    command_encode(&c, &encoded);
    frame_append(&t->in, encoded.base, encoded.len);
    t->n_commands++;
    bytes_release(&payload);
    bytes_release(&encoded);
}

void episode_write(struct world *w, struct ticket *t)
{
    if (w->check->phase == CLUSTER_OPEN) {
        add(w, t, COMMAND_RESTORE, 0);
    } else if (w->check->phase == CLUSTER_CLOSED) {
        add(w, t, COMMAND_OPEN, OPENING_RESEND);
    } else if (!w->calm && random_chance(&w->random, 500)) {
        add(w, t, COMMAND_OPEN, OPENING_WAIVE);
    } else {
        add(w, t, COMMAND_OPEN, OPENING_WAIVE);
        add(w, t, COMMAND_OPEN, OPENING_PLAIN);
        add(w, t, COMMAND_OPEN, OPENING_FORCED);
    }
}

bool episode_postpones(const struct outcome *o)
{
    return o->verdict == VERDICT_CLUSTER_CLOSED || o->verdict == VERDICT_DEFERRED ||
           (o->verdict == VERDICT_ROLLED_BACK && o->has_record && o->record.seq == 0);
}

static bool must_wait(enum cluster_phase phase, enum command_type type)
{
    bool external = type == COMMAND_BET || type == COMMAND_WIN || type == COMMAND_ROLLBACK ||
                    type == COMMAND_ATOMIC || type == COMMAND_PLAY || type == COMMAND_DEPOSIT;

    return phase != CLUSTER_OPEN &&
           (type == COMMAND_SESSION_OPEN || (external && phase == CLUSTER_CLOSED));
}

void episode_check(struct world *w, struct node *n, struct slice command, const struct outcome *o)
{
    enum cluster_phase phase = machine_reopening(n->machine)->phase;
    bool recorded = machine_sequence(n->machine) > w->check->n_ledger;
    struct command c;
    struct fault fault;

    if (command_decode(command.base, command.len, &c, &fault) != 0) {
        return;
    }
    bool wrong =
        phase == CLUSTER_OPEN ? episode_postpones(o) : recorded && !verdict_is_success(o->verdict);

    if (wrong || (must_wait(phase, c.type) && o->verdict != VERDICT_CLUSTER_CLOSED)) {
        world_fail(w, "a %s gets %s in the phase %s", command_type_name(c.type),
                   verdict_code(o->verdict), cluster_phase_name(phase));
    }
    w->check->phase = phase;
    w->check->has_waiver = phase == CLUSTER_RESEND && machine_reopening(n->machine)->waived > 0;
    w->check->restore = c.type == COMMAND_RESTORE ? c.origin : w->check->restore;
    w->counts[COUNT_DEFERRAL] += o->verdict == VERDICT_DEFERRED;
}
