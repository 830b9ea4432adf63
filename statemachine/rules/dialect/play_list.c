/* Decides a play of several steps as a whole. */
#include "statemachine/rules/dialect/play_step.h"
#include "statemachine/rules/netting.h"

/* From level 3, a list of rollbacks is decided in these turns, whatever order it was sent in. Under
 * settlement `once`, a win must go before its bet can. Otherwise stakes return first, so that no
 * entry shows a debt that the next one repays. */
enum turn { TURN_WINS_UNDER_ONCE, TURN_BETS, TURN_OTHERS, TURNS };

struct list {
    struct play *play;
    struct cursor steps;
    struct decision *decision;
    unsigned n;
    uint8_t turns[PLAY_STEPS_MAX];
    struct step_result results[PLAY_STEPS_MAX];
};

static int assign_turns(struct list *list)
{
    const struct play *p = list->play;
    bool sorted = p->state->level >= FEATURE_LEVEL_3;

    list->n = 0;
    for (struct cursor steps = list->steps; steps.left > 0; list->n++) {
        struct play_step step = play_step_take(&steps);
        struct transaction row;
        struct record target;
        int rc;

        sorted = sorted && step.type == COMMAND_ROLLBACK;
        rc = sorted ? play_lookup(p, step.target, &row, &target) : 0;
        if (rc < 0) {
            return -1;
        }
        if (rc == 1 && target.type == COMMAND_WIN && p->settlement == SETTLEMENT_ONCE) {
            list->turns[list->n] = TURN_WINS_UNDER_ONCE;
        } else {
            list->turns[list->n] = rc == 1 && target.type == COMMAND_BET ? TURN_BETS : TURN_OTHERS;
        }
    }
    if (!sorted) {
        memset(list->turns, TURN_OTHERS, list->n);
    }
    return 0;
}

static int decide_steps(void *context, struct netting *netting)
{
    struct list *list = context;
    uint64_t newest_seq = 0;

    list->play->netting = netting;
    for (enum turn turn = 0; turn < TURNS; turn++) {
        struct cursor steps = list->steps;

        for (unsigned i = 0; i < list->n; i++) {
            struct play_step step = play_step_take(&steps);
            struct decision latest;

            if (list->turns[i] != turn) {
                continue;
            }
            if (play_step_decide(list->play, &step, &latest, &list->results[i]) != 0) {
                return -1;
            }
            if (!verdict_is_success(latest.verdict)) {
                *list->decision = latest;
                return 0;
            }
            if (list->results[i].seq > newest_seq) {
                newest_seq = list->results[i].seq;
                *list->decision = latest;
            }
        }
    }
    return 1;
}

/* Drops the draft, and records the rejected step as if it had come alone. */
static int keep_only_rejection(struct play *p, const struct draft *draft, struct decision *d)
{
    struct state *s = p->state;
    struct record rejection;

    bytes_clear(&s->spare);
    bytes_append(&s->spare, d->sealed.base, d->has_record ? d->sealed.len : 0);
    draft_drop(s, draft);
    if (!d->has_record) {
        return 0;
    }
    if (record_unseal(s->spare.base, s->spare.len, &rejection, p->fault) != 0) {
        return -1;
    }
    return rejection.seq > draft->seq ? rules_money_refuse(s, &p->step, &rejection, d, p->fault)
                                      : 0;
}

int play_list_decide(struct play *p, struct cursor steps, struct decision *d)
{
    struct list list; /* its arrays are large and mostly unused, so it is not cleared */
    struct draft draft;
    int rc;

    list.play = p;
    list.steps = steps;
    list.decision = d;
    if (assign_turns(&list) != 0) {
        return -1;
    }
    rc = netting_decide(p->state, &draft, decide_steps, &list);
    p->netting = p->step.netting = NULL;
    if (rc < 0) {
        draft_drop(p->state, &draft);
        return -1;
    }
    if (rc == 0) {
        return keep_only_rejection(p, &draft, d);
    }
    draft_keep(p->state);
    for (unsigned i = 0; i < list.n; i++) {
        step_result_append(&p->state->items, &list.results[i]);
    }
    return 0;
}
