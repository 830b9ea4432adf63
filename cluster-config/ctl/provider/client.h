/* The provider's side of each dialect: builds, signs, sends and retries wallet calls.
 *
 * It is an independent check of the server's adapters, so it must not share parsing or signing
 * code with them. Strings are UTF-8. One thread uses a client at a time. */
#ifndef FLORIN_CTL_PROVIDER_CLIENT_H
#define FLORIN_CTL_PROVIDER_CLIENT_H

#include "cluster-config/ctl/client/client.h"

/* Amounts count 1/100,000 of the currency, the finest unit that all game protocols carry. */
#define PROVIDER_UNIT INT64_C(100000)
#define PROVIDER_CENT INT64_C(1000)

enum { PROVIDER_SCALE = 5, PROVIDER_CALLS_MAX = 32, PROVIDER_TEXT_MAX = 256 };

enum provider_action {
    /* game providers */
    PROVIDER_BALANCE,
    PROVIDER_BET,
    PROVIDER_WIN, /* ends the round; the amount may be zero */
    PROVIDER_ROLLBACK,
    /* gateways */
    PROVIDER_PAYMENT,
    PROVIDER_REFUND,
    PROVIDER_REFUND_FAILED, /* has the id of the refund */
    PROVIDER_DISPUTE,
    PROVIDER_DISPUTE_WON, /* has the id of the dispute */
    /* adyen */
    PROVIDER_DISPUTE_AGAIN, /* a second chargeback, with the id of the dispute */
    PROVIDER_CAPTURE_FAILED,
};

/* Strings are borrowed. A balance needs no id or round, and a gateway no token, game or round. */
struct provider_call {
    enum provider_action action;
    const char *player, *currency, *token, *game, *round, *id;
    const char *original; /* the bet of a win or rollback; the payment of a refund or dispute */
    int64_t amount;       /* not negative; a rollback has that of its bet */
    bool bad_signature;
    bool no_retry;  /* return a retryable error instead of retrying */
    unsigned age_s; /* backdates the timestamp, where one is signed */
};

enum provider_outcome {
    PROVIDER_UNKNOWN, /* no response, or a retryable error */
    PROVIDER_ACCEPTED,
    PROVIDER_REJECTED,
    PROVIDER_INVALID, /* the response violates the protocol */
};

struct provider_result {
    enum provider_outcome outcome;
    char code[PROVIDER_TEXT_MAX];      /* the protocol's status or error code; may be empty */
    char detail[PROVIDER_TEXT_MAX];    /* the wallet's message, or why there is no valid response */
    char wallet_id[PROVIDER_TEXT_MAX]; /* the wallet's own transaction id, if there is one */
    bool has_balance;
    int64_t balance;
};

/* Strings are borrowed until provider_close. */
struct provider_config {
    const char *dialect;
    /* The URL that the provider was given. A path such as "/p/acme/" goes to each endpoint of
     * florinctl in turn. */
    const char *url;
    const char *credential;  /* the secret; or a private key in PEM */
    const char *merchant_id; /* if the protocol has one */
};

enum checklist_suite { SUITE_GAMES, SUITE_PAYMENTS, SUITE_QUEUED_PAYMENTS };
/* The balance that the response to a repeated call must show: that of the first response, the
 * current one, or either. */
enum repeat_balance { REPEAT_EITHER, REPEAT_FIRST, REPEAT_CURRENT };

/* What one protocol prescribes. The strings are its error codes; "" stands for any code. */
struct checklist {
    enum checklist_suite suite;
    const char *bad_signature, *insufficient_funds, *bet_after_rollback;
    const char *expired_token;    /* NULL: the protocol has no token */
    const char *unknown_rollback; /* NULL: a rollback of an unknown bet succeeds */
    enum repeat_balance repeat_balance;
    bool always_rejects_credential; /* wins and rollbacks get `bad_signature` too */
    /* For a day after a change of the secret, a transaction with a wrong credential may get a
     * retryable error instead, because it may repeat a transaction that was applied. */
    bool defers_after_rotation;
    unsigned signature_window_s; /* 0: no time is signed */
};

/* NULL for an unknown dialect. */
const struct checklist *checklist_for(const char *dialect);

/* Whether the dialect's provider signs with a private key instead of a shared secret. */
bool provider_signs_with_key(const char *dialect);

struct provider;

/* `ctl` must outlive the client. Returns NULL and the fault if the configuration is invalid. */
struct provider *provider_open(const struct ctl *ctl, const struct provider_config *config,
                               struct fault *fault);
void provider_close(struct provider *p);

/* Sends up to PROVIDER_CALLS_MAX calls concurrently and waits for all results. By default, a call
 * with an unknown outcome is retried until florinctl's --timeout. */
void provider_send(struct provider *p, const struct provider_call *calls, size_t n,
                   struct provider_result *results);

#endif
