/* Checks that the position at which a reader resumes is part of this cluster's history.
 *
 * Each ledger entry and audit event has a hash that covers all earlier ones in the same log, so one
 * matching hash shows that the reader has followed this history up to that point.
 *
 * Without a hash, resume_check_ledger shows only that the seq exists. Once a restored cluster has
 * booked new entries past that seq, such a reader is accepted and continues in another history
 * unawares. A reader that must notice a restore has to send the hash. */
#include "api/v1/resume.h"

#include "api/request/submit.h"

/* Returns 1 with the hash of the ledger entry or audit event, 0 if there is none, or -1. */
static int read_hash(struct exchange *x, enum ticket_kind kind, enum query_type type,
                     uint64_t number, uint8_t hash[static HASH_BYTES])
{
    const struct query q = {.type = type, .seq = number, .limit = 1};
    struct ticket *held;
    struct answer a;
    struct record record;
    struct action action;
    struct fault fault;

    if (reads_ask(x, kind, &q, &held, &a) != 0) {
        return -1;
    }
    int found = type == QUERY_LEDGER ? answer_next_record(&a, &record, &fault)
                                     : answer_next_action(&a, &action, &fault);

    if (found == 1) {
        memcpy(hash, type == QUERY_LEDGER ? record.hash : action.hash, HASH_BYTES);
    }
    ticket_release(held);
    return found >= 0 ? found : problem_set(&x->problem, PROBLEM_INTERNAL, "%s", fault.text);
}

static int check(struct exchange *x, enum query_type type, uint64_t last,
                 const struct parameter_hash *expected)
{
    uint8_t hash[HASH_BYTES] = {0}; /* both chains start with zeros */
    int found = last == 0 ? 1 : read_hash(x, TICKET_STALE_QUERY, type, last, hash);

    if (found == 0) {
        found = read_hash(x, TICKET_QUERY, type, last, hash);
    }
    if (found < 0) {
        return -1;
    }
    if (found == 1 && (!expected->given || memcmp(hash, expected->bytes, HASH_BYTES) == 0)) {
        return 0;
    }
    return problem_set(&x->problem, PROBLEM_HISTORY_CHANGED,
                       "%s %llu %s: this cluster was restored to an earlier point, or is another "
                       "cluster. Resume after the last one whose hash still matches.",
                       type == QUERY_LEDGER ? "Ledger entry" : "Audit event",
                       (unsigned long long)last, found ? "has another hash" : "does not exist");
}

int resume_check_ledger(struct exchange *x, uint64_t last, const struct parameter_hash *hash)
{
    return check(x, QUERY_LEDGER, last, hash);
}

int resume_check_from(struct exchange *x, enum query_type type, uint64_t from,
                      const struct parameter_hash *prev_hash)
{
    if (!prev_hash->given) {
        return 0;
    }
    return from == 0 ? problem_set(&x->problem, PROBLEM_MALFORMED,
                                   "prev_hash: requires the parameter from, at least 1")
                     : check(x, type, from - 1, prev_hash);
}
