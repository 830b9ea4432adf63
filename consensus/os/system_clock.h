/* The machine's clocks. Any thread, unless a function says otherwise. */
#ifndef FLORIN_SYSTEM_CLOCK_H
#define FLORIN_SYSTEM_CLOCK_H

#include <stdint.h>

/* This machine's clock in Unix ms: for what is this node's own, never for the ledger. */
uint64_t time_now_ms(void);

/* The same without the offset below, for a time that another program states or checks, as in a
 * signature or a certificate. */
uint64_t time_real_ms(void);

/* Makes this process a node of florin-dev, whose time_now_ms is that far ahead of the machine's
 * clock. Call it before any thread starts. */
void time_set_dev_offset(uint64_t ahead_ms);

/* Whether time_set_dev_offset was called, even with 0. */
bool time_has_dev_offset(void);

/* One that never goes back: for how long something takes. */
uint64_t time_steady_us(void);

#endif
