/* Random payment events. Most continue the story of a recent payment, which may be a native one. */
#include "statemachine/types/dialect/payment.h"
#include "tests/model/generate.h"

/* The native command that reports the same fact. */
static const struct command *remember(struct generator *g, const struct command *c,
                                      enum command_type type)
{
    struct command native = *c;

    native.type = type;
    native.gateway = c->principal;
    native.player = c->player.len > 0 ? c->player : generator_player(g);
    native.payload = slice_of("");
    return generator_remember(g, &native);
}

/* Sets the gateway, the payment's id as `original`, and its currency and amount. */
static void pick_payment(struct generator *g, struct command *c)
{
    const struct command *known = g->past == 0 && generator_percent(g, 70)
                                      ? g->payment
                                      : generator_earlier(g, COMMAND_DEPOSIT);

    if (known != NULL) {
        c->principal = known->gateway;
        c->original = known->id;
        c->currency = generator_percent(g, 97) ? known->currency : c->currency;
        c->amount = generator_percent(g, 40) ? known->amount : c->amount;
    }
}

/* A payment has few refunds and disputes, so that their events meet in every order. */
static void pick_charge(struct generator *g, struct command *c, enum command_type type)
{
    const struct command *known = generator_percent(g, 30) ? generator_earlier(g, type) : NULL;

    if (g->charge != NULL && g->charge->type == type && g->past == 0 && generator_percent(g, 50)) {
        known = g->charge;
    }
    if (known != NULL) {
        c->principal = known->gateway;
        c->id = known->id;
        c->original = known->original;
        c->currency = known->currency;
        c->amount = generator_percent(g, 80) ? known->amount : c->amount;
        if (known->staff && generator_percent(g, 50)) { /* they named the wrong payment */
            pick_payment(g, c);
        }
        return;
    }
    pick_payment(g, c);
    if (c->original.len < SHORT_ID_MAX / 2 && generator_percent(g, 80)) {
        c->id = generator_text(g, "%.*s-%s%u", (int)c->original.len, c->original.base,
                               command_type_name(type), generator_percent(g, 25));
    }
}

static void receive(struct generator *g, struct command *c)
{
    if (generator_percent(g, g->payment != NULL && g->payment->staff ? 90 : 20)) {
        pick_payment(g, c);
        c->id = c->original;
    }
    c->original = slice_of("");
    c->player = generator_percent(g, 50) ? generator_player(g) : c->player;
    g->payment = remember(g, c, COMMAND_DEPOSIT);
}

static void by_staff(struct generator *g, struct command *c)
{
    pick_payment(g, c);
    c->id = c->original;
    c->original = c->currency = slice_of("");
    c->key = slice_of("key");
    c->reason = slice_of(generator_percent(g, 50) ? "ticket" : "");
}

/* Half of an authorization is captured, as many refunds have the amount of their payment. */
static void add_capture_hint(struct generator *g, struct command *c)
{
    static const char *const requests[] = {"", "", "capture", "capture", "other"};
    struct capture_hint hint = {
        .request =
            slice_of(requests[chance_below(&g->chance, sizeof requests / sizeof *requests)])};
    struct bytes payload = {0};

    hint.automatic = hint.request.len == 0 && generator_percent(g, 70);
    hint.made_s = 30 * chance_below(&g->chance, 5);
    hint.uncaptured = c->original.len == 0 ? c->amount : hint.uncaptured;
    bytes_append(&payload, c->payload.base, 1);
    capture_hint_append(&payload, &hint);
    c->payload = generator_bytes(g, payload.base, payload.len);
    bytes_release(&payload);
}

static void add_flags(struct generator *g, struct command *c)
{
    char payload[] = {c->payload.base[0], generator_percent(g, 70) ? PAYMENT_KEEP : 0};
    bool of_dispute = payload[0] == PAYMENT_DISPUTED || payload[0] == PAYMENT_REINSTATED;

    if (payload[0] == PAYMENT_REFUNDED && generator_percent(g, 15)) {
        payload[0] =
            payload[1] != 0 && generator_percent(g, 30) ? PAYMENT_NOTICE : PAYMENT_CAPTURED;
    } else if (payload[0] == PAYMENT_REFUNDED) {
        payload[1] = (char)(payload[1] | PAYMENT_CAPPED |
                            (generator_percent(g, 20) ? PAYMENT_UNCAPTURED : 0));
        c->reason = slice_of(c->origin % 4 != 0 ? "REFUND" : "EXPIRE");
    } else if (payload[0] == PAYMENT_REFUND_FAILED) {
        payload[1] |= PAYMENT_CAPPED;
    } else if (of_dispute && payload[1] != 0 && generator_percent(g, 10)) {
        payload[1] |= PAYMENT_OF_DISPUTE;
    }
    if ((payload[0] == PAYMENT_REFUND_FAILED || payload[0] == PAYMENT_REINSTATED) &&
        c->amount.digits > 0 && c->currency.len > 0 && generator_percent(g, 50)) {
        payload[1] |= PAYMENT_CHECKED;
    }
    c->payload = generator_bytes(g, payload, sizeof payload);
}

/* The result of applying one of the first kept events, which may have the id of a recent charge. */
void generator_kept_retried(struct generator *g, struct command *c)
{
    const char verdict[] = {generator_percent(g, 70) ? VERDICT_APPLIED : VERDICT_BAD_AMOUNT, 0};

    c->name = generator_text(g, "%u", 1 + chance_below(&g->chance, 8));
    c->id = g->charge != NULL ? g->charge->id : generator_id(g);
    c->payload = generator_bytes(g, verdict, sizeof verdict);
}

void generator_payment(struct generator *g, struct command *c)
{
    constexpr int LEVEL_2_EVENTS = 10;
    static const char events[] = {
        PAYMENT_RECEIVED,          PAYMENT_RECEIVED,          PAYMENT_REFUNDED,
        PAYMENT_REFUNDED,          PAYMENT_DISPUTED,          PAYMENT_DISPUTED,
        PAYMENT_REINSTATED,        PAYMENT_REINSTATED,        PAYMENT_STAFF_ASSIGN,
        PAYMENT_STAFF_REFUND,      PAYMENT_REFUND_FAILED,     PAYMENT_PARTLY_REINSTATED,
        PAYMENT_PARTLY_REINSTATED, PAYMENT_PARTLY_REINSTATED,
    };
    const char *event =
        &events[chance_below(&g->chance, g->level_3 ? sizeof events : LEVEL_2_EVENTS)];
    enum command_type charge = *event == PAYMENT_REFUNDED ? COMMAND_REFUND : COMMAND_CHARGEBACK;

    c->payload = (struct slice){event, 1};
    c->principal = generator_gateway(g);
    c->id = generator_id(g);
    c->original = generator_id(g);
    c->currency = generator_currency(g);
    c->amount = generator_amount(g);
    switch (*event) {
    case PAYMENT_RECEIVED:
        receive(g, c);
        break;
    case PAYMENT_REFUNDED:
    case PAYMENT_DISPUTED:
        pick_charge(g, c, charge);
        g->charge = remember(g, c, charge);
        break;
    case PAYMENT_REINSTATED:
        pick_charge(g, c, generator_percent(g, 50) ? COMMAND_REFUND : COMMAND_CHARGEBACK);
        c->currency = slice_of("");
        break;
    case PAYMENT_REFUND_FAILED:
        pick_charge(g, c, COMMAND_REFUND);
        break;
    case PAYMENT_PARTLY_REINSTATED:
        pick_charge(g, c, COMMAND_CHARGEBACK);
        c->amount.digits /= 1 + chance_below(&g->chance, 5);
        break;
    default:
        by_staff(g, c);
        c->player = *event == PAYMENT_STAFF_ASSIGN ? generator_player(g) : c->player;
    }
    if (c->currency.len == 0) {
        c->amount = (struct decimal){0};
    } else if (c->amount.digits == 0) {
        c->amount.digits = 1;
    }
    if (g->level_3 && c->key.len == 0 && *event != PAYMENT_PARTLY_REINSTATED &&
        generator_percent(g, 35)) {
        add_flags(g, c);
    } else if (g->level_3 && (*event == PAYMENT_RECEIVED || *event == PAYMENT_REFUNDED) &&
               generator_percent(g, 70)) {
        add_capture_hint(g, c);
    }
}
