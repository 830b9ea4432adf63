/* Limits on how ledger time may move. See docs/operating/clocks.md. */
#ifndef FLORIN_LEDGER_TIME_H
#define FLORIN_LEDGER_TIME_H

enum {
    /* The largest forward step of ledger time that needs no confirmation by an operator. A clock
     * reset also does nothing unless ledger time is further ahead than this. That second use is a
     * replicated rule of feature level 2, so the value must not change. */
    CLOCK_STEP_MAX_MS = 60000,
    /* How far the time that an operator states may be from a node's system clock. */
    CLOCK_STATED_TOLERANCE_MS = 300000,
};

#endif
