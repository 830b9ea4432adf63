/* /v1/players/{player}/notes: adds, lists and erases staff's notes about a player. */
#include <ctype.h>

#include "api/request/fields.h"
#include "api/request/parameters.h"
#include "api/request/submit.h"
#include "api/v1/render.h"
#include "api/v1/staff/handlers.h"
#include "statemachine/types/staff/note.h"

constexpr int PAGE_DEFAULT = 100;

static void put_note(struct writer *w, const struct note *note)
{
    writer_put_text(w, "id", note->id);
    writer_put_string(w, "kind", note_kind_name(note->kind));
    writer_put_given(w, "text", note->text);
    writer_put_text(w, "author", note->author);
    if (note->by_compliance) {
        writer_put_bool(w, "by_compliance", true);
    }
    render_put_time(w, "at", note->at_ms);
    if (note->erased_at_ms != 0) {
        render_put_time(w, "erased_at", note->erased_at_ms);
    }
}

/* Skips the notebook at the start of an answer, and returns a cursor over the notes. */
static struct cursor notes_of(const struct answer *a)
{
    struct cursor in = cursor_of(a->payload.base, a->payload.len);

    notebook_take(&in);
    return in;
}

static int check_read(struct exchange *x, const struct cursor *in)
{
    return in->failed ? problem_set(&x->problem, PROBLEM_INTERNAL, "The notes are malformed.") : 0;
}

/* Responds with the note as the command has left it. */
static int run(struct exchange *x, struct command *c)
{
    const struct query q = {QUERY_NOTES, .player = c->player, .id = c->id};
    struct outcome outcome;
    struct ticket *held;
    struct answer a;

    if (commands_run(x, c, &held, &outcome) != 0) {
        if (x->problem.verdict == VERDICT_PLAYER_CLOSED) {
            x->problem.advice = "A closed account keeps no personal data. It takes only a check "
                                "without a text.";
        }
        return -1;
    }
    ticket_release(held);
    if (reads_ask(x, TICKET_QUERY, &q, &held, &a) != 0) {
        return -1;
    }
    struct cursor in = notes_of(&a);
    const struct note note = note_take(&in);

    writer_open_map(&x->w);
    put_note(&x->w, &note);
    if (c->type == COMMAND_PLAYER_NOTE) {
        writer_put_bool(&x->w, "replayed", outcome.replayed);
        x->status = 201;
    }
    writer_close_map(&x->w);
    ticket_release(held);
    return check_read(x, &in);
}

static bool is_blank(struct slice text)
{
    while (text.len > 0 && isspace((unsigned char)text.base[text.len - 1])) {
        text.len--;
    }
    return text.len == 0;
}

static int read_note(struct exchange *x, struct note *note)
{
    static const struct field fields[] = {
        {"id", FIELD_ID, offsetof(struct note, id), true},
        {"kind", FIELD_SKIP, 0, false},
        {"text", FIELD_SKIP, 0, false},
    };

    if (fields_read(x->tree.root, fields, sizeof fields / sizeof *fields, note, &x->problem) != 0) {
        return -1;
    }
    const struct value *kind = value_get(x->tree.root, "kind");
    const struct value *text = value_get(x->tree.root, "text");

    note->kind = slice_is(value_text(kind), note_kind_name(NOTE_CHECK)) ? NOTE_CHECK : NOTE_PLAIN;
    note->text = is_blank(value_text(text)) ? slice_of("") : value_text(text);
    if (kind != NULL && !slice_is(value_text(kind), note_kind_name(note->kind))) {
        return problem_set(&x->problem, PROBLEM_MALFORMED, "kind: expected note or check");
    }
    if ((text != NULL && !value_is(text, VALUE_TEXT)) || !note_text_valid(note->text)) {
        return problem_set(&x->problem, PROBLEM_MALFORMED,
                           "text: expected at most %d bytes of UTF-8, without control characters "
                           "other than tabs and line ends",
                           NOTE_TEXT_MAX);
    }
    return note->text.len > 0 || note->kind == NOTE_CHECK
               ? 0
               : problem_set(&x->problem, PROBLEM_MALFORMED, "text: only a check may have none");
}

int handle_note_add(struct exchange *x)
{
    struct bytes payload = {0};
    struct note note = {0};

    if (read_note(x, &note) != 0) {
        return -1;
    }
    bytes_append_u8(&payload, (uint8_t)note.kind);
    bytes_append(&payload, note.text.base, note.text.len);
    int rc =
        run(x, &(struct command){COMMAND_PLAYER_NOTE, .id = note.id, .player = slice_of(x->ids[0]),
                                 .payload = slice_of_bytes(&payload)});

    bytes_release(&payload);
    return rc;
}

int handle_note_erase(struct exchange *x)
{
    return run(x, &(struct command){COMMAND_NOTE_ERASE, .id = slice_of(x->ids[1]),
                                    .player = slice_of(x->ids[0])});
}

int handle_note_list(struct exchange *x)
{
    struct query q = {QUERY_NOTES, .player = slice_of(x->ids[0]), .limit = PAGE_DEFAULT};
    enum ticket_kind consistency = TICKET_QUERY;
    const struct parameter parameters[] = {
        {"limit", PARAMETER_LIMIT, &q.limit},
        {"after", PARAMETER_BEFORE, &q.seq},
        {"next", PARAMETER_BEFORE, &q.seq},
        {"consistency", PARAMETER_CONSISTENCY, &consistency},
    };
    struct note note = {0};
    struct ticket *held;
    struct answer a;

    if (parameters_read(x, parameters, sizeof parameters / sizeof *parameters) != 0 ||
        reads_ask(x, consistency, &q, &held, &a) != 0) {
        return -1;
    }
    struct cursor in = notes_of(&a);

    writer_open_map(&x->w);
    writer_key(&x->w, "notes");
    writer_open_list(&x->w);
    while (in.left > 0 && (note = note_take(&in), !in.failed)) {
        writer_open_map(&x->w);
        put_note(&x->w, &note);
        writer_close_map(&x->w);
    }
    writer_close_list(&x->w);
    render_put_nonzero(&x->w, "next", note.number > 1 ? note.number : 0);
    writer_close_map(&x->w);
    ticket_release(held);
    return check_read(x, &in);
}
