/* What the rules of a gateway's payment events share. gateway_event.c has the overview. Errors and
 * threads are as in rules.h. */
#ifndef FLORIN_GATEWAY_EVENT_H
#define FLORIN_GATEWAY_EVENT_H

#include "statemachine/rules/dialect/rules_dialect.h"
#include "statemachine/state/state_handover.h"

/* One event while it is being decided. It borrows the command and the decision. */
struct event {
    struct state *state;
    const struct command *command;
    struct decision *decision;
    bool is_unallocated; /* the payment is in `payment`: it is or once was unallocated */
    struct unallocated payment;
    struct command step; /* for the ordinary money rules */
    char player[ID_MAX], currency[ID_MAX];
};

enum direction { TO_HOUSE, TO_GATEWAY };

/* Ends the decision with a verdict. */
static inline void event_conclude(struct event *e, enum verdict verdict)
{
    *e->decision = (struct decision){.verdict = verdict};
}

static inline bool event_rejected(const struct event *e)
{
    return !verdict_is_success(e->decision->verdict);
}

static inline bool event_id_taken(struct event *e, struct slice id)
{
    struct id_space ids = {.principal = e->command->principal};
    struct transaction t;

    return TRY(state_transaction, e->state, ids, id, &t);
}

static inline struct command *event_begin_step(struct event *e, enum command_type type,
                                               struct slice id)
{
    const struct command *c = e->command;

    command_init(&e->step);
    e->step.type = type;
    e->step.id = id;
    e->step.origin = c->origin;
    e->step.principal = e->step.gateway = c->principal;
    e->step.player = c->player;
    e->step.currency = c->currency;
    e->step.amount = c->amount;
    e->step.key = c->key;
    e->step.reason = c->reason;
    return &e->step;
}

/* Finds the transaction under one of the gateway's ids. It also finds what a platform has reported
 * for this gateway, and what the payment's former shards have booked. */
bool event_find(struct event *e, struct slice id, struct entry_ref *found);
/* The same for a deposit that the player has received. */
bool event_find_deposit(struct event *e, struct slice id, struct entry_ref *deposit);
/* Whether the gateway has used the id, here or on the payment's former shards. */
bool event_is_booked(struct event *e, struct slice id);

/* Whether the entry is an applied refund or chargeback that names the event's payment, or that
 * takes from the player to whom that payment was assigned. */
bool event_concerns(const struct event *e, const struct entry_ref *entry);

/* Reads the event's amount, or rejects the event. */
bool event_read_amount(struct event *e, struct slice currency, uint8_t scale, int64_t *minor);
/* The part of a refund or chargeback that is not reversed. */
int64_t event_left_minor(const struct entry_ref *taken);

/* The id of a mark (state_outcome) which says that the gateway itself has returned money under
 * `id`, where `id` is an alias of a platform's entry. */
struct slice event_returned_id(struct slice id, char out[static ID_MAX + 1]);

/* The *_decide functions below are layers. Each takes the next layer as `rule`, and passes it the
 * event, or other events in that event's place, or nothing. */
typedef void event_rule(struct event *e);

/* Decides a further event of the same payment, and replaces the decision of `e`. */
void event_decide_other(const struct event *e, const struct command *c, event_rule *rule);
/* The same for a copy of the event with another id, kind and amount. */
void event_decide_as(const struct event *e, event_rule *rule, struct slice id,
                     enum payment_event kind, struct decimal amount);

/* Decides a level 3 event with `rule`. If /v1 has reversed more of a dispute than the gateway
 * returns, `rule` also gets a chargeback of the difference. */
void outcome_decide(struct event *e, event_rule *rule);

/* Decides a level 3 event with `rule`. If a platform has reported another amount for it, `rule`
 * gets the events that correct that instead. */
void amend_decide(struct event *e, event_rule *rule);

/* Decides a level 3 event with `rule`, but keeps the release of an uncaptured amount from moving
 * money. To that end it may also give `rule` a reversal of that release. */
void capture_decide(struct event *e, event_rule *rule);

/* Decides a level 3 event with `rule`. If staff have used its id for something else, that is
 * undone, and `rule` gets this and all later events of the id as ID:gateway. */
void replace_decide(struct event *e, event_rule *rule);
/* For a received payment whose id conflicts. If staff took the id, undoes their deposit and books
 * the payment as unallocated. Otherwise the decision stands. */
void replace_payment(struct event *e);

/* Decides PAYMENT_CAPTURED, and events with PAYMENT_CAPPED or PAYMENT_CHECKED. `rule` gets events
 * with amounts that stay within the cap. `notes` is a copy of the payment's row, which must stay
 * valid while `rule` writes. */
void refund_cap_decide(struct event *e, event_rule *rule, struct capture *notes);

/* Decides a level 3 event with `rule`. With PAYMENT_KEEP, an event that gets a final rejection is
 * stored for a later attempt if there is room, and the gateway then gets a success. */
void kept_decide(struct event *e, event_rule *rule);

/* Moves money between the gateway and house:unallocated, and stores the payment. That invalidates
 * the slices of e->payment. */
void unallocated_book(struct event *e, struct slice id, enum direction direction,
                      int64_t amount_minor, struct slice metadata);
/* Books the received payment as unallocated. */
void unallocated_set_aside(struct event *e, enum verdict cause);
/* The two ways in which staff resolve e->payment: they credit it to the command's player, or book
 * its refund. */
void unallocated_assign(struct event *e);
void unallocated_refund(struct event *e);

/* If the event has raised the house's share of an assigned payment above `before_minor`, assigns
 * that share to the same player. A rejected deposit leaves the payment open for staff. */
void unallocated_pass_on(const struct event *e, int64_t before_minor);

/* Appends the entries of e->payment in the form that a handover carries. Returns false if the
 * entries from level 2 are not all indexed yet; a later command continues that. */
bool handover_list_entries(struct event *e, struct bytes *out);
/* Gives e->payment, which is unassigned, to the player. If the payment has been handed over to
 * another shard, it is booked here again as it was when it left. */
void handover_recall(struct event *e, struct slice player);

#endif
