/* Puts a provider's or gateway's request into the refusal log, unless it left a ledger entry.
 *
 * Only fields that are named as safe are kept: never a whole body, a header or the query. Call
 * these on the request's worker thread, once the response is in x->out. */
#ifndef FLORIN_REQUEST_REFUSAL_H
#define FLORIN_REQUEST_REFUSAL_H

#include "api/metrics/refusal_log.h"
#include "api/request/exchange.h"

/* The fields of a protocol that may be kept. None may ever hold a secret or a session's token.
 *
 * Each member is NULL, or paths with commas between them, such as "id,game.id". A path passes
 * through lists, and ends at a text, a number or a boolean. */
struct safe_fields {
    const char *ids; /* of transactions, the request's own first. Search finds these and `round` */
    const char *player, *round;
    const char *others;
    const char *response; /* the protocol's own error codes */
};

struct refused_request {
    struct slice principal;
    enum role role;
    enum refusal_class class;
    const char *call;         /* static */
    const struct value *body; /* may be NULL; ignored if the caller is not authenticated */
    const struct safe_fields *safe;
};

/* False if the ledger has recorded the rejection, or was only asked about it. */
bool refusal_is_unrecorded(const struct problem *problem);

/* The class of an authenticated request that has failed. */
enum refusal_class refusal_class_of(const struct problem *problem, bool owed, bool read);

/* With x->problem or, if there is none, as an event that was acknowledged and ignored. */
void refusal_note(const struct exchange *x, const struct refused_request *request);

/* After any request under /v1 has failed. */
void refusal_note_native(const struct exchange *x);
/* For an item of a batch that could not be read, or that the ledger has rejected. */
void refusal_note_item(const struct exchange *x, const struct value *item,
                       const struct problem *problem);
void refusal_note_command(const struct exchange *x, const struct command *c,
                          const struct problem *problem);

#endif
