#include "tests/model/reopening/rules.h"

#include <stdio.h>
#include <string.h>

#include "statemachine/types/dialect/payment.h"
#include "statemachine/types/reopening/restoration.h"
#include "tests/model/money/rules.h"
#include "tests/model/settle/rules.h"
#include "tests/model/protection/rules.h"

static void forget_all(struct table *table, size_t size)
{
    for (size_t i = 0; i < table->n; i++) {
        memset(table->list[i]->object, 0, size);
    }
}

enum verdict model_change_phase(struct model *m, const struct command *c)
{
    enum cluster_phase next = CLUSTER_OPEN;
    struct restoration restoration;

    if (c->type == COMMAND_RESTORE) {
        restoration_decode(c->payload, &restoration);
        next = restoration.closed || m->phase != CLUSTER_OPEN ? CLUSTER_CLOSED : CLUSTER_OPEN;
    } else if (c->payload.base[0] == OPENING_RESEND || c->payload.base[0] == OPENING_WAIVE) {
        if (m->phase == CLUSTER_OPEN && m->has_decided_phase) {
            return VERDICT_ALREADY_OPEN;
        }
        next = CLUSTER_RESEND;
        m->n_waived = c->payload.base[0] == OPENING_WAIVE ? m->n_ever_listed : m->n_waived;
    } else if (c->payload.base[0] == OPENING_PLAIN && m->phase != CLUSTER_OPEN && m->n_listed > 0) {
        return VERDICT_UNRESOLVED;
    }
    if (m->phase == CLUSTER_OPEN && next != CLUSTER_OPEN) {
        forget_all(&m->listed, sizeof(uint64_t));
        forget_all(&m->once_free, sizeof(bool));
        m->n_listed = 0;
        m->closed_seq = m->level_4 ? m->seq : 0;
    }
    m->n_waived = next == CLUSTER_RESEND ? m->n_waived : 0;
    m->opened_seq = m->phase != CLUSTER_OPEN ? m->seq : m->opened_seq;
    m->phase = next;
    m->has_decided_phase = true;
    return VERDICT_APPLIED;
}

static bool is_money(const struct command *c)
{
    return c->type < COMMAND_CURRENCY_CREATE && c->type != COMMAND_GRANT;
}

/* What a platform's key may book while the cluster is closed. */
static bool is_staff_work(const struct command *c)
{
    if (c->type == COMMAND_PAYMENT) {
        return c->payload.base[0] == PAYMENT_STAFF_ASSIGN ||
               c->payload.base[0] == PAYMENT_STAFF_REFUND;
    }
    return c->resent || c->provider.len > 0 || c->type == COMMAND_WITHDRAW_CONFIRM ||
           c->type == COMMAND_WITHDRAW_CANCEL || c->type == COMMAND_WITHDRAW_RETURN ||
           c->type == COMMAND_CORRECTION || c->type == COMMAND_OPENING_BALANCE ||
           c->type == COMMAND_IMPORT || c->type == COMMAND_BONUS_GRANT ||
           c->type == COMMAND_BONUS_END;
}

bool model_must_wait(struct model *m, const struct command *c)
{
    if (m->phase == CLUSTER_OPEN) {
        return false;
    }
    if (!is_money(c)) {
        return c->type == COMMAND_SESSION_OPEN || c->type == COMMAND_SESSION_ROTATE ||
               c->type == COMMAND_SESSION_AUTHENTICATE;
    }
    if (!is_staff_work(c)) {
        return !is_resending(m) || (c->dry_run && !command_has_preview(c, m->level));
    }
    enum role role = model_principal(m, c->principal)->role;

    return !is_resending(m) && c->type != COMMAND_PAYMENT && c->type != COMMAND_IMPORT &&
           !c->staff && role != ROLE_NONE && role != ROLE_PLATFORM;
}

static bool *once_free(struct model *m, struct slice player)
{
    struct table_key key = table_key1(player);

    return table_at(&m->once_free, &key);
}

bool model_restrictions_count(struct model *m, struct slice player)
{
    return !is_resending(m) || !*once_free(m, player);
}

static uint64_t *listed(struct model *m, const struct command *c, const char *step, struct slice id)
{
    char owner[3 * ID_MAX];

    snprintf(owner, sizeof owner, "%s/%.*s/%.*s", step, (int)c->principal.len, c->principal.base,
             (int)c->provider.len, c->provider.len > 0 ? c->provider.base : "");
    struct table_key key =
        table_key3(slice_of(owner), model_ids_of(m, c->principal, c->player), id);

    return table_at(&m->listed, &key);
}

static void *of_sender(struct model *m, struct table *table, const struct command *c,
                       struct slice id)
{
    struct table_key key = table_key3(c->principal, model_ids_of(m, c->principal, c->player), id);

    return table_at(table, &key);
}

uint64_t *model_alias(struct model *m, const struct command *c, struct slice id)
{
    return of_sender(m, &m->aliases, c, id);
}

bool model_awaits_original(struct model *m, const struct command *c)
{
    if (m->phase == CLUSTER_OPEN) {
        return false;
    }
    const struct m_carrier *call = of_sender(m, &m->carriers, c, c->original);

    return !m->call.has_waiver || *listed(m, c, "", c->original) != 0 ||
           (call->listed != NULL && *call->listed == call->number);
}

enum verdict model_overdraw(struct model *m, struct deed *d)
{
    struct slice player = d->c->player;
    int64_t missing = d->asked - d->bonus.staked - model_available(m, player, d->currency);

    return d->debit.kind == ACCOUNT_PLAYER && missing > 0 &&
                   (m->call.has_waiver || model_may_owe_fee(m, d->c))
               ? model_move(m, d, (struct account){ACCOUNT_DEBT, player}, d->debit, missing)
               : VERDICT_APPLIED;
}

/* NULL for a play that books nothing. */
static uint64_t *place_in_list(struct model *m, const struct command *c)
{
    if (c->type == COMMAND_PLAY) {
        struct cursor steps = cursor_of(c->payload.base + 1, c->payload.len - 1);

        if (steps.left > 0) {
            return listed(m, c, "", play_step_take(&steps).id);
        }
        return c->close_round && c->round.len > 0 ? listed(m, c, "finish", c->round) : NULL;
    }
    if (c->type == COMMAND_PAYMENT) {
        return listed(m, c, (char[]){(char)('A' + c->payload.base[0]), '\0'}, c->id);
    }
    if (c->id.len > 0 || c->type == COMMAND_ATOMIC) {
        return listed(m, c, "", c->id.len > 0 ? c->id : c->items[0].id);
    }
    return listed(m, c, command_type_name(c->type), c->original);
}

static void note_free_accounts(struct model *m, struct slice player)
{
    const struct accounts all = model_accounts(m, player);

    for (unsigned i = 0; i < all.n; i++) {
        const struct m_player *p = model_player(m, all.names[i]);

        *once_free(m, all.names[i]) |=
            p->exists && !p->closed && model_status(m, p) == PLAYER_ACTIVE;
    }
}

void model_before_rule(struct model *m, const struct command *c)
{
    if (m->phase != CLUSTER_OPEN && c->type == COMMAND_PLAYER_UPDATE) {
        note_free_accounts(m, c->player);
        note_free_accounts(m, c->same_person_as.len > 0 ? c->same_person_as : c->player);
    }
    const uint64_t *place = is_resending(m) && is_money(c) ? place_in_list(m, c) : NULL;

    m->call.has_waiver = place != NULL && *place != 0 && *place <= m->n_waived;
}

static void note_items(struct model *m, const struct command *c, const uint64_t *place)
{
    const struct m_carrier call = {place, *place};

    for (unsigned i = 0; c->type == COMMAND_ATOMIC && i < c->n_items; i++) {
        *(struct m_carrier *)of_sender(m, &m->carriers, c, c->items[i].id) = call;
    }
    if (c->type == COMMAND_PLAY) {
        struct cursor steps = cursor_of(c->payload.base + 1, c->payload.len - 1);

        while (steps.left > 0) {
            *(struct m_carrier *)of_sender(m, &m->carriers, c, play_step_take(&steps).id) = call;
        }
    }
}

void model_after_rule(struct model *m, const struct command *c, struct outcome *o)
{
    enum verdict verdict = o->verdict;

    if (m->phase == CLUSTER_OPEN || !is_money(c) || c->type == COMMAND_IMPORT ||
        c->type == COMMAND_SETTLE_FINAL || verdict == VERDICT_IDEMPOTENCY_CONFLICT ||
        verdict == VERDICT_ALREADY_EXISTS || verdict == VERDICT_BAD_AMOUNT ||
        verdict == VERDICT_STALE || verdict == VERDICT_TOTAL_DIFFERS ||
        verdict == VERDICT_PLAYER_CHANGED || verdict == VERDICT_SETTLE_STANDS ||
        verdict == VERDICT_BET_HAS_RESULT || verdict == VERDICT_WHICH_WIN ||
        verdict == VERDICT_FEE_UNCLEAR || verdict == VERDICT_WHICH_VERSION ||
        verdict == VERDICT_ALREADY_RESOLVED || verdict == VERDICT_OTHER_ROW ||
        (verdict_status(verdict) == 503 && verdict != VERDICT_CLUSTER_CLOSED)) {
        return;
    }
    bool stray = m->epoch != 0 && (c->player.len == 0 || c->type == COMMAND_PAYMENT) &&
                 (verdict == VERDICT_UNKNOWN_TRANSACTION || verdict == VERDICT_UNKNOWN_GRANT);
    uint64_t *place = stray ? NULL : place_in_list(m, c);
    bool waits = !verdict_is_success(verdict) && verdict != VERDICT_ROLLED_BACK &&
                 verdict != VERDICT_WIN_NOT_HELD &&
                 (verdict != VERDICT_INVALID_STATE ||
                  (c->type != COMMAND_VOID && c->type != COMMAND_BONUS_END)) &&
                 !m->call.repeats_rejection;

    if (place != NULL && waits != (*place != 0)) {
        m->n_listed = waits ? m->n_listed + 1 : m->n_listed - 1;
        *place = waits ? ++m->n_ever_listed : 0;
    }
    if (place != NULL && waits) {
        note_items(m, c, place);
    }
    if (waits) {
        *o = (struct outcome){.at_ms = o->at_ms,
                              .verdict =
                                  verdict == VERDICT_CLUSTER_CLOSED ? verdict : VERDICT_DEFERRED};
    }
}
