/* Selects a command's rule, and runs it behind the checks that all commands share: feature level,
 * allowances, approvals, reopening and shards. */
#include "statemachine/machine_private.h"
#include "statemachine/rules/bonus/rules_bonus.h"
#include "statemachine/rules/dialect/rules_dialect.h"
#include "statemachine/rules/protection/rule_sets.h"
#include "statemachine/rules/reopening/rules_phase.h"
#include "statemachine/rules/rules_cluster.h"
#include "statemachine/rules/shard/decided.h"
#include "statemachine/rules/staff/allowance.h"
#include "statemachine/rules/staff/person.h"
#include "statemachine/rules/staff/rules_reconciliation.h"
#include "statemachine/rules/staff/rules_sign_on.h"
#include "statemachine/types/level.h"

static int execute(struct state *s, const struct command *c, struct decision *d,
                   struct fault *fault);

static int decide_approval(struct state *s, const struct command *c, struct decision *d,
                           struct fault *fault)
{
    return rules_decide_approval(execute, s, c, d, fault);
}

static rule_fn *cluster_rule_of(enum command_type type)
{
    switch (type) {
    case COMMAND_ACTION:
        return rules_action;
    case COMMAND_SHARD_UPDATE:
        return rules_shard_update;
    case COMMAND_SHARD_JOIN:
        return rules_shard_join;
    case COMMAND_CATALOGUE:
        return rules_catalogue;
    case COMMAND_PLACE:
        return rules_place;
    case COMMAND_CLAIM:
        return rules_claim;
    case COMMAND_HANDOVER:
        return rules_handover;
    case COMMAND_MERGE:
        return rules_merge;
    case COMMAND_ROSTER:
        return rules_roster;
    case COMMAND_REENCRYPT:
        return rules_reencrypt;
    case COMMAND_RULE_SET_CREATE:
        return rules_rule_set_create;
    case COMMAND_SSO_LINK:
        return rules_sso_link;
    case COMMAND_SIGN_ON:
        return rules_sign_on;
    case COMMAND_SIGN_OUT:
        return rules_sign_out;
    case COMMAND_REINDEX:
        return rules_reindex;
    case COMMAND_UPGRADE:
        return rules_upgrade;
    case COMMAND_RESTORE:
        return rules_restore;
    case COMMAND_OPEN:
        return rules_open;
    case COMMAND_APPROVE:
    case COMMAND_REJECT:
        return decide_approval;
    case COMMAND_RECONCILIATION_PART:
    case COMMAND_RECONCILIATION_SAVE:
        return rules_reconciliation_step;
    case COMMAND_RECONCILIATION_RESOLVE:
        return rules_reconciliation_resolve;
    case COMMAND_KEPT_RETRIED:
        return rules_kept_retried;
    case COMMAND_KEPT_DISMISS:
        return rules_kept_dismiss;
    case COMMAND_WEIGHTS_CREATE:
        return rules_weights_create;
    case COMMAND_BONUS_EXPIRE:
        return rules_bonus_expire;
    case COMMAND_CLOCK_RESET:
        return rules_clock_reset;
    default: /* only an item or a record has this type: the decoder lets none through */
        return NULL;
    }
}

static rule_fn *rule_of(const struct command *c)
{
    switch (c->type) {
    case COMMAND_BET:
    case COMMAND_WIN:
    case COMMAND_ROLLBACK:
    case COMMAND_DEPOSIT:
    case COMMAND_WITHDRAW:
    case COMMAND_CHARGEBACK:
    case COMMAND_REFUND:
    case COMMAND_CORRECTION:
    case COMMAND_OPENING_BALANCE:
        return c->dry_run ? rules_dry_run : rules_money;
    case COMMAND_PLAY:
        return rules_play;
    case COMMAND_PAYMENT:
        return rules_gateway_event;
    case COMMAND_GRANT:
        return rules_grant;
    case COMMAND_REVERSAL:
        return rules_reversal;
    case COMMAND_WIN_RELEASE:
        return rules_win_release;
    case COMMAND_VOID:
        return rules_void;
    case COMMAND_SETTLE:
        return rules_settle;
    case COMMAND_BONUS_GRANT:
        return rules_bonus_grant;
    case COMMAND_BONUS_END:
        return rules_bonus_end;
    case COMMAND_ROUND_VOID:
        return rules_round_void;
    case COMMAND_WITHDRAW_CONFIRM:
    case COMMAND_WITHDRAW_CANCEL:
        return rules_hold_end;
    case COMMAND_ROUND_CLOSE:
        return rules_round_close;
    case COMMAND_ATOMIC:
        return rules_atomic;
    case COMMAND_CURRENCY_CREATE:
        return rules_currency_create;
    case COMMAND_PRINCIPAL_CREATE:
        return rules_principal_create;
    case COMMAND_KEY_CREATE:
        return rules_key_create;
    case COMMAND_PLAYER_CREATE:
        return rules_player_create;
    case COMMAND_PLAYER_UPDATE:
        return (c->sets & SET_TIGHTEN_ONLY) != 0 ? rules_player_tighten : rules_player_update;
    case COMMAND_SESSION_OPEN:
        return rules_session_open;
    case COMMAND_SESSION_CLOSE:
        return rules_session_close;
    case COMMAND_SESSION_ROTATE:
        return rules_session_rotate;
    case COMMAND_SESSION_AUTHENTICATE:
        return rules_session_authenticate;
    case COMMAND_PASSWORD_SET:
        return rules_password_set;
    case COMMAND_PRINCIPAL_UPDATE:
        return rules_principal_update;
    case COMMAND_KEY_UPDATE:
        return rules_key_update;
    default:
        return cluster_rule_of(c->type);
    }
}

static int apply_rule(struct state *s, const struct command *c, struct decision *d,
                      struct fault *fault)
{
    return decided_run(rule_of(c), s, c, d, fault);
}

static int run_rule(struct state *s, const struct command *c, struct decision *d,
                    struct fault *fault)
{
    rule_runner *run = state_is_reopening(s) ? rules_while_reopening : rules_on_shard;

    return c->key.len > 0 && s->level >= FEATURE_LEVEL_3
               ? rules_for_person(run, apply_rule, s, c, d, fault)
               : run(apply_rule, s, c, d, fault);
}

static int execute(struct state *s, const struct command *c, struct decision *d,
                   struct fault *fault)
{
    int rc;

    if (rule_of(c) == NULL) {
        return fault_set(fault, "state machine: command type %u has no rule", (unsigned)c->type);
    }
    if (c->n_by == 0) {
        return run_rule(s, c, d, fault);
    }
    rc = rules_acted_before(s, c, d, fault);
    if (rc != 0) {
        return rc < 0 ? -1 : 0;
    }
    rc = s->approved != NULL ? 1 : rules_may_act(s, c, d, fault);
    if (rc < 0 || (rc == 1 && run_rule(s, c, d, fault) != 0)) {
        return -1;
    }
    if (d->verdict != VERDICT_UNCLAIMED) { /* the API sends it again, with the same origin */
        rules_write_action(s, c, d);
    }
    return 0;
}

int machine_decide(struct state *s, const struct command *c, struct decision *d,
                   struct fault *fault)
{
    if (s->level < FEATURE_LEVEL_MAX && c->type != COMMAND_UPGRADE && command_level(c) > s->level) {
        d->verdict = VERDICT_UPGRADE_REQUIRED;
        return 0;
    }
    return (c->key.len > 0 || c->n_by > 0) && s->level >= FEATURE_LEVEL_3
               ? rules_within_allowance(execute, s, c, d, fault)
               : execute(s, c, d, fault);
}
