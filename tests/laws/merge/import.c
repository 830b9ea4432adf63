/* A merge brings the stray's imported transactions to the owner, where they move no money. */
#include "tests/laws/merge/split.h"

static const char *const rows[] = {
    "moved bet i1 third ann @ 5 round i",    "moved win i2 third ann @ 7 bet i1",
    "moved bet i3 third ann @ 3 round j",    "moved rollback i4 third ann @ - of i3",
    "moved rollback i5 third ann @ - of i6", "moved deposit p till ann @ 50",
    "moved chargeback k till ann @ 20 of p", "moved reversal part till ann @ 5 of k",
    "moved refund f till ann @ 10 of p",     "moved reversal part2 till ann @ 4 of f",
    "moved reversal - till ann @ - of f",
};

static const char *const later[] = {
    "rollback u1 third ann @ of i1",    "rollback u2 third ann @ of i2",
    "rollback u3 third ann @ of i3",    "payment till reinstated k of p",
    "payment till refunded g of p @ 6",
};

void merged_import(struct trial *t)
{
    struct split s = {.t = t};
    bool ready = open_alike(&s) &&
                 send_split(&s, BOTH, expand(t, "policy gateway till shared_ids yes"), false);
    const unsigned n_shared = (unsigned)chance_below(&t->chance, COUNT_OF(rows) + 1);
    const unsigned n_before = (unsigned)chance_below(&t->chance, COUNT_OF(later) + 1);

    for (unsigned i = 0; ready && i < COUNT_OF(rows); i++) {
        ready = send_split(&s, i < n_shared ? BOTH : 1 << STRAY, expand(t, rows[i], 0), false) &&
                verdict_is_success(last_verdict(t));
    }
    for (unsigned i = 0; ready && i < n_before; i++) {
        ready = send_split(&s, 1 << STRAY, expand(t, later[i], 0), false);
    }
    if (ready) {
        merge(&s);
        expect(t, s.results[ADOPTION_DIFFERS] == 0, "staff have nothing to decide");
        expect_merged(&s, ONLY(NET));
        expect_repeatable(&s);
        for (unsigned i = 0; i < COUNT_OF(later); i++) {
            send_both(&s, expand(t, later[i], 0), ONLY(NET));
        }
        for (unsigned i = 0; i < COUNT_OF(rows); i++) {
            send_both(&s, expand(t, rows[i], 0), ONLY(NET));
        }
        send_both(&s, expand(t, "bet i6 third ann @ 1"), ONLY(NET));
    }
    close_copies(&s);
}
