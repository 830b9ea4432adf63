/* The table that describes every command type: its name, fields and feature level and, for money
 * commands, the roles, accounts and limits involved. Constant data; any thread. */
#ifndef FLORIN_COMMAND_SPEC_H
#define FLORIN_COMMAND_SPEC_H

#include "statemachine/base/feature_level.h"
#include "statemachine/types/record.h"

/* One bit for each key of enum field_key. */
typedef unsigned __int128 field_set;

/* The direction in which a record's amount moves. Bonus postings and the repayment of debt are not
 * part of that amount. */
enum flow {
    FLOW_UNRECORDED = 0, /* no ledger record has this type */
    FLOW_NONE,
    FLOW_FROM_PLAYER,
    FLOW_TO_PLAYER,
    FLOW_EITHER,
};

/* What a money command counts against its sender's allowance, which is the amount that one person
 * may move in a day without an approval. */
enum charge_kind {
    CHARGE_UNSTATED = 0,
    CHARGE_NOT_STAFF, /* no platform key can send it */
    CHARGE_NOTHING,
    CHARGE_RECORDS,   /* the sum of what its applied records move, hold or release */
    CHARGE_LARGEST,   /* the largest of those amounts, as its records are parts of one movement */
    CHARGE_UNBOUNDED, /* it commits to an unknown amount, which no allowance covers */
};

/* Classifies a command for a restored cluster that is not open yet. While that cluster is closed,
 * TRAFFIC_SESSION and TRAFFIC_EXTERNAL must wait (reopening/phase.h). */
enum traffic {
    TRAFFIC_ADMIN,    /* never waits; this includes a merge, although that moves money */
    TRAFFIC_SESSION,  /* lets a player play */
    TRAFFIC_STAFF,    /* money that staff may book while the cluster is closed */
    TRAFFIC_EXTERNAL, /* all other money */
};

/* When a successful command raises its player's revision (statemachine/revision.h). */
enum revises {
    REVISES_NEVER = 0,
    REVISES_IF_APPLIED, /* it names its player, and need not book a record */
    REVISES_IF_BOOKED,
    REVISES_IF_BOOKED_BY_PERSON, /* a payment: it has a person's key or if_revision */
};

struct command_spec {
    field_set needs; /* required fields; empty if only records have this type */
    field_set may_have;
    field_set since[FEATURE_LEVEL_MAX + 1]; /* the optional fields that each later level adds */
    const char *name;
    unsigned level; /* the feature level that introduced the type */
    enum traffic traffic;
    enum revises revises;
    bool (*valid)(const struct command *c); /* a further check, usually of the payload; or NULL */
    /* The error if `valid` fails. NULL stands for "the payload is malformed". */
    const char *invalid;
    bool catalogue;   /* only the home shard accepts it; the others copy its effect */
    bool makes_grant; /* its id names a grant, and is claimed across shards */
    /* The command does not record its sender, so the API writes an audit event before it submits
     * the command for a member of staff. */
    bool leaves_no_trace;
    /* While a restored cluster reopens, a rejection of this command is returned as it is. It is not
     * deferred and listed for staff, as that of a resent transaction is. */
    bool never_deferred;
    unsigned preview_level; /* from which its dry run returns effects (staff/effects.h); or 0 */

    /* Money commands. */
    bool records_key;    /* the record names the API key even if no reason is given */
    bool bulk;           /* above the allowance it is rejected, and does not wait for an approval */
    bool acts_on_round;  /* the id in its route's path is a round's */
    bool needs_backfill; /* it reads indexes that an upgrade fills in the background */
    unsigned roles;      /* bit `1 << role` for each role that money_principal accepts by default */
    unsigned limits;     /* bit `1 << kind` for each kind of limit that may reject it */
    enum flow flow;
    enum charge_kind charge;
    enum account_kind counterparty;
    const char *house_account; /* with ACCOUNT_HOUSE */
    /* Set if the id of the command's record is derived, normally from the original's id, so that
     * the command happens only once for that id. A colon and this word are appended, as in
     * "w1:confirm". */
    const char *id_suffix;
};

/* NULL if there is no such type. */
const struct command_spec *command_spec(enum command_type type);

/* Every field that the type may have, at any level. */
field_set command_spec_fields(const struct command_spec *spec);

/* Whether a dry run of the command is a preview (statemachine/preview.h) at this level. That of a
 * deposit is one only if it is a person's, and so has `fenced`. A cashier's dry run asks whether a
 * new deposit may be taken, which a preview would not tell after a restore. */
static inline bool command_has_preview(const struct command *c, unsigned level)
{
    const unsigned from = command_spec(c->type)->preview_level;

    return from != 0 && level >= from && (c->type != COMMAND_DEPOSIT || c->fenced.len > 0);
}

#endif
