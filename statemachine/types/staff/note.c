/* The data types of staff's notes about a player; note.h has the contract.
 *
 * The reason of a transaction stays in a hash chain for good, so staff need another place for
 * personal details. An erasure removes only the text. The author, the time and the kind remain, so
 * that a check can still be shown to have happened.
 *
 * An erasure changes only the current state. Earlier backups and the archive keep the text, and a
 * restore to an earlier point brings it back. The Raft log keeps the text too, for as long as it
 * has the command that added the note. */
#include "statemachine/types/staff/note.h"

#include "statemachine/base/utf8.h"
#include "statemachine/types/staff/reconciliation.h"
#include "statemachine/types/texts.h"

constexpr int BY_COMPLIANCE = 0x80; /* in the byte of the kind */

const char *note_kind_name(enum note_kind kind)
{
    return kind == NOTE_CHECK ? "check" : "note";
}

bool note_text_valid(struct slice text)
{
    size_t start = 0;

    for (size_t i = 0; i <= text.len; i++) {
        if (i == text.len || text.base[i] == '\n' || text.base[i] == '\r' || text.base[i] == '\t') {
            if (i > start && !utf8_printable((struct slice){text.base + start, i - start})) {
                return false;
            }
            start = i + 1;
        }
    }
    return text.len <= NOTE_TEXT_MAX;
}

struct note note_of_command(const struct command *c)
{
    return (struct note){.kind = (uint8_t)c->payload.base[0],
                         .id = c->id,
                         .author = c->by[0].principal,
                         .text = {c->payload.base + 1, c->payload.len - 1}};
}

bool note_command_valid(const struct command *c)
{
    if (c->payload.len == 0) {
        return false;
    }
    const struct note note = note_of_command(c);

    return id_valid(note.id) && note.kind < NOTE_KINDS && note_text_valid(note.text) &&
           (note.text.len > 0 || note.kind == NOTE_CHECK);
}

void note_append(struct bytes *out, const struct note *note)
{
    bytes_append_u32(out, note->number);
    bytes_append_u8(out, (uint8_t)(note->kind | (note->by_compliance ? BY_COMPLIANCE : 0)));
    bytes_append_u64(out, note->at_ms);
    bytes_append_u64(out, note->erased_at_ms);
    text_append(out, note->id);
    text_append(out, note->author);
    blob_append(out, note->text);
}

struct note note_take(struct cursor *in)
{
    struct note note;

    note.number = cursor_u32(in);
    const unsigned kind = cursor_u8(in);

    note.kind = kind & ~(unsigned)BY_COMPLIANCE;
    note.by_compliance = (kind & BY_COMPLIANCE) != 0;
    note.at_ms = cursor_u64(in);
    note.erased_at_ms = cursor_u64(in);
    note.id = text_take_id(in);
    note.author = text_take_id(in);
    note.text = blob_take(in);
    in->failed |= note.number == 0 || note.kind >= NOTE_KINDS || note.text.len > NOTE_TEXT_MAX;
    return note;
}

void notebook_append(struct bytes *out, const struct notebook *book)
{
    bytes_append_u32(out, book->n_notes);
    bytes_append_u64(out, book->checked_at_ms);
    bytes_append_u64(out, book->checked_seq);
}

struct notebook notebook_take(struct cursor *in)
{
    struct notebook book;

    book.n_notes = cursor_u32(in);
    book.checked_at_ms = cursor_u64(in);
    book.checked_seq = cursor_u64(in);
    return book;
}
