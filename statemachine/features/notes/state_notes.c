/* Stores the notes of staff about players (types/staff/note.h). A note's text is in exactly one
 * row, so replacing that row erases the text from the state. The note keeps its number and its id,
 * so a retry of the request finds the erased note, and does not bring the text back.
 *
 * A player's notes are numbered without gaps, so a page of them needs no scan. The notebook has the
 * time of the latest check, so that finding that time reads no note.
 *
 * Erasure does not reach older copies. Earlier backups and the archive keep the text, and a node's
 * disk keeps it until the log and the store reuse the space. A restore to a point before the
 * erasure brings the text back. */
#include "statemachine/features/notes/state_notes.h"

#include "statemachine/state/state_private.h"

enum row { ROW_BOOK = 'b', ROW_NOTE = 'n', ROW_ID = 'i' };

static struct slice row_key(enum row row, struct slice player, struct slice suffix,
                            char out[static STORE_KEY_MAX])
{
    size_t len = put_key_text(out, 1, player);

    out[0] = (char)row;
    memcpy(out + len, suffix.base, suffix.len);
    return (struct slice){out, len + suffix.len};
}

static struct slice note_key(struct slice player, uint32_t number, char out[static STORE_KEY_MAX])
{
    number = htobe32(number);
    return row_key(ROW_NOTE, player, (struct slice){(const char *)&number, sizeof number}, out);
}

static int get(const struct state *s, struct slice key, struct cursor *in, struct fault *fault)
{
    struct slice value = slice_of("");
    int rc =
        s->level < FEATURE_LEVEL_5 ? 0 : layers_get(&s->layers, TABLE_NOTE, key, &value, fault);

    *in = cursor_over(value);
    return rc;
}

/* 1 or -1. */
static int check_read(const struct cursor *in, struct slice player, struct fault *fault)
{
    return in->failed || in->left > 0 ? state_damaged(fault, "notes of", player) : 1;
}

int state_notebook(const struct state *s, struct slice player, struct notebook *book,
                   struct fault *fault)
{
    char key[STORE_KEY_MAX];
    struct cursor in;
    int rc = get(s, row_key(ROW_BOOK, player, slice_of(""), key), &in, fault);

    *book = rc == 1 ? notebook_take(&in) : (struct notebook){0};
    return rc == 1 ? check_read(&in, player, fault) : rc;
}

int state_note_at(const struct state *s, struct slice player, uint32_t number, struct note *note,
                  struct fault *fault)
{
    char key[STORE_KEY_MAX];
    struct cursor in;

    if (get(s, note_key(player, number, key), &in, fault) < 0) {
        return -1;
    }
    *note = note_take(&in);
    in.failed |= note->number != number;
    return check_read(&in, player, fault);
}

int state_note(const struct state *s, struct slice player, struct slice id, struct note *note,
               struct fault *fault)
{
    char key[STORE_KEY_MAX];
    struct cursor in;
    int rc = get(s, row_key(ROW_ID, player, id, key), &in, fault);

    return rc == 1 ? state_note_at(s, player, cursor_u32(&in), note, fault) : rc;
}

void state_put_note(struct state *s, struct slice player, const struct note *note)
{
    char key[STORE_KEY_MAX];

    bytes_clear(&s->value);
    note_append(&s->value, note);
    state_put(s, TABLE_NOTE, note_key(player, note->number, key));
}

void state_add_note(struct state *s, struct slice player, const struct notebook *book,
                    const struct note *note)
{
    char key[STORE_KEY_MAX];

    assert(s->level >= FEATURE_LEVEL_5 && note->number == book->n_notes);
    state_put_note(s, player, note);
    bytes_clear(&s->value);
    bytes_append_u32(&s->value, note->number);
    state_put(s, TABLE_NOTE, row_key(ROW_ID, player, note->id, key));
    bytes_clear(&s->value);
    notebook_append(&s->value, book);
    state_put(s, TABLE_NOTE, row_key(ROW_BOOK, player, slice_of(""), key));
}
