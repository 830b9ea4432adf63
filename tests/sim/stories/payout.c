/* A withdrawal that a gateway or a clerk confirms, while staff lock, unlock, reject and cancel. The
 * story has a player of its own, because a lock stops every withdrawal of its player. From level 5,
 * an officer with the scope compliance locks, and the clerk is the first who tries to unlock.
 * From level 6, the gateway may report the payout as `paid`, and a part of it may return.
 * From level 7, a chargeback may come in place of the lock, and leave a debt. */
#include <stdio.h>

#include "statemachine/types/staff/rights.h"
#include "tests/sim/stories/story.h"

/* Each message has the slot of its own number. Those up to WITHDRAW are sent in this order. */
enum {
    PLAYER,
    KEY,
    DEPOSIT,
    WITHDRAW,
    ASK,
    LOCK,
    UNLOCK,
    REJECT,
    CONFIRM,
    CANCEL,
    RETURN,
    MESSAGES
};

static const enum command_type types[MESSAGES] = {
    COMMAND_PLAYER_CREATE,    COMMAND_KEY_CREATE,      COMMAND_DEPOSIT,        COMMAND_WITHDRAW,
    COMMAND_WITHDRAW_CONFIRM, COMMAND_PLAYER_UPDATE,   COMMAND_PLAYER_UPDATE,  COMMAND_REJECT,
    COMMAND_WITHDRAW_CONFIRM, COMMAND_WITHDRAW_CANCEL, COMMAND_WITHDRAW_RETURN};

static int64_t amount_of(const struct story *s)
{
    return s->slots[DEPOSIT].amount_minor;
}

static bool has_chargeback(const struct story *s)
{
    return s->checks_debt && s->slots[LOCK].amount_minor % 2 == 0;
}

/* The key in the slot KEY is the clerk's, and that in LOCK the officer's. */
static struct actor holder_of(const struct story *s, unsigned slot)
{
    const char *name = slot == KEY ? s->name : s->ids[slot];
    const struct slice who = {name, strlen(name)}; /* slice_of's test for NULL misleads GCC */

    return (struct actor){who, slice_of(s->ids[slot]), who, who, .role = ROLE_PLATFORM};
}

/* Nobody may move anything alone. */
static void write_key(const struct story *s, unsigned slot, struct command *c,
                      struct bytes *payload)
{
    static const uint8_t secret_hash[SECRET_HASH_BYTES] = {1};
    const struct actor holder = holder_of(s, slot);
    const uint16_t scopes = slot == KEY ? SCOPE_PAYMENTS | SCOPE_PLAYERS : SCOPE_COMPLIANCE;

    rights_append(&(struct rights){.limited = true,
                                   .scoped = s->is_recent,
                                   .scopes = s->is_recent ? scopes : 0},
                  payload);
    *c = (struct command){COMMAND_KEY_CREATE,         .principal = holder.principal,
                          .name = holder.key,         .role = ROLE_PLATFORM,
                          .secret_hash = secret_hash, .rights = slice_of_bytes(payload)};
}

static void write_message(const struct story *s, unsigned message, struct command *c,
                          struct bytes *payload)
{
    const struct slice who = slice_of(s->ids[REJECT]);

    for (unsigned step = WITHDRAW + 1; step-- > 0;) {
        message = step < message && !s->slots[step].decided ? step : message;
    }
    if (s->slots[ASK].verdict == VERDICT_PENDING && message == ASK) {
        message = CANCEL; /* while the confirmation waits */
    } else if (message > UNLOCK && !s->slots[ASK].decided && !s->locked && !s->variant &&
               !(has_chargeback(s) && s->slots[LOCK].decided)) {
        message = ASK;
    }
    c->type = types[message];
    c->player = slice_of(message == REJECT ? "" : s->player_name);
    if (message == LOCK && has_chargeback(s)) {
        story_write_money(s, LOCK, c);
        c->type = COMMAND_CHARGEBACK;
        c->amount.digits = amount_of(s);
        c->principal = c->gateway = slice_of("bank");
        c->original = slice_of(s->ids[DEPOSIT]);
    } else if (message == KEY || (message == LOCK && s->is_recent && !s->slots[LOCK].decided)) {
        write_key(s, message, c, payload);
    } else if (message == DEPOSIT || message == WITHDRAW) {
        story_write_money(s, message, c);
        c->amount.digits = amount_of(s);
        c->principal = c->gateway = slice_of("bank");
        c->no_expiry = message == WITHDRAW;
    } else if (message == LOCK || message == UNLOCK) {
        c->sets = SET_WITHDRAWALS_LOCKED;
        c->withdrawals_locked = message == LOCK;
        c->reason = slice_of("review");
        c->by[0] = holder_of(s, message == LOCK || s->slots[UNLOCK].decided ? LOCK : KEY);
        c->n_by = s->is_recent;
    } else if (message == REJECT) {
        c->name = slice_of(s->approval[0] != '\0' ? s->approval : "none");
        c->reason = slice_of("checked");
        c->by[c->n_by++] =
            (struct actor){who, slice_of(SIM_PLATFORM_KEY), who, who, .role = ROLE_PLATFORM};
    } else if (message != PLAYER) {
        c->principal = slice_of(message == ASK ? s->name : "bank");
        c->key = slice_of(message == ASK ? s->ids[KEY] : "");
        c->staff = message == ASK;
        c->original = slice_of(s->ids[WITHDRAW]);
    }
    c->check_debt = (message == CONFIRM || message == ASK) && s->checks_debt;
    c->paid = message == CONFIRM && s->may_report && s->slots[CONFIRM].amount_minor % 2 == 0;
    if (message == RETURN) {
        c->id = slice_of(s->ids[RETURN]);
        c->amount = (struct decimal){s->slots[RETURN].amount_minor, 2};
    }
    if (message == CANCEL && s->is_recent && s->slots[CANCEL].amount_minor % 3 != 0) {
        c->principal = slice_of(SIM_PLATFORM);
        c->staff = true;
        c->not_paid = s->slots[CANCEL].amount_minor % 3 == 1;
        c->reason = slice_of("asked");
    }
}

static bool is_stopped_by_debt(const struct turn *t)
{
    const bool is_request = t->level >= FEATURE_LEVEL_10 && t->command->staff;

    return (t->command->check_debt || is_request) && !t->command->paid && !t->is_resending &&
           t->position.net_minor < t->position.review_minor;
}

static bool is_stopped(const struct turn *t)
{
    return t->story->locked || is_stopped_by_debt(t);
}

static enum verdict refuse(struct turn *t, char who)
{
    if (t->level >= FEATURE_LEVEL_5 && t->story->refused == 0) {
        t->story->refused = who;
    }
    *(who == 'b' ? &t->story->bank_tried : &t->story->clerk_tried) = true;
    return t->story->locked ? VERDICT_WITHDRAWALS_LOCKED : VERDICT_PLAYER_IN_DEBT;
}

/* The deferral hides the refusal, but the hold remembers the attempt. */
void story_payout_defer(struct turn *t)
{
    if (is_stopped(t) && !t->story->ended) {
        refuse(t, t->command->key.len > 0 ? 'c' : 'b');
    }
}

static bool may_cancel(const struct turn *t)
{
    const struct story *s = t->story;
    const enum verdict asked = s->slots[ASK].verdict;

    if (asked == VERDICT_PENDING || t->level < FEATURE_LEVEL_5 || t->command->not_paid) {
        return asked != VERDICT_PENDING;
    }
    /* An older story does not know which attempts level 6 has seen. */
    if (s->bank_tried && s->clerk_tried && t->level >= FEATURE_LEVEL_6) {
        return !s->may_report && t->outcome->verdict == VERDICT_APPLIED;
    }
    if (s->refused != 0) {
        return s->refused == 'b' && !t->command->staff;
    }
    /* An older story does not know whether the approval expired before the upgrade. */
    return asked != VERDICT_APPROVAL_EXPIRED ||
           (!s->is_recent && t->outcome->verdict == VERDICT_APPLIED);
}

/* The clerk's confirmation, which is never approved. */
static enum verdict ask(struct turn *t)
{
    struct story *s = t->story;
    struct slot *own = &s->slots[ASK];

    if (s->slots[CONFIRM].decided) {
        own->verdict = own->verdict == VERDICT_PENDING ? VERDICT_APPROVAL_CLOSED : own->verdict;
        return VERDICT_APPLIED;
    }
    if (!own->decided && (s->ended || is_stopped(t))) {
        return s->ended ? VERDICT_HOLD_CLOSED : refuse(t, 'c');
    }
    if (!own->decided) {
        snprintf(s->approval, sizeof s->approval, "%.*s", (int)t->outcome->payload.len,
                 t->outcome->payload.base);
        *own = (struct slot){.decided = true, .verdict = VERDICT_PENDING};
        s->clerk_tried = true;
    }
    return own->verdict;
}

static enum verdict reject(struct turn *t)
{
    enum verdict *asked = &t->story->slots[ASK].verdict;

    if (slice_is(t->command->name, "none")) {
        return VERDICT_UNKNOWN_APPROVAL;
    }
    *asked = *asked == VERDICT_PENDING ? VERDICT_APPROVAL_REJECTED : *asked;
    return *asked == VERDICT_APPROVAL_REJECTED ? VERDICT_APPLIED : *asked;
}

static enum verdict end(struct turn *t, unsigned message)
{
    struct story *s = t->story;

    if (s->slots[message].decided || (s->ended && !t->command->paid)) {
        return s->slots[message].decided ? VERDICT_APPLIED : VERDICT_HOLD_CLOSED;
    }
    if (message == CONFIRM ? is_stopped(t) && !t->command->paid : !may_cancel(t)) {
        return message == CONFIRM ? refuse(t, 'b') : VERDICT_CONFIRMATION_WAITING;
    }
    s->ended = s->slots[message].decided = true;
    t->position.review_minor = 0;
    t->position.net_minor -= message == CONFIRM ? amount_of(s) : 0;
    return VERDICT_APPLIED;
}

static enum verdict give_back(struct turn *t)
{
    const struct story *s = t->story;

    if (!s->slots[CONFIRM].decided) {
        return VERDICT_NOT_PAID_OUT;
    }
    return s->slots[RETURN].amount_minor > amount_of(s) ? VERDICT_EXCEEDS_PAYOUT
                                                        : story_transfer(t, RETURN, 1);
}

static enum verdict charge_back(struct turn *t)
{
    struct slot *own = &t->story->slots[LOCK];

    t->position.net_minor -= own->decided ? 0 : amount_of(t->story);
    own->decided = true;
    return VERDICT_APPLIED;
}

static enum verdict change_lock(struct turn *t)
{
    struct story *s = t->story;

    if (s->locked && s->is_recent && slice_is(t->command->by[0].key, s->ids[KEY])) {
        s->slots[UNLOCK].decided = true;
        return VERDICT_COMPLIANCE_LOCK;
    }
    s->locked = t->command->withdrawals_locked;
    return VERDICT_APPLIED;
}

static enum verdict decide(struct turn *t, unsigned message)
{
    struct story *s = t->story;

    if (s->restore != t->restore && s->slots[ASK].verdict == VERDICT_PENDING) {
        s->slots[ASK].verdict = VERDICT_APPROVAL_EXPIRED;
    }
    s->restore = t->restore;
    if (t->command->type == COMMAND_CHARGEBACK) {
        return charge_back(t);
    }
    for (unsigned step = 0; step < MESSAGES; step++) { /* another may have been sent in its place */
        message = t->command->type == types[step] && types[message] != types[step] ? step : message;
    }
    message = t->command->key.len > 0 ? ASK : message;
    switch (message) {
    case PLAYER:
        return story_create(t, PLAYER);
    case KEY:
        return story_create(t, slice_is(t->command->name, s->ids[LOCK]) ? LOCK : KEY);
    case DEPOSIT:
        return story_transfer(t, DEPOSIT, 1);
    case WITHDRAW: /* a position shows a story's hold as money under review */
        t->position.review_minor += s->slots[WITHDRAW].decided ? 0 : amount_of(s);
        s->slots[WITHDRAW].decided = true;
        return VERDICT_APPLIED;
    case RETURN:
        return give_back(t);
    case LOCK:
    case UNLOCK:
        return change_lock(t);
    default:
        return message == ASK ? ask(t) : message == REJECT ? reject(t) : end(t, message);
    }
}

const struct story_kind story_payout = {MESSAGES, write_message, decide};
