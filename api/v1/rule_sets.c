/* POST /v1/rule-sets and GET /v1/rule-sets/{id}. The list is in lookups/lists.c. */
#include "api/v1/commands.h"
#include "api/v1/handlers.h"
#include "api/v1/player_view.h"

struct request {
    struct command command; /* first, as FIELD_LIMITS requires */
    struct terms terms;
};

static int check_defaults(const struct command *c, struct problem *problem)
{
    if (c->n_limits > DEFAULT_LIMITS_MAX) {
        return problem_set(problem, PROBLEM_MALFORMED,
                           "default_limits: expected a list of at most %d limits",
                           DEFAULT_LIMITS_MAX);
    }
    for (uint8_t i = 0; i < c->n_limits; i++) {
        if (c->limits[i].none || c->limits[i].set_by != SET_BY_PLAYER) {
            return problem_set(problem, PROBLEM_MALFORMED,
                               "default_limits: each needs an amount, and takes no set_by");
        }
    }
    return 0;
}

static int write_rule_set(struct exchange *x, enum ticket_kind kind, struct slice id)
{
    struct ticket *held;
    struct answer a;

    if (reads_ask(x, kind, &(struct query){QUERY_RULE_SET, .name = id}, &held, &a) != 0) {
        return -1;
    }
    render_rule_set(&x->w, id, a.payload);
    ticket_release(held);
    return 0;
}

int handle_rule_set_create(struct exchange *x)
{
    static const struct field fields[] = {
        {"id", FIELD_ID, offsetof(struct request, command.name), true},
        {"cooling_off_s", FIELD_WAIT, offsetof(struct request, terms.cooling_off_s), false},
        {"confirm_increase", FIELD_BOOL, offsetof(struct request, terms.confirm_increase), false},
        {"return_wait_s", FIELD_WAIT, offsetof(struct request, terms.return_wait_s), false},
        {"default_limits", FIELD_LIMITS, 0, false},
        {"withdrawals_no_expiry", FIELD_BOOL, offsetof(struct request, terms.withdrawals_no_expiry),
         false},
        {"max_wagering", FIELD_MAX_WAGERING, offsetof(struct request, terms.max_wagering), false},
    };
    struct request r = {.command.type = COMMAND_RULE_SET_CREATE, .terms = terms_default()};
    struct bytes payload = {0};

    if (fields_read(x->tree.root, fields, sizeof fields / sizeof *fields, &r, &x->problem) != 0 ||
        check_defaults(&r.command, &x->problem) != 0) {
        return -1;
    }
    r.terms.return_on_request = value_get(x->tree.root, "return_wait_s") != NULL;
    terms_append(&payload, r.terms);
    r.command.payload = slice_of_bytes(&payload);
    int rc = commands_apply(x, &r.command);

    bytes_release(&payload);
    if (rc != 0) {
        return -1;
    }
    x->status = 201;
    return write_rule_set(x, TICKET_QUERY, r.command.name);
}

int handle_rule_set(struct exchange *x)
{
    enum ticket_kind kind = TICKET_QUERY;

    return reads_consistency(x, &kind) != 0 ? -1 : write_rule_set(x, kind, slice_of(x->ids[0]));
}
