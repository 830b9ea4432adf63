/* Law 3 across a merge: a player whose history is split over two copies ends like one who had it
 * all on one shard, also after later retries and undos. */
#include <assert.h>

#include "statemachine/machine_private.h"
#include "tests/laws/laws.h"
#include "tests/model/shard/commands.h"

enum { STORIES = 10, SENT_MAX = 64, EVENTS = 8 };
enum copy { OWNER, STRAY, COPIES };
enum { BOTH = 1 << OWNER | 1 << STRAY };

struct split {
    struct trial *t; /* has everything */
    struct trial *copies[COPIES];
    struct text sent[SENT_MAX], undos[SENT_MAX];
    unsigned n_sent, n_undos;
    unsigned results[ADOPTION_RESULTS];
    struct bytes differing; /* the last such item */
    bool crossed;           /* a rollback has reached the copy that lacks its original */
    struct bytes payload;
};

/* `first` goes to one copy or both. `then` may follow it, and `undo` comes before or after the
 * merge. Their ids are s&, with a letter for later steps. */
static const struct story {
    const char *first, *then, *undo;
} stories[] = {
    {"bet s& game ann @ $ round s&", "win s&w game ann @ $ {bet s&|round s&}",
     "{rollback s&u game ann @ of s&{|w}|do office void provider=game player=ann original=s& "
     "reason=x|"
     "do office round_void id=s&v provider=game player=ann round=s& reason=x}"},
    {"win s& game ann @ {$|2000}", "do office win_release provider=game player=ann original=s&",
     "rollback s&u game ann @ of s&"},
    {"play game ann @ round s& : bet s& $ ref s&r",
     "play game ann @ round s& {close round|} : win s&w $ ref s&r",
     "play game ann @ : rollback s&u of s&{|w}"},
    {"play game ann @ : bet s& $", "play game ann @ reverses_rollbacks : rollback s&r of s&",
     "play game ann @ reverses_rollbacks : rollback s&u of s&r"},
    {"together game ann @ id s&c round s& {close round|} : bet s& $ ; win s&w $ bet s& ; adjust "
     "s&a $",
     "bet s&b game ann @ 1 round s&",
     "together game ann @ : rollback s&u of s&w ; rollback s&v of s&"},
    {"do office correction id=s& player=ann currency=@ amount=-150 reason=x",
     "bet s&b other ann @ 50", "deposit s&d ann @ $ via bank"},
    {"do bank chargeback id=s& player=ann currency=EUR gateway=bank original=h-eur amount=50",
     "win s&w other ann EUR $", "do bank reversal original=s& player=ann gateway=bank"},
    /* At a provider of its own, because the order decides which other wins a settle holds. */
    {"bet s& studio ann @ 0 round s& kind freespin",
     "do office settle id=s&m provider=studio player=ann currency=@ amount=$ round=s& reason=x",
     "{win s&w studio ann @ $ round s&|do office void provider=studio player=ann "
     "original=s&m:settle "
     "reason=x}"},
    {"rollback s&r game ann @ of s&", "bet s& game ann @ $", "win s&w other ann @ $"},
    {"withdraw s& ann @ $ via bank {for 1800|}", "wait 1 hour",
     "{confirm|cancel} s& bank player ann"},
    {"deposit s& ann @ $ via bank",
     "do bank {chargeback|refund} id=s&c player=ann currency=@ gateway=bank original=s& "
     "{amount=1|}",
     "do bank {reversal original=s&c|refund id=s&u currency=@ original=s&} player=ann "
     "gateway=bank"},
    {"payment psp received s& @ 100 player ann", "payment psp disputed s&c of s& @ 60",
     "payment psp {partly_reinstated s&c of s& @ 20|reinstated s&c of s&|refunded s&f of s& @ 30}"},
    {"do office correction id=s& player=ann currency=@ amount={-|}$ reason=x",
     "wait {5|24|170} hour", "bet s&b other ann @ $"},
};

static void open_copies(struct split *s)
{
    for (enum copy copy = OWNER; copy < COPIES; copy++) {
        s->copies[copy] = trial_open(s->t->plan, s->t->tally);
        world_create(s->copies[copy]); /* the same seed gives the same world */
    }
}

static void close_copies(struct split *s)
{
    trial_close(s->copies[OWNER]);
    trial_close(s->copies[STRAY]);
    bytes_release(&s->payload);
    bytes_release(&s->differing);
}

static void upgrade_all(struct split *s)
{
    upgrade(s->t);
    upgrade(s->copies[OWNER]);
    upgrade(s->copies[STRAY]);
}

static enum verdict send_to(struct split *s, enum copy copy, struct text line)
{
    deliver(s->copies[copy], line);
    quote_last_line(s->t, s->copies[copy], 1 + copy);
    return last_verdict(s->copies[copy]);
}

static const struct outcome *send_command(struct split *s, enum copy copy, struct command *c)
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

static void expect_suspended(struct split *s, enum copy copy)
{
    struct text line = expand(s->t, "{bet new game ann @ 1|rollback new game ann @ of old|"
                                    "confirm new bank player ann|play game ann @ : win new 1}");

    expect(s->t, send_to(s, copy, line) == VERDICT_MERGING, "a suspended copy decides nothing");
}

static void merge(struct split *s)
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

static void expect_merged(struct split *s, unsigned figures)
{
    struct books merged = books_now(s->copies[OWNER]);

    expect_books(s->t, &merged, figures);
}

static void expect_counted_once(struct split *s)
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

static void expect_repeatable(struct split *s)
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

/* Sends a line to a set of copies. Each has only a part of the money, so one may decide otherwise
 * than the single shard. The line is then forgotten, as the histories could not be compared. */
static bool send_split(struct split *s, unsigned copies, struct text line, bool crosses)
{
    struct trial *t = s->t;
    unsigned start = t->n_lines;
    struct books before = books_now(t);
    bool waits = strncmp(line.chars, "wait", 4) == 0, same = true;

    deliver(t, line);
    enum verdict verdict = last_verdict(t);

    copies = waits ? BOTH : copies;
    for (enum copy copy = OWNER; copy < COPIES; copy++) {
        if ((copies >> copy & 1) != 0) {
            struct books own = books_now(s->copies[copy]);

            same &= send_to(s, copy, line) == (crosses ? VERDICT_TOMBSTONE : verdict);
            same &= rise(s->copies[copy], &own, SHORTFALL) == rise(t, &before, SHORTFALL);
            same &= crosses ? verdict == VERDICT_APPLIED
                            : rise(s->copies[copy], &own, NET) == rise(t, &before, NET);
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

static void tell_story(struct split *s)
{
    struct trial *t = s->t;
    const struct story *story = &stories[chance_below(&t->chance, COUNT_OF(stories))];
    unsigned copies = 1 + chance_below(&t->chance, BOTH);

    t->n_events++;
    struct text first = expand(t, "%s", story->first), undo = expand(t, "%s", story->undo);

    if (!send_split(s, copies, first, false)) {
        return;
    }
    if (story == stories && copies == 1 << OWNER && one_in(t, 2)) {
        s->crossed |= send_split(s, 1 << STRAY, expand(t, "rollback s&x game ann @ of s&"), true);
        return;
    }
    copies = copies == BOTH ? 1 + chance_below(&t->chance, BOTH) : copies;
    struct text then = expand(t, "%s", story->then);

    if (one_in(t, 4)) {
        s->undos[s->n_undos++] = then;
    } else if (!send_split(s, copies, then, false)) {
        return;
    } else if (one_in(t, 2)) {
        send_split(s, copies, undo, false);
        return;
    }
    s->undos[s->n_undos++] = undo;
}

static void send_both(struct split *s, struct text line, unsigned figures)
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

void merged_history(struct trial *t)
{
    struct split s = {.t = t};
    unsigned figures = OF_PLAYER & ~ONLY(SHORTFALL);

    if (t->plan->level < FEATURE_LEVEL_3) {
        return;
    }
    open_copies(&s);
    send_split(&s, BOTH, expand(t, "provider studio"), false);
    /* Exception: for a day after a move west, dates do not tell in which period a record counts. */
    send_split(&s, BOTH, expand(t, "wait 48 hour"), false);
    if (one_in(t, 3)) {
        long long units = books_now(t).of[AVAILABLE] / minor_per_unit(t);

        send_split(&s, BOTH, expand(t, "deposit lent ann @ 100 via bank"), false);
        send_split(&s, BOTH, expand(t, "bet broke other ann @ %lld", units + 60), false);
        send_split(
            &s, 1 << STRAY,
            expand(t,
                   "do bank chargeback id=back player=ann currency=@ gateway=bank original=lent"),
            false);
    }
    for (unsigned i = 0; i < STORIES; i++) {
        if (one_in(t, i == 0 ? 2 : 8)) {
            upgrade_all(&s);
        }
        if (t->run.level < FEATURE_LEVEL_3) { /* Exception: level 2 counted usage otherwise. */
            figures &= ~(USAGE(STAKED) | USAGE(LOST));
        }
        tell_story(&s);
    }
    struct books before = books_now(s.copies[OWNER]);

    merge(&s);
    expect(t, s.results[ADOPTION_DIFFERS] == 0, "equal outcomes are no difference");
    expect_counted_once(&s);
    expect_merged(&s, figures);
    sometimes(t, rise(s.copies[OWNER], &before, DEBT) > 0, "a merge brings debt");
    sometimes(t, rise(s.copies[OWNER], &before, WITHDRAWING) > 0, "a merge brings a withdrawal");
    sometimes(t, rise(s.copies[OWNER], &before, HELD_WINS) > 0, "a merge brings a held win");
    sometimes(t, s.crossed, "a stray's tombstone reverses the owner's bet");

    /* Exception: what `clamp` and `reject` do to a player who is short depends on the order. */
    send_both(&s,
              expand(t, "{policy provider game shortfall debt|"
                        "do office correction id=rich player=ann currency=@ amount=9000 reason=x}"),
              figures);
    for (unsigned i = 0; i < s.n_sent + s.n_undos; i++) {
        send_both(&s, i < s.n_sent ? s.sent[i] : s.undos[i - s.n_sent], figures);
    }
    expect_repeatable(&s);
    close_copies(&s);
}

/* Both copies have 1,000, a bet b of 10 in round r, and a pending withdrawal w of 20. */
static const struct disagreement {
    const char *owner, *stray;
    int gain; /* of the owner, in whole units and without held wins */
    unsigned differences;
} disagreements[] = {
    {"bet x third ann @ 5", "bet x third ann @ 7", 0, 1},
    {"bet x third ann @ 900", "bet y third ann @ 900", -900, 0},
    {"rollback u third ann @ of x", "bet x third ann @ 7", 0, 1},
    {"rollback u third ann @ of b", "rollback v third ann @ of b", 0, 0},
    {"do office deposit id=x player=ann currency=@ amount=7 gateway=till",
     "do till deposit id=x player=ann currency=@ amount=7 gateway=till", 0, 1},
    {"cancel w bank player ann", "confirm w bank player ann", -20, 0},
    {"confirm w bank player ann", "cancel w bank player ann", 0, 0},
    {"wait 170 hour", "confirm w bank player ann", -20, 0},
    {"do office round_void id=v provider=third player=ann round=r reason=x",
     "win x third ann @ 7 bet b", 0, 1},
    {"win x third ann @ 7 bet b",
     "do office round_void id=v provider=third player=ann round=r reason=x", 3, 0},
    {"win x third ann @ 7 bet b",
     "do office settle id=m provider=third player=ann currency=@ amount=7 round=r reason=x", 0, 1},
    {"do office settle id=m provider=third player=ann currency=@ amount=7 round=r reason=x",
     "win x third ann @ 9 bet b", 2, 0},
    {"win x third ann @ 7",
     "do office settle id=m provider=third player=ann currency=@ amount=7 round=r reason=x", 0, 0},
    {"do office settle id=m provider=third player=ann currency=@ amount=7 round=r reason=x",
     "win x third ann @ 7", 0, 0},
};

static wide_sum adjustments(struct trial *t)
{
    struct fixture *f = &t->run.memory;
    wide_sum minor = 0;
    int rc =
        state_balance(&f->machine->state, (struct account){ACCOUNT_HOUSE, slice_of("adjustment")},
                      slice_of(t->currency), &minor, &f->fault);

    assert(rc >= 0);
    return minor;
}

static void send_decision(struct split *s, int64_t minor)
{
    struct bytes data = {0};

    bytes_append_u64(&data, (uint64_t)minor);
    bytes_append(&data, s->differing.base, s->differing.len);
    step(s, OWNER, MERGE_DECIDE, slice_of_bytes(&data));
    step(s, OWNER, MERGE_DECIDE, slice_of_bytes(&data));
    bytes_release(&data);
}

/* Staff decide the one difference. Neither a repeated decision nor a merge books it again. */
static void decide(struct split *s)
{
    struct trial *t = s->t, *owner = s->copies[OWNER];
    int64_t minor = ((int64_t)chance_below(&t->chance, 3) - 1) * 5000 * minor_per_unit(t);
    struct books before = books_now(owner);
    struct cursor in = cursor_of(s->differing.base, s->differing.len);
    struct record r;

    merge_item_take(&in, &r);
    minor = r.type == COMMAND_SETTLE ? 0 : minor;
    send_decision(s, minor);
    expect(t, rise(owner, &before, NET) == minor, "a decision corrects the player once");

    /* This lets the rules accept a settle that the owner's win has stopped. */
    send_to(s, OWNER, expand(t, "{rollback z third ann @ of x|wait 1 hour}"));
    expect_repeatable(s);
    expect(t, s->results[ADOPTION_DIFFERS] == 0, "a decision ends the difference");
}

/* Gives both copies what the disagreements start from. */
static bool open_alike(struct split *s)
{
    struct trial *t = s->t;

    open_copies(s);
    upgrade_all(s);
    bool ready = send_split(s, BOTH, expand(t, "provider third"), false) &&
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

void merged_disagreement(struct trial *t)
{
    const struct disagreement *d =
        &disagreements[chance_below(&t->chance, COUNT_OF(disagreements))];
    struct split s = {.t = t};

    if (t->plan->level < FEATURE_LEVEL_3) {
        return;
    }
    if (open_alike(&s) && verdict_is_success(send_to(&s, OWNER, expand(t, "%s", d->owner))) &&
        verdict_is_success(send_to(&s, STRAY, expand(t, "%s", d->stray)))) {
        struct books before = books_now(s.copies[OWNER]);
        wide_sum adjusted = adjustments(s.copies[OWNER]);

        merge(&s);
        expect(t,
               rise(s.copies[OWNER], &before, NET) - rise(s.copies[OWNER], &before, HELD_WINS) ==
                   d->gain * minor_per_unit(t),
               "each transaction counts once, and a difference moves nothing");
        expect(t, s.results[ADOPTION_DIFFERS] == d->differences, "a difference is reported");
        expect_repeatable(&s);
        expect(t, s.results[ADOPTION_DIFFERS] == d->differences, "a difference is reported again");
        if (s.results[ADOPTION_DIFFERS] > 0) {
            decide(&s);
        }
        expect(t, adjustments(s.copies[OWNER]) + adjustments(s.copies[STRAY]) == adjusted,
               "providers and gateways, not the house, have the other side of the player's money");
    }
    close_copies(&s);
}

#define PAY(sender, type) "do " sender " " type " player=ann currency=@ gateway=till "
#define ROUND_VOID        "do office round_void id=v2 provider=third player=ann round=r reason=x"
#define ROLLBACK                                                                                   \
    "rollback u third ann @ of x|together third ann @ : rollback u of x ; win y 0|"                \
    "play third ann @ : rollback u of x"
#define REFUND    PAY("till", "refund") "id=x original=e amount="
#define DEPOSIT   PAY("till", "deposit") "id=x amount="
#define BOOKED    PAY("office", "deposit") "id=x amount="
#define TAKE_BACK PAY("till", "refund") "id=u original=x"
#define VOID      "do office void provider=third player=ann original=x reason=x"

/* Amounts are the player's gains in whole units. */
static const struct ruling {
    const char *before[3], *stray; /* two lines for the owner, and one for the stray */
    int64_t decided;
    const char *undo;
    int64_t undone;
} rulings[] = {
    {{"bet x third ann @ 5"}, "bet x third ann @ 7", -2, "{" ROLLBACK "|" VOID "}", 7},
    {{"bet x third ann @ 5"}, "bet x third ann @ 7", -2, "rollback u third nobody @ of x", 0},
    {{"bet x third ann @ 5"},
     "bet x third ann @ 7",
     -2,
     "together third ann @ : rollback u of x ; bet y 9000000",
     0},
    {{"bet x third ann @ 5 round r"}, "bet x third ann @ 7 round r", -2, ROUND_VOID, 17},
    {{"bet x third ann @ 9000000"}, "bet x third ann @ 7", -7, "{" ROLLBACK "}", 7},
    {{"bet x third ann @ 9000000 round r"}, "bet x third ann @ 7 round r", -7, ROUND_VOID, 17},
    {{"bet x third ann @ 7"}, "bet x third ann @ 9000000", 7, "{" ROLLBACK "|" VOID "}", 0},
    {{"rollback t third ann @ of x"}, "bet x third ann @ 7", -7, "{" ROLLBACK "}", 7},
    {{"win x third ann @ 5"}, "win x third ann @ 7", 2, "{" ROLLBACK "|" VOID "}", -7},
    {{"do office round_void id=v provider=third player=ann round=r reason=x"},
     "win x third ann @ 7 bet b",
     7,
     "{" ROLLBACK "}",
     -7},
    {{DEPOSIT "5"},
     DEPOSIT "7",
     2,
     PAY("till", "{refund|chargeback}") "id=u original=x {amount=7|}",
     -7},
    {{DEPOSIT "7"}, DEPOSIT "5", -2, TAKE_BACK, -5},
    {{BOOKED "7"}, DEPOSIT "7", 0, PAY("{till|office}", "refund") "id=u original=x", -7},
    {{BOOKED "5"}, DEPOSIT "7", 2, TAKE_BACK, -7},
    {{BOOKED "5"}, DEPOSIT "7", 7, TAKE_BACK, -7},
    {{"update ann frozen yes", DEPOSIT "7"},
     DEPOSIT "7",
     7,
     "{" PAY("till", "refund") "id=u original=x|payment till refunded u of x @ 7}",
     -7},
    {{REFUND "5"},
     REFUND "7",
     -2,
     "{do till reversal original=x player=ann gateway=till|payment till reinstated x of e}",
     7},
    {{"withdraw x ann @ 5 via till", NULL, "withdraw x ann @ 7 via till"},
     "confirm x till player ann",
     -7,
     "confirm x till player ann",
     0},
    {{REFUND "5"}, REFUND "7", -2, PAY("till", "refund") "id=u original=e", -93},
    {{REFUND "5"}, REFUND "7", -2, "payment till partly_reinstated x of e @ 3", 4},
};

/* Law 1 after a decision, and law 3 for the id that was decided. */
void merged_decision(struct trial *t)
{
    const struct ruling *r = &rulings[chance_below(&t->chance, COUNT_OF(rulings))];
    struct split s = {.t = t};

    if (t->plan->level < FEATURE_LEVEL_3) {
        return;
    }
    if (open_alike(&s) && send_split(&s, BOTH, expand(t, "deposit e ann @ 100 via till"), false) &&
        last_verdict(t) == VERDICT_APPLIED) {
        for (unsigned i = 0; i < COUNT_OF(r->before); i++) {
            if (r->before[i] != NULL) {
                send_to(&s, i < 2 ? OWNER : STRAY, expand(t, "%s", r->before[i]));
            }
        }
        bool accepted = verdict_is_success(send_to(&s, STRAY, expand(t, "%s", r->stray)));

        if (accepted || strstr(r->stray, "9000000") != NULL) {
            merge(&s);
        }
    }
    if (sometimes(t, s.results[ADOPTION_DIFFERS] == 1U + (r->before[2] != NULL),
                  "staff decide a difference")) {
        struct trial *owner = s.copies[OWNER];
        struct text undo = expand(t, "%s", r->undo);
        struct books before = books_now(owner);
        wide_sum adjusted = adjustments(owner) + adjustments(s.copies[STRAY]);
        int64_t unit = minor_per_unit(t);

        send_decision(&s, r->decided * unit);
        send_to(&s, OWNER, expand(t, "%s", r->stray));
        expect(t, rise(owner, &before, NET) == r->decided * unit, "a resend moves nothing");
        for (unsigned i = 0; i < 2; i++) {
            send_to(&s, OWNER, undo);
            send_to(&s, OWNER, expand(t, "%s", r->stray));
            expect(t, rise(owner, &before, NET) == (r->decided + r->undone) * unit,
                   "an undo takes the decision into account, once");
        }
        expect(t, adjustments(owner) + adjustments(s.copies[STRAY]) == adjusted,
               "the house keeps nothing of a decision");
        expect_repeatable(&s);
    }
    close_copies(&s);
}

/* Gives the owner's open payment to a shard that is not part of the trial. */
static bool hand_over(struct split *s)
{
    struct command c = {0};
    struct bytes commit = {0};

    upgrade(s->copies[OWNER]);
    write_join(&c, &s->payload, SHARD_HOME);
    send_command(s, OWNER, &c);
    c = (struct command){0};
    write_reserve(&c, &s->payload, slice_of("psp"), slice_of("p"), PEER);
    const struct outcome *o = send_command(s, OWNER, &c);
    bool reserved = o->verdict == VERDICT_APPLIED;

    bytes_append_u8(&commit, HANDOVER_COMMIT);
    bytes_append(&commit, o->payload.base, o->payload.len);
    if (reserved) {
        send_command(s, OWNER,
                     &(struct command){COMMAND_HANDOVER, .payload = slice_of_bytes(&commit)});
    }
    bytes_release(&commit);
    return reserved;
}

/* Sends some events of payment p to a copy, and returns whether its player got the payment. */
static bool receive_payment(struct split *s, enum copy copy)
{
    struct trial *t = s->t, *own = s->copies[copy];
    struct books before = books_now(own);
    unsigned assign_at = chance_below(&t->chance, EVENTS / 2 + (copy == OWNER));

    send_to(s, copy, expand(t, "payment psp received p @ 300 {player ann||}"));
    bool credited = rise(own, &before, NET) > 0;

    for (unsigned i = 0; i < EVENTS / 2; i++) {
        struct text event =
            expand(t,
                   "payment psp {refunded {f1|f2} of p @ 30|disputed c of p @ 60|"
                   "reinstated {c|f1} of p%s}",
                   own->run.level < FEATURE_LEVEL_3
                       ? ""
                       : "|refund_failed f2 of p @ 30|partly_reinstated c of p @ {10|25}");

        if (i == assign_at && !credited) {
            credited = send_to(s, copy, expand(t, "payment psp staff_assign p player ann key k")) ==
                       VERDICT_APPLIED;
        }
        if (verdict_is_success(send_to(s, copy, event))) {
            s->sent[s->n_sent++] = event;
        }
    }
    return credited;
}

/* Each copy's house or player has borne some of the refunds and disputes of one payment. */
void merged_payment(struct trial *t)
{
    struct split s = {.t = t};
    struct text open =
        expand(t, "do office correction id=o player=ann currency=@ amount=1 reason=x");

    if (t->plan->level < FEATURE_LEVEL_3) {
        return;
    }
    open_copies(&s);
    send_split(&s, BOTH, open, false);
    s.n_sent = 0;
    if (one_in(t, 2)) {
        upgrade_all(&s);
    }
    bool level_2 = t->run.level < FEATURE_LEVEL_3, on_owner = !one_in(t, 4);
    bool handed = on_owner && !receive_payment(&s, OWNER) && one_in(t, 2) && hand_over(&s);

    if (!receive_payment(&s, STRAY)) {
        close_copies(&s);
        return;
    }
    struct books before = books_now(t);

    upgrade(t);
    submit(t, "payment psp received p @ 300 player ann");
    bool credited = rise(t, &before, NET) > 0;

    for (unsigned i = 0; i < 2 * s.n_sent; i++) { /* twice, as one may precede what it needs */
        deliver(t, s.sent[i % s.n_sent]);
    }
    merge(&s);
    if (credited) {
        sometimes(t, handed, "a merge recalls a payment that was handed over");
        sometimes(t, level_2 && on_owner, "both copies have a payment of level 2");
        expect_merged(&s, ONLY(NET));
        expect_counted_once(&s);
        expect(t, books_now(s.copies[OWNER]).of[UNALLOCATED] == before.of[UNALLOCATED],
               "the owner's house keeps nothing of the payment");
        for (unsigned i = 0; i < s.n_sent; i++) {
            send_both(&s, s.sent[i], ONLY(NET));
        }
        send_both(&s, expand(t, "payment psp {refunded late of p @ 20|reinstated {c|f1} of p}"),
                  ONLY(NET));
        expect_repeatable(&s);
    }
    close_copies(&s);
}
