/* Tells the reports which entries may be the row of a changed play; feed_play.h has the contract.
 *
 * Every listing of the exceptions reads each such entry again. A job can void or decide 50,000
 * plays, so the reports must not keep an entry that can never be a row, or never again. */
#include "statemachine/queries/feed_play.h"

#include "statemachine/state/changed_play.h"

enum { SEARCHED_MAX = 16 }; /* members of a play; any void of a larger one may be its row */

static int find_play(const struct state *s, const struct record *r, uint64_t *member_seq,
                     struct changed_play *play, struct fault *fault)
{
    return changed_play_member_of(s, r, member_seq, fault) != 0
               ? -1
               : changed_play_of_entry(s, *member_seq, play, fault);
}

/* A void is its play's row only if the provider had gone on before it. Returns 1, 0 or -1. */
static int had_gone_on(const struct state *s, const struct changed_play *play, uint64_t void_seq,
                       uint64_t voided_seq, struct fault *fault)
{
    uint64_t seq = play->last_member;
    struct play_member member;
    int rc;

    if (play->n_members > SEARCHED_MAX) {
        return 1;
    }
    while ((rc = changed_play_next(s, play, &seq, &member, fault)) == 1) {
        const struct record *r = &member.entry.record;

        if (r->seq < void_seq && r->seq != voided_seq &&
            (record_is(r, CATEGORY_AFTER_VOID) || (r->held && r->seq < s->level_11_seq))) {
            break;
        }
    }
    return rc;
}

int feed_describe_changed_play(const struct state *s, struct feed_entry *entry, struct fault *fault)
{
    const struct record *r = &entry->record;
    struct changed_play play = {0};
    uint64_t member_seq, row_seq;
    struct record row;
    int rc = 0;

    if (r->type == COMMAND_RESOLVE && r->category.len > 0 &&
        slice_number(r->original, &row_seq) == 0) {
        rc = state_record(s, row_seq, &row, fault) != 0
                 ? -1
                 : find_play(s, &row, &member_seq, &play, fault);
    } else if (entry_may_stand_for_play(s, r)) {
        rc = find_play(s, r, &member_seq, &play, fault) != 0 ? -1
             : record_is(r, CATEGORY_AFTER_VOID) ? 1
                                                 : had_gone_on(s, &play, r->seq, member_seq, fault);
    }
    entry->context.may_stand_for_play = rc == 1;
    entry->context.play = play.id;
    return rc < 0 ? -1 : 0;
}
