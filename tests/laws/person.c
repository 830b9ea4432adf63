/* Law 5 for a person: a self-exclusion or break on a linked account acts as the player's own. */
#include "tests/laws/laws.h"

/* Each is a list of lines that excludes `ann`. The first is the reference for the others. */
static const char *const exclusions[] = {
    "state ann self_excluded for 20000",
    "link {ann bea|bea ann}\n{state bea self_excluded|break bea} for 20000",
    "{state bea self_excluded|break bea} for 20000\nlink {ann bea|bea ann}",
    "linked-player cy bea\nlink ann cy\nstate bea self_excluded for 20000\nlink ann none",
};

static const char *const attempts[] = {
    "bet x game ann @ $",          "deposit x ann @ $ via psp",   "win x game ann @ $",
    "withdraw x ann @ $ via bank", "session x ann game ttl 1800",
};

void exclusion_covers_the_person(struct trial *t)
{
    upgrade(t);
    submit(t, "player bea");
    const struct text attempt =
        expand(t, "%s", attempts[chance_below(&t->chance, COUNT_OF(attempts))]);
    const unsigned start = t->n_lines;
    enum verdict verdict = VERDICT_APPLIED;
    struct books first;

    for (unsigned i = 0; i < COUNT_OF(exclusions); i++) {
        struct text lines = expand(t, "%s", exclusions[i]);

        rewind_to(t, start);
        for (char *rest = lines.chars; rest != NULL;) {
            submit(t, "%s", strsep(&rest, "\n"));
        }
        deliver(t, attempt);
        if (i == 0) {
            verdict = last_verdict(t);
            first = books_now(t);
        }
        expect(t, last_verdict(t) == verdict, "the verdict is that of the player's own exclusion");
        expect_books(t, &first, OF_PLAYER);
    }
    sometimes(t, verdict == VERDICT_SELF_EXCLUDED, "a linked account's exclusion stops a deposit");
    sometimes(t, verdict == VERDICT_APPLIED, "an excluded person is paid");
}
