#include "statemachine/features/notes/notes.h"

#include <assert.h>

#include "statemachine/features/notes/state_notes.h"

/* Whether `note` is a retry of `first`. An erased text cannot be compared, so any text then counts
 * as a retry, which does not bring the text back. */
static bool repeats(const struct note *note, const struct note *first)
{
    return note->kind == first->kind && slice_equal(note->author, first->author) &&
           (first->erased_at_ms != 0 || slice_equal(note->text, first->text));
}

void rules_note_add(struct state *s, const struct command *c, struct decision *d)
{
    struct note note = note_of_command(c), first;
    struct notebook book;
    struct player p;

    assert(c->n_by == 1);
    if (!TRY(state_player, s, c->player, &p)) {
        d->verdict = VERDICT_UNKNOWN_PLAYER;
        return;
    }
    if (TRY(state_note, s, c->player, c->id, &first)) {
        d->replayed = repeats(&note, &first);
        d->verdict = d->replayed ? VERDICT_APPLIED : VERDICT_OTHER_NOTE;
        return;
    }
    if (p.closed && !p.records_kept && note.text.len > 0) {
        d->verdict = VERDICT_PLAYER_CLOSED;
        return;
    }
    TRY(state_notebook, s, c->player, &book);
    if (book.n_notes == NOTES_PER_PLAYER) {
        d->verdict = VERDICT_TOO_MANY_NOTES;
        return;
    }
    note.number = ++book.n_notes;
    note.at_ms = s->clock_ms;
    note.by_compliance = !is_legacy(s, LEGACY_ANYONE_CLOSES) &&
                         (rules_sender_rights(s, c).scopes & SCOPE_COMPLIANCE) != 0;
    if (note.kind == NOTE_CHECK) {
        book.checked_at_ms = s->clock_ms;
        book.checked_seq = s->seq;
    }
    state_add_note(s, c->player, &book, &note);
}

static void erase(struct state *s, struct slice player, struct note note)
{
    if (note.text.len > 0) {
        note.text.len = 0;
        note.erased_at_ms = s->clock_ms;
        state_put_note(s, player, &note);
    }
}

void rules_note_erase(struct state *s, const struct command *c, struct decision *d)
{
    struct player p;
    struct note note;

    if (!TRY(state_player, s, c->player, &p)) {
        d->verdict = VERDICT_UNKNOWN_PLAYER;
        return;
    }
    if (!TRY(state_note, s, c->player, c->id, &note)) {
        d->verdict = VERDICT_UNKNOWN_NOTE;
        return;
    }
    erase(s, c->player, note);
}

void notes_erase_all(struct state *s, struct slice player, bool keeps_compliance)
{
    struct notebook book;
    struct note note;

    TRY(state_notebook, s, player, &book);
    for (uint32_t number = 1; number <= book.n_notes; number++) {
        TRY(state_note_at, s, player, number, &note);
        if (!keeps_compliance || !note.by_compliance) {
            erase(s, player, note);
        }
    }
}
