/* memmem */
#define _GNU_SOURCE

#include "tests/bench/load/load_body.h"

#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>

enum { ID_DIGITS = LOAD_ID_LEN / 2, UUID_LEN = 36, GAMES = 200 };

void load_body_init(struct load_body *b, const struct load *load)
{
    struct timespec t;

    clock_gettime(CLOCK_REALTIME, &t);
    *b = (struct load_body){.load = load};
    b->run = (uint64_t)t.tv_sec * 1000000000 + (uint64_t)t.tv_nsec;
    b->random = b->run | 1;
    bytes_init(&b->body);
    if (load->work == LOAD_ETCD) {
        b->revisions = calloc(load->players, sizeof *b->revisions);
        if (b->revisions == NULL) {
            abort();
        }
    }
}

void load_body_release(struct load_body *b)
{
    bytes_release(&b->body);
    free(b->revisions);
}

uint64_t load_body_random(struct load_body *b)
{
    /* xorshift64: plenty for choosing players. */
    b->random ^= b->random << 13;
    b->random ^= b->random >> 7;
    b->random ^= b->random << 17;
    return b->random;
}

static void put_hex(char text[static ID_DIGITS], uint64_t v)
{
    int i;

    for (i = ID_DIGITS - 1; i >= 0; i--, v >>= 4) {
        text[i] = "0123456789abcdef"[v & 15];
    }
}

/* 32 characters, as random as a UUID's to whoever keeps them in order, and never twice. */
void load_body_id(struct load_body *b, char id[static LOAD_ID_LEN])
{
    uint64_t number = ++b->made;

    put_hex(id, (b->run + number) * UINT64_C(0x9e3779b97f4a7c15));
    put_hex(id + ID_DIGITS, b->run + number);
}

static size_t make_player(struct load_body *b, char name[static 16])
{
    return (size_t)snprintf(name, 16, "p%u", (unsigned)(load_body_random(b) % b->load->players));
}

static void put(struct bytes *out, const char *text)
{
    bytes_append(out, text, strlen(text));
}

static void json_bet(struct load_body *b, struct bytes *out, bool with_type)
{
    char id[2 * ID_DIGITS], name[16];
    size_t name_len = make_player(b, name);

    load_body_id(b, id);
    put(out, with_type ? "{\"type\":\"bet\",\"id\":\"" : "{\"id\":\"");
    bytes_append(out, id, sizeof id);
    put(out, "\",\"player\":\"");
    bytes_append(out, name, name_len);
    put(out, "\",\"currency\":\"EUR\",\"amount\":\"0.01\"}");
}

static void put_uuid(struct bytes *out, const char digits[static LOAD_ID_LEN])
{
    char *text = (char *)bytes_room(out, UUID_LEN);

    for (int i = 0; i < UUID_LEN; i++) {
        text[i] = i == 8 || i == 13 || i == 18 || i == 23 ? '-' : *digits++;
    }
    out->len += UUID_LEN;
}

enum { REFUSED_PERCENT = 2, ROLLED_BACK_PERCENT = 1 }; /* of the bets */

enum round_end { ROUND_WON, ROUND_ROLLED_BACK, ROUND_REFUSED };

static enum round_end draw_round_end(struct load_body *b)
{
    const uint64_t percent = b->load->with_mishaps ? load_body_random(b) % 100 : 100;

    if (percent < REFUSED_PERCENT) {
        return ROUND_REFUSED;
    }
    return percent < REFUSED_PERCENT + ROLLED_BACK_PERCENT ? ROUND_ROLLED_BACK : ROUND_WON;
}

struct round {
    uint64_t player, game;
    char ids[3][LOAD_ID_LEN]; /* of the bet, of what follows it, and of the round */
};

/* Both halves of each id are random. */
static struct round draw_round(struct load_body *b)
{
    struct round round = {.player = load_body_random(b) % b->load->players};

    round.game = load_body_random(b) % GAMES;
    for (int i = 0; i < 3; i++) {
        load_body_id(b, round.ids[i]);
        put_hex(round.ids[i] + ID_DIGITS, load_body_random(b));
    }
    return round;
}

/* Ends item `i` of the round, whose type and amount are written. */
static void json_round_item(const struct round *round, int i, bool is_rollback, struct bytes *out)
{
    put(out, ",\"id\":\"");
    put_uuid(out, round->ids[i]);
    if (is_rollback) {
        put(out, "\",\"original\":\"");
        put_uuid(out, round->ids[0]);
    } else {
        put(out, "\",\"round\":\"");
        put_uuid(out, round->ids[2]);
        put(out, "\",\"game\":\"game-");
        bytes_append_decimal(out, round->game);
    }
    put(out, "\",\"player\":\"p");
    bytes_append_decimal(out, round->player);
    put(out, "\",\"currency\":\"EUR\"}");
}

/* A bet and what follows it. Returns the number of items. */
static int json_round(struct load_body *b, struct bytes *out)
{
    const struct round round = draw_round(b);
    const enum round_end end = draw_round_end(b);
    const bool is_rollback = end == ROUND_ROLLED_BACK;

    put(out, "{\"type\":\"bet\",\"amount\":");
    put(out, end == ROUND_REFUSED ? "\"100000000\"" : "\"1.00\"");
    json_round_item(&round, 0, false, out);
    if (end == ROUND_REFUSED) {
        return 1;
    }
    put(out, is_rollback ? ",{\"type\":\"rollback\"" : ",{\"type\":\"win\",\"amount\":\"0.95\"");
    json_round_item(&round, 1, is_rollback, out);
    return 2;
}

static void pack_text(struct bytes *out, const char *text, size_t len)
{
    if (len < 32) {
        bytes_append_u8(out, (uint8_t)(0xa0 | len));
    } else {
        bytes_append_u8(out, 0xd9);
        bytes_append_u8(out, (uint8_t)len);
    }
    bytes_append(out, text, len);
}

static void pack(struct bytes *out, const char *text)
{
    pack_text(out, text, strlen(text));
}

static void msgpack_bet(struct load_body *b, struct bytes *out, bool with_type)
{
    char id[2 * ID_DIGITS], name[16];
    size_t name_len = make_player(b, name);

    load_body_id(b, id);
    bytes_append_u8(out, with_type ? 0x85 : 0x84);
    if (with_type) {
        pack(out, "type");
        pack(out, "bet");
    }
    pack(out, "id");
    pack_text(out, id, sizeof id);
    pack(out, "player");
    pack_text(out, name, name_len);
    pack(out, "currency");
    pack(out, "EUR");
    pack(out, "amount");
    pack(out, "0.01");
}

static void make_bet(struct load_body *b, struct bytes *out, bool with_type)
{
    if (b->load->msgpack) {
        msgpack_bet(b, out, with_type);
    } else {
        json_bet(b, out, with_type);
    }
}

static void make_batch(struct load_body *b, struct bytes *out)
{
    int i;

    if (b->load->msgpack) {
        bytes_append_u8(out, 0x81);
        pack(out, "transactions");
        bytes_append_u8(out, 0xdc);
        bytes_append_u8(out, (uint8_t)(b->load->batch >> 8));
        bytes_append_u8(out, (uint8_t)b->load->batch);
    } else {
        put(out, "{\"transactions\":[");
    }
    for (i = 0; i < b->load->batch; i++) {
        if (i > 0 && !b->load->msgpack) {
            put(out, ",");
        }
        if (b->load->work == LOAD_ROUNDS && i + 1 < b->load->batch) {
            i += json_round(b, out) - 1;
        } else {
            make_bet(b, out, true);
        }
    }
    if (!b->load->msgpack) {
        put(out, "]}");
    }
}

static void make_read(struct load_body *b, struct bytes *out)
{
    bool stale = b->load->work == LOAD_STALE_READS;
    char name[16];

    make_player(b, name);
    put(out, "GET /v1/players/");
    put(out, name);
    put(out, stale ? "/balances?consistency=stale HTTP/1.1\r\n" : "/balances HTTP/1.1\r\n");
    put(out, "Host: florin\r\nAuthorization: Bearer ");
    put(out, b->load->key);
    put(out, "\r\n\r\n");
}

/* ---- etcd ---- */

static void put_key(struct bytes *out, const char *text, size_t len)
{
    char encoded[128];

    sodium_bin2base64(encoded, sizeof encoded, (const unsigned char *)text, len,
                      sodium_base64_VARIANT_ORIGINAL);
    put(out, "\"key\":\"");
    put(out, encoded);
    put(out, "\"");
}

/* A bet as etcd can do it: if the id is new, and the wallet as this client last saw it, then both
 * are written. The client knows the balance, so that etcd is spared the reading of it. */
static void make_etcd_txn(struct load_body *b, struct bytes *out, unsigned player)
{
    char id[2 * ID_DIGITS], name[24];
    /* Each load has its own wallets, because it does not know the revisions of earlier loads. */
    size_t len = (size_t)snprintf(name, sizeof name, "p%u-%x", player, (unsigned)b->run);

    load_body_id(b, id);
    put(out, "{\"compare\":[{\"target\":\"CREATE\",\"create_revision\":\"0\",");
    put_key(out, id, sizeof id);
    put(out, "},{\"target\":\"MOD\",\"mod_revision\":\"");
    bytes_append_decimal(out, b->revisions[player]);
    put(out, "\",");
    put_key(out, name, len);
    put(out, "}],\"success\":[{\"requestPut\":{\"value\":\"MTAwMDAuMDA=\",");
    put_key(out, name, len);
    put(out, "}},{\"requestPut\":{\"value\":\"MC4wMQ==\",");
    put_key(out, id, sizeof id);
    put(out, "}}]}");
}

static uint64_t etcd_done(struct load_body *b, unsigned player, const char *answer)
{
    static const char field[] = "\"revision\":\"";
    const char *revision = strstr(answer, field);

    /* Not done: two bets of one player met. */
    if (revision == NULL || strstr(answer, "\"succeeded\":true") == NULL) {
        return 0;
    }
    b->revisions[player] = strtoull(revision + sizeof field - 1, NULL, 10);
    return 1;
}

/* ---- any of them ---- */

static const char *path_of(const struct load *load)
{
    if (load->work == LOAD_ETCD) {
        return "/v3/kv/txn";
    }
    return load->batch > 0 ? "/v1/batches" : "/v1/bets";
}

void load_body_wrap(const struct load_body *b, const char *method, const char *path,
                    const char *key, struct bytes *out)
{
    bytes_clear(out);
    put(out, method);
    put(out, " ");
    put(out, path);
    put(out, " HTTP/1.1\r\nHost: localhost");
    if (key != NULL) {
        put(out, "\r\nAuthorization: Bearer ");
        put(out, key);
    }
    put(out, "\r\nContent-Type: application/");
    put(out, b->load->msgpack ? "msgpack" : "json");
    put(out, "\r\nContent-Length: ");
    bytes_append_decimal(out, b->body.len);
    put(out, "\r\n\r\n");
    bytes_append(out, b->body.base, b->body.len);
}

void load_body_request(struct load_body *b, struct bytes *out, unsigned *player)
{
    const struct load *load = b->load;

    bytes_clear(out);
    *player = 0;
    if (load->work == LOAD_READS || load->work == LOAD_STALE_READS) {
        make_read(b, out);
        return;
    }
    bytes_clear(&b->body);
    if (load->work == LOAD_ETCD) {
        *player = (unsigned)(load_body_random(b) % load->players);
        make_etcd_txn(b, &b->body, *player);
    } else if (load->batch > 0) {
        make_batch(b, &b->body);
    } else {
        make_bet(b, &b->body, false);
    }
    const char *key = load->n_keys > 0 ? load->keys[load_body_random(b) % load->n_keys] : load->key;

    load_body_wrap(b, "POST", path_of(load), key, out);
}

/* Appends a bet to `bets`, and its win to `wins` unless that is NULL. */
static void json_late_round(struct load_body *b, struct bytes *bets, struct bytes *wins)
{
    const struct round round = draw_round(b);

    put(bets, "{\"type\":\"bet\",\"amount\":\"1.00\"");
    json_round_item(&round, 0, false, bets);
    put(bets, ",");
    if (wins != NULL) {
        put(wins, "{\"type\":\"win\",\"amount\":\"0.95\",\"bet\":\"");
        put_uuid(wins, round.ids[0]);
        put(wins, "\"");
        json_round_item(&round, 1, false, wins);
        put(wins, ",");
    }
}

void load_body_late_request(struct load_body *b, struct late_wins *wins, struct bytes *out)
{
    const int n_wins = b->load->batch / 2;
    const int n_bets = b->load->batch - (wins->due.len > 0 ? n_wins : 0);

    bytes_clear(&b->body);
    bytes_clear(&wins->owed);
    put(&b->body, "{\"transactions\":[");
    bytes_append(&b->body, wins->due.base, wins->due.len);
    for (int i = 0; i < n_bets; i++) {
        json_late_round(b, &b->body, i < n_wins ? &wins->owed : NULL);
    }
    b->body.len--; /* the last comma */
    put(&b->body, "]}");
    load_body_wrap(b, "POST", path_of(b->load), b->load->key, out);
}

void late_wins_advance(struct late_wins *wins)
{
    const struct bytes paid = wins->due;

    wins->due = wins->owed;
    wins->owed = paid;
}

uint64_t load_body_done(struct load_body *b, unsigned player, const char *answer, size_t len)
{
    static const char code[] = "applied";
    const char *at = answer;
    const char *end = at + len;
    uint64_t done = 0;

    if (b->load->work == LOAD_ETCD) {
        return etcd_done(b, player, answer);
    }
    if (b->load->batch == 0) {
        return 1;
    }
    /* In JSON and in msgpack alike, the word stands once in the answer of an applied item, and
     * nowhere else but in the name of the header Florin-Applied, with a capital letter. */
    while ((at = memmem(at, (size_t)(end - at), code, sizeof code - 1)) != NULL) {
        done++;
        at += sizeof code - 1;
    }
    return done;
}
