/* Chooses the bets whose wins are looked up; round_bets.h has the contract.
 *
 * Each bet costs a query. An open bet has no standing win, but may have a reversed one. So the open
 * bets come last, and only if an entry of another round has changed this round. */
#include "api/v1/lookups/round_bets.h"

#include <sys/param.h>

constexpr int FOLLOWED_MAX_BYTES = 1000 * sizeof(uint64_t);

void round_bets_note(struct round_bets *bets, const struct listed *listed)
{
    const struct record *r = listed->record;
    const bool is_open = listed->item.lifecycle == LIFECYCLE_OPEN;
    struct bytes *list = is_open ? &bets->open : &bets->followed;

    if (r->type == COMMAND_BET && r->verdict == VERDICT_APPLIED && list->len < FOLLOWED_MAX_BYTES &&
        (!is_open || listed->item.changed_by != 0)) {
        bytes_append_u64(list, r->seq);
    }
}

const struct bytes *round_bets_followed(struct round_bets *bets)
{
    if (bets->open.len > 0) {
        bytes_append(&bets->followed, bets->open.base,
                     MIN(bets->open.len, FOLLOWED_MAX_BYTES - bets->followed.len));
    }
    return &bets->followed;
}

void round_bets_release(struct round_bets *bets)
{
    bytes_release(&bets->followed);
    bytes_release(&bets->open);
}
