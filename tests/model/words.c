/* Commands, outcomes and records in words. */
#include <inttypes.h>

#include "statemachine/types/import.h"
#include "tests/model/compare.h"
#include "tests/model/dialect/steps.h"

static void say(FILE *out, const char *before, struct slice text)
{
    if (text.len > 0) {
        fprintf(out, "%s%.*s", before, (int)text.len, text.base);
    }
}

static void say_amount(FILE *out, struct decimal d)
{
    char text[AMOUNT_TEXT_MAX];

    money_format(d.digits, d.after_point, text);
    fprintf(out, " %s", text);
}

static void say_creation(FILE *out, const struct command *c)
{
    int i;

    switch (c->type) {
    case COMMAND_CURRENCY_CREATE:
        fprintf(out, "currency %.*s %u", (int)c->name.len, c->name.base, c->scale);
        break;
    case COMMAND_PRINCIPAL_CREATE:
        fprintf(out, "%s %.*s ids %s", role_name(c->role), (int)c->name.len, c->name.base,
                ids_scope_name(c->ids_scope));
        break;
    case COMMAND_KEY_CREATE:
        fprintf(out, "key %.*s %s", (int)c->name.len, c->name.base, role_name(c->role));
        say(out, " ", c->principal);
        break;
    default:
        say(out, "player ", c->player);
        for (i = 0; i < c->n_currencies; i++) {
            say(out, " ", c->currencies[i]);
        }
    }
}

static void say_hash(FILE *out, const char *before, const uint8_t *hash)
{
    if (hash != NULL) {
        say(out, before, (struct slice){(const char *)hash + SECRET_HASH_BYTES - 6, 6});
    }
}

static void say_item(FILE *out, const struct command_item *item)
{
    fprintf(out, " | %s", command_type_name(item->type));
    say(out, " ", item->id);
    if (item->type != COMMAND_ROLLBACK) {
        fprintf(out, "%s", item->negative ? " minus" : "");
        say_amount(out, item->amount);
    }
    say(out, " of ", item->original);
    say(out, " bet ", item->bet);
    if (item->win_kind != WIN_PLAIN) {
        fprintf(out, " kind %s", win_kind_name(item->win_kind));
    }
}

static void say_money(FILE *out, const struct command *c)
{
    unsigned i;

    fprintf(out, "%s", command_type_name(c->type));
    say(out, " ", c->id);
    say(out, " by ", c->principal);
    say(out, " ", c->player);
    say(out, " ", c->currency);
    if (c->type != COMMAND_ROLLBACK && c->type != COMMAND_ATOMIC && c->type != COMMAND_PLAY &&
        c->type != COMMAND_ROUND_CLOSE && c->type != COMMAND_WITHDRAW_CANCEL &&
        (c->type != COMMAND_WITHDRAW_CONFIRM || c->amount.digits != 0 ||
         c->amount.after_point != 0)) {
        say_amount(out, c->amount);
    }
    say(out, " of ", c->original);
    say(out, " via ", c->gateway);
    say(out, " round ", c->round);
    say(out, " game ", c->game);
    say(out, " session ", c->session);
    say(out, " bet ", c->bet);
    say(out, " spins ", c->spins);
    say(out, " category ", c->category);
    if (c->win_kind != WIN_PLAIN) {
        fprintf(out, " kind %s", win_kind_name(c->win_kind));
    }
    if (decimal_is_given(c->total_win)) {
        fprintf(out, " total_win %" PRId64 "e-%u", c->total_win.digits, c->total_win.after_point);
    }
    if (c->if_revision != 0) {
        fprintf(out, " if_revision %" PRIu64, c->if_revision);
    }
    if (c->if_seq != 0) {
        fprintf(out, " if_seq %llu", (unsigned long long)c->if_seq);
    }
    if (c->expires_s != 0) {
        fprintf(out, " expires %u s", c->expires_s);
    }
    for (i = 0; i < c->n_items; i++) {
        say_item(out, &c->items[i]);
    }
    fprintf(out, "%s%s%s", c->close_round ? " close" : "", c->dry_run ? " dry" : "",
            c->n_items > 0 && c->id.len > 0 && !c->enters_id ? " old" : "");
}

static void say_dialect(FILE *out, const struct command *c)
{
    struct steps steps = c->type == COMMAND_PLAY ? steps_of(c) : (struct steps){0};

    say_money(out, c);
    say_hash(out, " token ", c->token_hash);
    if (c->type == COMMAND_GRANT) {
        fprintf(out, "%s", c->disabled ? " cancel" : "");
    } else {
        fprintf(out, c->type == COMMAND_PLAY ? " flags %#x" : " event %u",
                (uint8_t)c->payload.base[0]);
    }
    for (const struct play_step *step = steps.at; step < steps.at + steps.n; step++) {
        fprintf(out, " | %s", command_type_name(step->type));
        say(out, " ", step->id);
        say(out, " ", step->amount);
        say(out, " of ", step->target);
        say(out, " reference ", step->reference);
        say(out, " kind ", slice_of(step->kind == WIN_PLAIN ? "" : win_kind_name(step->kind)));
    }
}

static void say_update(FILE *out, const struct command *c)
{
    unsigned i;

    if (c->sets & SET_STATUS) {
        fprintf(out, " %s until %" PRIu64 "%s", player_status_name(c->status), c->until_ms,
                c->sets & SET_KEEPS_BLOCK ? " over a block" : "");
    }
    if ((c->sets & (SET_PERSON | SET_LAPSES)) || c->same_person_as.len > 0) {
        fprintf(out, "%s same person as '%.*s'", c->sets & SET_LAPSES ? " lapses" : "",
                (int)c->same_person_as.len, c->same_person_as.base);
    }
    if (c->sets & (SET_KEEP_RECORDS | SET_ERASE)) {
        fputs(c->sets & SET_ERASE ? " erase" : " keep_records", out);
    }
    if (c->sets & SET_REMINDER) {
        fprintf(out, " reminder %u s", c->reminder_s);
    }
    if (c->sets & SET_SHORTFALL) {
        fprintf(out, " shortfall %s", shortfall_name(c->shortfall));
    }
    if (c->sets & SET_IDS_SCOPE) {
        fprintf(out, " ids %s", ids_scope_name(c->ids_scope));
    }
    if (c->sets & SET_CURRENCIES) {
        fprintf(out, " currencies");
    }
    for (i = 0; i < c->n_currencies; i++) {
        say(out, " ", c->currencies[i]);
    }
    if (c->type == COMMAND_KEY_UPDATE || c->sets & SET_DISABLED) {
        fprintf(out, " %s", c->disabled ? "disabled" : "enabled");
    }
    if (c->sets & SET_RULE_SET) {
        say(out, " rule_set ", c->rule_set.len > 0 ? c->rule_set : slice_of("none"));
    }
    for (i = 0; i < c->n_limits; i++) {
        const struct limit_change *l = &c->limits[i];

        fprintf(out, " limit %s %s", limit_kind_name(l->kind), limit_period_name(l->period));
        say(out, " ", l->currency);
        if (l->none) {
            fprintf(out, " none");
        } else {
            say_amount(out, l->amount);
        }
        fprintf(out, "%s", l->set_by == SET_BY_OPERATOR ? " by operator" : "");
    }
}

static void say_level_2(FILE *out, const struct command *c)
{
    say(out, " provider ", c->provider);
    say(out, " zone ", c->time_zone);
    fputs(c->staff ? " staff" : "", out);
    fprintf(out, "%s%s%s", c->paid ? " paid" : "", c->missing_win ? " missing_win" : "",
            c->check_debt ? " check_debt" : "");
    fprintf(out, "%s%s", c->another_win ? " another_win" : "",
            c->without_stake ? " without_stake" : "");
    fprintf(out, "%s%s%s", c->negative ? " negative" : "", c->no_expiry ? " no_expiry" : "",
            c->metadata.len > 0 ? " metadata" : "");
    if (c->type == COMMAND_SESSION_OPEN) {
        say(out, " currency ", c->currency);
    }
    if (c->sets & SET_FROZEN) {
        fprintf(out, " frozen %d", c->frozen);
    }
    if (c->sets & SET_WITHDRAWALS_LOCKED) {
        fprintf(out, " withdrawals_locked %d", c->withdrawals_locked);
    }
    if (c->sets & SET_REQUIRE_SESSION) {
        fprintf(out, " require_session %d", c->require_session);
    }
    if (c->sets & SET_DENY_ADJUST) {
        fprintf(out, " allow_adjust %d", !c->deny_adjust);
    }
    if (c->sets & SET_SILENT_LOSSES) {
        fprintf(out, " silent_losses %d", c->silent_losses);
    }
    if (c->sets & SET_REVIEW_SETTLES) {
        fprintf(out, " review_settles %d", c->review_settles);
    }
    if (c->sets & SET_SHARED_IDS) {
        fprintf(out, " shared_ids %d", c->shared_ids);
    }
    if (c->sets & SET_SETTLEMENT) {
        fprintf(out, " settlement %s", settlement_name(c->settlement));
    }
    for (unsigned i = 0; i < c->n_max_wins; i++) {
        say(out, " max_win ", c->max_wins[i].currency);
        say_amount(out, c->max_wins[i].amount);
    }
}

static void say_terms(FILE *out, struct slice encoded)
{
    struct bonus_terms t;

    bonus_terms_decode(encoded, &t);
    fprintf(out, " wagering %u for %u%s%s%s max_bet", t.wagering, t.expires_s,
            t.bonus_first ? " bonus_first" : "", t.counts_all ? " counts all" : "",
            t.keeps_on_withdrawal ? " keep" : "");
    say_amount(out, t.max_bet);
    fprintf(out, " cap");
    say_amount(out, t.max_conversion);
    say(out, " weights ", t.weights);
    say(out, " spins ", t.spins_provider);
    say(out, " game ", t.spins_game);
    say(out, " reference ", t.spins_reference);
    say(out, " deposit ", t.deposit_gateway);
    say(out, " ", t.deposit_id);
}

void say_command(FILE *out, const struct command *c)
{
    if (c->type <= COMMAND_ROUND_VOID || c->type == COMMAND_SETTLE ||
        c->type == COMMAND_SETTLE_FINAL || c->type == COMMAND_WITHDRAW_RETURN ||
        c->type == COMMAND_BONUS_END) {
        say_money(out, c);
    } else if (c->type == COMMAND_BONUS_GRANT) {
        say_money(out, c);
        say_terms(out, c->payload);
        fprintf(out, " wagering_left");
        say_amount(out, c->wagering_left);
    } else if (c->type == COMMAND_IMPORT) {
        say_money(out, c);
        fprintf(out, " as %s at %" PRIu64, command_type_name(import_row_of(c).type), c->until_ms);
        say(out, " reference ", import_row_of(c).reference);
    } else if (c->type <= COMMAND_GRANT) {
        say_dialect(out, c);
    } else if (c->type == COMMAND_UPGRADE) {
        fprintf(out, "level %u", c->scale);
    } else if (c->type <= COMMAND_PLAYER_CREATE) {
        say_creation(out, c);
    } else {
        fprintf(out, "%s", command_type_name(c->type));
        say(out, " ", c->name);
        say(out, " player ", c->player);
        say(out, " by ", c->principal);
        say(out, " game ", c->game);
        say_hash(out, " token ", c->token_hash);
        say_hash(out, " parent ", c->parent_hash);
        say(out, " password ", c->password_hash);
        say(out, " id ", c->id);
        say(out, " note ", c->note);
        say(out, " of ", c->original);
        say(out, " category ", c->category);
        if (c->ttl_s != 0) {
            fprintf(out, " ttl %u s", c->ttl_s);
        }
        say_update(out, c);
    }
    say_level_2(out, c);
    if (c->n_by > 0) {
        say(out, " actor ", c->by[0].principal);
    }
    fprintf(out, "   # origin %" PRIu64 "\n", c->origin);
}

static void say_account(FILE *out, const char *before, struct account a)
{
    char text[ACCOUNT_TEXT_MAX];

    account_format(a, text);
    fprintf(out, "%s%s", before, text);
}

void say_record(FILE *out, const struct record *r)
{
    int i;

    fprintf(out,
            "seq %" PRIu64 " at %" PRIu64 " %s %s kind %d scale %u amount %" PRId64
            " requested %" PRId64 " balance %" PRId64 " previous %" PRIu64,
            r->seq, r->at_ms, command_type_name(r->type), verdict_code(r->verdict),
            (int)r->win_kind, r->scale, r->amount_minor, r->requested_minor, r->balance_minor,
            r->previous);
    say(out, " principal ", r->principal);
    say(out, " id ", r->id);
    say(out, " player ", r->player);
    say(out, " currency ", r->currency);
    say(out, " round ", r->round);
    say(out, " game ", r->game);
    say(out, " session ", r->session);
    say(out, " bet ", r->bet);
    say(out, " spins ", r->spins);
    say(out, " original ", r->original);
    say(out, " gateway ", r->gateway);
    say(out, " actor ", r->actor);
    say(out, " key ", r->key);
    say(out, " reason ", r->reason);
    say(out, " category ", r->category);
    fprintf(out, " debt %" PRId64 "%s%s", r->debt_minor,
            r->held       ? " held"
            : r->imported ? " imported"
                          : "",
            r->metadata.len > 0 ? " metadata" : "");
    if (r->bonus.id.len > 0) {
        const struct bonus_entry *e = &r->bonus;

        say(out, " bonus ", e->id);
        fprintf(out,
                " %s value %" PRId64 " part %" PRId64 " won %" PRId64 " wagered %" PRId64
                " required %" PRId64 " converted %" PRId64 " exception %s",
                bonus_state_name(e->state), e->value_minor, e->amount_minor, e->won_minor,
                e->wagered_minor, e->required_minor, e->converted_minor,
                bonus_exception_name(e->exception));
    }
    say_account(out, " debit ", r->debit);
    say_account(out, " credit ", r->credit);
    for (i = 0; i < r->n_postings; i++) {
        const struct posting *p = &r->postings[i];

        say_account(out, " [", p->debit);
        say_account(out, " > ", p->credit);
        fprintf(out, " %" PRId64 ", then %" PRId64 " and %" PRId64 "]", p->amount_minor,
                (int64_t)p->debit_balance_minor, (int64_t)p->credit_balance_minor);
    }
    fprintf(out, " hash %02x%02x%02x%02x", r->hash[0], r->hash[1], r->hash[2], r->hash[3]);
}

void say_outcome(FILE *out, const struct outcome *o)
{
    int i;

    fprintf(out, "%s%s at %" PRIu64, verdict_code(o->verdict), o->replayed ? " replayed" : "",
            o->at_ms);
    for (i = 0; i < CONFLICT_FIELDS; i++) {
        if (o->conflicts & 1u << i) {
            fprintf(out, " differs:%s", conflict_field_name(i));
        }
    }
    if (o->dry_run) {
        fprintf(out, " dry");
    }
    if (o->has_item) {
        fprintf(out, " at item %u", o->item);
    }
    if (o->has_session) {
        const struct session_info *s = &o->session;

        say(out, " session ", s->id);
        say(out, " player ", s->player);
        say(out, " provider ", s->provider);
        say(out, " game ", s->game);
        fprintf(out,
                " opened %" PRIu64 " expires %" PRIu64 " closed %" PRIu64 " authenticated %" PRIu64
                " reminder %u",
                s->opened_at_ms, s->expires_at_ms, s->closed_at_ms, s->authenticated_at_ms,
                s->reminder_s);
    }
    if (o->has_funds) {
        fprintf(out, " available %" PRId64 " then %" PRId64 " debt %" PRId64,
                o->funds.first_available_minor, o->funds.available_minor, o->funds.debt_minor);
    }
    if (o->has_funds && (o->funds.first_bonus.active || o->funds.bonus.active)) {
        fprintf(out, " bonus funds %" PRId64 " then %" PRId64,
                o->funds.first_bonus.active ? o->funds.first_bonus.funds_minor : -1,
                o->funds.bonus.active ? o->funds.bonus.funds_minor : -1);
    }
    if (o->limit.known) {
        fprintf(out, " limit %s/%s", limit_kind_name(o->limit.kind),
                limit_period_name(o->limit.period));
    }
    for (size_t at = 0; at < o->payload.len; at++) {
        fprintf(out, "%s%02x", at == 0 ? " payload " : "", (uint8_t)o->payload.base[at]);
    }
    if (o->has_record) {
        fprintf(out, " now %" PRId64 "\n      ", o->balance_now_minor);
        say_record(out, &o->record);
    }
    fprintf(out, "\n");
}

void say_outcomes(FILE *out, const struct outcome *o, const struct outcome *items)
{
    struct outcome walk = *o, item;
    struct fault fault;
    unsigned i;

    say_outcome(out, o);
    for (i = 0; i < o->n_items; i++) {
        fprintf(out, "      %u: ", i);
        if (items != NULL) {
            say_outcome(out, &items[i]);
        } else if (outcome_next(&walk, &item, &fault) == 1) {
            say_outcome(out, &item);
        }
    }
}
