/* A merge brings together a settle and a win that may be its own. Staff have reviewed one of them
 * on a copy that lacked the other. */
#include "tests/laws/merge/split.h"

#define SETTLE(round)                                                                              \
    ("do office settle id=m provider=third player=ann currency=@ amount=7 reason=x round=" round)
#define SETTLE_AGAIN                                                                               \
    "do office settle id=n provider=third player=ann currency=@ amount=7 reason=x round=r"
#define RELEASE(id) ("do office win_release provider=third player=ann original=" id)
#define VOID(id)    ("do office void provider=third player=ann reason=x original=" id)
#define STRAY_WIN   "win x third ann @ 7 {kind promo|round q|bet z|}"
#define MAX_WIN     "policy provider third max_win @:5"

#define WIN(id, n) ("win " id " third ann @ " #n " bet b")
#define PROMO      "win x third ann @ 1 kind promo"
#define UNDO(id)   ("rollback u" id " third ann @ of " id)

constexpr int LINES_MAX = 8;

/* What the owner's figures have risen by after the merge, in whole units. */
static const struct story {
    const char *claim;
    const char *lines[COPIES][LINES_MAX];
    int worth, held;
} stories[] = {
    {"a win that the stray has released stays held beside the owner's settle",
     {{SETTLE("r")}, {MAX_WIN, STRAY_WIN, RELEASE("x")}},
     14,
     7},
    {"a settle that the stray has released stays held beside the owner's win",
     {{STRAY_WIN}, {MAX_WIN, SETTLE("r"), RELEASE("m:settle")}},
     14,
     7},
    {"a settle is held beside the owner's win if only the stray has its bet",
     {{STRAY_WIN}, {"bet c third ann @ 1 round c", SETTLE("c {bet=c|}")}},
     13,
     7},
    {"a settle that both have stays held beside a later win of the owner",
     {{MAX_WIN, SETTLE("r"), STRAY_WIN, RELEASE("x")}, {MAX_WIN, SETTLE("r"), RELEASE("m:settle")}},
     14,
     7},
    {"a win stays held beside a settle that a rollback may restore",
     {{SETTLE("r")},
      {MAX_WIN, STRAY_WIN, "policy provider third max_win @:9", "win y third ann @ 7 bet b",
       RELEASE("x"), "rollback u third ann @ of y"}},
     14,
     7},
    {"a win that is still held on the stray is held on the owner",
     {{NULL}, {SETTLE("r"), STRAY_WIN}},
     14,
     7},
    {"a settle that is still held on the stray is held on the owner",
     {{NULL}, {STRAY_WIN, SETTLE("r")}},
     14,
     7},
    {"what the stray has written off of a win stays written off if the owner holds that win",
     {{SETTLE("r")},
      {"policy provider third shortfall clamp", STRAY_WIN, "ALL", "rollback u third ann @ of x"}},
     7,
     0},
    {"a settle is held beside the owner's win if the owner's bet came after that",
     {{STRAY_WIN, "bet c third ann @ 1 round c"},
      {"bet c third ann @ 1 round c", SETTLE("c {bet=c|}")}},
     13,
     7},
    {"what the stray has written off stays written off if the owner holds the win and its settle",
     {{MAX_WIN, SETTLE("r")},
      {MAX_WIN, "policy provider third shortfall clamp", "win x third ann @ 7 bet b", RELEASE("x"),
       "ALL", "rollback u third ann @ of x"}},
     7,
     7},
    {"a settle that a rollback has left held on the stray is held once on the owner",
     {{NULL}, {SETTLE("r"), WIN("y", 4), WIN("z", 3), PROMO, UNDO("y"), UNDO("z")}},
     8,
     7},
    {"a settle that a rollback has left held on both copies is held once",
     {{SETTLE("r"), WIN("y", 7), PROMO, UNDO("y")}, {SETTLE("r"), WIN("y", 7), PROMO, UNDO("y")}},
     8,
     7},
    {"the stray's rollback leaves a settle held beside the owner's promo",
     {{SETTLE("r"), WIN("y", 7), PROMO}, {SETTLE("r"), WIN("y", 7), UNDO("y")}},
     8,
     7},
    {"the stray's promo is held beside a settle that the owner's rollbacks have restored",
     {{SETTLE("r"), WIN("y", 4), WIN("z", 3), UNDO("y"), UNDO("z")},
      {SETTLE("r"), WIN("y", 4), WIN("z", 3), PROMO, UNDO("y"), UNDO("z")}},
     8,
     1},
    {"a settle that each copy has lost another win of is whole on the owner",
     {{SETTLE("r"), WIN("y", 4), WIN("z", 3), UNDO("z")},
      {SETTLE("r"), WIN("y", 4), WIN("z", 3), PROMO, UNDO("y")}},
     8,
     1},
    {"a win that still stands does not stop the merge of a held settle",
     {{SETTLE("r"), WIN("y", 4), WIN("z", 3), UNDO("y")},
      {SETTLE("r"), WIN("y", 4), WIN("z", 3), PROMO, UNDO("y")}},
     8,
     1},
    {"a settle is held once if the copies roll back its wins in opposite orders",
     {{SETTLE("r"), WIN("y", 4), WIN("z", 3), PROMO, UNDO("z"), UNDO("y")},
      {SETTLE("r"), WIN("y", 4), WIN("z", 3), PROMO, UNDO("y"), UNDO("z")}},
     8,
     7},
    {"a held settle that the stray has voided is voided on the owner",
     {{NULL}, {SETTLE("r"), WIN("y", 7), PROMO, UNDO("y"), VOID("y:held:settle")}},
     1,
     0},
    {"nothing is held if the stray's call replaces the win that it rolls back",
     {{NULL},
      {SETTLE("r"), WIN("y", 7), PROMO, "together third ann @ : rollback u of y ; win z 7 bet b"}},
     8,
     0},
    {"a void that an earlier merge has left on both copies leaves the owner's next settle paid",
     {{SETTLE("r"), "SUSPEND", SETTLE_AGAIN}, {SETTLE("r"), "SUSPEND"}},
     7,
     0},
};

/* The void that a decision in an earlier merge has left in a copy's ledger. */
static bool suspend(struct split *s, enum copy copy)
{
    struct command c = {.type = COMMAND_VOID,
                        .principal = slice_of("office"),
                        .player = slice_of("ann"),
                        .original = slice_of("m:settle"),
                        .provider = slice_of("third"),
                        .reason = slice_of("A decision in a merge may have paid the settled win.")};

    return send_command(s, copy, &c)->verdict == VERDICT_APPLIED;
}

/* Returns whether every line succeeded. The line ALL stakes all that is available, and adds what
 * that was before the story to *spent_minor. */
static bool tell(struct split *s, enum copy copy, const struct story *story, int64_t *spent_minor)
{
    const int64_t own = books_now(s->copies[copy]).of[AVAILABLE], unit = minor_per_unit(s->t);
    bool applied = true;

    for (const char *const *line = story->lines[copy]; *line != NULL; line++) {
        if (strcmp(*line, "SUSPEND") == 0) {
            applied &= suspend(s, copy);
            continue;
        }
        if (strcmp(*line, "ALL") != 0) {
            applied &= send_to(s, copy, expand(s->t, *line, 0)) == VERDICT_APPLIED;
            continue;
        }
        long long units = books_now(s->copies[copy]).of[AVAILABLE] / unit;

        applied &=
            own % unit == 0 &&
            send_to(s, copy, expand(s->t, "bet all third ann @ %lld", units)) == VERDICT_APPLIED;
        *spent_minor += own;
    }
    return applied;
}

/* Exception: an earlier correction of its amount holds any adopted settle. */
static bool has_like_correction(const struct trial *t)
{
    for (const struct line *line = t->lines; line < t->lines + t->n_lines; line++) {
        if (strstr(line->text.chars, " correction ") && strstr(line->text.chars, " amount=7 ")) {
            return true;
        }
    }
    return false;
}

/* `before` has the owner's books before the story, and `spent_minor` is as in `tell`. */
typedef void check_fn(struct split *s, const struct story *story, const struct books *before,
                      int64_t spent_minor);

/* Tells the story to two copies, merges them and checks the result. */
static void merge_story(struct trial *t, const struct story *story, check_fn *check)
{
    struct split s = {.t = t};
    int64_t spent = 0;

    if (t->plan->level < FEATURE_LEVEL_3) {
        return;
    }
    const bool ready = open_alike(&s) && !has_like_correction(t);
    const struct books before = books_now(s.copies[OWNER]);

    if (sometimes(t, ready && tell(&s, OWNER, story, &spent) && tell(&s, STRAY, story, &spent),
                  story->claim)) {
        merge(&s);
        check(&s, story, &before, spent);
        expect_repeatable(&s);
    }
    close_copies(&s);
}

static bool ends_as_told(const struct split *s, const struct story *story,
                         const struct books *before, int64_t spent_minor)
{
    const int64_t unit = minor_per_unit(s->t);

    return rise(s->copies[OWNER], before, WORTH) == story->worth * unit - spent_minor &&
           rise(s->copies[OWNER], before, HELD_WINS) == story->held * unit;
}

static void check_release(struct split *s, const struct story *story, const struct books *before,
                          int64_t spent_minor)
{
    struct trial *t = s->t, *owner = s->copies[OWNER], *stray = s->copies[STRAY];

    expect(t, s->results[ADOPTION_DIFFERS] == 0 && ends_as_told(s, story, before, spent_minor),
           story->claim);
    const wide_sum charged = 10 * minor_per_unit(t) - /* the stake of open_alike */
                             account_balance(owner, ACCOUNT_PROVIDER, "third") -
                             account_balance(stray, ACCOUNT_PROVIDER, "third");

    expect(t,
           charged == rise(owner, before, WORTH) + rise(owner, before, SHORTFALL) +
                          books_now(stray).of[SHORTFALL],
           "the two shards charge the provider once for what the player has");
}

void merged_release(struct trial *t)
{
    merge_story(t, &stories[chance_below(&t->chance, COUNT_OF(stories))], check_release);
}

/* The stray's staff void a settle that the owner has under another id, or for another amount. */
static const struct story voids[] = {
    {"a void that an earlier merge has left on the stray holds the owner's whole rest",
     {{SETTLE("r"), WIN("y", 7), UNDO("y")}, {SETTLE("r"), WIN("y", 7), "SUSPEND"}},
     7,
     7},
    {"the void of a settle holds the one that an earlier merge has made of it on the owner",
     {{SETTLE("r"), "SUSPEND", SETTLE_AGAIN}, {SETTLE("r"), VOID("m:settle")}},
     7,
     7},
    {"the void of a smaller held settle leaves the owner's held",
     {{SETTLE("r"), WIN("y", 4), WIN("z", 3), PROMO, UNDO("z"), UNDO("y")},
      {SETTLE("r"), WIN("y", 4), WIN("z", 3), PROMO, UNDO("y"), VOID("y:held:settle")}},
     8,
     7},
    {"the void of a held settle holds the one that the owner has restored",
     {{SETTLE("r"), WIN("y", 7), UNDO("y")},
      {SETTLE("r"), WIN("y", 7), PROMO, UNDO("y"), VOID("y:held:settle")}},
     8,
     8},
    {"the void of a settle holds the one that it has become on the owner",
     {{SETTLE("r"), WIN("y", 7), PROMO, UNDO("y"), RELEASE("y:held:settle")},
      {SETTLE("r"), VOID("m:settle")}},
     8,
     7},
};

static void check_void(struct split *s, const struct story *story, const struct books *before,
                       int64_t spent_minor)
{
    expect(s->t, s->results[ADOPTION_DIFFERS] == 1, "staff must decide the void");
    if (s->results[ADOPTION_DIFFERS] == 1) {
        send_decision(s, 0);
    }
    expect(s->t, ends_as_told(s, story, before, spent_minor), story->claim);
}

void merged_void(struct trial *t)
{
    merge_story(t, &voids[chance_below(&t->chance, COUNT_OF(voids))], check_void);
}
