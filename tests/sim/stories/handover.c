/* A disputed payment that moves between the cluster, as the home shard, and a peer that the story
 * plays. Any step may be missing, as it is for a shard that was restored. */
#include "tests/model/shard/commands.h"
#include "tests/sim/stories/story.h"

/* Commits have the slot of their own number, for the remainder that they carry. */
enum {
    JOIN,
    ARRIVE,
    RESERVE,
    LEAVE,
    RETURN,
    DISPUTE,
    REINSTATE,
    ASSIGN,
    CLAIM,
    CLAIM_FOR_PEER,
    MESSAGES
};

static const uint32_t generations[MESSAGES] = {[ARRIVE] = 1, [LEAVE] = 2, [RETURN] = 3};

static void write_handover(const struct story *s, unsigned message, struct command *c,
                           struct bytes *payload)
{
    struct handover h = {generations[message], message == LEAVE ? PEER : SHARD_HOME,
                         SHARD_BIT(PEER),
                         .payment = {slice_of(SIM_DIALECT_GATEWAY), slice_of(s->name),
                                     slice_of("EUR"), .cause = VERDICT_UNKNOWN_PLAYER, .scale = 2,
                                     .amount_minor = INT64_C(2) * STORY_AMOUNT_MAX,
                                     .remaining_minor = s->slots[message].amount_minor}};
    struct metadata_builder metadata = {0};
    struct bytes entries = {0};
    char amount[AMOUNT_TEXT_MAX];

    money_format(s->slots[DISPUTE].amount_minor, 2, amount);
    metadata_add(&metadata, slice_of("chargeback"), slice_of(amount));
    handover_entry_append(&entries, &(struct handover_entry){slice_of(s->ids[DISPUTE]),
                                                             metadata_packed(&metadata), 0});
    h.entries = slice_of_bytes(&entries);
    write_commit(c, payload, &h);
    bytes_release(&entries);
}

static void write_event(const struct story *s, unsigned message, struct command *c,
                        struct bytes *payload)
{
    static const uint8_t events[MESSAGES] = {[DISPUTE] = PAYMENT_DISPUTED,
                                             [REINSTATE] = PAYMENT_REINSTATED,
                                             [ASSIGN] = PAYMENT_STAFF_ASSIGN};

    if (message == DISPUTE) {
        story_write_money(s, DISPUTE, c);
    }
    c->type = COMMAND_PAYMENT;
    c->principal = slice_of(SIM_DIALECT_GATEWAY);
    c->id = slice_of(message == ASSIGN ? s->name : s->ids[DISPUTE]);
    c->original = slice_of(message == ASSIGN ? "" : s->name);
    c->player = slice_of(message == ASSIGN ? s->player_name : "");
    bytes_append_u8(payload, events[message]);
}

static void write_message(const struct story *s, unsigned message, struct command *c,
                          struct bytes *payload)
{
    const struct claimed_id id = {CLAIM_PAYMENT, slice_of(SIM_DIALECT_GATEWAY), slice_of(s->name)};

    if (message == JOIN) {
        write_join(c, payload, SHARD_HOME);
    } else if (message == RESERVE) {
        write_reserve(c, payload, id.principal, id.id, PEER);
    } else if (message >= CLAIM) {
        write_claim(c, payload, FIRST_EPOCH, message == CLAIM ? SHARD_HOME : PEER, id);
    } else if (message >= DISPUTE) {
        write_event(s, message, c, payload);
    } else {
        write_handover(s, message, c, payload);
    }
}

static void set_share(struct turn *t, int64_t minor)
{
    t->position.unallocated_minor += minor - t->story->remaining_minor;
    t->story->remaining_minor = minor;
}

static enum verdict commit(struct turn *t, unsigned message)
{
    struct story *s = t->story;

    if (generations[message] <= s->generation) {
        return VERDICT_APPLIED;
    }
    if (s->assigned) {
        return VERDICT_CANNOT_HAND_OVER;
    }
    s->generation = generations[message];
    s->ended = message == LEAVE;
    set_share(t, s->ended ? 0 : s->slots[message].amount_minor);
    return VERDICT_APPLIED;
}

static enum verdict decide_as_holder(struct turn *t, unsigned message)
{
    struct story *s = t->story;

    if (s->generation == 0 || s->ended) {
        return s->ended ? VERDICT_HANDED_OVER : VERDICT_UNKNOWN_TRANSACTION;
    }
    if (message == RESERVE) {
        s->ended = !s->assigned;
        return s->ended ? VERDICT_APPLIED : VERDICT_PAYMENT_RESOLVED;
    }
    if (message == REINSTATE && !s->slots[DISPUTE].reversed) {
        s->slots[DISPUTE].reversed = true;
        set_share(t, s->remaining_minor + s->slots[DISPUTE].amount_minor);
    }
    s->assigned |= message == ASSIGN;
    if (s->assigned) {
        t->position.net_minor += s->remaining_minor;
        set_share(t, 0);
    }
    return VERDICT_APPLIED;
}

static enum verdict decide(struct turn *t, unsigned message)
{
    struct story *s = t->story;

    if (message == JOIN) {
        return t->is_first_map ? VERDICT_APPLIED : VERDICT_SHARD_MAP_CHANGED;
    }
    if (!t->sharded && (message < DISPUTE || message >= CLAIM)) {
        return message >= CLAIM ? VERDICT_UNCLAIMED : VERDICT_WRONG_SHARD;
    }
    if (message < CLAIM) {
        return generations[message] > 0 ? commit(t, message) : decide_as_holder(t, message);
    }
    if (s->owner == SHARD_NONE) {
        s->owner = message == CLAIM || s->generation > 0 ? SHARD_HOME : PEER;
    }
    return VERDICT_APPLIED;
}

const struct story_kind story_handover = {MESSAGES, write_message, decide};
