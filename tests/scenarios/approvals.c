/* The lines about allowances and approvals. An approval is named by its number, or as `last`. */
#include "statemachine/machine_private.h"
#include "statemachine/features/approval/approval.h"
#include "tests/scenarios/run.h"

/* allow KEY [CODE AMOUNT ...] */
bool run_allow(struct run *r, struct words *w, struct command *c)
{
    struct rights rights = {.limited = true};
    struct decimal amount;

    if (w->n_command % 2 != 0) {
        return run_fail(r, "expected: allow KEY [CODE AMOUNT ...]");
    }
    for (int at = 2; at < w->n_command; at += 2) {
        if (!run_amount(r, w->word[at + 1], &amount) ||
            rights_allow(&rights, slice_of(w->word[at]), amount) != 0) {
            return run_fail(r, "cannot allow %s", w->word[at]);
        }
    }
    bytes_clear(&r->payload);
    rights_append(&rights, &r->payload);
    c->type = COMMAND_KEY_UPDATE;
    c->name = slice_of(w->word[1]);
    c->sets = SET_ALLOWANCE;
    c->rights = slice_of_bytes(&r->payload);
    return true;
}

bool run_find_approval(struct fixture *f, const char *number, struct approval *a)
{
    const struct state *s = &f->machine->state;
    struct approval_queue queue;

    if (state_approval_queue(s, &queue, &f->fault) != 0) {
        return false;
    }
    uint64_t wanted = strcmp(number, "last") == 0 ? queue.last : strtoull(number, NULL, 10);

    return wanted > 0 && wanted <= queue.last && state_approval(s, wanted, a, &f->fault) == 0;
}

/* as KEY approve|reject NUMBER [FIELD=VALUE ...] */
bool run_decide_approval(struct run *r, struct words *w, struct command *c)
{
    struct approval a;

    if (w->n_command < 2) {
        return run_fail(r, "expected: as KEY approve|reject NUMBER");
    }
    struct slice id = run_find_approval(&r->memory, w->word[1], &a) ? a.id : slice_of("none");

    bytes_clear(&r->payload);
    bytes_append(&r->payload, id.base, id.len);
    c->type = strcmp(w->word[0], "approve") == 0 ? COMMAND_APPROVE : COMMAND_REJECT;
    c->name = slice_of_bytes(&r->payload);
    c->reason = slice_of("checked");
    for (int i = 2; i < (int)w->n_command; i++) {
        if (!run_pair(r, w->word[i], c)) {
            return false;
        }
    }
    return true;
}

/* as KEY dismiss NUMBER */
bool run_dismiss(struct run *r, struct words *w, struct command *c)
{
    if (w->n_command != 2) {
        return run_fail(r, "expected: as KEY dismiss NUMBER");
    }
    c->type = COMMAND_KEPT_DISMISS;
    c->name = slice_of(w->word[1]);
    c->reason = slice_of("checked");
    return true;
}

/* approval NUMBER = STATUS|none [AMOUNT] */
bool run_ask_approval(struct run *r, struct fixture *f, struct words *w)
{
    struct approval a = {0};
    struct charge charge;
    const char *status =
        run_find_approval(f, w->word[1], &a)
            ? approval_status_name(approval_status_at(&a, machine_clock_ms(f->machine)))
            : "none";
    struct cursor in = cursor_of(a.charge.base, a.charge.len);

    if (w->n_command < 4 || strcmp(status, w->word[3]) != 0) {
        return run_fail(r, "the approval is %s", status);
    }
    charge_take(&in, &charge);
    if (w->n_command == 4) {
        return true;
    }
    return charge.n_amounts == 1
               ? run_same_amount(r, "amount", w->word[4], charge.amounts[0].amount_minor,
                                 charge.amounts[0].scale)
               : run_fail(r, "it has %u amounts", charge.n_amounts);
}

/* rewind HOURS: resets ledger time, and the leader's clock with it */
bool run_rewind(struct run *r, struct words *w, struct command *c)
{
    if (w->n_command != 2) {
        return run_fail(r, "expected: as KEY rewind HOURS");
    }
    c->type = COMMAND_CLOCK_RESET;
    c->until_ms = machine_clock_ms(r->memory.machine) - strtoull(w->word[1], NULL, 10) * 3600000;
    if (c != &r->last) { /* a line is read a second time, for `again` */
        r->memory.time_ms = r->checkpoint.time_ms = c->until_ms;
    }
    return true;
}
