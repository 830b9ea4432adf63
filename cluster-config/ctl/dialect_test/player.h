/* The test player of a checklist, managed through /v1 with a platform key. One thread. Amounts are
 * in the unit of provider/client.h. Functions return an exit code, after printing any error. */
#ifndef FLORIN_CTL_CHECKLIST_PLAYER_H
#define FLORIN_CTL_CHECKLIST_PLAYER_H

#include "cluster-config/ctl/provider/client.h"
#include "cluster-config/ctl/provider/text.h"

#define TEST_GAME "florinctl-test"

struct test_player {
    struct ctl *ctl;
    char id[PROVIDER_TEXT_MAX], currency[PROVIDER_TEXT_MAX];
    char session[PROVIDER_TEXT_MAX], token[PROVIDER_TEXT_MAX];
    json_int_t scale;
    bool temporary; /* created for this run */
};

/* Takes --player and --currency. The defaults are a temporary player and a currency that
 * `principal`, the provider or gateway, may use. Call test_player_close even after a failure. */
[[nodiscard]] int test_player_open(struct test_player *p, struct ctl *ctl, const json_t *principal);

/* Opens a session. Funds a temporary player; any other must have enough money. */
int test_player_launch(struct test_player *p, const char *provider);
int test_player_end_session(struct test_player *p);

/* The available balance. It is small enough that adding a stake cannot overflow. */
int test_player_balance(const struct test_player *p, int64_t *balance);

/* Ends the session. Empties and closes a temporary player. */
int test_player_close(struct test_player *p);

#endif
