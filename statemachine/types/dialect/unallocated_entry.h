/* Tells apart the records of type `unallocated`. Each names the payment as its original.
 * Pure; any thread. Slices borrow from the record. */
#ifndef FLORIN_UNALLOCATED_ENTRY_H
#define FLORIN_UNALLOCATED_ENTRY_H

#include "statemachine/types/record.h"

struct unallocated_entry {
    /* COMMAND_REFUND, COMMAND_CHARGEBACK or COMMAND_REVERSAL. COMMAND_UNALLOCATED is the payment
     * itself or, if internal, its assignment or handover. */
    enum command_type acts_as;
    bool internal; /* a booking by staff, or its undoing: the gateway does not list it */
    /* Of a gateway's refund or chargeback. The record moves less if staff had booked a part. */
    struct slice full_amount;
    /* The id that a reversal undoes. Level 2 did not keep one that exceeds 120 bytes. */
    struct slice reversed;
};

struct unallocated_entry unallocated_entry_of(const struct record *r);

#endif
