/* The checklists of `provider test` and `gateway test`, with which an operator tests a dialect
 * before the provider or gateway connects. florinctl plays that counterpart (provider/client.h),
 * and books real transactions for a test player. One thread.
 *
 * A check is a series of steps. Each step compares three things: what the protocol prescribes, the
 * wallet's response, and the balance in the ledger, read through /v1. After a failed step the rest
 * of that check does nothing. A check that passes leaves the balance as it found it. */
#ifndef FLORIN_CTL_CHECKLIST_H
#define FLORIN_CTL_CHECKLIST_H

#include "cluster-config/ctl/dialect_test/player.h"
#include "cluster-config/ctl/provider/client.h"

struct trial;

struct check {
    const char *name;
    void (*run)(struct trial *t);
};

/* One run of a checklist. All pointers are borrowed. */
struct trial {
    const char *dialect;
    const struct checklist *list;
    struct provider *provider;
    struct test_player *player;
    int64_t balance;      /* what the ledger must show */
    struct fault failure; /* of the current check; empty while it passes */
    const char *skipped;  /* why the current check does not apply, or NULL */
};

/* Each list ends with {0}. If a list's first check fails, its other checks are skipped. */
extern const struct check game_checks[], payment_checks[], queued_payment_checks[];

/* Runs the checks and prints their results. Returns an exit code. */
int checklist_run(struct trial *t);

/* The steps. `what` names the call in a failure's message. `change` is the call's expected effect
 * on the balance, in the unit of provider/client.h. */

struct provider_result step_accepted(struct trial *t, const char *what, struct provider_call call,
                                     int64_t change);
void step_rejected(struct trial *t, const char *what, struct provider_call call, const char *code);
/* The wallet must ask for a retry. */
void step_deferred(struct trial *t, const char *what, struct provider_call call);
/* Sends a call again, whose result was `first`. */
void step_repeated(struct trial *t, const char *what, struct provider_call call,
                   const struct provider_result *first);
/* Sends several copies at once. All must succeed, and the balance must change once. */
void step_concurrent(struct trial *t, const char *what, struct provider_call call, int64_t change);
/* Sends the call with a wrong signature, and also with an old timestamp if the protocol signs a
 * time. No money may move. A win or rollback is owed to the player, so it must get an error that
 * the provider retries, unless the checklist has always_rejects_credential. */
void step_unauthenticated(struct trial *t, struct provider_call call);
/* Fails the check unless `rc`, the exit code of a request to /v1, is CTL_OK. */
void step_require(struct trial *t, const char *what, int rc);

static inline bool trial_failed(const struct trial *t)
{
    return t->failure.text[0] != '\0';
}

#endif
