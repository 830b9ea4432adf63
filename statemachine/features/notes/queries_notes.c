/* QUERY_NOTES: see types/staff/note.h. */
#include "statemachine/features/notes/notes.h"
#include "statemachine/features/notes/state_notes.h"

static int append_one(const struct state *s, const struct query *q, struct bytes *out,
                      struct answer *a, struct fault *fault)
{
    struct note note;
    int rc = state_note(s, q->player, q->id, &note, fault);

    if (rc == 1) {
        note_append(out, &note);
    } else {
        a->verdict = VERDICT_UNKNOWN_NOTE;
    }
    return rc;
}

static int append_page(const struct state *s, const struct query *q, uint32_t n_notes,
                       struct bytes *out, struct fault *fault)
{
    uint32_t newest = q->seq == 0 || q->seq > n_notes ? n_notes : (uint32_t)q->seq - 1;
    struct note note;

    for (uint32_t n = 0; n < newest && n < q->limit && out->len < LIST_STEP_BYTES; n++) {
        if (state_note_at(s, q->player, newest - n, &note, fault) < 0) {
            return -1;
        }
        note_append(out, &note);
    }
    return 0;
}

int query_notes(const struct state *s, const struct query *q, struct bytes *out, struct answer *a,
                struct fault *fault)
{
    struct notebook book;
    struct player p;
    int rc = state_player(s, q->player, &p, fault);

    if (rc < 1) {
        a->verdict = VERDICT_UNKNOWN_PLAYER;
        return rc;
    }
    if (state_notebook(s, q->player, &book, fault) < 0) {
        return -1;
    }
    notebook_append(out, &book);
    rc = q->id.len > 0 ? append_one(s, q, out, a, fault)
                       : append_page(s, q, book.n_notes, out, fault);
    a->payload = slice_of_bytes(out);
    return rc < 0 ? -1 : 0;
}
