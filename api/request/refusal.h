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

/* A play's outcome does not say if it left a record. With this problem, a bet always does. */
bool refusal_records_bet(const struct problem *problem);

/* True if the request may succeed later as it is, or may have succeeded already. */
bool refusal_is_temporary(const struct problem *problem);
/* Whether a change of settings or funds can make the same win or rollback of a play succeed. */
bool refusal_has_remedy(const struct problem *problem, bool names_original);

/* The class of an authenticated request that has failed. */
enum refusal_class refusal_class_of(const struct problem *problem, bool owed, bool read);

/* With x->problem or, if there is none, as an event that was acknowledged and ignored. */
void refusal_note(const struct exchange *x, const struct refused_request *request);

/* Appends the transaction ids in a body, which may be NULL, as fields for refusal_field_take. */
void refusal_ids(const struct value *body, const struct safe_fields *safe, struct bytes *out);
/* Likewise for a request under /v1. A body above 16 KiB is not parsed again, so a large batch has
 * none. */
void refusal_native_ids(const struct exchange *x, struct bytes *out);

/* The wins and rollbacks in a body under /v1, or in an item of a batch. Those that share an atomic
 * transaction or a play with a bet do not count: they fail with a bet that lacks funds. */
unsigned refusal_count_owed(const struct value *body);

/* These three also count x->unpaid. The first is for any request under /v1 that has failed. */
void refusal_note_native(struct exchange *x);
/* For an item of a batch that could not be read, or that the ledger has rejected. */
void refusal_note_item(struct exchange *x, const struct value *item, const struct problem *problem);
void refusal_note_command(struct exchange *x, const struct command *c,
                          const struct problem *problem);

#endif
