/* The law of the provider's books. An honest provider plays (provider.h), and staff void at any
 * moment. Once staff have taken the provider's version of every listed play, and have released
 * what is held, the player has what the provider's books say.
 *
 * The oracle is those books. A void may stand only if the provider has said nothing since that
 * depends on it. */
#include <assert.h>

#include "statemachine/machine_private.h"
#include "statemachine/types/feed.h"
#include "tests/laws/voids/provider.h"

enum { STEPS = 18, DECISIONS_MAX = 100 };

struct night {
    struct trial *trial;
    struct provider provider;
    uint64_t first_seq, raised_seq; /* the second is the last of level 10 */
    unsigned void_lines[PLAYS_MAX]; /* the trial's n_lines after the play's last void, or 0 */
    bool is_finished[PLAYS_MAX];    /* at that void, or at the raise after it */
    bool is_old[PLAYS_MAX];         /* staff have voided a part of it at level 10 */
    int64_t elsewhere_minor;        /* what other providers have given the player meanwhile */
};

static bool find_entry(const struct night *x, unsigned booking, struct entry_ref *entry)
{
    struct fixture *f = &x->trial->run.memory;
    const struct state *s = &f->machine->state;
    struct id_space ids;
    const int rc = state_id_space(s, slice_of("plain"), slice_of("ann"), &ids, &f->fault) != 0
                       ? -1
                       : state_entry(s, ids, slice_of(expand(x->trial, "t%u", booking).chars),
                                     entry, &f->fault);

    assert(rc >= 0);
    return rc == 1 && entry->record.verdict == VERDICT_APPLIED;
}

/* ---- Staff ---- */

/* The answer's payload, which borrows from `encoded`. */
static struct slice ask_machine(struct fixture *f, const struct query *q, struct bytes *encoded)
{
    struct bytes question = {0};
    struct answer a;
    bool broken;

    query_encode(q, &question);
    const bool ok =
        machine_query(f->machine, question.base, question.len, encoded, &broken, &f->fault) == 0 &&
        answer_decode(encoded->base, encoded->len, &a, &f->fault) == 0;

    assert(ok);
    bytes_release(&question);
    return a.payload;
}

/* The seq of any row `after_void` of the exceptions report, or 0; and that row's id. This judges
 * every entry of the night, and holds the index of open plays against the result. */
static uint64_t any_row(const struct night *x, struct text *id)
{
    struct fixture *f = &x->trial->run.memory;
    struct bytes seqs = {0}, encoded = {0}, rows = {0}, indexed = {0};
    uint64_t chosen = 0;
    struct feed_entry entry;

    for (uint64_t seq = x->first_seq; seq <= machine_sequence(f->machine); seq++) {
        bytes_append_u64(&seqs, seq);
    }
    const struct query feed = {QUERY_FEED, .limit = (uint32_t)(seqs.len / sizeof chosen) + 1,
                               .payload = slice_of_bytes(&seqs)};
    const struct query index = {QUERY_OPEN_PLAYS, .limit = QUERY_RECORDS_MAX};
    const struct slice entries = ask_machine(f, &feed, &encoded);
    struct cursor in = cursor_of(entries.base, entries.len);

    for (unsigned n = 0; in.left > 0 && feed_next(&in, &entry, &f->fault) >= 0;) {
        const struct record *r = &entry.record;

        if (!entry.context.may_stand_for_play || !entry.context.needs_review) {
            continue;
        }
        bytes_append_u64(&rows, r->seq);
        if (one_in(x->trial, ++n)) {
            chosen = r->seq;
            *id = expand(x->trial, "%.*s", (int)r->id.len, r->id.base);
        }
    }
    expect(x->trial, slice_equal(ask_machine(f, &index, &indexed), slice_of_bytes(&rows)),
           "the index has the rows of the open plays, and no others");
    bytes_release(&seqs);
    bytes_release(&encoded);
    bytes_release(&rows);
    bytes_release(&indexed);
    return chosen;
}

static bool take_providers_version(struct night *x)
{
    struct text id;

    if (any_row(x, &id) == 0) {
        return false;
    }
    expect(x->trial,
           submit(x->trial, "do office resolve player=ann row=%s category=provider reason=x",
                  id.chars),
           "staff can take the provider's version of a listed play");
    return true;
}

static bool release_any(struct night *x)
{
    struct entry_ref entry;
    int chosen = -1;

    for (unsigned i = 0, n = 0; i < x->provider.n_bookings; i++) {
        if (find_entry(x, i, &entry) && entry_is_held(&entry) && entry.transaction.rolled_by == 0 &&
            one_in(x->trial, ++n)) {
            chosen = (int)i;
        }
    }
    return chosen >= 0 &&
           submit(x->trial, "do office win_release provider=plain player=ann original=t%d", chosen);
}

static void note_voids(struct night *x, uint64_t before_seq)
{
    const struct provider *p = &x->provider;
    struct trial *t = x->trial;
    struct entry_ref entry;

    for (unsigned i = 0; i < p->n_bookings; i++) {
        if (find_entry(x, i, &entry) && entry.transaction.rolled_by > before_seq) {
            const unsigned play = p->bookings[i].play;

            x->void_lines[play] = t->n_lines;
            x->is_finished[play] = p->plays[play].is_over;
        }
    }
}

static void void_any(struct night *x)
{
    struct trial *t = x->trial;
    const struct provider *p = &x->provider;
    const uint64_t before_seq = machine_sequence(t->run.memory.machine);
    const unsigned latest = p->n_bookings - 1;
    const unsigned n = one_in(t, 3) ? latest : chance_below(&t->chance, p->n_bookings);

    if (p->has_rounds && one_in(t, 4)) {
        submit(t, "do office round_void id=v%u provider=plain player=ann round=%s reason=x",
               t->n_lines, p->plays[p->bookings[n].play].round.chars);
    } else {
        submit(t, "do office void provider=plain player=ann original=t%u reason=x", n);
    }
    note_voids(x, before_seq);
}

/* To the oracle, this is one more void of the row's play. */
static void take_casinos_version(struct night *x)
{
    struct trial *t = x->trial;
    const uint64_t before_seq = machine_sequence(t->run.memory.machine);
    const struct provider *p = &x->provider;
    struct text id;

    if (any_row(x, &id) == 0) {
        return;
    }
    if (!submit(t, "do office resolve player=ann row=%s category=casino reason=x", id.chars)) {
        /* A later stake stays if a paid win that names no bet may be its win. */
        expect(t,
               p->reuses_rounds && !p->dialect.names_bets &&
                   last_verdict(t) == VERDICT_BET_HAS_RESULT,
               "staff can take the casino's version of a listed play");
        return;
    }
    /* A close is cPLAY, a rollback uREQUEST-BOOKING, and any other id begins with tBOOKING. */
    const char *digits = id.chars[0] == 'u' ? strchr(id.chars, '-') : id.chars;
    const unsigned number = (unsigned)strtoul(digits + 1, NULL, 10);

    const unsigned of_row = id.chars[0] == 'c' ? number : p->bookings[number].play;

    note_voids(x, before_seq);
    x->void_lines[of_row] = t->n_lines;
    /* Staff have taken the next play of a reused round for a part of the listed one. */
    for (unsigned play = 0; play < p->n_plays; play++) {
        x->is_finished[play] |= play != of_row && x->void_lines[play] == t->n_lines;
    }
}

/* ---- The oracle ---- */

/* The three exceptions below are rules of tests/scenarios/voids.txt and of
 * docs/operating/upgrading.md. Each lets a void stand although the provider has gone on. */

/* Whether an earlier play's new win, which names no bet, has come between the voided entry and a
 * further bet of its play. To Florin, that play has then finished. Level 11 refuses such a void of
 * a stake. */
static bool is_cut_off(const struct night *x, const struct booking *voided)
{
    const struct provider *p = &x->provider;
    bool has_win = false, is_cut = false;

    for (const struct booking *b = voided; b < p->bookings + p->n_bookings; b++) {
        has_win |= b->type == COMMAND_WIN && b->play < voided->play;
        is_cut |= has_win && b->type == COMMAND_BET && b->play == voided->play;
    }
    return is_cut && !p->dialect.names_bets &&
           (voided->type == COMMAND_ADJUST || x->is_old[voided->play]);
}

/* Exception: in a reused round, an entry reaches a finished play only by naming the voided entry's
 * bet, or by replacing a result of a stake that was voided at level 11. */
static bool can_reach(const struct night *x, const struct booking *b, const struct booking *voided)
{
    const struct provider *p = &x->provider;

    if (!p->reuses_rounds || p->n_plays == 1) {
        return true;
    }
    if (is_cut_off(x, voided) || !x->is_finished[voided->play]) {
        return !is_cut_off(x, voided);
    }
    return p->dialect.names_bets ? b->bet == voided->bet
                                 : voided->type == COMMAND_BET && !x->is_old[voided->play];
}

/* Exception: nothing links an adjustment to a play if it has no round, and its request no win. */
static bool has_link(const struct provider *p, const struct booking *adjustment)
{
    bool has = p->has_rounds;

    for (const struct booking *b = p->bookings; b < p->bookings + p->n_bookings; b++) {
        has |= b->request == adjustment->request && b->type != COMMAND_ADJUST;
    }
    return has;
}

/* Exception: level 10 has marked only a voided stake, which leads to its wins. */
static bool is_unmarked(const struct night *x, const struct booking *b, const struct entry_ref *e)
{
    const struct provider *p = &x->provider;
    struct entry_ref bet;

    return b->type != COMMAND_BET && e->transaction.rolled_by <= x->raised_seq &&
           !(b->type == COMMAND_WIN && p->bookings[b->bet].stands && find_entry(x, b->bet, &bet) &&
             bet.transaction.reinstated_by > x->raised_seq);
}

/* Whether the provider has gone on with the play since its last void. A loss says nothing of a
 * payment, but it does say that the stake was played. */
static bool has_gone_on(const struct night *x, const struct booking *voided)
{
    const struct provider *p = &x->provider;
    const unsigned since = x->void_lines[voided->play];
    bool has = voided->type == COMMAND_BET && p->plays[voided->play].closed_line > since;

    for (const struct booking *b = p->bookings; b < p->bookings + p->n_bookings; b++) {
        has |= b->play == voided->play && b->stands && b->line > since &&
               (b->units != 0 || voided->type == COMMAND_BET) && can_reach(x, b, voided);
    }
    return has && has_link(p, voided);
}

/* What the provider's books give the player, less the voids that may stand and do. */
static int64_t owed_units(const struct night *x)
{
    const struct provider *p = &x->provider;
    struct entry_ref entry;
    int64_t units = 0;

    for (unsigned i = 0; i < p->n_bookings; i++) {
        const struct booking *b = &p->bookings[i];
        const bool is_void = x->void_lines[b->play] != 0 && find_entry(x, i, &entry) &&
                             entry.transaction.rolled_by != 0;
        const bool may_stand = is_void && (is_unmarked(x, b, &entry) || !has_gone_on(x, b));

        units += b->stands && !may_stand ? b->units : 0;
    }
    return units;
}

/* Whether the player keeps a win, and also the voided stake that it names. */
static bool has_win_without_stake(const struct night *x)
{
    const struct provider *p = &x->provider;
    struct entry_ref win, bet;
    bool has = false;

    for (unsigned i = 0; i < p->n_bookings && p->dialect.names_bets; i++) {
        const struct booking *b = &p->bookings[i];

        has |= b->type == COMMAND_WIN && b->units > 0 && p->bookings[b->bet].stands &&
               find_entry(x, i, &win) && win.transaction.rolled_by == 0 &&
               find_entry(x, b->bet, &bet) && bet.transaction.rolled_by != 0;
    }
    return has;
}

static int64_t balance_of(struct trial *t, enum account_kind kind, const char *name)
{
    struct fixture *f = &t->run.memory;
    wide_sum minor = 0;
    const int rc = state_balance(&f->machine->state, (struct account){kind, slice_of(name)},
                                 slice_of(t->currency), &minor, &f->fault);

    assert(rc >= 0);
    return (int64_t)minor;
}

/* The accounts on the other side of the provider's transactions. */
static int64_t takings(struct trial *t)
{
    return balance_of(t, ACCOUNT_PROVIDER, "plain") + balance_of(t, ACCOUNT_HOUSE, "adjustment");
}

static void play_elsewhere(struct night *x)
{
    const struct books before = books_now(x->trial);

    (one_in(x->trial, 3) ? restrict_player : spend)(x->trial);
    x->elsewhere_minor += rise(x->trial, &before, NET);
}

static void any_step(struct night *x)
{
    const unsigned choice = chance_below(&x->trial->chance, 26);

    if (choice < 14 || x->provider.n_bookings == 0) {
        provider_step(&x->provider);
    } else if (choice < 21) {
        void_any(x);
    } else if (choice == 21) {
        take_providers_version(x);
    } else if (choice == 22) {
        release_any(x);
    } else if (choice == 23) {
        play_elsewhere(x);
    } else {
        take_casinos_version(x);
    }
}

/* The night may begin at level 10, with voids that the raise leaves to the newest rules. */
static void begin_night(struct night *x, struct trial *t)
{
    *x = (struct night){.trial = t};
    upgrade_up_to(t, FEATURE_LEVEL_10);
    provider_begin(&x->provider, t);
    submit(t, "do office correction id=funds player=ann currency=@ amount=300 reason=x");
    x->first_seq = machine_sequence(t->run.memory.machine) + 1;
}

static void play_at_level_10(struct night *x)
{
    for (unsigned n = 1 + chance_below(&x->trial->chance, 6); n > 0; n--) {
        provider_step(&x->provider);
    }
    for (unsigned n = 1 + chance_below(&x->trial->chance, 3); n > 0; n--) {
        void_any(x);
    }
}

static void note_raise(struct night *x)
{
    x->raised_seq = machine_sequence(x->trial->run.memory.machine);
    for (unsigned play = 0; play < x->provider.n_plays; play++) {
        x->is_old[play] = x->void_lines[play] != 0;
        x->is_finished[play] = x->provider.plays[play].is_over;
    }
}

static void providers_version_gives_its_books(struct trial *t)
{
    unsigned n_versions = 0;
    struct night x;

    begin_night(&x, t);
    const struct books before = books_now(t);
    const int64_t takings_minor = takings(t);

    if (t->run.level == FEATURE_LEVEL_10 && one_in(t, 2)) {
        play_at_level_10(&x);
    }
    upgrade(t);
    note_raise(&x);
    for (unsigned n = 1 + chance_below(&t->chance, STEPS); n > 0; n--) {
        any_step(&x);
    }
    provider_finish(&x.provider);
    for (unsigned n = 0; n < DECISIONS_MAX && t->violation_line == 0; n++) {
        if (take_providers_version(&x)) {
            n_versions++;
        } else if (!release_any(&x)) {
            break;
        }
    }
    const int64_t owed_minor = owed_units(&x) * minor_per_unit(t);
    const int64_t paid_minor = takings_minor - takings(t);

    sometimes(t, n_versions > 1, "staff take the provider's version of several plays");
    sometimes(t, n_versions > 0 && x.provider.reuses_rounds, "a reused round has a listed play");
    sometimes(t, n_versions > 0 && x.provider.adjusts, "a provider that adjusts has a listed play");
    sometimes(t, n_versions > 0 && t->has_bonuses, "a play with a bonus is listed");
    expect(t, paid_minor == owed_minor,
           expand(t, "the provider has paid %lld minor units, not %lld", (long long)owed_minor,
                  (long long)paid_minor)
               .chars);
    expect(t, t->has_bonuses || rise(t, &before, NET) == owed_minor + x.elsewhere_minor,
           "the player has what the provider has paid");
    expect(t, !has_win_without_stake(&x), "no win stands without its stake");
    expect_books(t, &before, ONLY(SHORTFALL) | ONLY(HELD_WINS));
}

const struct law law_providers_books = {
    "the provider's version of each play gives the provider's books",
    {MUTANT_NONE},
    {PROPERTY_AT(FEATURE_LEVEL_11, providers_version_gives_its_books)},
};
