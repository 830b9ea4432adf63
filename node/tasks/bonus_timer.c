/* Makes an idle cluster book the bonuses that have expired; bonus_timer.h has the contract.
 *
 * No expiry is booked while a restored cluster is closed, or lets providers resend the transactions
 * that the restore has lost, so the timer does nothing then. Nor is an expiry booked without a
 * leader.
 *
 * The command names no bonus. Ledger time decides what expires, so a command that comes early or
 * twice does no harm. Nobody waits for the outcome: if the expiry is still due, the timer submits
 * again. */
#include "node/tasks/bonus_timer.h"

#include "statemachine/types/command.h"

constexpr int RETRY_MS = 1000;

static void submit(struct gate *gate)
{
    const struct command command = {.type = COMMAND_BONUS_EXPIRE};
    struct ticket *t = ticket_new(TICKET_COMMANDS);
    struct bytes encoded = {0};

    command_encode(&command, &encoded);
    frame_append(&t->in, encoded.base, encoded.len);
    bytes_release(&encoded);
    t->n_commands = 1;
    gate_hand_in(gate, t, RETRY_MS);
    ticket_release(t);
}

void bonus_timer_advance(struct bonus_timer *timer, const struct machine *machine,
                         const struct replica *replica, struct gate *gate, struct bonus_clocks now)
{
    const struct driver *driver = replica_driver(replica);
    uint64_t due_ms = machine_next_expiry_ms(machine), applied = replica_applied_index(replica);
    /* If an entry has been applied since the last submission, and more bonuses are due by ledger
     * time, submit again at once. Otherwise wait for RETRY_MS: the last command may be lost, or
     * ledger time may not follow this node's clock yet. */
    bool has_backlog = applied != timer->applied_index && due_ms <= machine_clock_ms(machine);

    if ((has_backlog || (due_ms <= now.unix_ms && now.monotonic_ms >= timer->retry_at_ms)) &&
        driver_is_leader(driver) && driver_last_index(driver) == applied) {
        *timer = (struct bonus_timer){applied, now.monotonic_ms + RETRY_MS};
        submit(gate);
    }
}
