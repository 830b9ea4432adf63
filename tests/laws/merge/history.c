/* Law 3 across a merge: a player whose history is split over two copies ends like one who had it
 * all on one shard, also after later retries and undos. */
#include "tests/laws/merge/split.h"

constexpr int STORIES = 10;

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
    /* A provider and an amount of its own, because the order decides which wins a settle holds. */
    {"bet s& studio ann @ 0 round s& kind freespin",
     "do office settle id=s&m provider=studio player=ann currency=@ amount=&3 round=s& reason=x",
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
    /* Exception: until the merge reverses it, the bet counts towards a conversion, which is final.
     */
    if (story == stories && copies == 1 << OWNER && one_in(t, 2) && !t->has_bonuses) {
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

/* The stray's shard is restored to before its stories, and then to after them again. */
static void lose_stray(struct split *s, unsigned figures)
{
    struct trial *whole = s->copies[STRAY];

    s->copies[STRAY] = trial_open(s->t->plan, s->t->stats);
    world_create(s->copies[STRAY]);
    for (unsigned i = 0; i < 2; i++) {
        merge(s);
        expect_counted_once(s);
    }
    trial_close(s->copies[STRAY]);
    s->copies[STRAY] = whole;
    merge(s);
    expect_counted_once(s);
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
    if (one_in(t, 4)) {
        lose_stray(&s, figures);
    }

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
