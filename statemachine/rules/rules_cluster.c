/* Rules for commands about the cluster as a whole; rules_cluster.h has the contract.
 *
 * The feature level and ledger time decide the outcomes of later commands. They therefore change
 * only through the log, at the same point on every replica. An upgrade, a reindex and a clock reset
 * are each safe to repeat. None of them rejects, so a success does not show that anything has
 * changed.
 *
 * An upgrade notes the first seq of levels 3 and 4, because the rules must still tell older records
 * from newer ones. It indexes only a bounded part of the old data (state/backfill.h). An upgrade to
 * level 4 or higher also stops the expiry of each withdrawal whose confirmation awaits approval. A
 * clock reset needs the leader's clock to agree with the time in the command, so that a leader with
 * a wrong clock cannot set ledger time back.
 *
 * An upgrade cannot be undone. The rule does not check that every node knows the new level, so the
 * sender must. The other two rules of the header, rules_roster and rules_reencrypt, are defined in
 * other files. */
#include "statemachine/rules/rules_cluster.h"
#include "statemachine/rules/hooks.h"
#include "statemachine/legacy/legacy.h"
#include "statemachine/state/backfill.h"

#include "statemachine/state/rewind.h"
#include "statemachine/base/ledger_time.h"

void rules_upgrade(struct state *s, const struct command *c, struct decision *d)
{
    const bool rises = c->scale > s->level;

    if (rises) {
        s->level = c->scale;
    }
    if (s->level >= FEATURE_LEVEL_3 && s->level_3_seq == 0) {
        s->level_3_seq = s->seq + 1;
    }
    if (s->level >= FEATURE_LEVEL_4 && s->level_4_seq == 0) {
        s->level_4_seq = s->seq + 1;
    }
    if (s->level >= FEATURE_LEVEL_10 && s->level_10_seq == 0) {
        s->level_10_seq = s->seq + 1;
    }
    if (s->level >= FEATURE_LEVEL_11 && s->level_11_seq == 0) {
        s->level_11_seq = s->seq + 1;
    }
    if (rises && s->level >= FEATURE_LEVEL_4) {
        hook_keep_waiting_holds(s);
    }
    rules_reindex(s, c, d);
}

void rules_reindex(struct state *s, const struct command *c, struct decision *d)
{
    (void)c;
    (void)d;
    TRY(backfill_step, s, BACKFILL_PER_COMMAND);
}

void rules_clock_reset(struct state *s, const struct command *c, struct decision *d)
{
    bool agreed = s->entry_ms <= c->until_ms + CLOCK_STEP_MAX_MS &&
                  c->until_ms <= s->entry_ms + CLOCK_STEP_MAX_MS;
    bool ahead = s->clock_ms > s->entry_ms + CLOCK_STEP_MAX_MS;

    (void)d;
    if (agreed && ahead) {
        TRY(state_rewind, s, s->entry_ms, is_legacy(s, LEGACY_REWRITING_RESETS));
    }
}
