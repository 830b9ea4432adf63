/* The checks of a payment gateway's dialect. Each payment ends fully refunded. */
#include "cluster-config/ctl/dialect_test/checklist.h"

/* Whole units, which every currency can express. */
#define PAID (3 * PROVIDER_UNIT)
#define PART PROVIDER_UNIT

/* The calls point into the struct, so it must not be copied. */
struct test_payment {
    struct provider_text id, refund_id, part_id;
    struct provider_call payment, refund;
};

static struct provider_text new_id(const char *prefix)
{
    struct provider_text id;

    snprintf(id.text, sizeof id.text, "%.2s_test_%.36s", prefix, provider_uuid().text);
    return id;
}

static void new_payment(const struct trial *t, struct test_payment *p)
{
    p->id = new_id("pi");
    p->refund_id = new_id("re");
    p->part_id = new_id("re");
    p->payment = (struct provider_call){.action = PROVIDER_PAYMENT,
                                        .player = t->player->id,
                                        .currency = t->player->currency,
                                        .id = p->id.text,
                                        .amount = PAID};
    p->refund = p->payment;
    p->refund.action = PROVIDER_REFUND;
    p->refund.id = p->refund_id.text;
    p->refund.original = p->id.text;
}

/* An event of the refund or dispute `part_id`, which is for a part of the payment. */
static struct provider_call partial(const struct test_payment *p, enum provider_action action)
{
    struct provider_call call = p->refund;

    call.action = action;
    call.id = p->part_id.text;
    call.amount = PART;
    return call;
}

static void payment_and_refunds(struct trial *t)
{
    struct test_payment p;

    new_payment(t, &p);
    p.refund.amount = PAID - PART;
    step_accepted(t, "payment", p.payment, PAID);
    step_accepted(t, "partial refund", partial(&p, PROVIDER_REFUND), -PART);
    step_accepted(t, "refund of the rest", p.refund, -p.refund.amount);
}

static void duplicates(struct trial *t)
{
    struct test_payment p;

    new_payment(t, &p);
    step_accepted(t, "payment", p.payment, PAID);
    step_accepted(t, "repeated payment", p.payment, 0);
    p.refund.amount = PAID - PART;
    step_accepted(t, "partial refund", partial(&p, PROVIDER_REFUND), -PART);
    step_accepted(t, "repeated refund", partial(&p, PROVIDER_REFUND), 0);
    step_accepted(t, "refund of the rest", p.refund, -p.refund.amount);
    step_accepted(t, "payment repeated after its refund", p.payment, 0);
}

static void refund_before_payment(struct trial *t)
{
    struct test_payment p;

    new_payment(t, &p);
    step_deferred(t, "early refund", p.refund);
    step_accepted(t, "payment", p.payment, PAID);
    step_accepted(t, "redelivered refund", p.refund, -PAID);
}

static void kept_refund(struct trial *t)
{
    struct test_payment p;

    new_payment(t, &p);
    step_accepted(t, "early refund", partial(&p, PROVIDER_REFUND), 0);
    step_accepted(t, "payment", p.payment, PAID - PART);
    step_accepted(t, "repeated refund", partial(&p, PROVIDER_REFUND), 0);
    p.refund.amount = PAID - PART;
    step_accepted(t, "refund of the rest", p.refund, -p.refund.amount);
}

static void failed_capture(struct trial *t)
{
    struct test_payment p;

    new_payment(t, &p);
    p.refund.action = PROVIDER_CAPTURE_FAILED;
    step_accepted(t, "payment", p.payment, PAID);
    step_accepted(t, "partial refund", partial(&p, PROVIDER_REFUND), -PART);
    step_accepted(t, "failed capture", p.refund, PART - PAID);
    step_accepted(t, "failed refund", partial(&p, PROVIDER_REFUND_FAILED), 0);
}

static void second_chargeback(struct trial *t)
{
    struct test_payment p;

    new_payment(t, &p);
    p.part_id = new_id("dp");
    step_accepted(t, "payment", p.payment, PAID);
    step_accepted(t, "chargeback", partial(&p, PROVIDER_DISPUTE), -PART);
    step_accepted(t, "reversal", partial(&p, PROVIDER_DISPUTE_WON), PART);
    step_accepted(t, "second chargeback", partial(&p, PROVIDER_DISPUTE_AGAIN), -PART);
    step_accepted(t, "repeated reversal", partial(&p, PROVIDER_DISPUTE_WON), 0);
    p.refund.amount = PAID - PART;
    step_accepted(t, "refund of the rest", p.refund, -p.refund.amount);
}

/* Money is taken and returned: first in that order, then with the events swapped. */
static void take_and_return(struct trial *t, const char *prefix, enum provider_action take,
                            enum provider_action undo)
{
    struct test_payment p;

    new_payment(t, &p);
    step_accepted(t, "payment", p.payment, PAID);
    p.part_id = new_id(prefix);
    step_accepted(t, "debit", partial(&p, take), -PART);
    step_accepted(t, "reversal", partial(&p, undo), PART);
    step_accepted(t, "repeated reversal", partial(&p, undo), 0);
    p.part_id = new_id(prefix);
    step_accepted(t, "early reversal", partial(&p, undo), 0);
    step_accepted(t, "late debit", partial(&p, take), 0);
    step_accepted(t, "full refund", p.refund, -PAID);
}

static void failed_refund(struct trial *t)
{
    take_and_return(t, "re", PROVIDER_REFUND, PROVIDER_REFUND_FAILED);
}

static void dispute(struct trial *t)
{
    take_and_return(t, "dp", PROVIDER_DISPUTE, PROVIDER_DISPUTE_WON);
}

static void bad_signature(struct trial *t)
{
    struct test_payment p;

    new_payment(t, &p);
    step_unauthenticated(t, p.payment);
}

static void concurrent_retries(struct trial *t)
{
    struct test_payment p;

    new_payment(t, &p);
    step_concurrent(t, "payments", p.payment, PAID);
    step_concurrent(t, "refunds", p.refund, -PAID);
}

const struct check payment_checks[] = {
    {"payment and refunds", payment_and_refunds},
    {"duplicates", duplicates},
    {"refund before payment", refund_before_payment},
    {"failed refund", failed_refund},
    {"dispute", dispute},
    {"bad signature", bad_signature},
    {"concurrent retries", concurrent_retries},
    {0},
};

/* For a gateway that delivers from one queue, so that an early event must be acknowledged. */
const struct check queued_payment_checks[] = {
    {"payment and refunds", payment_and_refunds}, {"duplicates", duplicates},
    {"refund before payment", kept_refund},       {"failed refund", failed_refund},
    {"failed capture", failed_capture},           {"dispute", dispute},
    {"second chargeback", second_chargeback},     {"bad signature", bad_signature},
    {"concurrent retries", concurrent_retries},   {0},
};
