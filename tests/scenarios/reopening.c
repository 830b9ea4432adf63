/* The lines about a restored cluster's phases. */
#include "statemachine/types/reopening/rejection.h"
#include "tests/model/reopening/commands.h"
#include "tests/scenarios/run.h"

/* restore [closed], open [resend|waive|force|SEQ] */
bool run_phase(struct run *r, struct words *w, struct command *c)
{
    struct slice verb = slice_of(w->word[0]), option = slice_of(w->n_command > 1 ? w->word[1] : "");
    uint64_t unchecked_seq;

    bytes_clear(&r->payload);
    if (slice_is(verb, "restore") && (option.len == 0 || slice_is(option, "closed"))) {
        write_restore(c, &r->payload, option.len > 0);
    } else if (slice_is(verb, "open") && slice_is(option, "resend")) {
        write_open(c, &r->payload, OPENING_RESEND);
    } else if (slice_is(verb, "open") && slice_is(option, "waive")) {
        write_open(c, &r->payload, OPENING_WAIVE);
    } else if (slice_is(verb, "open") && (option.len == 0 || slice_is(option, "force"))) {
        write_open(c, &r->payload, option.len > 0 ? OPENING_FORCED : OPENING_PLAIN);
    } else if (slice_is(verb, "open") && slice_number(option, &unchecked_seq) == 0) {
        write_open(c, &r->payload, OPENING_PLAIN);
        bytes_append_u64(&r->payload, unchecked_seq);
        c->payload = slice_of_bytes(&r->payload);
    } else {
        return run_fail(r, "expected: restore [closed], or: open [resend|waive|force|SEQ]");
    }
    return true;
}

/* rejected|waived = ID/CAUSE ... | none */
bool run_ask_rejected(struct run *r, struct fixture *f, struct words *w)
{
    bool waived = strcmp(w->word[0], "waived") == 0;
    const struct query q = {waived ? QUERY_WAIVED : QUERY_REOPENING, .limit = WORDS_MAX};
    struct bytes out = {0};
    struct answer a;
    int at = strcmp(w->word[2], "none") == 0 ? 3 : 2;
    bool ok = run_ask(r, f, &q, &out, &a);
    struct cursor in = cursor_of(ok ? a.payload.base : "", ok ? a.payload.len : 0);

    reopening_take(&in);
    for (; ok && cursor_u8(&in) == 1; at++) {
        struct rejection listed = rejection_take(&in);
        char text[2 * ID_MAX];

        snprintf(text, sizeof text, "%.*s/%s", (int)listed.id.len, listed.id.base,
                 verdict_code(listed.cause));
        ok = (at < w->n_command && strcmp(text, w->word[at]) == 0) ||
             run_fail(r, "%s is listed", text);
    }
    bytes_release(&out);
    return ok && (at == w->n_command || run_fail(r, "%s is not listed", w->word[at]));
}
