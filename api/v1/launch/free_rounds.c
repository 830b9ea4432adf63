/* The routes of free rounds.
 *
 * A grant first records the rounds and any bonus in the ledger, and only then has the provider
 * issue them (issuing.h). So the ledger knows the rounds before their first win can arrive. If the
 * call to the provider fails, the record stays, and a repeat with the same id continues from
 * there. */
#include "api/request/fields.h"
#include "api/request/parameters.h"
#include "api/request/submit.h"
#include "api/v1/bonus/handlers.h"
#include "api/v1/bonus/render_bonus.h"
#include "api/v1/launch/handlers.h"
#include "api/v1/launch/issuing.h"
#include "api/v1/notices/notices.h"
#include "api/v1/render.h"
#include "statemachine/base/count.h"

#define OF_COMMAND(name, member, kind, required)                                                   \
    {name, FIELD_##kind, offsetof(struct command, member), required}

/* Only a few requests with large bodies are served at a time. BODY_MAX keeps a request that waits
 * for a hung provider from being one of them. */
enum { BODY_MAX = 16 << 10, PAGE_DEFAULT = 100, BONUS_OUTLASTS_S = 7 * 86400 };

static void put_terms(struct writer *w, const struct free_rounds_terms *t, struct decimal bet)
{
    writer_put_u64(w, "rounds", t->rounds);
    render_put_money(w, "bet", bet.digits, bet.after_point);
    writer_put_u64(w, "expires_s", t->expires_s);
    if (t->has_bonus) {
        writer_key(w, "bonus");
        writer_open_map(w);
        if (t->bonus_amount.digits != 0) {
            render_put_money(w, "amount", t->bonus_amount.digits, t->bonus_amount.after_point);
        }
        render_put_terms(w, &t->bonus);
        writer_close_map(w);
    }
}

static void write_rounds(struct writer *w, const struct free_rounds *f)
{
    writer_open_map(w);
    writer_put_text(w, "id", f->id);
    writer_put_string(w, "status", free_rounds_status_name(f->status));
    writer_put_text(w, "provider", f->provider);
    writer_put_text(w, "game", f->game);
    writer_put_text(w, "player", f->player);
    writer_put_text(w, "currency", f->currency);
    put_terms(w, &f->terms, f->bet);
    writer_put_text(w, "reference", f->terms.reference);
    writer_put_given(w, "provider_id", f->provider_id);
    writer_put_text(w, "granted_by", f->granted_by);
    writer_put_given(w, "reason", f->reason);
    render_put_time(w, "granted_at", f->granted_at_ms);
    render_put_time(w, "expires_at", free_rounds_end_ms(f));
    writer_close_map(w);
}

void free_rounds_put_operation(struct writer *w, const struct command *c)
{
    const struct free_rounds_terms terms = free_rounds_terms_of(c);

    writer_key(w, "free_rounds");
    writer_open_map(w);
    put_terms(w, &terms, c->amount);
    writer_close_map(w);
}

static int respond(struct issuing *job, int rc)
{
    if (rc == 0) {
        write_rounds(&job->x->w, &job->rounds);
    }
    issuing_release(job);
    return rc;
}

static int read_bonus(struct exchange *x, const struct command *c, struct free_rounds_terms *t,
                      char deposit[static ID_MAX + 1])
{
    const struct value *bonus = value_get(x->tree.root, "bonus");

    t->has_bonus = bonus != NULL;
    if (bonus == NULL) {
        return 0;
    }
    t->bonus = (struct bonus_terms){.expires_s = t->expires_s + BONUS_OUTLASTS_S,
                                    .spins_provider = c->provider,
                                    .spins_game = c->game,
                                    .spins_reference = t->reference};
    if (bonus_read_spins_terms(x, bonus, t, deposit) != 0) {
        return -1;
    }
    return t->bonus.expires_s >= t->expires_s + FREE_ROUNDS_MARGIN_S
               ? 0
               : problem_set(
                     &x->problem, PROBLEM_MALFORMED,
                     "bonus: expires_s must be at least %u, an hour more than that of the rounds",
                     t->expires_s + FREE_ROUNDS_MARGIN_S);
}

static int read_request(struct exchange *x, struct command *c, struct free_rounds_terms *t)
{
    static const struct field fields[] = {
        OF_COMMAND("id", id, LONG_ID, true),
        OF_COMMAND("provider", provider, ID, true),
        OF_COMMAND("game", game, LONG_ID, true),
        OF_COMMAND("player", player, LONG_ID, true),
        OF_COMMAND("currency", currency, ID, true),
        OF_COMMAND("bet", amount, AMOUNT, true),
        OF_COMMAND("reason", reason, REASON, false),
        OF_COMMAND("if_revision", if_revision, REVISION, false),
        NOTICE_FIELDS,
        {"rounds", FIELD_SKIP, .required = true},
        {"expires_s", FIELD_SKIP, .required = true},
        {"bonus", FIELD_SKIP, .required = false},
    };
    const struct value *body = x->tree.root;

    if (exchange_check_size(x, x->body.len, BODY_MAX) != 0 ||
        fields_read(body, fields, COUNT(fields), c, &x->problem) != 0 ||
        bonus_read_number(x, body, "rounds", 1, FREE_ROUNDS_MAX, &t->rounds) != 0 ||
        bonus_read_number(x, body, "expires_s", 1, FREE_ROUNDS_EXPIRES_S_MAX, &t->expires_s) != 0) {
        return -1;
    }
    return slice_is(c->id, "bets")
               ? problem_set(&x->problem, PROBLEM_BAD_ID, "id: \"bets\" is the name of a route")
               : 0;
}

/* Rejects new rounds that the provider would refuse, before the ledger records anything. */
static int check_new(struct issuing *job)
{
    struct free_rounds_terms *t = &job->rounds.terms;
    struct exchange *x = job->x;

    x->problem = (struct problem){0};
    if (issuing_connect(job) != 0) {
        return -1;
    }
    if (t->expires_s < job->issuer->expires_s_min) {
        return problem_set(&x->problem, PROBLEM_MALFORMED, "expires_s: %s needs at least %u",
                           job->endpoint->name, job->issuer->expires_s_min);
    }
    if (t->has_bonus && job->issuer->never_expires) {
        return problem_set(&x->problem, PROBLEM_MALFORMED,
                           "bonus: unclaimed free rounds never expire at %s, so they could outlast "
                           "a bonus. Grant them without one, and their wins are cash.",
                           job->endpoint->name);
    }
    const unsigned chars_max = job->endpoint->dialect->launcher->player_chars_max;

    if (chars_max != 0 && launch_characters(job->rounds.player) > chars_max) {
        return problem_set(&x->problem, PROBLEM_MALFORMED,
                           "player: %s takes ids of at most %u characters", job->endpoint->name,
                           chars_max);
    }
    t->pays_by_grant = job->issuer->pays_by_grant;
    t->wins_lack_reference = job->issuer->wins_lack_reference;
    return issuing_choose_offer(job);
}

static int grant(struct issuing *job, struct command *c, struct free_rounds_terms terms)
{
    struct exchange *x = job->x;
    struct bytes payload = {0};
    const bool is_new = issuing_read(job, c->id, c->player) != 0;

    if (is_new) {
        job->rounds = (struct free_rounds){.player = c->player,
                                           .provider = c->provider,
                                           .game = c->game,
                                           .currency = c->currency,
                                           .bet = c->amount,
                                           .terms = terms};
        if (x->problem.verdict != VERDICT_UNKNOWN_FREE_ROUNDS || check_new(job) != 0) {
            return -1;
        }
    }
    terms.pays_by_grant = job->rounds.terms.pays_by_grant;
    terms.wins_lack_reference = job->rounds.terms.wins_lack_reference;
    free_rounds_terms_append(&payload, &terms);
    c->payload = slice_of_bytes(&payload);
    int rc = is_new ? notices_apply(x, c, NULL) : commands_apply(x, c);

    bytes_release(&payload);
    if (rc != 0) {
        return -1;
    }
    return issuing_read(job, c->id, c->player) != 0 ? -1 : issuing_finish(job);
}

int handle_free_rounds_grant(struct exchange *x)
{
    struct command c = {COMMAND_FREE_ROUNDS, .principal = slice_of(x->who.name),
                        .key = slice_of(x->who.key)};
    char reference[ROUNDS_REFERENCE_LEN + 1], deposit[ID_MAX + 1];
    struct free_rounds_terms terms = {0};
    struct issuing job = {.x = x};

    if (read_request(x, &c, &terms) != 0) {
        return -1;
    }
    terms.reference = rounds_reference(c.id, c.player, reference);
    if (read_bonus(x, &c, &terms, deposit) != 0) {
        return -1;
    }
    x->status = 201;
    return respond(&job, grant(&job, &c, terms));
}

void free_rounds_after_approval(struct exchange *x, const struct command *c)
{
    const unsigned shard = x->shard;
    struct issuing job = {.x = x};

    if (issuing_read(&job, c->id, c->player) == 0) {
        issuing_finish(&job);
    }
    issuing_release(&job);
    x->problem = (struct problem){0};
    x->shard = shard;
}

static int read_named(struct issuing *job)
{
    return issuing_read(job, slice_of(job->x->ids[0]), slice_of(""));
}

int handle_free_rounds(struct exchange *x)
{
    struct issuing job = {.x = x};

    return respond(&job, parameters_read(x, NULL, 0) != 0 ? -1 : read_named(&job));
}

int handle_free_rounds_retry(struct exchange *x)
{
    struct issuing job = {.x = x};

    if (x->tree.root != NULL && fields_read(x->tree.root, NULL, 0, NULL, &x->problem) != 0) {
        return -1;
    }
    return respond(&job, read_named(&job) != 0 ? -1 : issuing_finish(&job));
}

int handle_free_rounds_cancel(struct exchange *x)
{
    bool forced = false;
    const struct parameter parameters[] = {{"force", PARAMETER_FLAG, &forced}};
    struct issuing job = {.x = x};

    if (parameters_read(x, parameters, COUNT(parameters)) != 0) {
        return -1;
    }
    return respond(&job, read_named(&job) != 0 ? -1 : issuing_cancel(&job, forced));
}

int handle_free_rounds_list(struct exchange *x)
{
    struct query q = {QUERY_FREE_ROUNDS, .player = slice_of(x->ids[0]), .limit = PAGE_DEFAULT};
    char next[ID_MAX + 1] = "";
    const struct parameter parameters[] = {{"limit", PARAMETER_LIMIT, &q.limit},
                                           {"after", PARAMETER_LONG_ID, next},
                                           {"next", PARAMETER_LONG_ID, next}};
    struct free_rounds f = {0};
    struct ticket *held;
    struct answer a;

    if (parameters_read(x, parameters, COUNT(parameters)) != 0) {
        return -1;
    }
    q.name = slice_of(next);
    if (reads_ask(x, TICKET_QUERY, &q, &held, &a) != 0) {
        return -1;
    }
    struct cursor in = cursor_of(a.payload.base, a.payload.len);

    writer_open_map(&x->w);
    writer_key(&x->w, "free_rounds");
    writer_open_list(&x->w);
    while (in.left > 0 && (f = free_rounds_take(&in), !in.failed)) {
        write_rounds(&x->w, &f);
    }
    writer_close_list(&x->w);
    writer_key(&x->w, "next");
    if (f.previous.len > 0) {
        writer_text(&x->w, f.previous);
    } else {
        writer_null(&x->w);
    }
    writer_close_map(&x->w);
    ticket_release(held);
    return in.failed ? problem_set(&x->problem, PROBLEM_INTERNAL, "The free rounds are malformed.")
                     : 0;
}

static void write_offers(struct writer *w, const struct offers *offers)
{
    writer_open_map(w);
    writer_key(w, "bets");
    writer_open_list(w);
    for (unsigned i = 0; i < offers->count; i++) {
        const struct offer *o = &offers->items[i];

        writer_open_map(w);
        if (o->bet.digits != 0) {
            render_put_money(w, "bet", o->bet.digits, o->bet.after_point);
        } else {
            writer_put_bool(w, "any", true);
        }
        if (o->rounds != 0) {
            writer_put_u64(w, "rounds", o->rounds);
        }
        writer_close_map(w);
    }
    writer_close_list(w);
    if (offers->left_out > 0) {
        writer_put_u64(w, "left_out", offers->left_out);
    }
    writer_close_map(w);
}

int handle_free_rounds_bets(struct exchange *x)
{
    char provider[ID_MAX + 1] = "", game[ID_MAX + 1] = "", currency[ID_MAX + 1] = "";
    const struct parameter parameters[] = {
        {"provider", PARAMETER_ID, provider},
        {"game", PARAMETER_LONG_ID, game},
        {"currency", PARAMETER_ID, currency},
    };

    if (parameters_read(x, parameters, COUNT(parameters)) != 0) {
        return -1;
    }
    if (provider[0] == '\0' || game[0] == '\0' || currency[0] == '\0') {
        return problem_set(&x->problem, PROBLEM_MALFORMED,
                           "the parameters provider, game and currency are required");
    }
    struct issuing job = {x, .rounds = {.provider = slice_of(provider),
                                        .game = slice_of(game),
                                        .currency = slice_of(currency)}};
    int rc = issuing_connect(&job) != 0 ? -1 : issuing_fetch_offers(&job);

    if (rc == 0) {
        write_offers(&x->w, &job.offers);
    }
    issuing_release(&job);
    return rc;
}
