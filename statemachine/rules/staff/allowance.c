/* A pending approval does not take its operation's id. The ledger alone gives an id its outcome, so
 * a gateway or a colleague may still use it, and the approval is then superseded. */
#include "statemachine/rules/staff/allowance.h"

#include <sodium.h>

#include "statemachine/rules/staff/rehearsal.h"
#include "statemachine/rules/staff/round_guard.h"
#include "statemachine/state/staff/state_approval.h"
#include "statemachine/state/state_shard.h"
#include "statemachine/types/command_spec.h"
#include "statemachine/types/texts.h"

struct request {
    struct state *state;
    const struct command *command;
    struct decision *decision;
    struct fault *fault;
    struct slice key_id;
    struct key key;
    uint8_t name[HASH_BYTES]; /* the same for all of the principal's retries */
    struct rehearsal rehearsal;
    bool lacks_claim; /* executing it now would only ask for one */
};

/* Whether `id` names the command itself, as opposed to what it acts on. */
static bool has_own_id(const struct command *c)
{
    return c->id.len > 0 && c->type != COMMAND_PAYMENT;
}

/* The principal among whose ids the ledger will keep the command's. */
static struct slice owner_of_id(const struct command *c)
{
    if (c->type == COMMAND_SETTLE) {
        return c->provider;
    }
    return c->staff && c->gateway.len > 0 ? c->gateway : c->principal;
}

static int name_operation(struct request *r)
{
    const struct command *c = r->command;
    struct bytes *name = &r->state->spare;
    struct id_space ids = {0};

    if (owner_of_id(c).len > 0 &&
        state_id_space(r->state, owner_of_id(c), c->player, &ids, r->fault) != 0) {
        return -1;
    }
    bytes_clear(name);
    text_append(name, r->key.principal);
    text_append(name, ids.principal);
    text_append(name, c->id);
    if (has_own_id(c)) {
        text_append(name, ids.player);
    } else {
        text_append(name, slice_of(operation_name(c)));
        text_append(name, c->type == COMMAND_KEPT_DISMISS ? c->name : c->original);
        text_append(name, c->provider);
        text_append(name, c->gateway);
        text_append(name, c->type == COMMAND_PAYMENT ? ids.player : c->player);
        bytes_append(name, c->payload.base, c->payload.len);
    }
    return crypto_generichash(r->name, sizeof r->name, name->base, name->len, NULL, 0);
}

/* A payment's payload is its kind of event, and a bonus's is its terms. */
static unsigned payload_differences(const struct command *a, const struct command *b)
{
    struct bonus_terms ours, theirs;

    if (a->type != COMMAND_BONUS_GRANT) {
        return slice_equal(a->payload, b->payload) ? 0 : CONFLICT_TYPE;
    }
    return bonus_terms_decode(a->payload, &ours) == 0 &&
                   bonus_terms_decode(b->payload, &theirs) == 0 && bonus_terms_equal(&ours, &theirs)
               ? 0
               : CONFLICT_TERMS;
}

/* Bits of enum conflict_field. As in the ledger, reason and metadata are not compared. */
static unsigned differences(const struct command *a, const struct command *b)
{
    bool same_amount = decimal_at_largest_scale(a->amount) == decimal_at_largest_scale(b->amount) &&
                       a->negative == b->negative;
    bool same_round = slice_equal(a->round, b->round) && slice_equal(a->provider, b->provider);

    return (a->type == b->type ? payload_differences(a, b) : CONFLICT_TYPE) |
           (slice_equal(a->player, b->player) ? 0 : CONFLICT_PLAYER) |
           (slice_equal(a->currency, b->currency) ? 0 : CONFLICT_CURRENCY) |
           (same_amount ? 0 : CONFLICT_AMOUNT) | (same_round ? 0 : CONFLICT_ROUND) |
           (slice_equal(a->game, b->game) ? 0 : CONFLICT_GAME) |
           (slice_equal(a->bet, b->bet) ? 0 : CONFLICT_BET) |
           (slice_equal(a->original, b->original) ? 0 : CONFLICT_ORIGINAL) |
           (slice_equal(a->gateway, b->gateway) ? 0 : CONFLICT_GATEWAY) |
           (slice_equal(a->category, b->category) ? 0 : CONFLICT_CATEGORY) |
           (a->expires_s == b->expires_s && a->no_expiry == b->no_expiry ? 0 : CONFLICT_EXPIRES_S);
}

static void respond(const struct request *r, enum verdict verdict, struct slice approval)
{
    struct bytes *id = &r->state->spare;

    bytes_clear(id);
    bytes_append(id, approval.base, approval.len);
    r->decision->verdict = verdict;
    r->decision->payload = slice_of_bytes(id);
}

static enum verdict verdict_of(const struct approval *a)
{
    switch (a->status) {
    case APPROVAL_PENDING:
        return VERDICT_PENDING;
    case APPROVAL_REJECTED:
        return VERDICT_APPROVAL_REJECTED;
    case APPROVAL_EXPIRED:
        return VERDICT_APPROVAL_EXPIRED;
    default:
        return a->verdict;
    }
}

/* Money that is owed stays payable. Where the caller has no other id, a new reason or other content
 * makes a new request. So does a newer view of a round that had changed. */
static bool asks_anew(const struct command *c, const struct approval *a,
                      const struct command *first)
{
    bool differs = !slice_equal(c->reason, first->reason) || differences(c, first) != 0;

    return (differs && (!has_own_id(c) || c->gateway.len > 0)) ||
           (a->verdict == VERDICT_STALE && c->if_seq > first->if_seq);
}

/* Returns 1 with the decision made if an earlier approval answers the request, else 0 or -1. */
static int answer_retry(struct request *r)
{
    const struct command *c = r->command;
    struct command first;
    struct approval a;
    int rc = state_approval_by_name(r->state, r->name, &a, r->fault);

    if (rc < 1 || a.status == APPROVAL_APPROVED || a.status == APPROVAL_SUPERSEDED) {
        return rc < 0 ? -1 : 0;
    }
    if (command_decode(a.operation.base, a.operation.len, &first, r->fault) != 0) {
        return -1;
    }
    const enum approval_status stored = a.status;
    unsigned conflicts = differences(c, &first);

    a.status = approval_status_at(&a, r->state->clock_ms);
    if (r->rehearsal.has_outcome) {
        a.status = a.status == APPROVAL_PENDING && conflicts == 0 ? APPROVAL_SUPERSEDED : a.status;
        rc = 0;
    } else if (a.status != APPROVAL_PENDING && asks_anew(c, &a, &first)) {
        rc = 0;
    } else if (conflicts != 0) {
        r->decision->verdict = VERDICT_IDEMPOTENCY_CONFLICT;
        r->decision->conflicts = conflicts;
    } else {
        respond(r, verdict_of(&a), a.id);
    }
    if (a.status != stored) {
        state_put_approval(r->state, &a);
    }
    return rc;
}

/* A claim binds an id to this shard for good, so a request that may be rejected takes none. */
static int rehearse_as_claimed(rule_fn *execute, struct request *r)
{
    if (rehearse(execute, r->state, r->command, &r->rehearsal, r->fault) != 0) {
        return -1;
    }
    r->lacks_claim = r->rehearsal.verdict == VERDICT_UNCLAIMED;
    if (!r->lacks_claim) {
        return 0;
    }
    struct command claimed = *r->command;

    claimed.claim_epoch = UINT32_MAX;
    return rehearse(execute, r->state, &claimed, &r->rehearsal, r->fault);
}

/* Charges the allowance and returns 1 if all of the charge fits; else 0 or -1. */
static int use_allowance(const struct request *r)
{
    const struct charge *charge = &r->rehearsal.charge;
    int64_t used_minor[BALANCES_MAX];

    if (charge->unbounded) {
        return 0;
    }
    for (unsigned i = 0; i < charge->n_amounts; i++) {
        struct slice currency = slice_of(charge->amounts[i].currency);

        if (state_allowance_used(r->state, r->key.principal, currency, &used_minor[i], r->fault) !=
            0) {
            return -1;
        }
        if (used_minor[i] + charge->amounts[i].amount_minor >
            rights_allowance(&r->key.rights, currency).digits) {
            return 0;
        }
    }
    if (r->lacks_claim || MUTANT(r->state, MUTANT_FORGET_USAGE)) {
        return 1;
    }
    for (unsigned i = 0; i < charge->n_amounts; i++) {
        state_put_allowance_used(r->state, r->key.principal, slice_of(charge->amounts[i].currency),
                                 (int64_t)(used_minor[i] + charge->amounts[i].amount_minor));
    }
    return 1;
}

/* Leaves only the pending approvals in the queue. Returns how many are the principal's, or -1. */
static int prune(const struct request *r, struct approval_queue *queue)
{
    unsigned n = queue->n;
    int own = 0;

    queue->n = 0;
    for (unsigned i = 0; i < n; i++) {
        struct approval a;

        if (state_approval(r->state, queue->numbers[i], &a, r->fault) != 0) {
            return -1;
        }
        if (approval_status_at(&a, r->state->clock_ms) == APPROVAL_PENDING) {
            queue->numbers[queue->n++] = a.number;
            own += slice_equal(a.requester, r->key.principal);
        } else if (a.status == APPROVAL_PENDING) {
            a.status = APPROVAL_EXPIRED;
            state_put_approval(r->state, &a);
        }
    }
    return own;
}

static int put_approval(const struct request *r, uint64_t number, struct slice id)
{
    struct state *s = r->state;
    struct command guarded = *r->command;
    struct bytes charge = {0}, operation = {0};

    if (guarded.if_seq == 0 && round_guard_seq(s, r->command, &guarded.if_seq, r->fault) != 0) {
        return -1;
    }
    charge_append(&charge, &r->rehearsal.charge);
    command_encode(&guarded, &operation);
    state_put_approval(s, &(struct approval){.number = number,
                                             .requested_at_ms = s->clock_ms,
                                             .expires_at_ms = s->clock_ms + APPROVAL_TTL_MS,
                                             .id = id,
                                             .requester = r->key.principal,
                                             .key = r->key_id,
                                             .charge = slice_of_bytes(&charge),
                                             .operation = slice_of_bytes(&operation)});
    state_name_approval(s, r->name, number);
    bytes_release(&charge);
    bytes_release(&operation);
    return 0;
}

static int ask_for_approval(const struct request *r)
{
    struct approval_queue queue;
    struct shard_identity shard;
    char storage[SHORT_ID_MAX + 1];
    int own;

    if (command_spec(r->command->type)->bulk) {
        r->decision->verdict = VERDICT_ALLOWANCE_EXCEEDED;
        return 0;
    }
    if (state_shard_identity(r->state, &shard, r->fault) != 0 ||
        state_approval_queue(r->state, &queue, r->fault) != 0 || (own = prune(r, &queue)) < 0) {
        return -1;
    }
    if (own >= PENDING_PER_PRINCIPAL_MAX || queue.n == PENDING_MAX) {
        r->decision->verdict = VERDICT_TOO_MANY_APPROVALS;
        return 0;
    }
    queue.numbers[queue.n++] = ++queue.last;
    struct slice id = approval_id_make(shard.self > SHARD_HOME ? shard.self : SHARD_HOME,
                                       queue.last, r->command->origin, storage);

    state_put_approval_queue(r->state, &queue);
    respond(r, VERDICT_PENDING, id);
    return put_approval(r, queue.last, id);
}

/* Another shard may not have received a new key yet, and so cannot know its allowance. */
static int decide_without_key(rule_fn *execute, const struct request *r)
{
    struct shard_identity shard;

    if (state_shard_identity(r->state, &shard, r->fault) != 0) {
        return -1;
    }
    if (shard.self > SHARD_HOME) {
        r->decision->verdict = VERDICT_WRONG_SHARD;
        return 0;
    }
    return execute(r->state, r->command, r->decision, r->fault);
}

/* Whether the command yields a token or a password, with which its sender could bet a balance. */
static bool acts_as_player(const struct command *c)
{
    return c->key.len > 0 && (c->type == COMMAND_SESSION_OPEN ||
                              c->type == COMMAND_SESSION_ROTATE || c->type == COMMAND_PASSWORD_SET);
}

int rules_within_allowance(rule_fn *execute, struct state *s, const struct command *c,
                           struct decision *d, struct fault *fault)
{
    /* A dry run moves nothing, and `disabled` cancels a grant. */
    if (!acts_as_player(c) &&
        (command_spec(c->type)->charge <= CHARGE_NOTHING || c->dry_run || c->disabled)) {
        return execute(s, c, d, fault);
    }
    struct request r = {s, c, d, fault, .key_id = c->key.len > 0 ? c->key : c->by[0].key};
    int rc = state_key(s, r.key_id, &r.key, fault);

    if (rc < 1) {
        return rc < 0 ? -1 : decide_without_key(execute, &r);
    }
    if (!r.key.rights.limited) {
        return execute(s, c, d, fault);
    }
    if (acts_as_player(c)) {
        d->verdict = VERDICT_ACTS_AS_PLAYER;
        return 0;
    }
    if (name_operation(&r) != 0 || rehearse_as_claimed(execute, &r) != 0 ||
        (rc = answer_retry(&r)) < 0) {
        return -1;
    }
    if (rc == 1) {
        return 0;
    }
    if (!r.rehearsal.has_outcome &&
        (r.key.disabled || rights_expired(&r.key.rights, s->clock_ms))) {
        d->verdict = VERDICT_KEY_DISABLED;
        return 0;
    }
    rc = use_allowance(&r);
    if (rc < 0) {
        return -1;
    }
    return rc == 1 ? execute(s, c, d, fault) : ask_for_approval(&r);
}
