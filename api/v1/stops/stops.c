/* Sets, lifts and lists stops (statemachine/types/stops/stop.h).
 *
 * Every route answers with all active stops, so whoever lifts one sees what is still stopped. The
 * list is the home shard's. A change also says which shards have applied it, because a shard that
 * has not still takes the bets. */
#include <stdio.h>

#include "api/codec/time.h"
#include "api/v1/commands.h"
#include "api/v1/handlers.h"
#include "api/v1/render.h"
#include "api/v1/reports/consult.h"
#include "api/v1/stops/handlers.h"
#include "consensus/os/system_clock.h"
#include "statemachine/base/count.h"
#include "statemachine/types/stops/stop.h"

#define AT(member) offsetof(struct command, member)

constexpr int REPORTS_WAIT_MS = 1000; /* for all shards together */

static void write_stop(struct writer *w, const struct stop *stop)
{
    writer_open_map(w);
    writer_put_text(w, "id", stop->id);
    writer_put_string(w, "what", stop_what_name(stop->what));
    writer_put_given(w, stop->what == STOP_PAYOUTS ? "gateway" : "provider", stop->principal);
    writer_put_given(w, "game", stop->game);
    writer_put_text(w, "reason", stop->reason);
    writer_put_text(w, "by", stop->by);
    render_put_time(w, "since", stop->since_ms);
    writer_close_map(w);
}

/* Writes the member `stops`. Below level 11 nothing can be stopped, so the list is empty. */
static int put_stops(struct exchange *x, enum ticket_kind kind)
{
    struct ticket *held = NULL;
    struct cursor in = {0};
    struct answer a;

    if (reads_ask(x, kind, &(struct query){.type = QUERY_STOPS}, &held, &a) == 0) {
        in = cursor_of(a.payload.base, a.payload.len);
    } else if (x->problem.verdict == VERDICT_UPGRADE_REQUIRED && !x->changed) {
        x->problem = (struct problem){.status = 0};
        held = NULL;
    } else {
        return -1;
    }
    writer_key(&x->w, "stops");
    writer_open_list(&x->w);
    while (in.left > 0 && !in.failed) {
        const struct stop stop = stop_take(&in);

        write_stop(&x->w, &stop);
    }
    writer_close_list(&x->w);
    if (held != NULL) {
        ticket_release(held);
    }
    return in.failed ? problem_set(&x->problem, PROBLEM_INTERNAL, "A stop is malformed.") : 0;
}

int handle_stop_list(struct exchange *x)
{
    enum ticket_kind kind = TICKET_QUERY;

    writer_open_map(&x->w);
    if (reads_consistency(x, &kind) != 0 || put_stops(x, kind) != 0) {
        return -1;
    }
    writer_close_map(&x->w);
    return 0;
}

/* True only if the reports of every shard answer in time, and none has play of the game today. */
static bool is_unplayed(const struct exchange *x, struct slice provider, struct slice game)
{
    const uint64_t deadline_ms = time_steady_us() / 1000 + REPORTS_WAIT_MS;
    struct bytes query = {0};
    char now[TIME_TEXT_MAX];
    bool is_empty = true;

    time_render(time_now_ms(), now);
    report_query_add(&query, "from", (struct slice){now, strcspn(now, "T")});
    report_query_add(&query, "provider", provider);
    report_query_add(&query, "game", game);
    report_query_add(&query, "limit", slice_of("1"));
    bytes_append_u8(&query, '\0');
    for (unsigned shard = SHARD_HOME; is_empty && shard <= routing_shard_count(x); shard++) {
        const uint64_t now_ms = time_steady_us() / 1000;
        struct report_table table;

        if (now_ms >= deadline_ms) {
            is_empty = false;
            break;
        }
        is_empty = report_consult(x, routing_shard_count(x) > 1 ? shard : SHARD_LOCAL, "ggr",
                                  (const char *)query.base, (unsigned)(deadline_ms - now_ms),
                                  &table) == CONSULTED &&
                   table.n_rows == 0;
        report_table_release(&table);
    }
    bytes_release(&query);
    return is_empty;
}

/* Florin has no list of all games, so the ledger accepts a misspelled name. */
static void warn_of_typo(struct exchange *x, const struct command *c)
{
    char warning[2 * RECORD_ID_MAX + 256];

    if (c->game.len > 0 && is_unplayed(x, c->name, c->game)) {
        snprintf(warning, sizeof warning,
                 "The reports show no play of the game %.*s at %.*s since midnight UTC. The stop "
                 "is set. Check the name: a misspelled one does not stop the game.",
                 (int)c->game.len, c->game.base, (int)c->name.len, c->name.base);
        writer_put_string(&x->w, "warning", warning);
    }
}

/* The reports are asked last, when the change is in force. */
static int change(struct exchange *x, struct command *c)
{
    if (commands_apply(x, c) != 0) {
        return -1;
    }
    writer_open_map(&x->w);
    if (put_stops(x, TICKET_QUERY) != 0) {
        return -1;
    }
    routing_put_applied(x);
    warn_of_typo(x, c);
    writer_close_map(&x->w);
    return 0;
}

/* A forgotten field must not stop the whole casino, so that takes `all`. */
int handle_stop_set(struct exchange *x)
{
    struct request {
        struct command c;
        struct slice provider, gateway;
        bool all;
    } r = {.c.type = COMMAND_STOP_SET};
    static const struct field fields[] = {
        {"what", FIELD_ID, AT(category), true},
        {"provider", FIELD_ID, offsetof(struct request, provider), false},
        {"gateway", FIELD_ID, offsetof(struct request, gateway), false},
        {"all", FIELD_BOOL, offsetof(struct request, all), false},
        {"game", FIELD_LONG_ID, AT(game), false},
        {"reason", FIELD_REASON, AT(reason), true},
    };
    enum stop_what what;

    if (fields_read(x->tree.root, fields, COUNT(fields), &r, &x->problem) != 0) {
        return -1;
    }
    if (stop_what_parse(r.c.category, &what) != 0) {
        return problem_set(&x->problem, PROBLEM_MALFORMED, "what: expected bets, wins or payouts");
    }
    r.c.name = what == STOP_PAYOUTS ? r.gateway : r.provider;
    if (r.provider.len + r.gateway.len != r.c.name.len || r.all == (r.c.name.len > 0)) {
        return problem_set(&x->problem, PROBLEM_MALFORMED, "a stop of %s takes either %s or all",
                           stop_what_name(what), what == STOP_PAYOUTS ? "gateway" : "provider");
    }
    if (r.c.game.len > 0 && r.provider.len == 0) {
        return problem_set(&x->problem, PROBLEM_MALFORMED, "game: requires the field provider");
    }
    return change(x, &r.c);
}

int handle_stop_lift(struct exchange *x)
{
    static const struct field fields[] = {{"reason", FIELD_REASON, AT(reason), false}};
    struct command c = {COMMAND_STOP_LIFT, .id = slice_of(x->ids[0])};

    if (x->tree.root != NULL &&
        fields_read(x->tree.root, fields, COUNT(fields), &c, &x->problem) != 0) {
        return -1;
    }
    return change(x, &c);
}
