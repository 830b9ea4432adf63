/* What the parts of the checker share. */
#ifndef FLORIN_CHECK_PRIVATE_H
#define FLORIN_CHECK_PRIVATE_H

#include "jepsen/checks/check.h"

enum { NOBODY = UINT32_MAX };

/* What calls say of ledger entry `seq`, at [seq - 1]. */
struct entry_facts {
    int64_t asked_ns;   /* earliest call that may have made it; INT64_MAX: none */
    int64_t known_ns;   /* earliest end of a call that shows it is there; INT64_MAX: none */
    uint32_t asked_by;  /* call */
    uint32_t known_by;  /* call */
    uint32_t failed_by; /* call that asked for it and was told that it is certainly not applied */
    int64_t asked_again_ns;   /* when the next one asked for it; INT64_MAX: none */
    uint32_t claimed;         /* part that was answered as the first, not a repeat */
    uint32_t answered;        /* part that was answered at all */
    bool single;              /* asked by a call that is not atomic */
    bool whole;               /* of an atomic call that is there as a whole */
    int64_t held_minor;       /* withdrawals and held wins right after it; set by check_rules */
    int64_t review_minor;     /* of that, the held wins; set by check_held */
    int64_t from_bonus_minor; /* the net that a bonus must pay to cash; set by check_bonuses */
};

struct checking {
    struct check *check;
    const struct history *h;
    const struct ledger *l;
    struct entry_facts *facts;
    int64_t *asked_until; /* latest asked_ns of the entries 1 .. seq, at [seq - 1] */
};

/* A new anomaly; NULL when enough of its kind are kept (it is counted). */
struct anomaly *anomaly_add(struct check *c, enum anomaly_kind kind);
/* The same, with its text; calls may be NOBODY and seqs zero: left out. */
void anomaly_tell(struct checking *k, enum anomaly_kind kind, uint32_t call_a, uint32_t call_b,
                  uint64_t seq_a, uint64_t seq_b, const char *format, ...)
    __attribute__((format(printf, 7, 8)));

/* The entry that a call refused as a conflict shows to be there; zero: the call is none, or it is
 * not there. */
uint64_t check_conflict_seq(const struct checking *k, const struct call *c);

static inline bool check_is_expiry(const struct record *r)
{
    return r->type == COMMAND_BONUS_END && r->bonus.state == BONUS_EXPIRED;
}

/* Whether the entry is right without a call of its own in the history: an expiry, a retake, the
 * end of a dialect's round, or a payment that its workload judges. */
bool check_needs_no_call(const struct record *r);

/* Whether the entry is the release or void of a win, by the decision that follows it. */
bool check_is_step_of_version(const struct checking *k, uint64_t seq);

/* First: completes the history, where a dialect's acknowledgement has no seq, from the ledger. */
void check_dialects_resolve(struct checking *k);
void check_answers(struct checking *k);
void check_dialects(struct checking *k); /* after check_answers */
void check_held(struct checking *k);
void check_rules(struct checking *k);    /* after check_held */
void check_bonuses(struct checking *k);  /* after check_rules */
void check_disputes(struct checking *k); /* after check_bonuses */
void check_order(struct checking *k);
void check_reads(struct checking *k);

/* Reports that the record breaks a rule, unless `ok`. */
static inline void check_require(struct checking *k, const struct record *r, bool ok,
                                 uint64_t other_seq, const char *why)
{
    if (!ok) {
        anomaly_tell(k, ANOMALY_BROKEN_RULE, NOBODY, NOBODY, other_seq, r->seq,
                     "%s %.*s of %.*s is %s: %s", command_type_name(r->type), (int)r->id.len,
                     r->id.base, (int)r->principal.len, r->principal.base, verdict_code(r->verdict),
                     why);
    }
}

#endif
