/* Tells the random story of one play; story.h has the contract. */
#include "tests/laws/defaults/story.h"

#include <assert.h>

#include "statemachine/machine_private.h"
#include "statemachine/types/feed.h"

static const struct style styles[] = {
    {"unchecked", "", NATIVE, .names_bets = true, .reverses_wins = true},
    {"unchecked", "", NATIVE, .reverses_wins = true},
    {"unchecked", "", ATOMIC, .names_bets = true, .reverses_wins = true},
    {"unchecked", "", ATOMIC, .reverses_wins = true},
    /* /v1/plays, Beexar, Slotegrator, Hub88, QTech and Evolution. */
    {"unchecked", "", PLAY, .names_bets = true, .reverses_wins = true},
    {"unchecked", "first_balance", PLAY, .reverses_wins = true},
    {"unchecked", "closes_empty_round reverses_rollbacks", PLAY, .reverses_wins = true},
    {"checked", "", PLAY, .names_bets = true, .reverses_wins = true},
    {"checked", "first_balance reverses_bets_only", PLAY, .names_bets = true},
    {"once", "closes_empty_round reverses_bets_only", PLAY, .names_bets = true,
     .has_one_win = true},
};

static struct text request(struct story *x, const char *type, const char *id, struct text rest,
                           const char *round)
{
    const struct style *style = &x->style;

    if (style->route == NATIVE) {
        return expand(x->trial, "%s %s plain ann @ %s %s", type, id, rest.chars, round);
    }
    return expand(x->trial, "%s plain ann @ %s %s %s : %s %s %s",
                  style->route == PLAY ? "play" : "together", round, style->flags,
                  style->has_one_win && type[0] == 'w' ? "settles_round" : "", type, id,
                  rest.chars);
}

struct text story_rollback(struct story *x, const char *id)
{
    const struct text own = expand(x->trial, "u%u", ++x->n_ids);

    /* Where the protocol cannot take a win back, the operator does so in the provider's name. */
    return id[0] == 'w' && !x->style.reverses_wins
               ? expand(x->trial, "rollback %s plain ann @ of %s", own.chars, id)
               : request(x, "rollback", own.chars, expand(x->trial, "of %s", id), "");
}

static struct text any_win(struct story *x, unsigned number)
{
    struct trial *t = x->trial;
    const struct text id = expand(t, "w%u", number);

    if (!x->style.names_bets) {
        return request(x, "win", id.chars, expand(t, "{0|$|$|$}{|| kind {jackpot|freespin}}"),
                       "round r");
    }
    return request(x, "win", id.chars,
                   expand(t, "{0|$|$|$} bet b%u{|| kind {jackpot|promo|freespin}}",
                          chance_below(&t->chance, x->n_bets)),
                   x->style.route == PLAY || one_in(t, 2) ? "round r" : "");
}

void story_begin(struct story *x, struct trial *t, bool has_ceilings)
{
    *x = (struct story){t, styles[chance_below(&t->chance, COUNT_OF(styles))],
                        .has_ceilings = has_ceilings,
                        .n_bets = 1 + chance_below(&t->chance, STORY_BETS)};
    x->n_wins = x->style.has_one_win ? 1 : 1 + chance_below(&t->chance, STORY_WINS);
    x->is_strict = x->style.route != PLAY && one_in(t, 4);
    upgrade(t);
    submit(t, "provider plain");
    submit(t, "policy provider plain require_session {yes|no} settlement %s",
           x->is_strict ? "{checked|once}" : x->style.settlement);
    optional(t, "do office correction id=funds player=ann currency=@ amount={1|100|300} reason=x\n"
                "session plain ann plain ttl 2000000");
    if (t->run.level >= FEATURE_LEVEL_11 && x->has_ceilings) {
        optional(t, "{ceilings @ max_{win|loss} $|policy provider plain max_loss @:$|}\n"
                    "{as boss stop wins {plain|plain slots|all}||}");
    }
    x->first_seq = machine_sequence(t->run.memory.machine) + 1;
    for (unsigned i = 0; i < x->n_wins; i++) {
        x->wins[i] = any_win(x, i);
    }
}

static struct text any_id(struct story *x, bool of_bet)
{
    return expand(x->trial, "%c%u", of_bet ? 'b' : 'w',
                  chance_below(&x->trial->chance, of_bet ? x->n_bets : x->n_wins));
}

static void resolve(struct story *x, unsigned number)
{
    struct trial *t = x->trial;
    const bool has_choices = t->run.level >= FEATURE_LEVEL_10;
    const struct text line = expand(
        t, "do office {void reason=x|win_release %s|win_release %s} provider=plain original=w%u",
        has_choices ? "{without_stake=yes||} {another_win=yes|missing_win=yes|}" : "",
        has_choices ? "{another_win=yes|}" : "", number);

    if (deliver(t, line) && !t->lines[t->n_lines - 1].replayed) {
        x->keeps_voids[number] |= strstr(line.chars, "without_stake") != NULL;
    }
}

static void staff_step(struct story *x)
{
    struct trial *t = x->trial;

    switch (chance_below(&t->chance, 7)) {
    case 0:
        x->is_voided |=
            submit(t, "do office round_void id=v%u provider=plain player=ann round=r reason=x",
                   ++x->n_ids);
        break;
    case 1:
        submit(t, "do office settle id=s provider=plain player=ann round=r currency=@ amount=$ "
                  "reason=x {bet=b0|}");
        break;
    case 2:
    case 3:
    case 4:
        submit(t, "do office void provider=plain original=%s reason=x", any_id(x, true).chars);
        break;
    default:
        resolve(x, chance_below(&t->chance, x->n_wins));
    }
}

int story_step(struct story *x)
{
    struct trial *t = x->trial;
    const unsigned choice = chance_below(&t->chance, 16);
    /* A win seldom overtakes its bet. */
    const bool is_first = machine_sequence(t->run.memory.machine) < x->first_seq && !one_in(t, 6);

    if (is_first || choice < 2) {
        deliver(t, request(x, "bet", is_first ? "b0" : any_id(x, true).chars, expand(t, "$"),
                           "round r"));
    } else if (choice < 6) {
        const unsigned number = chance_below(&t->chance, x->n_wins);

        deliver(t, x->wins[number]);
        return (int)number;
    } else if (choice < 8) {
        deliver(t, story_rollback(x, any_id(x, !one_in(t, 3)).chars));
    } else if (choice < 14) {
        staff_step(x);
    } else if (choice == 14) {
        spend(t);
    } else if (x->has_ceilings && t->run.level >= FEATURE_LEVEL_11 && one_in(t, 2)) {
        optional(t, "as boss {stop|stop|lift} {bets|wins} {plain|all}");
    } else {
        restrict_player(t);
    }
    return -1;
}

bool story_find(const struct story *x, const char *pattern, unsigned number,
                struct entry_ref *entry)
{
    struct fixture *f = &x->trial->run.memory;
    const struct text id = expand(x->trial, pattern, number);
    const int rc =
        state_entry(&f->machine->state, (struct id_space){.principal = slice_of("plain")},
                    slice_of(id.chars), entry, &f->fault);

    assert(rc >= 0);
    return rc == 1;
}

bool story_has_tombstone(const struct story *x, unsigned number)
{
    struct fixture *f = &x->trial->run.memory;
    struct transaction row = {0};
    const int rc =
        state_transaction(&f->machine->state, (struct id_space){.principal = slice_of("plain")},
                          slice_of(expand(x->trial, "b%u", number).chars), &row, &f->fault);

    assert(rc >= 0);
    return row.seq == 0 && row.rolled_by != 0;
}

void story_resolve_holds(struct story *x)
{
    struct entry_ref win;

    for (unsigned i = 0; i < x->n_wins; i++) {
        for (unsigned tries = 0;
             story_find(x, "w%u", i, &win) && entry_is_held(&win) && win.transaction.rolled_by == 0;
             tries++) {
            assert(tries < 100);
            resolve(x, i);
        }
    }
}

struct count {
    bool rejected;
    unsigned n;
};

static bool count_listed(void *context, const struct feed_entry *entry)
{
    const struct feed_context *c = &entry->context;
    struct count *count = context;

    if (count->rejected) {
        count->n += record_is(&entry->record, CATEGORY_UNPAID) && c->needs_review;
    } else {
        count->n += (c->lacks_stake && c->needs_review) || (c->follows_win && c->is_paid_twice);
    }
    return true;
}

unsigned story_count_listed(const struct story *x, bool rejected)
{
    struct fixture *f = &x->trial->run.memory;
    struct count count = {rejected, 0};
    const struct feed_scan scan = {x->first_seq, TRIAL_LINES_MAX, count_listed, .context = &count};

    expect(x->trial, machine_feed(f->machine, &scan, &f->fault) >= 0, "the feed can be read");
    return count.n;
}
