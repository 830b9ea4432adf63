/* Law 3 after a restore: if the cluster opens without force, the resent transactions have given the
 * balance that they gave the first time. */
#include "tests/laws/laws.h"

enum { TAIL_MAX = 32, STEPS = 6, PASSES = 8 };

struct tail {
    struct text lines[TAIL_MAX];
    unsigned n;
    bool reverses;
};

/* Callers resend only what was accepted. */
static bool send_first(struct trial *t, struct tail *tail, struct text line)
{
    bool accepted = deliver(t, line);

    if (accepted) {
        tail->lines[tail->n++] = line;
    }
    return accepted;
}

static void play_round(struct trial *t, struct tail *tail, unsigned i)
{
    enum route route = any_route(t);
    struct text b = expand(t, "b%u", i), w = expand(t, "w%u", i), round = expand(t, "round r%u", i);

    if (!send_first(t, tail, bet(t, route, b.chars, any_amount(t), round.chars))) {
        return;
    }
    bool won = !one_in(t, 3) && send_first(t, tail,
                                           win(t, route, w.chars, any_amount(t), round.chars,
                                               expand(t, "bet b%u", i).chars));

    if (one_in(t, 4)) {
        tail->reverses |= send_first(
            t, tail, rollback(t, route, expand(t, "u%u", i).chars, won ? w.chars : b.chars));
    }
    if (one_in(t, 2)) {
        send_first(t, tail, expand(t, "close c%u game ann r%u", i, i));
    }
}

static void live_through(struct trial *t, struct tail *tail, unsigned i)
{
    if (one_in(t, 2)) {
        play_round(t, tail, i);
    } else if (one_in(t, 3)) {
        if (send_first(t, tail,
                       expand(t,
                              "do bank withdrawal id=x%u player=ann currency=@ amount=$ "
                              "gateway=bank resent=yes",
                              i))) {
            send_first(t, tail, expand(t, "{confirm|cancel} x%u bank player ann", i));
        }
    } else {
        send_first(t, tail,
                   expand(t,
                          "{deposit d%u ann @ $ via bank|payment psp received d%u @ $ player ann|"
                          "bet d%u other ann @ $|session d%u ann game ttl 1800}",
                          i, i, i, i));
        tail->n -= tail->n > 0 && strncmp(tail->lines[tail->n - 1].chars, "session", 7) == 0;
    }
}

/* Until a pass books nothing more. */
static void resend_all(struct trial *t, const struct tail *tail)
{
    struct machine *machine = t->run.memory.machine;
    bool progress = true;

    for (unsigned pass = 0; progress && pass < PASSES; pass++) {
        progress = false;
        for (unsigned i = 0; i < tail->n; i++) {
            uint64_t seq = machine_sequence(machine);
            bool booked = deliver(t, tail->lines[i]);

            expect(t, booked || machine_sequence(machine) == seq, "no rejection is recorded");
            progress |= machine_sequence(machine) > seq;
        }
        sometimes(t, progress && pass > 0, "a deferred transaction is booked later");
    }
}

void lost_tail(struct trial *t)
{
    static const char loan[] =
        "do office correction id=%s player=ann currency=@ amount=%s reason=x";
    struct tail tail = {.n = 0};

    upgrade(t);
    unsigned backup = t->n_lines;
    struct books before = books_now(t);

    for (unsigned i = 0; i < STEPS; i++) {
        live_through(t, &tail, i);
    }
    /* Exception: what the house paid or set aside depends on the order. */
    if (t->run.level < FEATURE_LEVEL_3 || rise(t, &before, SHORTFALL) != 0 ||
        rise(t, &before, UNALLOCATED) != 0) {
        return;
    }
    struct books lost = books_now(t);
    bool unrestricted = submit(t, "bet probe other ann @ 0 kind freespin dry run");

    rewind_to(t, backup);
    submit(t, "restore closed");
    optional(t, "wait 1 hour");
    if (unrestricted) {
        optional(t, "{state ann self_excluded|state ann blocked|limit ann stake day @ 1|}");
    }
    submit(t, "open resend");
    shuffle(t, tail.lines, tail.n);
    resend_all(t, &tail);
    bool opened = submit(t, "open");

    /* The runbook's remedy for a bet whose money a later bet has taken. */
    if (sometimes(t, !opened && !tail.reverses, "resent transactions wait for each other")) {
        submit(t, loan, "lend", "10000");
        resend_all(t, &tail);
        opened = submit(t, loan, "repay", "-10000") && submit(t, "open");
        expect(t, opened || before.of[DEBT] > 0, "a loan lets every transaction be booked");
    }
    if (opened) {
        expect_books(t, &lost, ONLY(NET) | ONLY(SHORTFALL) | ONLY(PROVIDER) | ONLY(GATEWAY));
    }
}
