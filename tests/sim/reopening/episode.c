#include "tests/sim/reopening/episode.h"

#include "statemachine/types/outcome.h"
#include "tests/model/reopening/commands.h"

static const struct {
    enum command_type type;
    enum opening opening;
    enum verdict expected;
} steps[] = {
    {COMMAND_RESTORE, .expected = VERDICT_APPLIED},
    {COMMAND_BET, .expected = VERDICT_CLUSTER_CLOSED},
    {COMMAND_OPEN, OPENING_RESEND, VERDICT_APPLIED},
    {COMMAND_BET, .expected = VERDICT_DEFERRED},
    {COMMAND_OPEN, OPENING_PLAIN, VERDICT_UNRESOLVED},
    {COMMAND_OPEN, OPENING_FORCED, VERDICT_APPLIED},
    {COMMAND_OPEN, OPENING_RESEND, VERDICT_ALREADY_OPEN},
};

enum { STEPS = sizeof steps / sizeof *steps };

void episode_write(struct world *w, struct ticket *t)
{
    for (unsigned i = 0; i < STEPS; i++) {
        struct command c = {steps[i].type, .origin = random_next(&w->random)};
        struct bytes payload = {0}, encoded = {0};

        if (c.type == COMMAND_RESTORE) {
            write_restore(&c, &payload, true);
        } else if (c.type == COMMAND_OPEN) {
            write_open(&c, &payload, steps[i].opening);
        } else {
            c.principal = c.id = c.player = c.currency = slice_of("lost");
            c.amount.digits = 1;
        }
        command_encode(&c, &encoded);
        frame_append(&t->in, encoded.base, encoded.len);
        t->n_commands++;
        bytes_release(&payload);
        bytes_release(&encoded);
    }
}

/* A node may put the ticket into the log twice. The second time, the changes of phase repeat their
 * outcomes without effect, and the bets meet an open cluster. */
void episode_check(struct world *w, const struct ticket *t)
{
    struct cursor frames = cursor_of(t->out.base, t->out.len);

    for (unsigned i = 0; i < STEPS; i++) {
        struct outcome o;
        struct fault fault;
        struct slice frame;

        if (!frame_next(&frames, &frame) ||
            outcome_decode(frame.base, frame.len, &o, &fault) != 0) {
            world_fail(w, "step %u of a reopening has no outcome", i);
            return;
        }
        if (o.verdict != steps[i].expected &&
            (steps[i].type != COMMAND_BET || o.verdict != VERDICT_UNKNOWN_CURRENCY)) {
            world_fail(w, "step %u of a reopening gives %s", i, verdict_code(o.verdict));
        }
        w->counts[COUNT_DEFERRAL] += o.verdict == VERDICT_DEFERRED;
    }
}
