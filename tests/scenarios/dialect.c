/* The commands that dialects send (play, payment, grant), their results and their state. */
#include <stdlib.h>

#include "statemachine/machine_private.h"
#include "statemachine/rules/dialect/rules_dialect.h"
#include "statemachine/state/state_kept.h"
#include "tests/scenarios/run.h"

/* The tables end with an empty row. */
struct constant {
    const char *name;
    uint8_t value;
};

static const struct constant play_flags[] = {
    {"needs_token", PLAY_NEEDS_TOKEN},
    {"reverses_bets_only", PLAY_REVERSES_BETS_ONLY},
    {"reverses_rollbacks", PLAY_REVERSES_ROLLBACKS},
    {"first_balance", PLAY_FIRST_BALANCE},
    {"closes_empty_round", PLAY_CLOSES_EMPTY_ROUND},
    {"pays_grant", PLAY_PAYS_GRANT},
    {"settles_round", PLAY_SETTLES_ROUND},
    {0},
};

static const struct constant payment_events[] = {
    {"received", PAYMENT_RECEIVED},
    {"refunded", PAYMENT_REFUNDED},
    {"disputed", PAYMENT_DISPUTED},
    {"reinstated", PAYMENT_REINSTATED},
    {"staff_assign", PAYMENT_STAFF_ASSIGN},
    {"staff_refund", PAYMENT_STAFF_REFUND},
    {"refund_failed", PAYMENT_REFUND_FAILED},
    {"partly_reinstated", PAYMENT_PARTLY_REINSTATED},
    {"captured", PAYMENT_CAPTURED},
    {"notice", PAYMENT_NOTICE},
    {0},
};

static const struct constant event_flags[] = {
    {"keep", PAYMENT_KEEP},
    {"capped", PAYMENT_CAPPED},
    {"capture_failed", PAYMENT_UNCAPTURED},
    {"checked", PAYMENT_CHECKED},
    {0},
};

/* 0 for an unknown name. */
static uint8_t value_of(const struct constant *table, const char *name)
{
    while (table->name != NULL && strcmp(table->name, name) != 0) {
        table++;
    }
    return table->value;
}

/* ---- Commands ---- */

struct reader {
    const struct words *words;
    int at;
};

/* The next word, or "" at the end of the line. */
static const char *peek(const struct reader *in)
{
    return in->at < in->words->n_command ? in->words->word[in->at] : "";
}

/* Takes the next word; `-` stands for an absent field. */
static struct slice take(struct reader *in)
{
    const char *word = peek(in);

    in->at++;
    return slice_of(strcmp(word, "-") == 0 ? "" : word);
}

static bool skip(struct reader *in, const char *word)
{
    bool found = strcmp(peek(in), word) == 0;

    in->at += found;
    return found;
}

/* Takes `NAME VALUE` if it comes next. */
static bool option(struct reader *in, const char *name, struct slice *value)
{
    if (!skip(in, name)) {
        return false;
    }
    *value = take(in);
    return true;
}

static bool more(const struct reader *in)
{
    return in->at < in->words->n_command;
}

static bool unexpected(struct run *r, const struct reader *in)
{
    return run_fail(r, "unexpected word '%s'", peek(in));
}

static bool finish(struct run *r, const struct reader *in, struct command *c)
{
    c->payload = (struct slice){(const char *)r->payload.base, r->payload.len};
    if (more(in)) {
        return unexpected(r, in);
    }
    return in->at == in->words->n_command || run_fail(r, "the line ends too early");
}

static struct reader begin(struct run *r, const struct words *w, enum command_type type,
                           struct command *c)
{
    struct reader in = {w, 1};

    bytes_clear(&r->payload);
    c->type = type;
    c->principal = take(&in);
    return in;
}

static bool read_step(struct run *r, struct reader *in)
{
    struct play_step step = {0};
    struct slice kind = slice_of("win"), free_stake = {0};
    struct metadata_builder metadata = {0};

    if (command_type_parse(take(in), &step.type) != 0) {
        return run_fail(r, "a step starts with bet, win or rollback");
    }
    step.id = take(in);
    if (step.type != COMMAND_ROLLBACK) {
        step.amount = take(in);
    }
    while (more(in) && !skip(in, ";")) {
        if (!option(in, "bet", &step.target) && !option(in, "of", &step.target) &&
            !option(in, "ref", &step.reference) && !option(in, "amount", &step.amount) &&
            !option(in, "kind", &kind) && !option(in, PLAY_FREE_STAKE, &free_stake)) {
            return unexpected(r, in);
        }
    }
    if (win_kind_parse(kind, &step.kind) != 0) {
        return run_fail(r, "'%s' is not a kind of win", kind.base);
    }
    if (free_stake.len > 0) {
        metadata_add(&metadata, slice_of(PLAY_FREE_STAKE), free_stake);
    }
    step.metadata = metadata_packed(&metadata);
    play_step_append(&r->payload, &step);
    return true;
}

bool run_play(struct run *r, struct words *w, struct command *c)
{
    struct reader in = begin(r, w, COMMAND_PLAY, c);
    struct slice token;
    uint8_t flags = 0;

    c->player = take(&in);
    c->currency = take(&in);
    while (more(&in) && !skip(&in, ":")) {
        if (value_of(play_flags, peek(&in)) != 0) {
            flags |= value_of(play_flags, take(&in).base);
        } else if (skip(&in, "close") && skip(&in, "round")) {
            c->close_round = true;
        } else if (option(&in, "token", &token)) {
            c->token_hash = run_token_hash(r->hashes[0], token.base);
        } else if (!option(&in, "round", &c->round) && !option(&in, "game", &c->game) &&
                   !option(&in, "spins", &c->spins)) {
            return unexpected(r, &in);
        }
    }
    bytes_append_u8(&r->payload, flags);
    while (more(&in)) {
        if (!read_step(r, &in)) {
            return false;
        }
    }
    return finish(r, &in, c);
}

bool run_payment(struct run *r, struct words *w, struct command *c)
{
    struct reader in = begin(r, w, COMMAND_PAYMENT, c);
    struct capture_hint hint = {0};
    bool hinted = false;
    uint8_t flags = 0;

    if (value_of(payment_events, peek(&in)) == 0) {
        return unexpected(r, &in);
    }
    bytes_append_u8(&r->payload, value_of(payment_events, take(&in).base));
    c->id = take(&in);
    while (more(&in)) {
        if (value_of(event_flags, peek(&in)) != 0) {
            flags |= value_of(event_flags, take(&in).base);
        } else if (skip(&in, "uncaptured")) {
            if (!run_amount(r, take(&in).base, &hint.uncaptured)) {
                return false;
            }
        } else if (skip(&in, "made")) {
            hint.made_s = (uint32_t)strtoul(take(&in).base, NULL, 10);
        } else if (skip(&in, "request")) {
            hint.automatic = skip(&in, "any");
            hint.request = hint.automatic ? slice_of("") : take(&in);
            hinted = true;
        } else if (!option(&in, "of", &c->original) && !option(&in, "player", &c->player) &&
                   !option(&in, "key", &c->key) && !option(&in, "reason", &c->reason)) {
            c->currency = take(&in);
            if (!run_amount(r, take(&in).base, &c->amount)) {
                return false;
            }
        }
    }
    if (hinted) {
        capture_hint_append(&r->payload, &hint);
    } else if (flags != 0) {
        bytes_append_u8(&r->payload, flags);
    }
    return finish(r, &in, c);
}

bool run_grant(struct run *r, struct words *w, struct command *c)
{
    struct reader in = begin(r, w, COMMAND_GRANT, c);

    c->id = take(&in);
    c->disabled = skip(&in, "cancel");
    if (!c->disabled) {
        c->player = take(&in);
        c->currency = take(&in);
        option(&in, "game", &c->game);
    }
    return finish(r, &in, c);
}

/* ---- Results ---- */

static bool same_text(struct run *r, const char *what, const char *expected, struct slice got)
{
    got = got.len > 0 ? got : slice_of("none");
    return slice_is(got, expected) ||
           run_fail(r, "expected %s %s, got %.*s", what, expected, (int)got.len, got.base);
}

static bool check_steps(struct run *r, struct cursor in, const char *what, const char *expected)
{
    static const char *const states[2][2] = {{"new", "tombstone"},
                                             {"repeated", "repeated_tombstone"}};
    struct bytes got;
    bool ok;

    bytes_init(&got);
    while (in.left > 0 && !in.failed) {
        struct step_result step = step_result_take(&in);
        char seq[24];
        const char *text = strcmp(what, "steps") == 0 ? states[step.repeated][step.tombstone] : seq;

        snprintf(seq, sizeof seq, "%llu",
                 (unsigned long long)(strcmp(what, "seqs") == 0 ? step.seq : step.first_seq));
        bytes_append(&got, ",", got.len > 0);
        bytes_append(&got, text, strlen(text));
    }
    ok = same_text(r, what, expected, (struct slice){(const char *)got.base, got.len});
    bytes_release(&got);
    return ok;
}

bool run_check_play(struct run *r, const struct outcome *o, const char *what, const char *expected)
{
    struct cursor in = cursor_of(o->payload.base, o->payload.len);
    struct wallet wallet = wallet_take(&in);

    if (strcmp(what, "available") == 0 && wallet.currency.len > 0) {
        return run_same_amount(r, what, expected, wallet.available_minor, wallet.scale);
    }
    if (strcmp(what, "playable") == 0) {
        return run_same_amount(r, what, expected, wallet.available_minor + wallet.bonus_minor,
                               wallet.scale);
    }
    if (strcmp(what, "available") == 0 || strcmp(what, "currency") == 0) {
        return same_text(r, what, expected, wallet.currency);
    }
    if (o->verdict == VERDICT_LIMIT_REACHED && strcmp(what, "limit") == 0) {
        return same_text(r, what, expected, slice_of(limit_kind_name(cursor_u8(&in))));
    }
    if (o->verdict == VERDICT_APPLIED && (strcmp(what, "steps") == 0 || strcmp(what, "seqs") == 0 ||
                                          strcmp(what, "first_seqs") == 0)) {
        return check_steps(r, in, what, expected);
    }
    return run_fail(r, "this play's result has no '%s'", what);
}

/* ---- State ---- */

static bool check_unallocated(struct run *r, const struct unallocated *p, struct reader *in)
{
    struct slice value;

    if (option(in, "remaining", &value)) {
        return run_same_amount(r, "remaining", value.base, p->remaining_minor, p->scale);
    }
    if (option(in, "unconfirmed", &value)) {
        return run_same_amount(r, "unconfirmed", value.base, p->unconfirmed_minor, p->scale);
    }
    if (option(in, "player", &value)) {
        return same_text(r, "player", value.base, p->player);
    }
    if (option(in, "cause", &value)) {
        return same_text(r, "cause", value.base, slice_of(verdict_code(p->cause)));
    }
    return unexpected(r, in);
}

bool run_ask_unallocated(struct run *r, struct fixture *f, struct words *w)
{
    static const char *const names[] = {"none", "open", "assigned", "refunded"};
    struct reader in = {w, 5};
    struct unallocated p = {0};
    int rc = state_unallocated(&f->machine->state, slice_of(w->word[1]), slice_of(w->word[2]), &p,
                               &f->fault);
    bool ok;

    if (rc < 0) {
        return run_fail(r, "%s", f->fault.text);
    }
    ok = same_text(r, "status", w->word[4], slice_of(names[rc == 1 ? unallocated_status(&p) : 0]));
    while (ok && more(&in)) {
        ok = check_unallocated(r, &p, &in);
    }
    return ok;
}

bool run_ask_grant(struct run *r, struct fixture *f, struct words *w)
{
    static const char *const names[] = {"open", "paid", "cancelled"};
    struct grant grant;
    int rc = state_grant(&f->machine->state, slice_of(w->word[1]), slice_of(w->word[2]), &grant,
                         &f->fault);

    if (rc < 0) {
        return run_fail(r, "%s", f->fault.text);
    }
    return same_text(r, "status", w->word[4], slice_of(rc == 1 ? names[grant.status] : ""));
}

/* kept = ID:CAUSE,...|- */
bool run_ask_kept(struct run *r, struct fixture *f, struct words *w)
{
    struct kept_event k = {0};
    char list[512] = "-";
    size_t len = 0;

    while (len < sizeof list &&
           state_next_kept(&f->machine->state, slice_of(""), slice_of(""), &k, &f->fault) == 1) {
        len += (size_t)snprintf(list + len, sizeof list - len, "%s%.*s:%s", len > 0 ? "," : "",
                                (int)k.id.len, k.id.base, verdict_code(k.cause));
    }
    return same_text(r, "kept events", w->word[2], slice_of(list));
}
