/* Issues and cancels, at their provider, free rounds that the ledger has recorded.
 *
 * A call to a provider can fail without showing whether it took effect, and a blind retry could
 * give the player the rounds twice. So each attempt is committed before its request is sent, and
 * only if nobody has made another attempt since the rounds were read. Every node can thus tell from
 * the rounds' status whether a request may be under way:
 *
 *   pending       no request has been sent, or the provider has refused it
 *   unconfirmed   a request may have reached the provider
 *   issued        the provider has confirmed the rounds
 *   cancelled     the rounds are cancelled for good
 *
 * A retry first looks the rounds up, if the provider allows that. If unconfirmed rounds are not
 * found, the issuer's `repetition` decides whether the request is sent again:
 *
 *   REPEAT_FREELY      at once, because the provider recognizes a repeat
 *   REPEAT_IF_ABSENT   once the last request can no longer be under way
 *   REPEAT_NEVER       never; staff check with the provider, and cancel with force
 *
 * docs/integrating/free-rounds.md has each provider's cases. Worker threads; calls block. Functions
 * that return int return 0, or -1 with x->problem. */
#ifndef FLORIN_V1_LAUNCH_ISSUING_H
#define FLORIN_V1_LAUNCH_ISSUING_H

#include "api/dialect/issuer.h"
#include "api/launch/upstream.h"

/* One request's work on one grant of free rounds. Initialize it as {x}, and end it with
 * issuing_release. */
struct issuing {
    struct exchange *x;
    struct free_rounds rounds; /* after issuing_read, it borrows from `row` */
    struct bytes row;

    /* Set by issuing_connect. */
    struct endpoint *endpoint;
    const struct issuer *issuer;
    struct upstream *upstream; /* set while the job holds one of its slots */
    unsigned timeout_ms;       /* of each call */

    struct offers offers;
    const struct offer *offer;    /* for these rounds, or NULL */
    uint64_t end_ms;              /* for struct rounds_order; set with `offer` */
    char provider_id[ID_MAX + 1]; /* from the last reply that had one */
    struct fault fault;           /* why the last call proved nothing */
};

void issuing_release(struct issuing *job);

/* Reads job->rounds from the ledger. If `player` is empty, the id alone finds the shard. */
int issuing_read(struct issuing *job, struct slice id, struct slice player);

/* Finds the provider, and takes a slot for calls to it, unless the job has one. This function and
 * the next three need at least the provider, game and currency of job->rounds. */
int issuing_connect(struct issuing *job);
/* Makes one call to the provider. The caller releases *response. job->fault is always set, for the
 * caller to report if the response proves nothing. */
void issuing_call(struct issuing *job, provider_request_fn *build, struct slice cursor,
                  struct provider_response *response);
int issuing_fetch_offers(struct issuing *job);
/* Sets job->offer to an offer that allows the rounds' stake and number, and sets job->end_ms. */
int issuing_choose_offer(struct issuing *job);

/* Issues the rounds, unless that has been done. After 0, job->rounds are issued or cancelled. */
int issuing_finish(struct issuing *job);
/* Cancels the rounds at the provider, and then in the ledger. With `forced`, staff vouch that the
 * player cannot play the rounds, so the provider's confirmation is not needed. Even then, the call
 * fails if the provider shows that the player has begun the rounds or will be offered them again,
 * or if a request may still be under way. Neither is checked if issuing_connect finds no provider
 * to call, such as a disabled one: a forced cancellation is then recorded at once. */
int issuing_cancel(struct issuing *job, bool forced);

#endif
