/* Adyen's standard payment webhooks. See docs/integrating/dialects/adyen.md.
 *
 * Two properties of the protocol shape this dialect:
 * - Adyen signs only eight values of an event (enum field), not the body. So ids, the player and
 *   the amount come from those values alone.
 * - Adyen retries from one queue, so an event that always fails can hold up all others. Every
 *   command therefore has PAYMENT_KEEP: if the ledger rejects the event, the event is kept for a
 *   retry or for staff, and is acknowledged.
 *
 * Two events can report the same lost money, so refunds have PAYMENT_CAPPED. After a payment of 100
 * and a refund of 30, a failed capture of 100 takes only 70. */
#include <stdio.h>

#include "api/codec/body.h"
#include "api/dialect/dialect.h"
#include "api/dialect/game_list.h"
#include "statemachine/types/dialect/unallocated_entry.h"

enum { OPTION_LIVEMODE };
constexpr int CURRENCY_LEN = 3;

/* The signed values, in the order of signing. Nothing else of a request is authentic. */
enum field { PSP, ORIGINAL, MERCHANT, REFERENCE, VALUE, CURRENCY, CODE, SUCCESS, FIELDS };

struct notification {
    struct slice fields[FIELDS], signature;
    int64_t value; /* -1 if it is absent or no integer */
    /* From `reason`, which is not signed. So this may keep an event from being booked, but must
     * never cause a booking. */
    bool is_resubmitted;
    char digits[FIELDS][24];
};

static const struct translation {
    const char *code;
    enum payment_event event;
    unsigned flags;
    const char *id_suffix;
    bool is_of_payout; /* the merchant's reference is the id of its withdrawal */
    const char *name;  /* the name that staff see, if `code` would mislead them */
} translations[] = {
    {"AUTHORISATION", .event = PAYMENT_RECEIVED},
    {"CAPTURE", .event = PAYMENT_CAPTURED},
    {"REFUND", PAYMENT_REFUNDED, .flags = PAYMENT_CAPPED},
    {"CANCEL_OR_REFUND", PAYMENT_REFUNDED, .flags = PAYMENT_CAPPED},
    {"CANCELLATION", PAYMENT_REFUNDED, .flags = PAYMENT_CAPPED},
    {"TECHNICAL_CANCEL", PAYMENT_REFUNDED, .flags = PAYMENT_CAPPED},
    {"EXPIRE", PAYMENT_REFUNDED, .flags = PAYMENT_CAPPED},
    {"CAPTURE_FAILED", PAYMENT_REFUNDED, .flags = PAYMENT_CAPPED | PAYMENT_UNCAPTURED},
    {"REFUND_FAILED", PAYMENT_REFUND_FAILED, .flags = PAYMENT_CAPPED | PAYMENT_CHECKED},
    {"REFUNDED_REVERSED", PAYMENT_REFUND_FAILED, .flags = PAYMENT_CAPPED | PAYMENT_CHECKED},
    {"CHARGEBACK", .event = PAYMENT_DISPUTED},
    /* These two may lack originalReference. */
    {"CHARGEBACK_REVERSED", PAYMENT_REINSTATED, .flags = PAYMENT_OF_DISPUTE | PAYMENT_CHECKED},
    {"SECOND_CHARGEBACK", PAYMENT_DISPUTED, PAYMENT_OF_DISPUTE, .id_suffix = "second"},
    {"PREARBITRATION_LOST", .event = PAYMENT_NOTICE},
    {"SCHEME_ARBITRATION_LOST", .event = PAYMENT_NOTICE},
    {"SCHEME_ARBITRATION_WON", .event = PAYMENT_NOTICE},
    {"REFUND_WITH_DATA", .event = PAYMENT_NOTICE},
    {"VOID_PENDING_REFUND", .event = PAYMENT_NOTICE},
    {"SETTLED_REVERSED", .event = PAYMENT_NOTICE},
    {"PAIDOUT_REVERSED", PAYMENT_NOTICE, .is_of_payout = true},
    {"PAYOUT_DECLINE", PAYMENT_NOTICE, .is_of_payout = true},
    {"PAYOUT_EXPIRE", PAYMENT_NOTICE, .is_of_payout = true},
    {"AUTHORISATION_ADJUSTMENT", .event = PAYMENT_NOTICE},
    {0},
};

/* The events with `success` false that staff must see. The player may already have been debited for
 * a payout or refund that Adyen has refused to send. */
static const struct translation refusals[] = {
    {"PAYOUT_THIRDPARTY", PAYMENT_NOTICE, .is_of_payout = true},
    {"REFUND", PAYMENT_NOTICE, .name = "REFUND_REFUSED"},
    {"CANCEL_OR_REFUND", PAYMENT_NOTICE, .name = "REFUND_REFUSED"},
    {0},
};

/* Finds the code in table `t`. For an unknown code, returns the last row, whose `code` is NULL. */
static const struct translation *translation_of(const struct translation *t, struct slice code)
{
    while (t->code != NULL && !slice_is(code, t->code)) {
        t++;
    }
    return t;
}

/* The signature covers a value's text, whatever its JSON type. */
static void read_signed(struct notification *n, enum field field, const struct value *object,
                        const char *name)
{
    const struct value *value = value_get(object, name);

    n->fields[field] = value_is(value, VALUE_BOOL) ? slice_of(value->boolean ? "true" : "false")
                                                   : value_as_text(value, n->digits[field]);
}

/* The signed values are joined by colons without escaping. merchantReference may contain colons. If
 * another value does too, the signed text can be split in several ways, and the same signature fits
 * an event with other values. */
static bool is_ambiguous(const struct notification *n)
{
    for (enum field i = 0; i < FIELDS; i++) {
        struct slice text = n->fields[i];

        if (i != REFERENCE && text.len > 0 && memchr(text.base, ':', text.len) != NULL) {
            return true;
        }
    }
    return false;
}

/* Adyen submits a refund again after a technical failure, perhaps under the same reference. */
static bool is_resubmission(struct slice reason)
{
    return slice_is(reason, "Transaction Recaptured") ||
           slice_is(reason, "Transaction Auto-recaptured");
}

static void read_notification(struct call *call, struct notification *n)
{
    const struct value *items =
        value_first(call_field(call, call_body(call), "notificationItems", VALUE_LIST, REQUIRED));

    if (items == NULL || items->next != NULL) {
        call_expect(call, "notificationItems", "exactly one item");
    }
    const struct value *item =
        call_field(call, items, "NotificationRequestItem", VALUE_MAP, REQUIRED);
    const struct value *amount = value_get(item, "amount"), *value = value_get(amount, "value");

    *n = (struct notification){.value = value_is(value, VALUE_INTEGER) ? value->integer : -1};
    read_signed(n, PSP, item, "pspReference");
    read_signed(n, ORIGINAL, item, "originalReference");
    read_signed(n, MERCHANT, item, "merchantAccountCode");
    read_signed(n, REFERENCE, item, "merchantReference");
    read_signed(n, VALUE, amount, "value");
    read_signed(n, CURRENCY, amount, "currency");
    read_signed(n, CODE, item, "eventCode");
    read_signed(n, SUCCESS, item, "success");
    n->is_resubmitted = is_resubmission(value_text(value_get(item, "reason")));
    n->signature = value_text(value_get(value_get(item, "additionalData"), "hmacSignature"));
}

/* Adyen's newer webhooks, such as a notice of change, have a `type` and no items. None is booked.
 */
static bool has_newer_form(const struct value *body)
{
    return value_get(body, "notificationItems") == NULL && value_get(body, "type") != NULL;
}

static bool authenticate(struct call *call, const struct dialect_key *key)
{
    struct slice parts[2 * FIELDS];
    struct notification n;

    if (has_newer_form(call_body(call))) {
        return dialect_key_hmac_is(key, &call->x->body, 1,
                                   slice_of(exchange_header(call->x, "HmacSignature")));
    }
    read_notification(call, &n);
    for (size_t i = 0; i < FIELDS; i++) {
        parts[2 * i] = n.fields[i];
        parts[2 * i + 1] = slice_of(":");
    }
    return !call_failed(call) && dialect_key_hmac_is(key, parts, 2 * FIELDS - 1, n.signature);
}

/* Adyen's table differs from ISO 4217: CLP and ISK have two decimals, CVE and IDR none. */
static uint8_t currency_decimals(const char *code)
{
    if (strstr("CVE DJF GNF IDR JPY KMF KRW PYG RWF UGX VND VUV XAF XOF XPF", code) != NULL) {
        return 0;
    }
    return strstr("BHD IQD JOD KWD LYD OMR TND", code) != NULL ? 3 : 2;
}

static bool has_money(const struct notification *n)
{
    char code[CURRENCY_LEN + 1] = "";

    if (n->fields[CURRENCY].len == CURRENCY_LEN) {
        memcpy(code, n->fields[CURRENCY].base, CURRENCY_LEN);
    }
    return n->value > 0 && strspn(code, "ABCDEFGHIJKLMNOPQRSTUVWXYZ") == CURRENCY_LEN &&
           strstr("BYR GHC MRO", code) == NULL; /* obsolete, so their decimals are in doubt */
}

/* Drops the amount's trailing zeros, so that it fits every scale at which it is exact. */
static void set_money(struct call *call, const struct notification *n)
{
    char *code = memcpy(call->storage.currency, n->fields[CURRENCY].base, CURRENCY_LEN);
    struct decimal amount = {n->value, currency_decimals(code)};

    for (; amount.after_point > 0 && amount.digits % 10 == 0; amount.after_point--) {
        amount.digits /= 10;
    }
    call->command.currency = slice_of(code);
    call->command.amount = amount;
}

/* The player in a merchantReference of the form PLAYER:UNIQUE, which is the text before the last
 * colon. Empty if there is no colon. */
static struct slice player_of(struct slice reference)
{
    while (reference.len > 0 && reference.base[--reference.len] != ':') {
    }
    return reference;
}

/* Translates any event other than a usable AUTHORISATION. An event that lacks its payment or a
 * usable amount, or that is a resubmitted refund, becomes a notice for staff and moves no money. */
static void translate_follow_up(struct call *call, const struct notification *n,
                                struct translation t)
{
    struct slice id = n->fields[PSP], original = n->fields[ORIGINAL];
    char derived[ID_MAX + 1];

    if (original.len > 0) {
        t.flags &= ~(unsigned)PAYMENT_OF_DISPUTE;
    } else if (t.flags & PAYMENT_OF_DISPUTE) {
        original = id;
    }
    if (original.len == 0 || !has_money(n) || (t.event == PAYMENT_REFUNDED && n->is_resubmitted)) {
        t.event = PAYMENT_NOTICE;
        t.flags = 0;
        t.id_suffix = NULL;
        original = n->fields[ORIGINAL];
    }
    if (t.is_of_payout && n->fields[REFERENCE].len > 0) {
        original = n->fields[REFERENCE];
    }
    if (t.id_suffix != NULL) {
        id = foreign_id_derive(id, slice_of(t.id_suffix), derived);
    }
    call_payment(call, t.event, id, original);
    call_payment_flags(call, PAYMENT_KEEP | t.flags);
    call->command.reason = slice_of(t.name != NULL ? t.name : t.code);
}

/* Adyen sends its booleans as strings. */
static bool is_true(struct call *call, const char *name, struct slice text)
{
    if (!slice_is(text, "true") && !slice_is(text, "false")) {
        call_expect(call, name, "the string \"true\" or \"false\"");
    }
    return slice_is(text, "true");
}

static void translate(struct call *call, const struct notification *n, const struct translation *t)
{
    if (t->event != PAYMENT_RECEIVED || n->value < 0 || (n->value > 0 && !has_money(n))) {
        translate_follow_up(call, n, *t);
    } else if (n->value > 0) { /* zero only verifies a card */
        call_payment(call, PAYMENT_RECEIVED, n->fields[PSP], slice_of(""));
        call_payment_flags(call, PAYMENT_KEEP);
        call->command.player = foreign_id(player_of(n->fields[REFERENCE]), call->storage.player);
    }
    if (has_money(n)) {
        set_money(call, n);
    }
}

/* An error would hold up Adyen's queue. So an event that Florin ignores is acknowledged before its
 * merchant account and its ids are checked. */
static void parse_event(struct call *call, const struct value *body)
{
    struct notification n;

    if (has_newer_form(body)) {
        return;
    }
    read_notification(call, &n);
    const bool is_refusal = slice_is(n.fields[SUCCESS], "false");
    const struct translation *t =
        translation_of(is_refusal ? refusals : translations, n.fields[CODE]);

    if (t->code == NULL || (!is_refusal && !is_true(call, "success", n.fields[SUCCESS]))) {
        return;
    }
    if (!is_true(call, "live", call_text(call, body, "live", REQUIRED)) &&
        call_option(call, OPTION_LIVEMODE)) {
        call->is_test_event = true;
        return;
    }
    if (is_ambiguous(&n)) {
        call_expect(call, "signed values", "no colon, except in merchantReference");
    } else if (!slice_equal(n.fields[MERCHANT], call->settings->merchant_id)) {
        call_expect(call, "merchantAccountCode", "this gateway's merchant_id");
    } else if (n.fields[PSP].len == 0) {
        call_expect(call, "pspReference", "text that is not empty");
    } else {
        translate(call, &n, t);
    }
}

static void render_receipt(struct call *call, struct writer *w)
{
    writer_put_string(w, "notificationResponse", "[accepted]");
    writer_put_bool(w, "ignored", call->kind == CALL_ACKNOWLEDGE);
}

/* Adyen sends an event again after every status but 2xx. */
static int reject(struct call *call, const struct problem *problem, struct writer *w)
{
    call->x->content_type = "application/problem+json";
    problem_write(problem, w);
    return problem->status;
}

/* Only a REFUND is certain to return money that Adyen has settled. Any other event that is booked
 * as a refund, such as a CANCELLATION, may have no row of its own in a statement. */
static struct listed_id listed_id(const struct record *r)
{
    const struct translation *t = translation_of(translations, r->reason);
    bool takes = (r->type == COMMAND_UNALLOCATED ? unallocated_entry_of(r).acts_as : r->type) ==
                 COMMAND_REFUND;

    return (struct listed_id){r->id, .uncaptured = takes && t->event == PAYMENT_REFUNDED &&
                                                   !slice_is(r->reason, "REFUND")};
}

static const struct dialect_option options[] = {
    [OPTION_LIVEMODE] = {"livemode", true},
    {0},
};

static const struct dialect_route routes[] = {
    {"webhook", parse_event, render_receipt, .must_complete = every_request},
    {0},
};

#define ITEM "notificationItems.NotificationRequestItem."

/* A second chargeback could get Stripe's suffix. */
static bool is_other_name(enum command_type type, struct slice id,
                          char right[static DIALECT_ADVICE_MAX])
{
    if (type != COMMAND_CHARGEBACK || !foreign_id_strip(&id, slice_of("2"))) {
        return false;
    }
    snprintf(right, DIALECT_ADVICE_MAX, "%.*s:second", (int)id.len, id.base);
    return true;
}

const struct dialect adyen_dialect = {
    .name = "adyen",
    .role = ROLE_GATEWAY,
    .url_path = "/webhook",
    .algorithm = KEY_HMAC_SHA256_HEX,
    .has_merchant_id = true,
    .options = options,
    .deadline_ms = 5000,
    .body_max = 65536,
    .routes = routes,
    .safe_fields = {.ids = ITEM "pspReference," ITEM "originalReference," ITEM "merchantReference",
                    .others = ITEM "eventCode," ITEM "amount.value," ITEM "amount.currency," ITEM
                                   "success,live"},
    .statement = {.id_of = listed_id},
    .is_other_name = is_other_name,
    .decode = body_parse_foreign,
    .authenticate = authenticate,
    .reject = reject,
};
