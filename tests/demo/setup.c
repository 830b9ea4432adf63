/* Sets the ceilings, and creates the providers, the gateways, the players and their sessions. Safe
 * to repeat. */
#include <openssl/pem.h>
#include <openssl/rsa.h>
#include <sodium.h>
#include <stdlib.h>

#include "tests/demo/demo.h"

#define MERCHANT_ID "demo-casino"

void demo_must(int exit_code)
{
    if (exit_code != CTL_OK) {
        exit(exit_code);
    }
}

void demo_staff(struct demo *d, const char *method, const char *path, json_t *body)
{
    struct ctl_reply reply = {0};
    int rc = ctl_send(&d->ctl, method, path, body, &reply);

    demo_must(ctl_is_problem(&reply, d->ctl.expected) ? CTL_OK : rc);
    ctl_reply_release(&reply);
}

/* Writes the private key into `pem` and returns the public key. */
static json_t *new_key_pair(char *pem, int size)
{
    EVP_PKEY *key = EVP_RSA_gen(2048);
    BIO *bio = BIO_new(BIO_s_mem());
    char public_pem[1024] = "";

    if (key == NULL || bio == NULL ||
        !PEM_write_bio_PrivateKey(bio, key, NULL, NULL, 0, NULL, NULL) ||
        BIO_read(bio, pem, size - 1) <= 0 || !PEM_write_bio_PUBKEY(bio, key) ||
        BIO_read(bio, public_pem, sizeof public_pem - 1) <= 0) {
        exit(ctl_fail(CTL_UNAVAILABLE, "cannot generate an RSA key"));
    }
    BIO_free(bio);
    EVP_PKEY_free(key);
    return json_string(public_pem);
}

static const char *merchant_of(enum partner p)
{
    return p == SLOTEGRATOR || p == ADYEN ? MERCHANT_ID : NULL;
}

/* Each run sets new credentials, so none has to be kept. */
static json_t *new_settings(struct demo *d, enum partner p)
{
    char *credential = d->partners[p].credential;
    json_t *dialect = json_pack("{ss si ss*}", "name", d->partners[p].name, "overlap_s", 0,
                                "merchant_id", merchant_of(p));

    if (p == HUB88) {
        json_object_set_new(dialect, "public_key",
                            new_key_pair(credential, sizeof d->partners[p].credential));
    } else {
        uint8_t secret[32];

        randombytes_buf(secret, sizeof secret);
        sodium_bin2hex(credential, sizeof d->partners[p].credential, secret, sizeof secret);
        json_object_set_new(dialect, "secret", json_string(credential));
    }
    if (p >= PROVIDERS) {
        return json_pack("{so}", "dialect", dialect);
    }
    return json_pack("{so s[{ss ss}]}", "dialect", dialect, "max_win", "currency", CURRENCY,
                     "amount", provider_decimal(MAX_WIN).text);
}

static void add_partner(struct demo *d, enum partner p)
{
    static const char *const names[] = {"hub88", "evolution", "slotegrator", "beexar",
                                        "qtech", "stripe",    "adyen"};
    const char *collection = p >= PROVIDERS ? "/v1/gateways" : "/v1/providers";
    const struct provider_config config = {names[p], d->partners[p].url, d->partners[p].credential,
                                           merchant_of(p)};
    struct ctl_reply reply = {0};
    struct fault fault;
    const char *url = "";
    char path[64];

    d->partners[p].name = names[p];
    demo_staff(d, "POST", collection, json_pack("{ss ss}", "id", names[p], "profile", "strict"));
    snprintf(path, sizeof path, "%s/%s", collection, names[p]);
    demo_must(ctl_send(&d->ctl, "PATCH", path, new_settings(d, p), &reply));
    json_unpack(reply.body, "{s{ss}}", "dialect", "path", &url);
    snprintf(d->partners[p].url, sizeof d->partners[p].url, "%s", url);
    ctl_reply_release(&reply);
    d->partners[p].client = provider_open(&d->ctl, &config, &fault);
    if (d->partners[p].client == NULL) {
        exit(ctl_fail(CTL_REFUSED, "%s", fault.text));
    }
}

static void add_player(struct demo *d, unsigned n)
{
    static const char *const games[PROVIDERS][3] = {
        [HUB88] = {"gem-slot", "fruit-slot", "pirate-slot"},
        [EVOLUTION] = {"roulette", "blackjack", "baccarat"},
        [SLOTEGRATOR] = {"keno", "scratch-card", "video-poker"},
        [BEEXAR] = {"dice", "crash", "plinko"},
        [QTECH] = {"fishing", "mahjong", "sic-bo"},
    };
    static const char *const countries[] = {"DE", "FI", "IE", "MT", "NL"};
    static const int64_t stakes_in_cents[] = {20, 50, 100, 100, 200, 500, 1000};
    struct demo_player *p = &d->players[n];
    struct ctl_reply reply = {0};
    const char *token = "";

    snprintf(p->id, sizeof p->id, "player-%u", 1001 + n);
    p->provider = n % (n < REGULARS ? PROVIDERS : QTECH);
    p->game = games[p->provider][n % 3];
    p->usual_stake = stakes_in_cents[n % 7] * PROVIDER_CENT;
    demo_staff(d, "POST", "/v1/players",
               json_pack("{ss s[s] s{ss}}", "id", p->id, "currencies", CURRENCY, "metadata",
                         "country", countries[n % 5]));
    int rc =
        ctl_call(&d->ctl, "/v1/sessions",
                 json_pack("{ss ss ss ss}", "player", p->id, "provider",
                           d->partners[p->provider].name, "game", p->game, "currency", CURRENCY),
                 &reply);

    /* A player who was blocked since the last run gets no token, and sits this one out. */
    demo_must(rc == CTL_REFUSED ? CTL_OK : rc);
    json_unpack(reply.body, "{ss}", "token", &token);
    snprintf(p->token, sizeof p->token, "%s", token);
    ctl_reply_release(&reply);
}

void demo_open(struct demo *d)
{
    d->ctl.options.timeout_ms = 60000;
    d->ctl.expected = "already_exists";
    demo_must(ctl_endpoints_resolve(&d->ctl));
    demo_must(ctl_key_resolve(&d->ctl, CTL_OPERATOR));
    demo_must(ctl_http_open(&d->ctl));
    demo_staff(d, "PATCH", "/v1/currencies/" CURRENCY,
               json_pack("{ss ss}", "max_win", provider_decimal(10 * MAX_WIN).text, "max_loss",
                         provider_decimal(MAX_LOSS).text));
    for (enum partner p = 0; p < PARTNERS; p++) {
        add_partner(d, p);
    }
    demo_must(ctl_key_resolve(&d->ctl, CTL_PLATFORM));
    for (unsigned n = 0; n < PLAYERS; n++) {
        add_player(d, n);
    }
}

void demo_close(struct demo *d)
{
    for (enum partner p = 0; p < PARTNERS; p++) {
        provider_close(d->partners[p].client);
    }
    ctl_http_close(&d->ctl);
}
