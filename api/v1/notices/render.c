/* Writes the notices of a request; render.h has the contract. */
#include "api/v1/notices/render.h"

#include <sys/param.h>

#include "api/v1/render.h"

constexpr int DUPLICATES_SHOWN_MAX = 5;

/* A key without the scope read must not get a player's history this way. */
static void write_notice(struct writer *w, const struct notice *n, bool may_read)
{
    writer_open_map(w);
    writer_put_string(w, "code", notice_code_name(n->code));
    writer_put_bool(w, "stops", n->code != NOTICE_EQUAL_WIN);
    if (!may_read && n->id[0] != '\0') {
        writer_put_string(w, "text",
                          "Another entry or request may be the same money. Ask a colleague who has "
                          "the scope read.");
        writer_close_map(w);
        return;
    }
    writer_put_string(w, "text", n->text);
    if (n->at_ms != 0) {
        render_put_time(w, "at", n->at_ms);
    }
    writer_put_given(w, "reason", slice_of(n->reason));
    writer_put_given(w, "id", slice_of(n->id));
    if (n->seq != 0) {
        writer_put_u64(w, "seq", n->seq);
    }
    if (n->link != NULL) {
        writer_put_string(w, n->link, n->owner);
    }
    writer_close_map(w);
}

void notices_write(struct writer *w, const struct facts *f)
{
    writer_key(w, "notices");
    writer_open_list(w);
    for (unsigned i = 0; i < MIN(f->n_notices, NOTICES_SHOWN_MAX); i++) {
        write_notice(w, &f->shown[i], rights_grant(&f->x->who.rights, SCOPE_READ));
    }
    writer_close_list(w);
    if (f->n_notices > NOTICES_SHOWN_MAX) {
        writer_put_u64(w, "notices_omitted", f->n_notices - NOTICES_SHOWN_MAX);
    }
}

static void write_duplicate(struct writer *w, const struct notice *n)
{
    const bool waits = n->code == NOTICE_WAITING;

    writer_open_map(w);
    writer_put_string(w, "status", waits ? "pending" : n->link != NULL ? "booked" : "approved");
    render_put_time(w, "at", n->at_ms);
    writer_put_string(w, "id", waits ? n->operation_id : n->id);
    writer_put_string(w, "type", n->type);
    if (waits) {
        writer_put_string(w, "approval", n->id);
    }
    writer_put_string(w, waits || n->link == NULL ? "requested_by" : "provider", n->owner);
    writer_close_map(w);
}

void notices_write_duplicates(struct writer *w, const struct facts *f)
{
    unsigned n_shown = 0;

    writer_key(w, "duplicates");
    writer_open_list(w);
    for (unsigned i = 0; i < MIN(f->n_notices, NOTICES_SHOWN_MAX); i++) {
        if (f->shown[i].is_equal && n_shown++ < DUPLICATES_SHOWN_MAX) {
            write_duplicate(w, &f->shown[i]);
        }
    }
    writer_close_list(w);
    if (f->stopping_codes & 1U << NOTICE_UNCHECKED) {
        writer_put_bool(w, "duplicates_incomplete", true);
    }
}
