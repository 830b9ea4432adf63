/* What a provider that needs sessions may learn of a player who never had one with it. */
#include "tests/model/money/rules.h"

/* A paid bet, and its result, are answered with a balance. Below level 11, only in a dialect. */
static bool is_of_paid_bet(struct model *m, const struct record *r)
{
    if ((!m->level_11 && (m->call.type != COMMAND_PLAY || r->type == COMMAND_ROLLBACK)) ||
        r->verdict != VERDICT_APPLIED) {
        return false;
    }
    if (r->type == COMMAND_ROLLBACK) {
        const struct m_transaction *t = model_transaction(m, r->principal, r->player, r->original);
        const struct record *original = t->seq != 0 ? &m->records[t->seq - 1] : r;

        return original->type == COMMAND_BET && original->verdict == VERDICT_APPLIED &&
               original->amount_minor > 0;
    }
    if (r->type != COMMAND_BET && r->type != COMMAND_WIN) {
        return false;
    }
    const struct record *bet = r->type == COMMAND_BET ? r : model_bet_of(m, r);

    return bet != NULL ? bet->amount_minor > 0
                       : model_leg(m, r->principal, r->player, r->round).stake_minor > 0;
}

bool model_hides_funds(struct model *m, const struct record *r, bool is_replay)
{
    const struct command *c = m->call.sent;

    if (!m->level_10 || c == NULL || c->provider.len > 0 || c->type == COMMAND_IMPORT ||
        model_principal(m, c->principal)->role != ROLE_PROVIDER) {
        return false;
    }
    const struct command lookup = {.principal = c->principal, .player = r->player};
    const bool shows = !m->level_11 && !is_replay && !(c->dry_run && r->seq > m->call.seq_before) &&
                       (r->amount_minor > 0 || r->n_postings > 0);

    return !shows && model_lacks_session(m, &lookup) && !is_of_paid_bet(m, r);
}
