/* Detects that a replica's ledger differs from its leader's; divergence.h has the contract.
 *
 * Raft gives all replicas the same commands, but a bug or damage can still make them decide
 * differently. A replica that went on would serve wrong balances, and could become the leader.
 *
 * A record's hash covers all earlier records, so one equal hash shows that both ledgers are equal
 * up to that seq. A difference is found only when a later entry brings a head that includes it. The
 * check covers only the ledger. A difference in another table, such as a limit, shows only once it
 * changes a record, or in `florinctl verify --replicas`. */
#include "statemachine/divergence.h"

#include <inttypes.h>
#include <sodium.h>

#include "statemachine/machine_private.h"

static char *hash_start(const uint8_t *hash, char hex[static DIVERGENCE_HASH_DIGITS + 1])
{
    return sodium_bin2hex(hex, DIVERGENCE_HASH_DIGITS + 1, hash, DIVERGENCE_HASH_DIGITS / 2);
}

int divergence_check(struct machine *m, const uint8_t head[MACHINE_CHECK_BYTES],
                     struct divergence *d, struct fault *fault)
{
    static const uint8_t start[HASH_BYTES] = {0};
    const uint64_t seq = load_le64(head);
    const uint8_t *ours = start;
    struct record r;

    if (seq > 0 && seq <= m->state.seq) {
        if (state_record(&m->state, seq, &r, fault) != 0) {
            return -1;
        }
        ours = r.hash;
    }
    if (seq <= m->state.seq && memcmp(ours, head + sizeof seq, HASH_BYTES) == 0) {
        if (seq > d->agreed_seq) {
            d->agreed_seq = seq;
        }
        return 0;
    }
    d->index = m->applied.index + 1;
    d->seq = m->state.seq;
    hash_start(m->state.hash, d->hash);
    return 1;
}

int machine_check(struct machine *m, const uint8_t check[MACHINE_CHECK_BYTES], struct fault *fault)
{
    char leader[DIVERGENCE_HASH_DIGITS + 1];
    struct divergence d = {0};
    int rc = divergence_check(m, check, &d, fault);

    if (rc != 1) {
        return rc;
    }
    return fault_set(fault,
                     "this replica differs from its leader before entry %" PRIu64
                     ": its chain ends at seq %" PRIu64 " with hash %s, and lacks the leader's seq "
                     "%" PRIu64 " with hash %s. Nodes that log the same numbers agree with each "
                     "other, and the leader may be the faulty one. Keep every data directory, and "
                     "see " DIVERGENCE_RUNBOOK,
                     d.index, d.seq, d.hash, load_le64(check),
                     hash_start(check + sizeof d.seq, leader));
}
