/* Law 9: a hold delays money, and never changes its amount.
 *
 * One run has the drawn policies. The other has neither max_win nor review_settles, and gets the
 * messages that the first has accepted. Staff then release what is held in each. They never release
 * a win as the missing one, which would void a settle. */
#include "tests/laws/mix/mix.h"

constexpr int MESSAGES_MAX = 6;

struct story {
    struct message accepted[MESSAGES_MAX];
    unsigned n;
    struct message refused; /* for lack of funds, after those; or its line is empty */
    bool has_held;
};

static bool is_exception(struct mix *x, const struct story *s, const struct message *m)
{
    /* Exception: under `clamp` or `reject`, a reversal outside the held win's operation meets the
     * balance and the debt of its moment. */
    if (s->has_held && m->reverses && policy_of(x->trial, "game").shortfall != SHORTFALL_DEBT) {
        return true;
    }
    /* Exception: an active bonus may pay other stakes during the hold, and may end before it. */
    return (m->stakes || m->waits) && (s->has_held || m->credits.n > 0) && mix_has_active_bonus(x);
}

/* Even a credit that its own operation rolls back has changed which other credit repaid a debt. */
static bool held_a_credit(struct trial *t, const struct message *m)
{
    bool held = false;

    for (unsigned i = 0; i < m->credits.n; i++) {
        held |= mix_find(t, m->credits.of[i]).record.held;
    }
    return held;
}

static void tell(struct mix *x, struct story *s)
{
    struct trial *t = x->trial;

    for (unsigned i = 0; i < MESSAGES_MAX; i++) {
        const struct message m = mix_any_message(x);
        const struct books before = books_now(t);

        if (is_exception(x, s, &m)) {
            continue;
        }
        if (mix_send(x, &m)) {
            const bool holds = rise(t, &before, HELD_WINS) > 0;

            s->accepted[s->n++] = m;
            s->has_held |= holds || held_a_credit(t, &m);
            sometimes(t,
                      holds && rise(t, &before, DEBT) > 0 &&
                          policy_of(t, "game").shortfall != SHORTFALL_DEBT,
                      "a held win covers a reversal");
        } else if (last_verdict(t) == VERDICT_INSUFFICIENT_FUNDS && !m.stakes) {
            s->refused = m;
            return;
        } else {
            rewind_to(t, t->n_lines - 1);
        }
    }
}

/* Whether a message may be accepted only beside a hold. The runs then lack the same transactions.
 */
static bool may_differ(const struct message *m, enum verdict verdict)
{
    switch (verdict) {
    case VERDICT_LIMIT_REACHED:  /* a release makes room on its own day */
    case VERDICT_NOT_REVERSIBLE: /* only money that is not held covers a fee, and is bound to it */
    case VERDICT_INVALID_STATE:  /* staff can void an adjustment only while it is held */
        return true;
    default: /* a fee may become debt if a settle withholds its win */
        return verdict == VERDICT_INSUFFICIENT_FUNDS && m->has_fee;
    }
}

static void hold_only_delays(struct trial *t)
{
    struct story s = {.n = 0};
    struct mix x;

    mix_begin(&x, t);
    mix_release_all(&x);
    const unsigned start = t->n_lines;
    const uint64_t start_ms = t->run.memory.time_ms;

    tell(&x, &s);
    mix_release_all(&x);
    const struct books with_holds = books_now(t);

    rewind_to(t, start);
    t->run.memory.time_ms = start_ms;
    submit(t, "policy provider game max_win @:100000");
    submit(t, "policy provider game review_settles no");
    for (const struct message *m = s.accepted; m < s.accepted + s.n; m++) {
        if (!deliver(t, m->line) && !m->releases) {
            expect(t, may_differ(m, last_verdict(t)),
                   "what passes beside a hold passes without it");
            return;
        }
    }
    if (sometimes(t, s.refused.line.chars[0] != '\0',
                  "a reversal is refused with or without holds")) {
        expect(t, !deliver(t, s.refused.line), "a hold makes no reversal fail");
    }
    mix_release_all(&x);
    sometimes(t, s.has_held, "a run with holds is compared");
    expect_books(t, &with_holds, ONLY(NET) | ONLY(WORTH) | ONLY(SHORTFALL) | ONLY(PROVIDER));
}

const struct law law_hold = {
    "a hold only delays money",
    {MUTANT_NO_COVER},
    {PROPERTY_AT(FEATURE_LEVEL_7, hold_only_delays)},
};
