#include "tests/laws/merge/split.h"

#include <assert.h>

#include "statemachine/machine_private.h"

void open_copies(struct split *s)
{
    for (enum copy copy = OWNER; copy < COPIES; copy++) {
        s->copies[copy] = trial_open(s->t->plan, s->t->stats);
        world_create(s->copies[copy]); /* the same seed gives the same world */
    }
}

void close_copies(struct split *s)
{
    trial_close(s->copies[OWNER]);
    trial_close(s->copies[STRAY]);
    bytes_release(&s->payload);
    bytes_release(&s->differing);
}

void upgrade_all(struct split *s)
{
    upgrade(s->t);
    upgrade(s->copies[OWNER]);
    upgrade(s->copies[STRAY]);
}

enum verdict send_to(struct split *s, enum copy copy, struct text line)
{
    deliver(s->copies[copy], line);
    quote_last_line(s->t, s->copies[copy], 1 + copy);
    return last_verdict(s->copies[copy]);
}

const struct outcome *send_command(struct split *s, enum copy copy, struct command *c)
{
    deliver_command(s->copies[copy], c);
    return &s->copies[copy]->run.memory.outcome;
}

static struct slice step(struct split *s, enum copy copy, enum merge_step kind, struct slice data)
{
    struct command c = {0};

    write_merge(&c, &s->payload, slice_of("ann"), kind, data);
    if (kind == MERGE_RETIRE || kind == MERGE_DECIDE) {
        c.principal = slice_of("office");
        c.reason = slice_of("x");
    }
    const struct outcome *o = send_command(s, copy, &c);

    expect(s->t, o->verdict == VERDICT_APPLIED, "each step of a merge succeeds");
    return o->payload;
}

/* Adopts all pages, or stops early as after a crash. */
static void adopt(struct split *s, bool may_stop)
{
    struct bytes position = {0};

    memset(s->results, 0, sizeof s->results);
    merge_position_append(&position, &(struct merge_position){.kind = MERGE_RECORD});
    for (bool more = true; more && !(may_stop && one_in(s->t, 2));) {
        struct slice page = step(s, STRAY, MERGE_EXPORT, slice_of_bytes(&position));
        struct cursor in = cursor_of(page.base, page.len);
        const struct merge_position next = merge_position_take(&in);
        struct slice results =
            step(s, OWNER, MERGE_ADOPT, (struct slice){(const char *)in.at, in.left});

        for (size_t i = 0; i < results.len; i++) {
            struct slice item = merge_item_take(&in, &(struct record){0}).encoded;

            s->results[(uint8_t)results.base[i]]++;
            if (results.base[i] == ADOPTION_DIFFERS) {
                bytes_clear(&s->differing);
                bytes_append(&s->differing, item.base, item.len);
            }
        }
        bytes_clear(&position);
        merge_position_append(&position, &next);
        more = !in.failed && next.kind != MERGE_END;
    }
    bytes_release(&position);
}

static void cover(struct split *s, uint32_t pass)
{
    struct bytes data = {0};
    struct slice next = slice_of("");

    do {
        bytes_clear(&data);
        bytes_append_u32(&data, pass);
        bytes_append(&data, next.base, next.len);
        next = step(s, OWNER, MERGE_COVER, slice_of_bytes(&data));
    } while (next.len > 0);
    bytes_release(&data);
}

static void expect_suspended(struct split *s, enum copy copy)
{
    struct text line = expand(s->t, "{bet new game ann @ 1|rollback new game ann @ of old|"
                                    "confirm new bank player ann|play game ann @ : win new 1}");

    expect(s->t, send_to(s, copy, line) == VERDICT_MERGING, "a suspended copy decides nothing");
}

void merge(struct split *s)
{
    const struct slice none = slice_of("");
    bool closed = one_in(s->t, 3);

    upgrade_all(s);
    step(s, OWNER, MERGE_SUSPEND, none);
    step(s, STRAY, MERGE_SEAL, none);
    expect_suspended(s, OWNER);
    for (enum copy copy = OWNER; closed && copy < COPIES; copy++) {
        send_to(s, copy, expand(s->t, "restore closed"));
        send_to(s, copy, expand(s->t, "{restore closed|open resend}"));
    }
    adopt(s, true);
    adopt(s, false);
    step(s, STRAY, MERGE_RETIRE, none);
    cover(s, ++s->n_passes);
    step(s, OWNER, MERGE_RESUME, none);
    for (enum copy copy = OWNER; closed && copy < COPIES; copy++) {
        expect(s->t, send_to(s, copy, expand(s->t, "open")) == VERDICT_APPLIED, "the shard opens");
    }
    expect_suspended(s, STRAY);
    struct books stray = books_now(s->copies[STRAY]);

    for (enum figure figure = NET; figure <= HELD_WINS; figure++) {
        expect(s->t, stray.of[figure] == 0 && stray.other[figure] == 0, "the stray is empty");
    }
}

void restore_owner(struct split *s, unsigned n_lines)
{
    struct trial *restored = trial_copy(s->copies[OWNER], n_lines);

    trial_close(s->copies[STRAY]);
    s->copies[STRAY] = s->copies[OWNER];
    s->copies[OWNER] = restored;
    s->n_passes = 0;
}

void expect_merged(struct split *s, unsigned figures)
{
    struct books merged = books_now(s->copies[OWNER]);

    expect_books(s->t, &merged, figures);
}

void expect_counted_once(struct split *s)
{
    struct books one = books_now(s->t);
    struct books owner = books_now(s->copies[OWNER]), stray = books_now(s->copies[STRAY]);

    expect(s->t, owner.of[PROVIDER] + stray.of[PROVIDER] == one.of[PROVIDER],
           "the two shards owe the providers what one would");
    /* An open payment belongs to no player, so it stays on both. */
    expect(s->t,
           owner.of[GATEWAY] + owner.of[UNALLOCATED] + stray.of[GATEWAY] + stray.of[UNALLOCATED] ==
               one.of[GATEWAY] + one.of[UNALLOCATED],
           "the two shards owe the gateways what one would");
}

void expect_repeatable(struct split *s)
{
    struct trial *stray = s->copies[STRAY];
    uint64_t stray_seq = machine_sequence(stray->run.memory.machine);

    step(s, STRAY, MERGE_SEAL, slice_of(""));
    adopt(s, false);
    step(s, STRAY, MERGE_RETIRE, slice_of(""));
    expect(s->t,
           s->results[ADOPTION_BOOKED] == 0 &&
               machine_sequence(stray->run.memory.machine) == stray_seq,
           "a second merge books nothing");
}

bool send_split(struct split *s, unsigned copies, struct text line, bool crosses)
{
    struct trial *t = s->t;
    unsigned start = t->n_lines;
    struct books before = books_now(t);
    uint64_t seq = machine_sequence(t->run.memory.machine);
    bool waits = strncmp(line.chars, "wait", 4) == 0, same = true;

    deliver(t, line);
    enum verdict verdict = last_verdict(t);

    copies = waits ? BOTH : copies;
    for (enum copy copy = OWNER; copy < COPIES; copy++) {
        if ((copies >> copy & 1) != 0) {
            struct books own = books_now(s->copies[copy]);
            uint64_t own_seq = machine_sequence(s->copies[copy]->run.memory.machine);

            same &= send_to(s, copy, line) == (crosses ? VERDICT_TOMBSTONE : verdict);
            same &= rise(s->copies[copy], &own, SHORTFALL) == rise(t, &before, SHORTFALL);
            same &= crosses ? verdict == VERDICT_APPLIED
                            : rise(s->copies[copy], &own, NET) == rise(t, &before, NET);
            /* Without the stray's cash, the owner may stake bonus funds that a win then hides. */
            same &= crosses || copy != OWNER ||
                    rise(s->copies[copy], &own, TO_WAGER) == rise(t, &before, TO_WAGER);
            /* Exception: what only the stray has done to a bonus is left to staff. */
            same &= crosses || copies != 1 << STRAY ||
                    !(bonus_named_since(t, seq) || bonus_named_since(s->copies[copy], own_seq));
        }
    }
    if (!same) {
        rewind_to(t, start);
        for (enum copy copy = OWNER; copy < COPIES; copy++) {
            rewind_to(s->copies[copy], s->copies[copy]->n_lines - (copies >> copy & 1));
        }
    } else if (!waits && !(crosses && copies == 1 << OWNER)) {
        s->sent[s->n_sent++] = line;
    }
    return same;
}

void send_both(struct split *s, struct text line, unsigned figures)
{
    deliver(s->t, line);
    enum verdict verdict = last_verdict(s->t);
    enum verdict merged = send_to(s, OWNER, line);

    /* The house leaves no tombstone for an early reversal. */
    expect(s->t,
           merged == verdict ||
               (figures == ONLY(NET) && verdict_is_success(merged) && verdict_is_success(verdict)),
           "the verdict of one shard");
    expect_merged(s, figures);
}

wide_sum account_balance(struct trial *t, enum account_kind kind, const char *name)
{
    struct fixture *f = &t->run.memory;
    wide_sum minor = 0;
    int rc = state_balance(&f->machine->state, (struct account){kind, slice_of(name)},
                           slice_of(t->currency), &minor, &f->fault);

    assert(rc >= 0);
    return minor;
}

wide_sum adjustments(struct trial *t)
{
    return account_balance(t, ACCOUNT_HOUSE, "adjustment") +
           account_balance(t, ACCOUNT_HOUSE, "bonus");
}

struct merge_comparison compare(struct split *s)
{
    const uint64_t seq = machine_sequence(s->copies[OWNER]->run.memory.machine);
    struct slice reply = step(s, OWNER, MERGE_COMPARE, slice_of_bytes(&s->differing));
    struct cursor in = cursor_of(reply.base, reply.len);
    const struct merge_comparison c = merge_comparison_take(&in);

    expect(s->t, !in.failed && seq == machine_sequence(s->copies[OWNER]->run.memory.machine),
           "a comparison books nothing");
    return c;
}

void send_decision(struct split *s, int64_t minor)
{
    const struct merge_comparison c = compare(s);

    send_choice(s,
                (struct merge_decision){
                    merge_offers(&c, MERGE_AMOUNT) ? MERGE_AMOUNT : MERGE_SAME_WITH_AMOUNT, minor});
}

void send_choice(struct split *s, struct merge_decision decision)
{
    struct bytes data = {0};

    merge_decision_append(&data, decision);
    bytes_append(&data, s->differing.base, s->differing.len);
    step(s, OWNER, MERGE_DECIDE, slice_of_bytes(&data));
    step(s, OWNER, MERGE_DECIDE, slice_of_bytes(&data));
    bytes_release(&data);
}

bool open_alike(struct split *s)
{
    struct trial *t = s->t;

    open_copies(s);
    upgrade_all(s);
    /* Exception: staff decide in cash, so these properties need cash stakes. */
    bool ready = books_now(t).of[BONUS_FUNDS] == 0 &&
                 send_split(s, BOTH, expand(t, "provider third"), false) &&
                 send_split(s, BOTH, expand(t, "gateway till"), false) &&
                 send_split(s, BOTH, expand(t, "deposit d ann @ 1000 via bank"), false) &&
                 send_split(s, BOTH, expand(t, "bet b third ann @ 10 round r"), false) &&
                 send_split(s, BOTH, expand(t, "withdraw w ann @ 20 via bank"), false) &&
                 last_verdict(t) == VERDICT_APPLIED;

    for (unsigned i = 0; i < s->n_sent; i++) { /* a restriction may have rejected one */
        ready &= deliver(t, s->sent[i]) || last_verdict(t) == VERDICT_ALREADY_EXISTS;
    }
    return ready;
}
