#include "tests/bench/load/mix.h"

#include <stdio.h>

enum { ROUNDS_PER_SESSION = 50, GAMES = 200 };
enum { WIN_PERCENT = 30, ROLLBACK_PERCENT = 1, RETRY_PERCENT = 1 };

static void add_field(struct bytes *body, const char *name, const char *value)
{
    const char *parts[] = {body->len == 0 ? "{\"" : ",\"", name, "\":\"", value, "\""};

    for (size_t i = 0; i < sizeof parts / sizeof *parts; i++) {
        bytes_append(body, parts[i], strlen(parts[i]));
    }
}

static void add_numbered(struct bytes *body, const char *name, unsigned number)
{
    char value[16];

    snprintf(value, sizeof value, "%c%u", name[0], number);
    add_field(body, name, value);
}

static void add_play(const struct mix_client *client, struct bytes *body, const char *amount)
{
    add_field(body, "currency", "EUR");
    add_field(body, "amount", amount);
    add_field(body, "round", client->round);
    add_field(body, "session", client->session);
    add_numbered(body, "game", client->player % GAMES);
}

static void post(const struct mix_client *client, struct load_body *b, const char *path,
                 const char *key, struct bytes *out)
{
    add_numbered(&b->body, "player", client->player);
    bytes_append_u8(&b->body, '}');
    load_body_wrap(b, "POST", path, key, out);
}

static void transact(struct mix_client *client, struct load_body *b, struct bytes *out)
{
    char id[LOAD_ID_LEN + 1] = "", close[128];
    const char *path = close;

    load_body_id(b, id);
    add_field(&b->body, "id", id);
    if (client->step == MIX_BET) {
        path = "/v1/bets";
        memcpy(client->bet, id, sizeof id);
        load_body_id(b, client->round);
        add_play(client, &b->body, "1.00");
    } else if (client->step == MIX_WIN) {
        path = "/v1/wins";
        add_field(&b->body, "bet", client->bet);
        add_play(client, &b->body, "3.20");
    } else if (client->step == MIX_ROLLBACK) {
        path = "/v1/rollbacks";
        add_field(&b->body, "original", client->bet);
        add_field(&b->body, "currency", "EUR");
    } else {
        snprintf(close, sizeof close, "/v1/rounds/%s/close", client->round);
    }
    post(client, b, path, b->load->key, out);
}

void mix_request(struct mix_client *client, struct load_body *b, struct bytes *out)
{
    if (client->resend) {
        return;
    }
    client->resend = true; /* until it has succeeded */
    bytes_clear(&b->body);
    if (client->step == MIX_OPEN_SESSION) {
        client->player = (unsigned)(load_body_random(b) % b->load->players);
        add_field(&b->body, "provider", "demo");
        add_numbered(&b->body, "game", client->player % GAMES);
        post(client, b, "/v1/sessions", b->load->platform_key, out);
    } else if (client->step == MIX_CLOSE_SESSION) {
        char path[128];

        snprintf(path, sizeof path, "/v1/sessions/%s", client->session);
        load_body_wrap(b, "DELETE", path, b->load->platform_key, out);
    } else {
        transact(client, b, out);
    }
}

static enum mix_step after_bet(uint64_t percentile)
{
    if (percentile < ROLLBACK_PERCENT) {
        return MIX_ROLLBACK;
    }
    return percentile < ROLLBACK_PERCENT + WIN_PERCENT ? MIX_WIN : MIX_CLOSE_ROUND;
}

void mix_advance(struct mix_client *client, struct load_body *b, const char *response)
{
    client->resend = false;
    if (client->step == MIX_OPEN_SESSION) {
        bool opened = sscanf(response, "%*[^{]{\"id\":\"%64[^\"]", client->session) == 1;

        client->step = opened ? MIX_BET : MIX_CLOSE_SESSION; /* which counts as failed */
    } else if (client->step == MIX_CLOSE_SESSION) {
        *client = (struct mix_client){.step = MIX_OPEN_SESSION};
    } else if (load_body_random(b) % 100 < RETRY_PERCENT) {
        client->resend = true;
    } else if (client->step == MIX_BET) {
        client->step = after_bet(load_body_random(b) % 100);
    } else if (client->step == MIX_CLOSE_ROUND) {
        client->step = ++client->rounds < ROUNDS_PER_SESSION ? MIX_BET : MIX_CLOSE_SESSION;
    } else {
        client->step = MIX_CLOSE_ROUND;
    }
}
