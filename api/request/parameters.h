/* What stands behind the `?` of a path, read strictly; and percent-encoded ids. */
#ifndef FLORIN_PARAMETERS_H
#define FLORIN_PARAMETERS_H

#include "api/request/exchange.h"

enum { PARAMETER_TEXT_MAX = 600, PARAMETER_LIST_MAX = 16384 };

enum parameter_kind {
    PARAMETER_CONSISTENCY, /* enum ticket_kind; `consistency`: linearizable or stale */
    PARAMETER_NUMBER,      /* uint64_t: a sequence number */
    PARAMETER_BEFORE,    /* uint64_t: the same; never 0, which in a question is "from the newest" */
    PARAMETER_LIMIT,     /* uint32_t: 1 to QUERY_RECORDS_MAX */
    PARAMETER_ID,        /* char[ID_MAX + 1]: an id */
    PARAMETER_LONG_ID,   /* char[ID_MAX + 1]: the id of a transaction, player, round or game */
    PARAMETER_LONG_TEXT, /* char[PARAMETER_LIST_MAX + 1] */
    PARAMETER_LIST,      /* char[PARAMETER_LIST_MAX + 1]: printable UTF-8, not empty */
    PARAMETER_TEXT,      /* char[PARAMETER_TEXT_MAX + 1]: printable UTF-8, possibly empty */
    PARAMETER_PERIOD,    /* the same, for files/period.h: an unencoded `+` is not a space */
    PARAMETER_TIME,      /* uint64_t: Unix ms of an RFC 3339 time or a UTC date, at least 1 */
    PARAMETER_END_TIME,  /* the same, but a date means its last millisecond */
    PARAMETER_PAIR,      /* struct parameter_pair: two ids with a slash between them */
    PARAMETER_FLAG,      /* bool: true or false */
    PARAMETER_HASH,      /* struct parameter_hash: a record's hash in hex */
};

struct parameter_hash {
    bool given;
    uint8_t bytes[HASH_BYTES];
};

struct parameter_pair {
    char first[ID_MAX + 1];
    char second[ID_MAX + 1];
};

struct parameter {
    const char *name;
    enum parameter_kind kind;
    void *out; /* keeps its value when the parameter is absent */
};

/* 0, or -1 with x->problem: an unknown parameter, one that comes twice, or a wrong value. */
int parameters_read(struct exchange *x, const struct parameter *parameters, size_t n);

enum { PARAMETER_PAIR_MAX = 4 * ID_MAX + 3 };

/* Writes what PARAMETER_PAIR reads. A long id becomes `~` and hex, so the text needs no escaping.
 */
void parameters_format_pair(struct slice first, struct slice second,
                            char text[static PARAMETER_PAIR_MAX + 1]);

/* Reads what PARAMETER_HASH does. 0 or -1. */
int parameters_decode_hash(struct slice text, struct parameter_hash *hash);

/* Undoes percent-encoding (a client's library may well encode the colon), and checks. 0 or -1. */
int parameters_decode_id(struct slice text, char id[static ID_MAX + 1]);
int parameters_decode_long_id(struct slice text, char id[static ID_MAX + 1]);

/* A provider's id of any length that fits a request, mapped as its dialect maps it. */
int parameters_decode_foreign_id(struct slice text, char id[static ID_MAX + 1]);
/* Likewise by foreign_id_with_suffix, whose result it returns. */
struct slice parameters_decode_suffixed_id(struct slice text, char id[static RECORD_ID_MAX + 1]);

#endif
