/* The lines about bonuses. */
#include "statemachine/types/bonus/free_rounds.h"
#include "statemachine/types/bonus/weights.h"
#include "tests/scenarios/run.h"

static bool read_term(struct run *r, const char *name, const char *value, struct bonus_terms *t)
{
    const struct {
        const char *name;
        struct slice *text;
    } texts[] = {{"weights", &t->weights},           {"campaign", &t->campaign},
                 {"spins", &t->spins_provider},      {"game", &t->spins_game},
                 {"reference", &t->spins_reference}, {"deposit", &t->deposit_id},
                 {"via", &t->deposit_gateway}};
    const struct {
        const char *name, *value;
        bool *flag;
    } flags[] = {{"spend", "bonus_first", &t->bonus_first},
                 {"counts", "all", &t->counts_all},
                 {"on_withdrawal", "keep", &t->keeps_on_withdrawal},
                 {"late_spins", "review", &t->reviews_late_spins}};

    for (size_t i = 0; i < sizeof texts / sizeof *texts; i++) {
        if (strcmp(name, texts[i].name) == 0) {
            *texts[i].text = slice_of(value);
            return true;
        }
    }
    for (size_t i = 0; i < sizeof flags / sizeof *flags; i++) {
        if (strcmp(name, flags[i].name) == 0 && strcmp(value, flags[i].value) == 0) {
            return *flags[i].flag = true;
        }
    }
    if (strcmp(name, "wagering") == 0) {
        t->wagering = (uint8_t)strtoul(value, NULL, 10);
    } else if (strcmp(name, "for") == 0) {
        t->expires_s = (uint32_t)strtoul(value, NULL, 10);
    } else if (strcmp(name, "max_bet") == 0 || strcmp(name, "cap") == 0) {
        return run_amount(r, value, name[0] == 'c' ? &t->max_conversion : &t->max_bet);
    } else {
        return run_fail(r, "don't know the term '%s %s'", name, value);
    }
    return true;
}

bool run_bonus(struct run *r, struct words *w, struct command *c)
{
    struct bonus_terms terms = {.expires_s = 7 * 86400, .wagering = 10};

    if (w->n_command < 6 || w->n_command % 2 != 0) {
        return run_fail(r, "expected: bonus ID PRINCIPAL PLAYER CODE AMOUNT [TERM VALUE ...]");
    }
    c->type = COMMAND_BONUS_GRANT;
    c->id = slice_of(w->word[1]);
    c->principal = slice_of(w->word[2]);
    c->player = slice_of(w->word[3]);
    c->currency = slice_of(w->word[4]);
    for (int at = 6; at < w->n_command; at += 2) {
        if (strcmp(w->word[at], "key") == 0) {
            c->key = slice_of(w->word[at + 1]);
        } else if (strcmp(w->word[at], "dry") == 0) {
            c->dry_run = true;
        } else if (strcmp(w->word[at], "wagering_left") == 0) {
            if (!run_amount(r, w->word[at + 1], &c->wagering_left)) {
                return false;
            }
        } else if (!read_term(r, w->word[at], w->word[at + 1], &terms)) {
            return false;
        }
    }
    bytes_clear(&r->payload);
    bonus_terms_append(&r->payload, &terms);
    c->payload = slice_of_bytes(&r->payload);
    return run_amount(r, w->word[5], &c->amount);
}

/* Their reference is "ref-" and the id. */
bool run_rounds(struct run *r, struct words *w, struct command *c)
{
    struct free_rounds_terms t = {.expires_s = 86400, .pays_by_grant = true};
    char reference[SHORT_ID_MAX + 1];

    if (w->n_command < 8 || w->n_command % 2 != 0) {
        return run_fail(
            r,
            "expected: free-rounds ID PRINCIPAL PLAYER CODE BET PROVIDER COUNT [TERM VALUE ...]");
    }
    snprintf(reference, sizeof reference, "ref-%s", w->word[1]);
    c->type = COMMAND_FREE_ROUNDS;
    c->id = slice_of(w->word[1]);
    c->principal = slice_of(w->word[2]);
    c->player = slice_of(w->word[3]);
    c->currency = slice_of(w->word[4]);
    c->provider = slice_of(w->word[6]);
    c->game = slice_of("slots");
    t.rounds = (uint32_t)strtoul(w->word[7], NULL, 10);
    t.reference = slice_of(reference);
    t.bonus = (struct bonus_terms){7 * 86400, 10, .spins_provider = c->provider,
                                   .spins_reference = t.reference};
    for (int at = 8; at < w->n_command; at += 2) {
        if (strcmp(w->word[at], "key") == 0) {
            c->key = slice_of(w->word[at + 1]);
        } else if (strcmp(w->word[at], "wins") == 0) {
            t.wins_lack_reference = strcmp(w->word[at + 1], "unnamed") == 0;
        } else if (strcmp(w->word[at], "amount") == 0
                       ? !run_amount(r, w->word[at + 1], &t.bonus_amount)
                       : !read_term(r, w->word[at], w->word[at + 1], &t.bonus)) {
            return false;
        }
    }
    t.has_bonus = t.bonus.max_conversion.digits != 0;
    bytes_clear(&r->payload);
    free_rounds_terms_append(&r->payload, &t);
    c->payload = slice_of_bytes(&r->payload);
    return run_amount(r, w->word[5], &c->amount);
}

bool run_rounds_step(struct run *r, struct words *w, struct command *c)
{
    struct free_rounds_step step = {.status = ROUNDS_PENDING};
    const struct slice by = slice_of("office");

    if (w->n_command < 5) {
        return run_fail(
            r, "expected: free-rounds-step ID PLAYER STATUS ATTEMPTS|proven [PROVIDER_ID]");
    }
    while (step.status < ROUNDS_CANCELLED &&
           strcmp(free_rounds_status_name(step.status), w->word[3]) != 0) {
        step.status++;
    }
    step.is_proven = strcmp(w->word[4], "proven") == 0;
    step.attempts = (uint32_t)strtoul(w->word[4], NULL, 10);
    step.provider_id = slice_of(w->n_command > 5 ? w->word[5] : "");
    c->type =
        step.status == ROUNDS_CANCELLED ? COMMAND_FREE_ROUNDS_CANCEL : COMMAND_FREE_ROUNDS_STEP;
    c->id = slice_of(w->word[1]);
    c->player = slice_of(w->word[2]);
    c->by[0] = (struct actor){by, by, by, by, .role = ROLE_PLATFORM};
    c->n_by = step.status == ROUNDS_CANCELLED;
    bytes_clear(&r->payload);
    free_rounds_step_append(&r->payload, &step);
    c->payload = slice_of_bytes(&r->payload);
    return true;
}

bool run_forfeit(struct run *r, struct words *w, struct command *c)
{
    if (w->n_command != 4 && (w->n_command != 6 || strcmp(w->word[4], "key") != 0)) {
        return run_fail(r, "expected: forfeit ID PRINCIPAL PLAYER [key K]");
    }
    c->type = COMMAND_BONUS_END;
    c->original = slice_of(w->word[1]);
    c->principal = slice_of(w->word[2]);
    c->player = slice_of(w->word[3]);
    c->key = slice_of(w->n_command == 6 ? w->word[5] : "");
    c->reason = slice_of("requested");
    return true;
}

bool run_expire(struct run *r, struct words *w, struct command *c)
{
    c->type = COMMAND_BONUS_EXPIRE;
    return w->n_command == 1 || run_fail(r, "expected: expire");
}

bool run_weights(struct run *r, struct words *w, struct command *c)
{
    if (w->n_command < 3) {
        return run_fail(r, "expected: weights ID DEFAULT [PROVIDER[/GAME]:PERCENT ...]");
    }
    bytes_clear(&r->payload);
    bytes_append_u8(&r->payload, (uint8_t)strtoul(w->word[2], NULL, 10));
    for (int at = 3; at < w->n_command; at++) {
        const char *word = w->word[at];
        size_t slash = strcspn(word, "/:"), colon = strcspn(word, ":");
        struct weight_rule rule = {{word, slash}, {word + slash + 1, colon - slash}, 0};

        if (word[colon] == '\0') {
            return run_fail(r, "'%s' has no percentage", word);
        }
        rule.game.len -= rule.game.len > 0;
        rule.percent = (uint8_t)strtoul(word + colon + 1, NULL, 10);
        weight_rule_append(&r->payload, &rule);
    }
    c->type = COMMAND_WEIGHTS_CREATE;
    c->name = slice_of(w->word[1]);
    c->payload = slice_of_bytes(&r->payload);
    return true;
}

struct figure {
    const char *name;
    wide_sum minor;
};

static bool check_figure(struct run *r, const struct figure *figures, const char *what,
                         const char *expected, uint8_t scale)
{
    for (; figures->name != NULL; figures++) {
        if (strcmp(what, figures->name) == 0) {
            return run_same_amount(r, what, expected, figures->minor, scale);
        }
    }
    return run_fail(r, "don't know the expectation '%s'", what);
}

static bool check_word(struct run *r, const char *what, const char *expected, const char *got)
{
    return strcmp(expected, got) == 0 || run_fail(r, "expected %s %s, got %s", what, expected, got);
}

bool run_check_bonus(struct run *r, const struct outcome *o, const char *what, const char *expected)
{
    const struct record *record = &o->record;
    const struct bonus_entry *e = &record->bonus;
    const struct funds *f = &o->funds;
    const struct figure figures[] = {
        {"bonus_amount", e->amount_minor},
        {"bonus_wagered", e->wagered_minor},
        {"bonus_converted", e->converted_minor},
        {"playable", bonus_playable(f->first_available_minor, record->debt_minor, f->first_bonus)},
        {"playable_now", bonus_playable(f->available_minor, f->debt_minor, f->bonus)},
        {NULL, 0},
    };

    if (strcmp(what, "bonus_state") == 0) {
        return check_word(r, what, expected, bonus_state_name(e->state));
    }
    if (strcmp(what, "exception") == 0) {
        return check_word(r, what, expected, bonus_exception_name(e->exception));
    }
    return check_figure(r, figures, what, expected, record->scale);
}

/* funds PLAYER CODE = CASH / BONUS|none */
bool run_ask_funds(struct run *r, struct fixture *f, struct words *w)
{
    const struct query q = {QUERY_BALANCES, .player = slice_of(w->word[1])};
    struct bytes out = {0};
    struct answer a;
    bool ok = w->n_command == 7 && run_ask(r, f, &q, &out, &a);
    const struct balance *b = a.balances;

    while (ok && b < a.balances + a.n_balances && !slice_is(b->currency, w->word[2])) {
        b++;
    }
    if (!ok || b == a.balances + a.n_balances) {
        ok = run_fail(r, "expected an existing balance: funds PLAYER CODE = CASH / BONUS");
    } else {
        ok = run_same_amount(r, "cash", w->word[4], b->balance_minor, b->scale) &&
             (strcmp(w->word[6], "none") == 0
                  ? !b->bonus.active || run_fail(r, "a bonus is active")
                  : run_same_amount(r, "bonus funds", w->word[6], b->bonus.funds_minor, b->scale));
    }
    bytes_release(&out);
    return ok;
}

/* What the ledger's records of one bonus add up to. */
static bool sum_flows(struct run *r, struct fixture *f, const struct bonus *b,
                      struct bonus_flows *sum)
{
    const struct query q = {QUERY_HISTORY, .player = b->player, .limit = QUERY_RECORDS_MAX};
    struct bytes out = {0};
    struct record record;
    struct answer a;
    bool ok = run_ask(r, f, &q, &out, &a);

    while (ok && answer_next_record(&a, &record, &f->fault) == 1) {
        if (slice_equal(record.bonus.id, b->id)) {
            const struct bonus_flows flows = bonus_flows_of(&record);

            sum->expired += flows.expired;
            sum->forfeited += flows.forfeited;
            sum->capped += flows.capped;
            sum->covered += flows.covered;
        }
    }
    bytes_release(&out);
    return ok;
}

static bool check_bonus(struct run *r, struct fixture *f, const struct words *w,
                        const struct bonus *b)
{
    struct bonus_flows sum = {0};
    bool ok =
        check_word(r, "state", w->word[4], bonus_state_name(b->state)) && sum_flows(r, f, b, &sum);
    const struct figure figures[] = {
        {"funds", bonus_funds(b->state, b->value_minor)},
        {"value", b->value_minor},
        {"required", b->required_minor},
        {"wagered", b->wagered_minor},
        {"converted", bonus_cash(b->state, b->value_minor, b->terms.max_conversion.digits)},
        {"expired", sum.expired},
        {"forfeited", sum.forfeited},
        {"capped", sum.capped},
        {"covered", sum.covered},
        {NULL, 0},
    };

    for (int at = 5; ok && at < w->n_command; at += 2) {
        ok = check_figure(r, figures, w->word[at], at + 1 < w->n_command ? w->word[at + 1] : "",
                          b->scale);
    }
    return ok;
}

/* bonus-of PLAYER ID = STATE [NAME AMOUNT ...] | unknown_bonus */
bool run_ask_bonus(struct run *r, struct fixture *f, struct words *w)
{
    const struct query q = {QUERY_BONUSES, .player = slice_of(w->word[1]),
                            .id = slice_of(w->word[2])};
    struct bytes out = {0};
    struct answer a;
    bool ok = run_ask(r, f, &q, &out, &a);

    if (ok && a.verdict != VERDICT_APPLIED) {
        ok = check_word(r, "state", w->word[4], verdict_code(a.verdict));
    } else if (ok) {
        struct cursor in = cursor_of(a.payload.base, a.payload.len);

        cursor_u64(&in);
        const struct bonus b = bonus_take(&in);

        ok = check_bonus(r, f, w, &b);
    }
    bytes_release(&out);
    return ok;
}
