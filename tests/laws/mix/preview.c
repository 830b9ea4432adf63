/* Law 11: a preview changes nothing, and its effects are what the same command then does.
 *
 * Between random messages, each command that takes dry_run is sent with and then without it. A
 * clerk's request that waits is approved at once, or after further messages. */
#include <assert.h>

#include "statemachine/features/approval/state_approval.h"
#include "statemachine/machine_private.h"
#include "statemachine/types/staff/effects.h"
#include "tests/laws/mix/mix.h"

constexpr int STEPS = 6;

struct call {
    struct text line;
    bool has_effects, takes_maximum;
};

/* What a dry run has said. */
struct forecast {
    struct effect_on_funds effects[2]; /* in the trial's currency, and in the other one */
    enum verdict verdict;
    bool needs_approval;
    bool has_funds;
    int64_t available_minor;
};

struct fingerprint {
    uint8_t digest[HASH_BYTES];
};

/* Of the whole state, but for the log's index. */
static struct fingerprint fingerprint(struct trial *t)
{
    struct fixture *f = &t->run.memory;
    const uint64_t index = f->machine->applied.index;
    struct fingerprint now;

    f->machine->applied.index = 0;
    int rc = machine_digest(f->machine, now.digest, &f->fault);

    assert(rc == 0);
    f->machine->applied.index = index;
    return now;
}

/* The next command gets the time of the last, so that nothing expires between them. */
static void stop_clock(struct trial *t)
{
    t->run.memory.time_ms = t->lines[t->n_lines - 1].time_ms;
}

static void deliver_without_trace(struct trial *t, struct text line)
{
    const struct fingerprint before = fingerprint(t);

    stop_clock(t);
    deliver(t, line);
    stop_clock(t);
    const struct fingerprint after = fingerprint(t);

    expect(t, memcmp(&before, &after, sizeof before) == 0, "nothing changes");
}

static struct text any_staff_line(struct mix *x, unsigned choice)
{
    struct trial *t = x->trial;
    const unsigned id = ++x->n_ids, credit = mix_any_credit(x);

    switch (choice) {
    case 0:
        return expand(t, "round_void id=v{|%u} provider=game round={r|r|q}", id);
    case 1:
    case 2:
        return expand(t, "void provider=game original={t%u|t%u|t%u|s:settle}", credit, credit,
                      mix_any_bet(x));
    case 3:
        return expand(t, "win_release provider=game original=t%u {missing_win=yes|%s}", credit,
                      as_another_win(t));
    case 4:
        return expand(t,
                      "settle id=s%u provider=game round={r|q} currency=@ amount=$ {if_seq=%llu|}",
                      id, (unsigned long long)machine_sequence(t->run.memory.machine));
    default:
        return expand(t, "correction id=c{|%u} currency=@ amount={-|}$", id);
    }
}

static struct call any_call(struct mix *x)
{
    struct trial *t = x->trial;
    const unsigned choice = chance_below(&t->chance, 9), id = ++x->n_ids;
    const bool by_clerk = one_in(t, 2);

    if (choice <= 5) {
        return (struct call){expand(t, "do %s %s player=ann reason=x %s",
                                    by_clerk ? "clerk" : "office", any_staff_line(x, choice).chars,
                                    by_clerk ? "key=1" : ""),
                             true, choice <= 2};
    }
    if (choice == 6) {
        return (struct call){expand(t, "bonus g%u clerk ann @ $ wagering {0|10} {key 1|}", id),
                             .has_effects = true};
    }
    if (choice == 7) {
        return (struct call){{"as k approve last"}, true, true};
    }
    return (struct call){
        .line = expand(t,
                       "{do game {bet|win} id=d%u player=ann currency=@ amount=$ round=r|"
                       "do game rollback id=d%u player=ann currency=@ original=t2|"
                       "do {bank deposit gateway=bank|office opening_balance} id=d%u player=ann "
                       "currency=@ amount=$|"
                       "together game ann @ : rollback d%u of t2 ; win e%u $}",
                       id, id, id, id, id)};
}

static struct text as_dry_run(struct trial *t, const char *line)
{
    const char *items = strstr(line, " : ");

    if (items != NULL) {
        return expand(t, "%.*s dry run%s", (int)(items - line), line, items);
    }
    return expand(t, "%s %s", line, strncmp(line, "bonus", 5) == 0 ? "dry run" : "dry_run=yes");
}

static struct forecast ask(struct trial *t, const struct call *call)
{
    const struct outcome *o = &t->run.memory.outcome;
    struct effect_on_funds effect;

    deliver_without_trace(t, as_dry_run(t, call->line.chars));
    struct forecast f = {.verdict = o->verdict,
                         .has_funds = o->has_funds,
                         .available_minor = o->funds.available_minor};
    struct cursor in = cursor_of(o->payload.base, o->payload.len);

    expect(t, o->verdict != VERDICT_PENDING, "a preview never waits");
    if (call->has_effects && verdict_is_success(o->verdict)) {
        f.needs_approval = cursor_u8(&in);
        while (effect_next(&in, &effect)) {
            f.effects[strcmp(effect.currency, t->currency) != 0] = effect;
        }
        expect(t, !in.failed, "a preview has effects");
    }
    return f;
}

static bool shows(const int64_t funds[FUND_KINDS], const int64_t of[FIGURES])
{
    /* DEBT leaves out what the money of an expired hold is about to repay. */
    return funds[FUND_AVAILABLE] == of[AVAILABLE] &&
           funds[FUND_HELD] == of[WITHDRAWING] + of[HELD_WINS] &&
           funds[FUND_BONUS] == of[BONUS_FUNDS] && funds[FUND_DEBT] >= of[DEBT];
}

static void expect_effect(struct trial *t, const struct effect_on_funds *e,
                          const int64_t before[FIGURES], const int64_t after[FIGURES])
{
    if (e->currency[0] == '\0') {
        expect(t, memcmp(before, after, FIGURES * sizeof *before) == 0,
               "nothing moves in a currency without an effect");
        return;
    }
    expect(t, shows(e->before_minor, before), "a preview shows the funds before");
    expect(t, shows(e->after_minor, after) && e->after_minor[FUND_DEBT] == after[DEBT],
           "a preview shows the funds afterwards");
    expect(t, e->written_off_minor == before[SHORTFALL] - after[SHORTFALL],
           "a preview shows the write-off");
    sometimes(t, after[DEBT] > before[DEBT], "a preview shows new debt");
    sometimes(t, after[BONUS_FUNDS] < before[BONUS_FUNDS], "a preview takes bonus funds");
}

static struct text with_maximum(struct trial *t, struct text line, wide_sum minor, uint8_t scale)
{
    char amount[AMOUNT_TEXT_MAX];

    money_format(minor, scale, amount);
    return expand(t, "%s max_write_off=%s", line.chars, minor > 0 ? amount : "0.0");
}

/* Sends the real call, with the smallest maximum that lets it pass. */
static void send_for_real(struct trial *t, const struct call *call, const struct forecast *f)
{
    const struct effect_on_funds *e = &f->effects[0];

    if (!call->takes_maximum || f->effects[1].written_off_minor > 0 || one_in(t, 3)) {
        deliver(t, call->line);
        return;
    }
    if (sometimes(t, e->written_off_minor > 0, "a write-off exceeds its maximum")) {
        deliver_without_trace(t, with_maximum(t, call->line, e->written_off_minor - 1, e->scale));
        /* Nothing has changed, so a request that waits now has waited before. */
        expect(t, last_verdict(t) == VERDICT_WRITES_OFF_MORE || last_verdict(t) == VERDICT_PENDING,
               "max_write_off refuses it");
    }
    deliver(t, with_maximum(t, call->line, e->written_off_minor, e->scale));
}

static uint64_t count_approvals(struct trial *t)
{
    struct approval_queue queue;
    int rc = state_approval_queue(&t->run.memory.machine->state, &queue, &t->run.memory.fault);

    assert(rc >= 0);
    return queue.last;
}

static void check_call(struct trial *t, const struct call *call)
{
    submit(t, "expire"); /* any log entry ends the bonuses that are due */
    stop_clock(t);
    const struct books before = books_now(t);
    const struct forecast f = ask(t, call);
    const uint64_t approvals = count_approvals(t);

    send_for_real(t, call, &f);
    if (last_verdict(t) == VERDICT_PENDING) {
        const bool is_new = count_approvals(t) > approvals;

        /* Exception: a request that already waits shows the refusal that its approval would get. */
        expect(t, f.needs_approval || (!is_new && !verdict_is_success(f.verdict)),
               "a preview says that the request will wait");
        if (!sometimes(t, is_new && one_in(t, 2), "a previewed request is approved at once")) {
            return;
        }
        stop_clock(t);
        expect(t, submit(t, "as k approve last"), "its approval succeeds");
    } else {
        expect(t, last_verdict(t) == f.verdict && !f.needs_approval,
               "a preview has the call's verdict");
        /* Exception: a provider without a session is shown no funds in a dry run. */
        expect(t, !f.has_funds || t->run.memory.outcome.funds.available_minor == f.available_minor,
               "a dry run has the call's balance");
    }
    if (call->has_effects) {
        stop_clock(t);
        const struct books after = books_now(t);

        expect_effect(t, &f.effects[0], before.of, after.of);
        expect_effect(t, &f.effects[1], before.other, after.other);
        sometimes(t, call->line.chars[0] == 'a' && f.effects[0].currency[0] != '\0',
                  "an approval is previewed");
    }
}

static void preview_is_what_happens(struct trial *t)
{
    struct mix x;

    mix_begin(&x, t);
    t->has_bonuses = true;
    submit(t, "key 1 platform clerk");
    submit(t, "allow 1 @ {1|$}");
    for (unsigned i = 0; i < STEPS && t->violation_line == 0; i++) {
        const struct call call = any_call(&x);

        check_call(t, &call);
        const struct message m = mix_any_message(&x);

        mix_send(&x, &m);
    }
}

const struct law law_preview = {
    "a preview is what happens",
    {MUTANT_PREVIEW_WAITS, MUTANT_PREVIEW_AUDITED},
    {PROPERTY_AT(FEATURE_LEVEL_8, preview_is_what_happens)},
};
