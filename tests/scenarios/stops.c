/* The lines about ceilings, stops and losses. */
#include "statemachine/types/stops/stop.h"
#include "tests/scenarios/run.h"

static bool read_ceiling(struct run *r, const char *value, const struct command *c,
                         struct limit_change *ceiling, uint8_t *n)
{
    *n = strcmp(value, "none") != 0;
    *ceiling = (struct limit_change){.currency = c->name};
    return *n == 0 || run_amount(r, value, &ceiling->amount);
}

bool run_ceilings_of(struct run *r, const struct words *w, int at, struct command *c)
{
    bool ok = true;

    for (; ok && at + 1 < w->n_command; at += 2) {
        const bool is_win = strcmp(w->word[at], "max_win") == 0;

        if (!is_win && strcmp(w->word[at], "max_loss") != 0) {
            break;
        }
        if (c->type == COMMAND_CURRENCY_UPDATE) {
            c->sets |= is_win ? SET_MAX_WINS : SET_MAX_LOSSES;
        }
        ok = is_win ? read_ceiling(r, w->word[at + 1], c, c->max_wins, &c->n_max_wins)
                    : read_ceiling(r, w->word[at + 1], c, c->max_losses, &c->n_max_losses);
    }
    return ok && (at >= w->n_command || run_fail(r, "expected max_win or max_loss, and an amount"));
}

/* ceilings CODE [max_win AMOUNT|none] [max_loss AMOUNT|none] */
bool run_ceilings(struct run *r, struct words *w, struct command *c)
{
    if (w->n_command < 4) {
        return run_fail(r, "expected: ceilings CODE max_win|max_loss AMOUNT|none ...");
    }
    c->type = COMMAND_CURRENCY_UPDATE;
    c->name = slice_of(w->word[1]);
    return run_ceilings_of(r, w, 2, c);
}

/* stop|lift WHAT NAME|all [GAME] */
static bool read_scope(struct run *r, const struct words *w, struct command *c)
{
    if (w->n_command < 3) {
        return run_fail(r, "expected: %s bets|wins|payouts NAME|all [GAME]", w->word[0]);
    }
    c->category = slice_of(w->word[1]);
    c->name = slice_of(strcmp(w->word[2], "all") != 0 ? w->word[2] : NULL);
    c->game = slice_of(w->n_command > 3 ? w->word[3] : NULL);
    return true;
}

bool run_stop(struct run *r, struct words *w, struct command *c)
{
    c->type = COMMAND_STOP_SET;
    c->reason = slice_of("Bug");
    return read_scope(r, w, c);
}

static bool ask(struct run *r, struct fixture *f, enum query_type type, struct bytes *out,
                struct cursor *payload)
{
    struct answer a;
    const bool ok = run_ask(r, f, &(struct query){.type = type}, out, &a);

    *payload = ok ? cursor_of(a.payload.base, a.payload.len) : (struct cursor){0};
    return ok;
}

/* Without such an active stop, it sends the id that the last `lift` has sent. */
bool run_lift(struct run *r, struct words *w, struct command *c)
{
    struct command scope = {0};
    struct bytes out = {0};
    struct cursor in = {0};
    const bool ok = read_scope(r, w, &scope) && ask(r, &r->memory, QUERY_STOPS, &out, &in);

    while (in.left > 0 && !in.failed) {
        const struct stop stop = stop_take(&in);

        if (slice_is(scope.category, stop_what_name(stop.what)) &&
            slice_equal(stop.principal, scope.name) && slice_equal(stop.game, scope.game)) {
            snprintf(r->stop_id, sizeof r->stop_id, "%.*s", (int)stop.id.len, stop.id.base);
        }
    }
    bytes_release(&out);
    c->type = COMMAND_STOP_LIFT;
    c->id = slice_of(r->stop_id[0] != '\0' ? r->stop_id : "none");
    return ok;
}

/* stops = N */
bool run_ask_stops(struct run *r, struct fixture *f, struct words *w)
{
    struct bytes out = {0};
    struct cursor in;
    const bool ok = ask(r, f, QUERY_STOPS, &out, &in);
    long n = 0;

    for (; in.left > 0 && !in.failed; n++) {
        stop_take(&in);
    }
    bytes_release(&out);
    return ok && (n == strtol(w->word[2], NULL, 10) ||
                  run_fail(r, "expected %s stops, got %ld", w->word[2], n));
}

bool run_find_loss(struct run *r, struct fixture *f, const char *provider, const char *currency,
                   wide_sum *loss_minor, uint8_t *scale)
{
    struct bytes out = {0};
    struct cursor in;
    const bool ok = ask(r, f, QUERY_LOSSES, &out, &in);

    *loss_minor = *scale = 0;
    while (in.left > 0 && !in.failed) {
        const struct provider_loss loss = loss_take(&in);

        if (slice_is(loss.provider, provider) && slice_is(loss.currency, currency)) {
            *loss_minor = loss.loss_minor;
            *scale = loss.scale;
        }
    }
    bytes_release(&out);
    return ok;
}

/* loss PROVIDER CODE = AMOUNT */
bool run_ask_loss(struct run *r, struct fixture *f, struct words *w)
{
    wide_sum loss_minor;
    uint8_t scale;

    return run_find_loss(r, f, w->word[1], w->word[2], &loss_minor, &scale) &&
           run_same_amount(r, "loss", w->word[4], loss_minor, scale);
}
