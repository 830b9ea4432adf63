/* Holds the engine's index of open plays against the model, which sums every play anew. */
#include "tests/model/compare.h"

#include <inttypes.h>

#include "tests/model/voids/rules.h"

/* A hold from below level 11 opens its play, but has no row. */
static bool stands_for_play(struct model *m, const struct record *r)
{
    return (record_is(r, "after_void") || r->type == COMMAND_ROLLBACK) &&
           r->seq > m->level_10_seq &&
           model_versions(m, model_play_of_row(m, r)).open_seq == r->seq;
}

static size_t count_rows(struct model *m)
{
    size_t n = 0;

    for (size_t i = 0; i < m->plays.n; i++) {
        const uint64_t seq = model_versions(m, m->plays.list[i]->object).open_seq;

        n += seq != 0 && stands_for_play(m, &m->records[seq - 1]);
    }
    return n;
}

static bool lists_rows(struct engine *e, struct model *m, size_t n_rows, bool backwards,
                       struct bytes *bytes)
{
    const struct query q = {QUERY_OPEN_PLAYS, .seq = backwards ? UINT64_MAX : 0,
                            .limit = QUERY_RECORDS_MAX,
                            .payload = slice_of(backwards ? "backwards" : "")};
    uint64_t last = q.seq;
    struct answer a;

    if (engine_ask(e, &q, &a, bytes) != 0) {
        return false;
    }
    for (struct cursor in = cursor_of(a.payload.base, a.payload.len); in.left > 0;) {
        const uint64_t seq = cursor_u64(&in);

        if (seq == 0 || seq > m->seq || (backwards ? seq >= last : seq <= last) ||
            !stands_for_play(m, &m->records[seq - 1])) {
            fault_set(&e->f.fault, "the index of open plays wrongly has entry %" PRIu64, seq);
            return false;
        }
        last = seq;
    }
    if (a.payload.len / sizeof last != n_rows) {
        fault_set(&e->f.fault, "the index lacks some of the %zu open plays", n_rows);
        return false;
    }
    return true;
}

bool compare_open_plays(struct engine *e, struct model *m)
{
    if (m->plays.n == 0) {
        return true;
    }
    const size_t n_rows = count_rows(m);
    struct bytes bytes = {0};
    const bool ok =
        lists_rows(e, m, n_rows, false, &bytes) && lists_rows(e, m, n_rows, true, &bytes);

    bytes_release(&bytes);
    return ok;
}
