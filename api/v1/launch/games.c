/* GET /v1/games and GET /v1/tables. */
#include "api/launch/game_cache.h"
#include "api/request/parameters.h"
#include "api/v1/launch/callee.h"
#include "api/v1/launch/handlers.h"
#include "consensus/os/system_clock.h"

constexpr int PAGE_DEFAULT = 100;

static int require(struct exchange *x, const char *name, const char *value)
{
    return value[0] != '\0'
               ? 0
               : problem_set(&x->problem, PROBLEM_MALFORMED, "the parameter %s is required", name);
}

static int write_games(struct exchange *x, struct endpoint *e, const char *after, uint32_t limit)
{
    const char *secret_name = e->dialect->launcher->list_secret_name;

    if (secret_name != NULL && e->settings.launch.texts[LAUNCH_LIST_SECRET].len == 0) {
        return problem_set(&x->problem, PROBLEM_LAUNCH_UNAVAILABLE,
                           "%s has no %s. An operator sets it with florinctl provider dialect.",
                           e->name, secret_name);
    }
    writer_open_map(&x->w);
    if (game_cache_write(x, e, slice_of(after), limit) != 0) {
        return -1;
    }
    writer_close_map(&x->w);
    return 0;
}

int handle_game_list(struct exchange *x)
{
    char provider[ID_MAX + 1] = "", after[ID_MAX + 1] = "";
    uint32_t limit = PAGE_DEFAULT;
    const struct parameter parameters[] = {
        {"provider", PARAMETER_ID, provider},
        {"after", PARAMETER_LONG_ID, after},
        {"next", PARAMETER_LONG_ID, after},
        {"limit", PARAMETER_LIMIT, &limit},
    };
    struct endpoint *e;

    if (parameters_read(x, parameters, sizeof parameters / sizeof *parameters) != 0 ||
        require(x, "provider", provider) != 0 || callee_find(x, slice_of(provider), &e) != 0) {
        return -1;
    }
    int rc = write_games(x, e, after, limit);

    endpoint_release(e);
    return rc;
}

static int call_for_tables(struct exchange *x, const struct endpoint *e, const struct launch *game)
{
    const struct upstream_request request = {e, UPSTREAM_TABLES, game,
                                             .timeout_ms = callee_timeout_ms(x, e)};
    struct upstream *upstream = upstream_of(x->api->upstreams, e);
    struct provider_response response = {0};
    uint64_t start_us = time_steady_us();
    struct fault fault;

    if (upstream_enter(upstream, e, UPSTREAM_TABLES, &x->problem) != 0) {
        return -1;
    }
    int rc = upstream_send(upstream, &request, &response, &fault);

    if (rc == 0 && e->dialect->launcher->write_tables(response.tree.root, &x->w) != 0) {
        rc = fault_set(&fault, "the response is not a list of tables");
    }
    upstream_count(upstream, UPSTREAM_TABLES, rc == 0, start_us);
    upstream_leave(upstream);
    response_release(&response);
    return rc == 0 ? 0 : callee_failed(x, e, &fault);
}

int handle_table_list(struct exchange *x)
{
    char provider[ID_MAX + 1] = "", game[ID_MAX + 1] = "", currency[ID_MAX + 1] = "";
    const struct parameter parameters[] = {
        {"provider", PARAMETER_ID, provider},
        {"game", PARAMETER_LONG_ID, game},
        {"currency", PARAMETER_ID, currency},
    };
    struct endpoint *e;

    if (parameters_read(x, parameters, sizeof parameters / sizeof *parameters) != 0 ||
        require(x, "provider", provider) != 0 || require(x, "game", game) != 0 ||
        require(x, "currency", currency) != 0 || callee_find(x, slice_of(provider), &e) != 0) {
        return -1;
    }
    const struct launch launch = {slice_of(game), .currency = slice_of(currency)};

    writer_open_map(&x->w);
    writer_key(&x->w, "tables");
    writer_open_list(&x->w);
    int rc = e->dialect->launcher->tables == NULL ? 0 : call_for_tables(x, e, &launch);

    writer_close_list(&x->w);
    writer_close_map(&x->w);
    endpoint_release(e);
    return rc;
}
