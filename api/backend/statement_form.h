/* What reconciliation has to know about the statements of a dialect's provider or gateway. */
#ifndef FLORIN_STATEMENT_FORM_H
#define FLORIN_STATEMENT_FORM_H

#include "statemachine/types/record.h"

struct listed_id {
    struct slice id; /* borrows from the record */
    bool continues;  /* the record is a further part of a row that another record starts */
    bool uncaptured; /* a refund that the statement may instead leave out of its payment */
};

struct statement_form {
    /* The id under which a statement lists the record. Pure. NULL: the dialect derives no ids. */
    struct listed_id (*id_of)(const struct record *r);
    bool lists_unrecorded_zero_bets;
    /* Recognizes a wrong report by one of its ids, and returns static advice, or else NULL. Pure.
     * May be NULL. */
    const char *(*wrong_report)(struct slice id);
};

#endif
