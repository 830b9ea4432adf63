/* Player controls: time zones, freezing, closing, currencies, and what ends sessions. */
#include <time.h>

#include "statemachine/types/zone_rules.h"
#include "tests/model/dialect/rules.h"
#include "tests/model/money/rules.h"
#include "tests/model/protection/rules.h"
#include "tests/model/staff/rules.h"

uint32_t model_today(struct model *m, struct slice player, struct slice currency)
{
    uint32_t day = zone_rules_day(model_player(m, player)->zone_rules, m->clock_ms);
    uint32_t earliest = model_account(m, player_account(player), currency)->earliest_day;

    return day > earliest ? day : earliest;
}

uint32_t model_period(uint32_t day, enum limit_period period)
{
    time_t seconds = (time_t)day * 86400;
    struct tm tm;

    gmtime_r(&seconds, &tm);
    switch (period) {
    case PERIOD_DAY:
        return day;
    case PERIOD_WEEK: /* tm_wday counts from Sunday */
        return day - (uint32_t)(tm.tm_wday + 6) % 7;
    default:
        return day - (uint32_t)(tm.tm_mday - 1);
    }
}

/* Exactly the records that count towards a limit before a change of zone still count after it. */
static void carry_usage(struct model *m, const struct command *c, struct slice currency)
{
    const struct m_player *p = model_player(m, c->player);
    struct m_account *account = model_account(m, player_account(c->player), currency);
    uint32_t old_day = model_today(m, c->player, currency);
    uint32_t new_day = zone_rules_day(c->zone_rules, m->clock_ms);

    if (account->used && p->time_zone.len > 0 && old_day > new_day) {
        account->earliest_day = new_day = old_day;
    }
    for (int period = 0; period < LIMIT_PERIODS; period++) {
        uint32_t from = model_period(old_day, period), to = model_period(new_day, period);

        account->old_periods[period] = !m->level_3 || account->old_periods[period] == from ? to : 0;
        account->brought[period].period = account->brought[period].period == from ? to : 0;
        for (uint64_t seq = p->last_seq; seq != 0; seq = m->records[seq - 1].previous) {
            uint32_t *counted_in = &m->notes[seq - 1].periods[period];

            if (slice_equal(m->records[seq - 1].currency, currency)) {
                *counted_in = *counted_in == from ? to : 0;
            }
        }
    }
}

static void end_sessions(struct model *m, struct slice player)
{
    for (size_t i = 0; m->level_2 && i < m->sessions.n; i++) {
        struct m_session *s = m->sessions.list[i]->object;

        if (slice_equal(s->info.player, player) && s->info.closed_at_ms == 0 &&
            s->info.expires_at_ms > m->clock_ms) {
            s->info.closed_at_ms = m->clock_ms;
        }
    }
}

/* Whether the update is a closing after which the account has its records. */
static bool keeps_records(struct model *m, const struct command *c)
{
    const struct m_player *p = model_player(m, c->player);
    const bool is_plain = c->status == PLAYER_CLOSED && !(c->sets & SET_ERASE);

    return (c->sets & SET_KEEP_RECORDS) ||
           (m->level_10 && is_plain && (!p->closed || p->records_kept));
}

/* The metadata after an update that sets some. False if that does not fit. */
static bool next_metadata(struct model *m, const struct command *c, struct metadata_builder *next)
{
    struct slice all[] = {c->metadata, model_player(m, c->player)->metadata}, key, value;
    const unsigned n = m->level_10 && c->metadata.len > 0 ? 2 : 1;
    struct slice keys[2 * METADATA_PAIRS_MAX];
    unsigned n_keys = 0;

    next->len = 0;
    for (unsigned i = 0; i < n; i++) {
        while (metadata_next(&all[i], &key, &value)) {
            bool is_left_out = m->level_10 && i == 0 && value.len == 0;

            for (unsigned k = 0; k < n_keys; k++) {
                is_left_out |= slice_equal(keys[k], key);
            }
            keys[n_keys++] = key;
            if (!is_left_out && metadata_add(next, key, value) != 0) {
                return false;
            }
        }
    }
    return true;
}

enum verdict model_check_controls(struct model *m, const struct command *c)
{
    bool closed = model_player(m, c->player)->closed;
    bool reopens = (c->sets & SET_STATUS) && c->status == PLAYER_ACTIVE;

    if ((c->sets & SET_WITHDRAWALS_LOCKED) && !c->withdrawals_locked &&
        model_player(m, c->player)->locked_by_compliance && model_lacks_compliance(m, c)) {
        return VERDICT_COMPLIANCE_LOCK;
    }
    if (m->level >= FEATURE_LEVEL_6 && c->status == PLAYER_CLOSED &&
        model_player(m, c->player)->locked_by_compliance && model_lacks_compliance(m, c) &&
        !model_is_service(m, c)) {
        return VERDICT_COMPLIANCE_LOCK;
    }
    if (m->level_2 && c->status == PLAYER_SELF_EXCLUDED && c->until_ms != 0 &&
        c->until_ms <= m->clock_ms) {
        return VERDICT_UNTIL_IN_PAST;
    }
    if (c->metadata.len > 0 && (c->status == PLAYER_CLOSED || (closed && !reopens))) {
        return VERDICT_PLAYER_CLOSED;
    }
    const bool kept = model_player(m, c->player)->records_kept;
    const bool keeps = keeps_records(m, c);
    const bool erases = c->status == PLAYER_CLOSED && !keeps;

    if ((c->sets & SET_METADATA) && (keeps || (kept && !reopens && !erases))) {
        return VERDICT_PLAYER_CLOSED;
    }
    if ((keeps && closed && !kept) || ((c->sets & SET_ERASE) && !closed)) {
        return VERDICT_RECORDS_NOT_KEPT;
    }
    if (erases && kept && !(c->sets & SET_ERASE)) {
        return VERDICT_RECORDS_KEPT;
    }
    const bool must_be_square =
        erases ? !closed || kept : keeps && !closed && !(c->sets & SET_KEEP_RECORDS);

    for (size_t i = 0; must_be_square && i < m->currencies.n; i++) {
        struct slice currency = table_part(m->currencies.list[i], 0);

        if (!model_is_square(m, c->player, currency)) {
            return VERDICT_BALANCE_NOT_ZERO;
        }
    }
    if ((c->sets & SET_METADATA) && !next_metadata(m, c, &(struct metadata_builder){0})) {
        return VERDICT_METADATA_FULL;
    }
    for (unsigned i = 0; i < c->n_currencies; i++) {
        if (!model_currency(m, c->currencies[i])->exists) {
            return VERDICT_UNKNOWN_CURRENCY;
        }
    }
    return VERDICT_APPLIED;
}

void model_set_controls(struct model *m, const struct command *c)
{
    struct m_player *p = model_player(m, c->player);

    p->frozen = c->sets & SET_FROZEN ? c->frozen : p->frozen;
    if (c->sets & SET_WITHDRAWALS_LOCKED) {
        p->withdrawals_locked = c->withdrawals_locked;
        p->locked_by_compliance =
            c->withdrawals_locked && (p->locked_by_compliance || model_has_compliance(m, c));
    }
    if (c->sets & SET_METADATA) {
        struct metadata_builder next;

        next_metadata(m, c, &next);
        p->metadata = model_keep_text(m, metadata_packed(&next));
    }
    if (c->sets & SET_CURRENCIES) {
        p->n_currencies = c->n_currencies;
        memcpy(p->currencies, c->currencies, c->n_currencies * sizeof *c->currencies);
    }
    if (c->sets & SET_TIME_ZONE) {
        for (size_t i = 0; i < m->currencies.n; i++) {
            carry_usage(m, c, table_part(m->currencies.list[i], 0));
        }
        p->time_zone = c->time_zone;
        p->zone_rules = c->zone_rules;
    }
    if (c->status == PLAYER_CLOSED) {
        p->records_kept = keeps_records(m, c);
        p->closed = true;
        p->password_hash = slice_of("");
        if (!p->records_kept) {
            p->metadata = slice_of("");
        }
    } else if ((c->sets & SET_STATUS) && c->status == PLAYER_ACTIVE) {
        p->closed = p->records_kept = false;
    }
    if (c->status == PLAYER_CLOSED || c->status == PLAYER_SELF_EXCLUDED) {
        end_sessions(m, c->player);
    }
}

enum verdict model_set_password(struct model *m, const struct command *c)
{
    struct m_player *p = model_player(m, c->player);

    if (!p->exists || p->closed) {
        return p->closed ? VERDICT_PLAYER_CLOSED : VERDICT_UNKNOWN_PLAYER;
    }
    if (p->password_hash.len > 0) {
        end_sessions(m, c->player);
    }
    p->password_hash = c->password_hash;
    return VERDICT_APPLIED;
}
