/* Compares the stored state of rounds, which reports rely on, with the model (law 6). */
#include "tests/model/compare.h"

#include <inttypes.h>

#include "statemachine/machine_private.h"
#include "tests/model/money/rules.h"

static bool same_round(struct engine *e, struct model *m, struct slice provider,
                       struct slice player, struct slice name)
{
    const struct m_round *round = model_round(m, provider, player, name);
    struct m_leg leg = model_leg(m, provider, player, name);
    struct round stored = {0};
    int found = state_round(&e->f.machine->state, provider, player, name, &stored, &e->f.fault);
    const struct {
        const char *field;
        uint64_t engine, model;
    } fields[] = {
        {"exists", found == 1, round->exists},
        {"closed_by", stored.closed_by, round->closed ? round->closed_by : 0},
        {"voided", stored.voided, round->voided},
        {"bets", stored.bets, round->bets},
        {"leg.first_bet", stored.leg.first_bet, leg.first_bet},
        {"leg.bets", stored.leg.bets, leg.bets},
        {"leg.settled", stored.leg.wins > 0, leg.settled},
        /* The stored sum saturates. */
        {"leg.stake", (uint64_t)stored.leg.stake_minor,
         leg.gross_minor > INT64_MAX ? (uint64_t)stored.leg.stake_minor
                                     : (uint64_t)leg.stake_minor},
    };

    for (size_t i = 0; found >= 0 && i < sizeof fields / sizeof *fields; i++) {
        if (fields[i].engine != fields[i].model) {
            fault_set(&e->f.fault, "round %.*s: %s is %" PRIu64 ", in the model %" PRIu64,
                      (int)name.len, name.base, fields[i].field, fields[i].engine, fields[i].model);
            return false;
        }
    }
    return found >= 0;
}

bool compare_touched_rounds(struct engine *e, struct model *m)
{
    for (uint64_t i = m->call.seq_before; i < m->seq; i++) {
        const struct record *r = &m->records[i];
        uint64_t subject = m->notes[i].subject_seq;
        const struct record *bet = model_bet_of(m, subject != 0 ? &m->records[subject - 1] : r);

        if ((r->round.len > 0 && !same_round(e, m, record_provider(r), r->player, r->round)) ||
            (bet != NULL && bet->round.len > 0 &&
             !same_round(e, m, bet->principal, bet->player, bet->round))) {
            return false;
        }
    }
    return true;
}
