/* Nobody moves more than the allowance alone. The amounts come from the ledger's postings and the
 * player's holds, never from the command table's charges. */
#include <sys/param.h>

#include "statemachine/machine_private.h"
#include "tests/laws/laws.h"

enum { STEPS = 24, DAY_MS = 86400000 };

/* `K` stands for one of the clerk's keys. Few ids make retries and conflicts. */
static const char *const calls[] = {
    "do clerk correction key=K id=c{1|2|3|4|5|6} player=ann currency=@ amount={-|}$ reason=x",
    "do clerk deposit key=K staff=yes id=d{1|2|3} player=ann currency=@ amount=$ gateway=bank",
    "do clerk withdrawal key=K staff=yes id=w{1|2} player=ann currency=@ amount=$ gateway=bank",
    ("do clerk withdrawal_{confirm|cancel} key=K staff=yes original=w{0|1|2} player=ann "
     "reason={x|y}"),
    "do clerk withdrawal_confirm key=K staff=yes original=w{0|1} player=ann amount=1",
    ("do clerk {chargeback|refund} key=K staff=yes id=t{1|2} player=ann currency=@ gateway=bank "
     "original=d{0|1} {amount=$|}"),
    "do clerk reversal key=K staff=yes original=t{0|1|2} player=ann reason={x|y}",
    "do clerk opening_balance key=K id=o player=ann currency=@ amount=$",
    "do clerk void key=K provider=game player=ann original={b|x} reason={x|y}",
    "do clerk round_void key=K id=v provider=game player=ann round=r reason=x",
    "do clerk settle key=K id=s{1|2} provider=game player=ann currency=@ amount=$ round=s reason=x",
    "do clerk win_release key=K provider=other player=ann original=held",
    "bonus g{1|2|3} clerk ann @ $ wagering {0|1|10} key K",
    "forfeit {h0|g1|g2} clerk ann key K",
    "payment psp staff_assign pi player ann key K",
    "payment psp staff_refund pi key K",
};

static struct text any_call(struct trial *t)
{
    struct text line = expand(t, "%s", calls[chance_below(&t->chance, COUNT_OF(calls))]);

    *strchr(line.chars, 'K') = one_in(t, 2) ? '1' : '2';
    return line;
}

/* What the calls refer to. */
static void prepare(struct trial *t)
{
    upgrade(t);
    t->has_bonuses = true;
    submit(t, "key 1 platform clerk");
    submit(t, "key 2 platform clerk");
    optional(t, "policy gateway bank shared_ids {yes|no}\n"
                "deposit d0 ann @ 200 via bank\n"
                "withdraw w0 ann @ $ via bank\n"
                "do bank refund id=t0 player=ann currency=@ amount=$ gateway=bank original=d0\n"
                "bet b game ann @ $ round r\n"
                "win x game ann @ $ round r\n"
                "bet b2 game ann @ 1 round s\n"
                "policy provider other max_win @:5\n"
                "win held other ann @ $\n"
                "payment psp received pi @ $");
}

static uint64_t head(struct trial *t)
{
    return machine_sequence(t->run.memory.machine);
}

/* What the last line moved, in minor units. It made the records after `seq`. */
static int64_t moved(struct trial *t, uint64_t seq, const struct books *before)
{
    struct fixture *f = &t->run.memory;
    int64_t posted = 0, from_house = 0, forfeited = 0;
    struct record r;

    while (seq < head(t) && state_record(&f->machine->state, ++seq, &r, &f->fault) == 0) {
        bool by_staff = r.type == COMMAND_BONUS_GRANT || r.type == COMMAND_WITHDRAW ||
                        (r.type == COMMAND_BONUS_END && r.bonus.state == BONUS_FORFEITED);

        for (unsigned i = 0; i < r.n_postings; i++) {
            const struct posting *p = &r.postings[i];
            bool with_house = p->debit.kind == ACCOUNT_HOUSE || p->credit.kind == ACCOUNT_HOUSE;

            /* Other bonus postings only pass on what the record has moved. */
            if (posting_is_of_bonus(p) ? by_staff && with_house : !posting_repays_debt(p)) {
                *(r.type == COMMAND_WITHDRAW ? &forfeited
                  : r.player.len > 0         ? &posted
                                             : &from_house) += p->amount_minor;
            }
        }
    }
    int64_t held = llabs(rise(t, before, WITHDRAWING)) + llabs(rise(t, before, HELD_WINS));

    /* An assignment has the same money on both sides, and a payout is also released. */
    return MAX(MAX(posted, from_house), held) + forfeited;
}

static void stays_within_allowance(struct trial *t)
{
    unsigned units = 4 * any_amount(t);
    int64_t used = 0;
    uint64_t day = 0;

    prepare(t);
    unsigned unlimited = t->n_lines;

    optional(t, "allow 1 @ %u\nallow 2 @ %u", units, units / (one_in(t, 2) ? 1 : 2));
    if (t->n_lines < unlimited + 2) { /* shrinking needs both */
        return;
    }
    for (unsigned step = 0; step < STEPS; step++) {
        optional(t, "{wait {1|11} hour\nexpire|as k {approve|approve|reject} {last|1|2|3}||||}");
        struct books before = books_now(t);
        uint64_t seq = head(t);
        unsigned lines = t->n_lines;

        optional(t, "%s", any_call(t).chars);
        if (t->n_lines == lines) {
            continue;
        }
        if (machine_clock_ms(t->run.memory.machine) / DAY_MS != day) {
            day = machine_clock_ms(t->run.memory.machine) / DAY_MS;
            used = 0;
        }
        used += head(t) > seq ? moved(t, seq, &before) : 0;
        expect(t, used <= units * minor_per_unit(t), "a day's calls stay within the allowance");
        if (sometimes(t, last_verdict(t) == VERDICT_PENDING, "a call waits for approval")) {
            expect(t, head(t) == seq, "a call that waits books nothing");
        }
        sometimes(t, used == units * minor_per_unit(t), "an allowance is used up exactly");
    }
}

static void approval_is_the_call(struct trial *t)
{
    struct approval approval;
    struct charge shown;

    prepare(t);
    submit(t, "key 3 platform chief");
    unsigned mark = t->n_lines;
    struct text call = any_call(t);

    submit(t, "allow 1");
    submit(t, "allow 2");
    deliver(t, call);
    if (last_verdict(t) != VERDICT_PENDING) {
        return;
    }
    struct books before = books_now(t);
    uint64_t seq = head(t);

    expect(t, submit(t, "as k approve 1"), "a colleague can approve it");
    if (run_find_approval(&t->run.memory, "1", &approval)) {
        struct cursor in = cursor_of(approval.charge.base, approval.charge.len);

        charge_take(&in, &shown);
        expect(t, shown.n_amounts == 1 && shown.amounts[0].amount_minor == moved(t, seq, &before),
               "it moves the amount that was shown");
    }
    struct books approved = books_now(t);

    submit(t, "as {k|3} approve 1");
    expect(t, deliver(t, call), "a retry gets the outcome");
    expect_books(t, &approved, EVERYTHING);
    rewind_to(t, mark);
    deliver(t, call);
    expect_books(t, &approved, EVERYTHING);
}

const struct law law_allowance = {
    "nobody exceeds an allowance alone",
    {MUTANT_FORGET_USAGE},
    {PROPERTY(stays_within_allowance), PROPERTY(approval_is_the_call)},
};
