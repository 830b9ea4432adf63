#include "statemachine/rules/rules_cluster.h"
#include "statemachine/state/backfill.h"

#include "statemachine/state/rewind.h"
#include "statemachine/base/ledger_time.h"

int rules_upgrade(struct state *s, const struct command *c, struct decision *d, struct fault *fault)
{
    (void)d;
    if (c->scale > s->level) {
        s->level = c->scale;
    }
    if (s->level >= FEATURE_LEVEL_3 && s->level_3_seq == 0) {
        s->level_3_seq = s->seq + 1;
    }
    return backfill_step(s, BACKFILL_PER_COMMAND, fault);
}

int rules_reindex(struct state *s, const struct command *c, struct decision *d, struct fault *fault)
{
    (void)c;
    (void)d;
    return backfill_step(s, BACKFILL_PER_COMMAND, fault);
}

int rules_clock_reset(struct state *s, const struct command *c, struct decision *d,
                      struct fault *fault)
{
    bool agreed = s->entry_ms <= c->until_ms + CLOCK_STEP_MAX_MS &&
                  c->until_ms <= s->entry_ms + CLOCK_STEP_MAX_MS;
    bool ahead = s->clock_ms > s->entry_ms + CLOCK_STEP_MAX_MS;

    (void)d;
    return agreed && ahead ? state_rewind(s, s->entry_ms, fault) : 0;
}
