/* A history: what clients asked and were answered, and what was done to the cluster meanwhile.
 *
 * The text is Jepsen's: one EDN map a line, {:type :invoke|:ok|:fail|:info, :f, :value, :process,
 * :time (ns), :index}. The first comment of recorder.c has the fields of each operation. Here an
 * invocation and its end are one struct call. A process does one thing at a time; one that ended in
 * :info is gone.
 *
 * Every text of a call is a ref into the history's own text, which must outlive it: a call is
 * small, and millions fit in memory. Plain data, one thread. */
#ifndef FLORIN_HISTORY_H
#define FLORIN_HISTORY_H

#include "statemachine/types/command.h"

enum {
    LINE_BYTES_MAX = 65536,
    PROCESSES_MAX = 1 << 22,
    NODES_MAX = 64,
};

/* A piece of the history's text, which is at most 4 GiB. Zero length: absent. */
struct ref {
    uint32_t at, len;
};

enum fn {
    FN_BET,
    FN_WIN,
    FN_ROLLBACK,
    FN_DEPOSIT,
    FN_WITHDRAW,
    FN_CONFIRM,
    FN_CANCEL,
    FN_CLOSE,
    FN_ATOMIC,
    FN_CHARGEBACK,
    FN_REFUND,
    FN_REVERSE, /* of a chargeback or refund */
    FN_SETTLE,  /* of a round of STRICT_PROVIDER, by the platform */
    FN_BONUS,   /* grants one */
    FN_FORFEIT,
    FN_VOID,    /* of a bet of STRICT_PROVIDER, by the platform */
    FN_RELEASE, /* of such a bet's held win */
    FN_RESOLVE, /* takes a version of their play; its `original` is the seq of the win */
    FN_BALANCE, /* reads from here on */
    FN_TRANSACTION,
    FN_LEDGER,
    FN_COUNT,
};
const char *fn_name(enum fn f);
static inline bool fn_is_read(enum fn f)
{
    return f >= FN_BALANCE;
}

/* Whether the call has no id of its own and happens at most once for its `original`. */
static inline bool fn_ends_original(enum fn f)
{
    return f == FN_CONFIRM || f == FN_CANCEL || f == FN_REVERSE;
}

/* Whether staff act on a provider's transaction. The entry's id is ORIGINAL:FN. */
static inline bool fn_reviews(enum fn f)
{
    return f == FN_VOID || f == FN_RELEASE || f == FN_RESOLVE;
}

static inline bool fn_takes_back_deposit(enum fn f)
{
    return f == FN_CHARGEBACK || f == FN_REFUND;
}

/* The provider with settlement "once" and shortfall "debt". */
#define STRICT_PROVIDER "strict"
/* Beexar, with shortfall "debt". All other providers have the default policy. */
#define DIALECT_PROVIDER "studio"
#define DIALECT_GAME     "slots"
/* It lacks shared_ids. The platform reports its payments, and it also reports some deposits. */
#define PLAIN_GATEWAY "bank"
/* Stripe, with shared_ids. The calls of the second are in no history. */
#define DIALECT_GATEWAY     "psp"
#define UNALLOCATED_GATEWAY "till"

enum ending { END_UNKNOWN, END_OK, END_FAIL }; /* unknown: :info, or no end at all */

/* What one ledger entry may come of: a call has one, an atomic one has one for each item. Of a read
 * it holds the answer: the transaction; the balance in got_balance; the last entry of a page. */
struct part {
    uint32_t call;
    enum command_type type; /* zero of a read */
    enum win_kind kind;
    bool negative; /* adjust */
    bool answered; /* it has a seq */
    bool replayed;
    bool replay_told; /* the answer says whether it is one */
    struct ref id, amount, original, bet;
    uint64_t seq;
    struct ref got_amount, got_balance, got_balance_now, got_hash, got_outcome;
    struct ref got_available, got_debt;
};

struct call {
    int64_t invoked_ns, ended_ns; /* ended: INT64_MAX when nothing came */
    struct ref invoke_line, end_line;
    uint32_t process, node;
    enum fn f;
    enum ending end;
    bool stale;         /* a read that asked for consistency=stale */
    bool dialect;       /* it went to a dialect's endpoint */
    struct ref payment; /* FN_REVERSE through a dialect: the deposit */
    struct ref provider, id, player, currency, round, game, session, gateway, error;
    uint64_t from, limit, count;  /* FN_LEDGER */
    uint64_t wagering, expires_s; /* FN_BONUS, these four */
    struct ref spend, max_conversion;
    struct ref version; /* FN_RESOLVE */
    uint32_t first_part, n_parts;
};

/* What was done to the cluster, or seen of it. */
struct event {
    int64_t time_ns;
    struct ref f, what, line; /* f: "start-kill", "stop-kill", "leader", "healed" ... */
    uint64_t nodes;           /* bit n: node n */
    uint32_t node;            /* :leader */
    uint64_t term;            /* :leader */
    int64_t within_ms;        /* :healed */
};

struct history {
    struct slice text;
    struct call *calls;
    struct part *parts;
    struct event *events;
    size_t n_calls, n_parts, n_events, n_lines;
    struct bytes calls_, parts_, events_;
};

void history_init(struct history *h);
void history_release(struct history *h);

/* 0, or -1 with the fault "line N: ...". The text is borrowed until the release. */
int history_parse(struct history *h, struct slice text, struct fault *fault);

static inline struct slice history_text(const struct history *h, struct ref r)
{
    return (struct slice){r.len == 0 ? NULL : h->text.base + r.at, r.len};
}

/* The end as far as order is concerned: an unknown call may take effect at any later time. */
static inline int64_t call_done_ns(const struct call *c)
{
    return c->end == END_OK ? c->ended_ns : INT64_MAX;
}

#endif
