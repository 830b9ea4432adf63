/* Adyen's standard payment webhooks. See docs/integrating/dialects/adyen.md. */
#include <inttypes.h>
#include <stdio.h>

#include "api/codec/body.h"
#include "api/dialect/dialect.h"
#include "statemachine/types/dialect/unallocated_entry.h"

enum { OPTION_LIVEMODE };
enum { CURRENCY_LEN = 3 };

/* The signed values, in the order of signing. Nothing else of a request is authentic. */
enum field { PSP, ORIGINAL, MERCHANT, REFERENCE, VALUE, CURRENCY, CODE, SUCCESS, FIELDS };

struct notification {
    struct slice fields[FIELDS], signature;
    int64_t value;
    bool is_resubmitted; /* from the unsigned `reason`, so it may only hold an event back */
    char value_text[sizeof "-9223372036854775808"];
};

static const struct translation {
    const char *code;
    enum payment_event event;
    unsigned flags;
    const char *id_suffix;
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
    {"SECOND_CHARGEBACK", PAYMENT_DISPUTED, PAYMENT_OF_DISPUTE, "second"},
    {"PREARBITRATION_LOST", .event = PAYMENT_NOTICE},
    {"SCHEME_ARBITRATION_LOST", .event = PAYMENT_NOTICE},
    {"SCHEME_ARBITRATION_WON", .event = PAYMENT_NOTICE},
    {"REFUND_WITH_DATA", .event = PAYMENT_NOTICE},
    {"VOID_PENDING_REFUND", .event = PAYMENT_NOTICE},
    {"SETTLED_REVERSED", .event = PAYMENT_NOTICE},
    {"AUTHORISATION_ADJUSTMENT", .event = PAYMENT_NOTICE},
    {0},
};

/* The last row for a code that books nothing. */
static const struct translation *translation_of(struct slice code)
{
    const struct translation *t = translations;

    while (t->code != NULL && !slice_is(code, t->code)) {
        t++;
    }
    return t;
}

/* The values are joined by colons without escaping, so only one of them may contain any. */
static struct slice read_signed(struct call *call, const struct value *object, const char *name)
{
    struct slice text = call_text(call, object, name, OPTIONAL);

    if (text.len > 0 && memchr(text.base, ':', text.len) != NULL) {
        call_expect(call, name, "text without a colon");
    }
    return text;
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
    const struct value *amount = call_field(call, item, "amount", VALUE_MAP, OPTIONAL);
    const struct value *value = call_field(call, amount, "value", VALUE_INTEGER, OPTIONAL);

    *n = (struct notification){.value = value != NULL ? value->integer : 0};
    if (value != NULL) {
        snprintf(n->value_text, sizeof n->value_text, "%" PRId64, n->value);
    }
    n->fields[PSP] = read_signed(call, item, "pspReference");
    n->fields[ORIGINAL] = read_signed(call, item, "originalReference");
    n->fields[MERCHANT] = read_signed(call, item, "merchantAccountCode");
    n->fields[REFERENCE] = call_text(call, item, "merchantReference", OPTIONAL);
    n->fields[VALUE] = slice_of(n->value_text);
    n->fields[CURRENCY] = read_signed(call, amount, "currency");
    n->fields[CODE] = read_signed(call, item, "eventCode");
    n->fields[SUCCESS] = read_signed(call, item, "success");
    n->is_resubmitted = is_resubmission(value_text(value_get(item, "reason")));
    n->signature = value_text(value_get(value_get(item, "additionalData"), "hmacSignature"));
}

static bool authenticate(struct call *call, const struct dialect_key *key)
{
    struct slice parts[2 * FIELDS];
    struct notification n;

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

/* The amount has no trailing zeros, so it fits every scale at which it is exact. */
static void set_money(struct call *call, const struct notification *n)
{
    struct slice currency = n->fields[CURRENCY];
    char *code = call->storage.currency;

    if (currency.len == CURRENCY_LEN) {
        memcpy(code, currency.base, CURRENCY_LEN);
    }
    if (strspn(code, "ABCDEFGHIJKLMNOPQRSTUVWXYZ") != CURRENCY_LEN ||
        strstr("BYR GHC MRO", code) != NULL) {
        call_expect(call, "currency", "the upper-case code of a currency that is in use");
    }
    struct decimal amount = {n->value, currency_decimals(code)};

    for (; amount.after_point > 0 && amount.digits % 10 == 0; amount.after_point--) {
        amount.digits /= 10;
    }
    call->command.currency = slice_of(code);
    call->command.amount = amount;
}

/* PLAYER of PLAYER:UNIQUE; empty without a colon. */
static struct slice player_of(struct slice reference)
{
    while (reference.len > 0 && reference.base[--reference.len] != ':') {
    }
    return reference;
}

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
    if (original.len == 0 || n->value == 0 || (t.event == PAYMENT_REFUNDED && n->is_resubmitted)) {
        t = (struct translation){t.code, .event = PAYMENT_NOTICE};
        original = n->fields[ORIGINAL];
    }
    if (t.id_suffix != NULL) {
        id = foreign_id_derive(id, slice_of(t.id_suffix), derived);
    }
    call_payment(call, t.event, id, original);
    call_payment_flags(call, PAYMENT_KEEP | t.flags);
    call->command.reason = slice_of(t.code);
}

/* Adyen sends its booleans as strings. */
static bool is_true(struct call *call, const char *name, struct slice text)
{
    if (!slice_is(text, "true") && !slice_is(text, "false")) {
        call_expect(call, name, "the string \"true\" or \"false\"");
    }
    return slice_is(text, "true");
}

static void parse_event(struct call *call, const struct value *body)
{
    struct notification n;

    read_notification(call, &n);
    const struct translation *t = translation_of(n.fields[CODE]);
    bool live = is_true(call, "live", call_text(call, body, "live", REQUIRED));

    if (t->code == NULL || (!live && call_option(call, OPTION_LIVEMODE)) ||
        !is_true(call, "success", n.fields[SUCCESS])) {
        return;
    }
    if (!slice_equal(n.fields[MERCHANT], call->settings->merchant_id)) {
        call_expect(call, "merchantAccountCode", "this gateway's merchant_id");
    } else if (n.fields[PSP].len == 0) {
        call_expect(call, "pspReference", "text that is not empty");
    } else if (n.value < 0 || n.fields[VALUE].len == 0) {
        call_expect(call, "amount.value", "an integer that is not negative");
    } else if (t->event != PAYMENT_RECEIVED) {
        translate_follow_up(call, &n, *t);
    } else if (n.value > 0) { /* zero only verifies a card */
        call_payment(call, PAYMENT_RECEIVED, n.fields[PSP], slice_of(""));
        call_payment_flags(call, PAYMENT_KEEP);
        call->command.player = foreign_id(player_of(n.fields[REFERENCE]), call->storage.player);
    }
    if (n.value > 0) {
        set_money(call, &n);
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

/* Only a REFUND is certain to be of money that Adyen has settled. */
static struct listed_id listed_id(const struct record *r)
{
    const struct translation *t = translation_of(r->reason);
    bool takes = (r->type == COMMAND_UNALLOCATED ? unallocated_entry_of(r).acts_as : r->type) ==
                 COMMAND_REFUND;

    return (struct listed_id){r->id, .uncaptured = takes && t->event == PAYMENT_REFUNDED &&
                                                   !slice_is(r->reason, "REFUND")};
}

static const struct dialect_option options[] = {
    [OPTION_LIVEMODE] = {"livemode", true, FEATURE_LEVEL_3},
    {0},
};

static const struct dialect_route routes[] = {
    {"webhook", parse_event, render_receipt, .must_complete = every_request},
    {0},
};

#define ITEM "notificationItems.NotificationRequestItem."

const struct dialect adyen_dialect = {
    .name = "adyen",
    .role = ROLE_GATEWAY,
    .level = FEATURE_LEVEL_3,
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
    .decode = body_parse_foreign,
    .authenticate = authenticate,
    .reject = reject,
};
