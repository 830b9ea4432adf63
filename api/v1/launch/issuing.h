/* Issues and cancels recorded free rounds at their provider.
 *
 * An attempt is committed before its request leaves, and only if nobody has made one since the
 * rounds were read. So every node knows when a request may be under way, and the issuer's
 * `repetition` decides whether another may follow. docs/integrating/free-rounds.md has the cases.
 *
 * Worker threads. Functions that return int return 0, or -1 with x->problem. */
#ifndef FLORIN_V1_LAUNCH_ISSUING_H
#define FLORIN_V1_LAUNCH_ISSUING_H

#include "api/dialect/issuer.h"
#include "api/launch/uplink.h"

/* Starts as {x}, and ends with issuing_release. */
struct issuing {
    struct exchange *x;
    struct free_rounds rounds; /* after issuing_read, it borrows from `row` */
    struct bytes row;

    /* Set by issuing_connect. */
    struct endpoint *endpoint;
    const struct issuer *issuer;
    struct uplink *uplink; /* with a slot */
    unsigned timeout_ms;   /* of each call */

    struct offers offers;
    const struct offer *offer;    /* for these rounds, or NULL */
    uint64_t end_ms;              /* of these rounds at the provider; set with `offer` */
    char provider_id[ID_MAX + 1]; /* from the last reply that had one */
    struct fault fault;           /* why the last call proved nothing */
};

void issuing_release(struct issuing *job);

/* Sets job->rounds. Without a player, it looks on every shard. */
int issuing_read(struct issuing *job, struct slice id, struct slice player);

/* These need the provider, game and currency of job->rounds. */
int issuing_connect(struct issuing *job);
/* The caller releases the response. job->fault says what is wrong if it proves nothing. */
void issuing_call(struct issuing *job, provider_request_fn *build, struct slice cursor,
                  struct provider_response *response);
int issuing_fetch_offers(struct issuing *job);
/* Sets job->offer to one with their stake and number, and job->end_ms. */
int issuing_choose_offer(struct issuing *job);

/* After 0, job->rounds are issued or cancelled. */
int issuing_finish(struct issuing *job);
/* `forced`: staff vouch that the player cannot play them, if the provider does not say. */
int issuing_cancel(struct issuing *job, bool forced);

#endif
