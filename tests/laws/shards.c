/* Law 3 across shards: a payment's events give the verdicts and balances of one machine, although
 * the payment moves among three, and the steps of its handovers are repeated and delayed. */
#include <assert.h>

#include "tests/laws/laws.h"
#include "tests/model/shard/commands.h"

enum { EVENTS = 14, STEPS_PER_EVENT = 4 };

struct site {
    struct trial *t; /* the home shard, which has the player */
    struct trial *shards[LAST_SHARD + 1];
    unsigned holder, n_moves;
    struct move {
        unsigned from, to;
        bool arrived;
        struct bytes commit;
    } moves[EVENTS * STEPS_PER_EVENT];
    struct bytes payload;
};

static unsigned any_shard(struct site *s)
{
    return SHARD_HOME + chance_below(&s->t->chance, LAST_SHARD);
}

static const struct outcome *outcome_at(struct site *s, unsigned shard)
{
    if (shard != SHARD_HOME) {
        quote_last_line(s->t, s->shards[shard], shard);
    }
    return &s->shards[shard]->run.memory.outcome;
}

static const struct outcome *send_command(struct site *s, unsigned shard, struct command *c)
{
    deliver_command(s->shards[shard], c);
    return outcome_at(s, shard);
}

static enum verdict send_line(struct site *s, unsigned shard, struct text line)
{
    deliver(s->shards[shard], line);
    return outcome_at(s, shard)->verdict;
}

static void copy_catalogue(struct site *s, unsigned shard)
{
    struct fixture *f = &s->t->run.memory;
    struct bytes query = {0}, reply = {0};
    struct answer a;
    bool broken;

    query_encode(&(struct query){.type = QUERY_CATALOGUE}, &query);
    bool ok = machine_query(f->machine, query.base, query.len, &reply, &broken, &f->fault) == 0 &&
              answer_decode(reply.base, reply.len, &a, &f->fault) == 0;

    assert(ok);
    send_command(s, shard, &(struct command){COMMAND_CATALOGUE, .payload = a.payload});
    bytes_release(&query);
    bytes_release(&reply);
}

static void add_shard(struct site *s, unsigned shard)
{
    struct trial *t = shard == SHARD_HOME ? s->t : trial_open(s->t->plan, s->t->stats);
    struct command c = {0};

    s->shards[shard] = t;
    t->currency = s->t->currency;
    t->other_currency = s->t->other_currency;
    upgrade(t);
    write_join(&c, &s->payload, shard);
    send_command(s, shard, &c);
    if (shard != SHARD_HOME) {
        copy_catalogue(s, shard);
    }
}

static void reserve(struct site *s, unsigned from, unsigned to)
{
    struct command c = {0};

    write_reserve(&c, &s->payload, slice_of("psp"), slice_of("p"), to);
    const struct outcome *o = send_command(s, from, &c);

    if (o->verdict == VERDICT_APPLIED) {
        struct move *move = &s->moves[s->n_moves++];

        expect(s->t, from == s->holder, "only the holder hands a payment over");
        *move = (struct move){from, .to = to};
        bytes_append_u8(&move->commit, HANDOVER_COMMIT);
        bytes_append(&move->commit, o->payload.base, o->payload.len);
        s->holder = to;
    }
}

/* The protocol's only order: a handover's first commit is at the new holder. */
static void commit(struct site *s, struct move *move, bool at_former)
{
    struct command c = {COMMAND_HANDOVER, .payload = slice_of_bytes(&move->commit)};
    unsigned shard = at_former && move->arrived ? move->from : move->to;

    expect(s->t, send_command(s, shard, &c)->verdict == VERDICT_APPLIED, "a commit succeeds");
    move->arrived = true;
}

static void arrive(struct site *s)
{
    if (s->n_moves > 0 && !s->moves[s->n_moves - 1].arrived) {
        commit(s, &s->moves[s->n_moves - 1], false);
    }
}

static void any_step(struct site *s)
{
    if (s->n_moves == 0 || one_in(s->t, 2)) {
        unsigned from = one_in(s->t, 2) ? s->holder : any_shard(s);

        reserve(s, from, any_shard(s));
    } else {
        struct move *move = &s->moves[chance_below(&s->t->chance, s->n_moves)];

        commit(s, move, one_in(s->t, 2));
    }
}

/* Reports the payment to a shard, and follows the claim if the shard asks for one. */
static void report_payment(struct site *s, unsigned shard, struct text line)
{
    if (send_line(s, shard, line) != VERDICT_UNCLAIMED) {
        return;
    }
    struct fixture *f = &s->shards[shard]->run.memory;
    struct command c, claim = {0};
    struct claimed_id id;
    struct bytes sent = {0};

    bytes_append(&sent, f->command.base, f->command.len);
    bool ok = command_decode(sent.base, sent.len, &c, &f->fault) == 0 && claim_of_command(&c, &id);

    assert(ok);
    write_claim(&claim, &s->payload, FIRST_EPOCH, shard, id);
    unsigned owner = (uint8_t)send_command(s, SHARD_HOME, &claim)->payload.base[0];

    sometimes(s->t, owner != shard, "a claim finds another owner");
    c.claim_epoch = FIRST_EPOCH;
    send_command(s, owner, &c);
    bytes_release(&sent);
}

static enum verdict route_event(struct site *s, struct text line)
{
    unsigned stray = any_shard(s);

    if (stray != s->holder) {
        expect(s->t, !verdict_is_success(send_line(s, stray, line)), "only the holder decides");
    }
    arrive(s);
    if (strstr(line.chars, "staff_assign") != NULL) {
        reserve(s, s->holder, SHARD_HOME);
        arrive(s);
    }
    return send_line(s, s->holder, line);
}

/* Completes the handovers, and takes the other shards' balances out of *books. */
static void close_site(struct site *s, struct books *books)
{
    for (unsigned i = 0; i < s->n_moves; i++) {
        commit(s, &s->moves[i], true);
        bytes_release(&s->moves[i].commit);
    }
    for (unsigned shard = PEER; shard <= LAST_SHARD; shard++) {
        struct books share = books_now(s->shards[shard]);

        books->of[UNALLOCATED] -= share.of[UNALLOCATED];
        books->of[GATEWAY] -= share.of[GATEWAY];
        trial_close(s->shards[shard]);
    }
    bytes_release(&s->payload);
}

void events_across_shards(struct trial *t)
{
    struct text received =
        expand(t, "payment psp received p @ {100|300} {|uncaptured 40 request q}");
    struct text events[EVENTS];
    enum verdict verdicts[EVENTS];
    struct site s = {.t = t};

    if (t->plan->level < FEATURE_LEVEL_3) {
        return;
    }
    upgrade(t);
    unsigned start = t->n_lines;

    deliver(t, received);
    for (unsigned i = 0; i < EVENTS; i++) {
        events[i] = expand(t, "payment psp {{refunded|refund_failed} {f1|f2} of p @ 30|"
                              "refunded {rest of p @ 40 request {q|-}|f3 of p @ 40 request other}|"
                              "disputed c of p @ 60|partly_reinstated c of p @ $|"
                              "reinstated {c|f1|rest} of p|"
                              "{staff_assign p player ann|staff_refund p} key k}");
        deliver(t, events[i]);
        verdicts[i] = last_verdict(t);
    }
    struct books expected = books_now(t);

    rewind_to(t, start);
    for (unsigned shard = SHARD_HOME; shard <= LAST_SHARD; shard++) {
        add_shard(&s, shard);
    }
    s.holder = any_shard(&s);
    unsigned first = s.holder;

    for (unsigned i = 0; i < EVENTS; i++) {
        report_payment(&s, i > 0 && policy_of(t, "psp").shared_ids ? any_shard(&s) : first,
                       received);
        for (unsigned n = chance_below(&t->chance, STEPS_PER_EVENT); n > 0; n--) {
            any_step(&s);
        }
        expect(t, route_event(&s, events[i]) == verdicts[i], "the verdict of one machine");
    }
    sometimes(t, s.n_moves > 1 && s.holder == first, "a payment returns to its first shard");
    close_site(&s, &expected);
    expect_books(t, &expected, EVERYTHING);
}
