/* Law 3 across a merge, where a platform and a gateway without shared_ids report under one id. */
#include "tests/laws/merge/split.h"

#define PAY(sender, type) "do " sender " " type " player=ann currency=@ gateway=till "

enum sender { OFFICE, TILL, SENDERS };
enum { STRAYS = 2, DECISIONS_MAX = 8, REFUND = 2, DISPUTE = 3 };

/* What has happened to a sender's payment. Amounts are whole units. */
struct fate {
    int amount;
    bool is_reported, is_refunded, is_disputed, is_reversed;
};

struct truth {
    bool is_one_payment;
    bool is_echoed;    /* both senders use the same ids for refunds and disputes */
    bool is_corrected; /* staff take a duplicate back by a correction, else by a refund */
    struct fate of[SENDERS];
    bool has_duplicate;       /* staff have taken one back on some copy */
    bool is_taken_back_twice; /* perhaps: a merge has done so, and staff are asked */
    bool accepted;            /* every line so far */
};

/* One sender's reports to one copy. */
struct telling {
    struct split *s;
    enum copy copy;
    struct truth *truth;
    const char *sender, *prefix; /* of the ids of its refunds and disputes */
    bool by_event;
};

static const char *name_of(enum sender sender)
{
    return sender == OFFICE ? "office" : "till";
}

static int taken_from(const struct fate *f)
{
    return REFUND * f->is_refunded + DISPUTE * (f->is_disputed && !f->is_reversed);
}

static void tell(const struct telling *x, struct text line)
{
    x->truth->accepted &= send_to(x->s, x->copy, line) == VERDICT_APPLIED;
}

static void tell_take_back(const struct telling *x, const char *type, const char *event, int amount)
{
    tell(x, x->by_event
                ? expand(x->s->t, "payment till %s %s%s of x @ %d", event, x->prefix, type, amount)
                : expand(x->s->t, PAY("%s", "%s") "id=%s%s original=x amount=%d", x->sender, type,
                         x->prefix, type, amount));
}

/* The house may hold the gateway's payment first, and staff assign it at any point. */
static void tell_fate(struct telling *x, enum sender sender)
{
    struct trial *t = x->s->t;
    struct fate *f = &x->truth->of[sender];
    const bool by_event = x->by_event = sender == TILL && !one_in(t, 3);
    const unsigned steps = 4,
                   assign_at = by_event && one_in(t, 2) ? chance_below(&t->chance, steps) : steps;

    x->sender = name_of(sender);
    x->prefix = x->truth->is_echoed ? "" : x->sender;
    f->is_reported = true;
    const bool is_rejected = assign_at < steps && one_in(t, 2);

    tell(x, expand(t, "update ann frozen %s", is_rejected ? "yes" : "no"));
    tell(x, by_event ? expand(t, "payment till received x @ %d %s", f->amount,
                              assign_at < steps && !is_rejected ? "" : "player ann")
                     : expand(t, PAY("%s", "deposit") "id=x amount=%d", x->sender, f->amount));
    tell(x, expand(t, "update ann frozen no"));
    for (unsigned step = 0; step < steps; step++) {
        if (step == assign_at) {
            tell(x, expand(t, "payment till staff_assign x player ann key k"));
        }
        if (step == 0 && f->is_refunded) {
            tell_take_back(x, "refund", "refunded", REFUND);
        } else if (step == 1 && f->is_disputed) {
            tell_take_back(x, "chargeback", "disputed", DISPUTE);
        } else if (step == 2 && f->is_disputed && f->is_reversed) {
            tell(x, by_event
                        ? expand(t, "payment till reinstated %schargeback of x", x->prefix)
                        : expand(t, "do %s reversal original=%schargeback player=ann gateway=till",
                                 x->sender, x->prefix));
        }
    }
}

/* A copy hears from no sender, from one, or from both in either order. */
static void write_history(struct split *s, enum copy copy, struct truth *truth)
{
    struct trial *t = s->t;
    struct telling x = {s, copy, .truth = truth};
    const unsigned n = one_in(t, 6) ? 0 : 1 + one_in(t, 3);
    const unsigned first = chance_below(&t->chance, SENDERS);

    for (unsigned i = 0; i < n; i++) {
        tell_fate(&x, (first + i) % SENDERS);
    }
    if (n == SENDERS && truth->is_one_payment) {
        truth->has_duplicate = true;
        tell(&x,
             expand(t,
                    truth->is_corrected
                        ? "do office correction id=twice player=ann currency=@ amount=-%d reason=x"
                        : PAY("office", "refund") "id=twice original=x amount=%d",
                    truth->of[OFFICE].amount - taken_from(&truth->of[OFFICE])));
    }
}

static struct fate any_fate(struct trial *t, int amount)
{
    struct fate f = {.amount = amount};

    f.is_refunded = one_in(t, 2);
    f.is_disputed = one_in(t, 2);
    f.is_reversed = one_in(t, 2);
    return f;
}

/* The reports of one payment either agree, or only the gateway's tell of refunds and disputes. */
static struct truth any_truth(struct trial *t)
{
    struct truth truth = {.is_one_payment = one_in(t, 2)};

    truth.is_echoed = one_in(t, 2);
    truth.is_corrected = one_in(t, 2);
    truth.of[TILL] = any_fate(t, 20);
    truth.of[OFFICE] = !truth.is_one_payment ? any_fate(t, one_in(t, 2) ? 20 : 30)
                       : truth.is_echoed     ? truth.of[TILL]
                                             : (struct fate){.amount = 20};
    return truth;
}

static int gain_of(const struct truth *truth)
{
    const struct fate *office = &truth->of[OFFICE], *till = &truth->of[TILL];

    return till->amount - taken_from(till) +
           (truth->is_one_payment ? 0 : office->amount - taken_from(office));
}

/* Merges until nothing is listed. Staff know the truth, and follow the manual. */
static void merge_and_decide(struct split *s, struct truth *truth)
{
    if (!truth->accepted) {
        return;
    }
    merge(s);
    for (unsigned n = 0; n < DECISIONS_MAX && s->results[ADOPTION_DIFFERS] > 0; n++) {
        struct cursor in = cursor_of(s->differing.base, s->differing.len);
        struct record r;

        const bool has_twin = merge_item_take(&in, &r).record.has_twin;
        const bool is_take_back = slice_is(r.id, "x:merged");

        truth->is_taken_back_twice |=
            (is_take_back && truth->has_duplicate) || (has_twin && r.type == COMMAND_DEPOSIT);
        const bool is_payment = r.type == COMMAND_DEPOSIT,
                   is_twice = is_take_back || slice_is(r.id, "twice");
        const int64_t whole_minor = is_payment ? r.requested_minor : -r.requested_minor;

        expect(s->t, is_payment || is_twice || truth->is_echoed, "a refund follows its payment");
        sometimes(s->t, is_payment && !slice_is(r.id, "x"), "staff decide an assigned payment");
        const bool stands = (!truth->is_one_payment || is_twice) && r.verdict == VERDICT_APPLIED;
        const struct merge_comparison c = compare(s);

        if (merge_offers(&c, stands ? MERGE_OTHER : MERGE_SAME)) {
            send_choice(s, (struct merge_decision){stands ? MERGE_OTHER : MERGE_SAME, 0});
        } else {
            send_decision(s, stands ? whole_minor : 0);
        }
        merge(s);
    }
    expect(s->t, s->results[ADOPTION_DIFFERS] + s->results[ADOPTION_WAITS] == 0,
           "decisions end the differences");
    expect_repeatable(s);
}

/* Each sender can take back what is left of its own payment, and no more. */
static void expect_own_caps(struct split *s, const struct truth *truth)
{
    struct trial *t = s->t, *owner = s->copies[OWNER];

    for (enum sender sender = OFFICE; sender < SENDERS; sender++) {
        const struct books before = books_now(owner);
        const int left = truth->of[sender].amount - taken_from(&truth->of[sender]);

        if (send_to(s, OWNER,
                    expand(t, PAY("%s", "refund") "id=rest original=x", name_of(sender))) !=
            VERDICT_INVALID_DEPOSIT) { /* an assignment has another id */
            expect(t, rise(owner, &before, NET) == -left * minor_per_unit(t),
                   "a refund counts against its own payment");
        }
    }
}

static void expect_resends_ignored(struct split *s, struct truth *truth)
{
    const struct books before = books_now(s->copies[OWNER]);
    struct telling x = {s, OWNER, .truth = truth};

    tell_fate(&x, OFFICE);
    tell_fate(&x, TILL);
    expect(s->t, rise(s->copies[OWNER], &before, NET) == 0, "a resend moves nothing");
}

/* Merges two strays into one owner, or the first owner into a third copy. */
void merged_reports(struct trial *t)
{
    struct split s = {.t = t};
    struct truth truth = any_truth(t);
    const bool is_chain = one_in(t, 3);

    if (t->plan->level < FEATURE_LEVEL_3) {
        return;
    }
    truth.accepted = open_alike(&s);
    const struct books before = books_now(s.copies[OWNER]);
    struct trial *third = trial_copy(s.copies[OWNER], s.copies[OWNER]->n_lines);

    write_history(&s, OWNER, &truth);
    write_history(&s, STRAY, &truth);
    const wide_sum adjusted = adjustments(s.copies[OWNER]);

    merge_and_decide(&s, &truth);
    /* Exception: a correction has no gateway. */
    expect(t,
           !truth.accepted || (truth.is_one_payment && truth.is_corrected) ||
               adjustments(s.copies[OWNER]) + adjustments(s.copies[STRAY]) == adjusted,
           "the gateway, not the house, has the other side of the player's money");
    trial_close(s.copies[STRAY]);
    s.copies[STRAY] = is_chain ? s.copies[OWNER] : third;
    s.copies[OWNER] = is_chain ? third : s.copies[OWNER];
    write_history(&s, is_chain ? OWNER : STRAY, &truth);
    merge_and_decide(&s, &truth);
    if (sometimes(t, truth.accepted && truth.of[OFFICE].is_reported && truth.of[TILL].is_reported,
                  "two senders have reported one id")) {
        expect(t,
               (truth.is_one_payment && truth.is_taken_back_twice) ||
                   rise(s.copies[OWNER], &before, NET) == gain_of(&truth) * minor_per_unit(t),
               "the player has each payment and refund once");
        if (!is_chain) {
            expect_resends_ignored(&s, &truth);
        }
        if (!truth.is_one_payment) {
            expect_own_caps(&s, &truth);
        }
    }
    close_copies(&s);
}
