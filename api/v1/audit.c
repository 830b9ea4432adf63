#include "api/v1/audit.h"

#include "api/v1/commands.h"
#include "api/v1/handlers.h"
#include "api/request/parameters.h"
#include "api/v1/render.h"
#include "api/v1/resume.h"
#include "api/v1/staff/audit_search.h"
#include "api/v1/staff/download.h"

enum { LIMIT_DEFAULT = 100, BEGIN_MS = 250, CONFIRM_MS = 1000 };

int audit_record(struct exchange *x, const char *call, struct slice subject, struct slice note)
{
    struct command c;

    command_init(&c);
    c.type = COMMAND_ACTION;
    c.id = slice_of(call);
    c.name = subject;
    c.note = note;
    return commands_apply(x, &c);
}

void audit_record_later(struct exchange *x, const char *call)
{
    struct command c;
    struct ticket *t;

    command_init(&c);
    c.type = COMMAND_ACTION;
    c.id = slice_of(call);
    if (commands_ask(x, &c, &t) == 0) {
        gate_hand_in(x->api->gate, t, TIMEOUT_MAX_MS);
        ticket_release(t);
    }
}

/* The ledger knows a command by its origin, so all copies of an event leave one record. */
static int submit_copy(const struct exchange *x, const struct ticket *event, unsigned timeout_ms,
                       struct problem *problem)
{
    struct ticket *t = ticket_new(TICKET_COMMANDS);
    struct outcome outcome;

    bytes_append(&t->in, event->in.base, event->in.len);
    t->n_commands = 1;
    t->urgent = t->exempt = true;
    ticket_name(t, x->request_id);
    int rc = ask_submit(x->api->gate, t, timeout_ms, problem) != 0
                 ? -1
                 : commands_outcome(t, &outcome, problem);

    ticket_release(t);
    return rc;
}

int audit_begin(struct exchange *x, const char *call, struct slice subject, struct ticket **event)
{
    struct problem problem = {0};
    struct command c;

    command_init(&c);
    c.type = COMMAND_ACTION;
    c.id = slice_of(call);
    c.name = subject;
    if (commands_ask(x, &c, event) != 0) {
        return -1;
    }
    /* The ledger knows of a disabled key even if this node is behind. */
    if (submit_copy(x, *event, BEGIN_MS, &problem) != 0 &&
        problem.verdict == VERDICT_KEY_DISABLED) {
        ticket_release(*event);
        x->problem = problem;
        return -1;
    }
    return 0;
}

bool audit_confirm(const struct exchange *x, const char *call, struct ticket *event)
{
    struct problem problem;
    bool recorded = submit_copy(x, event, CONFIRM_MS, &problem) == 0;

    if (!recorded) {
        gate_hand_in(x->api->gate, event, TIMEOUT_MAX_MS);
        report(x->api->reporter, LEVEL_WARN, "api",
               "an audit event is not confirmed: the audit log may lack this call",
               "call=%s by=%s key=%s from=%s request=%s why=%s "
               "remedy=\"keep this line as its record\"",
               call, x->who.name, x->who.key, x->remote, x->request_id, problem.code);
    }
    ticket_release(event);
    return recorded;
}

static int write_page(struct exchange *x, struct answer *a)
{
    struct action action;
    struct fault fault;
    int more;

    writer_open_map(&x->w);
    writer_key(&x->w, "actions");
    writer_open_list(&x->w);
    while ((more = answer_next_action(a, &action, &fault)) == 1) {
        writer_open_map(&x->w);
        render_action(&x->w, &action);
        writer_close_map(&x->w);
    }
    writer_close_list(&x->w);
    render_put_nonzero(&x->w, "next", a->next);
    writer_close_map(&x->w);
    return more == 0 ? 0 : problem_set(&x->problem, PROBLEM_INTERNAL, "%s", fault.text);
}

/* Newest first, unless it is to begin `from` a number. */
int handle_audit(struct exchange *x)
{
    struct query q = {.type = QUERY_ACTIONS_BEFORE, .limit = LIMIT_DEFAULT};
    enum ticket_kind kind = TICKET_QUERY;
    uint64_t from = 0;
    struct parameter_hash prev_hash = {0};
    struct audit_search search = {0};
    char format[ID_MAX + 1] = "";
    const struct parameter parameters[] = {
        {"consistency", PARAMETER_CONSISTENCY, &kind},
        {"before", PARAMETER_BEFORE, &q.seq},
        {"from", PARAMETER_NUMBER, &from},
        {"prev_hash", PARAMETER_HASH, &prev_hash},
        {"limit", PARAMETER_LIMIT, &q.limit},
        {"principal", PARAMETER_ID, search.principal},
        {"subject", PARAMETER_LONG_ID, search.subject},
        {"call", PARAMETER_ID, search.call},
        {"since", PARAMETER_TIME, &search.since_ms},
        {"until", PARAMETER_END_TIME, &search.until_ms},
        {"format", PARAMETER_ID, format},
        {"bom", PARAMETER_FLAG, &search.bom},
    };
    struct ticket *held;
    struct answer a;
    int result;

    if (parameters_read(x, parameters, sizeof parameters / sizeof *parameters) != 0 ||
        download_is_wanted(x, format, &search.csv) != 0) {
        return -1;
    }
    if (audit_search_is_set(&search)) {
        return from == 0 && !prev_hash.given
                   ? audit_search_respond(x, &search, kind, &q)
                   : problem_set(&x->problem, PROBLEM_MALFORMED,
                                 "Filters and downloads page with `before`, not `from`. For a "
                                 "time, use `since`.");
    }
    if (from != 0 && q.seq != 0) {
        return problem_set(&x->problem, PROBLEM_MALFORMED,
                           "Pass either `from` or `before`, not both.");
    }
    if (from != 0) {
        q.type = QUERY_ACTIONS;
        q.seq = from;
    }
    if (resume_check_from(x, q.type, from, &prev_hash) != 0 ||
        reads_ask(x, kind, &q, &held, &a) != 0) {
        return -1;
    }
    result = write_page(x, &a);
    ticket_release(held);
    return result;
}
