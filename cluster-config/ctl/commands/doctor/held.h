/* Adds up held wins, and reports them. Pure functions, for any thread. */
#ifndef FLORIN_CTL_DOCTOR_HELD_H
#define FLORIN_CTL_DOCTOR_HELD_H

#include "cluster-config/ctl/commands/doctor/diagnosis.h"

/* Adds `wins`, a page of GET /v1/held-wins, to the object `held`. That object gets the members
 * `count`, `oldest_at`, and `sums` with an amount for each currency. It keeps no player's data. */
void held_add_page(json_t *held, const json_t *wins);

/* Judges the fact `held`. */
void doctor_check_held(struct diagnosis *e);

#endif
